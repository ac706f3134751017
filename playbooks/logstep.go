package playbooks

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/logcause"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// findLogStep returns the step of a logged error that is more specific than its class's playbook.
func findLogStep(f diagnose.Finding) (Step, bool) {
	if _, ok := f.Fact(logcause.FactName); !ok {
		return Step{}, false
	}

	logged := loadInsertedSteps().loggedError
	title := logged.title.fillPhrases(map[string]Rich{"decides": T(Clean(f.Decides, richtext.MaxLine))}).String()
	view := StepView{Number: 1, Of: 1, Title: title, Safety: Look, Do: richtext.MarkTerms(title)}

	return Step{Playbook: f.Class, ID: logged.def.ID, Safety: Look, Title: title, View: view}, true
}

// adviceStep is the step that an earlier release stored with a finding, in place of its playbook's.
func adviceStep(f diagnose.Finding) (Step, bool) {
	a := f.Advice
	if a == nil {
		return Step{}, false
	}

	s := Step{Playbook: f.Class, ID: "from-the-log", Safety: cmp.Or(Safety(a.Safety), Look), Title: Clean(a.Title, richtext.MaxLine), Text: Clean(a.Text, maxText)}
	s.View = StepView{Number: 1, Of: 1, Title: s.Title, Safety: s.Safety, Do: T(s.Title), Text: T(s.Text)}
	if a.Avoid != "" {
		s.View.Avoid, s.View.Why = T(Clean(a.Avoid, maxAvoid)), T(Clean(a.Why, maxAvoid))
	}

	return s, true
}
