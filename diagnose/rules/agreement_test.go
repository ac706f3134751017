package rules

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// A diagnosis does not contradict itself, over the whole corpus: what a finding may
// be as well is not ruled out, and no blind spot leaves open what is found.
func TestADiagnosisAgreesWithItself(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		d := Classify(c.Ev, diagnose.DefaultLimits())
		for _, f := range d.Findings {
			for _, r := range d.RuledOut {
				if mayBe(f, r.Class) {
					t.Errorf("%s: %s is ruled out (%s) and may be what %s is found for", c.Name, r.Class, r.Because, f.Class)
				}
			}
		}
		if text.LogsOnly(&c.Ev) {
			continue
		}
		for _, s := range d.BlindSpots {
			for _, class := range s.LeavesOpen {
				if !openElsewhere(c.Ev, d.Findings, class) {
					t.Errorf("%s: %s is found, and %s (%s) leaves it open", c.Name, class, s.Reading, s.Detail)
				}
			}
		}
	}
}

// openElsewhere says that a class is left open by an answer about a subject where
// it is not found, and that stands: nothing explains it.
func openElsewhere(e diagnose.Evidence, found []diagnose.Finding, class diagnose.Class) bool {
	e = e.Sorted()
	f := groups.NewMembership(facts.New(&e, diagnose.DefaultLimits()))
	return slices.ContainsFunc(judgeAll(f, allRules(f)), func(answer ruleAnswer) bool {
		stands := answer.Answer != diagnose.Yes || slices.ContainsFunc(found, func(f diagnose.Finding) bool { return f.Class == answer.rule.Class && f.Subject == answer.Subject })
		at := slices.ContainsFunc(found, func(f diagnose.Finding) bool { return f.Class == class && f.Subject == answer.Subject })
		return stands && !at && slices.Contains(answer.listOpenClasses(), class)
	})
}
