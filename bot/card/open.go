package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// OpenIncidents finds the cards that an answer has to reckon with, whoever has asked.
type OpenIncidents struct {
	All []incident.State
	// View is what an incident's card shows.
	View func(incident.State) wording.View
	// FindThread reports whether an incident's card is in Slack. The link may be empty even then.
	FindThread func(id string) (link string, isPosted bool)
}

// List returns the open incidents on a target whose cards aren't green, worst first. With the target's diagnosis,
// which may be nil, they include those on the topics that it reads.
func (o OpenIncidents) List(target diagnose.Target, diagnosis *diagnose.Diagnosis) (open []wording.OpenIncident) {
	for _, state := range o.All {
		hasOpenCard := state.IsOpen() && !state.IsList() && !state.Hidden
		if !hasOpenCard || !concerns(state, target, diagnosis) {
			continue
		}

		listed := wording.NewOpenIncident(o.View(state))
		if listed.Urgency == diagnose.NothingToDo {
			continue
		}

		link, isPosted := o.FindThread(state.ID)
		if state.Diagnosis() == nil && !isPosted {
			continue // nobody has seen it, and its first verdict may drop it
		}

		listed.URL = link
		open = append(open, listed)
	}

	slices.SortStableFunc(open, func(a, b wording.OpenIncident) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	return open
}

// concerns reports whether an incident is about a target, or may explain its trouble by a topic or a connector.
func concerns(state incident.State, target diagnose.Target, diagnosis *diagnose.Diagnosis) bool {
	if state.Cluster != target.Cluster {
		return false
	}
	if target.IsCluster() {
		return true
	}

	subject := incident.SubjectOf(target)
	if state.About(subject) && !state.HasReleased(subject) {
		return true
	}

	return len(state.ListCases(func(c *incident.Case) bool { return c.IsOpen() && feeds(c, target, diagnosis) })) > 0
}

// feeds reports whether a case is about a source connector or a silent topic that a target depends on. A group that
// reads such a topic has no lag, and yet gets no records.
func feeds(c *incident.Case, target diagnose.Target, diagnosis *diagnose.Diagnosis) bool {
	if c.Subject.Kind == incident.SubjectConnector {
		affected := c.Episode.Cause.Blast
		return slices.Contains(affected.Groups, target.Group) || slices.Contains(affected.Topics, target.Topic)
	}

	isSilent := c.Subject.Kind == incident.SubjectTopic && c.Report != nil
	knowsTopics := target.Group != "" && diagnosis != nil && diagnosis.Changes != nil
	return isSilent && knowsTopics && slices.Contains(diagnosis.Changes.Around.Topics, c.Subject.Name)
}
