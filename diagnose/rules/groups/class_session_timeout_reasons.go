package groups

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// Kafka shows that a session ran out, and not why. A card names a reason only on evidence for that reason. Otherwise it
// names the timer, and lists the reasons.

// silenceReason is why a member's heartbeats stopped, such as a GC pause or a network failure. The playbooks choose
// their steps by it. They also have steps for the reason "blocked", which this package never reports.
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

// findSilenceReason returns why the member's heartbeats stopped, such as a crash, a GC pause or CPU throttling, as far
// as its metrics, its pod or its log show that.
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

// findPauseReason returns the card's phrase for why the heartbeats of n lost members stopped, such as "garbage
// collection took too long". found is false if no evidence shows the reason.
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

// hasOpenReason reports whether the member was evicted for a session timeout, and no evidence shows why its heartbeats
// stopped, such as a GC pause, CPU throttling or an unreachable coordinator.
func (l *loss) hasOpenReason() bool {
	_, found := l.findPauseReason(1)

	return l.decision.is(diagnose.SessionTimeout) && !found
}

// listClauses returns the phrases in which a card names this cause, such as "its process died", for n lost members.
// Most causes have one phrase. A session timeout has one for each possible reason why the heartbeats stopped.
func (w *lossCause) listClauses(l *loss, n int) []clause {
	if w.Class == diagnose.SessionTimeout {
		return listPauseReasons(l, n)
	}

	return []clause{w.cause(l, n)}
}

// listOpenCauses returns the phrases for all causes that the card names as possible for n lost members: the decided
// cause first, and then its alternatives. It leaves out unlikely alternatives, which only the card's Slack thread
// shows.
func (l *loss) listOpenCauses(alternatives []diagnose.Alternative, n int) []clause {
	causes := l.decision.lossCause.listClauses(l, n)

	for _, alternative := range alternatives {
		if other := l.decision.assessmentOf(alternative.Class); other.fit != unlikely {
			causes = append(causes, other.listClauses(l, n)...)
		}
	}

	return causes
}

// mayHaveOtherTimer reports whether it is still open which timeout ended the membership. For example, the decided cause
// is a session timeout, and a poll timeout is among the alternatives. Only alternatives that fit the clues at least as
// well as the given level count.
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

// missedHeartbeats reports whether it is safe to say that the member's session expired, even if the reason is open. The
// decided cause must be one that ends in a session timeout, and no cause with another timeout may fit as well.
func (l *loss) missedHeartbeats() bool {
	best := l.decision.assessmentOf(l.decision.class())

	return best.timer == sessionTimer && !l.mayHaveOtherTimer(best.fit)
}

// fitsBothTimers reports whether the loss was decided as a dead process, although the time from the member's last
// commit to its drop fits a poll timeout too. It is no proof of death that the member stays away or gets restarted,
// because the same happens to a consumer that hangs.
func (l *loss) fitsBothTimers() bool {
	isPollTimeoutOpen := l.declaredPollLimit() > 0 && l.decision.assessmentOf(diagnose.PollInterval).fit >= possible
	if !l.decision.is(diagnose.ProcessGone) || !isPollTimeoutOpen || !l.hasBusySilence() {
		return false
	}

	return !l.tooSoonAfterCommitForPollLimit() && !l.pollDeadline().isMissed()
}
