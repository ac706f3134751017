package watch

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Two samples show a stall. After a gap in the watch one has to do, or the wait would begin anew.

// fellBehindUnseen reports whether a sample follows a gap, and finds more waiting in a partition than comes in half of the
// least patience. That spares the groups that kept up a diagnosis.
func fellBehindUnseen(g *sweep.Group, before lagSample, interval time.Duration) bool {
	gap := g.Lag.At.Sub(before.at())
	if before.atMS == 0 || gap < interval*3/2 {
		return false
	}

	arrived := float64(g.Lag.EndTotal-before.end) / float64(max(1, len(g.Commits)))
	usual := max(1, int64(arrived*(timeline.MinPatience/2).Seconds()/gap.Seconds()))
	if len(g.Commits) == 0 { // a share group has only its sum
		return g.Lag.Total > usual
	}

	return slices.ContainsFunc(g.Commits, func(c sweep.Commit) bool { return c.End-c.Offset > usual })
}

const (
	// edgeRounds is how many rounds may find the cluster in part: a gap begins and ends in the middle of one.
	edgeRounds = 2
	// Commits went on if each of the last commitSpans before the end of a gap has one. Together they are the time that
	// groups get to reconnect after an outage.
	commitSpan, commitSpans = 30 * time.Second, 6
)

// gapTracker finds the gaps that come between two rounds with a sound cluster. Around any other, a fault of some
// brokers may have stopped groups.
type gapTracker struct {
	// sound is the last such round, and mended the first after any trouble that may have been the brokers'.
	sound, mended time.Time
	// blind and partial count the rounds since sound in which no broker answered, and the others.
	blind, partial int
}

// trackGap returns the gap that a round ends, if it ends one. wasSound says that neither this round nor the one
// before had any trouble.
func (p *poller) trackGap(ctx context.Context, s *sweep.Sweep) (gap diagnose.WatchGap, wasSound bool) {
	t := &p.gaps
	switch {
	case s == nil || len(s.Answered()) == 0:
		t.blind++
	case len(s.Answered()) < len(s.Brokers) || slices.ContainsFunc(s.Topology.Faults, func(p diagnose.FaultyPartition) bool { return p.Leader < 0 }):
		t.partial++
	case t.blind+t.partial == 0:
		t.sound = s.At
		return gap, true
	default:
		if t.blind > 0 && t.partial <= edgeRounds && t.sound.Sub(t.mended) >= commitSpans*commitSpan {
			gap = diagnose.WatchGap{From: t.sound, To: s.At, Commits: p.prober.HadCommits(ctx, s.Topology, s.At, commitSpan, commitSpans)}
		}
		if t.sound, t.blind, t.partial = s.At, 0, 0; !gap.Commits {
			t.mended = s.At
		}
	}

	return gap, false
}
