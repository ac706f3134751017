package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// restingOffset is an offset that has not changed while records waited. The watcher keeps one for each partition
// that is behind at its samples: that is all it takes to know which groups stand still.
type restingOffset struct {
	diagnose.TopicPartition
	offset  int64
	sinceMS int64
}

func (r restingOffset) since() time.Time { return time.UnixMilli(r.sinceMS).UTC() }

// noteRestingOffsets takes the commits of a sample, sorted by partition. A partition's rest ends when its offset moves,
// or when no record waits.
func (g *watchedGroup) noteRestingOffsets(commits []sweep.Commit, at time.Time) {
	behind := 0
	for _, commit := range commits {
		if commit.End > commit.Offset {
			behind++
		}
	}

	previous := g.rests
	g.rests = nil

	if behind == 0 {
		return
	}

	g.rests = make([]restingOffset, 0, behind)

	for _, commit := range commits {
		if commit.End <= commit.Offset {
			continue
		}

		// Both lists are sorted, so one pass finds each partition's previous rest.
		for len(previous) > 0 && cluster.ComparePartitions(previous[0].TopicPartition, commit.TopicPartition) < 0 {
			previous = previous[1:]
		}

		rest := restingOffset{TopicPartition: commit.TopicPartition, offset: commit.Offset, sinceMS: at.UnixMilli()}

		wasBehind := len(previous) > 0 && previous[0].TopicPartition == rest.TopicPartition
		if wasBehind && previous[0].offset == rest.offset {
			rest.sinceMS = previous[0].sinceMS
		}

		g.rests = append(g.rests, rest)
	}
}

// findLongestRest returns the partition that has stood still longest, and for how long. The time is 0 for a group
// without members, of which another metric tells.
func (g *watchedGroup) findLongestRest(now time.Time) (partition diagnose.TopicPartition, longest time.Duration) {
	if !g.hasMembers() || g.missed > 0 {
		return partition, 0
	}

	hasNoSigns := g.health != nil && len(g.health.Signs) == 0
	if g.isExcused() || hasNoSigns {
		return partition, 0
	}

	for _, rest := range g.rests { // they are sorted, so the same one is found each time
		if lasted := now.Sub(rest.since()); lasted > longest {
			partition = rest.TopicPartition
			longest = lasted
		}
	}

	return partition, longest
}

// restingOffsets are sorted by partition.
type restingOffsets []restingOffset

// findStart returns since when a partition has rested at an offset, and false if it doesn't rest there.
func (rests restingOffsets) findStart(partition diagnose.TopicPartition, offset int64) (time.Time, bool) {
	i, found := slices.BinarySearchFunc(rests, partition, func(rest restingOffset, wanted diagnose.TopicPartition) int {
		return cluster.ComparePartitions(rest.TopicPartition, wanted)
	})
	if !found || rests[i].offset != offset {
		return time.Time{}, false
	}

	return rests[i].since(), true
}
