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

// isOtherGroupThan reports whether the subject is a group, and a finding is about another group.
func (s Subject) isOtherGroupThan(f diagnose.Finding) bool {
	return s.isGroup() && isOfGroup(f) && groupOf(f) != s
}

// isOfUnknownGroup reports whether a finding is about a group that is not among the incident's subjects.
func (s *State) isOfUnknownGroup(f diagnose.Finding) bool {
	return isOfGroup(f) && !s.About(groupOf(f))
}

func familyOf(c diagnose.Class) diagnose.Family {
	e, _ := diagnose.Lookup(c)
	return e.Family
}

// isRestart reports whether a finding is only what every restart of a broker brings.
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

// areBoth reports whether two classes both have a nature.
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

// stoppedWith reports whether two groups stopped at the same time, in the same way and after the same change. If either
// has a cause of its own, both must have that class, and on the same topic.
func (s Standing) stoppedWith(other Standing) bool {
	switch {
	case s.Course.Stopped.IsZero(), !other.HasStopped():
		return false
	case s.Course.Stopped.Sub(other.Sign.Since).Abs() > togetherWithin:
		return false
	case s.differsInEvictions(other), s.origin() != other.origin():
		return false
	case !s.lacksOwnCause(), !other.lacksOwnCause():
		return s.Class == other.Class && s.Sign.Partition.Topic == other.Sign.Partition.Topic
	}

	evicted := !s.Evicted.Before(s.Course.Stopped.Add(-togetherWithin))
	otherEvicted := !other.Evicted.Before(other.Sign.Since.Add(-togetherWithin))

	return s.Sign.Kind == other.Sign.Kind && evicted == otherEvicted
}

// origin is what groups must have in common to have stopped alike. A reader that never joins its group stops in
// another way than a member does, and a standby has no consumer that could have stopped.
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

// putShownCauseFirst lets the finding lead that continues what the card shows. A diagnosis of brokers finds all that is
// wrong there, and the worst of it may belong to another incident.
func (s *State) putShownCauseFirst(diagnosis diagnose.Diagnosis) diagnose.Diagnosis {
	if i := s.findContinuation(diagnosis); i > 0 {
		diagnosis = withFirst(diagnosis, i)
		diagnosis.Findings[0].Unrelated = false
	}
	return diagnosis
}

// findContinuation returns the index of the finding that continues a card of brokers or topics, or -1 without one.
func (s *State) findContinuation(diagnosis diagnose.Diagnosis) int {
	if !s.hasClusterCause() {
		return -1
	}

	cause := s.cause()
	lead := diagnosis.Primary()

	if i := s.findFullCache(diagnosis); i >= 0 && cause.Class.Is(diagnose.FullCache) {
		return i
	}
	if i := slices.IndexFunc(diagnosis.Findings, s.outgrowsRestart); i >= 0 && !lead.Urgency.Exceeds(diagnose.CanWait) {
		return i
	}

	same := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return isSameTrouble(cause, f) && !f.Aside
	})

	// A current cause supersedes what is harmless: a restart, or what is left of trouble that has recovered. The card
	// would otherwise stay green, and keep the alerts that this cause explains.
	isCurrentCause := !isOfGroup(lead) && !lead.Unrelated && lead.Class.Decides() && !lead.IsOver()
	isOnlyRemains := same >= 0 && s.hasRecovered() && !namesTrouble(diagnosis.Findings[same])
	isSuperseded := isRestart(cause) || (isOnlyRemains && namesTrouble(lead))
	if isCurrentCause && isSuperseded {
		return 0
	}

	return same
}

// isIndependent reports whether a leading finding neither confirms, sharpens nor contradicts what the card shows.
func (s *State) isIndependent(finding diagnose.Finding) bool {
	cause := s.cause()

	switch {
	case s.Lead.isOtherGroupThan(finding):
		return true
	case !cause.Class.Decides():
		return s.isOfUnknownGroup(finding) && s.Ailed()
	case s.Lead.isGroup() && !s.hasRecovered(): // a group has only one trouble until it recovers
		return false
	case isOfGroup(finding) && !s.Lead.isGroup() && finding.Subject != cause.Subject:
		return true
	case cause.Class.Is(diagnose.FullCache) && isRestart(finding):
		return true
	case !finding.Class.Decides(), isSameTrouble(cause, finding), s.outgrowsRestart(finding):
		return false
	}

	_, _, isRolling := s.RollingRestart()
	isFollowUp := s.isOver() && !s.Ailed() // this check only confirms or contradicts a provisional verdict

	return cause.Confidence != diagnose.Provisional || isRolling || (s.hasRecovered() && !isFollowUp)
}

// clearCause corrects a standing after a diagnosis that no longer finds the card's cause. It is well if that diagnosis
// could have seen the cause, and unknown otherwise.
func (s *State) clearCause(diagnosis diagnose.Diagnosis, standing Standing) Standing {
	class := s.cause().Class
	isBlind := slices.ContainsFunc(diagnosis.BlindSpots, func(spot diagnose.BlindSpot) bool {
		return slices.Contains(spot.LeavesOpen, class)
	})

	switch {
	case standing.State == "": // the diagnosis measures no health
	case isBlind, diagnosis.Primary().Class == diagnose.KafkaUnreachable:
		standing.State = diagnose.HealthUnknown
	case standing.State == diagnose.Unwell:
		standing.State = diagnose.Well
	}

	return standing
}

// RollingRestart returns how many brokers are back from a restart, and how many the cluster has. ok says that the card
// shows a restart, and that more than one broker has had one.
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

// countRestarts updates the brokers that are back from a restart. They stay listed when their start is no longer
// recent.
func (m *move) countRestarts(traits Traits) {
	isOffline := func(id int32) bool { return slices.Contains(traits.Offline, id) }

	restarted := slices.Concat(m.state.Restarted, traits.Restarted)
	restarted = slices.DeleteFunc(restarted, isOffline)
	slices.Sort(restarted)
	restarted = slices.Compact(restarted)

	m.requestEditIf(len(restarted) != len(m.state.Restarted))
	m.state.Restarted = restarted
}
