package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// remedySpan is for how long after an evicted member's return the brief loss of another member may be part of the fix,
// such as a restart of all consumers.
const remedySpan = 2 * time.Minute

// isMissing reports whether the member was evicted, is neither back nor replaced, and the group is smaller since.
func (l *loss) isMissing() bool {
	if l.rejoin != nil || l.successor != "" || l.lastListing < 0 {
		return false
	}

	membersNow := l.history.countMembers()
	hasShrunk := membersNow >= 0 && membersNow < len(l.history.listings[l.lastListing].IDs)

	return hasShrunk && !l.decision.is(diagnose.RollingDeploy) && !l.didNoHarm()
}

// countMissing counts the evicted members that the group is still short of, whatever the causes.
func (s *groupHistory) countMissing() int {
	missing, membersBefore := 0, 0
	for _, l := range s.losses {
		if l.isMissing() {
			missing++
			membersBefore = max(membersBefore, len(s.listings[l.lastListing].IDs))
		}
	}

	return min(missing, max(0, membersBefore-s.countMembers()))
}

// followRecovery reports whether these losses, whose cause is unknown, are a new trouble rather than part of the
// group's earlier evictions. That is so if they hit a different consumer, after the members that were evicted for a
// known cause had come back.
func (lost lossScope) followRecovery() bool {
	var recovered time.Time
	for _, l := range lost[0].history.losses {
		isNamedEviction := l.decision.lossCause != nil && !l.decision.is(diagnose.RollingDeploy)
		if isNamedEviction && l.rejoin != nil && l.rejoin.at.After(recovered) {
			recovered = l.rejoin.at
		}
	}

	return !recovered.IsZero() && slices.ContainsFunc(lost, func(l *loss) bool {
		if !l.droppedBy.After(recovered) || l.findPreviousLoss() != nil {
			return false
		}

		wasEvicted := l.letRecordsWait() && !l.didNoHarm()

		return l.isMissing() || (wasEvicted && l.droppedBy.Sub(recovered) > remedySpan)
	})
}
