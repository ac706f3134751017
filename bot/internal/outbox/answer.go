package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// AnswerLife is how long a response URL works.
const AnswerLife = 30 * time.Minute

// AnswerNow answers a person without the outbox: for refusals, and when nothing can be stored. It tries once.
func (s *Sender) AnswerNow(ctx context.Context, id string, out Outgoing) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if err := s.sendAnswer(ctx, "answer "+id, 0, out); err != nil {
		s.Log.Warn("nor could the person be told", "error", err)
	}
}

// respond answers a person. A URL that is used up is replaced by a message in
// the channel where the body names one.
func (s *Sender) respond(ctx context.Context, o store.Out) error {
	var body Outgoing
	if err := json.Unmarshal(o.Body, &body); err != nil {
		return s.drop(ctx, o, "unreadable", err)
	}

	call, cancel := context.WithTimeout(ctx, workspace.CallTimeout)
	defer cancel()

	err := s.sendAnswer(call, o.Thread, o.Seq, body)
	if ctx.Err() != nil && err != nil {
		return nil
	}

	var retry *slack.RetryError
	switch {
	case err == nil:
		s.count(o, "ok")
		return s.Store.Update(ctx, "booking an answer", func(tx *store.Tx) error { return tx.Sent(ctx, o) })
	case errors.As(err, &retry) && s.Now().Sub(o.Created) < AnswerLife:
		s.count(o, "retry")
		return s.later(ctx, o, max(retry.After, pause(o.Attempt)), retry.Ambiguous)
	case body.Channel != "" && body.URL != "":
		s.count(o, "rerouted")
		return s.intoChannel(ctx, o, body)
	}

	return s.drop(ctx, o, "answer_url", err)
}

// sendAnswer sends an answer. seq names it, so that Slack's copy can be told from others.
func (s *Sender) sendAnswer(ctx context.Context, id string, seq int64, out Outgoing) error {
	if out.URL != "" || out.ThreadTS == "" {
		return s.Responder.Respond(ctx, out.URL, out.Message, out.Options)
	}

	p := slack.Post{Channel: out.Channel, ThreadTS: out.ThreadTS, Message: out.Message, IncidentID: id, Seq: seq, Outside: out.Instead != ""}
	_, err := s.Poster.Send(ctx, p)
	if out.Instead != "" && errors.Is(err, slack.ErrChannel) {
		return s.Responder.Respond(ctx, out.Instead, out.Message, out.Options)
	}

	if errors.Is(err, slack.ErrNoThreads) {
		p.ThreadTS = ""
		_, err = s.Poster.Send(ctx, p)
	}

	return err
}

// intoChannel posts an answer that was meant for everybody as a message.
func (s *Sender) intoChannel(ctx context.Context, o store.Out, body Outgoing) error {
	raw, err := Encode(Outgoing{Message: body.Message})
	if err != nil {
		return err
	}

	return s.Store.Update(ctx, "posting an answer", func(tx *store.Tx) error {
		id := fmt.Sprintf("answer-%d", o.Seq)
		if err := tx.SaveThread(ctx, store.Thread{ID: id, Lane: body.Channel}); err != nil {
			return err
		}

		if _, err := tx.Enqueue(ctx, store.Out{
			Lane: PostLane(body.Channel), Thread: id, Kind: store.KindRoot, Body: raw, Created: s.Now(), Due: s.Now(),
		}); err != nil {
			return err
		}

		return tx.Drop(ctx, o.Seq)
	})
}
