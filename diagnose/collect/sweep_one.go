package collect

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// sweepOne reads one group at its presumed coordinator without listing any, so that its cost
// doesn't depend on their number. It returns nil where only the lists can tell: for a group
// that is unknown, has moved, or is a share or streams group. The other brokers are pinged, unless heard is OK.
func (sw *sweeper) sweepOne(ctx context.Context, topo *cluster.Topology, g listedGroup, want sweepWant, heard diagnose.Reading, now func() time.Time) *sweep {
	s := &sweep{at: now(), topo: topo, brokers: make([]brokerSweep, len(topo.Brokers)), groups: map[string]*sweptGroup{}}
	protocols := []string{protocolClassic, protocolConsumer}
	if g.protocol == protocolConsumer {
		protocols = protocols[1:]
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	found := false
	var wg source.Group
	for i, id := range topo.BrokerIDs() {
		if heard.OK() && id != g.coordinator {
			s.brokers[i] = brokerSweep{id: id, list: heard}
			continue
		}
		wg.Go(func() {
			const source = "kafka: ApiVersions"
			b := &s.brokers[i]
			b.id, b.list = id, outcome.OK(source, s.at)
			if err := sw.client.Ping(ctx, id); err != nil {
				b.list = outcome.KafkaFailure(err, "").Reading(source, now())
			}
			if id != g.coordinator {
				return
			}
			found = !b.list.OK() // lists would only wait for it again
			for n := 0; n < len(protocols) && !found; n++ {
				b.lists = []listedGroup{{id: g.id, coordinator: id, protocol: protocols[n]}}
				if protocols[n] == protocolConsumer {
					b.lists[0].protocolType = "consumer"
				}
				sw.askCoordinator(ctx, b, want, now)
				clear(s.groups)
				s.merge(b)
				swept := s.groups[g.id]
				found = swept.reading.OK() && swept.state != groupstate.Dead || swept.reading.Status == diagnose.StatusTimeout
			}
			if !found {
				cancel()
			}
		})
	}
	if wg.Wait(); !found {
		return nil
	}
	sw.readLag(ctx, s, now)
	return s
}
