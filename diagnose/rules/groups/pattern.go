package groups

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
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

	// minAdditions is how often a host must have added members, each time at least betweenAdditions after the last. The
	// threads of one process join closer together.
	minAdditions     = 3
	betweenAdditions = 20 * time.Second
)

// pattern is what keeps happening to a group's members: one host restarts, the group is scaled out and in, or one host
// adds members. The zero value is no pattern.
type pattern struct {
	kind diagnose.ChurnPattern
	// moments are when it happened, oldest first: each restart of one host, each scale-in, or each addition.
	moments []time.Time
	// member is the member that was last restarted or removed, or one on the host that adds members.
	member diagnose.RecordMember
	// pod is what Kubernetes' metrics show of the member that was last restarted or removed.
	pod podView
}

func (p pattern) last() time.Time { return p.moments[len(p.moments)-1] }

// goesOn reports whether the pattern is still active, because its next restart or scale-in isn't overdue. A pattern of
// growth is always active.
func (p pattern) goesOn(now time.Time) bool {
	if p.kind == "" {
		return false
	}

	wait := timeline.MinStallTimeout
	for i := 1; i < len(p.moments); i++ {
		wait = max(wait, p.moments[i].Sub(p.moments[i-1])*3/2)
	}

	return p.kind == diagnose.PatternGrowth || now.Sub(p.last()) <= wait // abandoned members stay until their process ends
}

// recognisePattern looks for a pattern in the group as a whole. If it finds one, the pattern gets the finding, and the
// causes that were only guessed for single losses are withdrawn.
func (s *groupHistory) recognisePattern() {
	if s.findRole().IsJob() || slices.ContainsFunc(s.listCrashSites(), crashSite.showsCrashes) {
		return
	}

	if s.pattern = s.findGrowth(); s.pattern.kind != "" {
		// The host's process keeps creating consumers without closing the old ones. Those do exceed their timeouts, but
		// neither a longer timeout nor a smaller batch would help, so their losses get no finding.
		s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool { return l.member.Host == s.pattern.member.Host })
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

// joinPattern makes the loss a normal close, so that it gets no finding of its own and counts as no eviction.
func (l *loss) joinPattern() {
	l.isInPattern = true
	l.closedForRestart = false
	l.decision.lossCause = l.decision.assessmentOf(diagnose.RollingDeploy).lossCause
	l.decision.alternatives = nil
	l.decision.outvoted = nil
}

// reopenGuessedCauses makes losses undecided again in a group where a host keeps losing members that hadn't stalled.
// Samples of offsets don't show whether such members restart, or outlast a short session timeout. A few of them stall
// first by chance, and get a cause from that. If those are at most a quarter of the losses, their cause is withdrawn,
// so that it doesn't speak for the rest.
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

// showsTimer reports whether there is real evidence that a timeout ended the membership: a normal close is excluded, a
// log or a person names the cause, or the member hung for minutes.
func (l *loss) showsTimer() bool {
	if l.decision.is(diagnose.RollingDeploy) || l.decision.is(diagnose.RemovedByAdmin) || l.isSaidToRestart() {
		return false
	}

	wasNotClosed := l.decision.assessmentOf(diagnose.RollingDeploy).fit == excluded

	return wasNotClosed || l.decision.isStated || l.answer != "" || l.hungBeforeItWent()
}

// seemsClosed reports whether the member left without being evicted, and not for a restart that somebody made as a fix.
func (l *loss) seemsClosed() bool {
	hasClosed := !l.looksEvicted() && !l.showsTimer()

	return (hasClosed || l.isSaidToRestart()) && !l.wasRestarted() && !l.wasLostInOutage()
}

// isSaidToRestart reports whether the member went without a stall, and a person has answered that a consumer's log
// shows a restart. Samples of offsets alone don't tell a restart from a short session that runs out.
func (l *loss) isSaidToRestart() bool {
	remembered := l.history.remembered
	showsRestart := func(given diagnose.GivenAnswer) bool {
		isOfThisTrouble := remembered.Recovered.IsZero() || l.droppedBy.Before(remembered.Recovered)

		return isOfThisTrouble && eviction.ReadLogSign(given) == eviction.SignRestart
	}

	return l.stall.keptRecordsWaiting == diagnose.No && slices.ContainsFunc(remembered.Answers, showsRestart)
}

func (l *loss) wentWithoutStall() bool {
	return l.decision.lossCause == nil && l.stall.keptRecordsWaiting == diagnose.No
}

// findRestarts looks for a host whose consumer keeps going and coming back. It considers only the losses for which
// counts returns true. Of several such hosts it returns the one that restarted last.
func (s *groupHistory) findRestarts(counts func(*loss) bool) (found pattern) {
	byHost := groupByHost(slices.Concat(s.earlier, s.losses))

	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		restarted := slices.DeleteFunc(byHost[host], func(l *loss) bool { return !counts(l) || !l.isBackSoonOnItsHost() })

		rounds := s.listRounds(restarted, restartsWithin)
		if len(rounds) < minRestarts || s.areShortVisits(rounds) || mayBeDeploys(rounds) {
			continue
		}

		if next := newPattern(diagnose.PatternRestarts, rounds); found.kind == "" || next.last().After(found.last()) {
			found = next
		}
	}

	return found
}

// isBackSoonOnItsHost reports whether a new member joined from the lost member's host within longestRestart. A KIP-848
// member that comes back under its old id isn't new, and hasn't restarted.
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

// mayBeDeploys reports whether a deploy, its rollback and a second try can explain the restarts: there were at most
// three, and each replaced the whole group.
func mayBeDeploys(rounds []*loss) bool {
	return len(rounds) <= minRestarts && !slices.ContainsFunc(rounds, (*loss).leftOthersRunning)
}

// leftOthersRunning reports whether another member stayed from a minute before the drop until a minute after it.
func (l *loss) leftOthersRunning() bool {
	past := l.history
	findListingAt := func(at time.Time) int {
		return max(0, sort.Search(len(past.listings), func(i int) bool { return past.listings[i].From.After(at) })-1)
	}

	before := findListingAt(l.droppedBy.Add(-deployStartUp))
	after := findListingAt(l.droppedBy.Add(deployStartUp))

	return l.timeSinceDrop() >= deployStartUp && past.countSurvivorsBetween(before, after) > 0
}

// areShortVisits reports whether the lost members may be those of a health check that joins the group briefly. Most of
// them must have stayed only for seconds. Also, other members must have stayed throughout, or the group must have only
// one host.
func (s *groupHistory) areShortVisits(rounds []*loss) bool {
	visits := 0
	for _, l := range rounds {
		if l.droppedBy.Sub(s.listings[l.findFirstListing()].From) <= timeline.ShortLife {
			visits++
		}
	}

	return 2*visits > len(rounds) && (s.keptMemberThrough(rounds) || len(s.indexHosts().firstListing) == 1)
}

// findSwings finds a group that is repeatedly scaled out to new hosts and back in, if records wait at each scale-in.
// Some member must have stayed throughout. A rollout also adds members and then removes some, but replaces all of them.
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

// listRounds reduces the losses to one for each restart or scale-in. A loss starts a new round only if its member
// joined after the previous round. So the threads of one process count once, and so do pods behind one address. The
// result is empty unless the last round lies in the window, and it reaches back at most span.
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

// findGrowth finds a host that keeps adding members, although they get no partition or hold up rebalances. Pods behind
// one address that are scaled out do neither.
func (s *groupHistory) findGrowth() pattern {
	// A killed process, and a JoinGroup that its client gave up, stay listed for a session timeout. So only members
	// count that were listed longer ago than that, and still are.
	settled := -1
	for i, listed := range s.listings {
		if listed.IsSettled() && s.facts.At().Sub(listed.From) > defaultSession+exactWithin {
			settled = i
		}
	}

	if settled < 0 || !s.suffersFromMembers(s.listings[settled]) {
		return pattern{}
	}

	present := s.listings[len(s.listings)-1]
	lasting := countByHost(slices.DeleteFunc(slices.Clone(s.listings[settled].Members), func(member diagnose.RecordMember) bool {
		return !present.Has(member.ID)
	}))

	for _, host := range slices.Sorted(maps.Keys(lasting)) {
		if lasting[host] < minAdditions {
			continue
		}

		growth, before := s.listAdditions(host)
		if len(growth.moments) >= minAdditions && lasting[host] >= before+2 {
			return growth
		}
	}

	return pattern{}
}

// suffersFromMembers reports whether several members have no partition, or a rebalance has waited for minutes.
func (s *groupHistory) suffersFromMembers(settled listing) bool {
	idle := 0
	for _, member := range settled.Members {
		if len(member.Partitions) == 0 {
			idle++
		}
	}

	wasWaitedFor := func(l *loss) bool { return l.wait.listedFor >= timeline.MinStallTimeout }
	hasIdleMembers := idle > 1 && idle < len(settled.Members) // without any partitions, the assignment may be hidden

	return hasIdleMembers || slices.ContainsFunc(s.losses, wasWaitedFor)
}

// listAdditions returns the recent moments at which a host's number of members rose. before is the highest number that
// the host had kept for minutes until then. It is 0 if the host was only starting up.
func (s *groupHistory) listAdditions(host string) (growth pattern, before int) {
	growth.kind = diagnose.PatternGrowth
	size := 0
	var sizeSince time.Time
	isOnHost := func(member diagnose.RecordMember) bool { return member.Host == host }

	for i, listed := range s.listings {
		previous := size
		if size = countByHost(listed.Members)[host]; size == previous {
			continue
		}

		isFirst := len(growth.moments) == 0
		if isFirst && listed.From.Sub(sizeSince) >= timeline.MinStallTimeout {
			before = max(before, previous)
		}
		sizeSince = listed.From

		isRecent := before > 0 && s.facts.At().Sub(listed.From) <= repeatedWithin
		isApart := isFirst || listed.From.Sub(growth.last()) >= betweenAdditions

		if size > previous && s.hasJoinFrom(host, i) && isRecent && isApart {
			growth.moments = append(growth.moments, listed.From)
			growth.member = listed.Members[slices.IndexFunc(listed.Members, isOnHost)]
		}
	}

	return growth, before
}

func countByHost(members []diagnose.RecordMember) map[string]int {
	counts := map[string]int{}
	for _, member := range members {
		counts[member.Host]++
	}

	return counts
}
