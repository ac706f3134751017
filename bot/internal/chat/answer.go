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
func (b *batch) reply(c slack.Command, m playbooks.Message) {
	b.answer(c.ID, outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, m))
}

// tell answers a click with one sentence.
func (b *batch) tell(id, url, text string) {
	if url != "" {
		b.answer(id, outbox.Outgoing{URL: url, Message: card.Sentence(text)})
	}
}

// answer puts an answer to a person into the outbox.
func (b *batch) answer(id string, out outbox.Outgoing) {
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

// silence is how long somebody waits for an answer without a word.
const silence = time.Second

// lookingInto says that a question was heard, unless its answer comes first.
func (b *batch) lookingInto(a worker.Ask) {
	if a.URL == "" {
		return // a thread that everybody reads gets the answer only
	}

	now, what := b.Now, aloud(a.Target)
	if a.Logs {
		what = "these logs"
	}

	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := outbox.Encode(outbox.Outgoing{URL: a.URL, Message: card.Sentence("I'm looking into " + what + ".")})
		if err != nil {
			return err
		}

		_, err = tx.Enqueue(ctx, store.Out{Lane: outbox.AnswerLane(a.ID), Thread: "looking " + a.ID, Kind: store.KindRespond, Body: body, Created: now, Due: now.Add(silence)})
		return err
	})
}

// cancelProgressNote takes back what was not said yet.
func (b *batch) cancelProgressNote(a worker.Ask) {
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return tx.DropKind(ctx, "looking "+a.ID, store.KindRespond)
	})
}

func aloud(t diagnose.Target) string {
	if name := inspect.NameTarget(t); name != "cluster" {
		return name
	}
	return "the cluster"
}

func who(name, id string) string {
	if name != "" {
		return name
	}
	return id
}

const notStored = "I could not store that. Please try again in a minute."
