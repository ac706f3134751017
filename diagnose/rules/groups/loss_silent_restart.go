package groups

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Some software closes without a LeaveGroup, so that each of its deploys ends in session timeouts.

// decideSilentRestart decides the losses as replaced processes if they look like one deploy of such software: each
// member has given way to a new process, once at most.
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

// mayHaveBeenRestarted reports whether there is a sign that the process has ended, and none that it failed. A new id is
// not enough, since a process that froze comes back with one too. A new member that waited for the drop is enough.
func (l *loss) mayHaveBeenRestarted() bool {
	podFailed := l.pod.cause != "" && l.pod.cause != "Completed"
	if podFailed || l.usedOldID() || l.wasReplacedWhileHung() {
		return false
	}

	// A static member is meant to restart within its session. One that came back later has a setting to fix.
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
