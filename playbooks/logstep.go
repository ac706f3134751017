package playbooks

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// findLogStep returns the step of a logged error that is more specific than its class's playbook.
func findLogStep(f diagnose.Finding) (richtext.Step, bool) {
	if _, ok := f.Fact(logs.CauseFact); !ok {
		return richtext.Step{}, false
	}

	logged := loadInsertedSteps().loggedError
	title := logged.title.fillPhrases(map[string]richtext.Rich{"decides": richtext.T(richtext.Clean(f.Decides, richtext.MaxLine))}).String()
	view := richtext.StepView{Number: 1, Of: 1, Title: title, Safety: richtext.Look, Do: richtext.MarkTerms(title)}

	return richtext.Step{Playbook: f.Class, ID: logged.def.ID, Safety: richtext.Look, Title: title, View: view}, true
}

// adviceStep is the step that an earlier release stored with a finding, in place of its playbook's.
func adviceStep(f diagnose.Finding) (richtext.Step, bool) {
	a := f.Advice
	if a == nil {
		return richtext.Step{}, false
	}

	s := richtext.Step{Playbook: f.Class, ID: "from-the-log", Safety: cmp.Or(richtext.Safety(a.Safety), richtext.Look), Title: richtext.Clean(a.Title, richtext.MaxLine), Text: richtext.Clean(a.Text, maxText)}
	s.View = richtext.StepView{Number: 1, Of: 1, Title: s.Title, Safety: s.Safety, Do: richtext.T(s.Title), Text: richtext.T(s.Text)}
	if a.Avoid != "" {
		s.View.Avoid, s.View.Why = richtext.T(richtext.Clean(a.Avoid, maxAvoid)), richtext.T(richtext.Clean(a.Why, maxAvoid))
	}

	return s, true
}
