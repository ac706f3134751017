package groups

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Some trouble shows only in the group as a whole. One restart by a liveness probe looks like a deploy, and one scale-in
// like a dead process. This file finds such a pattern, which then stands for the single losses.

const (
	// A host that restarts minRestarts times within restartsWithin has restarted more often than a deploy and its
	// rollback explain.
	minRestarts    = 3
	restartsWithin = 10 * time.Minute
	// longestRestart is how long a restarted consumer may take to come back. It allows for Kubernetes' first back-offs,
	// of up to 80 s.
	longestRestart = 90 * time.Second

	// minSwings is how many scale-ins make a pattern. Two fit into repeatedWithin even if the autoscaler waits 5
	// minutes before each, as that of Kubernetes does.
	minSwings = 2
	// harmfulWait is how long records must wait at a scale-in for that to count as harm. It is many times what a prompt
	// close and a healthy rebalance take.
	harmfulWait = 20 * time.Second
)

// pattern is a repeated change of a group's members that is no eviction: the consumer on one host keeps restarting, the
// group is scaled out and in again and again, or one host keeps adding members. The zero value is no pattern.
type pattern struct {
	kind diagnose.ChurnPattern
	// moments are when it happened, oldest first: each restart of one host, each scale-in, or each addition.
	moments []time.Time
	// member is the member that was last restarted or removed, or one on the host that adds members.
	member diagnose.RecordMember
	// pod is what Kubernetes' metrics show of the member that was last restarted or removed.
	pod podView
	// hasEnded says that a host which kept adding members has stopped doing so, as after a restart of its process.
	hasEnded bool
}

func (p pattern) last() time.Time { return p.moments[len(p.moments)-1] }

// goesOn reports whether the repeated restarts or scale-ins are still going on, because the next one isn't overdue. A
// host that keeps adding members counts until its process ends, since its abandoned members stay that long.
func (p pattern) goesOn(now time.Time) bool {
	if p.kind == "" || p.hasEnded {
		return false
	}

	return p.kind == diagnose.PatternGrowth || !p.isOverdue(now)
}

// isOverdue reports whether the pattern has paused for much longer than it ever did between two of its moments.
func (p pattern) isOverdue(now time.Time) bool {
	wait := timeline.MinStallTimeout
	for i := 1; i < len(p.moments); i++ {
		wait = max(wait, p.moments[i].Sub(p.moments[i-1])*3/2)
	}

	return now.Sub(p.last()) > wait
}

// recognisePattern sets s.pattern if the group's members keep changing in one of three ways: one host's consumer keeps
// restarting, the group is scaled out and in, or one host keeps adding members. That pattern then gets the finding.
// Single losses get none of their own, unless there is real evidence that a timeout evicted the member.
func (s *groupHistory) recognisePattern() {
	if s.findRole().IsJob() || slices.ContainsFunc(s.listCrashSites(), crashSite.showsCrashes) {
		return
	}

	if s.pattern = s.findGrowth(); s.pattern.kind != "" {
		// The host's process keeps creating consumers without closing the old ones. Those do exceed their timeouts, but
		// neither a longer timeout nor a smaller batch would help, so their losses get no finding.
		s.losses = slices.DeleteFunc(s.losses, (*loss).wasAddedByGrowingHost)
		return
	}

	if s.pattern = s.findSwings(); s.pattern.kind == "" {
		s.pattern = s.findRestarts((*loss).seemsClosed)
	}

	switch {
	case s.pattern.kind != "":
		for _, l := range slices.Concat(s.earlier, s.losses) {
			if !l.showsTimer() {
				l.joinPattern()
			}
		}
	case s.findRestarts((*loss).wentWithoutStall).kind != "":
		s.reopenGuessedCauses()
	}
}

// joinPattern marks the loss as one of a series in which the group's consumers keep being restarted, or removed by an
// autoscaler. The member then counts as closed normally and not as evicted, and gets no finding of its own.
func (l *loss) joinPattern() {
	l.isInPattern = true
	l.closedForRestart = false
	l.decision.lossCause = l.decision.assessmentOf(diagnose.RollingDeploy).lossCause
	l.decision.alternatives = nil
	l.decision.outvoted = nil
}

// reopenGuessedCauses withdraws the causes that a few losses got by chance, in a group where one host keeps losing
// members.
//
// Most of those members commit until they go, so samples of their offsets don't show whether they restart or exceed a
// short session timeout. A few happen to pause before they go, and are given a timeout as their cause. If those are at
// most a quarter of the losses, they become undecided again, so that their cause isn't reported for all.
func (s *groupHistory) reopenGuessedCauses() {
	guessed := slices.DeleteFunc(slices.Clone(s.losses), (*loss).wentWithoutStall)
	if 4*len(guessed) > len(s.losses) {
		return
	}

	s.mayKeepRestarting = true

	for _, l := range guessed {
		if decided := &l.decision; decided.lossCause != nil && !decided.is(diagnose.RollingDeploy) && !l.showsTimer() {
			decided.alternatives = slices.Insert(decided.alternatives, 0, decided.assessmentOf(decided.class()))
			decided.lossCause = nil
		}
	}
}

// showsTimer reports whether there is real evidence that a timeout evicted the member, beyond timing that may fit by
// chance. A normal close is excluded, or a log or a person names the cause, or the member hung for minutes.
func (l *loss) showsTimer() bool {
	if l.decision.is(diagnose.RollingDeploy) || l.decision.is(diagnose.RemovedByAdmin) || l.isSaidToRestart() {
		return false
	}

	wasNotClosed := l.decision.assessmentOf(diagnose.RollingDeploy).fit == excluded

	return wasNotClosed || l.decision.isStated || l.answer != "" || l.hungBeforeItWent()
}

// seemsClosed reports whether the member seems to have stopped by itself, as when its process restarts. It wasn't
// evicted, wasn't restarted by somebody as a fix, and wasn't lost in an outage of the coordinator.
func (l *loss) seemsClosed() bool {
	hasClosed := !l.looksEvicted() && !l.showsTimer()

	return (hasClosed || l.isSaidToRestart()) && !l.wasRestarted() && !l.wasLostInOutage()
}

// isSaidToRestart reports whether the member was committing normally when it went, and a person has told the bot that a
// consumer's log shows a restart. That answer is needed because samples of offsets don't tell a restart from a short
// session that expires.
func (l *loss) isSaidToRestart() bool {
	remembered := l.history.remembered
	showsRestart := func(given diagnose.GivenAnswer) bool {
		isOfThisTrouble := remembered.Recovered.IsZero() || l.droppedBy.Before(remembered.Recovered)

		return isOfThisTrouble && eviction.ReadLogSign(given) == eviction.SignRestart
	}

	return l.stall.keptRecordsWaiting == diagnose.No && slices.ContainsFunc(remembered.Answers, showsRestart)
}

func (l *loss) wentWithoutStall() bool {
	return l.decision.lossCause == nil && l.stall.keptRecordsWaiting == diagnose.No && !l.leftBetweenEvictions()
}

// findRestarts looks for a host whose consumer keeps leaving the group and coming back, at least three times in ten
// minutes. The argument counts is a filter, and losses for which it returns false are ignored. If several hosts
// qualify, the result describes the one that restarted last.
func (s *groupHistory) findRestarts(counts func(*loss) bool) (found pattern) {
	byHost := groupByHost(slices.Concat(s.earlier, s.losses))

	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		restarted := slices.DeleteFunc(slices.Clone(byHost[host]), func(l *loss) bool { return !counts(l) || !l.isBackSoonOnItsHost() })

		rounds := s.listRounds(restarted, restartsWithin)
		if len(rounds) < minRestarts {
			continue
		}

		others := slices.DeleteFunc(byHost[host], counts)

		hasOtherReason := s.areShortVisits(rounds) || mayBeDeploys(rounds) || areAmidEvictions(rounds, others)
		if hasOtherReason {
			continue
		}

		if next := newPattern(diagnose.PatternRestarts, rounds); found.kind == "" || next.last().After(found.last()) {
			found = next
		}
	}

	return found
}

// isBackSoonOnItsHost reports whether a new member joined from the lost member's host within 90 s of the loss, as when
// the consumer's process is restarted. A KIP-848 member that comes back under its old id isn't new, and hasn't
// restarted.
func (l *loss) isBackSoonOnItsHost() bool {
	if l.dropListing < 0 || l.member.Host == "" {
		return false
	}

	past := l.history
	for i := l.dropListing; i < len(past.listings) && past.listings[i].From.Sub(l.droppedBy) <= longestRestart; i++ {
		if past.hasJoinFrom(l.member.Host, i) {
			return true
		}
	}

	return false
}

func (s *groupHistory) hasJoinFrom(host string, listing int) bool {
	hosts := s.cache.joinedHosts.get(listing, func() map[string]bool {
		joined := map[string]bool{}
		for _, id := range s.newMembers[listing] {
			joined[s.listings[listing].Member(id).Host] = true
		}

		return joined
	})

	return hosts[host]
}

// areAmidEvictions reports whether a host was also evicted for a known cause, at least half as often as it restarted.
// That loop of evictions then keeps its card. For example, a consumer unsubscribes, joins again, and each time is evicted
// before its SyncGroup.
func areAmidEvictions(rounds, otherLosses []*loss) bool {
	evictions := 0
	for _, l := range otherLosses {
		isAmidRounds := l.droppedBy.After(rounds[0].droppedBy)
		if isAmidRounds && l.decision.lossCause != nil && l.looksEvicted() {
			evictions++
		}
	}

	return 2*evictions >= len(rounds)
}

// mayBeDeploys reports whether a deploy, its rollback and a second try can explain a host's repeated restarts. rounds
// has one loss for each restart. There must be at most three, and each must have replaced all members of the group.
func mayBeDeploys(rounds []*loss) bool {
	return len(rounds) <= minRestarts && !slices.ContainsFunc(rounds, (*loss).leftOthersRunning)
}

// leftOthersRunning reports whether some other member stayed in the group from a minute before this member's drop until
// a minute after it. A deploy would have replaced that member too.
func (l *loss) leftOthersRunning() bool {
	past := l.history
	before := past.findListingAt(l.droppedBy.Add(-deployStartUp))
	after := past.findListingAt(l.droppedBy.Add(deployStartUp))

	return l.timeSinceDrop() >= deployStartUp && past.countSurvivorsBetween(before, after) > 0
}

// findListingAt returns the index of the member list that was current at a time, or else of the oldest one.
func (s *groupHistory) findListingAt(at time.Time) int {
	return max(0, sort.Search(len(s.listings), func(i int) bool { return s.listings[i].From.After(at) })-1)
}

// areShortVisits reports whether a host's members that keep coming and going may be those of a health check that joins
// the group briefly. rounds has one loss for each time. Most of the members must have stayed only for seconds. Also,
// other members must have stayed throughout, or the group must have only one host.
func (s *groupHistory) areShortVisits(rounds []*loss) bool {
	visits := 0
	for _, l := range rounds {
		if l.droppedBy.Sub(s.listings[l.findFirstListing()].From) <= timeline.ShortLife {
			visits++
		}
	}

	return 2*visits > len(rounds) && (s.keptMemberThrough(rounds) || len(s.indexHosts().firstListing) == 1)
}

// findSwings looks for a group that is repeatedly scaled out to new hosts and back in, as by an autoscaler, so that
// records wait at each scale-in. Some member must have stayed throughout. That tells scaling from a rollout, which also
// adds members and then removes some, but replaces all of them.
func (s *groupHistory) findSwings() pattern {
	scaledIn := slices.DeleteFunc(slices.Concat(s.earlier, s.losses), func(l *loss) bool {
		wasScaledIn := l.dropListing >= 0 && !l.isFollowedOnItsHost() && !l.showsTimer() && l.undidScaleUp()

		// A crashed pod stays listed until its session ends, so its replacement on a new host also enlarges the group.
		wasReplaced := l.decision.is(diagnose.ProcessReplaced)

		return !wasScaledIn || wasReplaced || !l.heldUpRecords()
	})

	rounds := s.listRounds(scaledIn, repeatedWithin)
	if len(rounds) < minSwings || !s.keptMemberThrough(rounds) {
		return pattern{}
	}

	return newPattern(diagnose.PatternSwings, rounds)
}

// heldUpRecords reports whether the member's departure in a scale-in kept records waiting, either before it left or in
// the rebalance afterwards. A wait of one session timeout doesn't count. Every scale-in takes that long if the software
// sends no LeaveGroup, like Kafka Streams.
func (l *loss) heldUpRecords() bool {
	wait := l.wait.listedFor + l.history.findRebalanceEnd(l.dropListing).Sub(l.droppedBy)
	if l.missedCommits() && l.silence.waited == diagnose.Yes {
		wait = max(wait, l.silence.longest)
	}
	if l.stall.isUnusual() {
		wait = max(wait, l.stall.Waiting.Length())
	}

	session := cmp.Or(l.sessionTimeout(), defaultSession)
	fitsItsSession := wait > session*3/4 && wait < session+harmfulWait
	mayHaveExpired := l.sentNoLeave() || (fitsItsSession && !l.sentLeave())

	return wait >= harmfulWait && !mayHaveExpired
}

// listRounds reduces the losses to one for each restart or scale-in, since one of those may stop several members, such
// as the threads of a process. A loss counts as a new restart only if its member joined after the previous one. The
// result is empty unless the last restart lies in the window, and it goes back at most span from there.
func (s *groupHistory) listRounds(losses []*loss, span time.Duration) (rounds []*loss) {
	for _, l := range losses {
		if len(rounds) == 0 || !s.listings[rounds[len(rounds)-1].lastListing].Has(l.member.ID) {
			rounds = append(rounds, l)
		}
	}

	if len(rounds) == 0 || rounds[len(rounds)-1].droppedBy.Before(s.facts.From()) {
		return nil
	}

	from := rounds[len(rounds)-1].droppedBy.Add(-span)

	return slices.DeleteFunc(rounds, func(l *loss) bool { return l.droppedBy.Before(from) })
}

func (s *groupHistory) keptMemberThrough(rounds []*loss) bool {
	return s.countSurvivorsBetween(rounds[0].findFirstListing(), rounds[len(rounds)-1].dropListing) > 0
}

func newPattern(kind diagnose.ChurnPattern, rounds []*loss) pattern {
	last := rounds[len(rounds)-1]

	found := pattern{kind: kind, member: last.member, pod: last.pod}
	for _, l := range rounds {
		found.moments = append(found.moments, l.droppedBy)
	}

	return found
}
