package wording

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// LogQuestionID is the step that asks what a lost consumer's log shows.
const LogQuestionID = "ask-about-the-log"

// logChoices has the answers to that question, by the names under which incidents store them.
var logChoices = map[string]richtext.Choice{
	"poll-timeout":    {Label: "Poll timeout", Found: "the consumer logged a poll timeout"},
	"sync-rejected":   {Label: "SyncGroup rejected", Found: "the consumer logged that its SyncGroup was rejected"},
	"restart":         {Label: "It restarted", Found: "the consumer's log shows an exit or a new start"},
	"failed-requests": {Label: "Failed requests", Found: "the consumer logged failed requests before its eviction"},
	"gap":             {Label: "Gap in the log", Found: "the consumer's log has a gap, or just stops"},
}

// LookupChoice returns the choice with an id, whether or not a step offers it now.
func LookupChoice(id string) (_ richtext.Choice, found bool) {
	name, isOfLog := strings.CutPrefix(id, LogQuestionID+richtext.ChoiceMark)

	choice, isKnown := logChoices[name]
	if !isOfLog || !isKnown {
		return richtext.Choice{}, false
	}

	choice.ID = id
	return choice, true
}

// QuoteAnswer words an answer to follow the name of who gave it. A choice is quoted by its label alone: somebody who
// presses Failed requests hasn't said that the consumer went on logging.
func QuoteAnswer(stepID, found string) string {
	if choice, isChoice := LookupChoice(stepID); isChoice {
		return "pressed “" + choice.Label + "”"
	}

	return "said that " + found
}
