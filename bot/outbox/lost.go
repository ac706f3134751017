package outbox

import (
	"context"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

const (
	// clockSkewMargin is how far before the intent a lost message is searched for: our clock and Slack's differ.
	clockSkewMargin = 60 * time.Second
	// unsearchableWait is how long a message that may have arrived is held back when the history may not be read.
	unsearchableWait = 10 * time.Second
	// trustNotFoundAfter is how old an attempt has to be before "not found" is believed: Slack may still be busy with it.
	trustNotFoundAfter = 15 * time.Second
	// maxSearchWait is how long after an attempt a search that fails may hold a message back. A second copy does less
	// harm than none, and is removed later.
	maxSearchWait = time.Minute
)

// searchBeforeResend searches Slack for a message that may have arrived although no answer said so. done is true if
// the row must not be sent now: it was found or postponed, or ctx has ended.
func (s *Sender) searchBeforeResend(ctx context.Context, row store.Out) (done bool, err error) {
	if row.Kind == store.KindRespond {
		s.Metrics.Duplicates.Inc()
		return false, nil
	}

	post, thread, ok, err := s.composePost(ctx, row)
	if err != nil || !ok {
		return false, err
	}

	findCtx, cancel := context.WithTimeout(ctx, maxSearchWait)
	defer cancel()

	posted, found, findErr := s.Poster.Find(findCtx, post, findSearchStart(row))
	if ctx.Err() != nil {
		return true, nil
	}

	var retry *slack.RetryError
	canRetry := errors.As(findErr, &retry)
	waitLeft := row.Intent.Add(maxSearchWait).Sub(s.Now())
	trustNotFoundAt := row.Intent.Add(trustNotFoundAfter)

	switch {
	case findErr == nil && found:
		s.countAttempt(row, "found")
		s.Log.Info("a message whose answer was lost was found", "incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind)
		return true, s.recordSent(ctx, row, thread, posted)
	case findErr == nil && trustNotFoundAt.After(s.Now()):
		return true, s.postpone(ctx, row, trustNotFoundAt.Sub(s.Now()), true)
	case findErr == nil:
		return false, nil
	case canRetry && errors.Is(findErr, slack.ErrUnreachable): // a post wouldn't get there either
		return true, s.postpone(ctx, row, retry.After, true)
	case waitLeft <= 0: // give the search up
	case canRetry:
		return true, s.postpone(ctx, row, min(retry.After, waitLeft), true)
	case errors.Is(findErr, slack.ErrAuth) && !errors.Is(findErr, slack.ErrNoHistory):
		return true, s.postpone(ctx, row, min(backoff(row.Attempt), waitLeft), true)
	}

	if wait := row.Intent.Add(unsearchableWait).Sub(s.Now()); wait > 0 {
		return true, s.postpone(ctx, row, wait, true)
	}

	s.Metrics.Duplicates.Inc()
	s.Log.Warn("a message is sent again although it may have arrived",
		"incident_id", row.Thread, "seq", row.Seq, "kind", row.Kind, "error", findErr)

	return false, nil
}

// findSearchStart returns the time from which a message may be in Slack. Any of its attempts may have arrived, and only
// the last is dated.
func findSearchStart(row store.Out) time.Time {
	if row.Attempt > 1 && row.Created.Before(row.Intent) {
		return row.Created.Add(-clockSkewMargin)
	}
	return row.Intent.Add(-clockSkewMargin)
}
