package playbooks

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// progress is how far people have come through a playbook.
type progress struct {
	situation wording.Situation
	// done are the ids of the steps that were done or answered.
	done []string
}

// findProgress adds to the done steps what people have answered, be it in the situation or in the diagnosis.
func (s *Set) findProgress(diagnosis diagnose.Diagnosis, situation wording.Situation, done []string) progress {
	finding := diagnosis.Primary()
	situation.Recovered = situation.Recovered || eviction.HasRecovered(finding)

	own := progress{situation, done}
	if situation.Answers == nil {
		own.situation.Carried = finding.Carried
		own = own.with(finding.Answers)
	}
	if len(own.situation.Carried) == 0 {
		return own
	}

	carried := own.with(own.situation.Carried)
	own.situation.Carried = nil

	without, _ := findFirstOpen(s.listSteps(diagnosis, own.situation), own.done)
	next, hasNext := findFirstOpen(s.listSteps(diagnosis, carried.situation), carried.done)

	// What somebody saw last time is no reason to restart anything, or to change a broker.
	isHarmless := hasNext && (next.Safety == richtext.Look || next.Safety == richtext.ChangeClient)
	if !isHarmless || (without != nil && without.ID == next.ID) {
		return own
	}

	return carried
}

func (p progress) with(answers []diagnose.GivenAnswer) progress {
	all := map[string]diagnose.Answer{}
	p.done = slices.Clone(p.done)

	for _, given := range answers {
		all[given.Step] = given.Answer
		p.done = append(p.done, given.Step)
	}

	maps.Copy(all, p.situation.Answers)
	p.situation.Answers = all

	return p
}
