package playbooks

import (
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
