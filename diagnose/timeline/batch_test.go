package timeline

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyAFinishedFullBatchSetsThePace(t *testing.T) {
	for _, tc := range []struct {
		name string
		// Seconds ago: the commit before the last, and the arrival of the oldest unread record.
		before, oldest int
		want           time.Duration
	}{
		{"a batch from a backlog", 305, 900, 175 * time.Second},
		{"an idle partition, then a burst", 305, 135, 0},
		{"an outage that outlasted the rebalance timeout", 500, 900, 0},
	} {
		p := diagnose.PartitionProgress{End: 1000, Committed: 500, Still: ago(130), Oldest: ago(tc.oldest)}
		h := diagnose.GroupHistory{
			Records: []diagnose.GroupRecord{{At: ago(3600), Members: []diagnose.RecordMember{{RebalanceTimeoutMS: 300_000}}}},
			Commits: []diagnose.Commit{{At: ago(tc.before), Offset: 250}, {At: ago(130), Offset: 500}},
		}
		group := &diagnose.Group{History: h, Progress: diagnose.Progress{Partitions: []diagnose.PartitionProgress{p}}}
		group.Progress.Status = diagnose.StatusOK

		if got := Build(group, askedAt).measureLastBatch(p); got != tc.want {
			t.Errorf("%s: %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestOnlyAGroupThatGrowsRestartsAPartitionsClock(t *testing.T) {
	for _, tc := range []struct {
		name    string
		members [3]int // 900, 600 and 300 seconds ago
		batch   time.Duration
		want    int
	}{
		{"it grows twice", [3]int{1, 2, 4}, time.Minute, 300},
		{"it grows and shrinks", [3]int{1, 4, 2}, time.Minute, 600},
		{"an evicted member returns", [3]int{2, 1, 2}, time.Minute, 800},
		{"no slow batch has finished", [3]int{1, 2, 4}, 0, 800},
	} {
		var records []diagnose.GroupRecord
		for i, n := range tc.members {
			records = append(records, diagnose.GroupRecord{At: ago(900 - 300*i), Members: make([]diagnose.RecordMember, n)})
		}
		p := Partition{PartitionProgress: diagnose.PartitionProgress{Owner: "a"}, RestingSince: ago(800)}
		if p.awaitFirstBatch(records, tc.batch); !p.RestingSince.Equal(ago(tc.want)) {
			t.Errorf("%s: it rests since %v, want %v", tc.name, p.RestingSince, ago(tc.want))
		}
	}
}

func TestARebalanceKeepsThePaceOfAnOwnersLastBatch(t *testing.T) {
	committed := diagnose.TopicPartition{Topic: "orders", Partition: 0}
	waiting := diagnose.TopicPartition{Topic: "orders", Partition: 1}
	owner := diagnose.RecordMember{ID: "a", RebalanceTimeoutMS: 300_000, Partitions: []diagnose.TopicPartition{committed, waiting}}

	group := newRecordedGroup(diagnose.GroupRecord{At: ago(3600), Generation: 5, Members: []diagnose.RecordMember{owner}})
	group.Snapshots = []diagnose.GroupSnapshot{newSnapshot(0, "PreparingRebalance", "a")}
	group.History.Commits = []diagnose.Commit{
		{TopicPartition: committed, At: ago(305), Offset: 250},
		{TopicPartition: committed, At: ago(130), Offset: 500},
	}
	group.Progress.Status = diagnose.StatusOK
	group.Progress.Partitions = []diagnose.PartitionProgress{
		{TopicPartition: committed, End: 1000, Committed: 500, Still: ago(130), Oldest: ago(900)},
		{TopicPartition: waiting, End: 1000, Committed: 100, Still: ago(800), Oldest: ago(900)},
	}

	if got := Build(group, askedAt).Partitions[1].Pause; got != 175*time.Second {
		t.Errorf("the waiting partition's usual pause is %v, want its owner's last batch of 175 s", got)
	}
	if group.Progress.Partitions[1].Owner != "" {
		t.Error("the evidence was changed")
	}
}
