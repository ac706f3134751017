package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// This file has small tests of what a finding is about, and decides whether two consumer groups have stopped for the
// same reason.

func isGroup(subject string) bool {
	return diagnose.ParseSubject(subject).Kind == diagnose.SubjectGroup
}

func isOfGroup(f diagnose.Finding) bool { return isGroup(f.Subject) }

// isOtherGroupThan reports whether s names one consumer group and the finding is about a different consumer group. It
// is false if either is about something else, such as a broker.
func (s Subject) isOtherGroupThan(f diagnose.Finding) bool {
	return s.isGroup() && isOfGroup(f) && groupOf(f) != s
}

// isOfUnknownGroup reports whether a finding is about a consumer group that this incident doesn't deal with so far.
// Such a finding is different trouble from the card's, and may need a card of its own.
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

// isBrokerFaultOrRestart reports whether a finding is a fault of the cluster itself, such as an offline broker, or the
// burst of errors after a broker restarts.
func isBrokerFaultOrRestart(f diagnose.Finding) bool {
	return !isOfGroup(f) && (familyOf(f.Class) == diagnose.FamilyBasics || f.Class == diagnose.RestartBurst)
}

// areBoth reports whether two diagnosed causes have the property n in common. For example, with [diagnose.Hangs] both
// must be about consumers that stay in the group and commit nothing. The bot uses this to tell another phase of the
// same trouble from a new cause.
func areBoth(a, b diagnose.Class, n diagnose.Nature) bool { return a.Is(n) && b.Is(n) }

// togetherWithin is the most time between the stops of two consumer groups that may still be put down to one cause.
const togetherWithin = 90 * time.Second

// stoppedWith reports whether two consumer groups stopped consuming so alike that one thing, such as a database that is
// down, may have stopped both. They must have stopped within togetherWithin, with the same symptom, and either after a
// similar change or both after none.
//
// If either group has a cause inside itself, such as one stuck partition, the other must have the same cause on the
// same topic.
func (s Standing) stoppedWith(other Standing) bool {
	switch {
	case s.Course.Stopped.IsZero(), !other.HasStopped():
		return false
	case s.Course.Stopped.Sub(other.Sign.Since).Abs() > togetherWithin:
		return false
	case s.differsInEvictions(other), s.stopContext() != other.stopContext():
		return false
	case !s.lacksOwnCause(), !other.lacksOwnCause():
		return s.Class == other.Class && s.Sign.Partition.Topic == other.Sign.Partition.Topic
	}

	evicted := !s.Evicted.Before(s.Course.Stopped.Add(-togetherWithin))
	otherEvicted := !other.Evicted.Before(other.Sign.Since.Add(-togetherWithin))

	return s.Sign.Kind == other.Sign.Kind && evicted == otherEvicted
}

// stopContext holds the circumstances that must be equal for the stops of two groups to have one cause. after is a hash
// of the change, such as a deploy, that came before the stop. neverJoins marks a reader that assigns its own partitions
// and never joins its group. standby marks a mirrored group, which nobody is meant to read on this cluster.
type stopContext struct {
	after               uint32
	neverJoins, standby bool
}

func (s Standing) stopContext() stopContext {
	kind := clients.ReaderProfileOf(s.Traits.Reader)
	return stopContext{s.After, kind.NeverJoins, kind.Standby}
}

// lacksOwnCause reports whether the group's trouble could come from outside it, as from a database that is down: its
// consumers hang or die, or most of its partitions are stuck.
func (s Standing) lacksOwnCause() bool {
	return s.Class.Is(diagnose.StopsGroup) || (s.Class == diagnose.StuckPartition && s.Whole)
}

// hasClusterCause reports whether the card names a cause, and is about brokers, topics or connectors rather than about
// a consumer group.
func (s *State) hasClusterCause() bool { return !s.Lead.isGroup() && s.hasCause() }

func groupOf(f diagnose.Finding) Subject {
	return Subject{SubjectGroup, diagnose.ParseSubject(f.Subject).Name}
}

// namesTrouble reports whether a finding names a cause that somebody may have to act on, such as a session timeout. It
// is false if the finding is undecided, found nothing, or rates its cause as needing no action.
func namesTrouble(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Urgency != diagnose.NothingToDo
}
