package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
)

// What a finding is about, and which groups have stopped for one cause.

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

func isRestartOrFullCache(f diagnose.Finding) bool {
	return isRestart(f) || f.Class.Is(diagnose.FullCache)
}

// isOutage reports whether a finding is a fault or a restart of brokers.
func isOutage(f diagnose.Finding) bool {
	return !isOfGroup(f) && (familyOf(f.Class) == diagnose.FamilyBasics || f.Class == diagnose.RestartBurst)
}

// areBoth reports whether two classes both have a nature.
func areBoth(a, b diagnose.Class, n diagnose.Nature) bool { return a.Is(n) && b.Is(n) }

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

func groupOf(f diagnose.Finding) Subject {
	return Subject{SubjectGroup, subjects.Parse(f.Subject).Name}
}

// namesTrouble reports whether a finding has a cause that isn't measured to be harmless.
func namesTrouble(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Urgency != diagnose.NothingToDo
}
