package intent

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Announcement is the command maintenance as it was typed.
type Announcement struct {
	// Covers is for [ReadMaintenanceNames]. Cluster is empty unless it was named.
	Covers, Cluster string
	For             time.Duration
	// UnreadTime is a time that was given and isn't understood.
	UnreadTime string
	// Words are what follows the time after a comma or a colon.
	Words string
}

var (
	maintenance      = regexp.MustCompile(`(?i)^maintenance(?:$| )(?:(?:on|of) )?`)
	inCluster        = regexp.MustCompile(`(?i)(?:^| )in (?:cluster )?(\S+)`)
	lastTime         = regexp.MustCompile(`(?i)(?:^| )((?:(?:until|till|at|from|starting) .*|tomorrow\b.*|tonight\b.*)|(?:for (?:the next )?)?` + commandSpan + `)$`)
	remark           = regexp.MustCompile(`(?i)^(.*? for (?:the next )?` + commandSpan + `(?: in \S+)?) ?[,:;–—-] (?P<words>.+)$`)
	onlySpan         = regexp.MustCompile(`(?i)^(?:for (?:the next )?)?` + commandSpan + `$`)
	leadingFor       = regexp.MustCompile(`(?i)^for `)
	quotedOrBareWord = regexp.MustCompile(`"[^"]*"|[^\s,"]+`)
)

// ReadMaintenance reads "maintenance orders and broker 3 for 2h in staging". All but its first word may be missing.
func ReadMaintenance(text string) (a Announcement, ok bool) {
	text = strings.TrimRight(strings.Join(strings.Fields(quotes.Replace(text)), " "), ".!")
	if !maintenance.MatchString(text) {
		return a, false
	}

	text = maintenance.ReplaceAllString(text, "")
	if found := remark.FindStringSubmatch(text); found != nil {
		text, a.Words = found[1], found[remark.SubexpIndex("words")]
	}

	if found := inCluster.FindStringSubmatch(text); found != nil {
		a.Cluster = found[1]
		text = strings.Replace(text, found[0], "", 1)
	}

	if found := lastTime.FindStringSubmatch(text); found != nil {
		if text = strings.TrimSuffix(text, found[0]); onlySpan.MatchString(found[1]) {
			a.For = readCommandSpan(found[1])
		}
		if a.For == 0 {
			a.UnreadTime = found[1]
		}
	}

	a.Covers = leadingFor.ReplaceAllString(strings.TrimSpace(text), "")
	return a, true
}

// MaintenanceNames are what planned work is said to cover.
type MaintenanceNames struct {
	// Bare are those that came without "group" or "topic".
	Bare, Groups, Topics []string
	Brokers              []int32
	Whole                bool
}

// ReadMaintenanceNames reads "orders, billing-*, topic clicks and brokers 1, 2". A plural holds until the next kind.
// unread is the first word that makes no sense.
func ReadMaintenanceNames(text string) (n MaintenanceNames, unread string) {
	kind := ""
	for _, w := range quotedOrBareWord.FindAllString(quotes.Replace(text), -1) {
		low := strings.ToLower(w)
		name := strings.Trim(w, `"`)
		id, notNumber := strconv.ParseUint(w, 10, 31)

		if kind == "brokers" && notNumber != nil && low != "and" {
			kind = ""
		}

		switch one := strings.TrimSuffix(low, "s"); {
		case low == "and", low == "the", low == "whole":
			continue
		case one == "group", one == "topic", one == "broker":
			kind = low
			continue
		case low == "cluster":
			n.Whole = true
		case name == "", kind == "broker" && notNumber != nil:
			return n, w
		case kind == "broker", kind == "brokers", kind == "" && notNumber == nil && len(n.Brokers) > 0:
			n.Brokers = append(n.Brokers, int32(id))
		case strings.HasPrefix(kind, "topic"):
			n.Topics = append(n.Topics, name)
		case kind != "":
			n.Groups = append(n.Groups, name)
		default:
			n.Bare = append(n.Bare, name)
		}

		if !strings.HasSuffix(kind, "s") {
			kind = ""
		}
	}

	if !strings.HasSuffix(kind, "s") {
		return n, kind
	}

	return n, ""
}

// QuoteName writes a name so that [ReadMaintenanceNames] takes it as one.
func QuoteName(name string) string {
	if n, unread := ReadMaintenanceNames(name); unread == "" && len(n.Bare) == 1 && n.Bare[0] == name {
		return name
	}
	return `"` + name + `"`
}
