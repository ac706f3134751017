package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// readSamples bounds when the member stopped by the watcher's samples of its offsets. They stand in for its commits
// where __consumer_offsets can't be read.
func (g group) readSamples(f *Features) ending {
	f.Sampled = true

	rejoined := g.findLastRejoin(f.Departure)
	if !rejoined.To.IsZero() {
		f.Rejoined = between(rejoined, f.Out)
	} else {
		f.Rejoined = between(timeline.Span{To: g.listings[f.first].From}, f.Out) // at any time before
	}

	samples := g.findSamples(f.Departure)
	if len(samples) == 0 {
		return ending{}
	}

	pause := timeline.MeasureSampledPause(samples, len(f.Member.Partitions), g.wasRebalancing)
	f.Behind = pause.WasBehind == diagnose.Yes
	f.Crawled = isCrawl(samples)
	f.NeverCommitted = !rejoined.To.IsZero() && !pause.Commit.To.After(rejoined.To)

	stop := timeline.Span{From: pause.Commit.From, To: f.Out.To}
	if f.NeverCommitted && !f.KIP848 {
		stop.From = timeline.Later(stop.From, rejoined.From)
	}
	if stop.From.IsZero() {
		stop.From = cmp.Or(f.Joined.From, g.facts.From())
	}

	// A member that commits seldom may have worked for as long as records usually wait.
	if !pause.Waiting.From.IsZero() {
		stop.To = timeline.Later(stop.From, pause.Waiting.From).Add(max(autoCommit, pause.Usual))
	}

	return ending{alive: stop, working: stop}
}

// wasRebalancing reports whether a snapshot shows a classic rebalance in a span, which stops all members' commits.
func (g group) wasRebalancing(span timeline.Span) bool {
	return slices.ContainsFunc(g.listings, func(listing timeline.Listing) bool {
		return listing.State.IsJoiningOrSyncing() && overlap(span, timeline.Span{From: listing.From, To: listing.Until})
	})
}

// isCrawl reports whether a member's last samples show it to read, and to be more than a long batch behind.
func isCrawl(samples []diagnose.OffsetSample) bool {
	last := samples[len(samples)-1]

	var read int64
	for _, sample := range slices.Backward(samples) {
		if last.At.Sub(sample.At) >= longBatch {
			return read > 0 && read < fullBatch/2 && min(sample.Lag, last.Lag) > read
		}
		read += sample.Read
	}

	return false
}

// findSamples returns those of the member's stay that ended with the departure. If all members went together, the sum
// of the group's offsets will do.
func (g group) findSamples(d Departure) []diagnose.OffsetSample {
	if offsets, found := g.findOffsets(d); found {
		return offsets.Samples
	}

	if g.countStayed(d) == 0 && len(d.Member.Partitions) > 0 {
		return g.timeline.ListSummedSamples(timeline.Span{From: g.listings[d.first].From, To: d.Out.To})
	}

	return nil
}

// findOffsets goes by the time too, because a KIP-848 member keeps its id, and may be lost more than once.
func (g group) findOffsets(d Departure) (_ diagnose.MemberOffsets, found bool) {
	for _, offsets := range slices.Backward(g.LostMembers) {
		if offsets.ID == d.Member.ID && (timeline.Span{From: d.Joined.From, To: d.Out.To}).Holds(offsets.SampledUntil()) {
			return offsets, true
		}
	}

	return diagnose.MemberOffsets{}, false
}

// findLastRejoin bounds the end of the last rebalance that snapshots show the member to have come through.
func (g group) findLastRejoin(d Departure) timeline.Span {
	for i := d.last; i >= max(1, d.first); i-- {
		before, after := g.listings[i-1], g.listings[i]

		hasChanged := before.State != diagnose.GroupStable || !slices.Equal(before.IDs, after.IDs)
		if after.State == diagnose.GroupStable && hasChanged {
			return timeline.Span{From: before.Until, To: after.From}
		}
	}

	return timeline.Span{}
}
