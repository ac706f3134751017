package slack

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	slackapi "github.com/slack-go/slack"
	"github.com/slack-go/slack/socketmode"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Handlers that run at once, and deliveries that may wait for one. Beyond that
// a delivery is not acknowledged: the person sees that it failed, and Slack sends
// events again, which is better than to take it and forget it.
const (
	maxHandlers = 32
	maxWaiting  = 256
)

// stopGrace is what handlers get to finish after the end of Run's context.
const stopGrace = 5 * time.Second

// maxEnvelope bounds the bytes of a delivery. Slack's payloads hold whole messages with their blocks.
const maxEnvelope = 4 << 20

// envelope is one delivery. Over HTTP it has no ID.
type envelope struct {
	ID, Type string
	Payload  json.RawMessage
}

// The types of envelopes that the bot handles.
const (
	typeCommand     = socketmode.RequestTypeSlashCommands
	typeInteractive = socketmode.RequestTypeInteractive
	typeEvent       = socketmode.RequestTypeEventsAPI
)

// intake takes what Slack delivers, whichever way it comes: everything is acknowledged
// first and then handed to the handler, once.
type intake struct {
	cfg       Config
	api       *clientSource
	people    *People
	responder *Responder
	handler   Handler
	log       *slog.Logger
	metrics   *Metrics

	// own has the ids of the bot, its workspace and its organisation, once known.
	own     atomic.Pointer[slackapi.AuthTestResponse]
	seen    *seen
	slots   chan struct{}
	waiting atomic.Int64
	work    sync.WaitGroup
}

func newIntake(cfg Config, handler Handler, log *slog.Logger, metrics *Metrics) *intake {
	if metrics == nil {
		metrics = NewMetrics(nil)
	}

	return &intake{
		cfg: cfg, api: cfg.client(), handler: handler, log: log, metrics: metrics,
		people: NewPeople(cfg, metrics), responder: NewResponder(cfg, log, metrics),
		seen: newSeen(maxSeen), slots: make(chan struct{}, maxHandlers),
	}
}

// handling is the context of handlers: they may finish what they do when ctx has ended.
// finish waits for them, but not for long.
func handling(ctx context.Context) (handlers context.Context, finish func(*intake)) {
	handlers, stop := context.WithCancel(context.WithoutCancel(ctx))
	return handlers, func(s *intake) {
		timer := time.AfterFunc(stopGrace, stop)
		defer timer.Stop()
		s.work.Wait()
		stop()
	}
}

// learnHome asks once which workspace the bot belongs to: nothing is taken before
// it is known whose people may ask.
func (s *intake) learnHome(ctx context.Context) error {
	if s.own.Load() != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()

	a, err := s.api.get().AuthTestContext(ctx)
	err = classify("asking Slack which workspace the bot belongs to", err)
	s.metrics.call(methodAuth, err)
	if err != nil {
		return err
	}

	s.own.Store(a)
	return nil
}

func (s *intake) home() slackapi.AuthTestResponse {
	if own := s.own.Load(); own != nil {
		return *own
	}
	return slackapi.AuthTestResponse{}
}

// take acknowledges a delivery and hands it on, unless it is a form with errors. It reports whether it has acknowledged it.
func (s *intake) take(ctx context.Context, e envelope, ack func(*slackapi.ViewSubmissionResponse) error) bool {
	job, id := s.decode(e)

	formErrors := s.findFormErrors(ctx, e)
	if formErrors != nil {
		job = nil
	}

	if job != nil && s.waiting.Add(1) > maxWaiting {
		s.waiting.Add(-1)
		s.countEnvelope(e, "busy")
		s.log.ErrorContext(ctx, "too many slack commands are waiting; one was not taken", "type", e.Type, "waiting", maxWaiting)
		return false
	}

	if err := ack(formErrors); err != nil {
		// The person sees a failure, but the wish is known: it is served all
		// the same, and a second delivery will find it done.
		s.log.WarnContext(ctx, "a delivery of Slack could not be acknowledged", "type", e.Type, "error", err)
	}

	switch {
	case job == nil:
		s.countEnvelope(e, "ignored")
	case !s.seen.first(id):
		s.waiting.Add(-1)
		s.countEnvelope(e, "duplicate")
	default:
		s.countEnvelope(e, "taken")
		s.start(ctx, job)
	}

	return true
}

func (s *intake) countEnvelope(e envelope, outcome string) {
	kind := "other"
	switch e.Type {
	case typeCommand, typeInteractive, typeEvent:
		kind = e.Type
	}
	s.metrics.envelopes.WithLabelValues(kind, outcome).Inc()
}

// start runs a job when a slot is free.
func (s *intake) start(ctx context.Context, job func(context.Context)) {
	s.work.Go(func() {
		defer s.waiting.Add(-1)

		select {
		case s.slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		defer func() { <-s.slots }()

		calls.Safely(s.log, "handling what Slack sent", func() { job(ctx) })
	})
}

// maxSeen is how many deliveries are remembered; Slack repeats within minutes.
const maxSeen = 4096

// seen remembers the last ids.
type seen struct {
	mu   sync.Mutex
	ids  map[string]bool
	ring []string
	next int
}

func newSeen(size int) *seen {
	return &seen{ids: make(map[string]bool, size), ring: make([]string, size)}
}

// first reports whether id comes for the first time, and remembers it.
func (s *seen) first(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.ids[id] {
		return false
	}

	delete(s.ids, s.ring[s.next])
	s.ring[s.next] = id
	s.ids[id] = true
	s.next = (s.next + 1) % len(s.ring)

	return true
}
