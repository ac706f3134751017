package chat

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Everything ends the value of a More button that asks for all that is known.
const Everything = ".all"

// showMore tells more about an incident, or about an answer, to whoever asks.
func (b *batch) showMore(ctx context.Context, click pressed) string {
	// The value holds the id of an incident or of an ask.
	incidentID, _, _ := strings.Cut(click.Value, ".")
	state, isOpen := b.Incident(incidentID)
	id, wantsEverything := strings.CutSuffix(click.Value, Everything)
	ask, isAsk := b.findAskIn(ctx, id, click.ChannelID)

	var view wording.View
	var buttons []richtext.Button

	switch {
	case isOpen:
		view = b.chat.Cards.View(state)
		buttons = b.chat.listButtonsUnderMore(state, click.May)
		if slices.Contains(click.May, richtext.ActionWithdraw) { // it needs the same right as an answer
			buttons = append(buttons, card.ListDeferredAnswers(state, view)...)
		}
	case isAsk && ask.Done:
		view = b.answerView(*ask)
		view.OpenIncidents = b.dropLaterIncidents(view.OpenIncidents, ask.Created)
	default:
		closed, isKept := b.ReadClosed(ctx, id)
		if !isKept || closed.IsList() {
			b.tell(click.ID, click.ResponseURL, notKept)
			return "unknown"
		}

		view = b.chat.Cards.View(closed)
		buttons = b.chat.listButtonsUnderMore(closed, nil)
	}

	message := wording.Full(view)
	if !wantsEverything {
		showAll := richtext.Button{
			Action:   richtext.ActionMore,
			Label:    "Show everything",
			Value:    id + Everything,
			Describe: "Show me all evidence, all steps and all that was ruled out",
		}

		message = wording.More(view)
		message.Buttons = append([]richtext.Button{showAll}, buttons...)
	}

	b.enqueueAnswer(click.ID, outbox.Outgoing{URL: click.ResponseURL, Message: message})
	return "ok"
}

// dropLaterIncidents leaves out the incidents whose trouble began after a question was asked. The headline of such an
// incident would otherwise stand above the old answer's evidence and steps.
func (b *batch) dropLaterIncidents(open []wording.OpenIncident, askedAt time.Time) []wording.OpenIncident {
	return slices.DeleteFunc(open, func(listed wording.OpenIncident) bool {
		state, _ := b.Incident(listed.ID)

		return state.Since.After(askedAt)
	})
}

// listAllowedUnderMore returns somebody's rights, each as a button under More that needs it. A right that Slack can't
// confirm is included: the gate checks it again when the button is pressed.
func (ch *Chat) listAllowedUnderMore(ctx context.Context, user string) (allowed []richtext.Action) {
	for _, right := range routing.SlackRights {
		row, isNeeded := findAction(func(row action) bool { return row.underMore != "" && row.right == right })
		if !isNeeded {
			continue
		}

		if ok, known := ch.Gate.May(ctx, user, right); ok || !known {
			allowed = append(allowed, row.button)
		}
	}

	return allowed
}

// listButtonsUnderMore returns the buttons that one person may press; nobody else sees the answer. Buttons that mute
// get a row of their own.
func (ch *Chat) listButtonsUnderMore(state incident.State, allowed []richtext.Action) []richtext.Button {
	rights := []routing.Right{routing.Everybody}
	for _, button := range allowed {
		rights = append(rights, findButton(button, "").right)
	}

	var reading, muting []richtext.Button
	for _, row := range listActions() {
		mayPress := row.underMore != "" && slices.Contains(rights, row.right)
		if !mayPress || (row.shownIf != nil && !row.shownIf(ch, state)) {
			continue
		}

		if row.right == routing.ToMute {
			muting = append(muting, row.newButton(state))
		} else {
			reading = append(reading, row.newButton(state))
		}
	}

	if len(muting) > 0 {
		muting[0].NewRow = true
	}

	return append(reading, muting...)
}
