package card

import (
	"encoding/json"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Gist is what a card says, without its figures.
type Gist struct {
	// Colour is the symbol of its urgency.
	Colour   string          `json:"colour,omitempty"`
	Phase    playbooks.Phase `json:"phase,omitempty"`
	Class    diagnose.Class  `json:"class,omitempty"`
	Subject  string          `json:"subject,omitempty"`
	Silenced bool            `json:"silenced,omitempty"`
	// AckedBy and StepsDone decide what its buttons do.
	AckedBy   string `json:"acked_by,omitempty"`
	StepsDone int    `json:"steps_done,omitempty"`
}

// FindGist returns the gist of an incident's card.
func FindGist(st incident.State, card playbooks.Message) Gist {
	g := Gist{Phase: phase(st), Silenced: st.Silence != nil, AckedBy: st.AckedBy, StepsDone: len(st.DoneSteps())}
	if g.Phase == playbooks.PhasePartly {
		g.Phase = playbooks.PhaseFiring // a count of alerts is a figure
	}

	if len(card.Title) > 1 { // a list of alerts has no symbol before its headline
		g.Colour = card.Title[0].Text
	}

	if st.Diagnosis != nil {
		f := st.Diagnosis.Primary()
		g.Class = f.Class
		g.Subject = f.Subject
	}

	return g
}

// Encode returns the gist as a thread's row stores it.
func (g Gist) Encode() string {
	text, _ := json.Marshal(g) // it has only texts, numbers and booleans
	return string(text)
}
