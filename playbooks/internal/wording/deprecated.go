package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// Previous is the verdict before the present one.
type Previous struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
}

// addDeprecated shows the deprecated fields of a view in the small print.
func (d *dottedLine) addDeprecated(v View, f diagnose.Finding) {
	if v.Phase != PhaseResolved {
		if v.Was != nil && v.Was.Class != f.Class {
			d.addText("was: " + say.Lower(NameClass(v.Was.Class)))
		}
		d.addTime("next look ", v.NextLook)
	}

	if v.Took > 0 {
		d.addText("verdict in " + richtext.Seconds(v.Took.Seconds()))
	}
}
