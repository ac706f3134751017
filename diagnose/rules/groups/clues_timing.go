package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// timingClues are the clues that compare the time from the member's last commit to its drop with its timeouts, and the
// clues from the client's own metrics.
var timingClues = []clue{
	// How long the member had been silent, compared with its timeouts.
	{
		says: "it had committed within session.timeout.ms ({session})",
		seen: (*loss).leftRightAfterCommit,
		excludes: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
			diagnose.CoordinatorTrouble, diagnose.SickLeader,
		},
	},
	{
		says: "its session ({session}) can't have run out so soon after its last commit or rebalance",
		seen: (*loss).wentWithinSession,
		excludes: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
			diagnose.PollIntervalStatic,
		},
	},
	{
		says:  "it went right after a commit ({silence}), and so does a member that somebody removes",
		seen:  func(l *loss) bool { return l.leftRightAfterCommit() && l.oldIDUse.answer != diagnose.No },
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "a LeaveGroup request took it out ({leaves}), and it used its old member id afterwards",
		seen: func(l *loss) bool { return l.sentLeave() && l.usedOldID() && l.processFroze() != diagnose.Yes },
		fits: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "it used its old member id and was back at once, as a removed member is",
		seen: func(l *loss) bool {
			if l.silence.known || l.sentNoLeave() {
				return false
			}

			return l.usedOldID() && l.rejoinedAtOnce()
		},
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:     "it had committed, or had nothing to read, within max.poll.interval.ms ({limit})",
		seen:     func(l *loss) bool { return l.pollDeadline().isTooEarly() },
		assumes:  commitsBetweenPolls,
		unlikely: pollTimeouts,
	},
	{
		says:   "it stayed in the group for longer than its max.poll.interval.ms ({limit}) allows after its last commit",
		seen:   func(l *loss) bool { return l.pollDeadline().isOutlived() },
		misses: pollTimeouts,
	},
	{
		says:     "it had been a member for less than its max.poll.interval.ms ({limit})",
		seen:     (*loss).wasYoungerThanPollLimit,
		excludes: pollTimeouts,
	},
	{
		says:     "it had read new records within max.poll.interval.ms ({limit})",
		seen:     (*loss).fetchedWithinPollLimit,
		excludes: pollTimeouts,
	},
	{
		says:   "it worked on old records for a whole max.poll.interval.ms ({limit}), at a pace too slow for a full batch",
		seen:   (*loss).mayHaveCommittedInBatch,
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:   "it went in the middle of what can be one batch, when its max.poll.interval.ms ({limit}) can have run out",
		seen:   (*loss).exceededPollLimitWhileCommitting,
		fits:   pollTimeouts,
		doubts: append([]diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin}, noHeartbeats...),
	},
	{
		says: "it was silent for its session timeout ({silence}), and its max.poll.interval.ms hadn't run out",
		seen: func(l *loss) bool {
			pollTimerWasRunning := l.pollDeadline().isTooEarly() || l.polledUntilSilent()
			isNoPollTimeout := pollTimerWasRunning || (l.lacksPollLimit() && l.wasSilentForSession())
			if !isNoPollTimeout || l.sessionDeadline().isMissed() || l.stall.isSampled {
				return false
			}

			wasBackAtOnce := l.rejoin != nil && l.rejoin.sameRecord

			return !l.leftBetweenCommits() && !wasBackAtOnce
		},
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says: "it didn't leave, and went too early for its max.poll.interval.ms and for a rebalance, so its heartbeats stopped later on",
		seen: func(l *loss) bool {
			noOtherTimerRanOut := l.cantHavePolledLate() && l.rebalanceDeadline().isTooEarly()

			return l.outlivedSession() && l.sentNoLeave() && noOtherTimerRanOut
		},
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:     "it was silent for its session timeout ({silence}), and hadn't left at its shorter max.poll.interval.ms ({limit})",
		seen:     (*loss).stayedPastShortPollLimit,
		assumes:  leavesAtPollTimeout,
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		unlikely: []diagnose.Class{diagnose.PollInterval, diagnose.RollingDeploy},
	},
	{
		says:   "it was silent for far longer than its session timeout ({silence}), so its heartbeats went on",
		seen:   (*loss).outlivedSession,
		misses: noHeartbeats,
	},
	{
		says: "its heartbeats went on while it committed nothing ({silence}), and its max.poll.interval.ms can have run out",
		seen: func(l *loss) bool {
			poll := l.pollDeadline()
			mayHaveStayed := l.leave.answer == diagnose.Unknown && (l.history.noisyLeaves || !poll.isDue())
			mayBeRebalanceTimeout := mayHaveStayed && l.blockedRebalance()

			// Some consumers keep polling until their buffer is full, and so leave a little after the deadline. That
			// counts only if no rebalance timeout can explain the later drop.
			isSlightlyLate := poll.isOutlived() && l.droppedAfter.Sub(poll.To) <= l.likelyPollLimit()/4
			mayHaveRunOut := !poll.isMissed() || (isSlightlyLate && l.rebalanceDeadline().isTooEarly())

			return l.outlivedSession() && mayHaveRunOut && !mayBeRebalanceTimeout
		},
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:   "its time without a commit ({silence}) fits max.poll.interval.ms ({poll})",
		seen:   func(l *loss) bool { return l.matchesPollLimit() && !l.blockedRebalance() },
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: noHeartbeats,
	},
	{
		says:   "a LeaveGroup request came just as its max.poll.interval.ms ({limit}) and its session ran out",
		seen:   (*loss).leftAtBothDeadlines,
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: append([]diagnose.Class{diagnose.RemovedByAdmin}, noHeartbeats...),
	},
	{
		says:   "it was silent for its max.poll.interval.ms ({limit}), which is shorter than its session timeout",
		seen:   (*loss).outlastedShortPollLimit,
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: []diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:   "records waited for it for a whole max.poll.interval.ms ({limit}), and it committed next to none of them",
		seen:   (*loss).outlastedBatchUnderKIP848,
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: noHeartbeats,
	},
	{
		says:   "it made no progress for a max.poll.interval.ms ({poll}) before it went, and no record has that limit, as with aiokafka",
		seen:   func(l *loss) bool { return l.defaultPollDeadline().isDue() || l.stalledEquallyTwice() },
		fits:   []diagnose.Class{diagnose.PollInterval},
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it was evicted one session timeout after its max.poll.interval.ms ({silence})",
		seen:     (*loss).staticExceededPollLimit,
		excludes: []diagnose.Class{diagnose.ProcessReplaced},
		fits:     []diagnose.Class{diagnose.PollIntervalStatic},
		doubts:   []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ClientUnreachable},
	},
	{
		says:     "it's a static member, and those don't leave at their max.poll.interval.ms",
		seen:     (*loss).isStatic,
		excludes: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says:     "it's no static member",
		seen:     func(l *loss) bool { return !l.isStatic() },
		excludes: []diagnose.Class{diagnose.PollIntervalStatic},
	},
	{
		says:     "its client library has no max.poll.interval.ms ({library})",
		seen:     func(l *loss) bool { return l.lacksPollLimit() && !l.isWorker() },
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:     "it's a Connect worker, which polls nothing in its own group",
		seen:     (*loss).isWorker,
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},

	// What the client's own metrics say.
	{
		says:     "its own metrics show that it went on polling (at most {polls} apart)",
		seen:     func(l *loss) bool { return l.processFroze() == diagnose.No },
		excludes: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says: "it went on polling while its session ran out",
		seen: func(l *loss) bool {
			return l.processFroze() == diagnose.No && l.matchesSession() && l.history.noisyErrors
		},
		fits: []diagnose.Class{diagnose.ClientUnreachable},
	},
	{
		says:     "its own metrics show that it froze ({polls})",
		seen:     func(l *loss) bool { return l.processFroze() == diagnose.Yes },
		excludes: []diagnose.Class{diagnose.ClientUnreachable},
	},
	{
		says: "its own metrics show that it didn't poll in time ({polls}; its limit is {limit})",
		seen: func(l *loss) bool { return l.exceededPollLimit() == diagnose.Yes },
		fits: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "its own metrics show that it didn't poll in time ({polls}; its limit is {limit}), and it's a static member",
		seen: func(l *loss) bool { return l.exceededPollLimit() == diagnose.Yes && l.isStatic() },
		only: []diagnose.Class{diagnose.PollIntervalStatic},
	},
	{
		// The member must have kept its id, since a new process's metrics would say nothing about the old one's polls.
		says: "its own metrics show that the same process polled in time (at most {polls} apart)",
		seen: func(l *loss) bool {
			return l.exceededPollLimit() == diagnose.No && l.rejoin.sameID
		},
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic},
	},
	{
		says:     "its own metrics show that its process ran on",
		seen:     func(l *loss) bool { return l.ranWithoutPolling() || l.client.ranOn },
		excludes: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says: "its own metrics show that its process ran and didn't poll ({polls}), and it didn't leave",
		seen: func(l *loss) bool { return l.ranWithoutPolling() && l.sentNoLeave() },
		fits: []diagnose.Class{diagnose.RebalanceTimeout},
	},
}
