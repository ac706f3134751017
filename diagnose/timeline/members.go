package timeline

import (
	"maps"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// lastCommitSlack allows for the interval after the last commit of a reader.
	lastCommitSlack = 30 * time.Second
	// ShortLife is how long a member lives at most that came for a probe or to crash.
	// Members that a deploy replaces have lived for longer.
	ShortLife = 20 * time.Second
)

// Members sums up a group's [Membership]: its size, its runs and its owners.
type Members struct {
	// Count is the number of members now.
	Count int
	// Rebalancing says that the group has members, and that their assignment isn't final.
	Rebalancing bool

	// Started is since when the group has had members without a gap.
	Started time.Time
	// isInFirstRun says that the group had no members before Started.
	isInFirstRun bool
	// Resumed says that the group was seen empty before, though the run before that may be compacted away.
	Resumed bool
	// Shrank is from when to when the group lost the members that it still lacks; zero if it lacks none.
	Shrank Span
	// Runs are the times with members that are over, oldest first.
	Runs []Run
	// ShortLived are the moments at which members left that had just joined.
	ShortLived []time.Time
	// lastJoined and lastLeft are when a member last came and went.
	lastJoined, lastLeft time.Time

	// owners has the last known owner of each partition.
	owners map[diagnose.TopicPartition]string
	// sizeByTopic has, for each topic, the size of the group when the topic was last assigned.
	sizeByTopic map[string]int
	// orphaned are the topics whose readers were a service of their own, and left.
	orphaned map[string]bool

	// knowsEarlierMembers says that the membership before the window is known.
	knowsEarlierMembers bool
	// FromBirth says that the membership is known since the first generation.
	FromBirth bool
}

// joinTimes has the members of one listing, each with when it was first listed.
type joinTimes map[string]time.Time

// sumUpMembers walks through a group's listings, oldest first, and compares each with the one before.
func sumUpMembers(group *diagnose.Group, membership Membership, now time.Time) Members {
	state, _ := diagnose.LatestState(group)
	records := group.History.Records

	summary := Members{
		Count:               len(state.Members),
		Rebalancing:         len(state.Members) > 0 && diagnose.GroupStateOf(state).IsRebalancing(),
		Runs:                make([]Run, 0, len(records)/2), // a crash loop has a run for every two records
		owners:              map[diagnose.TopicPartition]string{},
		sizeByTopic:         map[string]int{},
		orphaned:            map[string]bool{},
		knowsEarlierMembers: group.History.Usable() && group.History.Baseline,
		FromBirth:           group.History.Usable() && len(records) > 0 && records[0].Generation <= 1,
	}

	runs := runTracker{summary: &summary}
	previous := joinTimes{}
	current := joinTimes{}
	var previousAt time.Time
	var previousHeld Span

	// fullSize is the largest size that lasted, so that a deploy's extra member isn't missed when it goes.
	var fullSize int

	for i, listing := range membership.outline() {
		at := listing.At()
		isOldest := i == 0

		if isOldest && now.Sub(at) >= MinStallTimeout {
			summary.knowsEarlierMembers = true
		}

		hasMembers := len(listing.Members) > 0
		hadMembers := len(previous) > 0
		switch {
		case hasMembers && !hadMembers:
			runs.beginRun(at, isOldest)
		case !hasMembers && hadMembers:
			runs.endRun(listing, previousHeld)
		case isOldest:
			runs.beginEmpty(group, at)
		}

		// The oldest listing counts as one that lasted, since its beginning is unknown.
		previousLasted := at.Sub(previousAt) >= MinStallTimeout
		if previousLasted || i == 1 {
			fullSize = max(fullSize, len(previous))
		}

		summary.noteSize(listing, len(previous), fullSize)
		if previousLasted {
			summary.noteOrphans(listing, previous)
		}
		summary.noteOwners(listing)
		summary.noteJoinsAndLeaves(listing, previous, current)

		// The two maps take turns, since a storm has hundreds of listings.
		previous, current = current, previous
		previousAt = at
		previousHeld = Span{From: listing.From, To: listing.Until}
	}

	summary.isInFirstRun = summary.FromBirth && len(summary.Runs) == 0
	return summary
}

// runTracker cuts a group's listings into runs, and adds them to a summary.
type runTracker struct {
	summary *Members
	current Run

	// emptySince is when the last pause began. pauseIsCut says that it was only first seen then.
	emptySince time.Time
	pauseIsCut bool
	// lastLength is how long the last run lasted, across restarts.
	lastLength time.Duration
}

// beginEmpty notes that the oldest listing has no members. Only a record tells that the pause began just then.
func (r *runTracker) beginEmpty(group *diagnose.Group, at time.Time) {
	firstRecord, found := diagnose.FirstRecord(group)

	r.emptySince = at
	r.pauseIsCut = !found || !firstRecord.At.Equal(at)
}

// beginRun notes that the group has got members. If the oldest listing shows that, the run may have begun earlier.
func (r *runTracker) beginRun(at time.Time, isOldestListing bool) {
	r.summary.Started = at
	r.current = Run{runBefore: r.lastLength}

	if isOldestListing {
		if r.summary.FromBirth {
			r.current.From = at
		}
		return
	}

	r.current.From = at
	r.current.PauseBefore = at.Sub(r.emptySince)
	r.current.pauseIsCut = r.pauseIsCut
	r.summary.Resumed = true
}

// endRun notes that the group has lost its last member. held is when the listing before was seen to hold.
func (r *runTracker) endRun(empty Listing, held Span) {
	at := empty.At()
	r.current.To = at
	r.summary.Runs = append(r.summary.Runs, r.current)

	// A gap in the snapshots is no part of the run, or a job that ended in it would pass for a service.
	wasSampled := empty.Record < 0 && held.To.After(held.From)
	if wasSampled && at.Sub(held.To) > MinStallTimeout {
		at = held.To
	}

	// A restart only interrupts a service, so the run before it adds to this one's length.
	r.lastLength = at.Sub(r.summary.Started)
	followedRestart := r.current.PauseBefore < min(MinStallTimeout, r.current.runBefore)
	if followedRestart {
		r.lastLength += r.current.runBefore + r.current.PauseBefore
	}

	r.emptySince = at
	r.pauseIsCut = false
}

// noteSize follows how the group falls short of its full size.
func (m *Members) noteSize(listing Listing, previousSize, fullSize int) {
	size := len(listing.Members)
	at := listing.At()

	switch {
	case size >= max(1, fullSize):
		m.Shrank = Span{}
	case size < previousSize && at.Sub(m.Shrank.To) > MinStallTimeout:
		// Members that leave minutes apart leave for reasons of their own, so the span begins again.
		m.Shrank = Span{From: at, To: at}
	case size < previousSize:
		m.Shrank.To = at
	}
}

// noteOrphans notes the topics of members that left a membership which had lasted, if they read nothing of what the
// rest reads. A deploy that drops a topic looks different: it replaces members that read the other topics too, or
// follows one step with the next.
func (m *Members) noteOrphans(listing Listing, previous joinTimes) {
	topicsOfStayers := map[string]bool{}
	topicsOfLeavers := map[string]bool{}

	for partition, owner := range m.owners {
		if _, wasMember := previous[owner]; !wasMember {
			continue
		}

		if listing.Has(owner) {
			topicsOfStayers[partition.Topic] = true
		} else {
			topicsOfLeavers[partition.Topic] = true
		}
	}

	if len(topicsOfStayers) == 0 {
		return
	}
	for topic := range topicsOfLeavers {
		if topicsOfStayers[topic] {
			return
		}
	}

	maps.Copy(m.orphaned, topicsOfLeavers)
}

// noteOwners notes who holds which partition in a listing.
func (m *Members) noteOwners(listing Listing) {
	for _, member := range listing.Members {
		for _, partition := range member.Partitions {
			m.owners[partition] = member.ID
			m.sizeByTopic[partition.Topic] = len(listing.Members)
			delete(m.orphaned, partition.Topic)
		}
	}
}

// noteJoinsAndLeaves notes who came and went with a listing, and refills current with its members.
func (m *Members) noteJoinsAndLeaves(listing Listing, previous, current joinTimes) {
	at := listing.At()

	clear(current)
	for _, id := range listing.IDs {
		joined, wasMember := previous[id]
		if !wasMember {
			joined = at
			m.lastJoined = at
		}
		current[id] = joined
	}

	lostShortLived := false
	for id, joined := range previous {
		if _, stays := current[id]; stays {
			continue
		}

		m.lastLeft = at
		if at.Sub(joined) < ShortLife {
			lostShortLived = true
		}
	}

	if lostShortLived {
		m.ShortLived = append(m.ShortLived, at)
	}
}

// wasDownBriefly reports whether the group has members again, after a pause as short as a deploy's.
func (m Members) wasDownBriefly() bool {
	if m.Count == 0 || len(m.Runs) == 0 {
		return false
	}

	lastRun := m.Runs[len(m.Runs)-1]
	return m.Started.Sub(lastRun.To) <= MinStallTimeout
}

// hasDroppedTopic reports whether the group went on without a topic and is no smaller for it, as after a new version.
// Where members went away with the topic, somebody is missing instead.
func (m Members) hasDroppedTopic(topic string) bool {
	knowsAssignments := m.knowsEarlierMembers && len(m.sizeByTopic) > 0
	isNoSmaller := m.sizeByTopic[topic] <= m.Count

	return knowsAssignments && isNoSmaller && !m.orphaned[topic]
}

// locksOut reports whether a partition was last committed to while the group had no members, and just before they
// came. Kafka rejects the commits of a reader that doesn't join from then on.
func (m Members) locksOut(partition diagnose.PartitionProgress) bool {
	sawMembersCome := m.Count > 0 && (m.isInFirstRun || m.Resumed)
	knowsLastCommit := partition.Committed >= 0 && !partition.StillLonger
	if !sawMembersCome || !knowsLastCommit {
		return false
	}

	// Offsets that a tool has set have no pause.
	pause := fromSeconds(partition.PauseSeconds)
	if pause <= 0 {
		return false
	}

	var emptySince time.Time
	if len(m.Runs) > 0 {
		emptySince = m.Runs[len(m.Runs)-1].To
	}
	committedWhileEmpty := partition.Still.After(emptySince) && partition.Still.Before(m.Started)

	// A reader that had ended before the members came isn't locked out.
	wasStillReading := m.Started.Sub(partition.Still) <= max(lastCommitSlack, UsualPauses*pause)

	return committedWhileEmpty && wasStillReading
}
