package watch

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Where the offsets topic is closed, the watcher follows each member's offsets instead. A sample counts only for the
// members that it lists, so an offset that moves in the interval in which a member goes is never that member's.

const (
	// maxMemberSamples covers five minutes of a member that commits all the time, or several long pauses.
	maxMemberSamples = 32
	// minGoneMembers is how many lost members a small group remembers. A larger one remembers as many as it has had.
	minGoneMembers = 64
	// keptRises is how often a pause's lag rises before its further samples add nothing but the length.
	keptRises = 3
)

// memberLogs has the offsets of one group's members.
type memberLogs struct {
	// present are sorted by id, and gone by when they went.
	present, gone []memberLog
}

// memberLog has the offsets of one member, for one stay in its group.
type memberLog struct {
	id string
	// partitions are those that it held last, and committed is the sum of their offsets.
	partitions []diagnose.TopicPartition
	committed  int64
	samples    []offsetSample
	// listedAt is the last sample that listed it, and restingSince is as in [diagnose.MemberOffsets]. Both are Unix
	// seconds.
	listedAt, restingSince uint32
}

// offsetSample is a [diagnose.OffsetSample] in 12 bytes.
type offsetSample struct{ at, read, lag uint32 }

func clampToUint32(n int64) uint32 {
	return uint32(min(max(0, n), math.MaxUint32)) //nolint:gosec // it was just bounded
}

func fromUnixSeconds(seconds uint32) time.Time {
	if seconds == 0 {
		return time.Time{}
	}

	return time.Unix(int64(seconds), 0).UTC()
}

// noteMemberOffsets takes the offsets of the groups that a sweep has described. The sweep must have been noted before.
// Members that went before keepFrom are forgotten.
func (gs *watchedGroups) noteMemberOffsets(swept *sweep.Sweep, keepFrom time.Time) {
	for id, sample := range swept.Groups {
		group := gs.byID[id]
		if group == nil || !sample.Reading.OK() || group.last() == nil {
			continue
		}

		if group.members == nil && group.hasMembers() {
			group.members = &memberLogs{}
		}
		if group.members != nil {
			group.members.noteSample(group, sample.Commits, sample.Snapshot.At)
			group.members.forget(keepFrom)
		}
	}
}

// noteSample gives each member of the group's last snapshot a sample, and retires the others.
func (logs *memberLogs) noteSample(group *watchedGroup, commits []sweep.Commit, at time.Time) {
	snapshot := group.last()
	isRebalancing := diagnose.GroupStateOf(*snapshot).IsJoiningOrSyncing()
	now := clampToUint32(at.Unix())
	known := len(logs.present)

	for _, member := range snapshot.Members {
		i, found := slices.BinarySearchFunc(logs.present[:known], member.ID, func(log memberLog, id string) int {
			return cmp.Compare(log.id, id)
		})
		if !found {
			i = len(logs.present)
			logs.present = append(logs.present, memberLog{id: member.ID})
		}

		log := &logs.present[i]
		log.listedAt = now

		// A classic group may show no assignment while it rebalances.
		held := member.Partitions
		if isRebalancing && len(held) == 0 {
			held = log.partitions
		}

		if len(held) > 0 || !isRebalancing {
			log.noteOffsets(held, commits, group.rests)
		}
	}

	if len(logs.present) > known {
		slices.SortFunc(logs.present, func(a, b memberLog) int { return cmp.Compare(a.id, b.id) })
	}

	logs.retireUnlisted(now, max(minGoneMembers, group.mostMembers))
}

func (logs *memberLogs) retireUnlisted(now uint32, mostGone int) {
	logs.present = slices.DeleteFunc(logs.present, func(log memberLog) bool {
		if log.listedAt != now && len(log.samples) > 0 {
			logs.gone = append(logs.gone, memberLog{id: log.id, samples: log.samples, listedAt: log.listedAt, restingSince: log.restingSince})
		}

		return log.listedAt != now
	})

	logs.gone = slices.Delete(logs.gone, 0, max(0, len(logs.gone)-mostGone))
}

// noteOffsets adds a sample of the partitions that the member holds now, unless their offsets weren't read.
func (log *memberLog) noteOffsets(held []diagnose.TopicPartition, commits []sweep.Commit, rests restingOffsets) {
	sum, isKnown := sumOffsets(held, commits, rests)
	if !isKnown {
		return
	}

	// What it has read shows in the partitions that it held before.
	committed := sum.committed
	if !slices.Equal(held, log.partitions) {
		before, _ := sumOffsets(log.partitions, commits, rests)
		committed = before.committed
	}

	log.addSample(offsetSample{at: log.listedAt, read: clampToUint32(committed - log.committed), lag: clampToUint32(sum.lag)})
	log.partitions = held
	log.committed = sum.committed
	log.restingSince = clampToUint32(sum.restingSince.Unix())
}

// offsetSum sums up some partitions.
type offsetSum struct {
	committed, lag int64
	restingSince   time.Time
}

// sumOffsets reports false if there are partitions and none has a commit, or if the end of one wasn't read.
func sumOffsets(partitions []diagnose.TopicPartition, commits []sweep.Commit, rests restingOffsets) (sum offsetSum, isKnown bool) {
	isKnown = len(partitions) == 0
	lacksEnd := false

	for _, partition := range partitions {
		i, found := slices.BinarySearchFunc(commits, partition, func(commit sweep.Commit, wanted diagnose.TopicPartition) int {
			return cluster.ComparePartitions(commit.TopicPartition, wanted)
		})
		if !found {
			continue
		}

		commit := commits[i]
		lag := max(0, commit.End-commit.Offset)
		isKnown = true
		lacksEnd = lacksEnd || (commit.End == 0 && commit.Offset > 0)
		sum.committed += commit.Offset
		sum.lag += lag

		if since, isResting := rests.findStart(partition, commit.Offset); isResting && lag > timeline.MarkerLag {
			sum.restingSince = timeline.Earlier(cmp.Or(sum.restingSince, since), since)
		}
	}

	return sum, isKnown && !lacksEnd
}

// addSample appends a sample, or lets it replace the last one where that only continued a pause.
func (log *memberLog) addSample(sample offsetSample) {
	switch {
	case log.isLastSampleNeedless(sample):
		log.samples = log.samples[:len(log.samples)-1]
	case len(log.samples) == maxMemberSamples:
		log.samples = slices.Delete(log.samples, 0, 1)
	}

	if len(log.samples) == cap(log.samples) { // append would leave room for more than will ever come
		room := min(maxMemberSamples, max(4, 2*len(log.samples)))
		log.samples = append(make([]offsetSample, 0, room), log.samples...)
	}

	log.samples = append(log.samples, sample)
}

// isLastSampleNeedless reports whether the last sample lies within a pause, and dates none of its first rises of lag.
func (log *memberLog) isLastSampleNeedless(next offsetSample) bool {
	last := len(log.samples) - 1
	if last < 1 || next.read > 0 || log.samples[last].read > 0 {
		return false
	}

	hasSteadyLag := log.samples[last-1].lag == log.samples[last].lag && log.samples[last].lag == next.lag
	if hasSteadyLag {
		return true
	}

	rises := 0
	for i := last - 1; i > 0 && log.samples[i].read == 0; i-- {
		if log.samples[i].lag > log.samples[i-1].lag {
			rises++
		}
	}

	return rises >= keptRises
}

// forget drops the members that were last listed before a cutoff, and reports whether none is left.
func (logs *memberLogs) forget(cutoff time.Time) (isEmpty bool) {
	isOld := func(log memberLog) bool { return int64(log.listedAt) < cutoff.Unix() }
	logs.present = slices.DeleteFunc(logs.present, isOld)
	logs.gone = slices.DeleteFunc(logs.gone, isOld)

	return len(logs.present)+len(logs.gone) == 0
}

// listLost returns the offsets of the members that had gone by a moment. A diagnosis may see a loss before the watcher
// does, so that includes those which its own snapshot lacks.
func (logs *memberLogs) listLost(snapshot diagnose.GroupSnapshot, by time.Time) (lost []diagnose.MemberOffsets) {
	if logs == nil {
		return nil
	}

	for _, log := range logs.gone {
		if int64(log.listedAt) <= by.Unix() {
			lost = append(lost, log.toEvidence())
		}
	}

	listed := timeline.ListSnapshot(snapshot)
	for _, log := range logs.present {
		if !listed.Has(log.id) && len(log.samples) > 0 && int64(log.listedAt) <= by.Unix() {
			lost = append(lost, log.toEvidence())
		}
	}

	return lost
}

func (log *memberLog) toEvidence() diagnose.MemberOffsets {
	offsets := diagnose.MemberOffsets{ID: log.id, RestingSince: fromUnixSeconds(log.restingSince)}
	for _, sample := range log.samples {
		offsets.Samples = append(offsets.Samples, diagnose.OffsetSample{
			At:   fromUnixSeconds(sample.at),
			Read: int64(sample.read),
			Lag:  int64(sample.lag),
		})
	}

	return offsets
}
