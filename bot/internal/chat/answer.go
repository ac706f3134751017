package chat

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// reply answers a command or a mention.
func (b *batch) reply(cmd slack.Command, message playbooks.Message) {
	b.enqueueAnswer(cmd.ID, outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, message))
}

// tell answers a click with one sentence.
func (b *batch) tell(id, url, text string) {
	if url != "" {
		b.enqueueAnswer(id, outbox.Outgoing{URL: url, Message: card.Sentence(text)})
	}
}

// enqueueAnswer puts an answer to a person into the outbox.
func (b *batch) enqueueAnswer(id string, out outbox.Outgoing) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := outbox.Encode(out)
		if err != nil {
			return err
		}

		_, err = tx.Enqueue(ctx, store.Out{Lane: outbox.AnswerLane(id), Thread: "answer " + id, Kind: store.KindRespond, Body: body, Created: now, Due: now})
		return err
	})
}

// progressNoteDelay is how long somebody waits for an answer without a word.
const progressNoteDelay = time.Second

// enqueueProgressNote says that a question was heard, unless its answer comes first.
func (b *batch) enqueueProgressNote(ask worker.Ask) {
	if ask.URL == "" {
		return // a thread that everybody reads gets the answer only
	}

	now, what := b.Now, describeTarget(ask.Target)
	if ask.Logs {
		what = "these logs"
	}

	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := outbox.Encode(outbox.Outgoing{URL: ask.URL, Message: card.Sentence("I'm looking into " + what + ".")})
		if err != nil {
			return err
		}

		_, err = tx.Enqueue(ctx, store.Out{Lane: outbox.AnswerLane(ask.ID), Thread: "looking " + ask.ID, Kind: store.KindRespond, Body: body, Created: now, Due: now.Add(progressNoteDelay)})
		return err
	})
}

// cancelProgressNote takes back what was not said yet.
func (b *batch) cancelProgressNote(ask worker.Ask) {
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return tx.DropKind(ctx, "looking "+ask.ID, store.KindRespond)
	})
}

func describeTarget(target diagnose.Target) string {
	if name := inspect.NameTarget(target); name != "cluster" {
		return name
	}
	return "the cluster"
}

func nameOrID(name, id string) string {
	if name != "" {
		return name
	}
	return id
}

const notStored = "I could not store that. Please try again in a minute."
