package progress

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Where only some of a group's partitions suffer, what they share that the others don't leads towards the cause.

// trait is what partitions may share. It is the value of the fact "shared".
type trait string

const (
	sharesTopic   trait = "topic"
	sharesMember  trait = "member"
	sharesHost    trait = "host"
	sharesClient  trait = "client"
	sharesLeader  trait = "leader"
	sharesNothing trait = "nothing"
	// sharesWrites says that each gets more records than its consumer reads in all, and more than its siblings.
	sharesWrites trait = "writes"
)

// faster is by how much one pace must exceed another to differ from it.
const faster = 1.25

// siblings are a group's partitions that suffer, worst first, and those that keep up.
type siblings struct {
	*table
	suffering, fine []row
}

// CompareSiblings adds to a finding about a group's lag or stall which partitions suffer, and what sets them apart.
// It leaves the finding alone unless one is behind and another keeps up.
func CompareSiblings(f *facts.Facts, c *diagnose.Finding) {
	g := f.SubjectGroup(c.Subject)
	sign, _ := c.Fact("sign")
	kind := diagnose.SignKind(sign.Text)
	isSlow := c.Class == diagnose.LagStableGroup || (c.Class == diagnose.Undecided && kind == diagnose.SignBehind)
	isStopped := c.Class.Is(diagnose.Hangs) && (c.Class.Decides() || kind == diagnose.SignStalled || kind == diagnose.SignUnread)

	if g == nil || !g.Progress.Usable() || (!isSlow && !isStopped) {
		return
	}

	t := newTable(f, g)
	if t == nil || t.waits {
		return
	}

	s := siblings{table: t, fine: t.filterRows(func(r row) bool { return r.measured.KeepsUp() && r.stands.IsZero() })}
	if isSlow {
		s.suffering = t.filterRows(func(r row) bool { return r.measured.IsBehind() })
		slices.SortStableFunc(s.suffering, func(a, b row) int { return cmp.Compare(b.waiting, a.waiting) })
	} else {
		s.suffering = sortByStall(t.filterRows(func(r row) bool {
			return !r.stands.IsZero() && (!c.Class.Decides() || c.Scope.MayBeCut() || slices.Contains(c.Scope.Partitions, r.TopicPartition))
		}))
	}

	switch {
	case len(s.suffering) == 0, len(s.fine) == 0:
	case isStopped:
		s.tellStopped(c)
	case s.haveRoom():
		s.tellSlow(c, s.findShared())
	case s.outgrowTheirConsumers():
		s.tellSlow(c, sharesWrites)
	}
}

// haveRoom reports whether the group is seen to do better with like records than where it lags. A consumer at its
// limit keeps up on its quiet partitions too, and one with more partitions than the others falls behind first.
func (s siblings) haveRoom() bool {
	return !slices.ContainsFunc(s.suffering, func(r row) bool {
		return !r.rated || !slices.ContainsFunc(s.fine, func(x row) bool {
			if x.Owner == r.Owner {
				return x.Topic == r.Topic && x.out > faster*r.out
			}
			return x.Topic == r.Topic && s.sumReads(x.Owner) > faster*s.sumReads(r.Owner)
		})
	})
}

// outgrowTheirConsumers reports whether none of the lagging partitions would keep up with a consumer of its own.
func (s siblings) outgrowTheirConsumers() bool {
	return !slices.ContainsFunc(s.suffering, func(r row) bool {
		getsAsMany := func(x row) bool { return x.Topic != r.Topic || faster*x.in > r.in }
		return !r.rated || r.Owner == "" || r.in <= s.sumReads(r.Owner) || slices.ContainsFunc(s.fine, getsAsMany)
	})
}

// sumReads is the records a minute that a member reads in all its partitions.
func (t *table) sumReads(owner string) (reads float64) {
	for _, r := range t.rowsOf[owner] {
		reads += r.measured.Scale(r.out)
	}
	return reads
}

// readTrait returns a partition's value of a trait, "" where that is unknown.
func (s siblings) readTrait(r row, of trait) string {
	switch {
	case of == sharesTopic:
		return r.Topic
	case of == sharesMember:
		return r.Owner
	case of == sharesHost:
		return hostOf(s.findMember(r.Owner))
	case of == sharesClient:
		return s.findMember(r.Owner).ClientID
	case of == sharesLeader && r.Leader >= 0:
		return strconv.Itoa(int(r.Leader))
	}

	return ""
}

// areSetApartBy reports whether all suffering partitions have one value of a trait, and none that keeps up has it.
func (s siblings) areSetApartBy(of trait) bool {
	value := s.readTrait(s.suffering[0], of)
	has := func(r row) bool { return s.readTrait(r, of) == value }
	return value != "" && !slices.ContainsFunc(s.fine, has) && !slices.ContainsFunc(s.suffering, func(r row) bool { return !has(r) })
}

// findShared returns the narrowest trait that sets the suffering partitions apart. Assignors and brokers both deal
// partitions out in turn, so one consumer's may well have one leader. A single partition shares its leader with nothing.
func (s siblings) findShared() trait {
	for _, of := range []trait{sharesMember, sharesHost, sharesClient, sharesTopic, sharesLeader} {
		if s.areSetApartBy(of) && (of != sharesLeader || len(s.suffering) > 1) {
			return of
		}
	}
	return sharesNothing
}
