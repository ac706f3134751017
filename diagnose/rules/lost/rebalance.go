package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// readRebalance measures what the rest of the group did while the member went.
func (g *Group) readRebalance(f *Features) {
	if f.KIP848 {
		g.readRevocation(f)
		return
	}

	held := g.measureLastPhase(f.Departure, diagnose.GroupPreparingRebalance)

	// A member that is alone leads its group too, but nobody waits for it.
	wait := g.findAssignmentWait(f.Departure)
	f.AwaitedLeader, f.NeverSynced = len(wait.IDs) > 1, len(wait.IDs) == 1

	if f.IsRecorded() {
		before, record := g.Listings[f.recordBefore], g.Listings[f.record]

		// A rebalance whose leader sends no assignment leaves no record, and so a generation is missing.
		counted := g.compare(f.recordBefore, f.record)
		lacksGeneration := record.Generation > before.Generation+1 && len(record.IDs) > 0
		f.Led = before.Leader == f.Member.ID
		expiredWithOthers := f.AtSession == Due && counted.gone > 1
		f.AwaitedLeader = f.AwaitedLeader || (f.Led && lacksGeneration && f.AtSession != TooShort && !expiredWithOthers)

		// Without snapshots, a rebalance shows as a pause in the commits of those who stayed.
		hasOtherCause := counted.joined+counted.gone > 1
		if held.Min == 0 && counted.stayed > 0 && hasOtherCause {
			pause := record.From.Sub(g.findLastCommitBefore(record.From))
			held = Bounds{Min: pause - heartbeat, Max: pause + heartbeat}
		}
	}

	f.HeldUp = max(0, held.Min)
	if f.HeldUp > 0 && g.Listings[f.last+1].State != diagnose.GroupDead {
		f.AtRebalance = held.compare(f.Rebalance.Duration, g.findLongestRebalance(f))
	}
}

// findLongestRebalance returns for how long a classic rebalance waits, which is the longest timeout of any member. They
// differ while a raised one rolls out.
func (g *Group) findLongestRebalance(f *Features) time.Duration {
	longest := f.Rebalance.Duration
	for _, member := range g.Listings[f.record].Members {
		if f.IsRecorded() {
			longest = max(longest, millis(member.RebalanceTimeoutMS))
		}
	}

	return longest
}

// readRevocation measures for how long a KIP-848 member kept partitions that it was asked to give up.
func (g *Group) readRevocation(f *Features) {
	for _, listing := range slices.Backward(g.stay(f.Departure)) {
		if !isRecord(listing) {
			continue
		}

		member := listing.Member(f.Member.ID)
		if member.Epoch == diagnose.EpochLeftForNow { // as a static member does on closing
			f.SentLeave = yes

			// The coordinator keeps its place for a session, which is no silence of a member that worked until it left.
			if pause := member.StateAt.Sub(f.LastCommit); pause <= f.Pace+slack {
				f.Silence = Bounds{Max: max(pause, time.Millisecond)}
				f.Stall, f.AtSession, f.AtPoll = f.Silence, TooShort, TooShort
			}
		}
		if member.State == diagnose.MemberUnrevoked {
			f.HeldUp = f.Out.To.Sub(member.StateAt)
			f.AtRebalance = Bounds{f.HeldUp, f.HeldUp}.compare(f.Rebalance.Duration, f.Rebalance.Duration)
		}

		return
	}

	f.HeldUp = g.measureLastPhase(f.Departure, diagnose.GroupReconciling).Min
}

// findLastPhase returns the index of the snapshot from which the group was in one state until a drop, or -1.
func (g *Group) findLastPhase(d Departure, state diagnose.GroupState) int {
	first := d.last + 1
	for first > d.first && g.Listings[first-1].State == state {
		first--
	}
	if first > d.last {
		return -1
	}

	return first
}

// measureLastPhase returns for how long the group had been in one state at a drop.
func (g *Group) measureLastPhase(d Departure, state diagnose.GroupState) Bounds {
	first := g.findLastPhase(d, state)
	if first < 0 {
		return Bounds{}
	}

	// The watcher describes a group soon after its state has changed.
	began := widen(exactly(g.Listings[first].From), WatchInterval+slack, 0)
	if first > 0 {
		began.From = timeline.Later(began.From, g.Listings[first-1].Until)
	}

	return between(began, d.Out)
}

// findAssignmentWait returns the snapshots that show the group waiting for its leader, in the rebalance that the member
// didn't survive. That phase usually takes milliseconds.
func (g *Group) findAssignmentWait(d Departure) timeline.Listing {
	for _, phase := range slices.Backward(g.stay(d)) {
		if phase.IsSettled() {
			break
		}
		if phase.State == diagnose.GroupCompletingRebalance && phase.Until.Sub(phase.From) > slack {
			return phase
		}
	}

	return timeline.Listing{}
}
