package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// departureClues say whether the member left by itself, and whether its process lived.
var departureClues = []clue{
	// Whether the member left by itself.
	{
		says:     "it left by itself ({leaves})",
		seen:     (*loss).sentLeave,
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.JoinSyncRace},
	},
	{
		says:     "it left by itself, and no later request with its member id was seen",
		seen:     func(l *loss) bool { return l.sentLeave() && !l.usedOldID() },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.CoordinatorTrouble},
	},
	{
		says:     "it sent no LeaveGroup",
		seen:     func(l *loss) bool { return l.sentNoLeave() && !l.mayHavePolledLateWithoutLeaving() },
		excludes: []diagnose.Class{diagnose.PollInterval, diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:     "the coordinator got no LeaveGroup for it",
		seen:     func(l *loss) bool { return l.sentNoLeave() && l.mayHavePolledLateWithoutLeaving() },
		excludes: []diagnose.Class{diagnose.RollingDeploy, diagnose.RemovedByAdmin},
	},
	{
		says:   "several members left at once, with fewer requests than members ({leaves})",
		seen:   (*loss).leftInOneRequest,
		fits:   []diagnose.Class{diagnose.RemovedByAdmin},
		doubts: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says:     "it had left for now, and was dropped as its session ran out",
		seen:     (*loss).expiredAfterStaticLeave,
		excludes: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:  "all members went at once",
		seen:  func(l *loss) bool { return l.together > 1 && l.survivors == 0 },
		opens: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says: "all members went at once right after their commits, and one was back sooner than most processes start",
		seen: (*loss).wasBackWithAllOthers,
		fits: []diagnose.Class{diagnose.RemovedByAdmin},
	},
	{
		says:     "a clean shutdown would have committed first",
		seen:     (*loss).wasSilentBeforeLeaving,
		excludes: []diagnose.Class{diagnose.RollingDeploy},
	},

	{
		says: "it went right after a commit ({silence}) and wasn't seen to send more, like a closed client",
		seen: func(l *loss) bool { return l.leftRightAfterCommit() && !l.silence.idle && !l.usedOldID() },
		fits: []diagnose.Class{diagnose.RollingDeploy},
	},
	{
		says: "it's a Connect worker, and each has come back under a new id once at most, as after a restart",
		seen: (*loss).isRestartedWorker,
		fits: []diagnose.Class{diagnose.RollingDeploy},
	},

	// Whether the member's process lived on.
	{
		says:     "it sent requests after the eviction, so its process lived",
		seen:     (*loss).usedOldID,
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy},
	},
	{
		says:     "it used its old member id again, which a client that leaves forgets",
		seen:     (*loss).usedIDThatLeavingForgets,
		assumes:  forgetsItsID,
		unlikely: []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it came back as a new process: its old member id wasn't used again",
		seen: func(l *loss) bool {
			// A static member forgets its id at a poll timeout too, and only its commits can rule that out.
			mayHaveForgottenID := l.isStatic() && !l.silence.known && !l.lacksPollLimit()
			isNewProcess := l.rejoin != nil && l.oldIDUse.answer == diagnose.No && !mayHaveForgottenID

			return isNewProcess && !l.mayHaveLeftAtPollLimit() && !l.restartOutlastedSession()
		},
		assumes:  triesItsOldID,
		unlikely: []diagnose.Class{diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.ProcessGone},
		doubts:   []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:     "it came back on another host with its group.instance.id, as after a restart",
		seen:     (*loss).restartOutlastedSession,
		assumes:  keepsItsAddress,
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		unlikely: []diagnose.Class{diagnose.ClientUnreachable},
	},
	{
		says:     "it came back with its old member id, so it's the same process",
		seen:     func(l *loss) bool { return l.rejoin != nil && l.rejoin.sameID },
		excludes: []diagnose.Class{diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RollingDeploy},
	},
	{
		says: "the same process came back, and no poll timer can have made it leave",
		seen: (*loss).returnedWithoutPollTimeout,
		fits: []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:    "it came back with its old member id after that was rejected, so the coordinator had dropped it",
		seen:    (*loss).wasFencedAndReturned,
		assumes: leavesAtPollTimeout,
		fits:    []diagnose.Class{diagnose.SessionTimeout},
	},
	{
		says:     "its client joined again just as its session ran out, as a running one does when a late heartbeat is rejected",
		seen:     (*loss).rejoinedOnExpiry,
		excludes: []diagnose.Class{diagnose.RollingDeploy},
		fits:     []diagnose.Class{diagnose.SessionTimeout},
		doubts:   []diagnose.Class{diagnose.JoinSyncRace, diagnose.ProcessGone},
	},
	{
		says:     "it came back with its old member id and wasn't rejected, so it had left by itself",
		seen:     func(l *loss) bool { return l.rejoin != nil && l.rejoin.sameID && l.oldIDUse.answer == diagnose.No },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.PollInterval},
	},
	{
		says: "it has stayed away for longer than a pause takes ({away})",
		seen: func(l *loss) bool {
			showsNoLife := l.isLongGone() && !l.mayHaveUsedOldID()

			return showsNoLife && !l.mayHaveBeenClosed() && !l.handlerBlocksHeartbeats()
		},
		assumes: heartbeatsHaveTheirThread,
		fits:    []diagnose.Class{diagnose.ProcessGone},
		doubts:  []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	{
		says:   "its max.poll.interval.ms ({limit}) may have run out, and a consumer stays away until its batch ends",
		seen:   func(l *loss) bool { return l.isLongGone() && l.mayStillBeInBatch() && l.pod.ended != diagnose.Yes },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:   "what it did before it was evicted isn't visible",
		seen:   func(l *loss) bool { return !l.sentNoLeave() && !l.hasBusySilence() && l.client.trouble != wasRestarted },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:   "a new process of the same client took its place",
		seen:   func(l *loss) bool { return l.wasTakenOver() || l.wasReplacedLikeOthers() },
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: []diagnose.Class{diagnose.ProcessGone, diagnose.SessionTimeout},
	},
	{
		says:   "its client came back on its own host, and the new member runs on another",
		seen:   (*loss).returnedBesideSuccessor,
		doubts: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:   "it had hung ({silence}), and was evicted within a session timeout of its successor's start, when no timer of its own ran out",
		seen:   (*loss).wasReplacedWhileHung,
		fits:   []diagnose.Class{diagnose.ProcessReplaced},
		doubts: append([]diagnose.Class{diagnose.PollInterval}, noHeartbeats...),
	},
	{
		says:     "its successor was there before it was evicted",
		seen:     func(l *loss) bool { return l.wasTakenOver() && !l.sharesClientID() },
		excludes: []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:  "a new member of the same client was there beside it, or came while others were replaced",
		seen:  func(l *loss) bool { return l.successor != "" || l.returnedAmidDeploy() },
		opens: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:  "one rebalance dropped it and added a member of the same client, which may have come first",
		seen:  func(l *loss) bool { return l.wasSwappedInOneRecord() && l.wentAtSessionEnd() },
		opens: []diagnose.Class{diagnose.ProcessReplaced},
	},
	{
		says:     "its pod ended ({pod})",
		seen:     func(l *loss) bool { return l.pod.ended == diagnose.Yes && !l.usedOldID() },
		excludes: []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable},
		fits:     []diagnose.Class{diagnose.ProcessGone},
	},
	{
		says:     "its pod ended ({pod}), and no log tells of a poll timeout before that",
		seen:     func(l *loss) bool { return l.pod.ended == diagnose.Yes && !l.usedOldID() && !l.logsPollLimit() },
		excludes: pollTimeouts,
	},
	{
		says:   "its pod ran on ({pod})",
		seen:   func(l *loss) bool { return l.pod.ended == diagnose.No },
		doubts: []diagnose.Class{diagnose.ProcessGone},
	},
}
