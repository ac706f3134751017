package playbooks

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// Previous is the verdict before the present one.
//
// Deprecated: [ChangeReply] tells of a changed verdict.
type Previous struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
}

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
		r = r.with(Span{Text: s.text, Style: s.style})
	}

	return r
}

// addDeprecated shows the deprecated fields of a view in the small print.
func (d *dottedLine) addDeprecated(v View, f diagnose.Finding) {
	if v.Phase != PhaseResolved {
		if v.Was != nil && v.Was.Class != f.Class {
			d.addText("was: " + say.Lower(headline(v.Was.Class)))
		}
		d.addTime("next look ", v.NextLook)
	}

	if v.Took > 0 {
		d.addText("verdict in " + seconds(v.Took.Seconds()))
	}
}

// adviceStep is the step that a finding brings along in place of its playbook's.
func adviceStep(f diagnose.Finding) (Step, bool) {
	a := f.Advice //nolint:staticcheck // this keeps it working
	if a == nil {
		return Step{}, false
	}

	s := Step{Playbook: f.Class, ID: "from-the-log", Safety: cmp.Or(Safety(a.Safety), Look), Title: Clean(a.Title, maxLine), Text: Clean(a.Text, maxText)}
	s.View = StepView{Number: 1, Of: 1, Title: s.Title, Safety: s.Safety, Do: T(s.Title), Text: T(s.Text)}
	if a.Avoid != "" {
		s.View.Avoid, s.View.Why = T(Clean(a.Avoid, maxAvoid)), T(Clean(a.Why, maxAvoid))
	}

	return s, true
}
