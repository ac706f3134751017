package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Topics that the watcher reports together share a card. Its alerts say which they are and since when, so the card
// waits for their writes also after a restart, when the watcher has forgotten them.

// listSilentTopics returns the watcher's firing alerts on topics.
func listSilentTopics(st incident.State) []incident.Alert {
	return slices.DeleteFunc(slices.Clone(st.Alerts), func(a incident.Alert) bool {
		return !a.Firing || !a.Watcher || a.Subject.Kind != incident.SubjectTopic
	})
}

// Starves reports whether a card is about a silent topic that a diagnosis's group reads. It keeps up with it, and gets nothing.
func Starves(st incident.State, d *diagnose.Diagnosis) bool {
	return d != nil && d.Target.Group != "" && d.Changes != nil &&
		slices.ContainsFunc(listSilentTopics(st), func(a incident.Alert) bool { return slices.Contains(d.Changes.Around.Topics, a.Subject.Name) })
}

// askAboutSilence narrows an incident's request to its silent and fallen topics, unless a sender's alert wants a full diagnosis.
func askAboutSilence(r diagnose.Request, st incident.State) diagnose.Request {
	alerts := listSilentTopics(st)
	if len(alerts) == 0 || r.Trigger.Fires() || r.Target.Topic == "" || r.Target.Group != "" {
		return r
	}

	r.Trigger = nil
	r.Silence = &diagnose.Silence{}
	for _, a := range alerts {
		if a.Fall.Topic != "" {
			r.Silence.Fallen = append(r.Silence.Fallen, a.Fall)
		} else {
			r.Silence.Silent = append(r.Silence.Silent, diagnose.SilentTopic{Topic: a.Subject.Name, Since: a.StartsAt})
		}
	}

	return r
}

// dismissTopic closes a card for a topic that is ignored. A card that has other subjects only loses that topic.
func (b *Batch) dismissTopic(st incident.State, d incident.Dismissal) {
	topic := incident.Subject{Kind: incident.SubjectTopic, Name: d.Topic}
	if IsOnlyAboutTopic(st, d.Topic) {
		b.Step(st, incident.Dismissed{Dismissal: d})
		return
	}

	for _, a := range listSilentTopics(st) {
		if a.Subject == topic {
			st = b.Step(st, incident.MovedOut{Fingerprint: a.Fingerprint})
			b.Step(st, incident.LookAsked{})
		}
	}
}

// IsOnlyAboutTopic reports whether nothing but one topic's alerts fires on a card.
func IsOnlyAboutTopic(st incident.State, name string) bool {
	topic := incident.Subject{Kind: incident.SubjectTopic, Name: name}
	isAnotherAlert := func(a incident.Alert) bool { return a.Firing && a.Subject != topic }
	return !st.Gathers() && !slices.ContainsFunc(st.Alerts, isAnotherAlert)
}

// isClosedForOtherTopic reports whether a card that an alert's topic has left was then closed for another, and would hide it.
func isClosedForOtherTopic(st incident.State, a incident.Alert) bool {
	d := st.Dismissal
	return d != nil && d.Topic != "" && a.Subject.Kind == incident.SubjectTopic && a.Subject.Name != d.Topic
}
