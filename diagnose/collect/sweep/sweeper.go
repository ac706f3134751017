package sweep

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// Sweeper reads the groups of one cluster. It is safe for concurrent use, and a copy shares its memory.
type Sweeper struct {
	client *cluster.Client
	// polled outlasts a diagnosis, which is too short for groups that commit rarely.
	polled *polledCommits
	// silences and refusals also outlast a diagnosis: the first cannot know when one began.
	silences *silences
	refusals *refusals
}

// NewSweeper sends no request.
func NewSweeper(c *cluster.Client) *Sweeper {
	return &Sweeper{client: c, polled: &polledCommits{}, silences: &silences{}, refusals: &refusals{byGroup: map[string]Refusal{}}}
}

// SweepAll reads topology and groups. With a topology that is still known from
// an earlier sweep, lists and metadata travel at the same time, unless the brokers take turns.
func (sw *Sweeper) SweepAll(ctx context.Context, known *cluster.Topology, want Want, now func() time.Time) (*Sweep, error) {
	if known == nil || want.AtOnce > 0 {
		topo, err := sw.client.ReadTopology(ctx, now())
		if err != nil {
			return nil, err
		}

		s := sw.SweepGroups(ctx, topo, want, now)
		s.Requests++

		return s, nil
	}

	var fresh *cluster.Topology
	var err error
	s := sw.collectBrokers(ctx, known.BrokerIDs(), want, now, func() { fresh, err = sw.client.ReadTopology(ctx, now()) })
	if err != nil {
		return nil, err
	}

	s.Topology = fresh
	s.Requests++
	s.addBrokers(sw.collectBrokers(ctx, cluster.SubtractBrokers(fresh.BrokerIDs(), known.BrokerIDs()), want, now, nil))
	sw.finish(ctx, s, want, now)

	return s, nil
}

// SweepGroups reads groups with a topology that was just read.
func (sw *Sweeper) SweepGroups(ctx context.Context, topo *cluster.Topology, want Want, now func() time.Time) *Sweep {
	s := sw.collectBrokers(ctx, topo.BrokerIDs(), want, now, nil)
	s.Topology = topo
	sw.finish(ctx, s, want, now)
	return s
}

// collectBrokers asks the coordinators, and does beside in the meantime.
func (sw *Sweeper) collectBrokers(ctx context.Context, ids []int32, want Want, now func() time.Time, beside func()) *Sweep {
	s := &Sweep{At: now(), Brokers: make([]Coordinator, len(ids)), Groups: map[string]*Group{}}
	var wg source.Group
	slots := make(chan struct{}, cmp.Or(want.AtOnce, len(ids)))

	for i, id := range ids {
		slots <- struct{}{}
		wg.Go(func() {
			free := sync.OnceFunc(func() { <-slots })
			defer free()
			defer time.AfterFunc(brokerTurn, free).Stop()
			s.Brokers[i] = sw.sweepBroker(ctx, id, want, now)
		})
	}

	if beside != nil {
		wg.Go(beside)
	}

	wg.Wait()
	return s
}

// finish decodes the answers and reads the end offsets.
func (sw *Sweeper) finish(ctx context.Context, s *Sweep, want Want, now func() time.Time) {
	for i := range s.Brokers {
		s.merge(&s.Brokers[i])
		s.Brokers[i].raw = rawAnswers{}
		s.Requests += s.Brokers[i].requests
	}

	sw.findUnlisted(ctx, s, want.Expected, now)
	sw.findRefusals(ctx, s, now)

	if want.Offsets != nil {
		sw.readLag(ctx, s, want, now)
		return
	}

	for _, g := range s.Groups {
		if g.Unlisted { // its offsets were read without the ends
			g.LagReading = readkafka.ReadingSkipped("not asked for")
		}
	}
}

// sweepBroker asks one coordinator: list, then describe and fetch offsets at
// the same time.
func (sw *Sweeper) sweepBroker(ctx context.Context, id int32, want Want, now func() time.Time) Coordinator {
	b := Coordinator{ID: id, requests: 1}
	start := now()
	resp, err := sw.client.ListGroups(ctx, id)

	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}

	b.listed = now()
	b.ListErr = err
	if err != nil {
		b.List = readkafka.WithDuration(readkafka.NewFailure(err, "Describe on the groups").Reading("kafka: ListGroups", b.listed), start, b.listed)
		return b
	}

	b.List = readkafka.WithDuration(readkafka.ReadingOK("kafka: ListGroups", b.listed), start, b.listed)
	b.lists = listed(id, resp)
	sw.askCoordinator(ctx, &b, want, now)

	return b
}

func listed(broker int32, resp *kmsg.ListGroupsResponse) []Listing {
	out := make([]Listing, 0, len(resp.Groups))
	for _, g := range resp.Groups {
		out = append(out, Listing{
			ID: g.Group, Coordinator: broker, ProtocolType: g.ProtocolType,
			State: diagnose.GroupState(g.GroupState), Protocol: strings.ToLower(g.GroupType),
		})
	}

	return out
}

// ListGroupIDs asks one broker after the other for its groups. It leaves out those of a broker that fails.
func (sw *Sweeper) ListGroupIDs(ctx context.Context, topo *cluster.Topology) (ids []string) {
	for _, broker := range topo.BrokerIDs() {
		if resp, err := sw.client.ListGroups(ctx, broker); err == nil {
			for _, g := range resp.Groups {
				ids = append(ids, g.Group)
			}
		}
	}

	return ids
}

// ListGroupsWithMembers asks one coordinator. known is false if it fails, or lists no states, as before Kafka 2.6.
func (sw *Sweeper) ListGroupsWithMembers(ctx context.Context, broker int32) (ids []string, known bool) {
	resp, err := sw.client.ListGroups(ctx, broker)
	if err != nil || resp.ErrorCode != 0 {
		return nil, false
	}

	for _, group := range resp.Groups {
		state := diagnose.GroupState(group.GroupState)
		if state == "" {
			return nil, false
		}

		if state != diagnose.GroupEmpty && state != diagnose.GroupDead {
			ids = append(ids, group.Group)
		}
	}

	return ids, true
}
