package service

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// watchEvery is how often the configuration's files are compared. Polling also sees Kubernetes swap a folder's link.
const watchEvery = 3 * time.Second

// reloader holds what a reload needs, and what it changes outside the server.
type reloader struct {
	// started is the configuration of the start, and current the last good one.
	started config.Config
	current atomic.Pointer[config.Config]
	// turn is held during a reload, and done is signalled after a good one.
	turn, done chan struct{}

	successful, succeeded, needsRestart prometheus.Gauge
}

func newReloader(cfg config.Config, registry prometheus.Registerer) *reloader {
	gauge := func(name, help string) prometheus.Gauge {
		g := prometheus.NewGauge(prometheus.GaugeOpts{Name: "kafka_oncall_config_" + name, Help: help})
		registry.MustRegister(g)
		return g
	}

	r := &reloader{
		started: cfg, turn: make(chan struct{}, 1), done: make(chan struct{}, 1),
		successful:   gauge("last_reload_successful", "1 if the configuration was good when it was last read."),
		succeeded:    gauge("last_reload_success_timestamp_seconds", "When a good configuration was last read."),
		needsRestart: gauge("keys_needing_restart", "Changed keys of the configuration that only a restart applies."),
	}

	r.current.Store(&cfg)
	r.successful.Set(1)
	r.succeeded.SetToCurrentTime()

	return r
}

// getSlackSecrets keeps a secret that a reload has dropped: the receiver that uses it runs until a restart.
func (r *reloader) getSlackSecrets() slack.Secrets {
	was, now := r.started.Slack, r.current.Load().Slack
	return slack.Secrets{BotToken: now.BotToken, AppToken: cmp.Or(now.AppToken, was.AppToken), SigningSecret: cmp.Or(now.SigningSecret, was.SigningSecret)}
}

// Reload reads the configuration again and applies it. A bad one changes nothing.
func (s *Service) Reload() error {
	r := s.reloader
	r.turn <- struct{}{}
	defer func() { <-r.turn }()

	cfg, err := s.applyConfig()
	if err != nil {
		r.successful.Set(0)
		s.log.Error("the configuration was not reloaded, and the old one still holds", "error", err)
		return err
	}

	keys := r.started.ListRestartKeys(cfg)
	r.successful.Set(1)
	r.succeeded.SetToCurrentTime()
	r.needsRestart.Set(float64(len(keys)))
	logWarnings(s.log, cfg)

	if len(keys) > 0 {
		s.log.Warn("some changes of the configuration need a restart", "keys", strings.Join(keys, ", "))
	}

	s.log.Info("configuration reloaded", "teams", len(cfg.Server.Teams), "routes", len(cfg.Server.Routes))
	select {
	case r.done <- struct{}{}:
	default:
	}

	return nil
}

func (s *Service) applyConfig() (config.Config, error) {
	cfg, err := s.LoadConfig()
	if err != nil {
		return cfg, err
	}

	words, err := config.LoadPlaybooks(cfg.PlaybooksDir)
	if err != nil {
		return cfg, fmt.Errorf("load playbooks: %w", err)
	}

	if err := s.Server.Reload(cfg.Server, words); err != nil {
		return cfg, err
	}

	s.reloader.current.Store(&cfg)
	s.clusters.SetRules(cfg.Clusters)

	return cfg, nil
}

// reloadOnChange reloads at each signal, and with reload.watch once changed files have stayed as they are for one round.
func (s *Service) reloadOnChange(ctx context.Context) {
	var rounds <-chan time.Time
	if s.reloader.started.Reload.Watch {
		rounds = time.Tick(watchEvery)
	}

	loaded := s.reloader.digestFiles()
	seen := loaded
	var retry <-chan time.Time

	for {
		select {
		case <-ctx.Done():
			return
		case <-s.Hangups:
			seen = s.reloader.digestFiles()
		case <-retry: // the bad configuration may name a file that has come since
		case <-rounds:
			before := seen
			if seen = s.reloader.digestFiles(); seen != before || seen == loaded {
				continue
			}
		}

		if loaded, retry = seen, nil; s.Reload() != nil && rounds != nil {
			retry = time.After(time.Minute)
		}
	}
}

func (r *reloader) digestFiles() [sha256.Size]byte {
	const most = 1 << 20
	sum := sha256.New()
	for _, name := range r.current.Load().ListReloadedFiles() {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
			data, _ := textfile.ReadRaw(name, most) // the reload says why it can't be read
			_, _ = fmt.Fprintf(sum, "%q %q\n", name, data)
		}
	}

	return [sha256.Size]byte(sum.Sum(nil))
}
