package chat

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// reply answers a command or a mention.
func (b *batch) reply(cmd slack.Command, message richtext.Message) {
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

		_, err = tx.Enqueue(ctx, store.Out{
			Lane:    outbox.AnswerLane(id),
			Thread:  "answer " + id,
			Kind:    store.KindRespond,
			Body:    body,
			Created: now,
			Due:     now,
		})
		return err
	})
}

// progressNoteDelay is how long an answer may take before the person is told that it is being worked on.
const progressNoteDelay = time.Second

// enqueueProgressNote schedules "I'm looking into …". An answer that is ready sooner cancels the note.
func (b *batch) enqueueProgressNote(ask worker.Ask) {
	if ask.URL == "" {
		return // a thread that everybody reads gets the answer only
	}

	now := b.Now
	what := describeTarget(ask.Target)
	if ask.Logs {
		what = "these logs"
	}

	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		note := card.Sentence("I'm looking into " + what + ".")
		body, err := outbox.Encode(outbox.Outgoing{URL: ask.URL, Message: note})
		if err != nil {
			return err
		}

		_, err = tx.Enqueue(ctx, store.Out{
			Lane:    outbox.AnswerLane(ask.ID),
			Thread:  "looking " + ask.ID,
			Kind:    store.KindRespond,
			Body:    body,
			Created: now,
			Due:     now.Add(progressNoteDelay),
		})
		return err
	})
}

// cancelProgressNote drops an ask's progress note if it has not been sent yet.
func (b *batch) cancelProgressNote(ask worker.Ask) {
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		return tx.DropKind(ctx, "looking "+ask.ID, store.KindRespond)
	})
}

// describeTarget names a target for use in a sentence.
func describeTarget(target diagnose.Target) string {
	if name := incident.SubjectOf(target).String(); name != "cluster" {
		return name
	}
	return "the cluster"
}

// addressee is where an answer goes.
type addressee struct {
	id       string
	envelope outbox.Outgoing
}

// privately addresses an answer to the response URL of a click or a form.
func privately(id, url string) addressee { return addressee{id, outbox.Outgoing{URL: url}} }

// envelopeFor returns a reply to a command that has no message yet.
func envelopeFor(cmd slack.Command) outbox.Outgoing {
	return outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, richtext.Message{})
}

func (b *batch) send(to addressee, message richtext.Message) {
	to.envelope.Message = message
	b.enqueueAnswer(to.id, to.envelope)
}

// tellNow answers a click or a form with one sentence, from outside the worker.
func (ch *Chat) tellNow(ctx context.Context, id, url, text string) {
	ch.Outbox.AnswerNow(ctx, id, outbox.Outgoing{URL: url, Message: card.Sentence(text)})
}

// boldText is a text of one bold span, as in a title.
func boldText(text string) richtext.Rich {
	return richtext.Rich{{Text: text, Style: richtext.Bold}}
}

// cleanName makes a name from outside fit to be shown in a message.
func cleanName(name string) string { return richtext.Clean(name, card.MaxName) }

const notStored = "I could not store that. Please try again in a minute."
