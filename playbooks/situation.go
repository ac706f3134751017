package playbooks

import (
	"maps"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Situation is what an incident knows beyond the diagnosis whose steps its card shows. It is zero for a diagnosis that
// stands alone.
type Situation struct {
	// Answers are what people found in their checks, by the id of the step that asked. Unknown is "can't tell".
	Answers map[string]diagnose.Answer
	// Now is set where that diagnosis is an earlier one.
	Now *Present
	// Recovered says that the trouble is over, so that a stopgap comes too late.
	Recovered bool

	// team is that of the playbooks in use. examples outrank all other facts in a preview.
	team     string
	examples values
}

// collectFacts returns the facts of a diagnosis as they stand now.
func (s Situation) collectFacts(diagnosis diagnose.Diagnosis) values {
	facts := factsOf(diagnosis)
	facts.takePresent(s.Now)
	facts.takeRecovery(s.Recovered)
	maps.Copy(facts, s.examples)

	if s.team != "" {
		facts["team"] = literal(s.team)
	}

	return facts
}

// Present is what the latest check measured.
type Present struct {
	Urgency diagnose.Urgency
	// Members counts the group's consumers, if Measured.
	Members  int
	Measured bool
}

// transientFacts hold only at the time of their diagnosis. All others describe an event, or the group's setup.
var transientFacts = []string{"members", "may_lack_members", "away_seconds", "urgency"}

// takePresent replaces an earlier diagnosis's transient facts with those of the latest check. A fact that this check
// didn't measure is then missing, so that no step relies on it.
func (v values) takePresent(now *Present) {
	if now == nil {
		return
	}

	for _, name := range transientFacts {
		delete(v, name)
	}

	v["urgency"] = literal(string(now.Urgency))
	if now.Measured {
		v["members"] = number(diagnose.UnitCount, float64(now.Members))
	}
}

// recoveredFact hands [Situation.Recovered] to the typed facts. No playbook can name it.
const recoveredFact = "has recovered"

func (v values) takeRecovery(hasRecovered bool) {
	if hasRecovered {
		v[recoveredFact] = truth(true)
	}
}
