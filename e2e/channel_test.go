//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/mixed"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// TestChannel holds what Slack shows to the bars, through the shipped rules and through the watcher.
func TestChannel(t *testing.T) {
	t.Parallel() // it waits for most of its time
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Minute)
	defer cancel()
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}
	forms := []string{"database", "stuck-partition", "steady", "rolling-deploys", "streams-deploys", "scaling", "visitor"}
	plan, err := mixed.NewPlan(mixed.Spec{Scenario: mixed.Channel, Seed: 1, Groups: 9, Sick: 4, Forms: forms, WarmUp: time.Minute, Length: 450 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	release := stage.Release{Oncall: binary, Deploy: "../deploy"}
	o := mixed.Options{
		Lab:    lab.Options{Version: "4.4.0", Name: "channel", Dir: t.TempDir(), Cache: labCache(), Progress: func(line string) { t.Log(line) }},
		Record: t.TempDir(),
		Setups: []stage.Setup{{Name: stage.Alerts, Release: release}, {Name: stage.Watcher, Release: release}},
	}
	if _, err := mixed.PlayChannel(ctx, plan, o); err != nil {
		t.Fatal(err)
	}
	run, err := mixed.LoadChannel(o.Record)
	if err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + run.Report())
	for _, setup := range o.Setups {
		for _, bar := range run.Score(setup.Name) {
			if bar.Cases == 0 || !bar.Met() {
				t.Errorf("%s: %s: of %d cases these miss: %q", setup.Name, bar.Demand, bar.Cases, bar.Misses)
			}
		}
		t.Log("\n" + run.Transcript(setup.Name))
	}
}
