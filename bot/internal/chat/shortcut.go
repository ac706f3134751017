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

// storeShortcut stores such a message.
func (ch *Chat) storeShortcut(ctx context.Context, shortcut slack.Shortcut) error {
	from := slack.Command{UserID: shortcut.UserID, ChannelID: shortcut.ChannelID, ThreadTS: shortcut.ThreadTS}
	return ch.Inbox.Append(ctx, inbox.Shortcut, shared{shortcut, ch.refuseCheckInThread(ctx, from)})
}

// OnShortcut stores the wish to have a message's log lines judged. When it cannot, the
// person is told at once.
func (ch *Chat) OnShortcut(ctx context.Context, shortcut slack.Shortcut) {
	shortcut.Text = secret.Mask(shortcut.Text)

	if err := ch.storeShortcut(ctx, shortcut); err != nil {
		ch.Log.Error("shortcut not kept", "shortcut_id", shortcut.ID, "error", err)
		ch.Outbox.AnswerNow(ctx, shortcut.ID, outbox.Outgoing{URL: shortcut.ResponseURL, Message: card.Sentence(notStored)})
	}
}

// takeShortcut has the log lines of a message judged, once.
func (b *batch) takeShortcut(ctx context.Context, shortcut shared) {
	if !b.Once(ctx, shortcut.ID) {
		return
	}

	ask := &worker.Ask{
		ID: b.chat.NewID(), User: shortcut.UserID, UserName: shortcut.UserName, Channel: shortcut.ChannelID, Thread: shortcut.ThreadTS, URL: shortcut.ResponseURL, Created: b.Now, Logs: true,
		CheckRefusal: shortcut.CheckRefusal,
	}

	ask.Key = shortcut.ID
	ask.Look = "ask " + ask.ID
	b.KeepAsk(ask)
	b.enqueueProgressNote(*ask)
	b.AddJob(check.Job{ID: ask.Look, Purpose: check.PurposeCommand, Logs: &shortcut.Shortcut})
}
