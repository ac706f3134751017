package main

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// assistantSources are what the tools read.
type assistantSources interface {
	// readEvidence returns it with its names quoted.
	readEvidence(context.Context, config.Cluster, diagnose.Request) (diagnose.Evidence, error)
	readStore(context.Context, func(*store.Store) error) error
}

// commandSources read as the command line does, with clients of their own.
type commandSources struct {
	a          *app
	configFile string
	// checking has room for one: a diagnosis costs Kafka some dozens of requests.
	checking   chan struct{}
	collectors map[string]collector
}

func (s *commandSources) readEvidence(ctx context.Context, cluster config.Cluster, r diagnose.Request) (e diagnose.Evidence, err error) {
	select {
	case s.checking <- struct{}{}:
		defer func() { <-s.checking }()
	case <-ctx.Done():
		return e, ctx.Err()
	}

	col := s.collectors[cluster.Name]
	if col == nil {
		if col, err = s.a.newCollector(cluster, s.a); err != nil {
			return e, err
		}
		s.collectors[cluster.Name] = col
	}

	return s.a.read(ctx, quoting{col}, cluster, r)
}

func (s *commandSources) readStore(ctx context.Context, read func(*store.Store) error) error {
	return s.a.withStore(ctx, incidentFlags{config: s.configFile}, read)
}
