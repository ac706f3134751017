//go:build long

package model

import (
	"flag"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var seeds = flag.Uint64("seeds", 1, "how many seeds the tests of drawn groups play")

// forDrawnGroups gives each drawn group a scenario of its own.
func forDrawnGroups(t *testing.T, do func(draw.Scenario)) {
	t.Helper()
	for seed := range *seeds {
		s := draw.New(seed + 1)
		for _, g := range sample.Every(20, s.Groups) {
			do(s.Keep(g.Name))
		}
	}
}

// The judge takes every group without a fault for one that is well.
func TestHarmlessEventsDoNoHarm(t *testing.T) {
	isFault := func(e draw.Event) bool { return e.Kind.IsFault() }
	forDrawnGroups(t, func(s draw.Scenario) {
		s.BrokerEvents = slices.DeleteFunc(slices.Clone(s.BrokerEvents), isFault)
		s.Groups[0].Events = slices.DeleteFunc(slices.Clone(s.Groups[0].Events), isFault)
		_, run := Play(s)
		g := &run.Groups[0]
		limit := 5 * time.Minute
		if g.IsJob {
			limit = g.Events[1].End() - g.Events[0].At
		}
		for at := draw.LeadIn; at <= draw.End; at += time.Second {
			if wait := g.MeasureWait(at); wait >= limit {
				t.Errorf("seed %d, %s: at %s a record has waited %s\n%s\n%v", s.Seed, g.Name, at, wait, g.Group, g.Events)
				break
			}
		}
		for _, l := range g.Losses {
			if l.Reason != truth.ClosedSilently && l.Reason != truth.Died { // killed after the grace period
				t.Errorf("seed %d, %s: at %s %s", s.Seed, g.Name, l.At, l.Reason)
			}
		}
	})
}

func TestDrawnGroupsKeepKafkasRules(t *testing.T) {
	forDrawnGroups(t, func(s draw.Scenario) {
		cluster, run := Play(s)
		shown, g := cluster.Groups[0], run.Groups[0]
		if !slices.IsSortedFunc(shown.Records, func(a, b trace.Record) int { return int(a.At - b.At) }) {
			t.Errorf("seed %d, %s: the records are out of order", s.Seed, g.Name)
		}
		for _, v := range shown.Views {
			var held []int32
			for _, m := range v.Members {
				held = slices.Concat(held, m.Partitions, m.Revoking)
			}
			if slices.Sort(held); len(slices.Compact(slices.Clone(held))) != len(held) {
				t.Fatalf("seed %d, %s: a partition has two owners in %+v", s.Seed, g.Name, v)
			}
		}
		for n, p := range g.Partitions {
			for second := range p.Written {
				if p.Committed[second] > p.Processed[second] || p.Processed[second] > p.Written[second] {
					t.Fatalf("seed %d, %s, partition %d at %d s: committed %d, processed %d, written %d", s.Seed, g.Name, n, second, p.Committed[second], p.Processed[second], p.Written[second])
				}
			}
		}
		// A group that the model has wedged would be an outage that no consumer has.
		mended, lastMinutes := time.Duration(0), truth.Span{From: draw.End - 3*time.Minute, To: draw.End}
		for _, e := range g.Events {
			if e.Kind.IsFault() {
				mended = max(mended, e.End())
			}
		}
		isIdle := !slices.ContainsFunc(g.Partitions, func(p truth.Partition) bool { return p.Processed.Count(lastMinutes) > 0 })
		if !g.IsJob && mended+10*time.Minute < draw.End && isIdle && g.MeasureWait(draw.End) > 3*time.Minute {
			t.Errorf("seed %d, %s: it reads nothing, long after its faults\n%s\n%v", s.Seed, g.Name, g.Group, g.Events)
		}
	})
}

func TestAGroupPlaysAloneAsAmongOthers(t *testing.T) {
	s := draw.New(3)
	s.Groups = s.Groups[:3]
	among, amongRun := Play(s)
	alone, aloneRun := Play(s.Keep(s.Groups[2].Name))
	if !reflect.DeepEqual(among.Groups[2], alone.Groups[0]) || !reflect.DeepEqual(amongRun.Groups[2], aloneRun.Groups[0]) {
		t.Error("the group's trace or truth depends on the other groups")
	}
}

func TestRespondersChangeTheDeployment(t *testing.T) {
	s := draw.New(3)
	g := s.Groups[slices.IndexFunc(s.Groups, func(g draw.Group) bool { return !g.IsJob && !g.Static && !g.ClosesSilently })]
	g.Events, g.Acts = nil, []draw.Act{
		{Kind: draw.MakeChange, At: time.Hour, Change: draw.AddConsumers, Count: 2},
		{Kind: draw.PressDone, At: time.Hour + time.Minute, Change: draw.AddConsumers, Count: 2},
		{Kind: draw.MakeChange, At: time.Hour + 10*time.Minute, Change: draw.Restart},
	}
	cluster, run := Play(draw.Scenario{Groups: []draw.Group{g}})
	for at, want := range map[time.Duration]int{0: 0, time.Hour - time.Second: g.Members, time.Hour + 5*time.Minute: g.Members + 2, draw.End: g.Members + 2} {
		processes, _ := run.Groups[0].ProcessCounts.At(at)
		if members, _ := run.Groups[0].MemberCounts.At(at); processes != want || members != want {
			t.Errorf("at %s: %d processes and %d members, want %d", at, processes, members, want)
		}
	}
	hosts := map[string]bool{}
	for _, v := range cluster.Groups[0].Views {
		for _, m := range v.Members {
			hosts[m.Host] = true
		}
	}
	if len(hosts) != 2*(g.Members+2) || len(run.Actions) != 2 {
		t.Errorf("%d hosts for %d members that were restarted once, and the actions %v", len(hosts), g.Members+2, run.Actions)
	}
}
