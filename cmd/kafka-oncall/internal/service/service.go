// Package service wires the bot to Slack, Alertmanager and the clusters, and runs it.
package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/config"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Serve runs until the context ends.
func Serve(ctx context.Context, cfg config.Config, stderr io.Writer, now func() time.Time) error {
	log := NewLogger(stderr, cfg.Log)
	for _, w := range cfg.Warnings() {
		log.Warn("check the configuration", "key", w.Field, "detail", w.Message)
	}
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
	s, err := New(cfg, clusters, words, registry, log)
	if err != nil {
		return err
	}
	return s.Run(ctx)
}

// Service is the server with what runs beside it.
type Service struct {
	Server *bot.Server
	// Receiver is where commands and clicks come in, nil = nowhere.
	Receiver receiver
	clusters *Clusters
	log      *slog.Logger
}

// receiver takes commands and clicks: over a socket, or over HTTP.
type receiver interface {
	Run(ctx context.Context) error
	Ready() bool
}

// New wires the server; each with may change its neighbours.
func New(cfg config.Config, clusters *Clusters, words *playbooks.Set, registry *prometheus.Registry, log *slog.Logger, with ...func(*bot.Deps)) (*Service, error) {
	s := &Service{clusters: clusters, log: log}
	metrics := slack.NewMetrics(registry)
	sender := slack.NewSender(cfg.Slack, log, metrics)
	deps := bot.Deps{
		Collector: clusters, Limits: cfg.Limits, Poster: sender, Forms: sender, People: slack.NewPeople(cfg.Slack, metrics), Files: slack.NewFiles(cfg.Slack),
		Responder: slack.NewResponder(cfg.Slack, log, metrics),
		Playbooks: words, BrokerOf: clusters.brokerOf, Inventory: clusters.getInventory, Log: log, Registry: registry,
		Connected: func() bool { return s.Receiver == nil || s.Receiver.Ready() },
	}
	var requests *slack.Requests
	if cfg.Slack.SigningSecret != "" {
		deps.Requests = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { requests.ServeHTTP(w, r) })
	}
	if cfg.Alertmanager.URL != "" {
		client, err := config.NewAlertmanager(cfg.Alertmanager)
		if err != nil {
			return nil, err
		}
		deps.Asker, deps.Silencer = client, client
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
	case cfg.Slack.AppToken != "":
		s.Receiver = slack.NewSocket(cfg.Slack, server, log, metrics)
	case deps.Requests != nil:
		requests = slack.NewRequests(cfg.Slack, server, log, metrics)
		s.Receiver = requests
	}
	return s, nil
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
	if s.Receiver != nil {
		g.Go(func() error {
			if err := s.Receiver.Run(gctx); err != nil {
				// Alerts still have to be diagnosed and posted; commands and
				// buttons are gone, and readiness says so.
				s.log.Error("commands and buttons do not work any more", "error", err)
			}
			return nil
		})
	} else {
		s.log.Warn("no app token and no signing secret: commands and buttons do not work")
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
