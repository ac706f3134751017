package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findStalls finds lag that nobody works on.
func (g *group) findStalls() []diagnose.Sign {
	if g.Count == 0 {
		return g.findUnread()
	}

	if g.hasJustBegunRun() {
		return nil
	}

	var owned, unowned []timeline.Partition

	for _, p := range g.filter(timeline.Partition.Resting) {
		if p.Owner == "" && p.Topic != "" && !g.Rebalancing {
			unowned = append(unowned, p)
		} else {
			owned = append(owned, p)
		}
	}

	var signs []diagnose.Sign
	if len(owned) > 0 {
		signs = append(signs, g.newStallSign(diagnose.SignStalled, owned))
	}
	if len(unowned) > 0 {
		signs = append(signs, g.newStallSign(diagnose.SignUnread, unowned))
	}

	return signs
}

// hasJustBegunRun reports whether a job's next run has only just begun, after a run that didn't fail.
func (g *group) hasJustBegunRun() bool {
	if !g.role.IsJob() || g.MaxLag != 0 || len(g.Runs) == 0 {
		return false
	}

	lastRun := g.Runs[len(g.Runs)-1]

	return g.now.Sub(g.Started) < timeline.MinStallTimeout/2 && !g.failedIn(lastRun)
}

// newStallSign sums up those of some resting partitions that have stalled. Until the first has, the sign is left open.
func (g *group) newStallSign(kind diagnose.SignKind, parts []timeline.Partition) diagnose.Sign {
	if stalled := filterPartitions(parts, g.isOutage); len(stalled) > 0 {
		parts = stalled
	}

	first := slices.MinFunc(parts, func(a, b timeline.Partition) int { return a.OutageAt().Compare(b.OutageAt()) })

	if kind == diagnose.SignStalled {
		// Some readers never commit, and no wait would tell.
		mayNeverCommit := first.Untracked && g.MaxLag == 0 && !g.alerted()

		// Only the next record would tell markers from a stall.
		if mayNeverCommit || allPartitions(parts, timeline.Partition.LagMayBeMarkers) {
			return g.newSign(kind, diagnose.UrgencyUnknown, parts)
		}
	}

	firstToStop := slices.MinFunc(parts, func(a, b timeline.Partition) int { return g.FindStop(a).Compare(g.FindStop(b)) })

	sign := g.newSign(kind, diagnose.ActNow, parts)
	sign.Since = g.FindStop(firstToStop)
	sign.Partial = g.stillConsumes()

	// The records of a standby whose sync is blocked are read on the source cluster.
	areReadElsewhere := allPartitions(parts, func(p timeline.Partition) bool { return p.SyncBlocked })
	mayWaitOnPurpose := haveHiddenDelays(parts) && g.MaxLag == 0

	if areReadElsewhere || mayWaitOnPurpose {
		sign = withUrgency(sign, diagnose.Today)
	}

	if slices.ContainsFunc(parts, g.keepsLosingOwners) {
		return sign
	}

	if !first.IsOutage() && first.OutlastsUsualBatch() {
		return withUrgency(sign, diagnose.Today)
	}

	return g.deferSign(sign, first.OutageAt())
}

func (g *group) isOutage(p timeline.Partition) bool { return p.IsOutage() || g.keepsLosingOwners(p) }

// keepsLosingOwners reports whether one owner after the other is lost at the partition's next record. Neither a long
// batch nor a deploy excuses that wait, whatever ends them.
func (g *group) keepsLosingOwners(p timeline.Partition) bool {
	return slices.Contains(g.f.LosingOwners[g.ID], p.TopicPartition)
}

// stillConsumes reports whether an offset moves, or a member has nothing that waits for it. An idle partition
// says nothing for a member that lets another one wait.
func (g *group) stillConsumes() bool {
	stalledOwners := map[string]bool{"": true}
	for _, p := range g.filter(timeline.Partition.Resting) {
		stalledOwners[p.Owner] = true
	}

	for _, p := range g.parts {
		if !stalledOwners[p.Owner] {
			return true
		}

		movedLately := g.now.Sub(p.Still) < p.StallTimeout()/2
		hasOnlyRate := p.Still.IsZero() && p.Out.PerMinute > 0

		if (movedLately || hasOnlyRate || p.MovesUndated()) && !p.Resting() {
			return true
		}
	}

	return false
}
