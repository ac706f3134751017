// Package service wires the bot to Slack, Alertmanager and the clusters, and runs it.
package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Options are what the program gives the server besides its first configuration.
type Options struct {
	// LoadConfig reads the configuration again, which each of Hangups asks for.
	LoadConfig func() (config.Config, error)
	Hangups    <-chan os.Signal
	// NewMCP makes the handler of /mcp.
	NewMCP func(config.Config, *Clusters, func() *playbooks.Set) http.Handler
	// Started, if set, gets the server once it runs.
	Started func(*bot.Server)
}

// Serve runs until the context ends.
func Serve(ctx context.Context, cfg config.Config, stderr io.Writer, now func() time.Time, o Options) error {
	log := NewLogger(stderr, cfg.Log)
	logWarnings(log, cfg)
	registry := prometheus.NewRegistry()
	clusters, err := OpenClusters(cfg, registry, log, now)
	if err != nil {
		return err
	}
	defer clusters.Close()

	words, err := config.LoadPlaybooks(cfg.PlaybooksDir)
	if err != nil {
		return fmt.Errorf("load playbooks: %w", err)
	}

	var s *Service
	mcp := o.NewMCP(cfg, clusters, func() *playbooks.Set { return s.Server.Playbooks() })
	s, err = New(cfg, clusters, words, registry, log, func(d *bot.Deps) { d.MCP = mcp })
	if err != nil {
		return err
	}

	s.Options = o
	return s.Run(ctx)
}

func logWarnings(log *slog.Logger, cfg config.Config) {
	for _, w := range cfg.Warnings() {
		log.Warn("check the configuration", "key", w.Field, "detail", w.Message)
	}
}

// Service is the server with what runs beside it.
type Service struct {
	Options
	Server *bot.Server
	// Receiver is where commands and clicks come in, nil = nowhere.
	Receiver receiver
	clusters *Clusters
	reloader *reloader
	log      *slog.Logger
}

// receiver takes commands and clicks: over a socket, or over HTTP.
type receiver interface {
	Run(ctx context.Context) error
	Ready() bool
}

// New wires the server; each with may change its neighbours.
func New(cfg config.Config, clusters *Clusters, words *playbooks.Set, registry *prometheus.Registry, log *slog.Logger, with ...func(*bot.Deps)) (*Service, error) {
	s := &Service{clusters: clusters, log: log, reloader: newReloader(cfg, registry)}
	cfg.Slack.CurrentSecrets = s.reloader.getSlackSecrets
	metrics := slack.NewMetrics(registry)
	deps := bot.Deps{
		Collector: clusters, Limits: cfg.Limits,
		Playbooks: words, BrokerOf: clusters.brokerOf, Inventory: clusters.getInventory, Log: log, Registry: registry,
		Connected: func() bool { return s.Receiver == nil || s.Receiver.Ready() },
	}

	hasSlack := !cfg.Server.WithoutSlack
	if hasSlack {
		sender := slack.NewSender(cfg.Slack, log, metrics)
		deps.Poster, deps.Forms, deps.Responder = sender, sender, slack.NewResponder(cfg.Slack, log, metrics)
		deps.People, deps.Files = slack.NewPeople(cfg.Slack, metrics), slack.NewFiles(cfg.Slack)
	}

	var requests *slack.Requests
	if hasSlack && cfg.Slack.SigningSecret != "" {
		deps.Requests = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { requests.ServeHTTP(w, r) })
	}

	if cfg.Reload.HTTP {
		deps.Reload = s.Reload
	}
	if err := connectAlertmanager(&deps, cfg); err != nil {
		return nil, err
	}

	for _, change := range with {
		change(&deps)
	}

	server, err := bot.New(cfg.Server, deps)
	if err != nil {
		return nil, err
	}

	s.Server = server
	switch {
	case hasSlack && cfg.Slack.AppToken != "":
		s.Receiver = slack.NewSocket(cfg.Slack, server, log, metrics)
	case deps.Requests != nil:
		requests = slack.NewRequests(cfg.Slack, server, log, metrics)
		s.Receiver = requests
	}

	return s, nil
}

func connectAlertmanager(deps *bot.Deps, cfg config.Config) error {
	if len(cfg.Alertmanager.ListURLs()) == 0 {
		return nil
	}

	instances, err := config.NewAlertmanager(cfg.Alertmanager)
	deps.Asker = instances
	deps.Silencer = instances

	if cfg.Alertmanager.PostIncidents {
		for _, client := range instances {
			deps.Pagers = append(deps.Pagers, client)
		}
	}

	return err
}

// Run starts everything, waits for the end, and stops in reverse.
func (s *Service) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	g, gctx := errgroup.WithContext(ctx)
	s.clusters.watch(gctx, g) // the server maps stored alerts as it starts
	if err := s.Server.Start(gctx); err != nil {
		cancel()
		return errors.Join(fmt.Errorf("start: %w", err), g.Wait())
	}

	if s.Started != nil {
		s.Started(s.Server)
	}

	g.Go(func() error {
		s.receive(gctx)
		return nil
	})

	if s.LoadConfig != nil {
		g.Go(func() error {
			s.reloadOnChange(gctx)
			return nil
		})
	}

	<-gctx.Done()
	s.log.Info("stopping")

	// The context has ended; stopping has its own bound.
	err := s.Server.Stop(context.WithoutCancel(ctx))
	if err := errors.Join(g.Wait(), err); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}

	return nil
}

// receive takes commands and clicks. Where Slack refuses that, incidents still go out, and readiness says so.
// It tries again every few minutes, and at once after a reload.
func (s *Service) receive(ctx context.Context) {
	if s.reloader.started.Server.WithoutSlack {
		s.log.Info("no Slack: incidents go only to Alertmanager")
		return
	}

	if s.Receiver == nil {
		s.log.Warn("no app token and no signing secret: commands and buttons do not work")
		return
	}

	for ctx.Err() == nil {
		if err := s.Receiver.Run(ctx); err != nil {
			s.log.Error("commands and buttons do not work any more", "fix", "correct the app or its tokens' files, and reload with SIGHUP",
				"error", err, "wait_seconds", slack.RetryAfterRefusal.Seconds())
		}

		select {
		case <-ctx.Done():
		case <-s.reloader.done:
		case <-time.After(slack.RetryAfterRefusal):
		}
	}
}

// NewLogger builds the server's logger.
func NewLogger(w io.Writer, c config.Log) *slog.Logger {
	var level slog.Level
	if level.UnmarshalText([]byte(c.Level)) != nil {
		level = slog.LevelInfo
	}

	opts := &slog.HandlerOptions{Level: level, ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == "error" && a.Value.Any() == nil {
			return slog.Attr{} // "error":null reads like one
		}
		return a
	}}

	if c.Format == "text" {
		return slog.New(slog.NewTextHandler(w, opts))
	}

	return slog.New(slog.NewJSONHandler(w, opts))
}
