package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Kafka shows that a session ran out, and not why. A card names a reason only on evidence for that reason. Otherwise it
// names the timer, and lists the reasons.

// silenceReason is why a member's heartbeats stopped. The playbooks also know "blocked", "network" and "crash".
type silenceReason string

const (
	reasonUnknown   silenceReason = ""
	reasonFroze     silenceReason = "froze"
	reasonGC        silenceReason = "gc"
	reasonThrottled silenceReason = "throttled"
)

// findSilenceReason returns the reason for a session's end that the member's metrics or its log show.
func (l *loss) findSilenceReason() silenceReason {
	least := l.minSilenceToExpire()

	switch {
	case l.gc.known && least > 0 && l.gc.spent >= least:
		return reasonGC
	case l.pod.throttled >= throttledTotal:
		return reasonThrottled
	case l.processFroze() == diagnose.Yes, l.logShowsProcessRan() == diagnose.No:
		return reasonFroze
	default:
		return reasonUnknown
	}
}

// listPauseReasons says why a running process sent no heartbeats: the one reason that evidence shows, or else those
// that its library allows, the usual one first.
func listPauseReasons(l *loss, n int) []clause {
	if shown, found := l.findPauseReason(n); found {
		return []clause{shown}
	}

	froze := clause{nameProcesses(n), "froze"}

	switch profile := l.profile(); {
	case l.handlerBlocksHeartbeats():
		return []clause{{"a slow handler", "stopped heartbeats"}, froze}
	case profile.HandlerCanBlockHeartbeats():
		return []clause{{nameProcesses(n), "blocked or froze"}}
	default:
		return []clause{froze}
	}
}

// findPauseReason returns the reason for which there is evidence, if any.
func (l *loss) findPauseReason(n int) (_ clause, found bool) {
	switch reason := l.findSilenceReason(); {
	case reason == reasonGC:
		return clause{"garbage collection", "took too long"}, true
	case reason == reasonThrottled:
		return clause{"the CPU limit", "is too low"}, true
	case reason == reasonFroze:
		return clause{nameProcesses(n), "froze"}, true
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

// listOpenCauses words the decided cause and its alternatives. Unlikely ones are left to the thread.
func (l *loss) listOpenCauses(alternatives []diagnose.Alternative, n int) []clause {
	causes := l.decision.lossCause.listClauses(l, n)

	for _, alternative := range alternatives {
		if a := l.decision.assessmentOf(alternative.Class); a.fit != unlikely {
			causes = append(causes, a.listClauses(l, n)...)
		}
	}

	return causes
}

// mayHaveOtherTimer reports whether a cause with another timer is among the alternatives.
func (l *loss) mayHaveOtherTimer(least fit) bool {
	for _, a := range l.decision.alternatives {
		endsSessions := a.Class == diagnose.CoordinatorTrouble && l.decision.lossCause.timer == sessionTimer
		if a.fit >= least && a.timer != l.decision.lossCause.timer && !endsSessions {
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

// describeExpiry ends a headline about a session that ran out for an unknown reason.
func (l *loss) describeExpiry() string {
	if l.mayHaveOtherTimer(unlikely) {
		return l.fillPlaceholders("probably a session timeout ({session})")
	}

	return l.fillPlaceholders("no heartbeat within the session timeout ({session})")
}
