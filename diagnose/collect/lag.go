package collect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// readLag asks each leader once for the ends of the partitions that some group
// committed to, and works out the lag of every group.
func (sw *sweeper) readLag(ctx context.Context, s *sweep, now func() time.Time) {
	wanted := map[diagnose.TopicPartition]bool{}
	for _, g := range s.groups {
		for _, c := range g.commits {
			wanted[c.TopicPartition] = true
		}
	}
	s.endsAsked = slices.Collect(maps.Keys(wanted))
	parts, silent := cluster.ByLeader(s.topo, s.endsAsked), s.silentBrokers()
	sw.polled.add(s, silent)
	sw.silences.update(s, now())
	for leader := range silent {
		// It was waited for once already.
		delete(parts, leader)
	}
	s.requests += len(parts)
	ends, failed := cluster.AskLeaders(ctx, parts, sw.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	maps.Copy(failed, silent)
	s.ends, s.endsAt = ends, now()
	for _, g := range s.groups {
		g.countLag(ends, s.endsAt)
		g.explainLag(failed)
	}
}

// silentBrokers are those that did not answer as coordinators.
func (s *sweep) silentBrokers() map[int32]outcome.Failure {
	out := map[int32]outcome.Failure{}
	for _, b := range s.brokers {
		if outcome.IsSilence(b.list) {
			out[b.id] = outcome.Failure{Status: b.list.Status, Text: b.list.Error}
		}
	}
	return out
}

// countLag sums over the partitions whose end is known. A commit beyond the end
// (the topic was made anew, or the commit is a mistake) counts as no lag.
func (g *sweptGroup) countLag(ends map[diagnose.TopicPartition]int64, at time.Time) {
	if !g.lagReading.Usable() {
		return
	}
	g.lag.At = at
	for i := range g.commits {
		c := &g.commits[i]
		end, known := ends[c.TopicPartition]
		if !known {
			g.lag.Hidden++
			continue
		}
		c.end = end
		g.lag.EndTotal += end
		g.lag.CommittedTotal += c.offset
		g.lag.Total += max(0, end-c.offset)
	}
}

// explainLag makes the reading say what the sum lacks.
func (g *sweptGroup) explainLag(failed map[int32]outcome.Failure) {
	if !g.lagReading.Usable() {
		return
	}
	if len(g.commits) == 0 && g.lag.Hidden == 0 && g.protocol != protocolShare {
		g.lagReading.Status, g.lagReading.Error = diagnose.StatusEmpty, "the group has committed nothing"
		return
	}
	if g.lag.Hidden == 0 {
		return
	}
	g.lagReading.Status = diagnose.StatusPartial
	g.lagReading.Error = say.Plural(g.lag.Hidden, "partition", "partitions") + " could not be read"
	if len(failed) > 0 {
		g.lagReading.Error += "; " + outcome.DescribeFailures(failed)
	}
	if len(g.hidden) > 0 {
		g.lagReading.Hint = outcome.AdviseACL("Describe on Topic " + outcome.ListNames(g.hidden))
	}
}

// add takes in a sweep's commits. An advance is dated by the answer before it, so that it never seems fresher than it is.
func (p *polledCommits) add(s *sweep, silent map[int32]outcome.Failure) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.of == nil {
		p.of = map[groupPartition]polledCommit{}
	}
	maps.DeleteFunc(p.of, func(_ groupPartition, c polledCommit) bool { return s.at.Sub(c.seen) > diagnose.MaxAdvanceAge })
	if len(silent) == 0 {
		return
	}
	for id, g := range s.groups {
		for _, c := range g.commits {
			key := groupPartition{id, c.TopicPartition}
			was, known := p.of[key]
			if _, isSilent := silent[s.topo.Leader(c.TopicPartition)]; !isSilent || s.at.Before(was.seen) { // another diagnosis was faster
				continue
			}
			next := polledCommit{offset: c.offset, since: s.at, seen: s.at}
			switch {
			case known && c.offset == was.offset:
				next.since, next.advance = was.since, was.advance
			case known && c.offset > was.offset:
				next.advance = diagnose.Advance{Group: id, TopicPartition: c.TopicPartition, At: was.seen, PauseSeconds: int(s.at.Sub(was.since).Seconds())}
			}
			p.of[key] = next
		}
	}
}
