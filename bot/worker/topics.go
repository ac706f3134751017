package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Topics that the watcher reports together share a card. Its alerts say which they are and since when, so the card
// waits for their writes also after a restart, when the watcher has forgotten them.

// listSilentTopics returns the watcher's firing alerts on topics.
func listSilentTopics(state incident.State) []incident.Alert {
	return slices.DeleteFunc(slices.Clone(state.Alerts), func(alert incident.Alert) bool {
		return !alert.Firing || !alert.Watcher || alert.Subject.Kind != incident.SubjectTopic
	})
}

// Starves reports whether a card is about a silent topic that a diagnosis's group reads. Such a group has no lag, and
// yet gets no records.
func Starves(state incident.State, diagnosis *diagnose.Diagnosis) bool {
	if diagnosis == nil || diagnosis.Target.Group == "" || diagnosis.Changes == nil {
		return false
	}

	topicsRead := diagnosis.Changes.Around.Topics
	return slices.ContainsFunc(listSilentTopics(state), func(alert incident.Alert) bool {
		return slices.Contains(topicsRead, alert.Subject.Name)
	})
}

// askAboutSilence narrows an incident's request to its silent topics and those whose writes fell, unless a sender's
// alert wants a full diagnosis.
func askAboutSilence(request diagnose.Request, state incident.State) diagnose.Request {
	alerts := listSilentTopics(state)
	isAboutTopic := request.Target.Topic != "" && request.Target.Group == ""
	if len(alerts) == 0 || request.Trigger.Fires() || !isAboutTopic {
		return request
	}

	request.Trigger = nil
	request.Silence = &diagnose.Silence{}
	for _, alert := range alerts {
		if alert.Fall.Topic != "" {
			request.Silence.Fallen = append(request.Silence.Fallen, alert.Fall)
		} else {
			silent := diagnose.SilentTopic{Topic: alert.Subject.Name, Since: alert.StartsAt}
			request.Silence.Silent = append(request.Silence.Silent, silent)
		}
	}

	return request
}

// dismissTopic closes a card for a topic that is ignored. A card that has other subjects only loses that topic.
func (b *Batch) dismissTopic(state incident.State, dismissal incident.Dismissal) {
	topic := incident.Subject{Kind: incident.SubjectTopic, Name: dismissal.Topic}
	if IsOnlyAboutTopic(state, dismissal.Topic) {
		b.Step(state, incident.Dismissed{Dismissal: dismissal})
		return
	}

	for _, alert := range listSilentTopics(state) {
		if alert.Subject == topic {
			state = b.Step(state, incident.MovedOut{Fingerprint: alert.Fingerprint})
			b.Step(state, incident.LookAsked{})
		}
	}
}

// IsOnlyAboutTopic reports whether nothing but one topic's alerts fires on a card.
func IsOnlyAboutTopic(state incident.State, name string) bool {
	topic := incident.Subject{Kind: incident.SubjectTopic, Name: name}
	isAnotherAlert := func(alert incident.Alert) bool { return alert.Firing && alert.Subject != topic }
	return !state.Gathers() && !slices.ContainsFunc(state.Alerts, isAnotherAlert)
}

// isClosedForOtherTopic reports whether a card was closed for another topic than the alert's. That happens after the
// alert's topic has left the card, which would now hide the alert.
func isClosedForOtherTopic(state incident.State, alert incident.Alert) bool {
	if state.Dismissal == nil || state.Dismissal.Topic == "" {
		return false
	}
	return alert.Subject.Kind == incident.SubjectTopic && alert.Subject.Name != state.Dismissal.Topic
}
