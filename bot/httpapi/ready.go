package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
)

// Check is one more condition of readiness; the error is shown on /-/ready and
// must be safe.
type Check struct {
	Name string
	Do   func(ctx context.Context) error
}

// stuckAfter is how long the worker may be silent before the process counts as unhealthy.
const stuckAfter = time.Minute

// serveHealth answers /-/healthy, which says whether the process works. A restart would help when it does not.
func (s *Server) serveHealth(w http.ResponseWriter, _ *http.Request) {
	lastBeat := s.Loops.LastBeat()
	if !lastBeat.IsZero() && time.Since(lastBeat) > stuckAfter {
		http.Error(w, "the worker is stuck", http.StatusServiceUnavailable)
		return
	}

	_, _ = fmt.Fprintln(w, "healthy")
}

// readiness caches the last answer for a second, because finding it costs a write to the disk and anybody may ask.
type readiness struct {
	mu        sync.Mutex
	checkedAt time.Time
	last      readinessReport
}

// readinessReport is what is wrong, one line each.
type readinessReport struct {
	// failures make the server unready; warnings don't.
	failures []string
	warnings []string
	// unseen has the coverage of the clusters that the watcher doesn't see whole.
	unseen []string
}

// serveReadiness answers /-/ready, which says whether alerts can be stored and messages can go out.
func (s *Server) serveReadiness(w http.ResponseWriter, r *http.Request) {
	report := s.checkReadiness(r.Context())
	if len(report.failures) > 0 {
		lines := slices.Concat(report.failures, report.warnings)
		http.Error(w, strings.Join(lines, "\n"), http.StatusServiceUnavailable)
		return
	}

	if s.Store.Leads() {
		_, _ = fmt.Fprintln(w, "ready")
	} else {
		_, _ = fmt.Fprintln(w, "ready, standing by: another replica works")
	}

	// A wrong channel is no reason to keep alerts out: they are stored, and posted elsewhere or later.
	for _, line := range report.warnings {
		_, _ = fmt.Fprintln(w, "but: "+line)
	}
	for _, line := range report.unseen {
		_, _ = fmt.Fprintln(w, "unseen: "+line)
	}
	for _, line := range s.Workspace.ListUnreached() {
		_, _ = fmt.Fprintln(w, "mentions: "+line)
	}
}

// checkReadiness runs the checks, unless they have run within the last second.
func (s *Server) checkReadiness(ctx context.Context) readinessReport {
	s.readiness.mu.Lock()
	defer s.readiness.mu.Unlock()

	if time.Since(s.readiness.checkedAt) < time.Second {
		return s.readiness.last
	}

	// Other requests get this report too, so the checks must not end with the one that asked first.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()

	var report readinessReport
	for _, condition := range append(s.listOwnChecks(), s.Ready...) {
		if err := condition.Do(ctx); err != nil {
			report.failures = append(report.failures, condition.Name+": "+err.Error())
		}
	}

	report.warnings = slices.Concat(
		s.Workspace.ListClosedChannels(),
		s.Outbox.DescribeUndelivered(ctx),
		s.Pages.DescribeUnpaged(),
	)
	report.unseen = s.Watcher.DescribeCoverage(func(r watcher.Report) bool { return !r.Coverage.IsWhole() })

	s.readiness.last = report
	s.readiness.checkedAt = time.Now()

	return report
}

func (s *Server) listOwnChecks() []Check {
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
