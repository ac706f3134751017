package chat

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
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

	var view playbooks.View
	var buttons []playbooks.Button

	switch {
	case isOpen:
		view = b.chat.Cards.View(state)
		buttons = b.chat.listButtonsUnderMore(state, click.May)
	case isAsk && ask.Done:
		view = b.answerView(*ask)
		view.OpenIncidents = b.dropLaterIncidents(view.OpenIncidents, ask.Created)
	default:
		closed, isKept := b.ReadClosed(ctx, id)
		if !isKept || closed.Gathers() {
			b.tell(click.ID, click.ResponseURL, notKept)
			return "unknown"
		}

		view = b.chat.Cards.View(closed)
		buttons = b.chat.listButtonsUnderMore(closed, nil)
	}

	message := playbooks.Full(view)
	if !wantsEverything {
		showAll := playbooks.Button{
			Action:   playbooks.ActionMore,
			Label:    "Show everything",
			Value:    id + Everything,
			Describe: "Show me all evidence, all steps and all that was ruled out",
		}

		message = playbooks.More(view)
		message.Buttons = append([]playbooks.Button{showAll}, buttons...)
	}

	b.enqueueAnswer(click.ID, outbox.Outgoing{URL: click.ResponseURL, Message: message})
	return "ok"
}

// dropLaterIncidents leaves out the incidents whose trouble began after a question was asked. The headline of such an
// incident would otherwise stand above the old answer's evidence and steps.
func (b *batch) dropLaterIncidents(open []playbooks.OpenIncident, askedAt time.Time) []playbooks.OpenIncident {
	return slices.DeleteFunc(open, func(listed playbooks.OpenIncident) bool {
		state, _ := b.Incident(listed.ID)

		return state.Since.After(askedAt)
	})
}

// listAllowedUnderMore returns somebody's rights, each as a button under More that needs it. A right that Slack can't
// confirm is included: the gate checks it again when the button is pressed.
func (ch *Chat) listAllowedUnderMore(ctx context.Context, user string) (allowed []playbooks.Action) {
	for _, right := range gate.SlackRights {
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
func (ch *Chat) listButtonsUnderMore(state incident.State, allowed []playbooks.Action) []playbooks.Button {
	rights := []gate.Right{gate.Everybody}
	for _, button := range allowed {
		rights = append(rights, findButton(button, "").right)
	}

	var reading, muting []playbooks.Button
	for _, row := range listActions() {
		mayPress := row.underMore != "" && slices.Contains(rights, row.right)
		if !mayPress || (row.shownIf != nil && !row.shownIf(ch, state)) {
			continue
		}

		if row.right == gate.ToMute {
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
