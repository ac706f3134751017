package diagnose

import (
	"slices"
	"time"
)

// This file looks up a group's commits, and the samples of its lag.

// LastCommit returns the group's newest commit.
func LastCommit(group *Group) (_ Commit, found bool) {
	return last(group.History.Commits)
}

// FindCommit returns a partition's last commit up to a moment. Without one, the offset is -1.
func FindCommit(group *Group, partition TopicPartition, at time.Time) (_ Commit, found bool) {
	for _, commit := range slices.Backward(group.History.Commits) {
		if commit.TopicPartition == partition && !commit.At.After(at) {
			return commit, true
		}
	}
	return Commit{Offset: -1}, false
}

// CountMostCommitsAfter returns the most commits that any one partition got after a moment.
func CountMostCommitsAfter(group *Group, at time.Time) (most int) {
	counts := map[TopicPartition]int{}
	for _, commit := range group.History.Commits {
		if commit.At.After(at) {
			counts[commit.TopicPartition]++
			most = max(most, counts[commit.TopicPartition])
		}
	}

	return most
}

// LastLag returns the newest sample of the group's lag, unless its reading failed.
func LastLag(group *Group) (_ LagPoint, found bool) {
	sample, found := last(group.Lag)
	return sample, found && group.LagReading.Usable()
}

// FirstLag returns the oldest sample of the group's lag, and how many there are.
func FirstLag(group *Group) (_ LagPoint, samples int) {
	if len(group.Lag) == 0 {
		return LagPoint{}, 0
	}
	return group.Lag[0], len(group.Lag)
}

// FindLag returns the last sample up to a moment, or else the first.
func FindLag(group *Group, at time.Time) LagPoint {
	found, _ := FirstLag(group)
	for _, sample := range group.Lag {
		if sample.At.After(at) {
			break
		}
		found = sample
	}

	return found
}

// ListLagTimes returns when the group's lag was sampled, oldest first.
func ListLagTimes(group *Group) (times []time.Time) {
	for _, point := range group.Lag {
		times = append(times, point.At)
	}

	return times
}
