package playbooks

import (
	"maps"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// collectFacts returns the facts of a diagnosis as they stand now.
func collectFacts(s wording.Situation, diagnosis diagnose.Diagnosis) values {
	facts := factsOf(diagnosis)
	facts.takePresent(s.Now)
	facts.takeRecovery(s.Recovered)

	extra := wording.ExtraFactsOf(&s)
	maps.Copy(facts, extra.Examples)

	if extra.Team != "" {
		facts["team"] = literal(extra.Team)
	}

	return facts
}

// transientFacts hold only at the time of their diagnosis. All others describe an event, or the group's setup.
var transientFacts = []string{"members", "may_lack_members", "away_seconds", "urgency"}

// takePresent replaces an earlier diagnosis's transient facts with those of the latest check. A fact that this check
// didn't measure is then missing, so that no step relies on it.
func (v values) takePresent(now *wording.Present) {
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

// recoveredFact hands [wording.Situation.Recovered] to the typed facts. No playbook can name it.
const recoveredFact = "has recovered"

func (v values) takeRecovery(hasRecovered bool) {
	if hasRecovered {
		v[recoveredFact] = truth(true)
	}
}
