package offsets

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A commit names no member, and the record that says whose it is may be read after it. So commits stay packed, and one
// pass in the order of the log sums them up for each member and partition.

// firstFetchSpan is how long after its first commit a next owner may show that records had waited, because it may commit
// a new partition before it fetches it. That covers one default auto-commit interval.
const firstFetchSpan = 6 * time.Second

// tally is the state of that pass.
type tally struct {
	names map[[16]byte]string
	// from is the offset of the history's first record. Who left before it isn't reported.
	from int64

	// classic and changes are the membership records still to come, and previous is the last classic one.
	classic  []loggedRecord
	changes  []change
	previous loggedRecord

	partitions []partitionTally
	indexOf    map[diagnose.TopicPartition]int
	members    map[string]*memberTally
	// nobody stands for the owner of the partitions that no record assigns.
	nobody memberTally
	// records is how far all offsets have moved.
	records int64

	departures []*departure
	survivors  []diagnose.SurvivorCommits
	detail     detail
}

type partitionTally struct {
	// owner holds it now, and committer made its last commit. Either may be nil.
	owner, committer *memberTally
	commits          ring[commit]
	// move is the first commit of its present offset, and beforeMove the one before that.
	move, beforeMove commit
	// leftBy is the departure of its committer, until a next owner has had time to read. leftAt is its offset then, and
	// takenOver is that owner's first commit.
	leftBy    *departure
	leftAt    int64
	takenOver time.Time
}

type memberTally struct {
	id         string
	isPresent  bool
	partitions []int

	requests ring[request]
	last     commit
	// records is how far it has moved its offsets.
	records             int64
	firstMove, lastMove time.Time
}

type request struct {
	// number counts the requests of the whole group.
	number          int
	firstMS, lastMS int64
	// records and groupRecords are the member's and the group's sums after it.
	records, groupRecords int64
}

type departure struct {
	diagnose.MemberCommits
	// wasReadOn says that a next owner soon committed a higher offset.
	wasReadOn bool
	// last has the last commit to each of its partitions, and earlier a few before those.
	last, earlier []commit
}

// sumUpCommits returns all of a few commits. Of many it returns a selection, and the summary of them all.
func (g *groupLog) sumUpCommits(names map[[16]byte]string, windowStart time.Time) ([]diagnose.Commit, *diagnose.CommitSummary) {
	if all, areFew := g.commits.listUpTo(maxCommits); areFew {
		return g.commits.export(all), nil
	}

	t := newTally(g, names, windowStart)
	for c := range g.commits.forward() {
		t.playMembership(c.record)
		t.addCommit(c)
	}
	t.playMembership(math.MaxInt64)

	selected := t.selectCommits()
	return g.commits.export(selected), t.summarize()
}

func newTally(g *groupLog, names map[[16]byte]string, windowStart time.Time) *tally {
	t := &tally{
		names:      names,
		classic:    g.prependAdopted(slices.Clone(g.classic)),
		changes:    g.consumer.changes,
		partitions: make([]partitionTally, len(g.commits.partitions)),
		indexOf:    make(map[diagnose.TopicPartition]int, len(g.commits.partitions)),
		members:    map[string]*memberTally{},
		nobody:     memberTally{requests: newRing[request](1)},
		detail:     newDetail(windowStart),
	}

	if records := g.fromBaseline(windowStart); len(records) > 0 {
		t.from = records[0].offset
		t.detail.newestRecord = records[len(records)-1].offset
	}

	for i, p := range g.commits.partitions {
		t.indexOf[p.TopicPartition] = i
		t.partitions[i].commits = newRing[commit](lastPerChange)
	}

	return t
}

// playMembership applies the membership records before an offset.
func (t *tally) playMembership(before int64) {
	for {
		classicIsDue := len(t.classic) > 0 && t.classic[0].offset < before
		changeIsDue := len(t.changes) > 0 && t.changes[0].offset < before

		switch {
		case classicIsDue && (!changeIsDue || t.classic[0].offset < t.changes[0].offset):
			t.playRecord(t.classic[0])
			t.classic = t.classic[1:]
		case changeIsDue:
			t.playChange(t.changes[0])
			t.changes = t.changes[1:]
		default:
			return
		}
	}
}

func (t *tally) playRecord(record loggedRecord) {
	// A static member that is replaced keeps the generation, and with it the old state time.
	joined := record.At
	if record.Generation != t.previous.Generation && !record.StateAt.IsZero() {
		joined = record.StateAt
	}

	isReported := record.offset > t.from
	survivors := diagnose.SurvivorCommits{At: record.At, Generation: record.Generation}
	var times []time.Time

	for _, listed := range t.previous.Members {
		member := t.members[listed.ID]

		switch {
		case findMember(record.Members, listed.ID) == nil:
			t.drop(member, joined, record.offset)
		case isReported && len(listed.Partitions) > 0:
			times = member.appendRequestTimes(times[:0])
			timeline.AddSurvivor(&survivors, times, joined)
		}
	}

	if isReported {
		t.survivors = append(t.survivors, survivors)
	}

	for _, listed := range record.Members {
		t.assign(listed.ID, listed.Partitions)
	}

	t.previous = record
	t.keepLastBeforeRecord(record.offset)
}

func (t *tally) playChange(c change) {
	switch {
	case c.now != nil:
		t.assign(c.member, append(named(c.now.assigned, t.names), named(c.now.pending, t.names)...))
	case c.isDeparture() && t.members[c.member] != nil:
		t.drop(t.members[c.member], c.at, c.offset)
	}

	t.keepLastBeforeRecord(c.offset)
}

func (t *tally) assign(id string, partitions []diagnose.TopicPartition) {
	member := t.members[id]
	if member == nil {
		member = &memberTally{id: id, requests: newRing[request](timeline.LastRequests)}
		t.members[id] = member
	}

	member.isPresent = true
	t.release(member)

	// A member that gave up everything before it left is judged by what it held last.
	if len(partitions) > 0 {
		member.partitions = member.partitions[:0]
	}

	for _, partition := range partitions {
		if i, hasCommits := t.indexOf[partition]; hasCommits {
			t.partitions[i].owner = member
			member.partitions = append(member.partitions, i)
		}
	}
}

func (t *tally) release(member *memberTally) {
	for _, i := range member.partitions {
		if t.partitions[i].owner == member {
			t.partitions[i].owner = nil
		}
	}
}

func (t *tally) drop(member *memberTally, at time.Time, offset int64) {
	member.isPresent = false
	t.release(member)

	if offset <= t.from {
		return
	}

	gone := &departure{MemberCommits: member.summarize()}
	gone.Left = at

	for _, i := range member.partitions {
		if partition := &t.partitions[i]; partition.committer == member {
			partition.leftBy = gone
			partition.leftAt = partition.move.offset
			partition.takenOver = time.Time{}
		}
	}

	t.departures = append(t.departures, gone)
	t.keepLastOf(member, gone)
}

func (t *tally) addCommit(c commit) {
	partition := &t.partitions[c.partition]
	member := cmp.Or(partition.owner, &t.nobody)

	moved := partition.addCommit(c, member.id)
	t.records += max(0, moved)

	// What lies between two owners' commits may be the work of either.
	if partition.committer != member {
		moved = 0
	}
	partition.committer = member

	member.addCommit(c, moved)

	if member.requests.added == 0 || c.ms-member.requests.back(0).firstMS > timeline.SameRequest.Milliseconds() {
		member.requests.add(request{number: t.detail.recent.added, firstMS: c.ms})
		t.detail.recent.add(c)
	}

	current := member.requests.back(0)
	current.lastMS = c.ms
	current.records = member.records
	current.groupRecords = t.records

	t.detail.addCommit(c, current.number)
}

// addCommit returns how far a commit moves the offset.
func (p *partitionTally) addCommit(c commit, member string) (moved int64) {
	switch {
	case p.commits.added == 0:
		p.beforeMove = c
		p.move = c
	case c.offset != p.move.offset:
		moved = c.offset - p.move.offset
		p.beforeMove = *p.commits.back(0)
		p.move = c
	}

	p.commits.add(c)

	if gone := p.leftBy; gone != nil && c.at().Sub(gone.Left) > timeline.HandoverSlack {
		p.takenOver = cmp.Or(p.takenOver, c.at())

		if member == gone.ID || c.at().Sub(p.takenOver) > firstFetchSpan {
			p.leftBy = nil
		} else {
			gone.wasReadOn = gone.wasReadOn || c.offset > p.leftAt
			gone.LeftNothing = !gone.wasReadOn
		}
	}

	return moved
}

func (m *memberTally) addCommit(c commit, moved int64) {
	if moved != 0 || m.lastMove.IsZero() {
		m.lastMove = c.at()
	}
	if moved > 0 && m.firstMove.IsZero() {
		m.firstMove = c.at()
	}

	m.records += max(0, moved)
	m.last = c
}

func (m *memberTally) appendRequestTimes(times []time.Time) []time.Time {
	for age := len(m.requests.items) - 1; age >= 0; age-- {
		times = append(times, time.UnixMilli(m.requests.back(age).lastMS).UTC())
	}
	return times
}

// summarize has a zero Last if the member never committed.
func (m *memberTally) summarize() diagnose.MemberCommits {
	sum := diagnose.MemberCommits{ID: m.id, FirstMove: m.firstMove, LastMove: m.lastMove}
	oldest := len(m.requests.items) - 1
	if oldest < 0 {
		return sum
	}

	sum.Last = m.last.at()
	for age := oldest; age > 0; age-- {
		sum.EarlierByMS = append(sum.EarlierByMS, m.last.ms-m.requests.back(age).lastMS)
	}

	from := m.requests.back(min(oldest, timeline.MinRequests))
	to := m.requests.back(0)
	sum.Records = to.records - from.records
	sum.GroupRecords = to.groupRecords - from.groupRecords

	return sum
}

// summarize must follow selectCommits, which decides who is detailed.
func (t *tally) summarize() *diagnose.CommitSummary {
	var members []diagnose.MemberCommits
	for _, gone := range t.departures {
		members = append(members, gone.MemberCommits)
	}

	isLeftOut := func(partition int) bool { return !t.detail.hasLast[partition] }
	for _, member := range t.members {
		if member.isPresent && member.requests.added > 0 {
			sum := member.summarize()
			sum.Detailed = !slices.ContainsFunc(member.partitions, isLeftOut)
			members = append(members, sum)
		}
	}

	slices.SortStableFunc(members, func(a, b diagnose.MemberCommits) int { return cmp.Compare(a.ID, b.ID) })

	return &diagnose.CommitSummary{RecentFrom: t.detail.findRecentFrom(), Members: members, Survivors: t.survivors}
}
