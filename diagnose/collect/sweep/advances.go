package sweep

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

const (
	// CommitWait outlasts Kafka's default interval between commits.
	CommitWait = 6 * time.Second
	// CommitPoll is the pause between two requests for commits.
	CommitPoll = 500 * time.Millisecond
)

// Advances has, by broker, a commit that goes on advancing on a partition that it leads.
type Advances map[int32]diagnose.Advance

// Where the offsets topic can't be read, two answers to OffsetFetch show that a commit has advanced.

// polledGroups bounds the groups that one broker is asked about again and again.
const polledGroups = 50

// PollAdvances asks for groups' commits until each silent broker has an advance, or Kafka's default
// interval between commits has passed without one.
func (sw *Sweeper) PollAdvances(ctx context.Context, s *Sweep, now func() time.Time) Advances {
	wait := CommitWait
	if deadline, ok := ctx.Deadline(); ok { // the rest is for the sources that follow
		wait = min(wait, time.Until(deadline)*3/4)
	}

	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()

	// The sweep of a question about one group holds no other.
	all := sw.collectBrokers(ctx, s.Answered(), Want{Describe: NoGroup}, now, nil)
	silent := s.SilentBrokers()
	lists := choosePolled(all.Brokers, s)

	for len(lists) > 0 {
		again := sw.fetchCommits(ctx, s.Topology, lists, now)
		sw.polled.add(again, silent)
		found, waited := sw.polled.find(s.Topology, silent, now())

		if len(found) == len(silent) || waited {
			return found
		}

		select {
		case <-ctx.Done():
			return found
		case <-time.After(CommitPoll):
		}
	}

	return nil
}

// choosePolled lists groups with members by coordinator, first those that a sweep shows to read from a silent broker.
func choosePolled(brokers []Coordinator, s *Sweep) map[int32][]Listing {
	silent := s.SilentBrokers()
	lists := map[int32][]Listing{}
	var known, others []Listing
	onSilent := func(c Commit) bool { _, ok := silent[s.Topology.Leader(c.TopicPartition)]; return ok }

	for _, b := range brokers {
		for _, g := range b.lists {
			switch swept := s.Groups[g.ID]; {
			case g.State == diagnose.GroupEmpty || g.Protocol == ProtocolShare:
			case swept == nil || !swept.LagReading.Usable():
				others = append(others, g)
			case slices.ContainsFunc(swept.Commits, onSilent):
				known = append(known, g)
			}
		}
	}

	for _, groups := range [][]Listing{known, others} {
		slices.SortFunc(groups, func(a, b Listing) int { return cmp.Compare(a.ID, b.ID) }) // the same ones each time
		for _, g := range groups {
			if len(lists[g.Coordinator]) < polledGroups {
				lists[g.Coordinator] = append(lists[g.Coordinator], g)
			}
		}
	}

	return lists
}

// fetchCommits reads nothing but the groups' offsets.
func (sw *Sweeper) fetchCommits(ctx context.Context, topo *cluster.Topology, lists map[int32][]Listing, now func() time.Time) *Sweep {
	s := &Sweep{At: now(), Topology: topo, Groups: map[string]*Group{}}
	want := Everything()
	want.Describe = NoGroup

	for id, groups := range lists {
		s.Brokers = append(s.Brokers, Coordinator{ID: id, lists: groups})
	}

	var wg source.Group
	for i := range s.Brokers {
		wg.Go(func() { sw.askCoordinator(ctx, &s.Brokers[i], want, now) })
	}

	wg.Wait()
	for i := range s.Brokers {
		s.merge(&s.Brokers[i])
	}

	return s
}
