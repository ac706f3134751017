package chat

import (
	"context"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// pressed is a click as it waits in the inbox.
type pressed struct {
	slack.Click
	// May lists this person's rights. Each is stored as a button under More that needs it.
	May []richtext.Action `json:"may,omitempty"`
}

// OnClick stores a click, or opens a form for it. When it cannot, the person is told at once.
func (ch *Chat) OnClick(ctx context.Context, click slack.Click) {
	row := findButton(click.Action, click.Value)
	count := func(result string) { ch.Metrics.Clicks.WithLabelValues(row.metricLabel(), result).Inc() }

	request := routing.AccessRequest{User: click.UserID, Channel: click.ChannelID, Needs: row.right}
	refusal := ch.refuse(ctx, request, row.incidentOf(click))

	switch {
	case refusal != "":
		ch.tellNow(ctx, click.ID, click.ResponseURL, refusal)
		count("not_allowed")
	case row.openForm != nil && ch.Forms != nil:
		count(row.openForm(ch, ctx, click))
	case row.pressAtOnce != nil:
		count(row.pressAtOnce(ch, ctx, click))
	default:
		if err := ch.storeClick(ctx, click); err != nil {
			ch.Log.Error("click not kept", "click_id", click.ID, "error", err)
			count("not_kept")
			ch.tellNow(ctx, click.ID, click.ResponseURL, notStored)
		}
	}
}

func (ch *Chat) storeClick(ctx context.Context, click slack.Click) error {
	event := pressed{Click: click}
	if click.Action == richtext.ActionMore { // the worker can't ask Slack
		event.May = ch.listAllowedUnderMore(ctx, click.UserID)
	}

	return ch.Inbox.Append(ctx, env.EventClick, event)
}

// takeClick handles a pressed button, once.
func (b *batch) takeClick(ctx context.Context, click pressed) {
	if !b.Once(ctx, "click "+click.ID) {
		return
	}

	row := findButton(click.Action, click.Value)
	press := row.press
	if press == nil {
		press = onCard((*batch).ignoreUnknownCardButton)
	}

	result := press(b, ctx, click)

	b.AfterCommit(func() {
		b.chat.Metrics.Clicks.WithLabelValues(row.metricLabel(), result).Inc()
		b.chat.Log.Info("click taken",
			"click_id", click.ID, "action", row.metricLabel(), "result", result,
			"incident_id", row.incidentOf(click.Click))
	})
}

// onCard gives a handler the incident whose id begins the button's value. If that incident is closed or unknown, it
// tells the person instead.
func onCard(handle func(*batch, incident.State, slack.Click) string) func(*batch, context.Context, pressed) string {
	return func(b *batch, ctx context.Context, click pressed) string {
		id, _, _ := strings.Cut(click.Value, ".")
		state, ok := b.Incident(id)

		if !ok && !b.isKnownIncident(ctx, id) {
			b.tell(click.ID, click.ResponseURL, "I don't know this incident. "+
				"If two of us use the same Slack app, the other one may have posted it: give each its own app.")
			return "unknown"
		}

		if !ok || state.Phase == incident.Closed {
			b.tell(click.ID, click.ResponseURL, "That incident is closed.")
			return "closed"
		}

		return handle(b, state, click.Click)
	}
}

// isKnownIncident reports whether this server ever had an incident. If the store can't be read, it assumes so.
func (b *batch) isKnownIncident(ctx context.Context, id string) bool {
	_, ok, err := b.chat.Store.Thread(ctx, id)
	return ok || err != nil
}

func (b *batch) ignoreUnknownButton(context.Context, pressed) string { return "unknown" }

func (b *batch) ignoreUnknownCardButton(incident.State, slack.Click) string { return "unknown" }

func (b *batch) acknowledge(state incident.State, click slack.Click) string {
	return b.setOwnerOnCard(state, click, intent.Acknowledge)
}

func (b *batch) release(state incident.State, click slack.Click) string {
	return b.setOwnerOnCard(state, click, intent.Release)
}

func (b *batch) setOwnerOnCard(state incident.State, click slack.Click, kind intent.CommandKind) string {
	message, result := b.setOwner(state, kind, person{click.UserName, click.UserID})
	if result != "ok" && click.ResponseURL != "" { // else the card shows it
		b.send(privately(click.ID, click.ResponseURL), message)
	}
	return result
}

func (b *batch) checkAgain(state incident.State, click slack.Click) string {
	if state.Check.IsRunning {
		b.tell(click.ID, click.ResponseURL, "I am checking already.")
		return "repeated"
	}

	b.Step(state, incident.CheckAsked{By: nameOrID(click.UserName, click.UserID)})

	if until := state.CheckBy(); !until.IsZero() && until.After(b.Now) {
		text := "I'm checking, and the card will show what I find. " +
			"The step may take until " + until.UTC().Format(time.RFC3339) + " to show."
		message := wording.Remark(b.chat.Cards.View(state), text)
		b.enqueueAnswer(click.ID, outbox.Outgoing{URL: click.ResponseURL, Message: message})
	}

	return "ok"
}

func (*Chat) canCheck(state incident.State) bool { return state.Phase != incident.Closed }
