package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Inventory returns the names by which alerts may refer to the cluster, given evidence about
// all of it. What can't be read stays as it was earlier: alerts are often about what is gone.
func (r *Runner) Inventory(ctx context.Context, e diagnose.Evidence, earlier diagnose.Inventory) diagnose.Inventory {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Budget)
	defer cancel()

	out := earlier
	out.ID = cmp.Or(e.Cluster.ID, earlier.ID)
	out.Brokers = map[int32][]string{}
	maps.Copy(out.Brokers, earlier.Brokers)

	for _, b := range e.Basics.Absent {
		out.Brokers[b.ID] = append(slices.Clone(out.Brokers[b.ID]), b.Host)
	}

	instances := map[string]int32{}
	for _, b := range e.Brokers {
		var names []string
		for _, m := range b.Signals {
			for _, s := range m.Series {
				if instance := s.Labels["instance"]; instance != "" && b.Identity.Usable() {
					instances[instance], names = b.ID, append(names, instance, s.Labels["pod"])
				}
			}
		}

		if names == nil {
			names = slices.Clone(out.Brokers[b.ID])
		}

		out.Brokers[b.ID] = append(names, b.Host)
	}

	if p := r.cfg.Prometheus; p != nil {
		p.FillInventory(ctx, r.cfg.Now(), r.cfg.Cluster, instances, &out)
	}

	for id, names := range out.Brokers {
		out.Brokers[id] = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(n string) bool { return n == "" })
	}

	if w := r.watcher; w != nil {
		out.HasGroup = w.HasGroup
		out.HasTopic = w.HasTopic
	} else if e.Cluster.Usable() {
		if s, err := r.cfg.Kafka.sweeper.SweepAll(ctx, nil, sweep.Want{Describe: sweep.NoGroup}, r.cfg.Now); err == nil {
			out.HasGroup = func(name string) bool { return s.Groups[name] != nil }
			out.HasTopic = func(name string) bool { return s.Topology.Topics[name] != nil }
		}
	}

	return out
}
