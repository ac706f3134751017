package timeline

import (
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Commits are a group's commits, each with the member that held its partition then. A commit is named by its index
// in the evidence, which is what a citation needs. The zero value has none.
type Commits struct {
	// RequestTimes are the moments at which any member sent a commit request. Of a selection they show each pause of
	// more than 2 s.
	RequestTimes []time.Time

	all []diagnose.Commit
	// owners has the member id for each commit, "" where it is unknown. byOwner has each member's commits.
	owners      []string
	byOwner     map[string][]int
	byPartition map[diagnose.TopicPartition][]int

	// summary is nil unless all is a selection, and stays are its members by id.
	summary *diagnose.CommitSummary
	stays   map[string][]diagnose.MemberCommits
}

// attributeCommits tells for each commit which member held its partition then.
func attributeCommits(group *diagnose.Group, records []Listing) Commits {
	if !group.History.Usable() {
		return Commits{}
	}

	c := Commits{
		all:         group.History.Commits,
		owners:      make([]string, len(group.History.Commits)),
		byOwner:     map[string][]int{},
		byPartition: map[diagnose.TopicPartition][]int{},
	}

	if summary := group.History.Summary; summary != nil && len(c.all) > 0 {
		c.summary = summary
		c.stays = indexStays(summary)
	}

	assignment := map[diagnose.TopicPartition]string{}

	for i, commit := range c.all {
		// Bring the assignment up to the commit's time.
		due := 0
		for due < len(records) && !records[due].From.After(commit.At) {
			due++
		}

		if due > 0 {
			setAssignment(assignment, records[due-1].Members)
			records = records[due:]
		}

		owner := assignment[commit.TopicPartition]
		c.owners[i] = owner
		c.byOwner[owner] = append(c.byOwner[owner], i)
		c.byPartition[commit.TopicPartition] = append(c.byPartition[commit.TopicPartition], i)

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
	return later.Equal(earlier) || later.Sub(earlier) <= SameRequest
}

// TimeOf returns when a commit was accepted.
func (c *Commits) TimeOf(commit int) time.Time { return c.all[commit].At }

// listRequests returns a member's commit requests in (from, to], each by its last commit.
func (c *Commits) listRequests(member string, from, to time.Time) (requests []int) {
	own := c.byOwner[member]
	first := sort.Search(len(own), func(k int) bool { return c.TimeOf(own[k]).After(from) })

	for _, i := range own[first:] {
		at := c.all[i].At
		if at.After(to) {
			break
		}

		if n := len(requests); n > 0 && inOneRequest(c.TimeOf(requests[n-1]), at) {
			requests[n-1] = i
		} else {
			requests = append(requests, i)
		}
	}

	return requests
}

// FindOffset returns the offset of a partition's last listed commit before a moment.
func (c *Commits) FindOffset(partition diagnose.TopicPartition, before time.Time) (offset int64, found bool) {
	for _, i := range slices.Backward(c.byPartition[partition]) {
		if c.TimeOf(i).Before(before) {
			return c.all[i].Offset, true
		}
	}

	return 0, false
}

// countRecords returns how far a member's commits advanced from the request at one moment up to another. With an
// empty member id it counts the whole group's.
func (c *Commits) countRecords(member string, from, to time.Time) (records int64) {
	from = from.Add(-SameRequest)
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
	if c.IsSelection() {
		return c.findStay(member, until).LastMove
	}

	offsets := map[diagnose.TopicPartition]int64{}

	for _, i := range c.byOwner[member] {
		commit := c.all[i]
		if commit.At.After(until) {
			break
		}

		// Earlier releases kept only one partition of older requests, so another's first commit is no move.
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
	for _, i := range slices.Backward(c.byPartition[partition.TopicPartition]) {
		commit := c.all[i]
		if !commit.At.Before(before) {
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

// NextOwnersReadNothing reports whether others committed a member's partitions after it left, and first did so with
// no higher offsets than the member had.
func (c *Commits) NextOwnersReadNothing(member string, left time.Time) bool {
	if c.IsSelection() {
		return c.findStay(member, left).LeftNothing
	}

	after := left.Add(HandoverSlack)
	lastOffsets := map[diagnose.TopicPartition]int64{}
	takenOver := map[diagnose.TopicPartition]bool{}

	for i := range c.walkCommitsToPartitionsOf(member) {
		commit := c.all[i]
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

// walkCommitsToPartitionsOf yields anybody's commits to the partitions that a member committed, partition by partition.
func (c *Commits) walkCommitsToPartitionsOf(member string) iter.Seq[int] {
	return func(yield func(int) bool) {
		isWalked := map[diagnose.TopicPartition]bool{}
		for _, own := range c.byOwner[member] {
			partition := c.all[own].TopicPartition
			if isWalked[partition] {
				continue
			}

			isWalked[partition] = true
			for _, i := range c.byPartition[partition] {
				if !yield(i) {
					return
				}
			}
		}
	}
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

// FindCommit is [diagnose.FindCommit] for those who ask about many partitions.
func (t *Timeline) FindCommit(partition diagnose.TopicPartition, at time.Time) (_ diagnose.Commit, found bool) {
	for _, commit := range slices.Backward(t.index.commitsTo[partition]) {
		if !commit.At.After(at) {
			return commit, true
		}
	}

	return diagnose.Commit{Offset: -1}, false
}

// ListMoves returns a partition's commits, without those that repeat an offset.
func (t *Timeline) ListMoves(partition diagnose.TopicPartition) []diagnose.Commit {
	haveSameOffset := func(a, b diagnose.Commit) bool { return a.Offset == b.Offset }

	return slices.CompactFunc(slices.Clone(t.index.commitsTo[partition]), haveSameOffset)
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
