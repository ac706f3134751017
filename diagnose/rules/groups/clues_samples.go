package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// withHeartbeats are the causes for which a timer runs out although the member's process runs and reaches Kafka.
var withHeartbeats = slices.Concat(pollTimeouts, []diagnose.Class{diagnose.RebalanceTimeout, diagnose.JoinSyncRace})

// sampleClues are the clues for a group whose records in __consumer_offsets can't be read, so that its members'
// timeouts and exact commits are unknown. They go mainly by the watcher's samples of the committed offsets.
var sampleClues = []clue{
	// What the watcher's samples of its offsets say.
	{
		says:     "it had stalled for as long as its session usually lasts ({stall})",
		seen:     (*loss).stalledForSession,
		assumes:  hasUsualTimers,
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		unlikely: pollTimeouts,
	},
	{
		says:     "it never committed after it joined, and went when its session usually runs out ({stall})",
		seen:     func(l *loss) bool { return l.mayHaveMissedFirstSync() && !l.likelyPollDeadline().isDue() },
		assumes:  hasUsualTimers,
		unlikely: pollTimeouts,
	},
	{
		says: "it committed nothing after it joined, and a SyncGroup was rejected just as it came back",
		seen: (*loss).returnedWithRejectedSync,
		fits: []diagnose.Class{diagnose.JoinSyncRace},
	},
	{
		says:     "it had stalled for as long as max.poll.interval.ms usually allows ({stall})",
		seen:     (*loss).stalledForPollLimit,
		assumes:  hasUsualTimers,
		fits:     pollTimeouts,
		unlikely: noHeartbeats,
	},
	{
		says:     "two signs blame the records on which it stalled ({stall})",
		seen:     (*loss).stalledOnItsRecords,
		assumes:  survivesItsRecords,
		fits:     pollTimeouts,
		unlikely: noHeartbeats,
	},
	{
		says:     "it went twice in a row while it crawled through a backlog, each time within one batch",
		seen:     func(l *loss) bool { return l.crawledRepeatedly() && l.hasOnlyStallAsEvidence() && !l.lacksPollLimit() },
		assumes:  survivesItsRecords,
		fits:     pollTimeouts,
		unlikely: noHeartbeats,
	},
	{
		says:     "it had stalled before it went ({stall})",
		seen:     func(l *loss) bool { return l.stall.isEviction() && !l.sentLeave() },
		assumes:  closesPromptly,
		unlikely: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it committed until it left, too soon for its session ({session}) to run out",
		seen:     func(l *loss) bool { return l.committedUntilItLeft() && l.sessionDeadline().isTooEarly() },
		assumes:  commitsBetweenPolls,
		fits:     []diagnose.Class{diagnose.RollingDeploy},
		unlikely: slices.Concat(withHeartbeats, noHeartbeats, []diagnose.Class{diagnose.ProcessReplaced}),
	},

	// What its own metrics say without a timeout to compare them with.
	{
		says:     "its own metrics show that it stalled, and then a new process",
		seen:     func(l *loss) bool { return l.client.trouble == wasRestarted },
		assumes:  isScrapedWhileItRuns,
		fits:     []diagnose.Class{diagnose.ProcessGone},
		doubts:   []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
		unlikely: pollTimeouts,
	},
	{
		says: "its own metrics show that its whole process stood still when it was dropped ({polls})",
		seen: func(l *loss) bool {
			return l.client.trouble.isPause() && !l.knowsBothTimers() && !l.sentLeave() && !l.sawLeaderStall()
		},
		assumes:  leavesAtPollTimeout,
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		unlikely: withHeartbeats,
	},
	{
		says:     "its own metrics show that its heartbeats went on after its last poll ({polls})",
		seen:     (*loss).pollOutlastedDrop,
		assumes:  stopsHeartbeatsForItsPoll,
		fits:     pollTimeouts,
		unlikely: noHeartbeats,
	},
	{
		says:     "its own metrics show that it went on polling after its last heartbeat",
		seen:     func(l *loss) bool { return l.client.trouble == lostItsNetwork && !l.knowsBothTimers() },
		assumes:  heartbeatsHaveTheirThread,
		fits:     []diagnose.Class{diagnose.ClientUnreachable},
		unlikely: withHeartbeats,
	},
	{
		says:     "its own metrics show that the same process ran afterwards",
		seen:     func(l *loss) bool { return l.client.trouble.showsLife() && !l.knowsBothTimers() },
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy},
	},
}
