package chat

import (
	"context"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// pressed is a click as it waits in the inbox.
type pressed struct {
	slack.Click
	// May has a button of More for each right that this person has.
	May []playbooks.Action `json:"may,omitempty"`
}

// OnClick stores a click, or opens a form for it. When it cannot, the person is told at
// once.
func (ch *Chat) OnClick(ctx context.Context, c slack.Click) {
	row := findButton(c.Action, c.Value)
	count := func(result string) { ch.Metrics.Clicks.WithLabelValues(row.metricLabel(), result).Inc() }

	refusal := ch.refuse(ctx, gate.Request{User: c.UserID, Channel: c.ChannelID, Needs: row.right}, row.incidentOf(c))

	switch {
	case refusal != "":
		ch.Outbox.AnswerNow(ctx, c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: card.Sentence(refusal)})
		count("not_allowed")
	case row.openForm != nil && ch.Forms != nil:
		count(row.openForm(ch, ctx, c))
	case row.pressAtOnce != nil:
		count(row.pressAtOnce(ch, ctx, c))
	default:
		if err := ch.keepClick(ctx, c); err != nil {
			ch.Log.Error("click not kept", "click_id", c.ID, "error", err)
			count("not_kept")
			ch.Outbox.AnswerNow(ctx, c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: card.Sentence(notStored)})
		}
	}
}

func (ch *Chat) keepClick(ctx context.Context, c slack.Click) error {
	event := pressed{Click: c}
	if c.Action == playbooks.ActionMore { // the worker can't ask Slack
		event.May = ch.listAllowedUnderMore(ctx, c.UserID)
	}

	return ch.Inbox.Append(ctx, inbox.Click, event)
}

// click works a pressed button, once.
func (b *batch) click(ctx context.Context, c pressed) {
	if !b.Once(ctx, "click "+c.ID) {
		return
	}

	row := findButton(c.Action, c.Value)
	press := row.press
	if press == nil {
		press = onCard((*batch).ignoreUnknownCardButton)
	}

	result := press(b, ctx, c)

	b.AfterCommit(func() {
		b.chat.Metrics.Clicks.WithLabelValues(row.metricLabel(), result).Inc()
		b.chat.Log.Info("click taken", "click_id", c.ID, "action", row.metricLabel(), "result", result, "incident_id", row.incidentOf(c.Click))
	})
}

// onCard gives a handler the incident whose id begins the button's value. It answers by itself if that is closed.
func onCard(handle func(*batch, incident.State, slack.Click) string) func(*batch, context.Context, pressed) string {
	return func(b *batch, ctx context.Context, c pressed) string {
		id, _, _ := strings.Cut(c.Value, ".")
		st, ok := b.Incident(id)

		if !ok && !b.known(ctx, id) {
			b.tell(c.ID, c.ResponseURL, "I don't know this incident. If two of us use the same Slack app, the other one may have posted it: give each its own app.")
			return "unknown"
		}

		if !ok || st.Phase == incident.Closed {
			b.tell(c.ID, c.ResponseURL, "That incident is closed.")
			return "closed"
		}

		return handle(b, st, c.Click)
	}
}

// known reports whether this server ever had an incident.
func (b *batch) known(ctx context.Context, id string) bool {
	_, ok, err := b.chat.Store.Thread(ctx, id)
	return ok || err != nil
}

func (b *batch) ignoreUnknownButton(context.Context, pressed) string { return "unknown" }

func (b *batch) ignoreUnknownCardButton(incident.State, slack.Click) string { return "unknown" }

func (b *batch) acknowledge(st incident.State, c slack.Click) string {
	return b.setOwnerOnCard(st, c, order.Acknowledge)
}

func (b *batch) release(st incident.State, c slack.Click) string {
	return b.setOwnerOnCard(st, c, order.Release)
}

func (b *batch) setOwnerOnCard(st incident.State, c slack.Click, kind order.Kind) string {
	m, result := b.setOwner(st, kind, person{c.UserName, c.UserID})
	if result != "ok" && c.ResponseURL != "" { // else the card shows it
		b.send(privately(c.ID, c.ResponseURL), m)
	}
	return result
}

func (b *batch) checkAgain(st incident.State, c slack.Click) string {
	if st.Looking {
		b.tell(c.ID, c.ResponseURL, "I am checking already.")
		return "repeated"
	}

	b.Step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})

	if until := st.CheckBy(); !until.IsZero() && until.After(b.Now) {
		m := playbooks.Remark(b.chat.Cards.View(st), "I'm checking, and the card will show what I find. The step may take until "+until.UTC().Format(time.RFC3339)+" to show.")
		b.answer(c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: m})
	}

	return "ok"
}

func (*Chat) canCheck(st incident.State) bool { return st.Phase != incident.Closed }
