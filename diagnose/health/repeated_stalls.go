package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// findRepeatedStalls finds short stalls that add up. The pauses of a job don't count, nor do those that come from
// brokers' restarts or lost members, or those of a group that doesn't catch up in between.
func (g *group) findRepeatedStalls(others []diagnose.Sign) []diagnose.Sign {
	repeated, found := g.FindRepeatedStalls()
	if !found || g.role.IsJob() || g.kind.NeverJoins {
		return nil
	}

	var longest time.Duration
	for _, stall := range repeated.Stalls {
		longest = max(longest, stall.To.Sub(stall.From))
	}

	for _, other := range others {
		staysBehind := other.Kind == diagnose.SignBehind && seconds(other.BehindSeconds) > longest+time.Minute
		if staysBehind || other.Kind == diagnose.SignMembersLost || other.Kind == diagnose.SignChurn {
			return nil
		}
	}

	since := repeated.Stalls[0].From
	for _, returns := range g.f.Evidence.Basics.Returns {
		if slices.ContainsFunc(returns.At, since.Before) {
			return nil // a broker has restarted since
		}
	}

	sign := diagnose.Sign{
		Kind:              diagnose.SignRepeatedStalls,
		Since:             since,
		Count:             len(repeated.Stalls),
		Partition:         repeated.Partition.TopicPartition,
		UsualPauseSeconds: repeated.Partition.PauseSeconds,
	}

	return []diagnose.Sign{withUrgency(sign, diagnose.Today)}
}
