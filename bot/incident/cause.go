package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Which findings are one trouble. Joining, splitting and headlines all follow from this file.

func isGroup(subject string) bool { return subjects.Parse(subject).Kind == subjects.Group }

func isOfGroup(f diagnose.Finding) bool { return isGroup(f.Subject) }

// isOtherGroupThan reports whether it is a group, and a finding is about another.
func (s Subject) isOtherGroupThan(f diagnose.Finding) bool {
	return s.isGroup() && isOfGroup(f) && groupOf(f) != s
}

// isOfUnknownGroup reports whether a finding is about a group that the incident isn't.
func (s *State) isOfUnknownGroup(f diagnose.Finding) bool {
	return isOfGroup(f) && !s.About(groupOf(f))
}

func familyOf(c diagnose.Class) diagnose.Family {
	e, _ := diagnose.Lookup(c)
	return e.Family
}

// isRestart reports whether a finding is what any restart of a broker brings.
func isRestart(f diagnose.Finding) bool {
	return f.Class == diagnose.RestartBurst || (f.Class.Is(diagnose.BrokerAway) && f.Urgency == diagnose.CanWait)
}

func isRestartOrFullCache(f diagnose.Finding) bool {
	return isRestart(f) || f.Class.Is(diagnose.FullCache)
}

// isOutage reports whether a finding is a fault or a restart of brokers.
func isOutage(f diagnose.Finding) bool {
	return !isOfGroup(f) && (familyOf(f.Class) == diagnose.FamilyBasics || f.Class == diagnose.RestartBurst)
}

// areBoth reports whether two classes have a nature in common.
func areBoth(a, b diagnose.Class, n diagnose.Nature) bool { return a.Is(n) && b.Is(n) }

// isSameTrouble reports whether two findings can be one fault, seen at different times.
func isSameTrouble(a, b diagnose.Finding) bool {
	switch {
	case isOfGroup(a) != isOfGroup(b):
		return false
	case a.Class == b.Class:
		return true
	case isOfGroup(a):
		return areBoth(a.Class, b.Class, diagnose.StopsGroup) || areBoth(a.Class, b.Class, diagnose.Hangs)
	}

	return areBoth(a.Class, b.Class, diagnose.FullCache) || (isOutage(a) && isOutage(b))
}

// togetherWithin is how far apart groups may stop and still have one origin.
const togetherWithin = 90 * time.Second

// stoppedWith reports whether two groups stopped at the same time, in the same way and after the same change, and
// neither for a cause of its own.
func (s Standing) stoppedWith(o Standing) bool {
	if s.Course.Stopped.IsZero() || !o.HasStopped() || s.Course.Stopped.Sub(o.Sign.Since).Abs() > togetherWithin || s.differsInEvictions(o) || s.origin() != o.origin() {
		return false
	}
	if !s.lacksOwnCause() || !o.lacksOwnCause() {
		return s.Class == o.Class && s.Sign.Partition.Topic == o.Sign.Partition.Topic
	}

	evicted := !s.Evicted.Before(s.Course.Stopped.Add(-togetherWithin))
	otherEvicted := !o.Evicted.Before(o.Sign.Since.Add(-togetherWithin))

	return s.Sign.Kind == o.Sign.Kind && evicted == otherEvicted
}

// origin is what groups must agree in to have stopped alike. A reader that never joins stops otherwise than a member
// does, and a standby has no consumer that could have stopped.
type origin struct {
	after               uint32
	neverJoins, standby bool
}

func (s Standing) origin() origin {
	kind := readers.Of(s.Traits.Reader)
	return origin{s.After, kind.NeverJoins, kind.Standby}
}

// lacksOwnCause reports whether something outside the group could have stopped it like this.
func (s Standing) lacksOwnCause() bool {
	return s.Class.Is(diagnose.StopsGroup) || (s.Class == diagnose.StuckPartition && s.Whole)
}

// hasClusterCause reports whether the card is about brokers or topics, and has found a cause there.
func (s *State) hasClusterCause() bool { return !s.Lead.isGroup() && s.hasCause() }

// putShownCauseFirst puts first the finding that carries on what the card shows. A diagnosis of brokers
// finds all that is wrong there, and the worst of it may be another incident's.
func (s *State) putShownCauseFirst(d diagnose.Diagnosis) diagnose.Diagnosis {
	if i := s.findContinuation(d); i > 0 {
		d = withFirst(d, i)
		d.Findings[0].Unrelated = false
	}
	return d
}

// findContinuation returns the index of the finding that carries on a card of brokers or topics, -1 without one.
func (s *State) findContinuation(d diagnose.Diagnosis) int {
	if !s.hasClusterCause() {
		return -1
	}

	was := s.cause()
	if i := s.findFullCache(d); i >= 0 && was.Class.Is(diagnose.FullCache) {
		return i
	}

	if i := slices.IndexFunc(d.Findings, s.outgrowsRestart); i >= 0 && !d.Primary().Urgency.Exceeds(diagnose.CanWait) {
		return i
	}

	f := d.Primary()
	if isRestart(was) && !isOfGroup(f) && !f.Unrelated && f.Class.Decides() && !f.IsOver() {
		return 0 // it supersedes the restart
	}

	return slices.IndexFunc(d.Findings, func(x diagnose.Finding) bool { return isSameTrouble(was, x) && !x.Aside })
}

// isIndependent reports whether a diagnosis leads with something that neither confirms,
// sharpens nor contradicts what the card shows.
func (s *State) isIndependent(f diagnose.Finding) bool {
	was := s.cause()
	switch {
	case s.Lead.isOtherGroupThan(f):
		return true
	case !was.Class.Decides():
		return s.isOfUnknownGroup(f) && s.Ailed()
	case s.Lead.isGroup() && !s.hasRecovered(): // one group's trouble, until it ends
		return false
	case isOfGroup(f) && !s.Lead.isGroup() && f.Subject != was.Subject, was.Class.Is(diagnose.FullCache) && isRestart(f):
		return true
	case !f.Class.Decides(), isSameTrouble(was, f), s.outgrowsRestart(f):
		return false
	}

	_, _, rolling := s.RollingRestart()
	followsUp := s.isOver() && !s.Ailed() // only to confirm or contradict a provisional verdict

	return was.Confidence != diagnose.Provisional || rolling || (s.hasRecovered() && !followsUp)
}

// clearCause returns the standing of the card's cause after a diagnosis that no longer finds it: well if that
// diagnosis could have seen it, else unknown.
func (s *State) clearCause(d diagnose.Diagnosis, x Standing) Standing {
	was := s.cause().Class
	blind := slices.ContainsFunc(d.BlindSpots, func(b diagnose.BlindSpot) bool { return slices.Contains(b.LeavesOpen, was) })
	switch {
	case x.State == "":
	case blind, d.Primary().Class == diagnose.KafkaUnreachable:
		x.State = diagnose.HealthUnknown
	case x.State == diagnose.Unwell:
		x.State = diagnose.Well
	}

	return x
}

// RollingRestart counts the brokers that are back and all of them, where the card shows a
// restart and more than one broker has had one.
func (s State) RollingRestart() (back, all int, ok bool) {
	return len(s.Restarted), s.LeadStanding().Traits.Brokers, s.countRolled() > 1
}

// countRolled counts the brokers that are back or away, where the card shows a restart.
func (s *State) countRolled() int {
	if !isRestart(s.cause()) {
		return 0
	}
	return len(s.Restarted) + len(s.LeadStanding().Traits.Offline)
}

// countRestarts keeps the brokers that are back, also once their start is long ago.
func (m *move) countRestarts(t Traits) {
	all := slices.DeleteFunc(slices.Concat(m.state.Restarted, t.Restarted), func(id int32) bool { return slices.Contains(t.Offline, id) })
	slices.Sort(all)
	all = slices.Compact(all)
	m.requestEditIf(len(all) != len(m.state.Restarted))
	m.state.Restarted = all
}
