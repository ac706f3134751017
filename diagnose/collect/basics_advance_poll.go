package collect

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// Where the offsets topic can't be read, two answers to OffsetFetch show that a commit has advanced.

// polledGroups bounds the groups that one broker is asked about again and again.
const polledGroups = 50

// pollAdvances asks for groups' commits until each silent broker has an advance, or Kafka's default
// interval between commits has passed without one.
func (sw *sweeper) pollAdvances(ctx context.Context, s *sweep, now func() time.Time) advances {
	wait := commitWait
	if deadline, ok := ctx.Deadline(); ok { // the rest is for the sources that follow
		wait = min(wait, time.Until(deadline)*3/4)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	// The sweep of a question about one group holds no other.
	all := sw.collectBrokers(ctx, s.answered(), sweepWant{describe: noGroup}, now, nil)
	silent, lists := s.silentBrokers(), choosePolled(all.brokers, s)
	for len(lists) > 0 {
		again := sw.fetchCommits(ctx, s.topo, lists, now)
		sw.polled.add(again, silent)
		found, waited := sw.polled.find(s.topo, silent, now())
		if len(found) == len(silent) || waited {
			return found
		}
		select {
		case <-ctx.Done():
			return found
		case <-time.After(commitPoll):
		}
	}
	return nil
}

// choosePolled lists groups with members by coordinator, first those that a sweep shows to read from a silent broker.
func choosePolled(brokers []brokerSweep, s *sweep) map[int32][]listedGroup {
	silent, lists := s.silentBrokers(), map[int32][]listedGroup{}
	var known, others []listedGroup
	onSilent := func(c committed) bool { _, ok := silent[s.topo.Leader(c.TopicPartition)]; return ok }
	for _, b := range brokers {
		for _, g := range b.lists {
			switch swept := s.groups[g.id]; {
			case g.state == groupstate.Empty || g.protocol == protocolShare:
			case swept == nil || !swept.lagReading.Usable():
				others = append(others, g)
			case slices.ContainsFunc(swept.commits, onSilent):
				known = append(known, g)
			}
		}
	}
	for _, groups := range [][]listedGroup{known, others} {
		slices.SortFunc(groups, func(a, b listedGroup) int { return cmp.Compare(a.id, b.id) }) // the same ones each time
		for _, g := range groups {
			if len(lists[g.coordinator]) < polledGroups {
				lists[g.coordinator] = append(lists[g.coordinator], g)
			}
		}
	}
	return lists
}

// fetchCommits reads nothing but the groups' offsets.
func (sw *sweeper) fetchCommits(ctx context.Context, topo *cluster.Topology, lists map[int32][]listedGroup, now func() time.Time) *sweep {
	s := &sweep{at: now(), topo: topo, groups: map[string]*sweptGroup{}}
	want := everything()
	want.describe = noGroup
	for id, groups := range lists {
		s.brokers = append(s.brokers, brokerSweep{id: id, lists: groups})
	}
	var wg source.Group
	for i := range s.brokers {
		wg.Go(func() { sw.askCoordinator(ctx, &s.brokers[i], want, now) })
	}
	wg.Wait()
	for i := range s.brokers {
		s.merge(&s.brokers[i])
	}
	return s
}

// find returns the advances that go on. waited says that every other offset has stood still for longer than between two commits.
func (p *polledCommits) find(topo *cluster.Topology, silent map[int32]outcome.Failure, now time.Time) (found advances, waited bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found, waited = advances{}, true
	for key, c := range p.of {
		leader := topo.Leader(key.TopicPartition)
		if _, isSilent := silent[leader]; !isSilent {
			continue
		}
		if c.advance.GoesOn(now) && c.advance.At.After(found[leader].At) {
			found[leader] = c.advance
		}
		waited = waited && now.Sub(c.since) >= commitWait
	}
	return found, waited
}
