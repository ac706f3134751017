package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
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
	symptom := found[0]
	health := f.HealthOf(symptom.Subject)

	lacksCause := f.SubjectGroup(symptom.Subject) != nil && symptom.LeavesCauseOpen() && health.State == diagnose.Unhealthy
	if !lacksCause || findLastGiven(f.Evidence).Before(health.Signs[0].Since) {
		return found
	}

	log := text.Read(f.Evidence)

	for _, logged := range findLoggedTrouble(f.Evidence, false) {
		// Lost members, outages and rebalances are measured in the cluster, which sees more of them than one client.
		isMeasured := logged.Class.Is(diagnose.TellsLosses|diagnose.CutsOffClients) || log.OnlyShowsRebalance(logged)
		if isMeasured || logged.LeavesCauseOpen() {
			continue
		}

		logged.Subject = symptom.Subject
		logged.Urgency = symptom.Urgency
		logged.Impact = symptom.Impact

		// An eviction has its trigger already, and the table of reasons has read the log.
		if symptom.Family == diagnose.FamilyEvictionTrigger {
			return slices.Insert(found, 1, logged)
		}

		return slices.Insert(found, 0, logged)
	}

	return found
}
