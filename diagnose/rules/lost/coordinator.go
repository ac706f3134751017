package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// comesBackWithin is for how long after a drop a rejected request is taken to be the dropped member's.
const comesBackWithin = time.Minute

// readCoordinator reads the coordinator's counters around the drop, and whether the coordinator itself was there.
func (g group) readCoordinator(f *Features) {
	f.CoordinatorFailed = g.hadNoCoordinator(f.lastSession(), f.WithAll)
	f.StateLost = g.lostStateAt(f.Out)

	broker := g.facts.Broker(g.Coordinator)
	if broker == nil {
		return
	}

	afterwards := timeline.Span{From: f.Out.From, To: cmp.Or(f.Returned, f.Out.To.Add(comesBackWithin))}
	f.UsedOldID = g.checkCounters(broker, afterwards,
		diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25, diagnose.SignalGroupBeat25)

	if !f.KIP848 {
		f.SentLeave = g.checkCounters(broker, f.Out, diagnose.SignalLeaveRequests)
		f.SyncRejected = g.checkCounters(broker, afterwards, diagnose.SignalSyncGroup25)
	}

	lostState := g.checkCounters(broker, afterwards, diagnose.LostStateSignals[:]...)
	f.StateLost = f.StateLost || (f.WithAll && lostState == diagnose.Yes)
}

// checkCounters says whether the group made any of some counters rise in a span. A broker counts for all its groups
// together, so a rise says nothing if a neighbour lost a member about then.
func (g group) checkCounters(broker *facts.Broker, span timeline.Span, signals ...diagnose.Signal) diagnose.Answer {
	answer := diagnose.No

	for _, signal := range signals {
		counter := broker.Counter(signal)
		if !counter.Covers(span.From) || counter.Last.Before(span.To) {
			answer = diagnose.Unknown
		}

		for _, step := range counter.Steps {
			if step.At.Before(span.From.Add(-slack)) || step.From.After(span.To.Add(slack)) {
				continue
			}

			earliest := step.From.Add(-comesBackWithin)
			if signal == diagnose.SignalLeaveRequests {
				earliest = step.From
			}
			if !g.neighbourLostMember(timeline.Span{From: earliest, To: step.At}) {
				return diagnose.Yes
			}
			answer = diagnose.Unknown
		}
	}

	return answer
}

func (g group) neighbourLostMember(span timeline.Span) bool {
	isNeighbours := func(loss diagnose.Loss) bool {
		return loss.Group != g.ID && loss.Coordinator == g.Coordinator && overlap(span, timeline.Span{From: loss.After, To: loss.By})
	}

	evidence := g.facts.Evidence
	return slices.ContainsFunc(evidence.Watcher.Losses, isNeighbours) || slices.ContainsFunc(evidence.Departures.Losses, isNeighbours)
}

// hadNoCoordinator reports whether the group's coordinator moved, started, failed to answer or stood still in a span.
func (g group) hadNoCoordinator(span timeline.Span, lostAll bool) bool {
	for _, election := range g.History.Elections {
		if overlap(span, timeline.Span{From: election.After, To: election.By}) {
			return true
		}
	}

	for _, outage := range g.Outages {
		if outage.Of != diagnose.OutageOfLeader && overlap(span, timeline.Span{From: outage.From, To: cmp.Or(outage.To, span.To)}) {
			return true
		}
	}

	broker := g.facts.Broker(g.Coordinator)
	if broker == nil || !g.History.Usable() {
		return false
	}

	for _, chain := range facts.Chains(broker.Signals[diagnose.SignalLeaders]) {
		if missedScrapes(chain, span) && (lostAll || g.neighbourLostMember(widen(span, 0, heartbeat))) {
			return true
		}
	}

	return false
}

// lostStateAt reports whether the group's generation or epoch began anew at a drop.
func (g group) lostStateAt(out timeline.Span) bool {
	membership := g.timeline.Membership
	isAtDrop := func(listing timeline.Listing) bool { return widen(out, time.Minute, time.Minute).Holds(listing.From) }

	// The records may have been lost with the state. Then the first generation follows a snapshot with members.
	if first, found := membership.FindOpeningRecord(); found && first.Generation == 1 && isAtDrop(first) {
		if before, found := membership.FindSettledSnapshot(first.From.Add(-slack)); found && len(before.IDs) > 0 {
			return true
		}
	}

	falls := slices.Concat(membership.ListGenerationFalls(), membership.ListEpochFalls())
	return slices.ContainsFunc(falls, func(fall timeline.Step) bool { return isAtDrop(fall.After) })
}
