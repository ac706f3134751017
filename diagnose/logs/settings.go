package logs

import (
	"bytes"
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// settings are the timeouts that clients and brokers have printed with their configuration. They make no
// findings, since every healthy start prints them; an error that they explain gets them as its number.
type settings struct {
	all timeouts
	// byGroup holds those of Java's listings, in which group.id precedes the timeouts; listed is the group of the open one.
	byGroup map[string]*timeouts
	listed  *timeouts
	// minSession and maxSession are the brokers' limits.
	minSession, maxSession bounds
}

type timeouts struct{ session, request bounds }

// maxListedGroups bounds the groups whose own timeouts are kept.
const maxListedGroups = 500

var listedGroup = regexp.MustCompile(`(?:^|\s)group\.id = ([\w.-]{1,249})`)

// openListing makes the timeouts that follow a group.id that group's.
func (s *settings) openListing(line string) {
	s.listed = nil
	m := listedGroup.FindAllStringSubmatch(line, 2)
	if len(m) != 1 {
		return
	}

	if s.byGroup == nil {
		s.byGroup = map[string]*timeouts{}
	}

	group := strings.Clone(m[0][1])
	if s.byGroup[group] == nil && len(s.byGroup) < maxListedGroups {
		s.byGroup[group] = &timeouts{}
	}

	s.listed = s.byGroup[group]
}

func (t *timeouts) add(key string, ms int64) {
	b := &t.session
	if key == "request" {
		b = &t.request
	}
	b.add(ms)
}

// bounds are the least and the greatest value seen, in milliseconds; zero without any.
type bounds struct{ low, high int64 }

func (b *bounds) add(ms int64) { b.low, b.high = min(cmp.Or(b.low, ms), ms), max(b.high, ms) }

// sessionLimit is a broker's limit for classic groups, the only ones whose clients choose a session timeout.
var sessionLimit = regexp.MustCompile(`(?:^|[^\w.])group\.(min|max)\.session\.timeout\.ms = (\d{1,10})\b`)

// timeoutSetting is a client's own key, in the spelling of Java and librdkafka, Python or kafkajs. Keys
// that only end alike, such as zookeeper.session.timeout.ms, and ZooKeeper's sessionTimeout=, don't fit.
var timeoutSetting = regexp.MustCompile(`(?:^|[^\w.])(session|request)(?:[._]timeout[._]ms['"]? ?[=:]|Timeout"?:) ?['"]?(\d{1,10})\b`)

// note remembers the timeouts in a line.
func (s *settings) note(raw []byte) {
	has := func(part string) bool { return bytes.Contains(raw, []byte(part)) }
	if has("group.id = ") || (s.listed != nil && has("Config values")) {
		s.openListing(cleaned(raw))
	}

	if !has("imeout") || (!has(".timeout.ms") && !has("_timeout_ms") && !has("sessionTimeout")) {
		return
	}

	line := cleaned(raw)
	for _, m := range sessionLimit.FindAllStringSubmatch(line, -1) {
		if n, _ := strconv.ParseInt(m[2], 10, 64); m[1] == "min" {
			s.minSession.add(max(n, 1)) // zero would read as not logged
		} else {
			s.maxSession.add(n)
		}
	}

	for _, m := range timeoutSetting.FindAllStringSubmatch(line, -1) {
		n, _ := strconv.ParseInt(m[2], 10, 64)
		if n == 0 {
			continue
		}

		s.all.add(m[1], n)
		if s.listed != nil {
			s.listed.add(m[1], n)
		}

		if m[1] == "session" {
			s.listed = nil // listings are sorted, so this is the last of them
		}
	}
}

// explain gives a finding the timeouts that bear on it: those of its group, if the log tells them apart.
func (s *settings) explain(f *diagnose.LogFinding) {
	t := s.all
	if own := s.byGroup[f.Group]; own != nil {
		t = timeouts{cmp.Or(own.session, t.session), cmp.Or(own.request, t.request)}
	} else if f.Group != "" && len(s.byGroup) > 0 {
		t = timeouts{} // the values are other groups'
	}

	switch {
	case f.Kind == diagnose.LogTimeoutRefused && f.Cause == "":
		f.Low = t.session.low
		f.High = t.session.high
		f.Min, f.Max = s.minSession.high, s.maxSession.low // any broker may be the coordinator
	case f.Kind == diagnose.LogFetchTransport:
		f.Low = t.request.low
		f.High = t.request.high
	}
}
