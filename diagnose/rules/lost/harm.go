package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// repeatsWithin is the time in which [often] evictions are trouble even without lag, since each repeats some records.
const repeatsWithin = 15 * time.Minute

// namesTimer reports whether a timeout or a crash is the loss's cause.
func (l *Loss) namesTimer() bool {
	entry, _ := diagnose.Lookup(l.Class())
	return entry.Family == diagnose.FamilyEvictionTrigger
}

// IsHarmless reports whether a loss hurt nobody: no records waited for the member, or it went in a deploy, a scale-in or
// at the end of a job's run. That never holds if something shows that a running process was evicted or failed.
func (l *Loss) IsHarmless() bool {
	showsEviction := l.lived() || len(l.Log.lines) > 0 || l.Pod.hasFailed() || l.Loops || l.AtCrashSite || l.failedAgain()
	isLatePoll := l.Row.Cause == diagnose.PollInterval && (l.Crawled || l.Row.Support >= Measured)
	missedSync := l.Is(diagnose.JoinSyncRace) && l.isBackOnItsHost()
	if showsEviction || missedSync || (isLatePoll && !l.RolledOut) {
		return false
	}

	// In a deploy, the new process joins before the session ends, or from another host.
	hasResumed := l.Is(diagnose.SessionTimeout) && l.AtSession == Due && l.isBackOnItsHost() && !l.wasSwapped() &&
		l.Back.At.Sub(l.Out.To) <= 2*l.Session.Duration

	return (l.Waited == no && !l.heldUpOthers() && !hasResumed) || l.wasRetired() || l.endedWithRun()
}

// failedAgain reports whether one consumer was evicted twice on its host while other members stayed, which no deploy does.
func (l *Loss) failedAgain() bool {
	twice := func(first, second *Loss) bool {
		if first == nil || second == nil || !first.isListed() || !second.isListed() || first.Member.Host != second.Member.Host {
			return false
		}

		return first.namesTimer() && second.namesTimer() && !second.RolledOut && l.group.compare(first.last, second.last+1).stayed > 0
	}

	return twice(l.previous, l) || twice(l, l.next)
}

// heldUpOthers reports whether records of any partition waited for a rebalance that the member held up.
func (l *Loss) heldUpOthers() bool {
	if !l.Is(diagnose.SickLeader, diagnose.RebalanceTimeout) && !l.NeverSynced {
		return false
	}

	var partitions []diagnose.TopicPartition
	for _, partition := range l.group.Progress.Partitions {
		partitions = append(partitions, partition.TopicPartition)
	}
	waited, _ := l.group.Timeline.FindWaiting(partitions, l.Out.To)

	return waited != no
}

// wasRetired reports whether the member was stopped on purpose, though perhaps without a LeaveGroup. A process that
// crashes or freezes comes back on its host instead.
func (l *Loss) wasRetired() bool {
	isOnlyTimed := l.Row.Support < Stated && l.SentLeave == diagnose.Unknown
	wasStoppedInRebalance := l.Is(diagnose.SickLeader, diagnose.JoinSyncRace) && (isOnlyTimed || l.hasSuccessor())
	mayHaveStopped := l.Row.Support == Open || l.Class().Is(diagnose.FollowsRestart) || wasStoppedInRebalance

	return mayHaveStopped && (l.RolledOut || l.ScaledIn) && (!l.hung() || l.Restart != "")
}

// endedWithRun reports whether the member went as a job's run ended. A group that is empty only briefly, and on no
// schedule, may be a consumer that keeps failing.
func (l *Loss) endedWithRun() bool {
	g := l.group
	if g.Timeline == nil {
		return false
	}

	if g.runs == nil {
		g.runs = []timeline.Run{}
		if role := g.Role(); role.IsScheduled || role.Pause >= timeline.MinStallTimeout {
			g.runs = append(g.runs, g.Timeline.CompleteRuns(timeline.FindUnread(g.cluster.Evidence, g.ID))...)
		}
	}

	return slices.ContainsFunc(g.runs, func(run timeline.Run) bool { return run.To.Sub(l.Out.To).Abs() <= l.Session.Duration })
}

// makesUnhealthy reports whether the member looks evicted in a way that makes its group unhealthy.
func (l *Loss) makesUnhealthy() bool {
	wentWithBroker := l.Coordinator.Trouble == Away || (l.Coordinator.Trouble == Started && l.Coordinator.IsSure && l.IsBack())
	if l.Is(diagnose.RollingDeploy) || l.InSilentDeploy || wentWithBroker || l.IsHarmless() {
		return false
	}

	mayHaveClosed := !l.namesTimer() && (l.SentLeave == yes || l.AtSession == TooShort) && l.Stall.Min < shortestStall
	fellSilent := l.Stall.Min > max(l.Session.Duration/3, timeline.UsualPauses*l.Pace) && !l.Sampled && !l.LastCommit.IsZero()
	ranOutTimer := l.namesTimer() && (l.NeverCommitted || l.Crawled || l.Row.Support >= Measured)
	showsTrouble := l.Process.Did != "" || l.keptID() || l.HeldUp >= timeline.MinStallTimeout || ranOutTimer

	return l.Loops || (!mayHaveClosed && (l.Waited == yes || fellSilent || showsTrouble))
}

// isEviction reports whether a timeout or a crash put the member out, and that did harm.
func (l *Loss) isEviction() bool {
	isSure := l.namesTimer() && (l.Row.Support >= Measured || !l.mayHaveLeftNormally())
	return (isSure && !l.InSilentDeploy && !l.IsHarmless()) || l.makesUnhealthy()
}

// ListEvictions returns the losses of one class for a card. It leaves out the harmless ones if any did harm.
func (g *Group) ListEvictions(class diagnose.Class) Losses {
	losses := g.Losses.Of(class)
	if class == diagnose.RollingDeploy || losses.All((*Loss).IsHarmless) {
		return losses
	}

	return losses.keep(func(l *Loss) bool { return !l.IsHarmless() })
}

// Summarize tells package health, and the rules of other packages, of the group's losses.
func (g *Group) Summarize() facts.GroupPast {
	past := facts.GroupPast{Group: g.ID, Coordinator: g.Coordinator}
	past.HadTrouble = g.now().Sub(g.stored.Recovered) < ledger.Pause || !g.findTroubleStart().IsZero()

	for _, l := range g.Losses {
		how := cmp.Or(when(l.SentLeave == yes, "left by itself"), when(l.SentLeave == no, "was evicted"), "left")
		past.Last = &facts.LastMember{Host: l.Member.Host, Client: l.Member.ClientID, How: how, At: l.Out.To}

		if l.makesUnhealthy() {
			past.Silent++
			past.SilentAt = l.Out.To
		}
	}

	if g.Pattern.goesOn(g.now()) {
		past.Pattern, past.PatternSince, past.PatternCount = g.Pattern.Kind, g.Pattern.moments[0], len(g.Pattern.moments)
	}
	if len(g.Pending) > 0 {
		past.OpenUntil = g.Pending.Last().pendingUntil()
	}

	return past
}
