package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

// Support says what a cause rests on.
type Support int

// The supports, the weakest first.
const (
	// Open names no cause.
	Open Support = iota
	// Assumed rests on default timeouts, or on which cause is commoner.
	Assumed
	// Measured rests on the member's own timeouts, or on its metrics.
	Measured
	// Stated rests on a log line, a person's answer, or what happened to the whole group.
	Stated
)

func (s Support) String() string { return [...]string{"open", "assumed", "measured", "stated"}[s] }

// Row names the trigger of the departures for which it is the first that holds.
type Row struct {
	Cause   diagnose.Class
	Support Support
	// Because is the row's condition in words.
	Because string
	holds   func(f *Features) bool
}

const (
	yes = diagnose.Yes
	no  = diagnose.No
)

// table goes from the strongest evidence to the weakest.
var table = []Row{
	// What happened to the whole group.
	{diagnose.GroupMetadataLost, Stated, "the group's state was reset as it went", func(f *Features) bool {
		return f.StateLost
	}},
	{diagnose.CoordinatorTrouble, Stated, "its coordinator was in trouble that no client makes", func(f *Features) bool {
		wasDropped := f.mayHaveExpired() || (f.Coordinator.Trouble == Frozen && f.UsedOldID == yes)
		return f.Coordinator.IsSure && (f.Coordinator.Trouble == Away || (wasDropped && !f.said(PolledLate)))
	}},

	// What a log or a person says.
	{diagnose.RemovedByAdmin, Stated, "the broker's log says that an admin removed it", says(Removed)},
	{diagnose.RebalanceTimeout, Stated, "the broker's log says that it hadn't rejoined in time", says(RejoinedLate)},
	{diagnose.PollInterval, Stated, "a log says that its max.poll.interval.ms ran out", func(f *Features) bool {
		return f.said(PolledLate) && !f.missedRebalance() && !f.contradictsLatePoll()
	}},
	{diagnose.PollInterval, Stated, "somebody found a poll timeout in its log", func(f *Features) bool {
		wasDeployedAway := f.RolledOut && f.workedUntilItLeft() && !f.Crawled // the question was about those that stalled
		return f.Answer == eviction.SignPollTimeout && f.mayHavePolledLate() && !f.contradictsLatePoll() && !wasDeployedAway
	}},
	{diagnose.SickLeader, Stated, "a member gave up waiting for the assignment, which the group's leader hands out", func(f *Features) bool {
		return f.AwaitedLeader && (f.said(SyncedLate) || f.isFromLogOnly())
	}},
	{diagnose.JoinSyncRace, Stated, "a log shows that it never finished joining", func(f *Features) bool {
		isAnswered := f.Answer == eviction.SignSyncRejected && !f.AwaitedLeader && !f.KIP848
		return ((f.said(SyncedLate) || isAnswered) && !f.workedUntilItLeft()) || (isAnswered && f.Sampled)
	}},
	{diagnose.SessionTimeout, Stated, "a log shows that its process ended", func(f *Features) bool {
		return f.said(Crashed) && f.mayHaveExpired()
	}},
	{diagnose.RollingDeploy, Stated, "a log says that it closed", says(Closed)},

	// What its last rebalance shows.
	{diagnose.Undecided, Open, "its client may have given up a long JoinGroup, and joined under another id", func(f *Features) bool {
		return f.MayBeAbandoned
	}},
	{diagnose.RebalanceTimeout, Assumed, "it worked off its records until a rebalance ended without it", func(f *Features) bool {
		return f.AwaitedLeader && f.Crawled && !f.mayHavePolledLate()
	}},
	{diagnose.SickLeader, Measured, "the group waited for an assignment that never came", func(f *Features) bool {
		leftAtPollLimit := f.AtPoll == Due && f.AtSession != Due && f.SentLeave != no
		wasStoppedWithOthers := f.Together > 1 && !f.Led && (f.NewHost || (f.wentWithAll() && f.LongGone))

		return f.AwaitedLeader && !leftAtPollLimit && !wasStoppedWithOthers && !f.Crawled && !f.seemsDead() && !(f.wasTakenOver() && f.LongGone)
	}},
	{diagnose.RebalanceTimeout, Measured, "a rebalance waited for it for its rebalance timeout", (*Features).missedRebalance},
	{diagnose.JoinSyncRace, Measured, "it never committed, and was rejected as it tried to finish joining", func(f *Features) bool {
		return f.NeverCommitted && !f.Led && f.SyncRejected == yes && f.AtSession != TooShort
	}},
	{diagnose.JoinSyncRace, Measured, "it was the only member, and was out before it had sent its SyncGroup", func(f *Features) bool {
		wasDropped := f.SentLeave == no || f.SyncRejected == yes || f.isBackOnItsHost()
		return f.NeverSynced && wasDropped && f.SentLeave != yes && !f.ended()
	}},

	// What its process did.
	{diagnose.SessionTimeout, Measured, "its process ended", func(f *Features) bool {
		return f.ended() && f.mayHaveExpired() && !f.workedUntilItLeft()
	}},
	{diagnose.PollInterval, Measured, "its heartbeats went on after its last poll", func(f *Features) bool {
		mayHaveMissedRebalance := f.HeldUp > 0 && !f.Poll.Known
		return f.Process.Did == StoppedPolls && f.mayHavePolledLate() && !f.wentBeforePollLimit() && !mayHaveMissedRebalance
	}},
	{diagnose.RebalanceTimeout, Measured, "it stopped polling for a whole rebalance timeout, and sent no LeaveGroup", func(f *Features) bool {
		return f.Process.Did == StoppedPolls && f.SentLeave == no && f.Rebalance.Known && f.Process.LongestStall >= f.Rebalance.Duration
	}},
	{diagnose.SessionTimeout, Measured, "its own metrics show that its heartbeats stopped", func(f *Features) bool {
		stopped := f.Process.Did == Froze || f.Process.Did == Collected || f.Process.Did == CutOff
		return stopped && (f.mayHaveExpired() || (f.AtSession == Due && f.AtPoll != Due))
	}},
	{diagnose.SessionTimeout, Measured, "somebody found a gap, failed requests or a restart in its log", func(f *Features) bool {
		wasLongIdle := f.Waited == no && f.Silence.Min < slack && f.Silence.Max > 2*f.Session.Duration && f.SentLeave != no
		isQuietAnyway := wasLongIdle && f.Answer != eviction.SignFailedRequests // the log of an idle consumer has gaps

		return f.Answer.Trigger() == diagnose.SessionTimeout && f.mayHaveExpired() && !f.outlastedRebalance() && !isQuietAnyway
	}},

	// Which timer the stall fits.
	{diagnose.Undecided, Open, "it undid a scale-up, and may have drained its work before it left", func(f *Features) bool {
		mayHaveOutlastedSession := f.Silence.Max > f.Session.Duration+2*heartbeat && f.OnLatePoll == clients.PollTimerNone
		return f.ScaledIn && mayHaveOutlastedSession && f.SentLeave != no && !f.lived() && !f.hung()
	}},
	{diagnose.JoinSyncRace, Assumed, "it never committed, and was back as soon as it was dropped, which a late batch doesn't allow", func(f *Features) bool {
		isDue := f.Rejoined.compare(f.Rebalance.Duration, f.Rebalance.Duration) == Due
		isBackAtOnce := f.isBackOnItsHost() && f.isBackWithin(heartbeat) && !f.wentWithAll()

		return f.NeverCommitted && !f.Led && !f.KIP848 && isDue && isBackAtOnce && f.SentLeave != yes
	}},
	{diagnose.PollInterval, Measured, "it had done no work for as long as its max.poll.interval.ms", func(f *Features) bool {
		mayHaveFrozen := f.AtSession == Possible && f.UsedOldID == yes && f.SentLeave != yes
		isDue := f.Poll.Known && f.AtPoll == Due && (f.Out.Length() < f.Poll.Duration || f.Stall.Max <= f.Poll.Duration+heartbeat || f.Waited == yes)

		return isDue && f.mayHavePolledLate() && !f.fitsSession() && !mayHaveFrozen && !f.mayHaveHadNoWork()
	}},
	{diagnose.SessionTimeout, Measured, "its client had joined anew before its session ran out", func(f *Features) bool {
		hadHung := f.AtSession == TooLong && f.AtPoll != Due && f.mayHaveExpired()
		wasAwaited := (f.HeldUp >= f.Session.Duration*2/3 || f.SentLeave == no) && f.HeldUp < 2*f.Session.Duration && !f.Silence.isKnown()
		return f.wasTakenOver() && ((f.fitsSession() && !f.mayHaveIdled()) || hadHung || wasAwaited)
	}},
	{diagnose.Undecided, Open, "it never committed: it missed its SyncGroup, or the record that stopped another consumer crashed it", func(f *Features) bool {
		mayHaveLived := f.lived() || f.MayHaveUsedOldID || f.CameBackWithRejection
		return f.mayHaveMissedSync() && !f.Sampled && f.fitsSession() && f.PassedOn && f.Waited == yes && !mayHaveLived && !f.seemsDead()
	}},
	{diagnose.JoinSyncRace, Measured, "it never committed, and was out one timeout after it had joined", func(f *Features) bool {
		return f.mayHaveMissedSync() && !f.Sampled && !f.seemsDead()
	}},
	{diagnose.JoinSyncRace, Assumed, "it never committed, and somebody's SyncGroup was rejected as it came back", func(f *Features) bool {
		return f.mayHaveMissedSync() && f.CameBackWithRejection
	}},
	{diagnose.PollInterval, Assumed, "it spent a whole max.poll.interval.ms on what can be one batch", func(f *Features) bool {
		hadFinished := f.Waited == no && f.Stall.Min < slack && f.Stall.Max > f.Session.Duration && f.Work.Behind != yes
		return f.Crawled && !hadFinished && !f.mayHaveClosedWhileBehind() && f.mayHavePolledLate() && (!f.fitsSession() || f.isSilentAtPollLimit())
	}},
	{diagnose.PollInterval, Assumed, "its two timers are equal, and the same records stopped another member too", func(f *Features) bool {
		return f.SameOffset && f.AtSession == Due && f.Session.Known && f.Rebalance == f.Session && f.mayHavePolledLate()
	}},
	{diagnose.SessionTimeout, Measured, "it had been silent for as long as its session", func(f *Features) bool {
		return f.Session.Known && f.fitsSession() && !f.mayHaveIdled() && (f.AtPoll != Due || !f.mayHavePolledLate())
	}},
	{diagnose.SessionTimeout, Measured, "a log says that its heartbeats didn't arrive", func(f *Features) bool {
		onlyExpired := f.said(Expired) && !f.isSilentAtPollLimit() && !f.mayHaveJustJoined() && f.Coordinator.Trouble == ""
		return f.mayHaveExpired() && (f.said(NoAnswer|RanOn) || onlyExpired)
	}},
	{diagnose.RebalanceTimeout, Measured, "it sent no LeaveGroup, and went too soon or too late for its session", func(f *Features) bool {
		wasDropped := f.MayHaveUsedOldID || f.UsedOldID == yes || f.HeldUp > 0 || f.Silence.Max >= f.Rebalance.Duration
		fitsRebalance := f.hasNoPollLimit() && !f.NeverCommitted && f.Silence.compare(f.Rebalance.known(), f.Rebalance.known()) == Due

		return wasDropped && f.SentLeave == no && f.Session.Known && (f.AtSession == TooShort || (f.AtSession == TooLong && fitsRebalance))
	}},
	{diagnose.PollInterval, Assumed, "it had done no work for as long as max.poll.interval.ms usually allows", func(f *Features) bool {
		return !f.Poll.Known && f.AtPoll == Due && f.mayHavePolledLate() && !f.mayHaveHadNoWork()
	}},
	{diagnose.RemovedByAdmin, Measured, "it worked until it was out, and used its member id afterwards", func(f *Features) bool {
		return f.workedUntilItLeft() && f.UsedOldID == yes && f.SyncRejected != yes && !f.NewHost
	}},
	{diagnose.RollingDeploy, Measured, "it worked until it left", func(f *Features) bool {
		return f.workedUntilItLeft() && !f.keptID() && (f.Session.Known || f.SentLeave == yes || f.NewHost)
	}},

	// What is usual, where its timers are unknown or fit nothing.
	{diagnose.RollingDeploy, Assumed, "it is a Connect worker, and came back under a new id once", func(f *Features) bool {
		return f.Worker && f.IsBack() && f.SentLeave != no && !f.lived()
	}},
	{diagnose.RollingDeploy, Assumed, "it went too soon for any of its timers", func(f *Features) bool {
		isTooSoon := f.Session.Known && f.AtSession == TooShort && (f.wentBeforePollLimit() || f.OnLatePoll == clients.PollTimerNone)
		return isTooSoon && f.HeldUp < f.Rebalance.Duration/2 && f.SentLeave != no && !f.lived() && (!f.isBackOnItsHost() || f.Stall.Min >= shortestStall)
	}},
	{diagnose.RollingDeploy, Assumed, "it sent LeaveGroup, and no poll timer can have made it", func(f *Features) bool {
		mayHaveDied := f.AtSession == Due && !f.IsBack() // the request may be a neighbour's
		return f.SentLeave == yes && !mayHaveDied && (f.wentBeforePollLimit() || f.hasNoPollLimit()) && !f.NeverCommitted && !f.SameOffset && f.UsedOldID != yes
	}},
	{diagnose.Undecided, Open, "it never committed: it missed its SyncGroup, or stopped on its first records", func(f *Features) bool {
		return f.mayHaveMissedSync() && f.Work.Behind != yes
	}},
	{diagnose.PollInterval, Assumed, "it stayed a member for longer than its session without doing any work", func(f *Features) bool {
		// A consumer may go on polling for a while, and commit nothing, before a poll is late.
		mayBeAtLimit := f.Stall.Max >= f.Poll.Duration*7/8 && (f.Stall.Max < 2*f.Poll.Duration-slack || f.SameStall)
		if f.Static {
			mayBeAtLimit = f.AtPoll != TooShort && f.Stall.Max < 2*f.Poll.Duration+f.Session.Duration
		}

		wasTooYoung := f.AtPoll == TooShort && f.Stall.Min > f.Poll.Duration
		wasStopped := f.ScaledIn || f.RolledOut
		blamesRecords := !f.Poll.Known && !wasStopped && (f.Session.Known || f.SameOffset || f.Work.Behind == yes || f.Stall.Min >= 2*f.Session.Duration)

		return f.AtSession == TooLong && f.mayHavePolledLate() && ((mayBeAtLimit && !wasTooYoung) || blamesRecords)
	}},
	{diagnose.RebalanceTimeout, Assumed, "a rebalance had waited for it for longer than a session", func(f *Features) bool {
		return f.outlastedRebalance() || (f.isFromLogOnly() && f.AtRebalance == Possible)
	}},
	{diagnose.PollInterval, Assumed, "its commit was rejected after long work, and no heartbeat was", func(f *Features) bool {
		return f.said(CommittedLate) && f.mayHavePolledLate()
	}},
	{diagnose.PollInterval, Assumed, "it stopped on a backlog, which stopped the next member too", func(f *Features) bool {
		maySpanSession := f.AtSession != TooShort && f.Silence.Min < f.Session.Duration && f.mayHaveExpired()
		mayHaveCrashed := f.wasTakenOver() || (maySpanSession && !f.lived())
		mayHaveLeftAtLimit := f.OnLatePoll == clients.PollTimerLeaves && f.mayHavePolledLate() && !f.wentBeforePollLimit()

		return f.Work.Behind == yes && f.SameOffset && mayHaveLeftAtLimit && !mayHaveCrashed
	}},
	{diagnose.SessionTimeout, Assumed, "it had been silent for about as long as a session lasts", func(f *Features) bool {
		spansSession := f.Silence.Min <= f.Session.Duration && f.Silence.Max >= f.Session.Duration
		fitsOnlySession := spansSession && f.AtPoll != Due && f.Work.Behind != yes && !f.SameOffset

		// Rare records date a stop only roughly. A consumer that had hung wouldn't be back.
		fitsRoughly := f.Sampled && f.Waited == yes && f.Silence.Max < 2*f.Session.Duration && f.isBackOnItsHost()
		fitsClosely := f.fitsSession() && !f.mayHaveIdled() && (!f.mayHavePolledLate() || fitsOnlySession)

		return fitsClosely || (fitsRoughly && fitsOnlySession && f.mayHaveExpired())
	}},
	{diagnose.SessionTimeout, Assumed, "it was dropped, and no poll timer can have made it go", func(f *Features) bool {
		mayFitSession := f.AtSession == Possible && f.Session.Known && !f.mayHideRebalance()
		wokeUp := !f.Silence.isKnown() && f.UsedOldID == yes && f.SyncRejected == no && f.HeldUp == 0 && !f.mayHaveJustJoined()
		leftWorkUncommitted := f.Waited == yes && !f.Sampled && f.Survivors > 0 && !f.NewHost && !f.ScaledIn && !f.NeverCommitted
		wasDropped := f.Stall.Min > autoCommit || (f.SentLeave == no && (mayFitSession || wokeUp)) || (mayFitSession && leftWorkUncommitted)

		return wasDropped && f.mayHaveExpired() && (!f.mayHavePolledLate() || f.wentBeforePollLimit())
	}},
	{diagnose.SessionTimeout, Assumed, "its heartbeat was rejected, and its library has no poll timer", func(f *Features) bool {
		return f.said(Rejected) && f.OnLatePoll == clients.PollTimerNone && f.IsBack()
	}},

	{diagnose.Undecided, Open, "nothing that I can read shows how it stopped", func(*Features) bool { return true }},
}

func says(statement Statements) func(*Features) bool {
	return func(f *Features) bool { return f.said(statement) }
}

func findRow(f *Features) Row {
	return table[slices.IndexFunc(table, func(row Row) bool { return row.holds(f) })]
}

// chooseRow puts what other losses and earlier checks show before a loss's own row.
func chooseRow(f *Features) Row {
	switch {
	case f.Restart != "":
		return Row{Cause: diagnose.RollingDeploy, Support: Stated, Because: "it was stopped in a restart that followed the group's trouble"}
	case f.InPattern:
		return Row{Cause: diagnose.RollingDeploy, Support: Measured, Because: "it is one of many members that came and went without a timeout"}
	case f.InSilentDeploy:
		return Row{Cause: diagnose.SessionTimeout, Support: Measured, Because: "its software closes without a LeaveGroup, and a new process took over"}
	case f.Series != "" && f.Series != f.Alone.Cause:
		return Row{Cause: f.Series, Support: Assumed, Because: "it is one of a series of evictions with that cause"}
	case f.recallsCause():
		return Row{Cause: triggerOf(f.Stored.Class), Support: Assumed, Because: "an earlier check found that cause, whose evidence has aged since"}
	default:
		return f.Alone
	}
}

// triggerOf returns the cause of the rows from which a class comes.
func triggerOf(class diagnose.Class) diagnose.Class {
	if class == diagnose.SickLeader {
		return class
	}

	return cmp.Or(class.Timeout(), class)
}

// mayHaveExpired reports whether nothing speaks against a session that ran out.
func (f *Features) mayHaveExpired() bool {
	left := f.SentLeave == yes || f.said(Left|Closed)
	return !left && (f.AtSession != TooShort || !f.Session.Known)
}

// fitsSession doesn't hold for a member whose slow commits weren't yet overdue. It may have drained its work, and left.
func (f *Features) fitsSession() bool {
	mayHaveDrained := f.Crawled && f.Silence.Min < slack && f.OnLatePoll == clients.PollTimerNone
	return f.AtSession == Due && f.mayHaveExpired() && !mayHaveDrained
}

// mayHaveIdled holds for a member without waiting records, whose silence may fit a session by chance. That is likely in a
// deploy, and after a long pause that isn't a session to the second.
func (f *Features) mayHaveIdled() bool {
	mayBeDeploy := f.RolledOut || f.ScaledIn || (f.wentWithAll() && f.NewHost)
	isLoose := f.Sampled || f.Silence.Max > f.Session.Duration+heartbeat
	wasSeenIdle := isLoose && f.Silence.Max > coarseInterval && !f.lived()

	return f.Waited == no && f.Silence.Min < slack && f.SentLeave != no && (mayBeDeploy || wasSeenIdle)
}

// mayHaveHadNoWork holds for a member that wasn't seen to stall, and whose last commit lies about a poll limit back by
// chance. A gap that matches the limit to a few seconds is no chance, unless the member was stopped with others.
func (f *Features) mayHaveHadNoWork() bool {
	late := f.Stall.Max - f.Poll.Duration
	isExact := late >= -slack && (late <= heartbeat || (late <= sameMoment && f.isBackOnItsHost()))
	mayHaveBeenStopped := f.ScaledIn || f.RolledOut || (f.wentWithAll() && !f.isBackOnItsHost())
	showsNoStall := (f.Waited == no || f.RolledOut) && f.Stall.Min < slack
	mayBeChance := mayHaveBeenStopped || !isExact

	return showsNoStall && mayBeChance
}

// mayHaveClosedWhileBehind reports whether a member that committed slowly through a backlog may just have been stopped.
// Samples tell that from a poll timeout only once it has finished its batch, and is back.
func (f *Features) mayHaveClosedWhileBehind() bool {
	if f.Sampled {
		return f.NewHost || f.ScaledIn || (f.Stall.Min < slack && !f.isBackOnItsHost())
	}

	committedAsItClosed := f.Stall.Max < slack && (f.Waited == no || f.Rejoined.Max < f.Poll.known()-heartbeat)
	mayHaveRunOn := f.MayHaveUsedOldID || f.isBackOnItsHost() // consumers that began a batch together reach the limit together

	return f.wentWithAll() && !mayHaveRunOn && (committedAsItClosed || (f.RolledOut && f.Waited == no))
}

// wentBeforePollLimit needs commits that date the last poll, which those from within a batch don't.
func (f *Features) wentBeforePollLimit() bool {
	return f.Poll.Known && f.AtPoll == TooShort && !f.Crawled
}

// contradictsLatePoll reports whether a statement about a poll timeout must be about another member.
func (f *Features) contradictsLatePoll() bool {
	wasTooYoung := f.Stayed.isKnown() && f.Stayed.Max < f.Poll.Duration-heartbeat
	return (f.hasNoPollLimit() && f.isListed()) || (f.wentBeforePollLimit() && (f.workedUntilItLeft() || wasTooYoung || !f.mayHavePolledLate()))
}

// mayHavePolledLate reports whether nothing speaks against a poll timeout. Most libraries leave the group at one.
func (f *Features) mayHavePolledLate() bool {
	stayed := f.SentLeave == no || f.said(Expired)

	// Several late polls don't all end in the second in which their timers run out.
	areAllBackAtOnce := f.wentWithAll() && f.IsBack() && f.Back.At.Sub(f.Out.From) <= 2*slack && f.MayHaveUsedOldID

	return !f.said(NoPollTimeout) && !areAllBackAtOnce && (f.isSilentAtPollLimit() || (f.OnLatePoll != clients.PollTimerNone && !stayed))
}

func (f *Features) hasNoPollLimit() bool {
	return f.OnLatePoll == clients.PollTimerNone && !f.Library.IsGuessed
}

// seemsDead holds for a member whose silence fits its session, and of which nothing has been heard since.
func (f *Features) seemsDead() bool {
	return f.fitsSession() && f.LongGone && (f.UsedOldID == no || (f.UsedOldID != yes && f.AtPoll != Due))
}

func (f *Features) isSilentAtPollLimit() bool { return f.OnLatePoll == clients.PollTimerSilent }

// missedRebalance reports whether a rebalance waited for the member until its timeout. A dead member holds one up too,
// but only for its session.
func (f *Features) missedRebalance() bool {
	mayHaveDied := f.fitsSession() && f.Process.Did != StoppedPolls && (f.wasTakenOver() || f.Rebalance.Duration > 2*f.Session.Duration)
	return f.Rebalance.Known && f.AtRebalance == Due && !mayHaveDied && !f.seemsDead()
}

// mayHideRebalance reports whether the drop lies in a pause of the whole group that is as long as a rebalance timeout.
func (f *Features) mayHideRebalance() bool {
	return f.IsRecorded() && f.Survivors > 0 && f.Out.Length() >= f.Rebalance.Duration
}

// outlastedRebalance is the same where the rebalance timeout is unknown.
func (f *Features) outlastedRebalance() bool {
	outlastedSession := f.HeldUp >= f.Session.Duration && f.AtSession != Due && f.SentLeave != yes && !f.ScaledIn
	return outlastedSession && !f.Rebalance.Known && !f.wasTakenOver() && len(f.Member.Partitions) > 0 && (!f.KIP848 || f.Silence.isKnown())
}

// wasTakenOver reports whether a new process of the member's client joined before its session ran out. In a classic group
// that one's rebalance waits for the old session, so that a single record may show both.
func (f *Features) wasTakenOver() bool {
	wasAwaited := f.wasSwapped() && f.IsRecorded() && !f.KIP848 && (f.HeldUp > 0 || f.Survivors == 0 || f.UsedOldID == no)
	return ((f.hasSuccessor() && !f.IsBack()) || wasAwaited) && !f.lived()
}

// mayHaveJustJoined reports whether a classic member may have gone one session after a rebalance, without a commit.
func (f *Features) mayHaveJustJoined() bool {
	return !f.KIP848 && !f.Silence.isKnown() && f.Rejoined.isKnown() && f.Rejoined.Min <= f.Session.Duration+sameMoment
}

// mayHaveMissedSync reports whether the member went one session after a rebalance in which it wasn't the leader. If it
// sends heartbeats, the coordinator waits a rebalance timeout for its SyncGroup.
func (f *Features) mayHaveMissedSync() bool {
	wasSilent := f.fitsSession() && !f.Static && (f.Sampled || f.Silence.Max < f.Session.Duration+heartbeat) && !f.rejoinedOnExpiry() && !f.mayHaveIdled()
	stayed := f.SentLeave == no || (f.SentLeave != yes && f.hasNoPollLimit())
	sentHeartbeats := stayed && !f.isSilentAtPollLimit() && f.Rejoined.compare(f.Rebalance.known(), f.Rebalance.known()) == Due

	return f.NeverCommitted && !f.KIP848 && !f.Led && !f.wentWithAll() && (wasSilent || sentHeartbeats)
}

func (f *Features) workedUntilItLeft() bool {
	return f.AtSession == TooShort && f.Stall.Min < slack && f.SentLeave != no && !f.said(Expired)
}
