package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// sameRequest is how far apart the commits of one request may be.
const sameRequest = 100 * time.Millisecond

// Commits are a group's commits, each with the member that held its partition then. A commit is named by its index
// in the evidence, which is what a citation needs. The zero value has none.
type Commits struct {
	// RequestTimes are the moments at which any member sent a commit request.
	RequestTimes []time.Time

	all []diagnose.Commit
	// owners has the member id for each commit, "" where it is unknown. byOwner has each member's commits.
	owners  []string
	byOwner map[string][]int
}

// attributeCommits tells for each commit which member held its partition then.
func attributeCommits(group *diagnose.Group, records []Listing) Commits {
	if !group.History.Usable() {
		return Commits{}
	}

	c := Commits{
		all:     group.History.Commits,
		owners:  make([]string, len(group.History.Commits)),
		byOwner: map[string][]int{},
	}

	assignment := map[diagnose.TopicPartition]string{}

	for i, commit := range c.all {
		// Bring the assignment up to the commit's time.
		for len(records) > 0 && !records[0].From.After(commit.At) {
			setAssignment(assignment, records[0].Members)
			records = records[1:]
		}

		owner := assignment[commit.TopicPartition]
		c.owners[i] = owner
		c.byOwner[owner] = append(c.byOwner[owner], i)

		if n := len(c.RequestTimes); n == 0 || !inOneRequest(c.RequestTimes[n-1], commit.At) {
			c.RequestTimes = append(c.RequestTimes, commit.At)
		}
	}

	return c
}

// setAssignment replaces the contents of owners with the members' partitions.
func setAssignment(owners map[diagnose.TopicPartition]string, members []diagnose.RecordMember) {
	clear(owners)
	for _, member := range members {
		for _, partition := range member.Partitions {
			owners[partition] = member.ID
		}
	}
}

// inOneRequest reports whether two commits were sent together. Most have the same timestamp, which is cheaper to see
// than a difference.
func inOneRequest(earlier, later time.Time) bool {
	return later.Equal(earlier) || later.Sub(earlier) <= sameRequest
}

// TimeOf returns when a commit was accepted.
func (c *Commits) TimeOf(commit int) time.Time { return c.all[commit].At }

// ListRequests returns a member's commit requests in (from, to], each by its last commit.
func (c *Commits) ListRequests(member string, from, to time.Time) (requests []int) {
	for _, i := range c.byOwner[member] {
		at := c.all[i].At
		if !at.After(from) || at.After(to) {
			continue
		}

		if n := len(requests); n > 0 && inOneRequest(c.TimeOf(requests[n-1]), at) {
			requests[n-1] = i
		} else {
			requests = append(requests, i)
		}
	}

	return requests
}

// HasAnyBetween reports whether anybody committed in [from, to).
func (c *Commits) HasAnyBetween(from, to time.Time) bool {
	return slices.ContainsFunc(c.all, func(commit diagnose.Commit) bool {
		return !commit.At.Before(from) && commit.At.Before(to)
	})
}

// CountRecords returns how far a member's commits advanced from the request at one moment up to another. With an
// empty member id it counts the whole group's.
func (c *Commits) CountRecords(member string, from, to time.Time) (records int64) {
	from = from.Add(-sameRequest)
	offsets := map[diagnose.TopicPartition]int64{}

	for i, commit := range c.all {
		isAnothers := member != "" && c.owners[i] != member
		if isAnothers || commit.At.Before(from) || commit.At.After(to) {
			continue
		}

		if previous, seen := offsets[commit.TopicPartition]; seen {
			records += max(0, commit.Offset-previous)
		}

		offsets[commit.TopicPartition] = commit.Offset
	}

	return records
}

// FindLastMove returns when a member last committed a new offset up to a moment, or else when it first committed.
func (c *Commits) FindLastMove(member string, until time.Time) (moved time.Time) {
	offsets := map[diagnose.TopicPartition]int64{}

	for _, i := range c.byOwner[member] {
		commit := c.all[i]
		if commit.At.After(until) {
			break
		}

		// Of older requests only one partition is kept, so another's first commit is no move.
		previous, seen := offsets[commit.TopicPartition]
		if moved.IsZero() || (seen && previous != commit.Offset) {
			moved = commit.At
		}

		offsets[commit.TopicPartition] = commit.Offset
	}

	return moved
}

// FindLastProgress returns when a partition's offset last moved before a moment; at the latest, unless it is exact.
// A new owner's single record is no progress: with auto-commit, librdkafka commits what it has handed to the
// application.
func (c *Commits) FindLastProgress(partition diagnose.PartitionProgress, before time.Time) (at time.Time, exact bool) {
	later := -1 // the index of the partition's next commit
	for i, commit := range slices.Backward(c.all) {
		if commit.TopicPartition != partition.TopicPartition || !commit.At.Before(before) {
			continue
		}

		if later >= 0 && c.isProgress(i, later) {
			exact = true
			break
		}

		at = commit.At
		later = i
	}

	// Still is dated by all commits, of which the history has a selection.
	if !partition.Still.IsZero() && (later < 0 || partition.Still.Before(at)) {
		return partition.Still, !partition.StillLonger
	}

	return at, exact
}

// isProgress reports whether the offset moved between two commits, by more than a new owner's single record.
func (c *Commits) isProgress(earlier, later int) bool {
	records := c.all[later].Offset - c.all[earlier].Offset
	isNewOwnersFirst := records == 1 && c.owners[earlier] != c.owners[later]
	return records != 0 && !isNewOwnersFirst
}

// NextOwnersReadNothing reports whether others committed a member's partitions after a moment, and first did so with
// no higher offsets than the member had.
func (c *Commits) NextOwnersReadNothing(member string, after time.Time) bool {
	lastOffsets := map[diagnose.TopicPartition]int64{}
	takenOver := map[diagnose.TopicPartition]bool{}

	for i, commit := range c.all {
		if c.owners[i] == member {
			lastOffsets[commit.TopicPartition] = commit.Offset
			continue
		}

		offset, wasHeld := lastOffsets[commit.TopicPartition]
		if !wasHeld || takenOver[commit.TopicPartition] || !commit.At.After(after) {
			continue
		}

		if commit.Offset > offset {
			return false
		}

		takenOver[commit.TopicPartition] = true
	}

	return len(takenOver) > 0
}

// BeginAtZero reports whether there are commits, and the first of every partition is offset 0.
func (c *Commits) BeginAtZero() bool {
	begun := map[diagnose.TopicPartition]bool{}
	for _, commit := range c.all {
		if !begun[commit.TopicPartition] && commit.Offset != 0 {
			return false
		}
		begun[commit.TopicPartition] = true
	}

	return len(begun) > 0
}

// WasRewoundPast reports whether an offset went below where it stood at a moment, by a later commit or jump.
func (t *Timeline) WasRewoundPast(at time.Time) bool {
	offsetsThen := map[diagnose.TopicPartition]int64{}
	for _, commit := range t.group.History.Commits {
		if !commit.At.After(at) {
			offsetsThen[commit.TopicPartition] = commit.Offset
		} else if commit.Offset < offsetsThen[commit.TopicPartition] {
			return true
		}
	}

	return slices.ContainsFunc(t.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Jump.At.After(at) && p.Jump.To < offsetsThen[p.TopicPartition]
	})
}
