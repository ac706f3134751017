package collect

import (
	"context"
	"maps"
	"net"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Names lists the cluster's groups, topics and brokers: the watcher's once it has seen all
// of them, else Kafka's. It returns none where Kafka doesn't answer before the context ends.
func (r *Runner) Names(ctx context.Context) diagnose.Names {
	if groups, topo := r.watcher.ListNames(); topo != nil {
		names := newNames(groups, topo)
		names.Sources = r.watcher.ListFedTopics()
		return names
	}

	return begin(r, "names", func(readkafka.Failure) diagnose.Names { return diagnose.Names{} }, func() diagnose.Names {
		s, err := r.cfg.Kafka.sweeper.SweepAll(ctx, nil, sweep.Want{Describe: sweep.NoGroup}, r.cfg.Now)
		if err != nil {
			return diagnose.Names{}
		}
		return newNames(slices.Collect(maps.Keys(s.Groups)), s.Topology)
	}).wait(ctx)
}

func newNames(groups []string, t *cluster.Topology) diagnose.Names {
	names := diagnose.Names{Groups: groups, Topics: map[string]int{}, Brokers: map[int32][]string{}}
	for name, topic := range t.Topics {
		names.Topics[name] = len(topic.Partitions)
	}

	for id := range t.Absent {
		names.Brokers[id] = nil
	}

	for _, b := range t.Brokers {
		names.Brokers[b.ID] = []string{net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))}
	}

	return names
}
