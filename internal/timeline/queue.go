package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// markQueued finds partitions that wait their turn. Clients work through what they fetched
// from one partition, up to 1 MB, before the next. A consumer that keeps up anywhere
// fetches from all of its partitions, so it has no such excuse.
func markQueued(all []Partition, g *diagnose.Group, now time.Time) {
	busy := map[string]bool{}
	for _, p := range all {
		recent := p.Patience() / 2
		if !p.Arrived.IsZero() && p.Still.Sub(p.Arrived) >= recent {
			recent = p.Patience() // it was far behind at its last commit, so it polls full batches
		}
		// Without a pace, little lag may just be the end of a backlog.
		if p.Owner != "" && now.Sub(p.Still) < recent && (p.Out.Known() || p.hasBacklog(now)) {
			was, seen := busy[p.Owner]
			busy[p.Owner] = (was || !seen) && p.hasBacklog(now)
		}
	}
	for i, p := range all {
		if !p.Rests.IsZero() { // its turn can't have come before its owner first fetched
			joined, _ := history.FindJoin(g, p.Owner)
			p.Rests = latest(p.Rests, joined)
		}
		all[i].Queued = busy[p.Owner] && !p.missedItsTurn(all, g.History.Commits, now)
	}
}

// missedItsTurn says that its owner has worked through a whole fetch from its leader without it: another
// partition there was read beyond the moment that this one began to rest, then a third, then that one again.
func (p Partition) missedItsTurn(all []Partition, commits []diagnose.Commit, now time.Time) bool {
	if p.Rests.IsZero() || now.Sub(p.Rests) < MinPatience/2 {
		return false
	}
	return slices.ContainsFunc(all, func(x Partition) bool {
		if x.Owner != p.Owner || x.Leader != p.Leader || !x.In.Known() || !x.Still.After(p.Rests) {
			return false
		}
		endThen := x.End - int64(x.In.PerMinute*(now.Sub(p.Rests)-SmoothPause).Minutes())
		i := slices.IndexFunc(commits, func(c diagnose.Commit) bool {
			return c.TopicPartition == x.TopicPartition && c.Offset > endThen && c.At.After(p.Rests)
		})
		return i >= 0 && slices.ContainsFunc(all, func(third Partition) bool {
			return third.Owner == p.Owner && third.TopicPartition != x.TopicPartition && movedBetween(commits, third.TopicPartition, commits[i].At, x.Still)
		})
	})
}

// movedBetween says that a partition's offset changed from one commit to the next, both within a span.
func movedBetween(commits []diagnose.Commit, of diagnose.TopicPartition, from, to time.Time) bool {
	offset := int64(-1)
	for _, c := range commits {
		if c.TopicPartition != of || c.At.Before(from) || !c.At.Before(to) {
			continue
		}
		if offset >= 0 && c.Offset != offset {
			return true
		}
		offset = c.Offset
	}
	return false
}

// HasLongQueue says that a partition would have stalled, if its consumer didn't work off another.
func (t *Timeline) HasLongQueue() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.Queued && !p.Rests.IsZero() && t.now.Sub(p.Rests) >= p.Patience() })
}
