//go:build e2e

package e2e

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// TestStandstill plays every way to stand still, and what only looks like it, side by side
// on one real broker, and asks about each group once: no watcher, nothing known before, and no
// exporter but for share groups, whose locks only metrics show.
func TestStandstill(t *testing.T) {
	t.Parallel() // it waits for most of its time
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Minute)
	defer cancel()
	c := up(ctx, t, lab.Options{
		Version: "4.4.0", Brokers: 1, Name: "still", Dir: t.TempDir(), HeapMB: 500,
		ScrapeInterval: 5 * time.Second, NoOwnScrapes: true,
	})
	for seed := range uint64(rounds()) {
		groups := lab.DrawStandstill(seed+1, lab.StandForms(), true, "", 200*time.Second, 200*time.Second)
		stop, err := c.PlayStandstill(ctx, groups, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(200 * time.Second)
		kafka, err := collect.NewKafka(collect.KafkaConfig{BootstrapServers: strings.Split(c.Info().Bootstrap, ",")}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		prometheus, err := collect.NewPrometheus(collect.PrometheusConfig{URL: c.Info().Prometheus, Selector: `{cluster="still"}`}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		alone := collect.NewRunner(collect.RunnerConfig{Cluster: "still", Kafka: kafka}, slog.New(slog.DiscardHandler))
		measured := collect.NewRunner(collect.RunnerConfig{Cluster: "still", Kafka: kafka, Prometheus: prometheus}, slog.New(slog.DiscardHandler))
		for _, g := range groups {
			runner := alone
			if g.Protocol == "share" {
				runner = measured
			}
			d := rules.Classify(runner.Collect(ctx, diagnose.Request{Target: diagnose.Target{Group: g.Group}}), diagnose.DefaultLimits())
			t.Logf("%s (%s, %s): %s, %s: %s", g.Group, g.How, g.Client, d.Primary().Class, d.Primary().Confidence, d.Primary().Headline)
			if !right(g, d) {
				t.Errorf("%s is %s (%s) and was called %s: %s %s", g.Group, g.Class, g.How, d.Primary().Class, d.Primary().Headline, d.Primary().Summary)
			}
		}
		kafka.Close()
		stop()
	}
}

// right: the class is named; of a healthy group nothing is said to be wrong. Without an
// exporter nobody can be sure that all is well.
func right(g lab.StandGroup, d diagnose.Diagnosis) bool {
	if g.Class == string(diagnose.Quiet) {
		return !d.Primary().Class.Decides()
	}
	return string(d.Primary().Class) == g.Class
}
