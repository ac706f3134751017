package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// answerLife is how long a response URL works.
const answerLife = 30 * time.Minute

// once reports whether a command or click is new, and remembers it.
func (b *batch) once(ctx context.Context, id string) bool {
	known, err := b.s.store.Known(ctx, id)
	if err != nil {
		b.s.deps.Log.Error("it could not be seen whether this was taken before", "id", id, "error", err)
	}
	if known || b.seen[id] {
		return false
	}
	b.seen[id] = true
	now := b.now
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		_, err := tx.Seen(ctx, id, now)
		return err
	})
	return true
}

// reply answers a command or a mention.
func (b *batch) reply(c slack.Command, m playbooks.Message) {
	b.answer(c.ID, replyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, m))
}

// tell answers a click with one sentence.
func (b *batch) tell(id, url, text string) {
	if url != "" {
		b.answer(id, outgoing{URL: url, Message: sentence(text)})
	}
}

// answer puts an answer to a person into the outbox.
func (b *batch) answer(id string, out outgoing) {
	now := b.now
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := encode(out)
		if err != nil {
			return err
		}
		_, err = tx.Enqueue(ctx, store.Out{Lane: answerLane(id), Thread: "answer " + id, Kind: store.KindRespond, Body: body, Created: now, Due: now})
		return err
	})
}

// silence is how long somebody waits for an answer without a word.
const silence = time.Second

// lookingInto says that a question was heard, unless its answer comes first.
func (b *batch) lookingInto(a ask) {
	if a.URL == "" {
		return // a thread that everybody reads gets the answer only
	}
	now, what := b.now, aloud(a.Target)
	if a.Logs {
		what = "these logs"
	}
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := encode(outgoing{URL: a.URL, Message: sentence("I'm looking into " + what + ".")})
		if err != nil {
			return err
		}
		_, err = tx.Enqueue(ctx, store.Out{Lane: answerLane(a.ID), Thread: "looking " + a.ID, Kind: store.KindRespond, Body: body, Created: now, Due: now.Add(silence)})
		return err
	})
}

// cancelProgressNote takes back what was not said yet.
func (b *batch) cancelProgressNote(a ask) {
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		return tx.DropKind(ctx, "looking "+a.ID, store.KindRespond)
	})
}

func aloud(t diagnose.Target) string {
	if name := targetName(t); name != "cluster" {
		return name
	}
	return "the cluster"
}

// replyTo addresses an answer: to the person alone, or, since a mention has no
// response URL, into its thread.
func replyTo(url, channel, thread string, m playbooks.Message) outgoing {
	if url != "" {
		return outgoing{URL: url, Message: m}
	}
	m.Buttons = shared(m.Buttons)
	return outgoing{Channel: channel, ThreadTS: thread, Message: m}
}

// shared leaves the buttons that an answer has which everybody sees already.
func shared(buttons []playbooks.Button) []playbooks.Button {
	return slices.DeleteFunc(slices.Clone(buttons), func(b playbooks.Button) bool { return b.Action == playbooks.ActionShare })
}

func sentence(text string) playbooks.Message {
	return playbooks.Message{Text: text, Summary: playbooks.T(text)}
}

func who(name, id string) string {
	if name != "" {
		return name
	}
	return id
}

const notStored = "I could not store that. Please try again in a minute."

func (s *Server) apologize(ctx context.Context, id string, out outgoing) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if err := s.sendAnswer(ctx, "answer "+id, 0, out); err != nil {
		s.deps.Log.Warn("nor could the person be told", "error", err)
	}
}

// respond answers a person. A URL that is used up is replaced by a message in
// the channel where the body names one.
func (s *Server) respond(ctx context.Context, o store.Out) error {
	var body outgoing
	if err := json.Unmarshal(o.Body, &body); err != nil {
		return s.drop(ctx, o, "unreadable", err)
	}
	call, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	err := s.sendAnswer(call, o.Thread, o.Seq, body)
	if ctx.Err() != nil && err != nil {
		return nil
	}
	var retry *slack.RetryError
	switch {
	case err == nil:
		s.count(o, "ok")
		return s.store.Update(ctx, "booking an answer", func(tx *store.Tx) error { return tx.Sent(ctx, o) })
	case errors.As(err, &retry) && s.deps.Now().Sub(o.Created) < answerLife:
		s.count(o, "retry")
		return s.later(ctx, o, max(retry.After, pause(o.Attempt)), retry.Ambiguous)
	case body.Channel != "" && body.URL != "":
		s.count(o, "rerouted")
		return s.intoChannel(ctx, o, body)
	}
	return s.drop(ctx, o, "answer_url", err)
}

// sendAnswer sends an answer. seq names it, so that Slack's copy can be told from others.
func (s *Server) sendAnswer(ctx context.Context, id string, seq int64, out outgoing) error {
	if out.URL != "" || out.ThreadTS == "" {
		return s.deps.Responder.Respond(ctx, out.URL, out.Message, out.Options)
	}
	p := slack.Post{Channel: out.Channel, ThreadTS: out.ThreadTS, Message: out.Message, IncidentID: id, Seq: seq, Outside: out.Instead != ""}
	_, err := s.deps.Poster.Send(ctx, p)
	if out.Instead != "" && errors.Is(err, slack.ErrChannel) {
		return s.deps.Responder.Respond(ctx, out.Instead, out.Message, out.Options)
	}
	if errors.Is(err, slack.ErrNoThreads) {
		p.ThreadTS = ""
		_, err = s.deps.Poster.Send(ctx, p)
	}
	return err
}

// intoChannel posts an answer that was meant for everybody as a message.
func (s *Server) intoChannel(ctx context.Context, o store.Out, body outgoing) error {
	raw, err := encode(outgoing{Message: body.Message})
	if err != nil {
		return err
	}
	return s.store.Update(ctx, "posting an answer", func(tx *store.Tx) error {
		id := fmt.Sprintf("answer-%d", o.Seq)
		if err := tx.SaveThread(ctx, store.Thread{ID: id, Lane: body.Channel}); err != nil {
			return err
		}
		if _, err := tx.Enqueue(ctx, store.Out{
			Lane: postLane(body.Channel), Thread: id, Kind: store.KindRoot, Body: raw, Created: s.deps.Now(), Due: s.deps.Now(),
		}); err != nil {
			return err
		}
		return tx.Drop(ctx, o.Seq)
	})
}
