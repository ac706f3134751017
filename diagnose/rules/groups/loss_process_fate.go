package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A longer timeout helps a process that lives through its silence, and prolongs the outage of one that crashes. Both
// come back under a new member id, so a return alone doesn't tell them apart.

// describeSameProcess tells the playbook, as its value same_process, whether the lost members' processes kept running.
// It returns "no" if at least one process ended, "yes" if none is known to have ended and one is known to have
// survived, and otherwise "".
func (lost lossScope) describeSameProcess() string {
	switch {
	case slices.ContainsFunc(lost, (*loss).processEnded):
		return "no"
	case slices.ContainsFunc(lost, (*loss).processLived):
		return "yes"
	default:
		return ""
	}
}

func (l *loss) processLived() bool {
	keptItsID := l.rejoin != nil && l.rejoin.sameID

	return keptItsID || l.usedOldID() || l.client.ranOn || l.client.trouble.showsLife()
}

func (l *loss) processEnded() bool {
	wasSeenToEnd := l.pod.ended == diagnose.Yes || l.client.trouble == wasRestarted

	return l.restartedElsewhere() || (wasSeenToEnd && !l.processLived())
}

// showsEnd reports whether anything shows that the member's process ended, or at least closed its consumer.
func (l *loss) showsEnd() bool {
	hasClosed := l.sentLeave() || l.decision.is(diagnose.RollingDeploy)
	wouldHaveKeptID := l.protocol() == "consumer" && l.rejoin != nil && !l.rejoin.sameID
	lostInstanceID := slices.Contains(l.history.replaced, l) // a static member's restart within its session
	wasSucceeded := l.decision.is(diagnose.ProcessReplaced) || lostInstanceID
	hasNewProcess := wasSucceeded || l.rejoinedFromOtherHost() || wouldHaveKeptID || l.client.trouble == wasRestarted

	return hasClosed || hasNewProcess || l.neverWokeUp() || l.pod.ended == diagnose.Yes
}

// isRecordedAsFailed reports whether there is direct evidence that the lost member's process crashed: Kubernetes gives
// a failure such as OOMKilled as the reason for its container's end, or its own log shows the crash.
func (l *loss) isRecordedAsFailed() bool { return l.pod.hasFailed() || l.logsCrash() }

// neverWokeUp reports whether the member's process probably died rather than froze. A frozen process wakes up and sends
// a request with its old member id, and the coordinator is known to have got none. With a library whose heartbeats stop
// while a handler blocks, the process may also still be busy. For such a library the answer is true only once the
// client has joined again.
func (l *loss) neverWokeUp() bool {
	isBack := l.rejoin != nil || l.successor != ""

	return l.oldIDUse.answer == diagnose.No && (isBack || !l.handlerBlocksHeartbeats())
}

// restartedElsewhere reports whether a static member's process was restarted on another host: its instance id came back
// from there, and nothing shows that the old process was still alive.
func (l *loss) restartedElsewhere() bool {
	isBackElsewhere := l.isStatic() && l.rejoin != nil && l.rejoin.elsewhere

	return isBackElsewhere && !l.processLived() && !l.hasSessionTimeoutLine()
}

// restartOutlastedSession reports whether a static member was evicted only because its restart took longer than its
// session timeout. It came back on another host, and nothing shows that it had hung or crashed before.
func (l *loss) restartOutlastedSession() bool {
	return l.restartedElsewhere() && !l.staticExceededPollLimit() && !l.outlivedSession() && !l.logsCrash()
}
