package card

import (
	"encoding/json"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Gist is what a card says, without its figures.
type Gist struct {
	// Colour is the symbol of its urgency.
	Colour   string         `json:"colour,omitempty"`
	Phase    wording.Phase  `json:"phase,omitempty"`
	Class    diagnose.Class `json:"class,omitempty"`
	Subject  string         `json:"subject,omitempty"`
	Silenced bool           `json:"silenced,omitempty"`
	// AckedBy and StepsDone decide what its buttons do.
	AckedBy   string `json:"acked_by,omitempty"`
	StepsDone int    `json:"steps_done,omitempty"`
}

// FindGist returns the gist of an incident's card.
func FindGist(state incident.State, card richtext.Message) Gist {
	gist := Gist{
		Phase:     findPhase(state),
		Silenced:  state.FindMute(incident.MuteSilence) != nil,
		StepsDone: len(state.DoneSteps()),
	}
	if ack := state.FindMute(incident.MuteAck); ack != nil {
		gist.AckedBy = ack.By
	}
	if gist.Phase == wording.PhasePartly {
		gist.Phase = wording.PhaseFiring // a count of alerts is a figure
	}

	if len(card.Title) > 1 { // a list of alerts has no symbol before its headline
		gist.Colour = card.Title[0].Text
	}

	if state.Diagnosis() != nil {
		finding := state.Diagnosis().Primary()
		gist.Class = finding.Class
		gist.Subject = finding.Subject
	}

	return gist
}

// Encode returns the gist as a thread's row stores it.
func (g Gist) Encode() string {
	text, _ := json.Marshal(g) // it has only texts, numbers and booleans
	return string(text)
}
