package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file sums up when members send their commit requests. The decoder of the offsets topic uses it before it
// leaves commits out, and the timeline where the evidence has no summary.

const (
	// SameRequest is how far apart the commits of one request may be.
	SameRequest = 100 * time.Millisecond
	// LastRequests is how many of a member's last requests give its commit interval.
	LastRequests = 12
	// MinRequests is the number of requests below which the interval is unknown.
	MinRequests = 3
	// HandoverSlack is for how long after a drop a commit shows no work: some clients commit their position as soon as
	// they have a partition.
	HandoverSlack = 500 * time.Millisecond
	// MaxRecordDelay is how long after a change a big KIP-848 group may get its record, which later changes share.
	MaxRecordDelay = 4 * time.Second
)

// AddSurvivor adds a member's requests, oldest first, to the sum for a rebalance whose join phase ended at a moment.
func AddSurvivor(sum *diagnose.SurvivorCommits, requests []time.Time, joined time.Time) {
	requests = TimesUntil(requests, joined)
	if due := findOverdue(requests); due.After(sum.Overdue) {
		sum.Overdue = due
	}

	if last := findLast(requests); sum.Members == 0 || last.Before(sum.FirstSilent) {
		sum.FirstSilent = last
	}

	for i := max(1, len(requests)-LastRequests+1); i < len(requests); i++ {
		sum.Pauses = addPause(sum.Pauses, diagnose.CommitGap{From: requests[i-1], To: requests[i]})
	}

	// A slow survivor commits right before it rejoins, so every instant counts.
	requests = TimesUntil(requests, joined.Add(-time.Nanosecond))
	if last := findLast(requests); last.After(sum.LastSilent) {
		sum.LastSilent = last
	}

	sum.IntervalMS = max(sum.IntervalMS, FindLongestInterval(requests).Milliseconds())

	if sum.Members == 0 || len(requests) < sum.FewestRequests {
		sum.FewestRequests = len(requests)
	}

	sum.Members++
}

// TimesUntil returns the sorted times up to a moment.
func TimesUntil(times []time.Time, until time.Time) []time.Time {
	for len(times) > 0 && findLast(times).After(until) {
		times = times[:len(times)-1]
	}
	return times
}

func findLast(times []time.Time) time.Time {
	if len(times) == 0 {
		return time.Time{}
	}
	return times[len(times)-1]
}

// findOverdue returns when a member had missed two commits, zero with too few requests to tell.
func findOverdue(requests []time.Time) time.Time {
	if len(requests) < MinRequests {
		return time.Time{}
	}

	intervals := make([]time.Duration, 0, LastRequests)
	for i := 1; i < len(requests); i++ {
		intervals = append(intervals, requests[i].Sub(requests[i-1]))
	}
	slices.Sort(intervals)

	return findLast(requests).Add(2 * intervals[len(intervals)/2])
}

// addPause keeps the pauses that are longer than all that begin later.
func addPause(pauses []diagnose.CommitGap, pause diagnose.CommitGap) []diagnose.CommitGap {
	later, beginTogether := slices.BinarySearchFunc(pauses, pause.From, func(p diagnose.CommitGap, at time.Time) int {
		return p.From.Compare(at)
	})
	if later < len(pauses) && measure(pauses[later]) >= measure(pause) {
		return pauses
	}

	if beginTogether {
		later++
	}

	shorter := later
	for shorter > 0 && measure(pauses[shorter-1]) <= measure(pause) {
		shorter--
	}

	return slices.Replace(pauses, shorter, later, pause)
}

func measure(pause diagnose.CommitGap) time.Duration { return pause.To.Sub(pause.From) }

// FindLongestInterval returns the longest time between a member's last requests, 0 with too few.
func FindLongestInterval(requests []time.Time) (longest time.Duration) {
	if len(requests) < MinRequests {
		return 0
	}

	for i := max(1, len(requests)-LastRequests+1); i < len(requests); i++ {
		longest = max(longest, requests[i].Sub(requests[i-1]))
	}

	return longest
}
