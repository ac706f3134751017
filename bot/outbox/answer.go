package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// AnswerLife is how long a response URL works.
const AnswerLife = 30 * time.Minute

// AnswerNow answers a person without the outbox: for refusals, and when nothing can be stored. It tries once.
func (s *Sender) AnswerNow(ctx context.Context, id string, answer Outgoing) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()

	if err := s.sendAnswer(ctx, "answer "+id, 0, answer); err != nil {
		s.Log.Warn("nor could the person be told", "error", err)
	}
}

// respond sends a row that answers a person. If its response URL is used up and the body names a channel, the answer
// is posted there instead.
func (s *Sender) respond(ctx context.Context, row store.Out) error {
	var body Outgoing
	if err := json.Unmarshal(row.Body, &body); err != nil {
		return s.drop(ctx, row, "unreadable", err)
	}

	callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()

	err := s.sendAnswer(callCtx, row.Thread, row.Seq, body)
	if ctx.Err() != nil && err != nil {
		return nil
	}

	var retry *slack.RetryError
	switch {
	case err == nil:
		s.countAttempt(row, "ok")
		return s.Store.Update(ctx, "booking an answer", func(tx *store.Tx) error { return tx.Sent(ctx, row) })
	case errors.As(err, &retry) && s.Now().Sub(row.Created) < AnswerLife:
		s.countAttempt(row, "retry")
		return s.postpone(ctx, row, max(retry.After, backoff(row.Attempt)), retry.Ambiguous)
	case body.Channel != "" && (body.URL != "" || body.Options.InChannel):
		s.countAttempt(row, "rerouted")
		return s.postAnswerInChannel(ctx, row, body)
	}

	return s.drop(ctx, row, "answer_url", err)
}

// sendAnswer sends an answer to its response URL, or else into its thread or channel. id and seq mark the message,
// so that it can be told from others in Slack.
func (s *Sender) sendAnswer(ctx context.Context, id string, seq int64, answer Outgoing) error {
	isForEverybody := answer.ThreadTS != "" || answer.Options.InChannel
	if answer.URL != "" || !isForEverybody {
		return s.Responder.Respond(ctx, answer.URL, answer.Message, answer.Options)
	}

	post := slack.Post{
		Channel:    answer.Channel,
		ThreadTS:   answer.ThreadTS,
		Message:    answer.Message,
		IncidentID: id,
		Seq:        seq,
		Outside:    answer.Instead != "",
	}

	_, err := s.Poster.Send(ctx, post)
	if answer.Instead != "" && errors.Is(err, slack.ErrChannel) {
		return s.Responder.Respond(ctx, answer.Instead, answer.Message, answer.Options)
	}

	if errors.Is(err, slack.ErrNoThreads) {
		post.ThreadTS = ""
		_, err = s.Poster.Send(ctx, post)
	}

	return err
}

// postAnswerInChannel replaces an answer that was meant for everybody with a row that posts it as a message.
func (s *Sender) postAnswerInChannel(ctx context.Context, row store.Out, answer Outgoing) error {
	body, err := Encode(Outgoing{Message: answer.Message})
	if err != nil {
		return err
	}

	return s.Store.Update(ctx, "posting an answer", func(tx *store.Tx) error {
		threadID := fmt.Sprintf("answer-%d", row.Seq)
		if err := tx.SaveThread(ctx, store.Thread{ID: threadID, Lane: answer.Channel}); err != nil {
			return err
		}

		parent := store.Out{
			Lane:    PostLane(answer.Channel),
			Thread:  threadID,
			Kind:    store.KindCard,
			Body:    body,
			Created: s.Now(),
			Due:     s.Now(),
		}
		if _, err := tx.Enqueue(ctx, parent); err != nil {
			return err
		}

		return tx.Drop(ctx, row.Seq)
	})
}
