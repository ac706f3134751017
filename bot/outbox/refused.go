package outbox

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// handleSendError decides what becomes of a row that Slack didn't take.
func (s *Sender) handleSendError(ctx context.Context, row store.Out, thread store.Thread, err error) error {
	var retry *slack.RetryError
	switch {
	case errors.As(err, &retry):
		s.countAttempt(row, "retry")
		return s.postpone(ctx, row, max(retry.After, backoff(row.Attempt)), retry.Ambiguous)
	case errors.Is(err, slack.ErrGone):
		s.countAttempt(row, "gone")
		return s.handleDeletedMessage(ctx, row, thread)
	case errors.Is(err, slack.ErrEditClosed):
		s.countAttempt(row, "edit_closed")
		return s.replyInsteadOfEditing(ctx, row)
	case errors.Is(err, slack.ErrNoThreads) && isThreaded(row):
		s.countAttempt(row, "no_threads")
		return s.unthread(ctx, row, thread)
	case errors.Is(err, slack.ErrChannel):
		s.countAttempt(row, "channel")
		return s.reroute(ctx, row, thread, err)
	case errors.Is(err, slack.ErrAuth):
		s.countAttempt(row, "auth")
		s.Workspace.SetTokenRefused(true)
		s.Log.Error("slack refuses the token; messages wait", "incident_id", row.Thread, "seq", row.Seq, "error", err)
		return s.postpone(ctx, row, max(30*time.Second, backoff(row.Attempt)), false)
	case errors.Is(err, slack.ErrRefused):
		s.countAttempt(row, "refused")
		return s.retryShortened(ctx, row, err)
	}

	s.countAttempt(row, "unknown")
	s.Log.Error("a message was not sent, trying again",
		"incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind, "error", err)

	return s.postpone(ctx, row, backoff(row.Attempt), true)
}

// retryShortened deals with a payload that Slack refuses. The text alone is tried once; after that the row is dropped,
// and an error is logged. WatchCards brings back the card of an open incident.
func (s *Sender) retryShortened(ctx context.Context, row store.Out, cause error) error {
	var body Outgoing
	if err := json.Unmarshal(row.Body, &body); err != nil {
		return s.drop(ctx, row, "refused", cause)
	}

	body.Message = shortenMessage(body.Message)
	shortened, err := Encode(body)
	if err != nil {
		return err
	}

	if bytes.Equal(shortened, row.Body) {
		return s.drop(ctx, row, "refused", cause)
	}

	s.Log.Error("slack refuses a message, its text alone is sent",
		"incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind, "error", cause)

	return s.Store.Update(ctx, "shortening a message", func(tx *store.Tx) error {
		if err := tx.Rewrite(ctx, row.Seq, shortened); err != nil {
			return err
		}
		return tx.Later(ctx, row.Seq, s.Now(), false)
	})
}

// shortenMessage leaves a message's one line of text, its small print and its buttons.
func shortenMessage(message richtext.Message) richtext.Message {
	message.Summary = richtext.Parted(message.Text)

	message.Title = nil
	message.Subject = nil
	message.Before = nil
	message.Also = nil
	message.Next = nil
	message.Command = ""
	message.Diff = ""
	message.Avoid = nil
	message.Outcomes = nil
	message.Own = nil
	message.Details = nil

	return message
}

// sendShortened gets a message past a proxy that stops it for its content. It returns the
// post as Slack shows it.
func (s *Sender) sendShortened(ctx context.Context, whole slack.Post) (slack.Post, slack.Posted, error) {
	short := whole
	short.Message = shortenMessage(whole.Message)
	posted, err := s.Poster.Send(ctx, short)
	if err != nil {
		return short, posted, err
	}

	// The proxy may have been stopping every message until now, so try to edit the whole one in.
	whole.Channel = posted.Channel
	whole.UpdateTS = posted.TS
	if _, err := s.Poster.Send(ctx, whole); err == nil {
		return whole, posted, nil
	}

	s.Log.Warn("a proxy stops a message for its content or size, its text alone was sent",
		"incident_id", whole.IncidentID, "seq", whole.Seq)
	return short, posted, nil
}
