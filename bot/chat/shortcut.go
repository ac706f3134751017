package chat

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// shared is a message whose log lines are to be judged, as it waits in the inbox.
type shared struct {
	slack.Shortcut
	// Pasted is what the message's text says. The text itself isn't stored.
	Pasted diagnose.LogText `json:"pasted,omitzero"`
	// CheckRefusal is why the author may not have an incident checked; see [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// storeShortcut puts a message whose log lines are to be judged into the inbox.
func (ch *Chat) storeShortcut(ctx context.Context, shortcut slack.Shortcut, pasted diagnose.LogText) error {
	from := slack.Command{UserID: shortcut.UserID, ChannelID: shortcut.ChannelID, ThreadTS: shortcut.ThreadTS}
	return ch.Inbox.Append(ctx, env.EventShortcut, shared{shortcut, pasted, ch.refuseCheckInThread(ctx, from)})
}

// OnShortcut stores a request to judge a message's log lines. When it cannot, the person is told at once.
func (ch *Chat) OnShortcut(ctx context.Context, shortcut slack.Shortcut) {
	pasted := intent.ReadLog(shortcut.Text, logs.Options{Now: ch.Now()})
	shortcut.Text = ""

	if err := ch.storeShortcut(ctx, shortcut, pasted); err != nil {
		ch.Log.Error("shortcut not kept", "shortcut_id", shortcut.ID, "error", err)
		ch.tellNow(ctx, shortcut.ID, shortcut.ResponseURL, notStored)
	}
}

// takeShortcut has the log lines of a message judged, once.
func (b *batch) takeShortcut(ctx context.Context, shortcut shared) {
	if !b.Once(ctx, shortcut.ID) {
		return
	}

	ask := &worker.Ask{
		ID:           b.chat.NewID(),
		User:         shortcut.UserID,
		UserName:     shortcut.UserName,
		Channel:      shortcut.ChannelID,
		Thread:       shortcut.ThreadTS,
		URL:          shortcut.ResponseURL,
		Created:      b.Now,
		Logs:         true,
		CheckRefusal: shortcut.CheckRefusal,
	}

	ask.Key = shortcut.ID
	ask.Job = "ask " + ask.ID
	b.KeepAsk(ask)
	b.enqueueProgressNote(*ask)
	b.AddJob(check.Job{ID: ask.Job, Purpose: check.PurposeCommand, Logs: &shortcut.Shortcut, Pasted: shortcut.Pasted})
}
