package watch

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// gapFactor times the interval without any answer is a gap in the watch.
const gapFactor = 3

// fellBehindInGap reports whether a sample follows a gap in the watch, and finds more records waiting in a partition
// than arrive in half of the shortest stall timeout.
//
// It takes two samples to show a stall. After a gap one has to do, or the wait would begin again. The threshold spares
// the groups that kept up a diagnosis.
func fellBehindInGap(sample *sweep.Group, previous lagSample, interval time.Duration) bool {
	gap := sample.Lag.At.Sub(previous.at())
	if previous.atMS == 0 || gap < interval*3/2 {
		return false
	}

	arrivedPerPartition := float64(sample.Lag.EndTotal-previous.end) / float64(max(1, len(sample.Commits)))
	usualLag := max(1, int64(arrivedPerPartition*(timeline.MinStallTimeout/2).Seconds()/gap.Seconds()))

	if len(sample.Commits) == 0 { // a share group has only its sum
		return sample.Lag.Total > usualLag
	}

	return slices.ContainsFunc(sample.Commits, func(commit sweep.Commit) bool { return commit.End-commit.Offset > usualLag })
}

const (
	// edgeRounds is how many rounds may reach only a part of the cluster: a gap begins and ends in the middle of one.
	edgeRounds = 2

	// Commits went on during a gap if each of the last commitSpans spans before its end has one. Together those spans
	// are the time that groups get to reconnect after an outage.
	commitSpan  = 30 * time.Second
	commitSpans = 6
)

// gapTracker finds the gaps in the watch that lie between two rounds with a sound cluster. Around any other gap, a
// fault of some brokers may have stopped groups.
type gapTracker struct {
	// lastSound is the last round in which all brokers answered and every partition had a leader.
	lastSound time.Time
	// recovered is the first sound round after any trouble that may have been the brokers'.
	recovered time.Time
	// blindRounds counts the rounds since lastSound in which no broker answered, and partialRounds the others.
	blindRounds   int
	partialRounds int
}

// trackGap returns the gap that a round ends, if it ends one. wasSound says that neither this round nor the one
// before had any trouble.
func (p *poller) trackGap(ctx context.Context, swept *sweep.Sweep) (gap diagnose.WatchGap, wasSound bool) {
	tracker := &p.gaps

	switch {
	case swept == nil || len(swept.Answered()) == 0:
		tracker.blindRounds++
		return gap, false
	case len(swept.Answered()) < len(swept.Brokers) || slices.ContainsFunc(swept.Topology.Faults, health.IsLeaderless):
		tracker.partialRounds++
		return gap, false
	case tracker.blindRounds+tracker.partialRounds == 0:
		tracker.lastSound = swept.At
		return gap, true
	}

	// This is the first sound round after some trouble.
	wasOnlyBlind := tracker.blindRounds > 0 && tracker.partialRounds <= edgeRounds
	wasCalmBefore := tracker.lastSound.Sub(tracker.recovered) >= commitSpans*commitSpan

	if wasOnlyBlind && wasCalmBefore {
		gap = diagnose.WatchGap{From: tracker.lastSound, To: swept.At}
		gap.Commits = p.prober.HadCommits(ctx, swept.Topology, swept.At, commitSpan, commitSpans)
	}

	tracker.lastSound = swept.At
	tracker.blindRounds = 0
	tracker.partialRounds = 0

	if !gap.Commits {
		tracker.recovered = swept.At
	}

	return gap, false
}
