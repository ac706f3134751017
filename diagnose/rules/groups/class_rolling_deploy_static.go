package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A static member's restart and a duplicate group.instance.id leave the same record in __consumer_offsets. Normally the
// coordinator's count of FENCED_INSTANCE_ID errors tells them apart. This file recognises a plain restart without that
// counter.

// takeBackWithin is how long a supervisor, such as Kubernetes, may take to restart a process that got
// FENCED_INSTANCE_ID. The restarted process then takes its group.instance.id back from the other process.
const takeBackWithin = timeline.MinStallTimeout

// showsPlainRestarts reports whether the static members were simply restarted, and no second process competes for an
// instance id. Either the old process had stopped before its id changed hands, or each id changed hands only once and
// the group has been healthy for minutes since.
func (s *groupHistory) showsPlainRestarts() bool {
	mayHaveRival := func(l *loss) bool {
		isKept := l.timeSinceDrop() >= takeBackWithin && s.isMeasuredWell()
		return l.record < 0 || !(l.hadEndedBeforeTakeover() || isKept)
	}

	mayHaveRun := func(l *loss) bool { return !l.hadEndedBeforeTakeover() }
	allHadEnded := s.isClassic() && !slices.ContainsFunc(s.replaced, mayHaveRun)

	return (allHadEnded || s.wereReplacedOnceEach()) && !slices.ContainsFunc(s.replaced, mayHaveRival)
}

// hadEndedBeforeTakeover reports whether a static member's process had stopped before the next one took its instance
// id. The sign is that it had missed commits, since a process that gets fenced commits until that moment.
func (l *loss) hadEndedBeforeTakeover() bool {
	if !l.history.isClassic() { // under KIP-848 the coordinator refuses an id that is in use
		return true
	}

	requests := l.listCommitTimes()
	interval := timeline.FindLongestInterval(requests)

	return interval > 0 && l.droppedBy.Sub(requests[len(requests)-1]) > 2*interval+clockSkew
}

// wereReplacedOnceEach reports whether no instance id changed hands twice. Two processes that share an id take it from
// each other again and again.
func (s *groupHistory) wereReplacedOnceEach() bool {
	instances := map[string]bool{}
	for _, l := range s.replaced {
		instances[l.member.InstanceID] = true
	}

	return len(instances) == len(s.replaced)
}

func (s *groupHistory) isMeasuredWell() bool {
	return s.facts.HealthOf(facts.OfGroup(s.group.ID)).State == diagnose.Healthy
}
