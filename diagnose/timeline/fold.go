package timeline

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A big group's partitions are folded: one stands for all that its owner has in the same topic and state. So every
// member and every state stays listed, and whether any or all partitions do something has the same answer as before.
// Counts and sums must go through [Partition.CountAlike], [Partition.SumAlikeLag] and [Partition.Scale].

// maxFolds bounds the partitions that stand for others. It allows for 2,000 members, each in two or three states.
const maxFolds = 5000

// likeness is what partitions must share to be folded into one.
type likeness struct {
	state        partitionState
	owner, topic string
	// leader is only set where a quota may hold, which each broker counts for itself.
	leader int32
	// number is only set where a command or a count of lost records needs each partition.
	number int32
}

// partitionState is what the rules tell partitions apart by.
type partitionState struct {
	isOffline, isUnowned, isUncommitted bool
	isDeleted, isPastEnd                bool
	wasRewound, wasSkipped              bool
	isAtTransaction, movedLately        bool
	// rested and waited grade how long the offset has stood before records, and the age of the oldest.
	rested, waited int
}

// FoldPartitions shortens the list of a group that has more than [diagnose.MaxProgress] partitions.
func FoldPartitions(group *diagnose.Group, now time.Time) {
	progress := &group.Progress
	all := progress.Partitions
	if len(all) <= diagnose.MaxProgress {
		return
	}

	states := make([]partitionState, len(all))
	for i, partition := range all {
		states[i] = readState(partition, now)
	}

	isListed := pickStandingOut(all, states)
	folds := sortIntoFolds(progress, states, isListed)

	for _, fold := range folds {
		slices.SortStableFunc(fold, func(a, b int) int { return cmp.Compare(all[a].Waiting(), all[b].Waiting()) })
		isListed[all[fold[len(fold)/2]].TopicPartition] = true
	}

	pickOfLostMembers(group.History.Records, isListed)

	for _, fold := range folds {
		typical := &all[fold[len(fold)/2]]

		for _, i := range fold {
			if !isListed[all[i].TopicPartition] {
				isMixed := all[i].Owner != typical.Owner || all[i].Topic != typical.Topic
				addToRest(&typical.Alike, all[i], isMixed)
				addToRest(&progress.Rest, all[i], isMixed)
			}
		}
	}

	// The copy frees the long list.
	isFolded := func(p diagnose.PartitionProgress) bool { return !isListed[p.TopicPartition] }
	progress.Partitions = slices.Clone(slices.DeleteFunc(all, isFolded))
}

func addToRest(rest *diagnose.ProgressRest, partition diagnose.PartitionProgress, isMixed bool) {
	rest.Partitions++
	rest.Waiting += partition.Waiting()
	rest.Mixed = rest.Mixed || isMixed
}

func readState(progress diagnose.PartitionProgress, now time.Time) partitionState {
	state := partitionState{
		isOffline:     progress.Leader < 0 || progress.End < 0,
		isUnowned:     progress.Owner == "",
		isUncommitted: progress.Committed < 0,
		isDeleted:     progress.OffsetDeleted(),
		isPastEnd:     progress.End >= 0 && progress.Committed > progress.End,
		wasRewound:    progress.Jump.To < progress.Jump.From,
		wasSkipped:    progress.Jump.To > progress.Jump.From,
		movedLately:   now.Sub(progress.Still) < MinStallTimeout/2,
	}

	partition := Partition{PartitionProgress: progress}
	if !partition.hasUnreadRecords() {
		return state
	}

	partition.dateLag(time.Time{}, now)
	state.rested = gradeAge(partition.RestingSince, now)
	state.waited = gradeAge(partition.Arrived, now)
	state.isAtTransaction = state.waited > 0 && progress.Stable < progress.End

	return state
}

// gradeAge is 0 for a moment that is unknown or under 30 s ago, and rises each time that the age doubles. The limits
// for resting and for a stall then lie between two grades.
func gradeAge(since, now time.Time) int {
	if since.IsZero() || since.After(now) {
		return 0
	}

	return bits.Len64(uint64(now.Sub(since) / (MinStallTimeout / 4)))
}

// pickStandingOut picks the partitions that stand only for themselves: half by their state, and half by their lag.
func pickStandingOut(all []diagnose.PartitionProgress, states []partitionState) map[diagnose.TopicPartition]bool {
	order := make([]int, len(all))
	lags := make([]int64, len(all))

	for i, partition := range all {
		order[i] = i
		lags[i] = partition.Waiting()
	}

	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(states[b].rank()-states[a].rank(), all[a].Still.Compare(all[b].Still), a-b)
	})
	slices.SortFunc(order[diagnose.MaxProgress/2:], func(a, b int) int { return cmp.Or(cmp.Compare(lags[b], lags[a]), a-b) })

	picked := map[diagnose.TopicPartition]bool{}
	for _, i := range order[:diagnose.MaxProgress] {
		picked[all[i].TopicPartition] = true
	}

	return picked
}

// rank is higher for a state that is worse.
func (s partitionState) rank() int {
	switch {
	case s.isOffline:
		return 3
	case s.isUnowned && s.waited > 0:
		return 2
	case s.rested > 0:
		return 1
	}

	return 0
}

// hasLeapt reports whether the offset is out of range, or was set.
func (s partitionState) hasLeapt() bool {
	return s.isDeleted || s.isPastEnd || s.wasRewound || s.wasSkipped
}

// sortIntoFolds returns the indexes of the unlisted partitions that are alike. While that gives too many folds, it
// tells fewer of them apart.
func sortIntoFolds(progress *diagnose.Progress, states []partitionState, isListed map[diagnose.TopicPartition]bool) [][]int {
	folds := map[likeness][]int{}

	for i, partition := range progress.Partitions {
		like := likeness{state: states[i], owner: partition.Owner, topic: partition.Topic}
		if len(progress.Quotas) > 0 {
			like.leader = partition.Leader
		}
		if like.state.hasLeapt() {
			like.number = partition.Partition
		}

		if !isListed[partition.TopicPartition] {
			folds[like] = append(folds[like], i)
		}
	}

	byOwner := func(like likeness) likeness { return likeness{state: like.state, owner: like.owner} }
	byState := func(like likeness) likeness { return likeness{state: like.state} }

	for _, widen := range []func(likeness) likeness{byOwner, byState} {
		if len(folds) > maxFolds {
			folds = mergeFolds(folds, widen)
			progress.Rest.Mixed = true
		}
	}

	return slices.Collect(maps.Values(folds))
}

func mergeFolds(folds map[likeness][]int, widen func(likeness) likeness) map[likeness][]int {
	merged := map[likeness][]int{}
	for like, fold := range folds {
		merged[widen(like)] = append(merged[widen(like)], fold...)
	}

	for _, fold := range merged {
		slices.Sort(fold)
	}

	return merged
}

// pickOfLostMembers lists a partition of each member that has gone, which shows whether records waited for it.
func pickOfLostMembers(records []diagnose.GroupRecord, isListed map[diagnose.TopicPartition]bool) {
	isPicked := func(partition diagnose.TopicPartition) bool { return isListed[partition] }

	for step := range WalkRecords(records) {
		for member := range step.walkGone() {
			if len(member.Partitions) > 0 && !slices.ContainsFunc(member.Partitions, isPicked) {
				isListed[member.Partitions[0]] = true
			}
		}
	}
}

// CountAlike counts the partition and those that it stands for.
func (p Partition) CountAlike() int { return 1 + max(0, p.Alike.Partitions) }

// SumAlikeLag is the lag of the partition and of those that it stands for.
func (p Partition) SumAlikeLag() int64 {
	onlyMarkersWait := p.Alike.Waiting <= p.Waiting()*int64(p.Alike.Partitions)
	if p.Lag == 0 && (p.Dropped || onlyMarkersWait) {
		return 0
	}

	return p.Lag + p.Alike.Waiting
}

// Scale estimates a figure for the partition and those that it stands for, from its own.
func (p Partition) Scale(own float64) float64 { return own * float64(p.CountAlike()) }

// CountPartitions counts all of the group's partitions, listed or not.
func (t *Timeline) CountPartitions() int { return len(t.Partitions) + t.group.Progress.Rest.Partitions }

// SumUnrepresented sums up the partitions for which no listed one stands, as in evidence of earlier releases.
func (t *Timeline) SumUnrepresented() diagnose.ProgressRest {
	rest := t.group.Progress.Rest
	for _, partition := range t.Partitions {
		rest.Partitions -= partition.Alike.Partitions
		rest.Waiting -= partition.Alike.Waiting
	}

	return rest
}
