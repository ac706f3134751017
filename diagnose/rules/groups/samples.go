package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// sampledStall stands in for the silence where __consumer_offsets can't be read: for how long the
// member's share of the records went unread in the last minute of lag samples that list it.
func (l *loss) sampledStall() time.Duration {
	lag := l.s.g.Lag
	i := slices.IndexFunc(lag, func(p diagnose.LagPoint) bool { return p.At.After(l.after.Add(2 * skew)) })
	wasProducedTo := l.s.g.LagReading.Usable() && i >= 2 && lag[i-1].EndTotal > lag[i-2].EndTotal
	if l.s.g.History.Usable() || l.s.current() <= 0 || len(l.m.Partitions) == 0 || !wasProducedTo {
		return 0
	}
	a, b := lag[i-2], lag[i-1]
	for n := i - 3; n >= 0 && b.At.Sub(lag[n].At) <= time.Minute+skew && lag[n].EndTotal < b.EndTotal; n-- {
		a = lag[n]
	}
	share := float64(len(l.m.Partitions)) / float64(max(len(l.m.Partitions), len(l.s.g.Progress.Partitions)))
	return time.Duration(min(1, float64(b.Total-a.Total)/float64(b.EndTotal-a.EndTotal)/share) * float64(b.At.Sub(a.At)))
}

// findEpochJump finds a KIP-848 member that left and rejoined between two samples. It keeps
// its id, and each of the two raises the group epoch.
func (s *groupHistory) findEpochJump() []facts.Symptom {
	for i := len(s.g.Snapshots) - 1; i > 0 && !s.hasRecords() && len(s.losses) == 0 && !s.classic(); i-- {
		a, b := s.g.Snapshots[i-1], s.g.Snapshots[i]
		if a.Epoch <= 0 || b.Epoch < a.Epoch+2 || len(b.Members) != len(a.Members) || b.At.Before(s.f.From()) {
			continue
		}
		words := fmt.Sprintf("group epoch rose from %d to %d by %s, with the same members", a.Epoch, b.Epoch, say.Clock(b.At))
		const because = "a member that is evicted and rejoins keeps its id"
		return []facts.Symptom{{
			Subject: facts.OfGroup(s.g.ID), Odd: s.title() + " may have lost a consumer for a moment", Urgency: diagnose.Today, Text: "Its " + words,
			Citations: []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(s.g.ID, fmt.Sprintf("snapshots[%d]", i)), words, s.g.Reading)}, ByAny: true,
			Candidates: []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: because}, {Class: diagnose.PollInterval, Because: because}},
			Decides:    "whether the coordinator's log says that a member was fenced or left",
		}}
	}
	return nil
}
