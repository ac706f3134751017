package lost

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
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

// Row names the cause of the departures for which it is the first that holds.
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
	{diagnose.CoordinatorTrouble, Stated, "its coordinator was away while its session ran out", func(f *Features) bool {
		return f.CoordinatorFailed && f.mayHaveExpired() && !f.Said.Any(PolledLate)
	}},

	// What a log or a person says.
	{diagnose.RemovedByAdmin, Stated, "the broker's log says that an admin removed it", said(Removed)},
	{diagnose.RebalanceTimeout, Stated, "the broker's log says that it hadn't rejoined in time", said(RejoinedLate)},
	{diagnose.PollInterval, Stated, "its log has a poll timeout", func(f *Features) bool {
		isContradicted := f.wentBeforePollLimit() && f.workedUntilItLeft()
		return f.Said.Any(PolledLate) && !f.missedRebalance() && !isContradicted
	}},
	{diagnose.SickLeader, Stated, "its SyncGroup was rejected after the group had waited for it", func(f *Features) bool {
		return f.Said.Any(SyncedLate) && f.AwaitedLeader
	}},
	{diagnose.JoinSyncRace, Stated, "its log has a rejected SyncGroup", said(SyncedLate)},
	{diagnose.ProcessGone, Stated, "its log shows that its process ended", func(f *Features) bool {
		return f.Said.Any(Crashed) && f.mayHaveExpired()
	}},
	{diagnose.RollingDeploy, Stated, "a log says that it closed", said(Closed)},

	// What its last rebalance shows.
	{diagnose.Undecided, Open, "its client may have given up a long JoinGroup, and joined under another id", func(f *Features) bool {
		return f.MayBeAbandoned
	}},
	{diagnose.RebalanceTimeout, Assumed, "it worked off its records until a rebalance ended without it", func(f *Features) bool {
		return f.AwaitedLeader && f.Crawled && !f.mayHavePolledLate()
	}},
	{diagnose.SickLeader, Measured, "the group waited for an assignment that never came", func(f *Features) bool {
		leftAtPollLimit := f.AtPoll == Due && f.AtSession != Due && f.SentLeave != no
		return f.AwaitedLeader && !leftAtPollLimit && !f.Crawled
	}},
	{diagnose.RebalanceTimeout, Measured, "a rebalance waited for it for its rebalance timeout", (*Features).missedRebalance},
	{diagnose.JoinSyncRace, Measured, "it never committed, and a SyncGroup was rejected as it came back", func(f *Features) bool {
		return f.NeverCommitted && f.SyncRejected == yes && f.AtSession != TooShort
	}},

	// What its process did.
	{diagnose.ProcessGone, Measured, "its process ended", func(f *Features) bool {
		return f.Process == Ended && f.mayHaveExpired() && !f.workedUntilItLeft()
	}},
	{diagnose.PollInterval, Measured, "its heartbeats went on after its last poll", func(f *Features) bool {
		return f.Process == StoppedPolls && f.mayHavePolledLate() && !f.wentBeforePollLimit()
	}},
	{diagnose.SessionTimeout, Measured, "its whole process stood still", func(f *Features) bool {
		return f.Process == Froze && (f.mayHaveExpired() || f.AtSession == Due)
	}},
	{diagnose.ClientUnreachable, Measured, "it went on polling while its heartbeats failed", func(f *Features) bool {
		awaitedRebalance := f.HeldUp >= f.Session.Duration // a member sends no heartbeats behind its JoinGroup
		return f.Process == KeptPolling && (f.mayHaveExpired() || f.AtSession == Due) && !awaitedRebalance
	}},

	// Which timer the stall fits.
	{diagnose.PollInterval, Measured, "it had done no work for as long as its poll limit", func(f *Features) bool {
		return f.Poll.Known && f.AtPoll == Due && f.mayHavePolledLate() && !f.fitsSession()
	}},
	{diagnose.ProcessReplaced, Measured, "its client had joined anew before its session ran out", func(f *Features) bool {
		hadHung := f.AtSession == TooLong && f.AtPoll != Due && f.mayHaveExpired()
		return f.Replaced && (f.fitsSession() || hadHung)
	}},
	{diagnose.JoinSyncRace, Measured, "it never committed, and was out one session after it had joined", func(f *Features) bool {
		return f.mayHaveMissedSync() && !f.Sampled
	}},
	{diagnose.PollInterval, Assumed, "it spent a whole poll limit on what can be one batch", func(f *Features) bool {
		return f.Crawled && f.mayHavePolledLate() && (!f.fitsSession() || f.isSilentAtPollLimit())
	}},
	{diagnose.PollInterval, Assumed, "its two timers are equal, and the same records stopped another member too", func(f *Features) bool {
		return f.SameOffset && f.AtSession == Due && f.Rebalance == f.Session && f.Session.Known && f.mayHavePolledLate()
	}},
	{diagnose.SessionTimeout, Measured, "it had been silent for as long as its session", func(f *Features) bool {
		return f.Session.Known && f.fitsSession() && (f.AtPoll != Due || !f.mayHavePolledLate())
	}},
	{diagnose.SessionTimeout, Measured, "a log says that its session ran out", func(f *Features) bool {
		onlyExpired := f.Said.Any(Expired) && !f.isSilentAtPollLimit() && !f.mayHaveJustJoined()
		return f.mayHaveExpired() && (f.Said.Any(NoAnswer) || onlyExpired)
	}},
	{diagnose.RebalanceTimeout, Measured, "it sent no LeaveGroup, and went too soon for its session", func(f *Features) bool {
		wasDropped := f.UsedOldID == yes || f.HeldUp > 0 || f.Silence.Max >= f.Rebalance.Duration
		return wasDropped && f.SentLeave == no && f.Session.Known && f.AtSession == TooShort
	}},
	{diagnose.PollInterval, Assumed, "it had done no work for as long as a poll limit usually is", func(f *Features) bool {
		return !f.Poll.Known && f.AtPoll == Due && f.mayHavePolledLate()
	}},
	{diagnose.RemovedByAdmin, Measured, "it worked until it was out, and used its member id afterwards", func(f *Features) bool {
		return f.workedUntilItLeft() && f.UsedOldID == yes && !f.NewHost
	}},
	{diagnose.RollingDeploy, Measured, "it worked until it left", func(f *Features) bool {
		return f.workedUntilItLeft() && (f.Session.Known || f.SentLeave == yes || f.NewHost)
	}},

	// What is usual, where its timers are unknown or fit nothing.
	{diagnose.Undecided, Open, "it never committed: it missed its SyncGroup, or stopped on its first records", func(f *Features) bool {
		return f.mayHaveMissedSync() && !f.Behind
	}},
	{diagnose.PollInterval, Assumed, "it stayed a member for longer than its session without doing any work", func(f *Features) bool {
		// A consumer that fails on one record may go on polling for long, and commit nothing, before a poll is late.
		mayBeAtLimit := f.Stall.Max >= f.Poll.Duration*7/8 && (f.Stall.Max < 2*f.Poll.Duration || f.SameOffset)
		return f.AtSession == TooLong && f.mayHavePolledLate() && (mayBeAtLimit || !f.Poll.Known)
	}},
	{diagnose.SessionTimeout, Assumed, "it hung, and went too soon for its poll limit", func(f *Features) bool {
		return f.AtSession == TooLong && f.wentBeforePollLimit() && f.mayHaveExpired()
	}},
	{diagnose.RebalanceTimeout, Assumed, "a rebalance had waited for it for longer than a session", func(f *Features) bool {
		outlastedSession := f.HeldUp >= f.Session.Duration-heartbeat && f.AtSession != Due
		return outlastedSession && !f.Rebalance.Known && !f.Replaced && len(f.Member.Partitions) > 0
	}},
	{diagnose.PollInterval, Assumed, "it stopped on a backlog, which stopped the next member too", func(f *Features) bool {
		return f.Behind && f.SameOffset && f.OnLatePoll == clients.PollTimerLeaves && f.mayHavePolledLate() && !f.Replaced
	}},
	{diagnose.SessionTimeout, Assumed, "it had been silent for about as long as a session lasts", func(f *Features) bool {
		return f.fitsSession() && (!f.mayHavePolledLate() || (f.AtPoll != Due && !f.Behind && !f.SameOffset))
	}},
	{diagnose.SessionTimeout, Assumed, "it was dropped, and no poll timer can have made it go", func(f *Features) bool {
		wasDropped := f.Stall.Min > autoCommit || (f.SentLeave == no && f.AtSession == Possible && f.Session.Known)
		return wasDropped && f.mayHaveExpired() && !f.mayHavePolledLate()
	}},
	{diagnose.SessionTimeout, Assumed, "its heartbeat was rejected, and its library has no poll timer", func(f *Features) bool {
		return f.Said.Any(Rejected) && f.OnLatePoll == clients.PollTimerNone && !f.Returned.IsZero()
	}},

	{diagnose.Undecided, Open, "nothing that I can read shows how it stopped", func(*Features) bool { return true }},
}

func said(statement Statements) func(*Features) bool {
	return func(f *Features) bool { return f.Said.Any(statement) }
}

func findRow(f *Features) *Row {
	for i := range table {
		if table[i].holds(f) {
			return &table[i]
		}
	}

	panic("the last row always holds")
}

// mayHaveExpired reports whether nothing speaks against a session that ran out.
func (f *Features) mayHaveExpired() bool {
	left := f.SentLeave == yes || f.Said.Any(Left|Closed)
	return !left && (f.AtSession != TooShort || !f.Session.Known)
}

// fitsSession doesn't hold for a member whose slow commits weren't yet overdue. It may have drained its work, and left.
func (f *Features) fitsSession() bool {
	mayHaveDrained := f.Crawled && f.Silence.Min < slack && f.OnLatePoll == clients.PollTimerNone
	return f.AtSession == Due && f.mayHaveExpired() && !mayHaveDrained
}

// wentBeforePollLimit needs commits that date the last poll, which those from within a batch don't.
func (f *Features) wentBeforePollLimit() bool {
	return f.Poll.Known && f.AtPoll == TooShort && !f.Crawled
}

// mayHavePolledLate reports whether nothing speaks against a poll timeout. Most libraries leave the group at one.
func (f *Features) mayHavePolledLate() bool {
	stayed := f.SentLeave == no || f.Said.Any(Expired)
	return f.isSilentAtPollLimit() || (f.OnLatePoll != clients.PollTimerNone && !stayed)
}

func (f *Features) isSilentAtPollLimit() bool { return f.OnLatePoll == clients.PollTimerSilent }

// missedRebalance reports whether a rebalance waited for the member until its timeout. A dead member holds one up too,
// but only for its session.
func (f *Features) missedRebalance() bool {
	mayHaveDied := f.fitsSession() && f.Process != StoppedPolls && (f.Replaced || f.Rebalance.Duration > 2*f.Session.Duration)
	return f.Rebalance.Known && f.AtRebalance == Due && !mayHaveDied
}

// mayHaveJustJoined reports whether a classic member may have gone one session after a rebalance, without a commit.
func (f *Features) mayHaveJustJoined() bool {
	return !f.KIP848 && !f.Silence.isKnown() && f.Rejoined.isKnown() && f.Rejoined.Min <= f.Session.Duration+heartbeat
}

// mayHaveMissedSync reports whether the member's session ran out right after a rebalance, in which it wasn't the leader.
func (f *Features) mayHaveMissedSync() bool {
	isSharp := f.Sampled || f.Silence.Max < f.Session.Duration+heartbeat
	return f.NeverCommitted && !f.KIP848 && !f.Led && !f.WithAll && f.fitsSession() && isSharp
}

func (f *Features) workedUntilItLeft() bool {
	return f.AtSession == TooShort && f.Stall.Min < slack && f.SentLeave != no && !f.Said.Any(Expired)
}
