package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// readSamples bounds when the member stopped by the watcher's samples of its offsets. They stand in for its commits
// where __consumer_offsets can't be read.
func (g *Group) readSamples(f *Features) ending {
	f.Sampled = true

	rejoined := g.findLastRejoin(f.Departure)
	if !rejoined.To.IsZero() {
		f.Rejoined = between(rejoined, f.Out)
	} else {
		f.Rejoined = Bounds{Min: max(0, f.Out.From.Sub(g.Listings[f.first].From)), Max: forever} // at any time before
	}

	samples := g.findSamples(f.Departure)
	if len(samples) == 0 {
		return ending{}
	}

	pause := timeline.MeasureSampledPause(samples, len(f.Member.Partitions), g.wasRebalancing)
	pause.Usual = max(pause.Usual, time.Duration(g.Schedule.CommitPauseSeconds)*time.Second, g.reader.CommitInterval)

	f.LastCommit, f.Pace, f.Waited = pause.Commit.From, pause.Usual, judgeWait(pause, f.Out.To.Sub(samples[len(samples)-1].At))
	f.Work.Backlog, f.Work.Behind = float64(pause.Unread), pause.WasBehind
	f.Crawled = isCrawl(samples)
	f.NeverCommitted = !rejoined.To.IsZero() && !pause.Commit.To.After(rejoined.To)

	stop := timeline.Span{From: pause.Commit.From, To: f.Out.To}
	if f.NeverCommitted && !f.KIP848 {
		stop.From = timeline.Later(stop.From, rejoined.From)
	}
	if stop.From.IsZero() {
		stop.From = cmp.Or(f.Joined.From, g.cluster.From())
	}

	// A member that commits seldom may have worked for as long as records usually wait.
	if !pause.Waiting.From.IsZero() {
		stop.To = timeline.Later(stop.From, pause.Waiting.From).Add(max(autoCommit, pause.Usual))
	}

	return ending{alive: stop, working: stop}
}

const (
	// shortestStall is longer than a consumer usually takes to close.
	shortestStall = 15 * time.Second
	// coarseInterval is how far apart samples may be before a whole session can hide between two.
	coarseInterval = 25 * time.Second
)

// judgeWait says whether records waited for longer than a normal close explains. A short wait counts only if the
// member's usual one is known. unsampled is the time from the last sample to the drop.
func judgeWait(pause timeline.SampledPause, unsampled time.Duration) diagnose.Answer {
	waited := pause.Waiting.Length()

	switch {
	case waited <= pause.Usual && max(pause.Commit.Length(), unsampled) <= coarseInterval:
		return no
	case waited > pause.Usual && (waited >= timeline.MinStallTimeout || (pause.ShowsPace && waited >= shortestStall)):
		return yes
	default:
		return diagnose.Unknown
	}
}

// wasRebalancing reports whether a snapshot shows a classic rebalance in a span, which stops all members' commits.
func (g *Group) wasRebalancing(span timeline.Span) bool {
	return slices.ContainsFunc(g.Listings, func(listing timeline.Listing) bool {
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
func (g *Group) findSamples(d Departure) []diagnose.OffsetSample {
	if i := g.findOffsets(d); i >= 0 {
		return g.addLastCommit(d, g.LostMembers[i].Samples)
	}

	if d.Survivors == 0 && len(d.Member.Partitions) > 0 {
		return g.Timeline.ListSummedSamples(timeline.Span{From: g.Listings[d.first].From, To: d.Out.To})
	}

	return nil
}

// addLastCommit adds what a job has committed as it closed, after its last sample. The group's sums show that if it stayed
// empty. A service's last commit shows no close, because aiokafka commits after an eviction too.
func (g *Group) addLastCommit(d Departure, samples []diagnose.OffsetSample) []diagnose.OffsetSample {
	isJob := g.Schedule.RunPauseSeconds > 0 || g.Schedule.Brief
	if !isJob || len(samples) == 0 || d.Together > 1 || d.last+1 >= len(g.Listings) {
		return samples
	}

	last, next := samples[len(samples)-1], g.Listings[d.last+1]
	unseen, sampled := g.Timeline.CountCommitted(timeline.Span{From: last.At, To: d.Out.To})
	for _, sample := range samples {
		if sample.At.After(sampled.From) {
			unseen -= sample.Read
		}
	}

	stayedEmpty := len(next.IDs) == 0 && !next.Until.Add(WatchInterval).Before(sampled.To)
	if !stayedEmpty || unseen <= last.Lag/2 {
		return samples
	}
	return append(slices.Clone(samples), diagnose.OffsetSample{At: d.Out.To, Read: unseen})
}

// findOffsets returns the index of a member's samples, or -1. It goes by the time too, because a KIP-848 member keeps
// its id, and may be lost more than once.
func (g *Group) findOffsets(d Departure) int {
	if g.sampled == nil {
		g.sampled = map[string][]int{}
		for i, offsets := range g.LostMembers {
			g.sampled[offsets.ID] = append(g.sampled[offsets.ID], i)
		}
	}

	for _, i := range slices.Backward(g.sampled[d.Member.ID]) {
		if (timeline.Span{From: d.Joined.From, To: d.Out.To}).Holds(g.LostMembers[i].SampledUntil()) {
			return i
		}
	}

	return -1
}

// findLastRejoin bounds the end of the last rebalance that snapshots show the member to have come through.
func (g *Group) findLastRejoin(d Departure) timeline.Span {
	for i := d.last; i >= max(1, d.first); i-- {
		before, after := g.Listings[i-1], g.Listings[i]

		hasChanged := before.State != diagnose.GroupStable || !slices.Equal(before.IDs, after.IDs)
		if after.State == diagnose.GroupStable && hasChanged {
			return g.dateChange(i)
		}
	}

	return timeline.Span{}
}
