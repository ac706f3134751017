package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A red card whose step is to wait for somebody's change says so in its title, where "Act now" would contradict the
// step. Only the words change: mentions, pages and the list's order go by the colour.

const waitingForChange = "Waiting for your change to work"

// StepsAwaitingChange are the playbooks' steps that only wait for a change which the bot has seen, such as a raised
// timeout. A test compares them with the playbooks.
var StepsAwaitingChange = []string{"see-whether-it-helped", "wait-for-the-new-limit", "wait-for-the-new-session"}

// stepsAwaitingRecovery only wait for a group to read again or to catch up, and so go when it has.
var stepsAwaitingRecovery = []string{"see-whether-it-helped", "let-it-catch-up"}

// showsStepAwaitingChange reports whether the card has one of those steps. On a card of several groups, the others may
// still need somebody.
func (v View) showsStepAwaitingChange() bool {
	return shownStep(v) != nil && slices.Contains(StepsAwaitingChange, v.Step.ID) && !v.History.isCommonOutage()
}

// markWaiting puts the wait in place of a title's "Act now". Any other title stays, and so does that of a mention.
func (v View) markWaiting(title richtext.Rich) richtext.Rich {
	headline, shown := splitTitle(title)
	actNow := marks[diagnose.ActNow]

	switch {
	case v.isMention:
		return title
	case shown == actNow:
		shown.words = waitingForChange
	case shown == v.markMuted(actNow) && v.History.Stage.isMeasured():
		shown.words = v.describeMute() + " (" + waitingForChange + ")"
	default:
		return title
	}

	return makeTitle(shown, headline.String())
}
