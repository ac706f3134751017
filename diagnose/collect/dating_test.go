package collect

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

func TestGroupsOfOnePartitionAreDatedInTurn(t *testing.T) {
	now, orders := time.Unix(1_800_000_000, 0), diagnose.TopicPartition{Topic: "orders"}
	var open []*unread
	for group, offset := range map[string]int64{"healthy": 690, "stuck": 106, "hung": 191} {
		open = append(open, &unread{GroupPartition: sweep.GroupPartition{Group: group, TopicPartition: orders}, offset: offset, from: cluster.Mark{0, now.Add(-10 * time.Minute)}, to: cluster.Mark{700, now}})
	}
	var asked []int64
	for u := pickUnread(open, now)[orders]; u != nil; u = pickUnread(open, now)[orders] {
		asked = append(asked, u.offset)
		u.rounds++
	}
	if want := []int64{106, 106, 191, 191, 690, 690}; !slices.Equal(asked, want) {
		t.Errorf("asked for offsets %v, want %v", asked, want)
	}
}
