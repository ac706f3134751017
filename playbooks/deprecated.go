package playbooks

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// Unfilled writes a playbook's text with ‹words› where a value would stand.
//
// Deprecated: [Set.Steps] fills texts in, and [Set.Show] returns them as written.
func Unfilled(text string) Rich {
	t, err := parseTemplate(text)
	if err != nil {
		return T(text)
	}

	var r Rich
	for _, s := range t {
		if s.name != "" {
			s.text = "‹" + strings.ReplaceAll(s.name, "_", " ") + "›"
		}
		r = richtext.AppendSpan(r, Span{Text: s.text, Style: s.style})
	}

	return r
}

// adviceStep is the step that a finding brings along in place of its playbook's.
func adviceStep(f diagnose.Finding) (Step, bool) {
	a := f.Advice //nolint:staticcheck // this keeps it working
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

// ActionOrder is the former name of [ActionCommand].
//
// Deprecated: use [ActionCommand].
const ActionOrder = ActionCommand
