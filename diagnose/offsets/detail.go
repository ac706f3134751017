package offsets

import (
	"cmp"
	"slices"
	"time"
)

// Limits of the single commits in a history. Its summary is of all commits, whatever these leave out.
const (
	// maxCommits is the number of commits up to which all are listed. Of more, so many of the newest requests are listed,
	// and the last commits of so many partitions.
	maxCommits = 400
	// lastPerChange is how many commits per partition are kept before its owner left: the last one dates that, the
	// others give the pace.
	lastPerChange = 4
	// maxDatingCommits and maxPaceCommits bound these two kinds. The newest departures get them.
	maxDatingCommits = 25_000
	maxPaceCommits   = 1200
	// longestFalsePause is the longest time that the selection leaves empty although somebody committed.
	longestFalsePause = 2 * time.Second
	// pauseMargin is from how long before the window that holds. A member's silence may begin there.
	pauseMargin = 10 * time.Minute
)

// detail collects the single commits that a history lists.
type detail struct {
	kept []commit
	// recent has the last commit of each of the newest requests.
	recent ring[commit]

	// previous is the commit before this one, and pulseMS the time of the last that was kept to show the group alive.
	previous commit
	pulseMS  int64

	// newestRecord is the offset of the history's last membership record.
	newestRecord int64
	// dating counts the last commits of the departures from firstDetailed on.
	dating, firstDetailed int
	// hasLast are the partitions whose last commit is selected.
	hasLast map[int]bool
}

func newDetail(windowStart time.Time) detail {
	return detail{
		recent:  newRing[commit](maxCommits),
		pulseMS: max(0, windowStart.Add(-pauseMargin).UnixMilli()),
		hasLast: map[int]bool{},
	}
}

// addCommit takes a commit with the number of its request.
func (d *detail) addCommit(c commit, request int) {
	if age := d.recent.added - 1 - request; age < maxCommits {
		*d.recent.back(age) = c
	}

	endsMoment := d.previous.ms != 0 && d.previous.ms != c.ms
	if endsMoment && c.ms-d.pulseMS > longestFalsePause.Milliseconds() {
		d.kept = append(d.kept, d.previous)
		d.pulseMS = d.previous.ms
	}

	d.previous = c
}

// findRecentFrom is zero if every request is listed.
func (d *detail) findRecentFrom() time.Time {
	if d.recent.added <= maxCommits {
		return time.Time{}
	}
	return d.recent.back(maxCommits - 1).at()
}

// keepLastBeforeRecord keeps where a few partitions stood at the newest record, which dates their owners' first batches.
func (t *tally) keepLastBeforeRecord(offset int64) {
	if offset != t.detail.newestRecord || len(t.partitions) > maxCommits {
		return
	}

	for _, partition := range t.partitions {
		if partition.commits.added > 0 {
			t.detail.kept = append(t.detail.kept, *partition.commits.back(0))
		}
	}
}

// keepLastOf keeps the last commits to the partitions of a member that left, if need be at the cost of the oldest
// departures.
func (t *tally) keepLastOf(member *memberTally, gone *departure) {
	d := &t.detail
	if member.requests.added > 0 {
		d.kept = append(d.kept, member.last)
	}

	for _, i := range member.partitions {
		if partition := &t.partitions[i]; partition.commits.added > 0 {
			gone.last = append(gone.last, *partition.commits.back(0))
			gone.earlier = append(gone.earlier, partition.commits.items...)
			gone.earlier = append(gone.earlier, partition.beforeMove, partition.move)
		}
	}

	gone.Detailed = true
	d.dating += len(gone.last)

	for ; d.dating > maxDatingCommits; d.firstDetailed++ {
		oldest := t.departures[d.firstDetailed]
		d.dating -= len(oldest.last)
		oldest.Detailed = false
		oldest.last = nil
		oldest.earlier = nil
	}
}

// selectCommits returns the commits to list, in any order and with repeats.
func (t *tally) selectCommits() []commit {
	selected := slices.Concat(t.detail.kept, t.detail.recent.items)

	pace := 0
	for _, gone := range slices.Backward(t.departures) {
		selected = append(selected, gone.last...)

		if pace < maxPaceCommits {
			selected = append(selected, gone.earlier...)
			pace += len(gone.earlier)
		}
	}

	for _, member := range t.members {
		if member.isPresent && member.requests.added > 0 {
			selected = append(selected, member.last)
		}
	}

	for _, partition := range t.listLongestResting() {
		selected = append(selected, partition.beforeMove, partition.move, *partition.commits.back(0))
		t.detail.hasLast[partition.move.partition] = true
	}

	return selected
}

func (t *tally) listLongestResting() (resting []*partitionTally) {
	for i := range t.partitions {
		if t.partitions[i].commits.added > 0 {
			resting = append(resting, &t.partitions[i])
		}
	}

	slices.SortFunc(resting, func(a, b *partitionTally) int { return cmp.Compare(a.move.record, b.move.record) })
	return resting[:min(len(resting), maxCommits)]
}
