// Package httpapi is the bot's HTTP side: the webhook, the API, metrics, health and readiness.
package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
)

// Deps are a Server's neighbours.
type Deps struct {
	env.Env
	Gate       *routing.Gate
	Workspace  *outbox.Workspace
	Outbox     *outbox.Sender
	Pages      *paging.Service
	Checks     *check.Scheduler
	Watcher    *watcher.Reader
	ChangeLogs *memory.ChangeLogs
	Chat       *chat.Chat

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
	handler := s.newMux()
	s.handler.Store(&handler)
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	(*s.handler.Load()).ServeHTTP(w, r)
}

// parallelWebhooks is how many webhooks are read at once.
const parallelWebhooks = 8

// Route is a row of the table of all that the bot serves.
type Route struct {
	Pattern string
	// Needs is what the gate asks for. The webhook and Slack's requests bring a proof of their own.
	Needs routing.Right

	// handler is nil for what is turned off.
	handler http.Handler
}

// ListRoutes returns the table for the settings in force.
func (s *Server) ListRoutes() []Route {
	api := s.newAPI(s.Config())

	return []Route{
		{"/webhook/alertmanager", routing.Everybody, s.newWebhook(s.Config())},
		{slack.RequestPath, routing.Everybody, s.Requests},

		{"POST /api/v1/diagnose", routing.ToUseAPI, api.serveJSON(api.serveDiagnosis)},
		{"GET /api/v1/incidents", routing.ToUseAPI, api.serveJSON(api.listIncidents)},
		{"GET /api/v1/incidents/{id}", routing.ToUseAPI, api.serveJSON(api.showIncident)},
		{"GET /api/v1/changes", routing.ToUseAPI, api.serveJSON(api.listChanges)},
		{"/api/", routing.ToUseAPI, api.serveJSON(api.explainRoutes)},
		{"/mcp", routing.ToUseAPI, s.MCP},

		{"POST /-/reload", routing.ToReload, http.HandlerFunc(s.serveReload)},
		{"PUT /-/reload", routing.ToReload, http.HandlerFunc(s.serveReload)},

		{"GET /metrics", routing.Everybody, promhttp.HandlerFor(s.Registry, promhttp.HandlerOpts{})},
		{"GET /-/healthy", routing.Everybody, http.HandlerFunc(s.serveHealth)},
		{"GET /-/ready", routing.Everybody, http.HandlerFunc(s.serveReadiness)},
	}
}

func (s *Server) newMux() http.Handler {
	mux := http.NewServeMux()
	for _, route := range s.ListRoutes() {
		if route.handler != nil {
			mux.Handle(route.Pattern, s.guard(route))
		}
	}

	// Without this, any page in an engineer's browser could post here.
	return http.NewCrossOriginProtection().Handler(mux)
}

// guard wraps a route's handler, which then gets only the requests that the gate admits.
func (s *Server) guard(route Route) http.Handler {
	writeError := http.Error
	if strings.Contains(route.Pattern, "/api/") {
		writeError = writeJSONError
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		refusal := s.Gate.Check(r.Context(), routing.AccessRequest{HTTP: r, Needs: route.Needs})
		if refusal.Text == "" {
			route.handler.ServeHTTP(w, r)
			return
		}

		if refusal.Status == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", "Bearer")
		}

		writeError(w, refusal.Text, refusal.Status)
	})
}

func (s *Server) newWebhook(cfg *routing.Settings) http.Handler {
	bounds := cfg.Bounds
	bounds.Keep = cfg.LabelsRead()

	var tokens []string
	for _, token := range cfg.WebhookTokens {
		tokens = append(tokens, token.Reveal())
	}

	return &alertmanager.Handler{
		Sink:    s,
		Tokens:  alertmanager.NewTokens(tokens),
		Bounds:  bounds,
		Log:     s.Log,
		Reading: make(chan struct{}, parallelWebhooks),
		Answered: func(code int, took time.Duration) {
			s.Metrics.Webhooks.WithLabelValues(strconv.Itoa(code)).Inc()
			s.Metrics.WebhookSeconds.Observe(took.Seconds())
		},
	}
}

// serveReload reloads the configuration. It leaves the reasons of a failure to the log, as they quote the configuration.
func (s *Server) serveReload(w http.ResponseWriter, _ *http.Request) {
	if s.Reload == nil {
		const text = "This is off. Set reload.http to true in the configuration and restart, or send SIGHUP."
		http.Error(w, text, http.StatusForbidden)
		return
	}

	if err := s.Reload(); err != nil {
		const text = "The configuration was not reloaded, and the old one still holds. The bot's log says what is wrong."
		http.Error(w, text, http.StatusInternalServerError)
		return
	}

	_, _ = fmt.Fprintln(w, "reloaded")
}

// OnAlerts stores a delivery.
func (s *Server) OnAlerts(ctx context.Context, delivery alertmanager.Delivery) error {
	s.Metrics.CountCut(delivery.Cut)
	return s.Inbox.Append(ctx, env.EventAlerts, delivery)
}
