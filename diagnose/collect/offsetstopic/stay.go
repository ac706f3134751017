package offsetstopic

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// stayBytes bounds what is read of the offsets topic to find the last member
// of a group that was not asked about.
const stayBytes = 4 << 20

// Stay is the last time that a group had somebody. Zero values are unknown.
type Stay struct {
	Joined, Left, Commit time.Time
	EmptyBefore          time.Duration
	MostMembers          int
	Client, Host         string
}

// presence is who was in a group from a moment on.
type presence struct {
	at      time.Time
	members []person
	// first says that nobody was there before.
	first bool
}

type person struct{ id, client, host string }

// FindLastStay reads the group's log backwards until it shows when the last members came.
// asked says that the question is about this group.
func (r *Reader) FindLastStay(ctx context.Context, u diagnose.UnreadGroup, asked bool) (s Stay) {
	partition, _, found := cluster.FindOffsetsPartition(r.topo, u.Group)
	if !found {
		return s
	}

	readWindow := windowFrom(r.sp.To)
	if asked && r.recallSighting != nil { // its history reads the same tail
		readWindow = func(ctx context.Context, c *cursor) error { return c.readWindowOf(ctx, []string{u.Group}) }
	}

	if !asked { // the server asks this every few minutes: catching up on a shared tail would evade its rate cap
		r = &Reader{topic: r.topic, topo: r.topo, tails: &Tails{}, sp: r.sp, past: r.past, now: r.now,
			commitsOf: []string{u.Group}, maxBytes: min(stayBytes, r.bytesLeft()), counter: r.counter}
	}

	needed := func(c *cursor) bool {
		s := c.findStay(u.Group)
		// The joins before an adopted record were compacted away.
		mayFindJoin := !c.d.HasAdopted(u.Group) && !c.d.IsCut(u.Group, time.Time{})

		return s.Joined.IsZero() && mayFindJoin && (!u.Assigns || s.Commit.IsZero())
	}

	// What came before an error counts; the rest stays unknown.
	r.read(ctx, map[int32][]string{partition: {u.Group}}, readWindow, needed, func(c *cursor, _ error) {
		s = c.findStay(u.Group)
	})

	return s
}

func (c *cursor) findStay(group string) Stay {
	var ps []presence
	for _, r := range c.d.Membership(group, time.Time{}) {
		p := presence{at: r.At, first: r.Generation <= 1}
		for _, m := range r.Members {
			p.members = append(p.members, person{m.ID, m.ClientID, m.Host})
		}
		ps = append(ps, p)
	}

	s := lastStayOf(ps)
	s.Commit = c.d.LastCommit(group)

	return s
}

// FindStay finds who left last, in snapshots from the oldest on.
func FindStay(snapshots []diagnose.GroupSnapshot) Stay {
	var ps []presence
	for _, s := range snapshots {
		p := presence{at: s.At}
		for _, m := range s.Members {
			p.members = append(p.members, person{m.ID, m.ClientID, m.Host})
		}
		ps = append(ps, p)
	}

	return lastStayOf(ps)
}

// lastStayOf finds who left last, in presences from the oldest on.
func lastStayOf(ps []presence) Stay {
	i := len(ps) - 1
	for i >= 0 && len(ps[i].members) == 0 {
		i--
	}

	var s Stay
	if i+1 < len(ps) && (i >= 0 || ps[0].first) {
		s.Left = ps[i+1].at
	}

	if i < 0 || s.Left.IsZero() {
		return s
	}

	who := ps[i].members[0]
	s.Client = who.client
	s.Host = who.host

	for ; i >= 0 && len(ps[i].members) > 0; i-- {
		s.MostMembers = max(s.MostMembers, len(ps[i].members))

		if i > 0 || ps[i].first {
			s.Joined = ps[i].at
		} else {
			s.Joined = time.Time{} // somebody was there before the memory begins
		}
	}

	for ; i >= 0 && len(ps[i].members) == 0; i-- {
		s.EmptyBefore = s.Joined.Sub(ps[i].at)
	}

	return s
}
