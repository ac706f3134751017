package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// restingOffset is an offset that has not changed while records waited. The watcher keeps one for
// each partition that is behind at its samples: that is all it takes to know who stands still.
type restingOffset struct {
	diagnose.TopicPartition
	offset, sinceMS int64
}

func (x restingOffset) since() time.Time { return time.UnixMilli(x.sinceMS).UTC() }

// addRests takes the commits of a sample, sorted. A partition without waiting records starts
// anew.
func (r *watchedGroup) addRests(commits []sweep.Commit, at time.Time) {
	behind := 0
	for _, c := range commits {
		if c.End > c.Offset {
			behind++
		}
	}

	was := r.rests
	r.rests = nil
	if behind == 0 {
		return
	}

	r.rests = make([]restingOffset, 0, behind)
	for _, c := range commits {
		if c.End <= c.Offset {
			continue
		}

		for len(was) > 0 && cluster.ComparePartitions(was[0].TopicPartition, c.TopicPartition) < 0 {
			was = was[1:]
		}

		x := restingOffset{c.TopicPartition, c.Offset, at.UnixMilli()}
		if len(was) > 0 && was[0].TopicPartition == x.TopicPartition && was[0].offset == x.offset {
			x.sinceMS = was[0].sinceMS
		}

		r.rests = append(r.rests, x)
	}
}

// stillFor is how long the partition that has stood still longest has; 0 for a group
// without members, of which another series tells.
func (r *watchedGroup) stillFor(now time.Time) time.Duration {
	_, span := r.findLongestRest(now)
	return span
}

// findLongestRest is the partition that has stood still longest, and for how long.
func (r *watchedGroup) findLongestRest(now time.Time) (tp diagnose.TopicPartition, longest time.Duration) {
	last := r.last()
	if last == nil || len(last.Members) == 0 || r.missed > 0 || r.isExcused() || (r.health != nil && len(r.health.Signs) == 0) {
		return tp, 0
	}

	for _, x := range r.rests { // sorted, so that the same one is found each time
		if span := now.Sub(x.since()); span > longest {
			tp = x.TopicPartition
			longest = span
		}
	}

	return tp, longest
}

func (r *watchedGroup) restsSince(tp diagnose.TopicPartition, offset int64) (time.Time, bool) {
	i, known := slices.BinarySearchFunc(r.rests, tp, func(x restingOffset, tp diagnose.TopicPartition) int {
		return cluster.ComparePartitions(x.TopicPartition, tp)
	})
	if !known || r.rests[i].offset != offset {
		return time.Time{}, false
	}
	return r.rests[i].since(), true
}
