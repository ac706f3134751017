package main

import (
	"context"
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/render"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
)

// collector reads evidence. collect.Runner is the real one.
type collector interface {
	Collect(ctx context.Context, r diagnose.Request) diagnose.Evidence
}

// newCollector builds the clients of one cluster for a single diagnosis. They
// connect when they are used and end with the process.
func newCollector(c config.Cluster, a *app) (collector, error) {
	a.warnOfUnusedKeys(c)
	log := slog.New(slog.NewTextHandler(a.stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	r, err := service.RunnerConfig(c, log, a.now)
	if err != nil {
		return nil, err
	}

	r.Progress = render.Progress{W: a.stderr, On: render.IsTerminal(a.stderr)}.Fetched
	return collect.NewRunner(r, log), nil
}
