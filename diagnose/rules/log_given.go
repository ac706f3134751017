package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findLastGiven returns when somebody last gave lines of the evidence's log, zero if nobody did.
func findLastGiven(e *diagnose.Evidence) (at time.Time) {
	for _, line := range e.LogText.Findings {
		at = timeline.Later(at, line.GivenAt)
	}
	return at
}

// leadWithGivenLog puts the error of a given log before a symptom that was already measured when the log was given.
// It keeps the symptom's urgency, and ends with it. What a log says of lost members is weighed with each loss instead.
func leadWithGivenLog(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	symptom, h := found[0], f.HealthOf(found[0].Subject)
	if f.SubjectGroup(symptom.Subject) == nil || !symptom.LeavesCauseOpen() || h.State != diagnose.Unhealthy || findLastGiven(f.Evidence).Before(h.Signs[0].Since) {
		return found
	}

	for _, c := range findLoggedTrouble(f.Evidence, false) {
		if !c.LeavesCauseOpen() && !c.Class.Is(diagnose.TellsLosses|diagnose.CutsOffClients) && c.Class != diagnose.RebalanceStorm {
			c.Subject = symptom.Subject
			c.Urgency = symptom.Urgency
			c.Impact = symptom.Impact
			return slices.Insert(found, 0, c)
		}
	}

	return found
}
