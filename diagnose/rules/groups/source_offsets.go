package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// Without __consumer_offsets, the watcher's samples of a member's offsets stand in for its commits. They show when it
// stopped, which the deadlines read, and whether records waited, which tells an eviction from a clean exit.

const (
	// shortestStall is a wait that a clean shutdown rarely causes. It takes three samples without a commit.
	shortestStall = 15 * time.Second
	// coarseInterval is how far apart samples may be before a whole session can hide between two of them.
	coarseInterval = 25 * time.Second
)

// stall is what the samples show of the time before a member's drop.
type stall struct {
	timeline.SampledPause
	// isSampled says that there are samples, and field is where the group's evidence has them.
	isSampled bool
	field     string
	// isCoarse says that they lie too far apart around the last commit or the drop.
	isCoarse bool
	// restingSince is as in [diagnose.MemberOffsets].
	restingSince time.Time

	// start is when the member stopped. Its From is zero if that may have been before the first sample.
	start timeline.Span
	// keptRecordsWaiting is Yes after a stall that makes the departure an eviction, and No without any.
	keptRecordsWaiting diagnose.Answer

	// inheritedFrom is the member that had stalled on the same records before, and wasPassedOn says that a later one did.
	inheritedFrom *loss
	wasPassedOn   bool
}

// isEviction reports whether the member went after a stall.
func (s *stall) isEviction() bool { return s.keptRecordsWaiting == diagnose.Yes }

// isUnusual reports whether records waited for longer than they had before, however briefly.
func (s *stall) isUnusual() bool { return s.Waiting.Length() > s.Usual }

// measureStalls reads the samples of the lost members. Whether a short stall counts depends on the other losses.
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
	// expected follows from its software and its learned schedule, and seen from the samples of its lost members.
	expected, seen time.Duration
	isSeen         bool
}

func (p *commitPace) add(usual time.Duration) {
	p.seen = max(p.seen, usual)
	p.isSeen = true
}

func (s *groupHistory) findKnownCommitPause() commitPace {
	learned := time.Duration(s.group.Habit.CommitPauseSeconds) * time.Second

	return commitPace{expected: max(learned, s.readerKind().CommitInterval)}
}

// measureStall reads the member's samples, given the indexes of those with its id.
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

// findOffsets returns the samples of the member's last stay; a KIP-848 member has several under one id. Where the
// watcher kept none and all members went together, the sums of the group stand for them.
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

// rebalancedDuring reports whether a snapshot shows a classic group in a rebalance, which stops all its members.
func (s *groupHistory) rebalancedDuring(span timeline.Span) bool {
	return slices.ContainsFunc(s.listings, func(listed listing) bool {
		return listed.State.IsJoiningOrSyncing() && listed.From.Before(span.To) && listed.Until.After(span.From)
	})
}

// applyPace dates the member's stop. One that has hardly committed is taken to have the pace of the others.
func (l *loss) applyPace(group commitPace) {
	stalled := &l.stall
	if !stalled.ShowsPace {
		stalled.Usual = max(stalled.Usual, group.seen)
		stalled.ShowsPace = group.isSeen
	}

	stalled.Usual = max(stalled.Usual, group.expected)
	stalled.start.From = moment.Later(stalled.Commit.From, l.findLastAbsence())

	// A classic member takes part in a rebalance by polling, so it was at work then.
	if rebalance, found := l.findLastSampledRebalance(); found {
		stalled.start.From = moment.Later(stalled.start.From, rebalance.From)

		if !stalled.Waiting.From.IsZero() {
			stalled.Waiting.From = moment.Earlier(moment.Later(stalled.Waiting.From, rebalance.To), stalled.Waiting.To)
		}
	}

	if !stalled.Waiting.From.IsZero() {
		stalled.start.To = stalled.Waiting.From.Add(max(stalled.Usual, autoCommitInterval))
	}
}

// findLastSampledRebalance returns between which snapshots the last rebalance ended that a classic member took part in.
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

// inheritStall links the member to the last of some earlier ones that had stalled on the same records.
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

// judgeStall tells whether the member kept records waiting for so long that it wasn't simply closed.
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

// wentAmidLeaderStall reports whether the member went while its group waited for an assignment, and so read nothing.
func (l *loss) wentAmidLeaderStall() bool {
	return !l.history.listings[l.lastListing].IsSettled() && l.sawLeaderStall()
}

// mayHaveAwaitedOthers reports whether the member stopped only for a rebalance that needn't have waited for it.
func (l *loss) mayHaveAwaitedOthers() bool {
	goesOnWithoutIt := l.dropListing >= 0 && l.history.listings[l.dropListing].State == groupstate.PreparingRebalance

	return l.stalledWithRebalance() && (goesOnWithoutIt || l.together > 1)
}

// stalledWithRebalance reports whether the member's stall began with the rebalance in which it went, or after that.
func (l *loss) stalledWithRebalance() bool {
	if l.wait.at < 0 {
		return !l.history.isClassic() && l.measureTimeInRebalance() >= l.stall.Waiting.Length()-watcherInterval-clockSkew
	}

	return l.history.listings[l.wait.at].From.Sub(l.stall.Waiting.From) < shortestStall
}

// stallRepeats reports whether another lost member stalled on the same records, before or after this one.
func (l *loss) stallRepeats() bool { return l.stall.inheritedFrom != nil || l.stall.wasPassedOn }

// checkNextOwnerStalls tells whether the records on which the member stalled stop their next owner too.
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

		assigned := moment.Later(l.droppedBy, groupTimeline.FindAssignment(partition.TopicPartition, partition.Owner))
		if partition.Owner != "" && l.history.facts.At().Sub(assigned) >= max(l.stall.Usual, shortestStall) {
			return diagnose.Yes
		}

		answer = diagnose.Unknown
	}

	return answer
}

// measureSampledBacklog is [loss.measureBacklog] by samples. What an inherited stall has piled up is no backlog.
func (l *loss) measureSampledBacklog() (unread float64, behind diagnose.Answer) {
	first := l
	for first.stall.inheritedFrom != nil {
		first = first.stall.inheritedFrom
	}

	return float64(first.stall.Unread), first.stall.WasBehind
}

// crawled reports whether the member committed until it went, but less than one batch since it had fallen behind.
func (l *loss) crawled() bool {
	stalled := &l.stall
	isWithinBatch := stalled.ReadWhileBehind > 0 && stalled.ReadWhileBehind < largestBatch

	return !stalled.isUnusual() && stalled.WasBehind == diagnose.Yes && isWithinBatch
}

// crawledRepeatedly reports whether the member's client was lost twice in a row amid one batch. A deploy ends it once.
func (l *loss) crawledRepeatedly() bool {
	if !l.crawled() {
		return false
	}

	returnedAs := func(first, next *loss) bool { return first.isBackOnItsHost() && first.rejoinedAs(next) }

	return slices.ContainsFunc(slices.Concat(l.listAdjacentEarlier(), l.listAdjacentLosses()), func(other *loss) bool {
		return other.crawled() && (returnedAs(l, other) || returnedAs(other, l))
	})
}

// committedUntilItLeft reports whether the samples show the member at work right before it went.
func (l *loss) committedUntilItLeft() bool {
	stalled := &l.stall
	if stalled.keptRecordsWaiting != diagnose.No || stalled.Commit.To.IsZero() || l.crawled() {
		return false
	}

	return l.droppedAfter.Sub(stalled.Commit.To) <= stalled.Usual+exactWithin
}

// formatStall says roughly for how long the member's offsets had stood still when it went.
func (l *loss) formatStall() string {
	const rounding = 10 * time.Second

	if !l.stall.isUnusual() {
		return ""
	}

	// Half an interval has passed on average before the first sample, and after the last.
	return "about " + say.Seconds((l.stall.Waiting.Length() + watcherInterval).Round(rounding))
}

// describeStall says what the member's offsets show, or why they show nothing. It is empty where its commits were read.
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
		return "no records waited for the consumer, so its offsets don't show how it stopped"
	}
}

// citeStall cites the member's samples. It has no path without them.
func (l *loss) citeStall() diagnose.Citation {
	if !l.stall.isSampled {
		return diagnose.Citation{}
	}

	path := diagnose.PathOfGroup(l.history.group.ID, l.stall.field)

	return facts.Cite(path, l.describeStall(), l.history.facts.Evidence.Watcher.Reading)
}
