package timeline

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestABigGroupsLagIsNoBacklogOfOneOwner(t *testing.T) {
	end := time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
	lastMinute := Span{From: end.Add(-time.Minute), To: end}

	for partitions, want := range map[int32]bool{2: true, 100: false} {
		group := diagnose.Group{Lag: []diagnose.LagPoint{{At: lastMinute.From.Add(time.Second), Total: 1000}}}
		group.Progress.Status = diagnose.StatusOK

		for number := range partitions {
			partition := diagnose.TopicPartition{Topic: "orders", Partition: number}
			group.Progress.Partitions = append(group.Progress.Partitions, diagnose.PartitionProgress{TopicPartition: partition})
		}

		work := Build(&group, end).MeasureWork([]diagnose.TopicPartition{{Topic: "orders"}}, lastMinute)
		if work.HadBacklog != want {
			t.Errorf("the owner of 1 of %d partitions had a backlog: %t, want %t", partitions, work.HadBacklog, want)
		}
	}
}
