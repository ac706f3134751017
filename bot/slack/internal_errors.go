package slack

import (
	"context"
	"errors"
	"net/http"
	"sync"
)

// Slack has answered valid blocks with an internal error, and does so again for each attempt. A message that meets such
// errors is therefore sent in a simpler form.

// maxFailingMessages bounds the counts of internal errors, since the caller may never send a failed message again.
const maxFailingMessages = 10_000

// messageID names a message across its attempts.
type messageID struct {
	incident string
	seq      int64
}

// internalErrors counts the attempts of each message that Slack has answered with an internal error.
type internalErrors struct {
	mu        sync.Mutex
	byMessage map[messageID]int
}

func (e *internalErrors) count(p Post) int {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.byMessage[messageID{p.IncidentID, p.Seq}]
}

// note takes the outcome of an attempt.
func (e *internalErrors) note(p Post, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	if e.byMessage == nil || len(e.byMessage) >= maxFailingMessages {
		e.byMessage = map[messageID]int{}
	}

	id := messageID{p.IncidentID, p.Seq}
	if err == nil {
		delete(e.byMessage, id)
	} else if IsInternalError(err) {
		e.byMessage[id]++
	}
}

// IsInternalError reports whether Slack took a request and failed at it. An outage that says so, such as status 503,
// has nothing to do with the message.
func IsInternalError(err error) bool {
	return errors.Is(err, passingError("internal_error")) ||
		errors.Is(err, passingError("fatal_error")) ||
		errors.Is(err, statusError(http.StatusInternalServerError))
}

// sendSimplified sends a message whose blocks have failed blockTries times or more: once without its tables and charts,
// and from then on as text. Each form takes an attempt of its own, because a post that failed may have arrived.
func (s *Sender) sendSimplified(ctx context.Context, p Post, failures int) (Posted, error) {
	layout := plainText
	if failures == blockTries && hasNatives(p.Message) && s.natives.wanted() {
		layout = withoutNatives
	}

	posted, err := s.sendJoining(ctx, p, layout.render(p.Message))
	if err != nil {
		return posted, err
	}

	// Slack may have been failing for every message until now, so try to edit the whole one in.
	whole := p
	whole.Channel = posted.Channel
	whole.UpdateTS = posted.TS

	_, err = s.sendWithBlocks(ctx, whole)
	if err == nil {
		return posted, nil
	}

	s.metrics.degraded.Inc()
	s.log.WarnContext(ctx, "slack fails on the blocks of a message; it was sent in a simpler form", "incident_id", p.IncidentID, "seq", p.Seq, "error", err)

	if IsInternalError(err) && layout == withoutNatives {
		s.natives.refused()
	}
	if p.Refused != nil {
		p.Refused("internal_error")
	}

	return posted, nil
}
