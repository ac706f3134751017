//go:build long

package draw

import (
	"fmt"
	"math"
	"reflect"
	"testing"
	"time"
)

const manySeeds = 100

func TestASeedDecidesEverything(t *testing.T) {
	a, b := New(5), New(5)
	if !reflect.DeepEqual(a, b) || !reflect.DeepEqual(a.Groups[7].ListEnds(), b.Groups[7].ListEnds()) {
		t.Error("one seed gave two scenarios")
	}
	if other := New(6); a.Groups[0].Seed == other.Groups[0].Seed {
		t.Error("two seeds gave the same group")
	}
	if kept := a.Keep(a.Groups[7].Name); !reflect.DeepEqual(kept.Groups, b.Groups[7:8]) || !reflect.DeepEqual(a, b) {
		t.Errorf("Keep gave %v, or changed its scenario", kept.Groups)
	}
}

func TestEveryValueIsDrawn(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(manySeeds) {
		s := New(seed)
		for _, e := range s.BrokerEvents {
			seen[string(e.Kind)]++
		}
		for _, g := range s.Groups {
			for _, value := range []string{
				string(g.Client), string(g.Protocol), string(g.Commits), string(g.Order), string(g.Traffic.Shape), fmt.Sprint(g.Members, " members"),
				fmt.Sprint(len(g.Shares), " partitions"), fmt.Sprint("batch ", g.Batch), fmt.Sprint("static ", g.Static), fmt.Sprint("silent ", g.ClosesSilently),
			} {
				seen[value]++
			}
			for _, e := range g.Events {
				seen[string(e.Kind)]++
			}
		}
	}
	want := []string{"1 members", "4 members", "1 partitions", "12 partitions", "batch 1", "batch 500", "static true", "silent true"}
	want = appendTexts(want, Java, Librdkafka)
	want = appendTexts(want, Eager, Cooperative, KIP848)
	want = appendTexts(want, AutoCommit, AfterEachBatch, EveryMinute, InTransactions)
	want = appendTexts(want, InTurn, OneAfterAnother)
	want = appendTexts(want, Steady, Wave, Bursts, Dumps, Sparse)
	want = appendTexts(want, RollingDeploy, SurgeDeploy, StopAndStart, Scaling, Hiccup, Backlog, JobRun, BrokerRestart)
	want = appendTexts(want, AllDead, OneHung, PartitionBlocked, TooSlow, WritesRise, CrashLoop, Freezes, LongRecord, LongBatches, MissingSync, BrokerOutage)
	for _, value := range want {
		if seen[value] < 20 {
			t.Errorf("%d seeds drew %q %d times", manySeeds, value, seen[value])
		}
	}
}

func appendTexts[T ~string](to []string, values ...T) []string {
	for _, v := range values {
		to = append(to, string(v))
	}
	return to
}

func TestEventsKeepTheirBounds(t *testing.T) {
	for seed := range uint64(manySeeds) {
		s := New(seed)
		if e := s.BrokerEvents; len(e) == 2 && e[0].End() >= e[1].At {
			t.Errorf("seed %d: two brokers are away at once: %v", seed, e)
		}
		for _, g := range s.Groups {
			var harmless [Watched / quarterHour]int
			for _, e := range g.Events {
				if e.Lasts <= 0 || e.Rate < 0 || e.Kind.IsFault() && (e.At < firstFault || e.End() > End) {
					t.Errorf("seed %d, %s: %s at %s", seed, g.Name, e, e.At)
				}
				if !e.Kind.IsFault() && e.At >= LeadIn {
					harmless[(e.At-LeadIn)/quarterHour]++
				}
			}
			for quarter, n := range harmless {
				if n == 0 {
					t.Errorf("seed %d, %s: no harmless event in quarter %d", seed, g.Name, quarter)
				}
			}
		}
	}
}

func TestWritesFollowTheirRateAndShares(t *testing.T) {
	for shape, period := range map[Shape]time.Duration{Steady: 0, Wave: 10 * time.Minute, Bursts: 2 * time.Minute, Dumps: 10 * time.Minute} {
		g := Group{Seed: 1, Shares: []float64{0.9, 0.1}, Traffic: Traffic{Shape: shape, Rate: 50, Period: period}}
		g.Events = []Event{{Kind: WritesRise, At: time.Hour, Lasts: 1000 * time.Second, Rate: 100}}
		for p, ends := range g.ListEnds() {
			want := (50*End.Seconds() + 100*1000) * g.Shares[p]
			if got := float64(ends[len(ends)-1]); math.Abs(got-want) > want/50 {
				t.Errorf("%s, partition %d: %.0f records, want about %.0f", shape, p, got, want)
			}
		}
	}
}
