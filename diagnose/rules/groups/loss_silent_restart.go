package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Some software, such as Kafka Streams, closes without a LeaveGroup request. Each of its deploys therefore ends in
// session timeouts.

// decideSilentRestart recognises one deploy of software that sends no LeaveGroup, and decides all its losses as
// replaced processes. Each lost member must have given way to a new process, and no consumer may have been lost twice.
func (s *groupHistory) decideSilentRestart() {
	before := s.countMembersBefore()
	fitsOneDeploy := len(s.losses) > 0 && len(s.losses) <= before && s.countMembers() >= before
	if !fitsOneDeploy || !s.readerKind().LeavesSilently {
		return
	}

	consumers := newLossScope(s.losses).keepLatest()
	if len(consumers) < len(s.losses) { // one was lost twice
		return
	}

	for _, l := range s.losses {
		if !l.mayHaveBeenRestarted() {
			return
		}
	}

	s.restartedSilently = true
	for _, l := range s.losses {
		l.decision.lossCause = l.decision.assessmentOf(diagnose.ProcessReplaced).lossCause
		l.decision.alternatives = nil
		l.decision.contested = false
	}
}

// mayHaveBeenRestarted reports whether something shows that the member's process ended, and nothing shows that it
// failed. A new member id isn't enough, since a process that froze comes back with one too. A new member that joined
// before the old one was dropped is enough.
func (l *loss) mayHaveBeenRestarted() bool {
	podFailed := l.pod.cause != "" && l.pod.cause != "Completed"
	if podFailed || l.usedOldID() || l.wasReplacedWhileHung() {
		return false
	}

	// A static member should restart within its session timeout. If it came back later, that timeout is too short,
	// which deserves a finding.
	if l.isStatic() && l.rejoin != nil && !l.rejoin.sameRecord {
		return false
	}

	if l.decision.is(diagnose.ProcessReplaced) || l.decision.is(diagnose.ProcessGone) {
		return true
	}

	wasAwaited := l.successor != "" || (l.record >= 0 && len(l.dropRecord().IDs) >= l.history.countMembersBefore())
	if !wasAwaited || l.decision.assessmentOf(diagnose.ProcessGone).fit == excluded {
		return false
	}

	return l.decision.lossCause == nil || l.decision.class().Trigger() == diagnose.SessionTimeout
}
