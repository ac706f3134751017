package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// markRecoveredGroups keeps old evictions from making a group unwell after its incident has ended in a recovery. It
// takes those evictions out of the group's summary, and measures health again. It does nothing if the check answers a
// firing alert or is about the past, because the evictions may then be the answer.
func (f *Membership) markRecoveredGroups() {
	evidence := f.Evidence
	if evidence.Trigger.Fires() || evidence.Basics.Past {
		return
	}

	changesHealth := false
	for i, past := range f.histories {
		if !past.hasRecovered() {
			continue
		}

		summary := &f.Past[i]
		changesHealth = changesHealth || summary.Silent > 0
		summary.IsOver = true
		summary.Silent = 0
	}

	if changesHealth {
		f.Health = health.Measure(f.Facts)
	}
}

// hasRecovered reports whether the group has stayed healthy since an earlier incident about it ended, so that the
// members which it lost before then no longer count as trouble. Its offsets must show nothing wrong, and it must have
// lost no member since, other than to a deploy.
func (s *groupHistory) hasRecovered() bool {
	recovered := s.facts.Evidence.EarlierOf(s.group.ID).Recovered
	if recovered.IsZero() || !s.group.Progress.Usable() {
		return false
	}

	groupHealth := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	hasTrouble := slices.ContainsFunc(groupHealth.Signs, func(sign diagnose.Sign) bool {
		return sign.Kind != diagnose.SignMembersLost && sign.State != diagnose.Recovering
	})
	hasNewLoss := slices.ContainsFunc(s.losses, func(l *loss) bool {
		return l.droppedBy.After(recovered) && !l.decision.is(diagnose.RollingDeploy)
	})

	return !hasTrouble && !hasNewLoss && groupHealth.State != diagnose.HealthUnknown
}
