package watch

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

func TestFirstCommitIsNoGrowthOfLag(t *testing.T) {
	var r watchedGroup
	for i, step := range []struct {
		partitions int
		lag        int64
	}{{1, 16_600}, {2, 33_300}, {3, 50_000}, {3, 50_010}} {
		at := time.Unix(int64(60*i), 0)
		r.addLag(diagnose.LagPoint{At: at, Total: step.lag, EndTotal: step.lag}, step.partitions, readkafka.ReadingOK(sweep.SrcLag, at))
	}
	if growth := r.lag.last.total() - r.lag.first.total(); growth != 10 {
		t.Errorf("lag grew by %d, want 10", growth)
	}
}

func TestRingSnapshotsOfASpan(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0).UTC() }
	r := &watchedGroup{id: "g"}
	for i, s := range []int{0, 100, 200} {
		r.addSnapshot(diagnose.GroupSnapshot{At: at(s), Until: at(s + 50), State: fmt.Sprint(i)})
	}
	for _, tc := range []struct {
		from, to int
		want     string
	}{{0, 300, "012"}, {120, 300, "12"}, {160, 190, "1"}, {0, 150, "01"}, {250, 300, "2"}} {
		got := ""
		for _, s := range r.listSnapshots(at(tc.from), at(tc.to)) {
			got += s.State
			if s.Until.After(at(tc.to)) {
				t.Errorf("span %d–%d: snapshot until %s", tc.from, tc.to, s.Until)
			}
		}
		if got != tc.want {
			t.Errorf("span %d–%d: %q, want %q", tc.from, tc.to, got, tc.want)
		}
	}
	r.forget(at(180))
	if len(r.snapshots) != 2 {
		t.Errorf("%d snapshots after forgetting, want the one in force and the last", len(r.snapshots))
	}
}

func TestWatcherTellsRestartsOfStaticMembersFromLosses(t *testing.T) {
	m := func(id, instance string) diagnose.Member { return diagnose.Member{ID: id, InstanceID: instance} }
	sample := func(at int, ms ...diagnose.Member) diagnose.GroupSnapshot {
		when := time.Unix(int64(at), 0).UTC()
		return diagnose.GroupSnapshot{At: when, Until: when, State: "Stable", Members: ms}
	}
	for _, tc := range []struct {
		name   string
		first  diagnose.GroupSnapshot
		second diagnose.GroupSnapshot
		lost   []string
	}{
		{"nothing happened", sample(1, m("a", "")), sample(2, m("a", "")), nil},
		{"left", sample(1, m("a", ""), m("b", "")), sample(2, m("b", "")), []string{"a"}},
		{"evicted and back under a new id", sample(1, m("a", "")), sample(2, m("a2", "")), []string{"a"}},
		{"joined", sample(1, m("a", "")), sample(2, m("a", ""), m("b", "")), nil},
		{"static restart", sample(1, m("a", "i")), sample(2, m("a2", "i")), nil},
		{"static lost", sample(1, m("a", "i"), m("b", "j")), sample(2, m("b", "j")), []string{"a"}},
		{"all gone", sample(1, m("a", ""), m("b", "")), sample(2), []string{"a", "b"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := &watchedGroup{id: "g", coordinator: 3}
			if l := r.addSnapshot(tc.first); l != nil {
				t.Errorf("the first look lost %v", l)
			}
			var got []string
			for _, l := range r.addSnapshot(tc.second) {
				got = append(got, l.MemberID)
				if l.Group != "g" || l.Coordinator != 3 || !l.After.Equal(tc.first.At) || !l.By.Equal(tc.second.At) {
					t.Errorf("loss %+v", l)
				}
			}
			if !slices.Equal(got, tc.lost) {
				t.Errorf("lost %v, want %v", got, tc.lost)
			}
		})
	}
}
