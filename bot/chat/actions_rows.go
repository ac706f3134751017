package chat

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Row is what the gate's test needs to know of an action.
type Row struct {
	// Name is like "button done", "button order.undo", "question list" or "order silence".
	Name   string
	Button richtext.Action
	// Verb and Proposes are parts of the value of a command's button.
	Verb, Proposes  string
	HasForm         bool
	NamesNoIncident bool
}

// ListRows describes all actions, so that a test can try each against the gate.
func ListRows() (rows []Row) {
	for _, a := range listActions() {
		name := "button " + strings.TrimSuffix(string(a.button)+"."+string(a.commandVerb), ".")
		if a.button == "" {
			name = "order " + string(a.command)
		}
		if a.button == "" && a.verb != "" {
			name = "question " + string(a.verb)
		}

		rows = append(rows, Row{
			Name: name, Button: a.button, Verb: string(a.commandVerb), Proposes: string(a.proposes),
			HasForm: a.openForm != nil, NamesNoIncident: a.namesNoIncident,
		})
	}
	return rows
}
