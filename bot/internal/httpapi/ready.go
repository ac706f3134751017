package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
)

// Check is one more condition of readiness; the error is shown on /-/ready and
// must be safe.
type Check struct {
	Name string
	Do   func(ctx context.Context) error
}

// stuckAfter is how long the worker may be silent before the process counts as unhealthy.
const stuckAfter = time.Minute

// healthy: the process works. A restart would help when it does not.
func (s *Server) healthy(w http.ResponseWriter, _ *http.Request) {
	last := s.Loops.LastBeat()
	if !last.IsZero() && time.Since(last) > stuckAfter {
		http.Error(w, "the worker is stuck", http.StatusServiceUnavailable)
		return
	}
	_, _ = fmt.Fprintln(w, "healthy")
}

// readiness is the last answer. It costs a write to the disk and anybody may ask,
// so it holds for a second.
type readiness struct {
	mu sync.Mutex
	at time.Time
	// bad makes the server unready; warnings don't.
	bad, warnings []string
	// unseen has the coverage of the clusters that the watcher doesn't see whole.
	unseen []string
}

// ready: alerts can be stored and messages can go out.
func (s *Server) ready(w http.ResponseWriter, r *http.Request) {
	bad, warnings, unseen := s.unready(r.Context())
	switch {
	case len(bad) > 0:
		http.Error(w, strings.Join(slices.Concat(bad, warnings), "\n"), http.StatusServiceUnavailable)
		return
	case !s.Store.Leads():
		_, _ = fmt.Fprintln(w, "ready, standing by: another replica works")
	default:
		_, _ = fmt.Fprintln(w, "ready")
	}

	// A wrong channel is no reason to keep alerts out: they are stored, and posted elsewhere
	// or later.
	for _, what := range warnings {
		_, _ = fmt.Fprintln(w, "but: "+what)
	}

	for _, what := range unseen {
		_, _ = fmt.Fprintln(w, "unseen: "+what)
	}

	for _, what := range s.Workspace.ListUnreached() {
		_, _ = fmt.Fprintln(w, "mentions: "+what)
	}
}

// unready says what is wrong.
func (s *Server) unready(ctx context.Context) (bad, warnings, unseen []string) {
	s.readiness.mu.Lock()
	defer s.readiness.mu.Unlock()

	if time.Since(s.readiness.at) < time.Second {
		return s.readiness.bad, s.readiness.warnings, s.readiness.unseen
	}

	// Others read the answer too: it must not end with whoever asked first.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()

	s.readiness.bad = nil
	for _, c := range append(s.ownChecks(), s.Ready...) {
		if err := c.Do(ctx); err != nil {
			s.readiness.bad = append(s.readiness.bad, c.Name+": "+err.Error())
		}
	}

	s.readiness.warnings = slices.Concat(s.Workspace.ListClosedChannels(), s.Outbox.DescribeUndelivered(ctx), s.Pages.DescribeUnpaged())
	s.readiness.unseen = s.Relay.DescribeCoverage(func(r relay.Report) bool { return !r.Coverage.IsWhole() })
	s.readiness.at = time.Now()

	return s.readiness.bad, s.readiness.warnings, s.readiness.unseen
}

func (s *Server) ownChecks() []Check {
	return []Check{
		{"worker", func(context.Context) error {
			if s.Loops.LastBeat().IsZero() {
				return fmt.Errorf("has not started")
			}
			return nil
		}},
		{"store", s.StoreHealth.CheckReady},
		{"slack", func(context.Context) error {
			if !s.Connected() {
				return fmt.Errorf("not connected")
			}
			return nil
		}},
		{"slack token", func(context.Context) error {
			if s.Workspace.IsTokenRefused() {
				return fmt.Errorf("refused by Slack, or it lacks a scope; a reload reads its file again")
			}
			return nil
		}},
	}
}
