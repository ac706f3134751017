package history

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file looks up a group's commits, and the samples of its lag.

// LastCommit returns the group's newest commit.
func LastCommit(group *diagnose.Group) (_ diagnose.Commit, found bool) {
	return last(group.History.Commits)
}

// FindCommit returns a partition's last commit up to a moment. Without one, the offset is -1.
func FindCommit(group *diagnose.Group, partition diagnose.TopicPartition, at time.Time) (_ diagnose.Commit, found bool) {
	for _, commit := range slices.Backward(group.History.Commits) {
		if commit.TopicPartition == partition && !commit.At.After(at) {
			return commit, true
		}
	}
	return diagnose.Commit{Offset: -1}, false
}

// CountMostCommitsAfter returns the most commits that any one partition got after a moment.
func CountMostCommitsAfter(group *diagnose.Group, at time.Time) (most int) {
	counts := map[diagnose.TopicPartition]int{}
	for _, commit := range group.History.Commits {
		if commit.At.After(at) {
			counts[commit.TopicPartition]++
			most = max(most, counts[commit.TopicPartition])
		}
	}

	return most
}

// LastLag returns the newest sample of the group's lag, unless its reading failed.
func LastLag(group *diagnose.Group) (_ diagnose.LagPoint, found bool) {
	sample, found := last(group.Lag)
	return sample, found && group.LagReading.Usable()
}

// FirstLag returns the oldest sample of the group's lag, and how many there are.
func FirstLag(group *diagnose.Group) (_ diagnose.LagPoint, samples int) {
	if len(group.Lag) == 0 {
		return diagnose.LagPoint{}, 0
	}
	return group.Lag[0], len(group.Lag)
}

// FindLag returns the last sample up to a moment, or else the first.
func FindLag(group *diagnose.Group, at time.Time) diagnose.LagPoint {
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
func ListLagTimes(group *diagnose.Group) (times []time.Time) {
	for _, point := range group.Lag {
		times = append(times, point.At)
	}

	return times
}
