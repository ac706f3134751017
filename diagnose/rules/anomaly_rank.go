package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// addAnomalies puts those that touch the question before the first finding that doesn't outrank them, and the others
// last. An answer beside them is never green.
func addAnomalies(f *facts.Facts, found []diagnose.Finding, anomalies []anomaly) []diagnose.Finding {
	for _, a := range anomalies {
		c := a.asFinding()
		if a.kind == diagnose.ObservedFall && isFound(found, diagnose.TopicSilent, c.Subject) {
			continue
		}

		if c.Aside {
			found = append(found, c)
			continue
		}

		found = slices.DeleteFunc(found, saysNothing)
		i := slices.IndexFunc(found, func(other diagnose.Finding) bool { return !outranksAnomaly(f, other, c) })
		if i < 0 {
			i = len(found)
		}

		found = slices.Insert(found, i, c)
	}

	if len(anomalies) > 0 && len(found) > 0 && found[0].Urgency == diagnose.NothingToDo {
		found[0].Urgency = diagnose.UrgencyUnknown
	}

	return found
}

// saysNothing reports whether a finding only says that nothing was found, or that too little was read.
func saysNothing(c diagnose.Finding) bool {
	return c.Class == diagnose.Quiet || (c.Class == diagnose.Undecided && isBlindAnswer(c) && !c.Urgency.Exceeds(diagnose.UrgencyUnknown))
}

// outranksAnomaly reports whether a finding is more urgent than an anomaly, may be its cause, or is as much about the question.
func outranksAnomaly(f *facts.Facts, other, c diagnose.Finding) bool {
	switch _, isOfTopic := c.Fact("topic"); {
	case !other.Aside && other.Subject == f.TargetSubject() && mayBeBehind(f.HealthOf(other.Subject)):
		return true
	case other.Aside || !other.Urgency.Exceeds(diagnose.CanWait):
		return false
	case other.Urgency == diagnose.ActNow, other.Class == diagnose.Anomaly:
		return true
	case other.Class == diagnose.TopicSilent: // an error that began with the silence says more
		return !isOfTopic || f.SubjectBroker(c.Subject) == nil
	case isOfTopic && isTopicQuestion(f):
		return other.Class.Decides() && listMeasures(other).Has(alertrule.Silence)
	}

	return true
}

// mayBeBehind reports whether a group has a backlog that hasn't been measured for long enough to be judged.
func mayBeBehind(group diagnose.Health) bool {
	backlog, found := group.Sign(diagnose.SignBehind)
	return found && backlog.State == diagnose.HealthUnknown
}

// addRepeatedStalls lets such stalls stand for a group's symptoms, which only tell of the present one. A cause, or
// a worse sign, says more.
func addRepeatedStalls(f *facts.Facts, found []diagnose.Finding, stalls []anomaly) []diagnose.Finding {
	for _, a := range stalls {
		isSymptom := func(c diagnose.Finding) bool { return c.Subject == a.Subject && c.Class.Is(diagnose.Symptom) }
		hasCause := slices.ContainsFunc(found, func(c diagnose.Finding) bool {
			return (c.Subject == a.Subject || c.Reaches(a.Subject)) && isHarmfulCause(c) && !isSymptom(c)
		})

		if !hasCause && f.HealthOf(a.Subject).Signs[0].Kind == diagnose.SignRepeatedStalls {
			found = append(slices.DeleteFunc(found, isSymptom), a.asFinding())
		}
	}

	return found
}
