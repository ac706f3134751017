// Package httpapi is the bot's HTTP side: the webhook, the API, metrics, health and readiness.
package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Deps are a Server's neighbours.
type Deps struct {
	env.Env
	Workspace *workspace.Monitor
	Outbox    *outbox.Sender
	Pages     *paging.Service
	Checks    *check.Scheduler
	Relay     *relay.Service
	Journals  *memory.Journals
	Chat      *chat.Chat

	// These mean what they do in bot.Deps.
	Registry  *prometheus.Registry
	Requests  http.Handler
	MCP       http.Handler
	Reload    func() error
	Connected func() bool
	Ready     []Check
}

// Server answers HTTP requests. It doesn't listen by itself.
type Server struct {
	Deps
	handler   atomic.Pointer[http.Handler]
	readiness readiness
}

// New builds the routes from the settings in force.
func New(deps Deps) *Server {
	s := &Server{Deps: deps}
	s.ApplySettings()
	return s
}

// ApplySettings builds the routes anew, with the tokens and bounds in force.
func (s *Server) ApplySettings() {
	handler := s.routes(s.Config())
	s.handler.Store(&handler)
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	(*s.handler.Load()).ServeHTTP(w, r)
}

// webhooksRead is how many webhooks are read at once.
const webhooksRead = 8

func (s *Server) routes(cfg *settings.Settings) http.Handler {
	bounds := cfg.Bounds
	bounds.Keep = cfg.LabelsRead()
	var tokens []string
	for _, t := range cfg.WebhookTokens {
		tokens = append(tokens, t.Reveal())
	}
	mux := http.NewServeMux()
	mux.Handle("/webhook/alertmanager", &alertmanager.Handler{
		Sink: s, Tokens: alertmanager.NewTokens(tokens), Bounds: bounds, Log: s.Log,
		Reading: make(chan struct{}, webhooksRead),
		Answered: func(code int, took time.Duration) {
			s.Metrics.Webhooks.WithLabelValues(strconv.Itoa(code)).Inc()
			s.Metrics.WebhookSeconds.Observe(took.Seconds())
		},
	})
	if s.Requests != nil {
		mux.Handle(slack.RequestPath, s.Requests)
	}
	api := s.newAPI(cfg)
	mux.Handle("/api/", api.routes())
	if s.MCP != nil {
		mux.Handle("/mcp", api.guard(s.MCP))
	}
	var reload http.Handler = http.HandlerFunc(s.reload)
	if api.tokens.Required() {
		reload = api.guard(reload)
	}
	mux.Handle("POST /-/reload", reload)
	mux.Handle("PUT /-/reload", reload)
	mux.Handle("GET /metrics", promhttp.HandlerFor(s.Registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /-/healthy", s.healthy)
	mux.HandleFunc("GET /-/ready", s.ready)
	// A page in an engineer's browser may post here without asking first.
	return http.NewCrossOriginProtection().Handler(mux)
}

// reload leaves the reasons of a failure to the log: they quote the configuration.
func (s *Server) reload(w http.ResponseWriter, _ *http.Request) {
	switch {
	case s.Reload == nil:
		http.Error(w, "This is off. Set reload.http to true in the configuration and restart, or send SIGHUP.", http.StatusForbidden)
	case s.Reload() != nil:
		http.Error(w, "The configuration was not reloaded, and the old one still holds. The bot's log says what is wrong.", http.StatusInternalServerError)
	default:
		_, _ = fmt.Fprintln(w, "reloaded")
	}
}

// OnAlerts stores a delivery.
func (s *Server) OnAlerts(ctx context.Context, d alertmanager.Delivery) error {
	s.Metrics.CountCut(d.Cut)
	return s.Inbox.Append(ctx, inbox.Alerts, d)
}
