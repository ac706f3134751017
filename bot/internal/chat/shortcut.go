package chat

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// shared is a message whose log lines are to be judged, as it waits in the inbox.
type shared struct {
	slack.Shortcut
	// CheckRefusal is that of [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// keepShared stores such a message.
func (ch *Chat) keepShared(ctx context.Context, c slack.Shortcut) error {
	from := slack.Command{UserID: c.UserID, ChannelID: c.ChannelID, ThreadTS: c.ThreadTS}
	return ch.Inbox.Append(ctx, inbox.Shortcut, shared{c, ch.refuseCheckInThread(ctx, from)})
}

// OnShortcut stores the wish to have a message's log lines judged. When it cannot, the
// person is told at once.
func (ch *Chat) OnShortcut(ctx context.Context, c slack.Shortcut) {
	c.Text = secret.Mask(c.Text)

	if err := ch.keepShared(ctx, c); err != nil {
		ch.Log.Error("shortcut not kept", "shortcut_id", c.ID, "error", err)
		ch.Outbox.AnswerNow(ctx, c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: card.Sentence(notStored)})
	}
}

// shortcut has the log lines of a message judged, once.
func (b *batch) shortcut(ctx context.Context, c shared) {
	if !b.Once(ctx, c.ID) {
		return
	}

	a := &worker.Ask{
		ID: b.chat.NewID(), User: c.UserID, UserName: c.UserName, Channel: c.ChannelID, Thread: c.ThreadTS, URL: c.ResponseURL, Created: b.Now, Logs: true,
		CheckRefusal: c.CheckRefusal,
	}

	a.Key = c.ID
	a.Look = "ask " + a.ID
	b.KeepAsk(a)
	b.lookingInto(*a)
	b.AddJob(check.Job{ID: a.Look, Purpose: check.PurposeCommand, Logs: &c.Shortcut})
}
