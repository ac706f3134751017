package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A member can neither send heartbeats nor commit while its coordinator is away. It may give up and join under a new
// id. Its old id then expires one session timeout after a coordinator has loaded the group. That looks like a replaced
// process, but says nothing about the consumer.

// findCoordinatorOutage looks for a time in which the group's coordinator was unreachable for long enough that the lost
// member's session expired. The evidence is that the broker or the cluster didn't answer the bot, or else a leader
// election that moved the coordinator. It returns the verdict on the coordinator with that evidence, and whether there
// was such an outage.
func (l *loss) findCoordinatorOutage() (coordinatorView, bool) {
	group := l.history.group
	outages := l.history.cache.outages.get(timeline.Of(l.history.facts.Facts, group).ListOutages)

	for _, outage := range outages {
		if outage.Of == diagnose.OutageOfLeader || !l.fellSilentWithOutage(outage) {
			continue
		}

		why := fmt.Sprintf("%s didn't answer from %s to %s", nameOutageSubject(outage), say.Clock(outage.From), say.Clock(outage.To))
		cite := facts.Cite(diagnose.PathOfGroup(group.ID, "outages"), why, l.history.facts.Evidence.Watcher.Reading)

		return coordinatorView{healthy: diagnose.No, sure: true, kind: coordAway, why: why, cite: cite, outage: outage}, true
	}

	// If the broker's metrics show its restart, that is better evidence than a leader election.
	if broker := l.history.coordinator(); broker != nil {
		if restart, _ := l.findCoordinatorRestart(broker); restart.sure {
			return coordinatorView{}, false
		}
	}

	return l.findCoordinatorElection()
}

// findCoordinatorElection looks for an outage of the coordinator that explains the loss, and that the watcher didn't
// see. A new leader epoch in __consumer_offsets shows that the coordinator restarted or moved. A consumer may also die
// at such a time, so the outage is blamed only if the member's client joined again from its host.
func (l *loss) findCoordinatorElection() (coordinatorView, bool) {
	group := l.history.group
	session := cmp.Or(l.sessionTimeout(), defaultSession)

	for _, pause := range timeline.Of(l.history.facts.Facts, group).ListElections() {
		wentSoonAfter := !l.droppedBy.Before(pause.To.Add(-clockSkew)) && l.droppedBy.Before(pause.To.Add(session+groupLoadTime))
		if !wentSoonAfter || !l.fellSilentWithOutage(pause) || !l.reconnectedAfter(pause.From) {
			continue
		}

		why := fmt.Sprintf("the coordinator restarted or moved, and took no commit from %s to %s", say.Clock(pause.From), say.Clock(pause.To))
		cite := facts.Cite(diagnose.PathOfGroup(group.ID, "history.elections"), why, group.History.Reading)

		return coordinatorView{
			healthy:    diagnose.No,
			sure:       true,
			kind:       coordAway,
			why:        why,
			cite:       cite,
			outage:     pause,
			isInferred: true,
		}, true
	}

	return coordinatorView{}, false
}

// reconnectedAfter reports whether the member's client joined under a new id from the same host after a moment, as a
// client does that has lost its coordinator.
func (l *loss) reconnectedAfter(at time.Time) bool {
	if l.dropListing < 0 {
		return false
	}

	isItsNewID := func(id string) bool {
		return l.history.listings[l.dropListing].Member(id).Host == l.member.Host && !l.history.listedBy(id, at)
	}

	if slices.ContainsFunc(l.history.listMembersOf(keyOfClient(l.member), l.dropListing), isItsNewID) {
		return true
	}

	wasCommitting := l.silence.known && !l.silence.idle
	if !l.rejoinedFromSameHost() || !wasCommitting {
		return false
	}

	// A member that left first and came back later looks the same after a deploy, or after a slow batch.
	return !l.leftRightAfterCommit() && !l.matchesPollLimit()
}

// listedBy reports whether the member with this id had already been seen in the group by the given time, in a group
// record of __consumer_offsets or in one of the bot's snapshots of the group. An id that hadn't been seen yet may be
// the new id of a consumer that rejoined later.
func (s *groupHistory) listedBy(id string, at time.Time) bool {
	return slices.ContainsFunc(s.listings, func(l listing) bool { return !l.From.After(at) && l.Has(id) })
}

// forgetReconnections keeps an outage of the coordinator from looking like a restart of static members. A static member
// that loses its coordinator may rejoin under a new member id, just as a restarted process does. Such members are
// removed from s.replaced.
func (s *groupHistory) forgetReconnections() {
	s.replaced = slices.DeleteFunc(s.replaced, func(replaced *loss) bool {
		// Measure a copy, because the other rules expect a replaced member's silence to be unset.
		l := *replaced
		l.measureSilence()

		_, wasCutOff := l.findCoordinatorOutage()
		_, followedElection := l.findCoordinatorElection()

		return wasCutOff || followedElection
	})
}

// fellSilentWithOutage reports whether an outage of the coordinator explains the loss. The outage must have been long
// enough to end a session, and the member must have been dropped during it or soon after. The member must not have hung
// before the outage, nor have committed again after it.
func (l *loss) fellSilentWithOutage(outage diagnose.GroupOutage) bool {
	// waitingCommit is how long after the outage a commit that had waited for the coordinator may still get through.
	const waitingCommit = 10 * time.Second

	// shortSession stands for a session timeout that isn't known. It is the default of kafka-go and kafkajs.
	const shortSession = 30 * time.Second

	shortestSession := cmp.Or(l.sessionTimeout(), shortSession)
	longestSession := cmp.Or(l.sessionTimeout(), defaultSession)
	end := l.findEndOfOutage(outage)

	canEndSession := end.Sub(outage.From) >= shortestSession*2/3
	wentThen := l.droppedBy.After(outage.From.Add(shortestSession/2)) &&
		l.droppedAfter.Before(end.Add(longestSession+groupLoadTime))
	if !canEndSession || !wentThen {
		return false
	}

	workedAfterwards := !l.lastActive().Before(end.Add(waitingCommit))

	return !workedAfterwards && !l.hadHungBy(outage.From)
}

// findEndOfOutage returns when a coordinator's outage was over for this member, which may be later than for the bot.
// The bot finds the next coordinator within seconds, while a client may wait on its dead connection for a session
// timeout or more. The member's next commit shows when it got through again.
func (l *loss) findEndOfOutage(outage diagnose.GroupOutage) time.Time {
	commits := l.listCommitTimes()
	began := timeline.Span{From: outage.From.Add(-l.usualCommitInterval()), To: outage.To}

	// Only a pause that ended with another commit counts. A member that never committed again may have been stopped.
	for i := 1; i < len(commits); i++ {
		isUnusual := commits[i].Sub(commits[i-1]) > timeline.UsualPauses*l.usualCommitInterval()
		if isUnusual && began.Holds(commits[i-1]) {
			return timeline.Later(outage.To, commits[i])
		}
	}

	return outage.To
}

// hadHungBy reports whether the member was already hanging at the given moment: it had records to read, and had gone
// without a commit for much longer than it usually does.
func (l *loss) hadHungBy(at time.Time) bool {
	longestPause := max(timeline.MinStallTimeout/2, timeline.UsualPauses*l.usualCommitInterval())
	return l.silence.known && !l.silence.idle && at.Sub(l.lastActive()) > longestPause
}

// hungWhileCoordinatorAnswered reports whether the member had already been hanging one session timeout before its drop.
// A freeze of the coordinator that nobody noticed then can't be what stopped it. The caller must have ruled out the
// outages that the bot did see.
func (l *loss) hungWhileCoordinatorAnswered() bool {
	session := cmp.Or(l.sessionTimeout(), defaultSession)
	return l.history.seesNeighbours() && l.hadHungBy(l.droppedAfter.Add(-session))
}

// wasLostInOutage reports whether the member dropped out of its group during an outage of the group's coordinator
// broker or of the whole cluster. The outage, and not the consumer, is then the likely reason for the loss.
func (l *loss) wasLostInOutage() bool { return l.coordinator.kind == coordAway }

// findEvictingBroker returns the id of the broker that coordinated the group when the member was lost. After an outage
// that is the broker which failed, although another may coordinate the group by now. Otherwise it is the present
// coordinator.
func (l *loss) findEvictingBroker() int32 {
	if l.wasLostInOutage() {
		return l.coordinator.outage.Broker
	}

	return l.history.group.Coordinator
}

// nameOutageSubject returns the words with which a sentence about an outage begins: "the cluster", or for example
// "broker 1, the coordinator,".
func nameOutageSubject(outage diagnose.GroupOutage) string {
	if outage.Of == diagnose.OutageOfCluster {
		return "the cluster"
	}

	return fmt.Sprintf("broker %d, the coordinator,", outage.Broker)
}

// countMissingSinceOutage returns how many members the groups of these losses lack, compared with before the outage.
// Counting rejoins wouldn't work: after an outage a consumer is back under a new id before its old id expires, so no
// rejoin follows the loss.
func countMissingSinceOutage(lost []*loss) (missing int) {
	counted := map[*groupHistory]bool{}
	for _, l := range lost {
		if counted[l.history] {
			continue
		}

		counted[l.history] = true

		sizeBefore := 1
		for _, listed := range l.history.listings {
			if !listed.From.After(l.coordinator.outage.From) {
				sizeBefore = len(listed.IDs)
			}
		}

		missing += max(0, sizeBefore-l.history.countMembers())
	}

	return missing
}

// writeOutageSummary writes the summary of a finding about consumers that were dropped during an outage of their
// coordinator. The summary says how many of them haven't rejoined since, or else that all are back and did nothing
// wrong.
func writeOutageSummary(outcome *diagnose.Outcome, lost []*loss) {
	if missing := countMissingSinceOutage(lost); missing > 0 {
		outcome.Summary = say.Plural(missing, "consumer hasn't", "consumers haven't") + " rejoined since."
		return
	}

	outcome.Summary = "Recovered: the consumers are back. They did nothing wrong."
}
