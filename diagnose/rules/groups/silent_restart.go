package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
)

// Some software closes without a LeaveGroup, so that each of its deploys ends in session timeouts.

// decideSilentRestart takes the losses for replaced processes if they are what one deploy of such software leaves: each
// member has given way to a new process once at most.
func (s *groupHistory) decideSilentRestart() {
	before := s.countMembersBefore()
	if len(s.losses) == 0 || len(s.losses) > before || s.countMembers() < before || !readers.KindOf(s.group).LeavesSilently {
		return
	}

	if len(newLossScope(s.losses).keepLatest()) < len(s.losses) || slices.ContainsFunc(s.losses, func(l *loss) bool { return !l.mayHaveBeenRestarted() }) {
		return
	}

	s.restartedSilently = true
	for _, l := range s.losses {
		l.decision.lossCause = l.decision.assessmentOf(diagnose.ProcessReplaced).lossCause
		l.decision.alternatives = nil
		l.decision.contested = false
	}
}

// mayHaveBeenRestarted wants a sign that the process has ended, since one that froze comes back with a new id too. A new
// member that waited for its drop is one.
func (l *loss) mayHaveBeenRestarted() bool {
	if (l.pod.cause != "" && l.pod.cause != "Completed") || l.usedOldID() || l.wasReplacedWhileHung() {
		return false
	}
	if l.decision.is(diagnose.ProcessReplaced) || l.decision.is(diagnose.ProcessGone) {
		return true
	}

	awaited := l.successor != "" || (l.record >= 0 && len(l.dropRecord().IDs) >= l.history.countMembersBefore())
	return awaited && l.decision.assessmentOf(diagnose.ProcessGone).fit != excluded && (l.decision.lossCause == nil || l.decision.class().Trigger() == diagnose.SessionTimeout)
}
