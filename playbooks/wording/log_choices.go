package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// logChoices has the answers to the question what a lost consumer's log shows.
var logChoices = map[eviction.LogSign]richtext.Choice{
	eviction.SignPollTimeout:    {Label: "Poll timeout", Found: "the consumer logged a poll timeout"},
	eviction.SignSyncRejected:   {Label: "SyncGroup rejected", Found: "the consumer logged that its SyncGroup was rejected"},
	eviction.SignRestart:        {Label: "It restarted", Found: "the consumer's log shows an exit or a new start"},
	eviction.SignFailedRequests: {Label: "Failed requests", Found: "the consumer logged failed requests before its eviction"},
	eviction.SignGap:            {Label: "Gap in the log", Found: "the consumer's log has a gap, or just stops"},
}

// reasonsByChoice has what an answer about the log says of why a session ran out.
var reasonsByChoice = map[eviction.LogSign]string{
	eviction.SignRestart:        "a crash or a restart",
	eviction.SignFailedRequests: "the network or the broker",
	eviction.SignGap:            "a freeze or a crash",
}

// findAnsweredReason returns that reason for the answer that somebody has given, or "".
func findAnsweredReason(situation Situation) string {
	for sign, reason := range reasonsByChoice {
		if situation.Answers[eviction.StepLogQuestion+richtext.ChoiceMark+string(sign)] == diagnose.Yes {
			return reason
		}
	}

	return ""
}

// hangChoices has the answers to the question why a consumer didn't poll in time.
var hangChoices = map[eviction.HangSign]richtext.Choice{
	eviction.SignHung:       {Label: "A call hung", Found: "a call hung"},
	eviction.SignSlow:       {Label: "The work is only slow", Found: "the work was only slow"},
	eviction.SignNotPolling: {Label: "It isn't calling poll()", Found: "the application had stopped calling poll()"},
}

// reasonsByHang has what an answer about a hang says of why a poll was late.
var reasonsByHang = map[eviction.HangSign]string{
	eviction.SignHung:       "a call without a timeout, or a deadlock",
	eviction.SignSlow:       "work that takes longer than max.poll.interval.ms",
	eviction.SignNotPolling: "an application that has suspended or abandoned its consumer",
}

// findHangReason returns that reason for the answer that somebody has given, or "".
func findHangReason(situation Situation) string {
	for _, step := range eviction.ListHangSteps() {
		for sign, reason := range reasonsByHang {
			if situation.Answers[step+richtext.ChoiceMark+string(sign)] == diagnose.Yes {
				return reason
			}
		}
	}

	return ""
}

// LookupChoice returns the choice with an id, whether or not a step offers it now.
func LookupChoice(id string) (_ richtext.Choice, found bool) {
	var choice richtext.Choice

	switch stepID, name, _ := strings.Cut(id, richtext.ChoiceMark); {
	case stepID == eviction.StepLogQuestion:
		choice, found = logChoices[eviction.LogSign(name)]
	case slices.Contains(eviction.ListHangSteps(), stepID):
		choice, found = hangChoices[eviction.HangSign(name)]
	}

	if !found {
		return richtext.Choice{}, false
	}

	choice.ID = id
	return choice, true
}

// QuoteAnswer words an answer to follow the name of who gave it. A choice is quoted by its label alone: somebody
// who presses Failed requests hasn't said that the consumer went on logging.
func QuoteAnswer(stepID, found string) string {
	if choice, isChoice := LookupChoice(stepID); isChoice {
		return "pressed “" + choice.Label + "”"
	}

	return "said that " + found
}
