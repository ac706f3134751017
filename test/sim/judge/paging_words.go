package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has all that the judge knows of a page's labels, and of the reasons in the list.

// Subject is a group or a broker, as a page's label names it.
type Subject struct {
	Label SubjectLabel
	Name  string
}

// SubjectLabel is the label in which a page names its subject.
type SubjectLabel string

// The labels.
const (
	GroupLabel  SubjectLabel = "group"
	BrokerLabel SubjectLabel = "broker"
)

func (s Subject) String() string { return string(s.Label) + " " + s.Name }

// listGroups is empty for a broker, as a [Check] wants it.
func (s Subject) listGroups() []string {
	if s.Label == GroupLabel {
		return []string{s.Name}
	}
	return nil
}

func (s Subject) findOwner() string {
	if s.Label == GroupLabel {
		return draw.FindOwner(s.Name)
	}
	return draw.Platform
}

// IsPage tells the alerts that the documented route sends to a team's pager.
func IsPage(labels map[string]string) bool {
	return labels["alertname"] == "KafkaIncident" && labels["severity"] == "critical"
}

func (s Subject) isNamedBy(a truth.Alert) bool {
	return IsPage(a.Labels) && a.Labels[string(s.Label)] == s.Name
}

func (s Subject) isPagedBy(a truth.Alert) bool {
	return s.isNamedBy(a) && a.Labels["team"] == s.findOwner()
}

// HasPage reports whether the subject's own team has a page for it at a moment.
func (s Subject) HasPage(alerts []truth.Alert, at time.Duration) bool {
	return slices.ContainsFunc(alerts, func(a truth.Alert) bool { return a.Has(at) && s.isPagedBy(a) })
}

var (
	brokerNames = newPattern(`(?i)\bbrokers? \d+(?:(?:,| and) \d+)*`)
	brokerID    = newPattern(`\d+`)
)

// listRedSubjects returns the brokers that a red card is about, or else its groups.
func (c card) listRedSubjects() (subjects []Subject) {
	if c.colour != red {
		return nil
	}

	// A broker's card has groups too, if it names their partitions.
	headline := c.Lines[0]
	brokers := brokerID.FindAllString(brokerNames.FindString(headline), -1)
	leadsWithGroup := slices.ContainsFunc(c.groups, func(group string) bool { return strings.Contains(headline, group) })

	label, names := GroupLabel, c.groups
	if len(brokers) > 0 && !leadsWithGroup {
		label, names = BrokerLabel, brokers
	}

	for _, name := range names {
		subjects = append(subjects, Subject{label, name})
	}
	return subjects
}

// reasonKind is how a reason begins.
type reasonKind string

const (
	closedByPerson   reasonKind = "closed by"
	plannedWork      reasonKind = "planned work"
	silenced         reasonKind = "silenced"
	inhibited        reasonKind = "inhibited"
	usersAlert       reasonKind = "your alert"
	pagingIsOff      reasonKind = "paging is off"
	mayBeJob         reasonKind = "it may be a job"
	brokersExplainIt reasonKind = "an outage of the brokers explains it"

	// ignored stands among the mutes. So do a retired group and a job, which no responder orders.
	ignored reasonKind = "ignored"
)

// alertHasResolved follows the name of a user's alert that no longer fires.
const alertHasResolved = "has resolved"

var outageReasons = []reasonKind{closedByPerson, plannedWork, silenced, inhibited, usersAlert, pagingIsOff, mayBeJob, brokersExplainIt}

// reason is why the list says that a subject has no page.
type reason struct {
	subject Subject
	kind    reasonKind
	words   string
}

const (
	unpagedSection = "Outages without a page"
	mutedSection   = "Muted"
)

// listEntry matches "• Group orders: silenced by anna.", and the same with a number.
var listEntry = newPattern(`^• (?:\d+\. )?(Group|Broker) (\S+): (.*)`)

func readReasons(list truth.List) (reasons []reason) {
	section := ""
	for _, line := range list.Lines {
		if !strings.HasPrefix(line, "• ") {
			section = line
		}

		entry := listEntry.FindStringSubmatch(line)
		if entry == nil {
			continue
		}

		subject, words := Subject{SubjectLabel(strings.ToLower(entry[1])), entry[2]}, entry[3]
		for _, kind := range listReasonKinds(section) {
			if strings.HasPrefix(strings.ToLower(words), string(kind)) {
				reasons = append(reasons, reason{subject, kind, words})
			}
		}
	}

	return reasons
}

func listReasonKinds(section string) []reasonKind {
	switch section {
	case unpagedSection:
		return outageReasons
	case mutedSection:
		return []reasonKind{ignored}
	default:
		return nil
	}
}
