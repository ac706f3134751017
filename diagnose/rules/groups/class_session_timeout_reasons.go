package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// Kafka shows that a session ran out, and not why. A card names a reason only on evidence for that reason. Otherwise it
// names the timer, and lists the reasons.

// silenceReason is why a member's heartbeats stopped. The playbooks also have a branch for "blocked", which this
// package never reports.
type silenceReason string

const (
	reasonUnknown   silenceReason = ""
	reasonFroze     silenceReason = "froze"
	reasonGC        silenceReason = "gc"
	reasonThrottled silenceReason = "throttled"
	reasonRestart   silenceReason = "restart"
	reasonCrash     silenceReason = "crash"
	reasonNetwork   silenceReason = "network"
)

// findSilenceReason returns the reason for a session's end that the member's metrics or its log show.
func (l *loss) findSilenceReason() silenceReason {
	minSilence := l.minSilenceToExpire()

	switch {
	case l.logsCrash(), l.client.trouble == wasRestarted && !l.isStatic():
		return reasonCrash
	case l.gc.known && minSilence > 0 && l.gc.spent >= minSilence, l.client.trouble == collectedGarbage:
		return reasonGC
	case l.pod.throttled >= stoppingThrottleShare:
		return reasonThrottled
	case l.processFroze() == diagnose.Yes, l.logShowsProcessRan() == diagnose.No:
		return reasonFroze
	case l.restartOutlastedSession():
		return reasonRestart
	case l.logsLostConnection(), l.client.trouble == lostItsNetwork:
		return reasonNetwork
	default:
		return reasonUnknown
	}
}

// listPauseReasons words why a running process sent no heartbeats. If evidence shows the reason, it returns just that
// one. Otherwise it returns the reasons that are possible with the member's library, the usual one first.
func listPauseReasons(l *loss, n int) []clause {
	if shown, found := l.findPauseReason(n); found {
		return []clause{shown}
	}

	froze := clause{nameProcesses(n), "froze"}

	switch {
	case l.handlerBlocksHeartbeats():
		return []clause{{"a slow handler", "stopped heartbeats"}, froze}
	case l.profile().HandlerCanBlockHeartbeats(): // the library is unknown
		return []clause{{nameProcesses(n), "blocked or froze"}}
	default:
		return []clause{froze}
	}
}

// findPauseReason returns the reason for which there is evidence, if any.
func (l *loss) findPauseReason(n int) (_ clause, found bool) {
	reason := l.findSilenceReason()

	switch {
	case reason == reasonGC:
		return clause{"garbage collection", "took too long"}, true
	case reason == reasonThrottled:
		return clause{"the CPU limit", "is too low"}, true
	case reason == reasonFroze:
		return clause{nameProcesses(n), "froze"}, true
	case reason == reasonRestart:
		return clause{itOrThey(n), "restarted too slowly"}, true
	case reason == reasonNetwork:
		return clause{"the coordinator", "couldn't be reached"}, true
	case l.rejoinedOnExpiry() && !l.handlerBlocksHeartbeats():
		return clause{"heartbeats", "come too late"}, true
	default:
		return clause{}, false
	}
}

// hasOpenReason reports whether the member's session ran out, and nothing shows why.
func (l *loss) hasOpenReason() bool {
	_, found := l.findPauseReason(1)

	return l.decision.is(diagnose.SessionTimeout) && !found
}

// listClauses words a cause for this loss. A session timeout may have several reasons.
func (w *lossCause) listClauses(l *loss, n int) []clause {
	if w.Class == diagnose.SessionTimeout {
		return listPauseReasons(l, n)
	}

	return []clause{w.cause(l, n)}
}

// listOpenCauses words the decided cause and its alternatives for the card. It leaves out unlikely alternatives, which
// only the card's thread shows.
func (l *loss) listOpenCauses(alternatives []diagnose.Alternative, n int) []clause {
	causes := l.decision.lossCause.listClauses(l, n)

	for _, alternative := range alternatives {
		if other := l.decision.assessmentOf(alternative.Class); other.fit != unlikely {
			causes = append(causes, other.listClauses(l, n)...)
		}
	}

	return causes
}

// mayHaveOtherTimer reports whether an alternative names a different timeout than the decided cause does, and fits at
// least as well as least.
func (l *loss) mayHaveOtherTimer(least fit) bool {
	for _, other := range l.decision.alternatives {
		decided := l.decision.lossCause

		// A coordinator in trouble has no timer of its own, but it too lets sessions run out.
		endsSessions := other.Class == diagnose.CoordinatorTrouble && decided.timer == sessionTimer
		if other.fit >= least && other.timer != decided.timer && !endsSessions {
			return true
		}
	}

	return false
}

// missedHeartbeats reports whether a session that ran out explains the loss better than any other timer does.
func (l *loss) missedHeartbeats() bool {
	best := l.decision.assessmentOf(l.decision.class())

	return best.timer == sessionTimer && !l.mayHaveOtherTimer(best.fit)
}

// fitsBothTimers reports whether the member is taken for dead, although its silence matches a poll timeout too. It is
// no proof of death that the member stays away or gets restarted, because the same happens to a consumer that hangs.
func (l *loss) fitsBothTimers() bool {
	isPollTimeoutOpen := l.declaredPollLimit() > 0 && l.decision.assessmentOf(diagnose.PollInterval).fit >= possible
	if !l.decision.is(diagnose.ProcessGone) || !isPollTimeoutOpen || !l.hasBusySilence() {
		return false
	}

	return !l.tooSoonAfterCommitForPollLimit() && !l.pollDeadline().isMissed()
}
