package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Retry topics hold their records on purpose.

// holdsOnlyRetryTopics goes by the members' assignments, for a group whose lag is known only as a sum.
func (g *group) holdsOnlyRetryTopics() bool {
	var held []diagnose.TopicPartition
	state, _ := facts.State(g.Group)
	for _, m := range state.Members {
		held = append(held, m.Partitions...)
	}

	return len(held) > 0 && !slices.ContainsFunc(held, func(p diagnose.TopicPartition) bool {
		return !readers.HidesDelay(g.Group, p.Topic) && (g.Kind == diagnose.ReaderConsumer || readers.Delay(p.Topic) == 0)
	})
}

func haveHiddenDelays(parts []timeline.Partition) bool {
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(p timeline.Partition) bool { return !p.HiddenDelay })
}

// allowForDelay doubts a backlog that is no older than its topic's name announces. Its age wakes nobody where the delay is hidden.
func (g *group) allowForDelay(signs []diagnose.Sign) []diagnose.Sign {
	isOverdue := func(p timeline.Partition) bool {
		return p.Lag > 0 && ((p.Delay == 0 && !p.HiddenDelay) || g.now.Sub(p.Arrived) > p.AllowWait())
	}

	for i, s := range signs {
		behind := g.filter(func(p timeline.Partition) bool {
			return p.Lag > 0 && (s.Partition.Topic == "" || p.TopicPartition == s.Partition)
		})

		switch {
		case s.State != diagnose.Unwell || g.MaxLag > 0:
		case !g.alerted() && !slices.ContainsFunc(g.parts, isOverdue):
			signs[i] = g.deferSign(s, g.now.Add(timeline.MinPatience))
		case s.Urgency == diagnose.ActNow && haveHiddenDelays(behind):
			signs[i] = withUrgency(s, diagnose.Today)
		}
	}

	return signs
}

// MayWaitForHiddenDelay says that a sign is a wait on a retry topic whose delay is unknown.
func MayWaitForHiddenDelay(f *facts.Facts, g *diagnose.Group, s diagnose.Sign) bool {
	return (s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignBehind) && g.MaxLagSeconds == 0 && readers.HidesDelay(g, s.Partition.Topic) &&
		slices.ContainsFunc(timeline.Of(f, g).Partitions, func(p timeline.Partition) bool { return p.TopicPartition == s.Partition && p.HiddenDelay })
}
