package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// noteQueuedPartitions adds to the sign of a group that catches up which partitions wait for their turn. behind is one
// sign, or none.
//
// Such a partition may also be blocked. That is no reason for a new thread, but trouble that somebody already knows of
// doesn't look better yet. A card that has said so isn't taken back, or it would change colour with each partition's turn.
func (g *group) noteQueuedPartitions(behind []diagnose.Sign) []diagnose.Sign {
	queued := g.filter(timeline.Partition.WaitsInCatchUp)
	if len(queued) == 0 || g.Rebalancing {
		return behind
	}

	looksHealthy := g.f.Evidence.EarlierOf(g.ID).LooksHealthy
	isKnownTrouble := (g.alerted() || g.hasOpenIncident()) && !looksHealthy
	waitSign := g.newWaitSign(diagnose.Today, queued, g.MeasureWait())

	var sign diagnose.Sign
	switch {
	case len(behind) > 0 && behind[0].Urgency == diagnose.ActNow:
		return behind
	case len(behind) > 0:
		sign = behind[0]
	case isKnownTrouble && g.MaxLag == 0 && !g.role.IsJob():
		sign = waitSign
	default:
		return nil
	}

	longestAtRest := slices.MinFunc(queued, func(a, b timeline.Partition) int { return a.Still.Compare(b.Still) })
	sign.QueuedPartition = longestAtRest.TopicPartition
	sign.QueuedCount = waitSign.Count

	if isKnownTrouble {
		if sign.State == diagnose.HealthUnknown {
			sign.Due = time.Time{} // it would now be read as the end of the backlog
		}
		sign = withUrgency(sign, diagnose.Today)
	}

	return []diagnose.Sign{sign}
}

// hasOpenIncident reports whether the diagnosis is a check of an incident about this group, which hasn't recovered.
func (g *group) hasOpenIncident() bool {
	evidence := g.f.Evidence
	return evidence.Target.Group == g.ID && evidence.Earlier != nil && !evidence.Earlier.Began.IsZero()
}
