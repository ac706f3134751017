package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// If __consumer_offsets can't be read, the watcher's samples of a member's committed offsets take the place of its
// commits. They show when the member stopped, from which its deadlines are computed. They also show whether unread
// records waited, which tells an eviction from a normal close.

const (
	// shortestStall is the shortest wait of unread records that counts as a stall. A normal close rarely takes that
	// long. It is three samples without a commit.
	shortestStall = 15 * time.Second
	// coarseInterval is how far apart samples may be before a whole session can hide between two of them.
	coarseInterval = 25 * time.Second
)

// stall is what the watcher's samples of a member's committed offsets show of the time before its drop.
type stall struct {
	timeline.SampledPause
	// isSampled says that the watcher has samples of the member's offsets. field names the part of the group's evidence
	// that holds them, for citations.
	isSampled bool
	field     string
	// isCoarse says that the samples around the last commit or the drop lie so far apart that a whole session could
	// hide between two.
	isCoarse bool
	// restingSince is since when the member's committed offsets hadn't moved. It is copied from
	// [diagnose.MemberOffsets].
	restingSince time.Time

	// start is the span in which the member stopped working. Its From is zero if the member may have stopped before the
	// first sample.
	start timeline.Span
	// keptRecordsWaiting is Yes if unread records waited for so long that the member must have been evicted. It is No
	// if they waited no longer than usual.
	keptRecordsWaiting diagnose.Answer

	// inheritedFrom is an earlier lost member that had stalled on the same records, or nil. wasPassedOn says that a
	// later member stalled on them too.
	inheritedFrom *loss
	wasPassedOn   bool
}

// isEviction reports whether the member's offsets stood still for so long before its drop, while records waited, that
// it must have been evicted and not simply closed.
func (s *stall) isEviction() bool { return s.keptRecordsWaiting == diagnose.Yes }

// isUnusual reports whether unread records waited for the member for longer than they usually did, even if only
// slightly.
func (s *stall) isUnusual() bool { return s.Waiting.Length() > s.Usual }

// measureStalls works out from the watcher's samples for how long each lost member's offsets had stood still before its
// drop. It does so only if __consumer_offsets can't be read. It handles all losses together, because a short standstill
// counts only if the group's usual time between commits is known, or if another member stopped on the same records.
func (s *groupHistory) measureStalls() {
	if s.group.History.Usable() || !s.facts.Evidence.Watcher.Usable() {
		return
	}

	byID := map[string][]int{}
	for i, offsets := range s.group.LostMembers {
		byID[offsets.ID] = append(byID[offsets.ID], i)
	}

	all := slices.Concat(s.earlier, s.losses)
	groupPace := s.findKnownCommitPause()

	for _, l := range all {
		l.measureStall(byID[l.member.ID])
		if l.stall.ShowsPace {
			groupPace.add(l.stall.Usual)
		}
	}

	for i, l := range all {
		if !l.stall.isSampled {
			continue
		}

		l.applyPace(groupPace)
		l.inheritStall(all[max(0, i-maxEarlier):i])
	}

	for _, l := range all {
		l.stall.keptRecordsWaiting = l.judgeStall()
	}
}

// commitPace is how long records usually wait for a commit in a group.
type commitPace struct {
	// expected is the time that follows from the group's software and from the commit schedule that the bot has
	// learned. seen is the time in the samples of the group's lost members, and isSeen says that there is one.
	expected, seen time.Duration
	isSeen         bool
}

func (p *commitPace) add(usual time.Duration) {
	p.seen = max(p.seen, usual)
	p.isSeen = true
}

func (s *groupHistory) findKnownCommitPause() commitPace {
	learned := time.Duration(s.group.Schedule.CommitPauseSeconds) * time.Second

	return commitPace{expected: max(learned, s.readerKind().CommitInterval)}
}

// measureStall works out how long the member's committed offsets had stood still before its drop, and stores that in
// l.stall. It goes by the bot's periodic samples of the offsets. A member that is closed normally commits until it
// goes, so a stall points to an eviction. withItsID are the indexes in the group's LostMembers of the samples for this
// member id.
func (l *loss) measureStall(withItsID []int) {
	if l.lastListing < 0 {
		return
	}

	offsets, field := l.findOffsets(withItsID)
	if len(offsets.Samples) == 0 {
		return
	}

	pause := timeline.MeasureSampledPause(offsets.Samples, len(l.member.Partitions), l.history.rebalancedDuring)
	l.stall = stall{
		SampledPause: pause,
		isSampled:    true,
		field:        field,
		isCoarse:     max(pause.Commit.Length(), l.droppedBy.Sub(offsets.SampledUntil())) > coarseInterval,
		restingSince: offsets.RestingSince,
	}
}

// findOffsets returns the watcher's samples of the offsets that the member committed before this loss, and the name of
// the evidence's field that holds them. A KIP-848 member keeps its id, and so may have a set of samples for each time
// that it was lost. If the watcher kept no samples by member, and all members went together, the sum of the group's
// offsets is used.
func (l *loss) findOffsets(withItsID []int) (offsets diagnose.MemberOffsets, field string) {
	group := l.history.group
	joined := l.findLastJoin().Add(-clockSkew)

	for _, i := range slices.Backward(withItsID) {
		if until := group.LostMembers[i].SampledUntil(); until.After(joined) && !until.After(l.droppedBy) {
			return group.LostMembers[i], fmt.Sprintf("lost_members[%d]", i)
		}
	}

	if l.survivors > 0 || len(l.member.Partitions) == 0 || len(group.LostMembers) > 0 {
		return offsets, ""
	}

	stay := timeline.Span{From: joined, To: l.droppedAfter.Add(clockSkew)}
	offsets.Samples = timeline.Of(l.history.facts, group).ListSummedSamples(stay)

	return offsets, "lag"
}

// rebalancedDuring reports whether a snapshot from the admin API shows a classic group in a rebalance during the span.
// A rebalance stops all members, so a pause in a member's commits at that time says nothing about how often the member
// usually commits.
func (s *groupHistory) rebalancedDuring(span timeline.Span) bool {
	return slices.ContainsFunc(s.listings, func(listed listing) bool {
		return listed.State.IsJoiningOrSyncing() && listed.From.Before(span.To) && listed.Until.After(span.From)
	})
}

// applyPace estimates when a lost member stopped working, from the bot's periodic samples of its offsets. That moment
// lies between its last commit and the time at which its next commit was overdue. So applyPace needs the time that
// records usually wait for a commit, which it also stores. A member with too few commits of its own gets that time from
// its group.
func (l *loss) applyPace(group commitPace) {
	stalled := &l.stall
	if !stalled.ShowsPace {
		stalled.Usual = max(stalled.Usual, group.seen)
		stalled.ShowsPace = group.isSeen
	}

	stalled.Usual = max(stalled.Usual, group.expected)
	stalled.start.From = timeline.Later(stalled.Commit.From, l.findLastAbsence())

	// A classic member must poll to take part in a rebalance, so it can't have stopped before its last one.
	if rebalance, found := l.findLastSampledRebalance(); found {
		stalled.start.From = timeline.Later(stalled.start.From, rebalance.From)

		if !stalled.Waiting.From.IsZero() {
			stalled.Waiting.From = timeline.Earlier(timeline.Later(stalled.Waiting.From, rebalance.To), stalled.Waiting.To)
		}
	}

	if !stalled.Waiting.From.IsZero() {
		stalled.start.To = stalled.Waiting.From.Add(max(stalled.Usual, autoCommitInterval))
	}
}

// findLastSampledRebalance finds the last rebalance that a classic member took part in. It returns the span between the
// two snapshots in which that rebalance ended.
func (l *loss) findLastSampledRebalance() (_ timeline.Span, found bool) {
	if !l.history.isClassic() {
		return timeline.Span{}, false
	}

	for i := l.lastListing; i > 0; i-- {
		before := l.history.listings[i-1]
		listed := l.history.listings[i]

		mayBeStaticRestart := l.isStatic() && before.IsSettled() && len(before.IDs) == len(listed.IDs)
		if listed.IsSettled() && !mayBeStaticRestart {
			return timeline.Span{From: before.Until, To: listed.From}, true
		}
	}

	return timeline.Span{}, false
}

// inheritStall notes that the member stopped on the same unread records as earlier lost members, which points to those
// records as the cause. It sets this member's inheritedFrom to the oldest of them, and marks each of them with
// wasPassedOn.
func (l *loss) inheritStall(earlier []*loss) {
	restingSince := l.stall.restingSince
	if !l.stall.isUnusual() || restingSince.IsZero() {
		return
	}

	for _, before := range slices.Backward(earlier) {
		restedThrough := !restingSince.After(before.droppedAfter) && before.droppedBy.Before(l.droppedAfter)
		if restedThrough && before.stall.isUnusual() && slices.ContainsFunc(l.member.Partitions, before.heldPartition) {
			before.stall.wasPassedOn = true
			l.stall.inheritedFrom = before
		}
	}
}

// judgeStall tells an eviction from a normal shutdown by the group's sampled offsets. Yes means that the member's
// committed offsets had stood still before its drop, with records waiting, for so long that it wasn't simply closed. No
// means that the pause was nothing unusual, and Unknown that the samples can't tell.
func (l *loss) judgeStall() diagnose.Answer {
	stalled := &l.stall
	waited := stalled.Waiting.Length()

	switch {
	case !stalled.isSampled:
		return diagnose.Unknown
	case l.wentAmidLeaderStall(), l.crawledRepeatedly():
		return diagnose.Yes
	case !stalled.isUnusual() && stalled.isCoarse:
		return diagnose.Unknown
	case !stalled.isUnusual():
		return diagnose.No
	case l.mayHaveAwaitedOthers():
		return diagnose.Unknown
	case waited >= timeline.MinStallTimeout, stalled.ShowsPace && waited >= shortestStall:
		return diagnose.Yes
	case l.stallRepeats(), l.findPreviousLoss() != nil && l.findPreviousLoss().stall.isSampled && stalled.ShowsPace:
		return diagnose.Yes
	default:
		return diagnose.Unknown
	}
}

// wentAmidLeaderStall reports whether the member went while its group was waiting for the leader's assignment. Nobody
// can read then, so it says nothing about this member that its offsets stood still.
func (l *loss) wentAmidLeaderStall() bool {
	return !l.history.listings[l.lastListing].IsSettled() && l.sawLeaderStall()
}

// mayHaveAwaitedOthers reports whether the member may have stalled only because it was waiting in a rebalance that
// another member held up. The signs are that the rebalance went on after its drop, or that other members were dropped
// with it.
func (l *loss) mayHaveAwaitedOthers() bool {
	goesOnWithoutIt := l.dropListing >= 0 && l.history.listings[l.dropListing].State == diagnose.GroupPreparingRebalance

	return l.stalledWithRebalance() && (goesOnWithoutIt || l.together > 1)
}

// stalledWithRebalance reports whether the member's offsets stopped moving only with, or after, the start of the
// rebalance in which it was dropped. The rebalance may then be why they stopped, rather than a slow batch.
func (l *loss) stalledWithRebalance() bool {
	if l.wait.at < 0 {
		return !l.history.isClassic() && l.measureTimeInRebalance() >= l.stall.Waiting.Length()-watcherInterval-clockSkew
	}

	return l.history.listings[l.wait.at].From.Sub(l.stall.Waiting.From) < shortestStall
}

// stallRepeats reports whether another member also stopped committing at the same records as this member, and was lost
// too, before or after this one. That suggests that the records stop whichever consumer gets them.
func (l *loss) stallRepeats() bool { return l.stall.inheritedFrom != nil || l.stall.wasPassedOn }

// checkNextOwnerStalls tells whether the consumer that took over the lost member's partitions is stuck on the same
// records. A Yes suggests that the records are at fault, and not the lost member's process. The answer is Unknown if
// the offsets weren't read, or a stuck partition hasn't had a new owner for long enough.
func (l *loss) checkNextOwnerStalls() diagnose.Answer {
	if l.stallRepeats() {
		return diagnose.Yes
	}
	if !l.history.group.Progress.Usable() {
		return diagnose.Unknown
	}

	groupTimeline := timeline.Of(l.history.facts, l.history.group)
	answer := diagnose.No

	for _, partition := range l.listHeldProgress() {
		hasMoved := partition.Still.IsZero() || partition.Still.After(l.droppedAfter.Add(clockSkew))
		if hasMoved || partition.Waiting() <= timeline.MarkerLag {
			continue
		}

		assigned := timeline.Later(l.droppedBy, groupTimeline.FindAssignment(partition.TopicPartition, partition.Owner))
		if partition.Owner != "" && l.history.facts.At().Sub(assigned) >= max(l.stall.Usual, shortestStall) {
			return diagnose.Yes
		}

		answer = diagnose.Unknown
	}

	return answer
}

// measureSampledBacklog returns how many records were unread when a lost member stopped committing, and whether that
// was clearly more than usual. It uses the bot's periodic samples of the offsets. If the member took over records on
// which earlier members had stalled, the result is the backlog of the first of them, since everything after that piled
// up because of the stall.
func (l *loss) measureSampledBacklog() (unread float64, behind diagnose.Answer) {
	first := l
	for first.stall.inheritedFrom != nil {
		first = first.stall.inheritedFrom
	}

	return float64(first.stall.Unread), first.stall.WasBehind
}

// crawled reports whether the member kept committing until it went, but so slowly that it finished less than one batch
// after it had fallen behind. It may have been committing record by record inside one long batch.
func (l *loss) crawled() bool {
	stalled := &l.stall
	isWithinBatch := stalled.ReadWhileBehind > 0 && stalled.ReadWhileBehind < largestBatch

	return !stalled.isUnusual() && stalled.WasBehind == diagnose.Yes && isWithinBatch
}

// crawledRepeatedly reports whether the member's client was lost twice in a row, each time while it slowly committed
// its way through one batch. A deploy would stop it only once.
func (l *loss) crawledRepeatedly() bool {
	if !l.crawled() {
		return false
	}

	returnedAs := func(first, next *loss) bool { return first.rejoinedFromSameHost() && first.rejoinedAs(next) }

	return slices.ContainsFunc(slices.Concat(l.listAdjacentEarlier(), l.listAdjacentLosses()), func(other *loss) bool {
		return other.crawled() && (returnedAs(l, other) || returnedAs(other, l))
	})
}

// committedUntilItLeft reports whether the sampled offsets show that the member committed at its usual pace until right
// before it went, and kept no records waiting. That points to a normal shutdown and not to an eviction. A member that
// was only creeping through one long batch doesn't count.
func (l *loss) committedUntilItLeft() bool {
	stalled := &l.stall
	if stalled.keptRecordsWaiting != diagnose.No || stalled.Commit.To.IsZero() || l.crawled() {
		return false
	}

	return l.droppedAfter.Sub(stalled.Commit.To) <= stalled.Usual+exactWithin
}

// formatStall words how long the lost member had committed nothing while records waited, such as "about 40 s". The time
// is rounded to 10 s, because it comes from periodic samples of the offsets. The result is "" if the pause was no
// longer than was usual for the member.
func (l *loss) formatStall() string {
	const rounding = 10 * time.Second

	if !l.stall.isUnusual() {
		return ""
	}

	// On average, the stall began half a sampling interval before its first sample and ended as long after its last.
	return "about " + say.Seconds((l.stall.Waiting.Length() + watcherInterval).Round(rounding))
}

// describeStall returns a sentence on what the watcher's samples show of the member's end, such as "the consumer
// committed until it left", or on why they show nothing. It is empty if __consumer_offsets was read, since that shows
// the exact commits.
func (l *loss) describeStall() string {
	stalled := &l.stall

	switch {
	case l.history.group.History.Usable() || l.isFromLogOnly() || l.isFromClientOnly() || l.isWorker():
		return ""
	case stalled.isUnusual():
		return "the consumer had committed nothing for " + l.formatStall() + " while records waited"
	case !stalled.isSampled && len(l.member.Partitions) == 0: // it had no offsets to sample
		return ""
	case !stalled.isSampled || stalled.isCoarse:
		return "my samples of the offsets are too far apart to show how the consumer stopped"
	case l.crawled():
		return "the consumer was working off a backlog"
	case l.committedUntilItLeft():
		return "the consumer committed until it left"
	default:
		return "the consumer had nothing to read, so its commits don't show how it stopped"
	}
}

// citeStall cites the watcher's samples that show how the member's offsets moved before its drop. It returns the zero
// citation if there are no such samples.
func (l *loss) citeStall() diagnose.Citation {
	if !l.stall.isSampled {
		return diagnose.Citation{}
	}

	path := diagnose.PathOfGroup(l.history.group.ID, l.stall.field)

	return facts.Cite(path, l.describeStall(), l.history.facts.Evidence.Watcher.Reading)
}
