package offsets

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A KIP-848 group writes no record of its whole membership. Each member has
// records of its own: key 5 when it joins, key 8 whenever it takes up another
// part of its assignment, tombstones of both when it leaves or is fenced; and
// key 3 counts the group's epochs. Records of one moment belong together. Played
// in the order of the log, they give the membership after each change.

// change is one record of keys 3, 5 and 8 as far as it says who is a member.
type change struct {
	offset int64
	at     time.Time
	key    int16
	member string
	gone   bool // a tombstone
	epoch  int32
	now    *currentData
}

// knownMember is the newest key 5 of a member. It stands apart from the
// changes: it may be far older than anything else that is kept.
type knownMember struct {
	offset int64
	*memberData
}

// consumerLog is the KIP-848 side of a group's log.
type consumerLog struct {
	changes []change
	// floor is the offset before which changes were dropped for lack of room; 0 if none was.
	floor   int64
	members map[string]knownMember
	// unread counts records that say who is a member and could not be decoded.
	unread int
	first  error
}

func (g *groupLog) addConsumer(r Record) Kind {
	g.kip848 = true
	c, err := decodeConsumer(r)
	if err != nil {
		if t, _ := keyKind(r.Key); t == keyGroupEpoch || t == keyMember || t == keyCurrent {
			g.consumer.unread++
			if g.consumer.first == nil {
				g.consumer.first = err
			}
		}

		return KindMalformed
	}

	e := change{offset: r.Offset, at: r.At.UTC(), key: c.key, member: c.of, gone: c.tombstone, now: c.current}
	switch c.key {
	case keyGroupEpoch:
		if c.epoch != nil {
			e.epoch = c.epoch.epoch
		}
	case keyMember:
		g.consumer.learn(r.Offset, c)
	case keyCurrent:
	default:
		return KindKIP848
	}

	if r.Offset >= g.consumer.floor {
		g.consumer.changes = append(g.consumer.changes, e)
	}
	g.stale = true

	return KindKIP848
}

func (e change) isDeparture() bool { return e.gone && e.key == keyMember }

func (e change) size() int {
	if e.now == nil {
		return 0
	}

	n := 0
	for _, ts := range [][]heldTopic{e.now.assigned, e.now.pending} {
		for _, t := range ts {
			n += len(t.partitions)
		}
	}

	return n
}

// learn keeps who a member is, from its newest key 5.
func (l *consumerLog) learn(offset int64, c consumerRecord) {
	if c.member == nil {
		return
	}

	old, known := l.members[c.of]
	if (known && old.offset > offset) || (!known && len(l.members) >= maxKnownMembers) {
		return
	}

	if l.members == nil {
		l.members = map[string]knownMember{}
	}

	l.members[c.of] = knownMember{offset, c.member}
}

// sort puts the changes in log order and drops what was added twice.
func (l *consumerLog) sort() {
	slices.SortFunc(l.changes, func(a, b change) int { return cmp.Compare(a.offset, b.offset) })
	l.changes = uniq(l.changes, func(c change) int64 { return c.offset })
}

// reachesBack says that an epoch from before a moment was read, or the group's
// first one: every record since is there then, so that the membership at that
// moment follows.
func (l *consumerLog) reachesBack(windowStart time.Time) bool {
	l.sort()
	for _, c := range l.changes {
		if c.key == keyGroupEpoch && !c.gone {
			return !c.at.After(windowStart) || c.epoch <= 1 || (c.epoch == firstEpoch && len(l.before()) == 0)
		}
	}
	return false
}

// firstEpoch is the epoch that a new group's first record has on 4.4.0; a
// group on which that is the second has a member from before it.
const firstEpoch = 2

// before finds the members that were so before the oldest change: those whose
// first record is none of a join. A join writes key 5, and a key 8 with the
// previous epoch 0.
func (l *consumerLog) before() []string {
	seen := map[string]bool{}   // a first record was judged
	joined := map[string]bool{} // its first record is a key 5, and no key 8 came yet
	var out []string

	for _, c := range l.changes {
		if c.member == "" || seen[c.member] {
			continue
		}

		switch {
		case c.key == keyMember && !c.gone:
			joined[c.member] = true
			continue
		case joined[c.member] && c.gone, c.now != nil && c.now.previous == 0:
			// It came and went, or has just come.
		default:
			out = append(out, c.member)
		}

		seen[c.member] = true
	}

	slices.Sort(out)
	return out
}

// unknownLost says that a member was lost after a moment whose key 5 was not
// read: its client and its timeouts are not known.
func (l *consumerLog) unknownLost(after time.Time) int {
	lost := map[string]bool{}
	for _, c := range l.changes {
		if _, known := l.members[c.member]; c.isDeparture() && !known && c.at.After(after) {
			lost[c.member] = true
		}
	}
	return len(lost)
}

// roll is the membership while the changes are played.
type roll struct {
	epoch   int32
	members map[string]*presence
	deleted bool
}

// presence is one member of the roll.
type presence struct {
	at  time.Time
	now *currentData
	// partitions and revoking are shared by the records for as long as it holds the same; nil until one needs them.
	partitions, revoking []diagnose.TopicPartition
}

// point is a moment after which the membership differs from before.
type point struct {
	// upTo is the number of changes played.
	upTo    int
	members int
	at      time.Time
	// who are the members that came or went. An empty id is the group itself.
	who []string
}

func (p point) changesMembers() bool { return len(p.who) > 0 }

// records plays the log and returns the membership after each change, from the baseline of a moment on. It reports
// whether the oldest were left out for lack of room.
func (l *consumerLog) records(names map[[16]byte]string, from time.Time) (out []loggedRecord, isCut bool) {
	l.sort()
	if len(l.changes) == 0 {
		return nil, false
	}

	points := l.points()
	chosen, isCut := choosePoints(points, from)
	r := l.start()

	beginsWithLog := l.floor == 0 && chosen[0].upTo == points[0].upTo
	if beginsWithLog && points[0].changesMembers() && len(r.members) > 0 {
		out = append(out, l.beforeFirst(r, names))
	}

	played := 0
	for _, p := range chosen {
		for ; played < p.upTo; played++ {
			r.play(l.changes[played])
		}

		if last := l.changes[p.upTo-1]; last.offset >= l.floor {
			out = append(out, loggedRecord{last.offset, r.record(last.at, l.members, names)})
		}
	}

	return out, isCut
}

// beforeFirst is the membership just before the oldest change, as far as the
// later ones show it.
func (l *consumerLog) beforeFirst(r *roll, names map[[16]byte]string) loggedRecord {
	first := l.changes[0]
	for _, c := range l.changes {
		if c.key == keyGroupEpoch && !c.gone {
			r.epoch = max(0, c.epoch-1)
			break
		}
	}

	return loggedRecord{first.offset - 1, r.record(first.at.Add(-time.Millisecond), l.members, names)}
}

func (l *consumerLog) start() *roll {
	r := &roll{members: map[string]*presence{}}
	for _, id := range l.before() {
		r.members[id] = &presence{}
	}
	return r
}

// points finds the moments at which the roll changes. There is always one.
func (l *consumerLog) points() []point {
	r := l.start()
	var out []point
	for i := 0; i < len(l.changes); {
		p := point{at: l.changes[i].at}
		moved := false
		for ; i < len(l.changes) && l.changes[i].at.Equal(p.at); i++ {
			who, what := r.play(l.changes[i])
			if who {
				p.who = append(p.who, l.changes[i].member)
			}
			moved = moved || what
		}

		if p.changesMembers() || moved || len(out) == 0 {
			p.upTo = i
			p.members = len(r.members)
			out = append(out, p)
		}
	}

	return out
}

// play takes one change and says whether it changed who is a member, and what
// a member holds.
func (r *roll) play(c change) (who, what bool) {
	switch {
	case c.key == keyGroupEpoch:
		was := r.deleted
		r.epoch = c.epoch
		r.deleted = c.gone
		return r.deleted != was, false
	case c.isDeparture():
		_, who = r.members[c.member]
		delete(r.members, c.member)
		return who, false
	case c.gone: // the tombstone of key 5 follows
		return false, false
	case c.key == keyMember:
		if r.members[c.member] == nil {
			r.members[c.member] = &presence{}
			who = true
		}
		return who, false
	}

	m := r.members[c.member]
	if m == nil { // its key 5 was not read
		m = &presence{}
		r.members[c.member] = m
		who = true
	}

	if m.now != nil && m.now.same(c.now) {
		return who, false
	}

	if m.now != nil && !m.now.holdsSame(c.now) {
		m.partitions = nil
	}

	m.at = c.at
	m.now = c.now

	return who, true
}

// same compares what rules read.
func (d *currentData) same(o *currentData) bool { return d.epoch == o.epoch && d.holdsSame(o) }

// renews reports whether it only takes an earlier assignment into a later epoch.
func (d *currentData) renews(earlier *currentData) bool {
	return earlier.epoch > 0 && d.epoch >= earlier.epoch && d.holdsSame(earlier)
}

func (d *currentData) holdsSame(o *currentData) bool {
	equal := func(a, b heldTopic) bool { return a.topic == b.topic && slices.Equal(a.partitions, b.partitions) }
	return d.state == o.state && slices.EqualFunc(d.assigned, o.assigned, equal) && slices.EqualFunc(d.pending, o.pending, equal)
}

// record writes the roll down.
func (r *roll) record(at time.Time, known map[string]knownMember, names map[[16]byte]string) diagnose.GroupRecord {
	out := diagnose.GroupRecord{At: at, Protocol: "consumer", Generation: r.epoch, Tombstone: r.deleted}
	out.Members = slices.Grow(out.Members, len(r.members))

	for _, id := range slices.Sorted(maps.Keys(r.members)) {
		out.Members = append(out.Members, r.members[id].member(id, known[id].memberData, names))
	}

	return out
}

func (p *presence) member(id string, who *memberData, names map[[16]byte]string) diagnose.RecordMember {
	out := diagnose.RecordMember{ID: id}
	if who != nil {
		out.InstanceID = who.instance
		out.ClientID = who.client
		out.Host = who.host
		out.RebalanceTimeoutMS = who.rebalanceMS

		if who.classic != nil {
			out.SessionTimeoutMS = who.classic.sessionMS
		}
	}

	if p.now == nil {
		return out
	}

	if p.partitions == nil {
		p.revoking = named(p.now.pending, names)
		p.partitions = append(named(p.now.assigned, names), p.revoking...)
		sortPartitions(p.partitions)
	}

	out.Epoch, out.State, out.StateAt = p.now.epoch, stateName(p.now.state), p.at
	out.Revoking = p.revoking
	out.Partitions = p.partitions

	return out
}

// stateName is empty for a state of the future.
func stateName(s int8) string {
	switch s {
	case 0:
		return diagnose.MemberStable
	case 1:
		return diagnose.MemberUnrevoked
	case 2:
		return diagnose.MemberUnreleased
	default:
		return ""
	}
}

func named(held []heldTopic, names map[[16]byte]string) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	for _, t := range held {
		name, ok := names[t.topic]
		if !ok {
			name = idText(t.topic)
		}

		out = slices.Grow(out, len(t.partitions))
		for _, p := range t.partitions {
			out = append(out, diagnose.TopicPartition{Topic: name, Partition: p})
		}
	}

	sortPartitions(out)
	return out
}

func sortPartitions(ps []diagnose.TopicPartition) {
	sort.Slice(ps, func(i, j int) bool {
		if ps[i].Topic != ps[j].Topic {
			return ps[i].Topic < ps[j].Topic
		}
		return ps[i].Partition < ps[j].Partition
	})
}
