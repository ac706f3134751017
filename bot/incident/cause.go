package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Which findings are one trouble. Joining, splitting and headlines all follow from this file.

func isGroup(subject string) bool { return subjects.Parse(subject).Kind == subjects.Group }

func isOfGroup(f diagnose.Finding) bool { return isGroup(f.Subject) }

func familyOf(c diagnose.Class) diagnose.Family {
	e, _ := diagnose.Lookup(c)
	return e.Family
}

// isRestart reports whether a finding is what any restart of a broker brings.
func isRestart(f diagnose.Finding) bool {
	away := f.Class == diagnose.BrokerDown || f.Class == diagnose.UnderReplicated || f.Class == diagnose.NoCoordinator
	return f.Class == diagnose.RestartBurst || away && f.Urgency == diagnose.CanWait
}

// isOfCache reports whether a class says that the fetch session cache is too small. The fix takes a restart.
func isOfCache(c diagnose.Class) bool {
	return familyOf(c) == diagnose.FamilySustainedThrash || c == diagnose.CacheNearLimit
}

// isOutage reports whether a finding is a fault or a restart of brokers.
func isOutage(f diagnose.Finding) bool {
	return !isOfGroup(f) && (familyOf(f.Class) == diagnose.FamilyBasics || f.Class == diagnose.RestartBurst)
}

// isSymptom reports whether a class says how a group suffers rather than why.
func isSymptom(c diagnose.Class) bool {
	return !c.Decides() || slices.Contains([]diagnose.Class{
		diagnose.SlowBatch, diagnose.GroupWithoutMembers, diagnose.LagStableGroup, diagnose.HotPartition, diagnose.RebalanceStorm, diagnose.RollingDeploy,
	}, c)
}

// isStop reports whether a class is a phase of consumers that hang or die: a hang ends in an
// eviction, and that in an empty group.
func isStop(c diagnose.Class) bool {
	return c == diagnose.Undecided || c == diagnose.SlowBatch || c == diagnose.GroupWithoutMembers || familyOf(c) == diagnose.FamilyEvictionTrigger
}

// isHang reports whether a class is a phase of consumers that stay members and commit nothing: a
// slow batch is a stuck partition once it outlasts max.poll.interval.ms.
func isHang(c diagnose.Class) bool {
	return c == diagnose.Undecided || c == diagnose.SlowBatch || c == diagnose.StuckPartition
}

// isSameEviction reports whether a later finding names the eviction that the earlier one led to. Any other eviction
// may come from the restart that ended the outage.
func isSameEviction(was, now diagnose.Class) bool {
	return was == now || was == diagnose.SlowBatch && (now == diagnose.PollInterval || now == diagnose.PollIntervalStatic)
}

// isSameTrouble reports whether two findings can be one fault, seen at different times.
func isSameTrouble(a, b diagnose.Finding) bool {
	switch {
	case isOfGroup(a) != isOfGroup(b):
		return false
	case isOfGroup(a):
		return a.Class == b.Class || isStop(a.Class) && isStop(b.Class) || isHang(a.Class) && isHang(b.Class)
	}
	return a.Class == b.Class || isOfCache(a.Class) && isOfCache(b.Class) || isOutage(a) && isOutage(b)
}

// together is how far apart groups may stop and still have one origin.
const together = 90 * time.Second

// stoppedWith reports whether two groups stopped at the same time and in the same way, and
// neither for a cause of its own.
func (s Standing) stoppedWith(o Standing) bool {
	if s.Course.Stopped.IsZero() || !o.HasStopped() || s.Course.Stopped.Sub(o.Sign.Since).Abs() > together || s.differsInEvictions(o) {
		return false
	}
	if !s.lacksOwnCause() || !o.lacksOwnCause() {
		return s.Class == o.Class && s.Sign.Partition.Topic == o.Sign.Partition.Topic
	}
	evicted, otherEvicted := !s.Evicted.Before(s.Course.Stopped.Add(-together)), !o.Evicted.Before(o.Sign.Since.Add(-together))
	return s.Sign.Kind == o.Sign.Kind && evicted == otherEvicted
}

// lacksOwnCause reports whether something outside the group could have stopped it like this.
func (s Standing) lacksOwnCause() bool {
	return isStop(s.Class) || s.Class == diagnose.StuckPartition && s.Whole
}

// putShownCauseFirst puts first the finding that carries on what the card shows. A diagnosis of brokers
// finds all that is wrong there, and the worst of it may be another incident's.
func (s State) putShownCauseFirst(d diagnose.Diagnosis) diagnose.Diagnosis {
	if s.Diagnosis == nil || s.Lead.Kind == SubjectGroup {
		return d
	}
	was, f := s.Diagnosis.Primary(), d.Primary()
	supersedesRestart := isRestart(was) && !isOfGroup(f) && !f.Unrelated && f.Class.Decides()
	if !was.Class.Decides() || supersedesRestart {
		return d
	}
	i := slices.IndexFunc(d.Findings, func(x diagnose.Finding) bool { return isSameTrouble(was, x) && !x.Aside })
	if i > 0 {
		d.Findings = slices.Concat(d.Findings[i:i+1], d.Findings[:i], d.Findings[i+1:])
		d.Findings[0].Unrelated = false
	}
	return d
}

// isIndependent reports whether a diagnosis leads with something that neither confirms,
// sharpens nor contradicts what the card shows.
func (s State) isIndependent(f diagnose.Finding) bool {
	was := s.Diagnosis.Primary()
	switch {
	case s.Lead.Kind == SubjectGroup && isOfGroup(f) && f.Subject != s.Lead.String():
		return true
	case !was.Class.Decides():
		return isOfGroup(f) && !s.About(Subject{SubjectGroup, subjects.Parse(f.Subject).Name}) && s.Ailed()
	case isOfGroup(f) && s.Lead.Kind != SubjectGroup && !isOfGroup(was):
		return true
	case !f.Class.Decides(), isSameTrouble(was, f):
		return false
	case isOfCache(was.Class) && isRestart(f):
		return true
	case s.Lead.Kind == SubjectGroup && !s.hasRecovered(): // one group's trouble, until it ends
		return false
	}
	_, _, rolling := s.RollingRestart()
	followsUp := s.isOver() && !s.Ailed() // only to confirm or contradict a provisional verdict
	return was.Confidence != diagnose.Provisional || rolling || s.hasRecovered() && !followsUp
}

// clearCause returns the standing of the card's cause after a diagnosis that no longer finds it: well if that
// diagnosis could have seen it, else unknown.
func (s State) clearCause(d diagnose.Diagnosis, x Standing) Standing {
	was := s.Diagnosis.Primary().Class
	blind := slices.ContainsFunc(d.BlindSpots, func(b diagnose.BlindSpot) bool { return slices.Contains(b.LeavesOpen, was) })
	switch {
	case x.State == "":
	case isOfCache(was) && len(x.Traits.Offline) > 0:
		x.State, x.Pending = diagnose.HealthUnknown, true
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
	t := s.LeadStanding().Traits
	ok = s.Diagnosis != nil && isRestart(s.Diagnosis.Primary()) && len(s.Restarted)+len(t.Offline) > 1
	return len(s.Restarted), t.Brokers, ok
}

// countRestarts keeps the brokers that are back, also once their start is long ago.
func (m *move) countRestarts(t Traits) {
	all := slices.DeleteFunc(slices.Concat(m.s.Restarted, t.Restarted), func(id int32) bool { return slices.Contains(t.Offline, id) })
	slices.Sort(all)
	all = slices.Compact(all)
	m.reworded = m.reworded || len(all) != len(m.s.Restarted)
	m.s.Restarted = all
}
