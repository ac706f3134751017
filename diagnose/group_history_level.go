package diagnose

import (
	"slices"
	"time"
)

// SumCommitsWhileLevel returns the sums of a group's offsets in a topic, a minute apart and oldest first, if every
// sample of its lag shows it level with the topic's writes. They then stand for the topic's end offsets.
func SumCommitsWhileLevel(group *Group, topic string, now time.Time) (sums []Sample) {
	const longestSpan = time.Hour

	wasFullyRead := group.Progress.OK() && group.History.OK() && group.LagReading.OK()
	lacksPartitions := group.Progress.Rest.Partitions > 0
	if !wasFullyRead || lacksPartitions || !wasAlwaysLevel(group.Lag) {
		return nil
	}

	var partitions []PartitionProgress
	for _, partition := range group.Progress.Partitions {
		if partition.Topic == topic {
			partitions = append(partitions, partition)
		}
	}
	if len(partitions) == 0 {
		return nil
	}

	// Go back for as long as every partition's offset is known.
	for at := now; now.Sub(at) <= longestSpan; at = at.Add(-time.Minute) {
		sum := Sample{T: at}
		for _, partition := range partitions {
			commit, found := FindCommit(group, partition.TopicPartition, at)
			if !found || mayBeOutdated(group, partition, commit, at) {
				return sums
			}
			sum.V += float64(commit.Offset)
		}

		sums = slices.Insert(sums, 0, sum)
	}

	return sums
}

// mayBeOutdated reports whether a selection may lack several commits between one that it has and a moment.
func mayBeOutdated(group *Group, partition PartitionProgress, commit Commit, at time.Time) bool {
	usualPause := time.Duration(partition.PauseSeconds+1) * time.Second
	hasMovedSince := commit.Offset != partition.Committed

	return group.History.Summary != nil && hasMovedSince && at.Sub(commit.At) > 2*usualPause
}

// wasAlwaysLevel reports whether there are several samples, and none has more lag than is written in 20 s.
func wasAlwaysLevel(samples []LagPoint) bool {
	const levelWithin = 20 * time.Second

	if len(samples) < 2 {
		return false
	}

	oldest := samples[0]
	newest := samples[len(samples)-1]
	written := float64(newest.EndTotal - oldest.EndTotal)
	highestLevelLag := written * levelWithin.Seconds() / max(1, newest.At.Sub(oldest.At).Seconds())

	return !slices.ContainsFunc(samples, func(sample LagPoint) bool {
		return float64(sample.Total) > highestLevelLag
	})
}
