package logs

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// listing is the dump of a configuration that is being read.
type listing struct {
	entry *diagnose.LogFinding
	// isOfNoMember marks that of a producer, a broker, or a consumer without a group.
	isOfNoMember bool
}

// maxListingLines is more than Java's consumer has settings.
const maxListingLines = 150

// listedSetting is a key with its value, as Java, librdkafka and Python write them. In JSON an escape precedes the key.
var listedSetting = regexp.MustCompile(`(?:^|[^\w.]|\\[nt])` +
	`(max[._]poll[._](?:records|interval[._]ms)|session[._]timeout[._]ms|(?:group|client)[._]id|group\.protocol)` +
	`['"]? ?[=:] ?['"]?([^\s'",;\\)}]{1,249})`)

var groupProtocols = []string{"classic", "consumer", "streams"}

func hasText(raw []byte, text string) bool { return bytes.Contains(raw, []byte(text)) }

func mayListSetting(raw []byte) bool {
	if hasText(raw, " = ") {
		return hasText(raw, ".id = ") || hasText(raw, "poll") || hasText(raw, "session") || hasText(raw, "group.protocol")
	}
	return hasText(raw, "x.poll.") || hasText(raw, "x_poll_")
}

// outlineSettings notes the settings that a consumer lists. A paste may lack the heading.
func (r *Reader) outlineSettings(raw []byte) {
	open := &r.outline.listing

	if hasText(raw, "Config values") {
		r.openListing(raw)
		open.isOfNoMember = !hasText(raw, "ConsumerConfig values")
	}

	if !mayListSetting(raw) {
		return
	}

	for _, match := range listedSetting.FindAllStringSubmatch(cleaned(raw), maxListingLines) {
		key := strings.ReplaceAll(match[1], "_", ".")
		if open.entry == nil || r.number-open.entry.Line > maxListingLines || open.hasName(key) {
			r.openListing(raw)
		}

		wasEmpty := open.entry.Settings == nil
		open.set(key, match[2])

		if wasEmpty && open.entry.Settings != nil {
			r.outline.add(open.entry)
		}
	}
}

func (r *Reader) openListing(raw []byte) {
	r.outline.listing = listing{entry: r.describeEntry(diagnose.LogConsumerSettings, r.peekRecord(raw))}
}

// hasName reports whether a key names the consumer for a second time, and so begins the listing of another one.
func (l *listing) hasName(key string) bool {
	return (key == "group.id" && l.entry.Group != "") || (key == "client.id" && l.entry.Client != "")
}

func (l *listing) set(key, value string) {
	switch key {
	case "client.id":
		l.entry.Client = bounded(value)
	case "group.id":
		l.entry.Group = bounded(value)
		l.isOfNoMember = l.isOfNoMember || value == "null"
	case "group.protocol":
		if i := slices.Index(groupProtocols, strings.ToLower(value)); i >= 0 && !l.isOfNoMember {
			l.editSettings().Protocol = groupProtocols[i]
		}
	default:
		if number, err := strconv.ParseInt(value, 10, 32); err == nil && number > 0 && !l.isOfNoMember {
			l.setNumber(key, number)
		}
	}
}

func (l *listing) setNumber(key string, number int64) {
	settings := l.editSettings()

	switch {
	case key == "max.poll.records":
		settings.MaxPollRecords = number
	case key == "max.poll.interval.ms":
		settings.MaxPollIntervalMS = number
	case settings.Protocol == "", settings.Protocol == "classic": // the others list a session timeout that they don't use
		settings.SessionTimeoutMS = number
	}
}

// editSettings gives the entry a copy of its settings, since an earlier text may share them.
func (l *listing) editSettings() *diagnose.LogSettings {
	var settings diagnose.LogSettings
	if l.entry.Settings != nil {
		settings = *l.entry.Settings
	}

	l.entry.Settings = &settings

	return &settings
}
