//go:build e2e && lab

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/live"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// TestPlay does short faults to both of the clients of `kafka-lab play`, and finds each in the truth.
func TestPlay(t *testing.T) {
	const s, faultAt, length = time.Second, draw.LeadIn + 5*time.Second, 4 * time.Minute
	cases := []struct {
		event    draw.Event
		protocol draw.Protocol
		commits  draw.CommitStyle
		lost     truth.Reason
	}{
		{draw.Event{Kind: draw.CrashLoop, Lasts: 70 * s, Pause: 20 * s, Clean: true}, draw.Eager, draw.AutoCommit, truth.CrashedAndLeft},
		{draw.Event{Kind: draw.PartitionBlocked, Lasts: 60 * s}, draw.KIP848, draw.AutoCommit, ""},
		{draw.Event{Kind: draw.Freezes, Lasts: 70 * s, Count: 1, Pause: 60 * s}, draw.Cooperative, draw.InTransactions, truth.SessionTimeout},
		{draw.Event{Kind: draw.MissingSync, Lasts: 70 * s}, draw.Cooperative, draw.AfterEachBatch, ""},
		{draw.Event{Kind: draw.OneHung, Lasts: 40 * s}, draw.KIP848, draw.EveryMinute, truth.Died},
	}
	var scenario draw.Scenario
	for n := range 2 * len(cases) {
		c := cases[n/2]
		c.event.At = faultAt
		scenario.Groups = append(scenario.Groups, draw.Group{
			Number: 4 * n, Name: fmt.Sprint("orders", n), Topic: fmt.Sprint("events", n), Seed: uint64(n), Shares: []float64{0.5, 0.5}, ReplicationFactor: draw.Brokers,
			Traffic: draw.Traffic{Shape: draw.Steady, Rate: 20}, Members: 2, Client: []draw.Client{draw.Java, draw.Librdkafka}[n%2], Work: 5 * time.Millisecond, Batch: 100,
			Order: []draw.Order{draw.OneAfterAnother, draw.InTurn}[n/2%2], Commits: c.commits, Protocol: c.protocol, Events: []draw.Event{c.event},
		})
	}
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}
	o := live.Options{
		LeadIn: 90 * s, Length: length, Oncall: binary, Deploy: "../deploy", Openers: []live.Opener{live.ByWatcher, live.ByAlerts}, Folder: t.TempDir(),
		Lab: lab.Options{Version: "4.4.0", Cache: labCache()},
	}
	if err := live.Play(t.Context(), scenario, o); err != nil {
		t.Fatal(err)
	}
	run, err := live.Load(o.Folder)
	if err != nil {
		t.Fatal(err)
	}
	for n, g := range run.Real.Groups {
		var lost []truth.Reason
		for _, l := range g.Losses {
			lost = append(lost, l.Reason)
		}
		during, after, want := g.MeasureWait(faultAt+40*s), g.MeasureWait(draw.LeadIn+length), cases[n/2].lost
		if lost = slices.Compact(lost); during < 15*s || after > 15*s || len(lost) > 1 || append(lost, "")[0] != want {
			t.Errorf("%s, %s: a record waits for %s in the fault, and %s after it; lost %q, want %q", g.Client, g.Events[0], during, after, lost, want)
		}
	}
	if len(run.Doubts) > 0 || len(run.Transcripts[live.ByWatcher]) == 0 || len(run.Transcripts[live.ByAlerts]) == 0 {
		t.Errorf("doubts %q; %d messages by the watcher, and %d by alerts", run.Doubts, len(run.Transcripts[live.ByWatcher]), len(run.Transcripts[live.ByAlerts]))
	}
}
