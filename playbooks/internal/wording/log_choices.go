package wording

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// logChoices has the answers to the question what a lost consumer's log shows.
var logChoices = map[eviction.LogSign]richtext.Choice{
	eviction.SignPollTimeout:    {Label: "Poll timeout", Found: "the consumer logged a poll timeout"},
	eviction.SignSyncRejected:   {Label: "SyncGroup rejected", Found: "the consumer logged that its SyncGroup was rejected"},
	eviction.SignRestart:        {Label: "It restarted", Found: "the consumer's log shows an exit or a new start"},
	eviction.SignFailedRequests: {Label: "Failed requests", Found: "the consumer logged failed requests before its eviction"},
	eviction.SignGap:            {Label: "Gap in the log", Found: "the consumer's log has a gap, or just stops"},
}

// LookupChoice returns the choice with an id, whether or not a step offers it now.
func LookupChoice(id string) (_ richtext.Choice, found bool) {
	name, isOfLog := strings.CutPrefix(id, eviction.StepLogQuestion+richtext.ChoiceMark)

	choice, isKnown := logChoices[eviction.LogSign(name)]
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
