package incident

import (
	"slices"
	"time"
)

// A card that only lists alerts has many unrelated subjects, so nobody can close or mute it as a whole. A command is
// always for one subject, and the events in this file take that subject off the list first.

// TakenOff takes a subject off a card that gathers alerts, and resolves its page.
type TakenOff struct {
	Cluster string
	Subject Subject
}

func (e TakenOff) apply(m *move) {
	m.dropGathered(func(cluster string, sub Subject) bool { return cluster == e.Cluster && sub == e.Subject })
}

// GivenThread moves a subject and its page from a card that gathers alerts to an incident of its own.
type GivenThread struct {
	Cluster string
	Subject Subject
}

func (e GivenThread) apply(m *move) {
	state := &m.state
	split := Split{NeedsThread: true}

	for alert := range state.firing() {
		if alert.Cluster == e.Cluster && alert.Subject == e.Subject {
			split.Alerts = append(split.Alerts, *alert)
		}
	}

	if len(split.Alerts) == 0 {
		return
	}

	if slices.Contains(state.Known.Outages, state.standingOf(e.Cluster, e.Subject).outageName()) {
		split.Mentioned = state.Called
	}

	split.Pages = state.takePages(func(p Page) bool { return p.Cluster == e.Cluster && p.Subject == e.Subject })

	TakenOff(e).apply(m)
	m.addEffect(split)
}

// MentionCarried tells a new incident that people were already mentioned for its subject, while the subject was still
// on a card that only lists alerts. They aren't mentioned again just because it now has its own thread.
type MentionCarried struct {
	Subject Subject
	At      time.Time
}

func (e MentionCarried) apply(m *move) {
	m.state.Called = e.At
	m.state.Calls = 1
	m.state.Known = Known{At: e.At, Occurrence: m.state.Occurrence, Outages: []string{e.Subject.String()}}
}

// dropGathered removes entries from a card that only lists many unrelated alerts, instead of giving each a Slack
// thread. For every group or other subject for which fits is true, it deletes the alerts and the stored health
// measurements. The card is then edited in Slack.
func (m *move) dropGathered(fits func(cluster string, sub Subject) bool) {
	state := &m.state
	state.Alerts = slices.DeleteFunc(state.Alerts, func(a Alert) bool { return fits(a.Cluster, a.Subject) })
	state.Standings = slices.DeleteFunc(state.Standings, func(x Standing) bool { return fits(x.Cluster, x.Subject) })
	m.requestEdit()
}
