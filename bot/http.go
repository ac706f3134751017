package bot

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// stuckAfter is how long the worker may be silent before the process counts as
// unhealthy. It shows that it lives with every beat.
const (
	stuckAfter = time.Minute
	beat       = 15 * time.Second
)

// webhooksRead is how many webhooks are read at once.
const webhooksRead = 8

func (s *Server) routes(cfg Config) http.Handler {
	bounds := cfg.Bounds
	bounds.Keep = cfg.labelsRead()
	var tokens []string
	for _, t := range cfg.WebhookTokens {
		tokens = append(tokens, t.Reveal())
	}
	mux := http.NewServeMux()
	mux.Handle("/webhook/alertmanager", &alertmanager.Handler{
		Sink: s, Tokens: alertmanager.NewTokens(tokens), Bounds: bounds, Log: s.deps.Log,
		Reading: make(chan struct{}, webhooksRead),
		Answered: func(code int, took time.Duration) {
			s.metrics.webhooks.WithLabelValues(strconv.Itoa(code)).Inc()
			s.metrics.webhookSeconds.Observe(took.Seconds())
		},
	})
	if s.deps.Requests != nil {
		mux.Handle(slack.RequestPath, s.deps.Requests)
	}
	api := s.newAPI(cfg)
	mux.Handle("/api/", api.routes())
	if s.deps.MCP != nil {
		mux.Handle("/mcp", api.guard(s.deps.MCP))
	}
	var reload http.Handler = http.HandlerFunc(s.reload)
	if api.tokens.Required() {
		reload = api.guard(reload)
	}
	mux.Handle("POST /-/reload", reload)
	mux.Handle("PUT /-/reload", reload)
	mux.Handle("GET /metrics", promhttp.HandlerFor(s.deps.Registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /-/healthy", s.healthy)
	mux.HandleFunc("GET /-/ready", s.ready)
	// A page in an engineer's browser may post here without asking first.
	return http.NewCrossOriginProtection().Handler(mux)
}

// reload leaves the reasons of a failure to the log: they quote the configuration.
func (s *Server) reload(w http.ResponseWriter, _ *http.Request) {
	switch {
	case s.deps.Reload == nil:
		http.Error(w, "This is off. Set reload.http to true in the configuration and restart, or send SIGHUP.", http.StatusForbidden)
	case s.deps.Reload() != nil:
		http.Error(w, "The configuration was not reloaded, and the old one still holds. The bot's log says what is wrong.", http.StatusInternalServerError)
	default:
		_, _ = fmt.Fprintln(w, "reloaded")
	}
}

// healthy: the process works. A restart would help when it does not.
func (s *Server) healthy(w http.ResponseWriter, _ *http.Request) {
	last := s.alive.Load()
	if last != 0 && time.Since(time.UnixMilli(last)) > stuckAfter {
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
	// unreached says whom a mention would not notify. watchSlack writes it, without mu.
	unreached atomic.Pointer[[]string]
}

// ready: alerts can be stored and messages can go out.
func (s *Server) ready(w http.ResponseWriter, r *http.Request) {
	bad, warnings, unseen := s.unready(r.Context())
	switch {
	case len(bad) > 0:
		http.Error(w, strings.Join(slices.Concat(bad, warnings), "\n"), http.StatusServiceUnavailable)
		return
	case !s.store.Leads():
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
	for _, what := range s.listUnreached() {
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
	for _, c := range append(s.ownChecks(), s.deps.Ready...) {
		if err := c.Do(ctx); err != nil {
			s.readiness.bad = append(s.readiness.bad, c.Name+": "+err.Error())
		}
	}
	s.readiness.warnings = slices.Concat(s.closedChannels(), s.describeUndelivered(ctx), s.describeUnpaged())
	s.readiness.unseen = s.describeCoverage(func(r Report) bool { return !r.Coverage.IsWhole() })
	s.readiness.at = time.Now()
	return s.readiness.bad, s.readiness.warnings, s.readiness.unseen
}

func (s *Server) ownChecks() []Check {
	return []Check{
		{"worker", func(context.Context) error {
			if s.alive.Load() == 0 {
				return fmt.Errorf("has not started")
			}
			return nil
		}},
		{"store", s.checkStoreReady},
		{"slack", func(context.Context) error {
			if !s.deps.Connected() {
				return fmt.Errorf("not connected")
			}
			return nil
		}},
		{"slack token", func(context.Context) error {
			if s.authBad.Load() {
				return fmt.Errorf("refused by Slack, or it lacks a scope; a reload reads its file again")
			}
			return nil
		}},
	}
}
