package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// firstCommitDelay is how long the next owner of a partition may take for its first commit.
const firstCommitDelay = 30 * time.Second

// recurring are the triggers that a process survives, so that it can rejoin and be evicted again.
var recurring = []diagnose.Class{
	diagnose.PollInterval, diagnose.SessionTimeout, diagnose.RebalanceTimeout, diagnose.JoinSyncRace, diagnose.SickLeader,
}

// readSeries finds the evictions that repeat each other, and the trigger that they share. The consumer that takes over a
// slow batch never commits, for example, and so shows little by itself.
func (g *Group) readSeries() {
	var series []Losses
	seriesOf := map[*Loss]int{}
	lastOwner := map[diagnose.TopicPartition]*Loss{}

	for _, l := range g.all {
		if l.isTakeover || !(l.Row.Support == Open || slices.Contains(recurring, l.Row.Cause)) {
			continue
		}

		candidates := Losses{l.previous}
		for _, partition := range l.Member.Partitions {
			candidates = append(candidates, lastOwner[partition])
			lastOwner[partition] = l
		}

		seriesOf[l] = len(series)
		for _, earlier := range candidates {
			if i, isEviction := seriesOf[earlier]; isEviction && l.repeats(earlier) && (l.repeated == nil || earlier.Out.To.After(l.repeated.Out.To)) {
				l.repeated, seriesOf[l] = earlier, i
			}
		}

		if l.repeated == nil {
			series = append(series, nil)
		}
		series[seriesOf[l]] = append(series[seriesOf[l]], l)
	}

	for _, losses := range series {
		g.shareTrigger(losses)
		losses.shareReason()
	}
	g.readLoops()
}

// repeats reports whether a loss hit the same consumer as an earlier one, or the member that took over its partitions. If
// the earlier one wasn't back, only its records can have carried the trouble on, which stop their next owner at once.
func (l *Loss) repeats(earlier *Loss) bool {
	pause := l.Out.To.Sub(earlier.Out.To)
	isSpare := func(l *Loss) bool { return len(l.Member.Partitions) == 0 && l.Row.Support == Open }
	if pause <= min(sameMoment, l.Session.Duration) || pause > ledger.Pause || isSpare(l) || isSpare(earlier) {
		return false
	}

	// A process that a rollout replaced was stopped, so its session says nothing of the trouble before or after it.
	earlierWasStopped := earlier.wasReplacedByRollout() && (earlier.Row.Cause == diagnose.SessionTimeout || earlier.Row.Support == Open)
	laterWasStopped := l.wasReplacedByRollout() && l.Row.Cause == diagnose.SessionTimeout
	if earlierWasStopped || laterWasStopped {
		return false
	}

	// A process survives a recurring trigger. So where one did before, a process that gives way to a new host without a
	// sign of any timer was stopped.
	if earlier.HostGoesOn && l.Row.Support == Open && l.NewHost && !l.HostGoesOn {
		return false
	}

	// Sessions that expire together have a cause of their own, such as the network.
	mayHaveExpired := l.AtSession == Due || (l.AtSession == Possible && l.AtPoll == TooShort)
	if l.Together > 1 && earlier.Together == 1 && mayHaveExpired {
		return false
	}

	wasBack := earlier.IsBack() && earlier.Back.At.Before(l.Out.To)
	return l.previous == earlier || wasBack || l.Out.To.Add(-l.Stall.Max).Sub(earlier.Out.To) <= firstCommitDelay
}

func (l *Loss) wasReplacedByRollout() bool { return l.RolledOut && !l.lived() }

// shareTrigger gives a series the trigger with the best support, and among equals the commonest and then the newest.
// What earlier checks have stored counts first, so that the headline stays as old evictions leave the window. A loss
// keeps its own row if that is better supported, or if a measurement excludes the shared trigger.
func (g *Group) shareTrigger(series Losses) {
	votes := map[diagnose.Class]int{}
	for _, l := range series {
		votes[l.Row.Cause]++
	}

	lead := series[0]
	for _, l := range series {
		if cmp.Or(cmp.Compare(l.Row.Support, lead.Row.Support), cmp.Compare(votes[l.Row.Cause], votes[lead.Row.Cause])) >= 0 {
			lead = l
		}
	}

	trigger, isSure := lead.Row.Cause, lead.Row.Support == Stated || 2*votes[lead.Row.Cause] > len(series)
	stored := eviction.Departures(g.stored.Losses).FindLeadingCause(g.findShownCause())
	isStated := stored.Basis == diagnose.BasisLogLine || stored.Basis == diagnose.BasisAnswer

	if known := triggerOf(stored.Class); lead.Row.Support < Stated && slices.Contains(recurring, known) && (isStated || (stored.Votes > 1 && votes[known] > 0) || lead.Row.Support == Open) {
		trigger, isSure = known, isStated || stored.Votes > 1
	}

	// One loop has one timer, so a member that went sooner refutes the default session for all of them.
	wentTooSoon := func(l *Loss) bool { return l.SameOffset && l.AtSession == TooShort && !l.Session.Known }
	isRefuted := trigger == diagnose.SessionTimeout && !isStated && lead.Row.Support < Measured && series.Any(wentTooSoon)

	if len(series) == 1 || trigger == diagnose.Undecided || isRefuted {
		return
	}

	// A consumer that keeps missing a rebalance is its leader every other time.
	isOfRebalance := func(class diagnose.Class) bool {
		return class == diagnose.SickLeader || class == diagnose.RebalanceTimeout
	}

	shortest := series.findShortestLatePoll()
	for _, l := range series {
		yields := l.Row.Support < Measured || (isSure && l.Row.Support < Stated && l.Reason.Because == "")
		wentSooner := trigger == diagnose.PollInterval && l.Stall.isKnown() && !l.Crawled && l.Stall.Max < shortest/2
		wentSooner = wentSooner || (trigger == diagnose.SessionTimeout && lead.Row.Support < Measured && l.AtSession == TooShort)
		wentLater := trigger == diagnose.SessionTimeout && (l.outlastedSession() || (l.AtSession == TooLong && l.AtPoll == Due && l.Poll.Known))

		if yields && !wentSooner && !wentLater && !l.mayHaveClosed() && (l.isOpen(trigger) || (isOfRebalance(trigger) && isOfRebalance(l.Row.Cause))) {
			l.Series = trigger
		}
	}
}

// findShortestLatePoll returns the shortest stall that ended in a poll timeout, or 0. It stands in for an unknown limit.
func (losses Losses) findShortestLatePoll() time.Duration {
	late := losses.keep(func(l *Loss) bool { return l.Row.Cause == diagnose.PollInterval })
	if len(late) == 0 {
		return 0
	}

	return slices.MinFunc(late, func(a, b *Loss) int { return cmp.Compare(a.Stall.Min, b.Stall.Min) }).Stall.Min
}

// shareReason keeps a series of session timeouts on one card, though each of them hints at another reason or at none.
func (losses Losses) shareReason() {
	unnamed := losses.keep(func(l *Loss) bool {
		return l.Row.Cause == diagnose.SessionTimeout && l.Reason.Name == "" && l.Pod.Ended != yes
	})
	open, dead := unnamed.Of(diagnose.SessionTimeout), unnamed.keep(func(l *Loss) bool { return l.Class().Is(diagnose.ProcessDied) })
	hasCrashed := losses.Any(func(l *Loss) bool { return l.Reason.Name == ReasonCrash })
	isMostlyOpen, hasDeaths := len(open.keep((*Loss).IsBack)) > len(dead), len(dead.Of(diagnose.ProcessGone)) > 0

	for _, l := range unnamed {
		isStillOut := l.Is(diagnose.SessionTimeout) && !l.IsBack() && !l.MayHaveUsedOldID

		switch {
		case !l.lived() && (hasCrashed || (hasDeaths && isStillOut && !isMostlyOpen)):
			l.SeriesClass = diagnose.ProcessGone
		case isMostlyOpen && l.Class().Is(diagnose.ProcessDied):
			l.SeriesClass = diagnose.SessionTimeout
		}
	}
}

func (l *Loss) mayHaveClosed() bool {
	wasStoppedWhileIdle := l.wentWithAll() && !l.IsBack() && l.Silence.isKnown() && l.Silence.Min < slack && l.SentLeave != no
	return l.Row.Support == Open && l.Waited == no && (l.workedUntilItLeft() || wasStoppedWhileIdle)
}

// readLoops marks the recent evictions of consumers that came back on their hosts each time. Clients that stop without
// a LeaveGroup look the same in a deploy and its rollback, but those stop none of them three times.
func (g *Group) readLoops() {
	looksEvicted := func(l *Loss) bool {
		return l.Age() <= repeatsWithin && !l.isTakeover && (l.namesTimer() || (l.Row.Support == Open && l.SentLeave != yes))
	}

	returned := g.all.keep(func(l *Loss) bool { return looksEvicted(l) && l.wentOnFromItsHost() })
	if len(returned) < often || g.Role().IsJob() {
		return
	}

	times := map[*Loss]int{}
	for _, l := range returned {
		times[l] = times[l.previous] + 1
	}

	unlikeRestarts := returned.keep(func(l *Loss) bool { return l.namesTimer() && !l.Class().Is(diagnose.FollowsRestart) })
	if len(unlikeRestarts) < often && !returned.Any(func(l *Loss) bool { return times[l] >= often }) {
		return
	}

	// Beside members that stalled, one that worked until it went has left by itself.
	if returned.Any(func(l *Loss) bool { return l.namesTimer() || l.AtSession == Due }) {
		returned = returned.keep(func(l *Loss) bool { return !l.mayHaveClosed() })
	}

	// The newest eviction counts before its consumer is back, unless a deploy stopped others with it.
	for _, l := range returned {
		l.Loops = true
		if next := l.next; next != nil && looksEvicted(next) && next.mayHaveClosed() == l.mayHaveClosed() && (next.Together == 1 || (next.namesTimer() && l.Together > 1)) && !next.RolledOut {
			next.Loops = true
		}
	}
}
