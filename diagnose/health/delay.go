package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Retry topics hold their records on purpose. Some announce the delay in their name, and in others it is hidden.

// holdsOnlyRetryTopics goes by the members' assignments, for a group whose lag is known only as a sum.
func (g *group) holdsOnlyRetryTopics() bool {
	state, _ := diagnose.LatestState(g.Group)

	var held []diagnose.TopicPartition
	for _, member := range state.Members {
		held = append(held, member.Partitions...)
	}

	for _, partition := range held {
		announcesDelay := g.Kind != diagnose.ReaderConsumer && clients.RetryDelay(partition.Topic) != 0
		if !announcesDelay && !clients.HidesRetryDelay(g.Group, partition.Topic) {
			return false
		}
	}

	return len(held) > 0
}

func haveHiddenDelays(parts []timeline.Partition) bool {
	return len(parts) > 0 && allPartitions(parts, func(p timeline.Partition) bool { return p.HiddenDelay })
}

// allowForDelay leaves a backlog open that is no older than its topic's name announces. Where the delay is hidden, a
// backlog's age wakes nobody. A delay that the group was seen to keep is no sign at all.
func (g *group) allowForDelay(signs []diagnose.Sign) []diagnose.Sign {
	if g.Schedule.DelaySeconds > 0 && g.MaxLag == 0 && !slices.ContainsFunc(g.parts, g.outlastsDelay) {
		return nil
	}

	for i, sign := range signs {
		if sign.State != diagnose.Unhealthy || g.MaxLag > 0 {
			continue
		}

		isOfTotal := sign.Partition.Topic == ""
		behind := g.filter(func(p timeline.Partition) bool {
			return p.Lag > 0 && (isOfTotal || p.TopicPartition == sign.Partition)
		})

		switch {
		case !g.alerted() && !slices.ContainsFunc(g.parts, g.outlastsDelay):
			signs[i] = g.deferSign(sign, g.now.Add(timeline.MinStallTimeout))
		case sign.Urgency == diagnose.ActNow && haveHiddenDelays(behind):
			signs[i] = withUrgency(sign, diagnose.Today)
		}
	}

	return signs
}

// outlastsDelay reports whether a partition has lag that no intended delay explains.
func (g *group) outlastsDelay(p timeline.Partition) bool {
	if p.Lag <= 0 {
		return false
	}

	hasDelay := p.Delay != 0 || p.HiddenDelay

	return !hasDelay || g.now.Sub(p.Arrived) > p.AllowWait()
}

// MayWaitForHiddenDelay says that a sign is a wait on a retry topic whose delay is unknown.
func MayWaitForHiddenDelay(f *facts.Facts, g *diagnose.Group, sign diagnose.Sign) bool {
	isWait := sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignBehind
	if !isWait || g.MaxLagSeconds != 0 || !clients.HidesRetryDelay(g, sign.Partition.Topic) {
		return false
	}

	return slices.ContainsFunc(timeline.Of(f, g).Partitions, func(p timeline.Partition) bool {
		return p.TopicPartition == sign.Partition && p.HiddenDelay
	})
}
