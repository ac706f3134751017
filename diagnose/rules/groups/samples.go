package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// estimateStallFromLag estimates how long the member's partitions went unread, from the last minute of lag
// samples before its drop. It stands in for commits where __consumer_offsets can't be read.
func (l *loss) estimateStallFromLag() time.Duration {
	lag := l.history.group.Lag
	i := slices.IndexFunc(lag, func(p diagnose.LagPoint) bool { return p.At.After(l.droppedAfter.Add(2 * clockSkew)) })
	wasProducedTo := l.history.group.LagReading.Usable() && i >= 2 && lag[i-1].EndTotal > lag[i-2].EndTotal
	if l.history.group.History.Usable() || l.history.countMembers() <= 0 || len(l.member.Partitions) == 0 || !wasProducedTo {
		return 0
	}
	a, b := lag[i-2], lag[i-1]
	for n := i - 3; n >= 0 && b.At.Sub(lag[n].At) <= time.Minute+clockSkew && lag[n].EndTotal < b.EndTotal; n-- {
		a = lag[n]
	}
	share := float64(len(l.member.Partitions)) / float64(max(len(l.member.Partitions), len(l.history.group.Progress.Partitions)))
	return time.Duration(min(1, float64(b.Total-a.Total)/float64(b.EndTotal-a.EndTotal)/share) * float64(b.At.Sub(a.At)))
}

// findEpochJump finds a KIP-848 member that left and rejoined between two samples. It keeps
// its id, and each of the two raises the group epoch.
func (s *groupHistory) findEpochJump() []facts.Symptom {
	if s.hasRecords() || len(s.losses) > 0 || s.isClassic() {
		return nil
	}

	for _, step := range slices.Backward(s.membership.ListDescribedRebalances()) {
		a, b := step.Before, step.After
		if a.Epoch <= 0 || b.Epoch < a.Epoch+2 || len(b.Members) != len(a.Members) || b.From.Before(s.facts.From()) {
			continue
		}
		words := fmt.Sprintf("group epoch rose from %d to %d by %s, with the same members", a.Epoch, b.Epoch, say.Clock(b.From))
		const because = "a member that is evicted and rejoins keeps its id"
		return []facts.Symptom{{
			Subject: facts.OfGroup(s.group.ID), Odd: s.title() + " may have lost a consumer for a moment", Urgency: diagnose.Today, Text: "Its " + words,
			Citations: []diagnose.Citation{facts.Cite(b.Path, words, b.Reading)}, ByAny: true,
			Candidates: []diagnose.Alternative{{Class: diagnose.SessionTimeout, Because: because}, {Class: diagnose.PollInterval, Because: because}},
			Decides:    "whether the coordinator's log says that a member was fenced or left",
		}}
	}
	return nil
}
