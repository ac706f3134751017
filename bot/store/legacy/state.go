package legacy

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

func (s *state) convert() incident.State {
	next := incident.State{
		Format:  incident.Format,
		ID:      s.ID,
		Cluster: s.Cluster,
		Owner:   s.findOwner(),
		Cases:   s.makeCases(),

		Phase:      s.Phase,
		Opened:     s.Opened,
		ClosedAt:   s.ClosedAt,
		Hidden:     s.Hidden,
		Into:       s.Into,
		Occurrence: s.Occurrence,
		Since:      s.Since,
		Ended:      s.Ended,

		News:         incident.News{Last: s.LastNews},
		Mentions:     incident.Mentions{Last: s.Called, Count: s.Calls, Reason: s.Mention.Reason, Next: s.Mention.At},
		Reworded:     s.Reworded,
		Escalation:   s.Escalation,
		Turns:        s.Turns,
		ToldChannels: s.ToldChannels,

		Questions:   s.Questions,
		Logs:        s.Logs,
		Notes:       s.Notes,
		Corrections: s.Corrections,
	}

	if s.isList() {
		next.List = s.Kind
	}
	if len(next.Cases) > 0 {
		next.Cases[0].Truncated = s.Truncated
	}
	if s.Phase == incident.Unknown {
		next.News.Missed = timeline.Later(s.LastNews, s.LastCheck)
	}
	if s.Mention.Reason == mayBeJob {
		next.Mentions.Reason = ""
	}

	next.Check = s.makeCheck(len(next.Cases))
	next.Done, next.Skipped = moveSteps(s.Done, next), moveSteps(s.Skipped, next)
	return next
}

// findOwner returns a list's channel, or else the owner of the first alert.
func (s *state) findOwner() incident.Owner {
	switch {
	case s.isList() && len(s.Subjects) > 0:
		return incident.Owner{Channel: s.Subjects[0].Name}
	case len(s.Alerts) > 0:
		return s.Alerts[0].Owner
	}
	return incident.Owner{}
}

// makeCheck asks at once for a check that was running or wanted. So it does for an open card with several cases,
// because only the lead's diagnosis was stored.
func (s *state) makeCheck(cases int) incident.Check {
	check := incident.Check{Seq: s.CheckSeq, Last: s.LastCheck, Failure: s.Failure, PutOff: s.PutOff, Wanted: s.NextCheck}

	lacksDiagnoses := cases > 1 && !s.hasEnded()
	if s.Looking || s.Again || lacksDiagnoses {
		check.Wanted = cmp.Or(s.LastCheck, s.Opened)
	}

	check.Next = check.Wanted
	return check
}

// moveSteps gives the lead those steps whose subject was the cluster, which stood for anything but a group.
func moveSteps(steps []incident.Done, to incident.State) []incident.Done {
	steps = slices.Clone(steps)
	for i, step := range steps {
		if lead := to.Lead().Subject; step.Subject == wholeCluster && !lead.IsGroup() {
			steps[i].Subject = lead
		}
	}
	return steps
}
