package sweep

import (
	"maps"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// polledCommits are the committed offsets on partitions that silent brokers lead.
type polledCommits struct {
	mu sync.Mutex
	of map[GroupPartition]polledCommit
}

type polledCommit struct {
	offset int64
	// since and seen are the first and the last answer with that offset.
	since, seen time.Time
	advance     diagnose.Advance
}

// add takes in a sweep's commits. An advance is dated by the answer before it, so that it never seems fresher than it is.
func (p *polledCommits) add(s *Sweep, silent map[int32]readkafka.Failure) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.of == nil {
		p.of = map[GroupPartition]polledCommit{}
	}

	maps.DeleteFunc(p.of, func(_ GroupPartition, c polledCommit) bool { return s.At.Sub(c.seen) > diagnose.MaxAdvanceAge })
	if len(silent) == 0 {
		return
	}

	for id, g := range s.Groups {
		for _, c := range g.Commits {
			key := GroupPartition{id, c.TopicPartition}
			was, known := p.of[key]
			if _, isSilent := silent[s.Topology.Leader(c.TopicPartition)]; !isSilent || s.At.Before(was.seen) { // another diagnosis was faster
				continue
			}

			next := polledCommit{offset: c.Offset, since: s.At, seen: s.At}
			switch {
			case known && c.Offset == was.offset:
				next.since = was.since
				next.advance = was.advance
			case known && c.Offset > was.offset:
				next.advance = diagnose.Advance{Group: id, TopicPartition: c.TopicPartition, At: was.seen, PauseSeconds: int(s.At.Sub(was.since).Seconds())}
			}

			p.of[key] = next
		}
	}
}

// find returns the advances that go on. waited says that every other offset has stood still for longer than between two commits.
func (p *polledCommits) find(topo *cluster.Topology, silent map[int32]readkafka.Failure, now time.Time) (found Advances, waited bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	found = Advances{}
	waited = true
	for key, c := range p.of {
		leader := topo.Leader(key.TopicPartition)
		if _, isSilent := silent[leader]; !isSilent {
			continue
		}

		if c.advance.GoesOn(now) && c.advance.At.After(found[leader].At) {
			found[leader] = c.advance
		}

		waited = waited && now.Sub(c.since) >= CommitWait
	}

	return found, waited
}
