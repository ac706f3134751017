package collect

import (
	"context"
	"maps"
	"net"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// Names lists the cluster's groups, topics and brokers: the watcher's once it has seen all
// of them, else Kafka's. It returns none where Kafka doesn't answer before the context ends.
func (r *Runner) Names(ctx context.Context) diagnose.Names {
	if groups, topo := r.cfg.Watcher.listNames(); topo != nil {
		names := newNames(groups, topo)
		r.cfg.Watcher.withConnectors(func(c *connectorWatch) { names.Sources = maps.Clone(c.fed) })
		return names
	}
	return begin(r, "names", func(outcome.Failure) diagnose.Names { return diagnose.Names{} }, func() diagnose.Names {
		s, err := r.cfg.Kafka.sweeper.SweepAll(ctx, nil, sweep.Want{Describe: sweep.NoGroup}, r.cfg.Now)
		if err != nil {
			return diagnose.Names{}
		}
		return newNames(slices.Collect(maps.Keys(s.Groups)), s.Topology)
	}).wait(ctx)
}

// listNames returns no topology unless the watcher holds every group.
func (w *Watcher) listNames() ([]string, *cluster.Topology) {
	if w == nil {
		return nil, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.groups.began.IsZero() || w.groups.overflow > 0 {
		return nil, nil
	}
	return slices.Collect(maps.Keys(w.groups.rings)), w.brokers.lastTopo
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
