package outbox

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// undeliveredAfter is how long a message may be overdue before the operator is told.
const undeliveredAfter = 15 * time.Second

// sendFailures says by channel why the last message did not get there.
type sendFailures struct {
	mu  sync.Mutex
	why map[string]string
}

// noteAttempt remembers how sending to a channel went, and logs each new kind of failure.
func (s *Sender) noteAttempt(channel string, err error) {
	s.failures.mu.Lock()
	defer s.failures.mu.Unlock()

	// A limit on edits or replies keeps nothing waiting.
	if err == nil || errors.Is(err, slack.ErrEditClosed) || errors.Is(err, slack.ErrNoThreads) {
		delete(s.failures.why, channel)
		return
	}

	why := explainFailure(err)
	if s.failures.why[channel] != why {
		s.Log.Warn("a message did not get through to Slack", "channel", channel, "error", why)
	}

	s.failures.why[channel] = why
}

// explainFailure words why a message didn't get through, with the fix where one is known.
func explainFailure(err error) string {
	var retry *slack.RetryError
	if errors.As(err, &retry) && retry.Err != nil {
		err = retry.Err
	}

	switch {
	case errors.Is(err, slack.ErrChannel):
		return err.Error() + ". Type `/invite @kafka-oncall` there and let it post, or configure another channel or fallback_channel"
	case errors.Is(err, slack.ErrIntercepted):
		return err.Error() + ". Let this machine reach https://slack.com, and check HTTPS_PROXY"
	}

	return err.Error()
}

func (s *Sender) readUndelivered(ctx context.Context) ([]store.Undelivered, error) {
	channels, err := s.Store.CountUndelivered(ctx, string(incident.Closed), s.Now().Add(-undeliveredAfter))
	if err != nil {
		s.Metrics.CountStoreError(err)
	}
	return channels, err
}

// CountUndelivered counts the incidents whose messages are overdue. It is NaN, not 0, when the store doesn't answer.
func (s *Sender) CountUndelivered() float64 {
	ctx, cancel := context.WithTimeout(s.Loops.Context(), 2*time.Second)
	defer cancel()

	channels, err := s.readUndelivered(ctx)
	if err != nil {
		return math.NaN()
	}

	incidents := 0
	for _, waiting := range channels {
		incidents += waiting.Incidents
	}

	return float64(incidents)
}

// DescribeUndelivered has one line for each channel that incidents wait for.
func (s *Sender) DescribeUndelivered(ctx context.Context) []string {
	channels, err := s.readUndelivered(ctx)
	if err != nil {
		return []string{"the outbox cannot be read: " + env.StoreReason(err)}
	}

	s.failures.mu.Lock()
	defer s.failures.mu.Unlock()

	var lines []string
	for _, waiting := range channels {
		incidents := richtext.Count(waiting.Incidents, "incident")
		line := fmt.Sprintf("messages of %s have not reached channel %s", incidents, waiting.Channel)
		if why := s.failures.why[waiting.Channel]; why != "" {
			line += ": " + why
		}
		lines = append(lines, line)
	}

	return lines
}
