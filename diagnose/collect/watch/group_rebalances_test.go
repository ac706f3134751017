package watch

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestRebalancesAmongTheSameMembersMakeASuspect(t *testing.T) {
	for rebalances, want := range map[int]bool{3: false, 6: true} {
		var group watchedGroup
		now := time.Unix(1e9, 0)

		sample := func(state string) {
			now = now.Add(10 * time.Second)
			group.addSnapshot(diagnose.GroupSnapshot{At: now, State: state, Epoch: -1, Members: []diagnose.Member{{ID: "a"}, {ID: "b"}}})
		}

		sample("Stable")
		for range rebalances {
			sample("PreparingRebalance")
			sample("Stable")
		}

		if got := group.wasJustDisrupted(now); got != want {
			t.Errorf("after %d rebalances it is a suspect: %t", rebalances, got)
		}
	}
}

func TestSeveralMembersWithoutAPartitionMakeASuspect(t *testing.T) {
	var group watchedGroup
	now := time.Unix(1e9, 0)
	members := []diagnose.Member{{ID: "a", Partitions: []diagnose.TopicPartition{{Topic: "t"}}}}

	for idle, want := range []bool{false, false, true} {
		now = now.Add(time.Minute)
		group.addSnapshot(diagnose.GroupSnapshot{At: now, State: "Stable", Epoch: -1, Members: members})

		if got := group.wasJustDisrupted(now); got != want {
			t.Errorf("with %d idle members it is a suspect: %t", idle, got)
		}

		members = append(slices.Clone(members), diagnose.Member{ID: now.String()})
	}
}
