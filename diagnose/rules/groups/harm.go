package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// didNoHarm reports whether no record waited for the member, it was retired, or it was at the end of a job's run, and
// nothing shows that a running process was evicted.
func (l *loss) didNoHarm() bool {
	if l.showsEviction() {
		return false
	}

	delayedNothing := l.keptRecordsWaiting() == diagnose.No && !l.heldUpOthers()
	return delayedNothing || l.endedRun() || l.wasRetired()
}

// showsEviction reports whether anything suggests that the member's process didn't just finish.
func (l *loss) showsEviction() bool {
	processLivedOn := l.usedOldID() || len(l.logLines) > 0 || l.returnedUnderItsID() || l.rejoinedOnExpiry()
	podFailed := l.pod.cause != "" && l.pod.cause != "Completed"
	if processLivedOn || podFailed {
		return true
	}

	repeats := l.keepsFailing() || l.isRepeatedEviction()
	return repeats || l.mayHaveCommittedInBatch() || l.outlastedShortPollLimit()
}

// returnedUnderItsID reports whether the very process came back. A static member's successor has its id too.
func (l *loss) returnedUnderItsID() bool { return l.rejoin != nil && l.rejoin.sameID && !l.isStatic() }

// deployStartUp is how long before or after a member's end its successor may start.
const deployStartUp = time.Minute

// wasRetired reports whether the member went in a deploy or a scale-down that sends no LeaveGroup. A process that crashes or
// freezes comes back where it was.
func (l *loss) wasRetired() bool {
	mayHaveStopped := l.decision.lossCause == nil || l.decision.class().Is(diagnose.FollowsRestart) ||
		(l.decision.is(diagnose.SickLeader) && l.mayBeCausedBy(diagnose.ProcessGone) && l.successor != "") // a leader that is stopped assigns nothing either
	hung := l.outlivedSession() && l.silence.shortest >= timeline.MinPatience // a rebalance that waits for another takes less
	return mayHaveStopped && !hung && l.lastListing >= 0 && (l.rejoin == nil || l.rejoin.elsewhere) && (l.wasReplacedElsewhere() || l.wasSurplus())
}

// wasReplacedElsewhere reports whether a member that had run for a while was soon followed from a host that is new to the
// group. One that keeps crashing on new hosts doesn't run for long.
func (l *loss) wasReplacedElsewhere() bool {
	const settled = 3 * time.Minute
	if l.droppedBy.Sub(l.joined) < settled {
		return false
	}

	known := map[string]bool{l.member.Host: true}
	from := l.droppedAfter.Add(-cmp.Or(l.sessionTimeout(), defaultSession) - deployStartUp)
	for i, x := range l.history.listings {
		if x.From.After(l.droppedBy.Add(deployStartUp)) {
			break
		}

		for _, m := range x.Members {
			if i > 0 && x.From.After(from) && !known[m.Host] {
				return true
			}
			known[m.Host] = true
		}
	}

	return false
}

// wentInDeploy reports whether the member never came back, and one from a new host took its place.
func (l *loss) wentInDeploy() bool {
	return (l.rejoin == nil || l.rejoin.elsewhere) && l.wasReplacedElsewhere()
}

// wasSurplus reports whether the member had come from a new host to add to the group, and left no fewer behind than were
// there before that scale-up.
func (l *loss) wasSurplus() bool {
	all, first := l.history.listings, l.findFirstListing()
	if first <= 0 || l.dropListing < 0 || slices.ContainsFunc(all[:first], func(x listing) bool { return x.HasHost(l.member.Host) }) {
		return false
	}

	before := 0
	for _, x := range slices.Backward(all[:first]) {
		if len(x.IDs) == 0 || slices.ContainsFunc(x.IDs, func(id string) bool { return !all[first].Has(id) }) {
			break
		}
		before = len(x.IDs)
	}

	return before > 0 && len(all[l.dropListing].IDs) >= before
}

// keepsFailing reports whether the member's process goes and comes back by a timer, or again and again while others stay.
// A deploy does neither.
func (l *loss) keepsFailing() bool {
	isBack := l.rejoin != nil && !l.rejoin.elsewhere
	if l.decision.is(diagnose.JoinSyncRace) && ((l.keepsRejoining() && len(l.member.Partitions) == 0) || (isBack && l.expiredAtRebalanceTimeout())) {
		return true
	}
	return slices.ContainsFunc(l.history.losses, func(other *loss) bool { return l.failedAgainAs(other) || other.failedAgainAs(l) })
}

// failedAgainAs reports whether the member came back on its host as a later one, and another outlasted both.
func (l *loss) failedAgainAs(later *loss) bool {
	if !l.rejoinedAs(later) || l.member.Host != later.member.Host || l.lastListing < 0 || later.dropListing < 0 ||
		l.decision.is(diagnose.RollingDeploy) || later.decision.is(diagnose.RollingDeploy) {
		return false
	}
	return slices.ContainsFunc(l.history.listings[l.lastListing].IDs, l.history.listings[later.dropListing].Has)
}

// heldUpOthers reports whether a rebalance waited for the member while records waited anywhere in the group.
func (l *loss) heldUpOthers() bool {
	if !l.decision.is(diagnose.SickLeader) && !l.decision.is(diagnose.RebalanceTimeout) {
		return false
	}

	t := timeline.Of(l.history.facts, l.history.group)
	var all []diagnose.TopicPartition
	for _, p := range t.Partitions {
		all = append(all, p.TopicPartition)
	}

	waited, _ := t.FindWaiting(all, l.droppedBy)
	return waited == diagnose.Yes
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

// letRecordsWait reports whether the member was evicted while records waited for it, and not just between two commits.
// That shows harm where it commits too rarely to be seen falling silent.
func (l *loss) letRecordsWait() bool {
	outlastedSession := !l.silence.known || (l.silence.longest >= l.silenceSureToExpire() && l.silence.longest > l.silence.commitInterval)
	mayBeEviction := (l.decision.lossCause == nil && l.mayBeCausedBy(diagnose.SessionTimeout)) ||
		(l.decision.lossCause != nil && l.decision.assessmentOf(l.decision.class()).family() == diagnose.FamilyEvictionTrigger)
	return mayBeEviction && (outlastedSession || l.returnedUnderItsID()) && !l.sentLeave() && l.keptRecordsWaiting() == diagnose.Yes
}

// keptRecordsWaiting reports whether records waited for the member for long enough to show that it wasn't simply closed.
func (l *loss) keptRecordsWaiting() diagnose.Answer {
	if x := l.silence; x.waited != diagnose.Yes || l.droppedBy.Sub(x.waitedSince) >= cmp.Or(l.sessionTimeout(), defaultSession)*2/3 {
		return x.waited
	}
	return diagnose.No
}
