package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// didNoHarm reports whether no record waited for the member, or it was at the end of a job's run, and nothing shows that a
// running process was evicted. A deploy may leave all that.
func (l *loss) didNoHarm() bool {
	wasEvicted := l.usedOldID() || len(l.logLines) > 0 || l.rejoin != nil && l.rejoin.sameID && !l.isStatic() || l.rejoinedOnExpiry() ||
		l.pod.cause != "" && l.pod.cause != "Completed" || l.decision.is(diagnose.JoinSyncRace) && l.keepsRejoining() && len(l.member.Partitions) == 0
	return !wasEvicted && (l.keptRecordsWaiting() == diagnose.No || l.endedRun())
}

// findRole tells whether the group is a job.
func (s *groupHistory) findRole() timeline.Role {
	return timeline.Of(s.facts, s.group).FindRole(timeline.FindUnread(s.facts.Evidence, s.group.ID))
}

// endedRun reports whether the member went with the end of one of a job's runs.
func (l *loss) endedRun() bool {
	s := l.history
	if role := s.findRole(); !role.IsHabit && role.Pause < timeline.MinPatience { // a consumer that keeps failing is back sooner
		return false
	}
	runs := timeline.Of(s.facts, s.group).CompleteRuns(timeline.FindUnread(s.facts.Evidence, s.group.ID))
	return slices.ContainsFunc(runs, func(r timeline.Run) bool {
		return r.To.Sub(l.droppedBy).Abs() <= cmp.Or(l.sessionTimeout(), defaultSession)
	})
}

// areHarmless reports whether none of the losses did harm.
func (lost lossScope) areHarmless() bool {
	return !slices.ContainsFunc(lost, func(l *loss) bool { return !l.didNoHarm() })
}

// listEvictions is lossesDecidedFor without those that did no harm, if any did.
func (s *groupHistory) listEvictions(c diagnose.Class) []*loss {
	decided := s.lossesDecidedFor(c)
	if c == diagnose.RollingDeploy || lossScope(decided).areHarmless() {
		return decided
	}
	return slices.DeleteFunc(decided, (*loss).didNoHarm)
}

// keptRecordsWaiting reports whether records waited for the member for long enough to show that it wasn't simply closed.
func (l *loss) keptRecordsWaiting() diagnose.Answer {
	if x := l.silence; x.waited != diagnose.Yes || l.droppedBy.Sub(x.waitedSince) >= cmp.Or(l.sessionTimeout(), defaultSession)*2/3 {
		return x.waited
	}
	return diagnose.No
}
