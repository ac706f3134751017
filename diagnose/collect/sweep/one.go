package sweep

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// SweepOne reads one group at its presumed coordinator without listing any, so that its cost
// doesn't depend on their number. It returns nil where only the lists can tell: for a group
// that is unknown, has moved, or is a share or streams group. The other brokers are pinged, unless heard is OK.
func (sw *Sweeper) SweepOne(ctx context.Context, topo *cluster.Topology, g Listing, want Want, heard diagnose.Reading, now func() time.Time) *Sweep {
	s := &Sweep{At: now(), Topology: topo, Brokers: make([]Coordinator, len(topo.Brokers)), Groups: map[string]*Group{}}
	protocols := []string{ProtocolClassic, ProtocolConsumer}
	if g.Protocol == ProtocolConsumer {
		protocols = protocols[1:]
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	found := false
	var wg source.Group
	for i, id := range topo.BrokerIDs() {
		if heard.OK() && id != g.Coordinator {
			s.Brokers[i] = Coordinator{ID: id, List: heard}
			continue
		}

		wg.Go(func() {
			const source = "kafka: ApiVersions"
			b := &s.Brokers[i]
			b.ID, b.List = id, readkafka.ReadingOK(source, s.At)

			if err := sw.client.Ping(ctx, id); err != nil {
				b.List = readkafka.NewFailure(err, "").Reading(source, now())
			}
			if id != g.Coordinator {
				return
			}

			found = !b.List.OK() // lists would only wait for it again
			for n := 0; n < len(protocols) && !found; n++ {
				b.lists = []Listing{{ID: g.ID, Coordinator: id, Protocol: protocols[n]}}
				if protocols[n] == ProtocolConsumer {
					b.lists[0].ProtocolType = "consumer"
				}

				sw.askCoordinator(ctx, b, want, now)
				clear(s.Groups)
				s.merge(b)
				swept := s.Groups[g.ID]
				found = (swept.Reading.OK() && swept.State != diagnose.GroupDead) || swept.Reading.Status == diagnose.StatusTimeout
			}

			if !found {
				cancel()
			}
		})
	}

	if wg.Wait(); !found {
		return nil
	}

	sw.readLag(ctx, s, want, now)
	return s
}
