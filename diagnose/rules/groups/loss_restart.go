package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// People answer trouble by restarting the consumers. Those have usually stalled by then, so each stopped consumer looks
// like one more eviction, and the fix would seem to have failed. This file recognises a restart by what happens around
// the departure, such as a new host or a pressed Done button. It applies only while the group is in known trouble, so
// it does nothing if no earlier check is stored.

const (
	// responseTime is the least time that a person needs, from the start of trouble, to restart the consumers.
	responseTime = 2 * time.Minute
	// successorLead is how long before a member's drop the process that replaces it may join. Kafka drops a killed
	// process one session timeout after its last heartbeat, and a rollout may start the new pod a minute before it
	// stops the old one.
	successorLead = defaultSession + deployStartUp
	// openFor is how long the bot waits before it calls a departure an eviction, because a member from a new host may
	// still show a restart. It covers that member's start, and the watcher's next snapshot.
	openFor = deployStartUp + 15*time.Second

	// A person may press the Done button of a restart step up to doneAfter after the restart, or up to doneBefore
	// before it.
	doneAfter  = 5 * time.Minute
	doneBefore = 10 * time.Minute
)

// wasRestarted reports whether somebody is known to have restarted the member in answer to the group's trouble.
func (l *loss) wasRestarted() bool { return l.restartBasis != "" }

// findTroubleStart returns when the group's present trouble began, or zero if none is known. People also restart
// consumers after an incident has ended, so an eviction of the last hour counts as trouble too.
func (s *groupHistory) findTroubleStart() time.Time {
	evidence := s.facts.Evidence
	began := s.remembered.Began

	if evidence.Earlier != nil && evidence.Target.Group == s.group.ID && !evidence.Basics.Past {
		began = timeline.EarliestKnown(began, evidence.Earlier.Began)
	}

	return cmp.Or(began, s.findRecentEviction())
}

// wentAmidTrouble reports whether the member went at least two minutes after the group's trouble had begun. Only then
// can a person have had the time to restart it as a fix.
func (l *loss) wentAmidTrouble() bool {
	began := l.history.findTroubleStart()

	return !began.IsZero() && l.droppedBy.Sub(began) >= responseTime
}

// recogniseRestarts finds the members that went because somebody restarted them to fix the group's trouble, and decides
// those losses as a deploy. Otherwise the fix would be reported as further evictions. If it is too early to tell,
// because a new pod may still be starting, the loss is moved from s.losses to s.open.
func (s *groupHistory) recogniseRestarts() {
	if s.findTroubleStart().IsZero() {
		return
	}

	walk := restartWalk{past: s, takenHosts: map[string]string{}}
	departed := slices.Concat(s.earlier, s.listDeparted())
	slices.SortStableFunc(departed, compareLossesByDroppedBy)

	for _, l := range departed {
		walk.judge(l)
	}

	s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool { return slices.Contains(s.open, l) })
}

// restartWalk goes through a group's departures, oldest first, and decides which of them were restarts by a person.
//
// A consumer that is replaced from a new host was usually restarted. But on a platform that gives each process a new
// address, a crash loop looks like one restart after another. So new hosts prove only the first restart.
//
// A further restart needs other evidence: somebody pressed Done on a playbook's restart step, or a timeout has changed.
// New hosts count again once an evicted consumer has come back on its own host, since that shows that the fault itself
// brings no new hosts.
type restartWalk struct {
	past *groupHistory
	// takenHosts maps each new host to the old host that it replaced.
	takenHosts map[string]string
	// restarted are the members that restarts have stopped so far.
	restarted []*loss
	// lastRestart is when the latest restart began. faultMovesHosts says that a new host has followed an eviction that
	// was no restart. Both keep new hosts from proving a further restart, and both are reset when a lost consumer comes
	// back on its own host.
	lastRestart     time.Time
	faultMovesHosts bool
}

func (w *restartWalk) judge(l *loss) {
	hasNewHost := w.takeNewHost(l)
	isStoredEviction := l.stored.Times > 0 && l.stored.IsEviction()
	l.restartBasis = w.findBasis(l, hasNewHost)

	switch {
	case l.wasRestarted():
		w.noteRestart(l)
		w.restarted = append(w.restarted, l)
		l.logLines = nil
		l.decision = weighClues(l.matchClues())
	case w.awaitsSuccessor(l):
		w.past.open = append(w.past.open, l)
	case l.decision.is(diagnose.RollingDeploy) && !isStoredEviction:
		isBack := l.rejoin != nil || l.successor != ""
		ranBriefly := l.droppedBy.Sub(l.joined) < responseTime // a short life suggests a crash loop whose consumers close on the error
		l.closedForRestart = isBack && !ranBriefly && l.wentAmidTrouble() && w.mayBeRestartWithoutDone(l)

		if l.closedForRestart {
			w.noteRestart(l)
		}
	case l.isFollowedOnItsHost():
		w.lastRestart = time.Time{}
		w.faultMovesHosts = false
	case hasNewHost && l.wentAmidTrouble():
		w.faultMovesHosts = true
	}
}

// noteRestart notes the time of this loss as the start of a new restart of the group. A loss within ten minutes of the
// last restart's start belongs to that restart, as in a rollout that stops one pod after the other.
func (w *restartWalk) noteRestart(l *loss) {
	if w.lastRestart.IsZero() || l.droppedBy.Sub(w.lastRestart) > doneBefore {
		w.lastRestart = l.droppedBy
	}
}

// findBasis returns the kind of evidence that somebody restarted the member, such as a pressed Done button, a changed
// timeout or a new host. It returns "" if there is none. hasNewHost says that a new host has replaced the member's
// host.
func (w *restartWalk) findBasis(l *loss, hasNewHost bool) diagnose.DepartureBasis {
	switch {
	case l.staysExcused():
		return l.stored.Basis
	case l.lastListing < 0, l.wasLostInOutage(), l.ranOutItsTimer(hasNewHost):
		return ""
	case w.isAnnouncedByDone(l):
		return diagnose.BasisStepDone
	case l.isSettled(), !l.wentAmidTrouble():
		return ""
	case l.isBackWithOtherTimeout():
		return diagnose.BasisNewTimeout
	case !w.mayBeRestartWithoutDone(l):
		return ""
	case hasNewHost:
		return diagnose.BasisNewHost
	case l.endedWhileHung():
		return diagnose.BasisEndedHang
	default:
		return ""
	}
}

// staysExcused reports whether this loss should still count as a restart by a person, because an earlier check has
// stored it as one and nothing new contradicts that. The evidence may have faded since. For example, the next pod of a
// rollout makes it unclear which new host replaced which old one.
func (l *loss) staysExcused() bool {
	if l.stored.Kind != diagnose.DepartureRestarted {
		return false
	}

	switch l.stored.Basis {
	case diagnose.BasisStepDone:
		return true
	case diagnose.BasisMeasured: // it closed normally, but so may a consumer that crashes, which only its next crashes show
		return false
	default:
		return l.isSettled() || !l.hasNews()
	}
}

// mayBeRestartWithoutDone reports whether the loss may count as a restart by a person, although nobody pressed Done on
// a playbook's restart step. It may not if it could be part of a crash loop: the process was itself started by the last
// restart, or real evictions in this group were followed by new hosts too. A member that had hung for minutes may
// always count, since the processes of a crash loop don't hang.
func (w *restartWalk) mayBeRestartWithoutDone(l *loss) bool {
	cameWithLastRestart := !w.lastRestart.IsZero() && l.joinedWithRestartAt(w.lastRestart)

	return l.hungBeforeItWent() || (!w.faultMovesHosts && !cameWithLastRestart)
}

// joinedWithRestartAt reports whether the member's process was started by the group's restart at restartedAt, or later.
// Either its host is new since about then, or an earlier member on its host was stopped by that restart. It is false
// for an old process that merely rejoined after an eviction.
func (l *loss) joinedWithRestartAt(restartedAt time.Time) bool {
	past := l.history
	hostSince := past.listings[past.indexHosts().firstListing[l.member.Host]].From
	if hostSince.After(restartedAt.Add(-successorLead)) {
		return true
	}

	return slices.ContainsFunc(l.listEarlierOnItsHost(), func(before *loss) bool {
		return (before.wasRestarted() || before.closedForRestart) && !before.droppedBy.Before(restartedAt)
	})
}

// awaitsSuccessor reports whether it is too early to call the loss an eviction. The member has only just gone from a
// group in trouble, and a member from a new host may still join and show that somebody restarted it.
func (w *restartWalk) awaitsSuccessor(l *loss) bool {
	remembered := w.past.remembered
	isTroubleOpen := remembered.ID != "" && remembered.Recovered.IsZero()
	isFresh := w.past.facts.At().Before(l.openUntil()) && l.stored.Times == 0 && slices.Contains(w.past.losses, l)
	if !isTroubleOpen || !isFresh || l.lastListing < 0 || !l.wentAmidTrouble() {
		return false
	}

	if l.isFollowedOnItsHost() || l.wasLostInOutage() || !l.countsAsEviction() {
		return false
	}

	return l.wentWithClosedMember() || (!l.ranOutItsTimer(false) && w.mayBeRestartWithoutDone(l))
}

// openUntil returns until when the bot waits before it calls the departure an eviction. Until then a member from a new
// host may join, which would show a restart instead. A member whose session expired had already stopped one session
// timeout before its drop, so the bot waits less for it.
func (l *loss) openUntil() time.Time {
	if l.sessionTimeout() > 0 && l.decision.class().Trigger() == diagnose.SessionTimeout {
		return l.droppedBy.Add(deployStartUp - l.sessionTimeout())
	}

	return l.droppedBy.Add(openFor)
}

// wentWithClosedMember reports whether this member dropped out of its group within 12 s of a member that was shut down
// normally, as in a deploy. That suggests that somebody restarted both, and that this member wasn't evicted.
func (l *loss) wentWithClosedMember() bool {
	return slices.ContainsFunc(l.history.losses, func(other *loss) bool {
		return other.decision.is(diagnose.RollingDeploy) && other.droppedBy.Sub(l.droppedBy).Abs() <= exactWithin
	})
}

// ranOutItsTimer reports whether a timeout really evicted the member, so that a restart at about that time doesn't
// explain the loss. A log or a person must name a poll timeout, or the member must have gone just when its
// max.poll.interval.ms or rebalance timeout ran out. That timing alone isn't enough if a new host had joined before the
// drop, since a rollout may then have stopped the member.
func (l *loss) ranOutItsTimer(hasNewHost bool) bool {
	isStated := l.logsPollLimit() || l.answer.Trigger() == diagnose.PollInterval
	wasDue := l.pollDeadline().isDue() || (l.rebalanceDeadline().isDue() && !l.sessionDeadline().isDue())
	mayHaveBeenStopped := hasNewHost && l.history.hasNewHostBetween(l.droppedBy.Add(-successorLead), l.droppedAfter)

	return isStated || ((wasDue || l.stalledForPollLimit()) && !mayHaveBeenStopped)
}

// takeNewHost reports whether the member's host left the group and a new host joined at about that time, as when a pod
// is replaced. It notes the pair in takenHosts, so that one new pod doesn't explain the departure of two. Once all the
// old hosts are gone, a new host may stand for several.
func (w *restartWalk) takeNewHost(l *loss) bool {
	past := w.past
	if l.dropListing < 0 || l.member.Host == "" || l.isFollowedOnItsHost() || l.hostOutlivedIt() {
		return false
	}

	hosts := past.indexHosts()

	for i, listed := range past.listings {
		isAboutThen := !listed.From.Before(l.droppedBy.Add(-successorLead)) && !listed.From.After(l.droppedBy.Add(deployStartUp))
		if !isAboutThen || !past.hadHostBy(l.member.Host, i) {
			continue
		}

		for _, host := range hosts.newIn[i] {
			if cmp.Or(w.takenHosts[host], l.member.Host) == l.member.Host || !past.hasHostFromBefore(i) {
				w.takenHosts[host] = l.member.Host
				return true
			}
		}
	}

	return false
}

// hostOutlivedIt reports whether the member's host stayed in the group after the drop, for longer than a killed process
// stays listed. Then the host wasn't replaced.
func (l *loss) hostOutlivedIt() bool {
	past := l.history
	lastListed := past.listings[past.indexHosts().lastListing[l.member.Host]]

	return lastListed.Until.Sub(l.droppedBy) > cmp.Or(l.sessionTimeout(), defaultSession)+exactWithin
}

// isFollowedOnItsHost reports whether the lost member's host has a member in the group again: either the same consumer
// has rejoined from there, or a new member has joined from that host since the lost one was last listed. A member that
// was removed in a scale-in has no such successor.
func (l *loss) isFollowedOnItsHost() bool {
	if l.rejoinedFromSameHost() {
		return true
	}

	newest, hasNewMember := l.history.indexHosts().lastJoin[l.member.Host]

	return l.lastListing >= 0 && hasNewMember && newest > l.lastListing
}

func (s *groupHistory) hasNewHostBetween(from, to time.Time) bool {
	for i := range s.indexHosts().newIn {
		if at := s.listings[i].From; i > 0 && at.After(from) && !at.After(to) {
			return true
		}
	}

	return false
}

// hasHostFromBefore reports whether the group still has a member on one of the hosts that it had before member list i,
// so that a rollout hasn't replaced all of them.
func (s *groupHistory) hasHostFromBefore(i int) bool {
	present := s.listings[len(s.listings)-1].Members

	return slices.ContainsFunc(present, func(member diagnose.RecordMember) bool { return s.hadHostBy(member.Host, i) })
}

// isBackWithOtherTimeout reports whether the member's client came back at once with a different session or rebalance
// timeout. Only a restart with new settings does that. The timeouts are known only from __consumer_offsets.
func (l *loss) isBackWithOtherTimeout() bool {
	nextID := l.successor
	if l.rejoin != nil && l.rejoin.at.Sub(l.droppedBy) <= deployStartUp {
		nextID = cmp.Or(nextID, l.rejoin.id)
	}

	before, wasRecorded := l.history.membership.FindLastRecorded(l.member.ID)
	after, isRecorded := l.history.membership.FindLastRecorded(nextID)
	if !wasRecorded || !isRecorded {
		return false
	}

	return before.RebalanceTimeoutMS != after.RebalanceTimeoutMS || before.SessionTimeoutMS != after.SessionTimeoutMS
}

// endedWhileHung reports whether the member had sent heartbeats without a commit for minutes, and its process then ended.
// A consumer that hangs doesn't close, so a restart has to kill it.
func (l *loss) endedWhileHung() bool {
	return l.hungBeforeItWent() && l.decision.class().Is(diagnose.ProcessDied) && l.isFollowedOnItsHost()
}

// isAnnouncedByDone reports whether this departure is the restart that somebody confirmed by pressing Done on a
// playbook's restart step. One press stands for one restart of each process. So if a process went several times, only
// the departure that is nearest to the press counts.
func (w *restartWalk) isAnnouncedByDone(l *loss) bool {
	processLived := l.returnedUnderItsID() || (l.isFollowedOnItsHost() && (l.usedOldID() || l.rejoinedOnExpiry()))
	if processLived {
		return false
	}

	return slices.ContainsFunc(w.past.remembered.RestartsDone, func(done time.Time) bool {
		distance := l.droppedBy.Sub(done).Abs()
		isNearer := func(later *loss) bool { return later.droppedBy.Sub(done).Abs() < distance }
		ranBeforeRestart := done.Sub(w.past.listings[l.findFirstListing()].From) > distance

		return isNearDone(l.droppedBy, done) && ranBeforeRestart &&
			!slices.ContainsFunc(l.listLaterOnItsHost(), isNearer) && !w.hasRestartedFor(l, done)
	})
}

// hasRestartedFor reports whether the member's process was itself started by the restart that somebody confirmed with
// the Done button at the time done. If that new process goes too, the same press doesn't explain it.
func (w *restartWalk) hasRestartedFor(l *loss, done time.Time) bool {
	i := slices.IndexFunc(w.restarted, func(other *loss) bool { return isNearDone(other.droppedBy, done) })

	return i >= 0 && l.joinedWithRestartAt(w.restarted[i].droppedBy)
}

func isNearDone(at, done time.Time) bool {
	return !at.Before(done.Add(-doneAfter)) && !at.After(done.Add(doneBefore))
}

// findRestartWhileAway returns when somebody restarted an evicted consumer that was still out of its group, or zero. A
// consumer that hangs is no member any more, so its restart shows no departure. The signs are a new host that takes its
// place, or its own host coming back at about the time when somebody pressed Done.
func (s *groupHistory) findRestartWhileAway(evicted diagnose.EarlierLoss) time.Time {
	if !evicted.RestartedAt.IsZero() || s.facts.At().Sub(evicted.Last) > time.Hour || s.findTroubleStart().IsZero() {
		return evicted.RestartedAt
	}

	// A platform replaces a process that died by itself, and that is no fix.
	hasDied := evicted.Class.Is(diagnose.ProcessDied) || evicted.Class == diagnose.CrashLoop
	wasReplacedAtOnce := s.hasNewHostBetween(evicted.Last.Add(-successorLead), evicted.Last.Add(deployStartUp))
	ranOn := evicted.Class.Trigger() == diagnose.PollInterval

	if hasDied || (wasReplacedAtOnce && !ranOn) {
		return time.Time{}
	}

	for i, listed := range s.listings {
		if i == 0 || listed.From.Before(evicted.Last) {
			continue
		}

		isOnItsHost := func(id string) bool { return diagnose.MemberAddress(listed.Member(id).Host) == evicted.Host }
		isBack := slices.ContainsFunc(listed.IDs, isOnItsHost)
		hasStayedAway := listed.From.Sub(evicted.Last) > deployStartUp && !s.listings[0].From.After(evicted.Last)
		isAnnounced := slices.ContainsFunc(s.remembered.RestartsDone, func(done time.Time) bool {
			return listed.From.Sub(done).Abs() <= responseTime && done.After(evicted.Last)
		})
		hasNewHost := len(s.indexHosts().newIn[i]) > 0
		restartedOnItsHost := isBack && hasStayedAway && isAnnounced
		restartedElsewhere := !isBack && hasNewHost && (hasStayedAway || ranOn)

		switch {
		case restartedOnItsHost, restartedElsewhere:
			return listed.From
		case isBack && slices.ContainsFunc(s.newMembers[i], isOnItsHost), isBack && hasStayedAway:
			return time.Time{}
		}
	}

	return time.Time{}
}

// listEarlierOnItsHost returns the earlier losses of the member's process, or of the processes that ran before it on
// the same host. [loss.listLaterOnItsHost] returns the later ones.
func (l *loss) listEarlierOnItsHost() []*loss {
	return slices.DeleteFunc(l.listLossesOnItsHost(), func(other *loss) bool { return !other.isFollowedBy(l) })
}

func (l *loss) listLaterOnItsHost() []*loss {
	return slices.DeleteFunc(l.listLossesOnItsHost(), func(other *loss) bool { return !l.isFollowedBy(other) })
}

func (l *loss) listLossesOnItsHost() []*loss {
	past := l.history
	byHost := past.lossCache.byHost.get(func() map[string][]*loss {
		return groupByHost(slices.Concat(past.earlier, past.listDeparted()))
	})

	return slices.Clone(byHost[l.member.Host])
}

func groupByHost(losses []*loss) map[string][]*loss {
	byHost := map[string][]*loss{}
	for _, l := range losses {
		byHost[l.member.Host] = append(byHost[l.member.Host], l)
	}

	return byHost
}

// isFollowedBy reports whether the member of a later loss on the same host had joined in this member's place, as its
// return or its restarted process. Two threads of one process are members at the same time, so neither follows the
// other.
func (l *loss) isFollowedBy(later *loss) bool {
	if l.lastListing < 0 || later.lastListing < 0 || !later.droppedBy.After(l.droppedBy) {
		return false
	}

	return l.rejoinedAs(later) || l.successor == later.member.ID || !l.history.listings[l.lastListing].Has(later.member.ID)
}
