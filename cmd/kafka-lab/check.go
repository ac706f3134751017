package main

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// checkFlags say who diagnoses during a run.
type checkFlags struct {
	own    bool
	binary string
}

func (l *checkFlags) add(f *pflag.FlagSet) {
	f.BoolVar(&l.own, "look", false, "diagnose during the fault and just after with kafka-oncall's collectors, a watcher included; keeps evidence (in --record) and verdicts")
	l.addBinary(f)
}

func (l *checkFlags) addBinary(f *pflag.FlagSet) {
	f.StringVar(&l.binary, "oncall", "", "diagnose with this kafka-oncall binary instead; it has no watcher")
}

func (l *checkFlags) looker() func(context.Context, lab.Info, lab.Params) (lab.Checker, error) {
	switch {
	case l.binary != "":
		return lab.Binary(l.binary)
	case l.own:
		return newObserver
	}
	return nil
}

// observer diagnoses with the collectors of kafka-oncall, as `serve` does: its
// watcher begins before the scenario, and looks as often as the group's session
// timeout is shorter than Kafka's.
type observer struct {
	without []string
	kafka   *collect.Kafka
	runner  *collect.Runner
	stop    context.CancelFunc
	ended   chan struct{}
}

func newObserver(ctx context.Context, i lab.Info, p lab.Params) (lab.Checker, error) {
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	kafka, err := collect.NewKafka(readkafka.Config{BootstrapServers: strings.Split(i.Bootstrap, ",")}, log)
	if err != nil {
		return nil, fmt.Errorf("set up Kafka: %w", err)
	}
	prom, err := prom.New(prom.Config{URL: i.Prometheus, Selector: fmt.Sprintf("{cluster=%q}", i.Name)}, log)
	if err != nil {
		kafka.Close()
		return nil, fmt.Errorf("set up Prometheus: %w", err)
	}
	o := &observer{without: p.Without, kafka: kafka, ended: make(chan struct{})}
	ctx, o.stop = context.WithCancel(ctx)
	cfg := collect.RunnerConfig{Cluster: i.Name, Kafka: kafka, Prometheus: prom, Budget: 20 * time.Second}
	if i.Connect != "" {
		if cfg.Connect, err = connect.New(connect.Config{URL: i.Connect}); err != nil {
			kafka.Close()
			return nil, fmt.Errorf("set up Connect: %w", err)
		}
	}
	if slices.Contains(p.Without, lab.WithoutWatcher) {
		close(o.ended)
	} else {
		cfg.Watcher, err = collect.NewWatcher(watching(i.Name, p.Session), kafka, log)
		if err != nil {
			kafka.Close()
			return nil, fmt.Errorf("set up the watcher: %w", err)
		}
		go func() { defer close(o.ended); _ = cfg.Watcher.Run(ctx) }()
	}
	o.runner = collect.NewRunner(cfg, log)
	return o, nil
}

// watching gives the watcher's pace: its defaults go with Kafka's session timeout
// of 45 s, and the lab's shortest is 6 s.
func watching(cluster string, session time.Duration) watch.Config {
	share := min(1, max(session, 6*time.Second).Seconds()/45)
	pace := func(usual time.Duration) time.Duration { return time.Duration(share * float64(usual)) }
	return watch.Config{Cluster: cluster, Interval: max(2*time.Second, pace(10*time.Second)), FullInterval: pace(time.Minute), LagInterval: max(10*time.Second, pace(time.Minute))}
}

func (o *observer) Close() error {
	o.stop()
	<-o.ended
	o.kafka.Close()
	return nil
}

func (o *observer) Check(ctx context.Context, t lab.Target, evidence string) ([]lab.Finding, error) {
	r := diagnose.Request{Target: diagnose.Target{Group: t.Group, Topic: t.Topic}, Scan: t == lab.Target{}}
	if t.Group == "" && t.Broker != 0 {
		id := int32(t.Broker)
		r.Target.Broker = &id
	}
	e := o.runner.Collect(ctx, r)
	if slices.Contains(o.without, lab.WithoutOffsetsTopic) {
		e = score.NoOffsetsTopic(e)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("reading the evidence: %w", err)
	}
	kept := keepEvidence(evidence, e)
	d, err := json.Marshal(rules.Classify(e, diagnose.DefaultLimits()))
	if err != nil {
		return nil, errors.Join(kept, fmt.Errorf("writing the diagnosis: %w", err))
	}
	found, err := lab.ParseFindings(d)
	return found, errors.Join(kept, err)
}

func keepEvidence(path string, e diagnose.Evidence) error {
	data, err := diagnose.Encode(e)
	if err == nil {
		data, err = evidencefile.Pack(data, gzip.DefaultCompression)
	}
	if err == nil {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		return fmt.Errorf("keeping the evidence: %w", err)
	}
	return nil
}
