package main

import (
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// collector reads evidence. clusterReader is the real one.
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
	return &clusterReader{Runner: collect.NewRunner(r, log), cluster: c, config: r, log: log}, nil
}

// clusterReader is the collector of a real cluster.
type clusterReader struct {
	*collect.Runner

	cluster config.Cluster
	config  collect.RunnerConfig
	log     *slog.Logger
}

// startWatching runs the server's watcher, so that each later diagnosis knows how offsets and members have changed.
func (r *clusterReader) startWatching(ctx context.Context) (stop func(), err error) {
	watcher, err := collect.NewWatcher(watch.Config{
		Cluster:      r.cluster.Name,
		Interval:     r.cluster.Watch.Interval,
		FullInterval: r.cluster.Watch.Full,
		Groups:       r.cluster.Groups,
		FollowRate:   r.cluster.History.FollowRate(),
		Now:          r.config.Now,
	}, r.config.Kafka, r.log)
	if err != nil {
		return nil, fmt.Errorf("starting to watch: %w", err)
	}

	r.config.Watcher = watcher
	r.Runner = collect.NewRunner(r.config, r.log)

	// Without a first sample, the first answer would say that the watcher has failed.
	firstSample, endSample := context.WithTimeout(ctx, shortestPause)
	defer endSample()

	watcher.Sample(firstSample)

	ctx, cancel := context.WithCancel(ctx)

	var running sync.WaitGroup
	running.Go(func() { _ = watcher.Run(ctx) }) // only the context ends it

	return func() {
		cancel()
		running.Wait()
	}, nil
}
