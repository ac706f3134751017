package live

import (
	"context"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// likeTheModel has a controller that no event hits, and Kafka's default timeouts where the lab scales them down.
// The lab's own Prometheus has nothing to do, since the bot gets no broker metrics.
func likeTheModel(o lab.Options) lab.Options {
	o.Brokers, o.Controllers, o.HeapMB, o.ScrapeInterval, o.NoOwnScrapes = draw.Brokers, 1, 512, 24*time.Hour, true
	o.OffsetsPartitions = trace.OffsetsPartitions
	o.Set = []lab.Setting{
		{Key: "group.initial.rebalance.delay.ms", Value: "3000"}, {Key: "transaction.state.log.num.partitions", Value: "3"},
		{Key: "group.consumer.session.timeout.ms", Value: "45000"}, {Key: "group.consumer.heartbeat.interval.ms", Value: "5000"},
	}
	return o
}

func (s *stage) playBrokerEvents(ctx context.Context) error {
	for _, e := range s.Scenario.BrokerEvents {
		signal := syscall.SIGTERM
		if e.Kind == draw.BrokerOutage {
			signal = syscall.SIGKILL
		}
		if !s.waitUntil(ctx, e.At) {
			return nil
		}
		if err := s.cluster.StopBroker(ctx, int(e.Broker), signal); err != nil || !s.waitUntil(ctx, e.End()) {
			return err
		}
		if err := s.cluster.StartBroker(ctx, int(e.Broker)); err != nil {
			return err
		}
	}
	return nil
}
