package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// readRebalance measures what the rest of the group did while the member went.
func (g group) readRebalance(f *Features) {
	f.WithAll = len(g.listings[f.last].IDs) > 1 && g.countStayed(f.Departure) == 0

	if f.KIP848 {
		g.readRevocation(f)
		return
	}

	held := g.measureLastPhase(f.Departure, diagnose.GroupPreparingRebalance)
	f.AwaitedLeader = g.awaitedAssignment(f.Departure)

	if step, found := g.findRecordedStep(f.Departure); found {
		// A rebalance whose leader sends no assignment leaves no record, and so a generation is missing.
		lacksGeneration := step.After.Generation > step.Before.Generation+1 && len(step.After.IDs) > 0
		f.Led = g.History.Records[step.Before.Record].Leader == f.Member.ID
		f.AwaitedLeader = f.AwaitedLeader || (f.Led && lacksGeneration && f.AtSession != TooShort)

		// Without snapshots, a rebalance shows as a pause in the commits of those who stayed.
		hasOtherCause := step.CountJoined()+len(step.ListGone()) > 1
		if held.Min == 0 && len(step.ListStayed()) > 0 && hasOtherCause {
			pause := step.After.From.Sub(g.findLastCommitBefore(step.After.From))
			held = Bounds{Min: pause - heartbeat, Max: pause + heartbeat}
		}
	}

	f.HeldUp = max(0, held.Min)
	if f.HeldUp > 0 && g.listings[f.last+1].State != diagnose.GroupDead {
		f.AtRebalance = held.compare(f.Rebalance.Duration, f.Rebalance.Duration)
	}
}

// countStayed counts the members that the listing after a departure still has.
func (g group) countStayed(d Departure) int {
	return len(timeline.Step{Before: g.listings[d.last], After: g.listings[d.last+1]}.ListStayed())
}

// readRevocation measures for how long a KIP-848 member kept partitions that it was asked to give up.
func (g group) readRevocation(f *Features) {
	stay := g.stay(f.Departure)

	for _, listing := range slices.Backward(stay) {
		if !isRecord(listing) {
			continue
		}

		if member := listing.Member(f.Member.ID); member.State == diagnose.MemberUnrevoked {
			f.HeldUp = f.Out.To.Sub(member.StateAt)
			f.AtRebalance = Bounds{f.HeldUp, f.HeldUp}.compare(f.Rebalance.Duration, f.Rebalance.Duration)
		}
		return
	}

	f.HeldUp = g.measureLastPhase(f.Departure, diagnose.GroupReconciling).Min
}

// measureLastPhase returns for how long the group had been in one state at a drop, by the snapshots right before it.
func (g group) measureLastPhase(d Departure, state diagnose.GroupState) Bounds {
	first := d.last + 1
	for first > d.first && g.listings[first-1].State == state {
		first--
	}
	if first > d.last {
		return Bounds{}
	}

	// The watcher describes a group soon after its state has changed.
	began := widen(exactly(g.listings[first].From), watchInterval+slack, 0)
	if first > 0 {
		began.From = timeline.Later(began.From, g.listings[first-1].Until)
	}

	return between(began, d.Out)
}

// watchInterval is the default time between two of the watcher's lists of all groups.
const watchInterval = 10 * time.Second

// awaitedAssignment reports whether snapshots show the group waiting for its leader, in the rebalance that the member
// didn't survive. That phase usually takes milliseconds.
func (g group) awaitedAssignment(d Departure) bool {
	for _, phase := range slices.Backward(g.stay(d)) {
		if phase.IsSettled() {
			break
		}
		if phase.State == diagnose.GroupCompletingRebalance && phase.Until.Sub(phase.From) > slack {
			return true
		}
	}

	return false
}
