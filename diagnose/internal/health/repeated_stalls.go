package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// findRepeatedStalls finds short stalls that add up. A job's pauses are none, nor are those of brokers' restarts, of lost
// members, or of a group that doesn't catch up in between.
func (g *group) findRepeatedStalls(others []diagnose.Sign) []diagnose.Sign {
	run, found := g.FindRepeatedStalls()
	if !found || g.role.IsJob() || g.kind.NeverJoins {
		return nil
	}

	var longest time.Duration
	for _, stall := range run.Stalls {
		longest = max(longest, stall.To.Sub(stall.From))
	}

	saysMore := func(s diagnose.Sign) bool {
		staysBehind := s.Kind == diagnose.SignBehind && time.Duration(s.BehindSeconds)*time.Second > longest+time.Minute
		return staysBehind || s.Kind == diagnose.SignMembersLost || s.Kind == diagnose.SignChurn
	}

	if slices.ContainsFunc(others, saysMore) {
		return nil
	}

	since := run.Stalls[0].From
	basics := g.f.Evidence.Basics
	restarted := slices.ContainsFunc(basics.Returns, func(r diagnose.BrokerReturns) bool {
		return slices.ContainsFunc(r.At, func(at time.Time) bool { return at.After(since) })
	})

	if restarted {
		return nil
	}

	return []diagnose.Sign{withUrgency(diagnose.Sign{
		Kind: diagnose.SignRepeatedStalls, Since: since, Count: len(run.Stalls), Partition: run.Partition.TopicPartition,
		HabitSeconds: run.Partition.PauseSeconds,
	}, diagnose.Today)}
}
