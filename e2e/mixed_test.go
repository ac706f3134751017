//go:build e2e

package e2e

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/mixed"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// allowedMisses is the accuracy that the short draw demands: how many groups may fail a
// measure, by their worst answer from `diagnose` or `serve`.
var allowedMisses = map[mixed.Measure]int{
	mixed.Unanswered:    0,
	mixed.ClusterGreen:  0,
	mixed.FalseAllClear: 0,
	mixed.FalseActNow:   0,
	mixed.OutageActNow:  0,
}

// TestMixed plays every client library, and the faults with short deadlines.
func TestMixed(t *testing.T) {
	t.Parallel() // it waits for most of its time
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Minute)
	defer cancel()
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}
	sick := []string{"stuck", "stopped", "rewind", "offset-gone", "frozen"}
	forms := append(slices.Clone(sick), "franz-go", "spring", "streams", "connect", "librdkafka", "kafkajs", "old-timestamps", "old-topic", "idle-transactional", "backlog")
	plan, err := mixed.NewPlan(mixed.Spec{Seed: 1, Groups: len(forms), Sick: len(sick), Forms: forms, WarmUp: 75 * time.Second, Length: 285 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	record := t.TempDir()
	options := lab.Options{Version: "4.4.0", Name: "mixed", Dir: t.TempDir(), Cache: labCache(), Progress: func(line string) { t.Log(line) }}
	if _, err := mixed.Play(ctx, plan, mixed.Options{Lab: options, Oncall: binary, Record: record}); err != nil {
		t.Fatal(err)
	}
	draw, err := mixed.Load(record)
	if err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + mixed.Report(draw))

	for _, via := range []stage.Via{stage.ViaDiagnose, stage.ViaServe} {
		figures := mixed.Score(draw, via)
		if got := figures[mixed.Unanswered].Groups; got != len(forms) {
			t.Errorf("%s: %d of %d groups were asked about and confirmed by logs and offsets", via, got, len(forms))
		}
		if got := figures[mixed.ClusterLists].Groups; got != len(sick) {
			t.Errorf("%s: the cluster was asked about during %d of %d faults", via, got, len(sick))
		}
	}
	replayed, err := mixed.Replay(ctx, draw, binary)
	if err != nil {
		t.Fatal(err)
	}
	offline := mixed.Score(replayed, stage.ViaDiagnose)
	for measure, live := range mixed.Score(draw, stage.ViaDiagnose) {
		if got := offline[measure]; got.Groups != live.Groups || len(got.Misses) != len(live.Misses) {
			t.Errorf("%s: %d of %d miss in the replay, %d of %d live", measure, len(got.Misses), got.Groups, len(live.Misses), live.Groups)
		}
	}

	figures := mixed.Score(draw, stage.ViaDiagnose, stage.ViaServe)
	for measure, allowed := range allowedMisses {
		if got := len(figures[measure].Misses); got > allowed {
			t.Errorf("%s: %d groups miss, want at most %d", measure, got, allowed)
		}
	}
}
