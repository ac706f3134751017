package probe

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// maxSizedDisks and maxSizedTopics bound the disks whose partitions are listed, and the topics kept of each.
const maxSizedDisks, maxSizedTopics = 3, 3

// ReadLargestTopics sizes the topics on the fullest disks: those of the broker asked about,
// and those that are half full.
func (pr *Prober) ReadLargestTopics(ctx context.Context, topo *cluster.Topology, disks []diagnose.Disk, asked *int32) []diagnose.StoredTopic {
	rank := func(d diagnose.Disk) float64 {
		free := float64(d.Usable) / float64(d.Total)
		if asked != nil && *asked == d.Broker {
			return free - 1
		}
		return free
	}

	disks = slices.DeleteFunc(disks, func(d diagnose.Disk) bool { return d.Total <= 0 || rank(d) > 0.5 })
	slices.SortFunc(disks, func(a, b diagnose.Disk) int { return cmp.Compare(rank(a), rank(b)) })
	var out []diagnose.StoredTopic

	for _, d := range disks[:min(len(disks), maxSizedDisks)] {
		out = append(out, pr.sizeTopics(ctx, topo, d)...)
	}

	if len(out) == 0 {
		return nil
	}

	topics := map[string][]int32{}
	for _, t := range out {
		topics[t.Topic] = nil
	}

	retention := pr.readRetention(ctx, topo, map[int32]map[string][]int32{0: topics})
	for i, t := range out {
		r := retention[t.Topic]
		out[i].RetentionMS, out[i].RetentionBytes, out[i].Compacted = r.RetentionMS, r.RetentionBytes, r.Compacted
	}

	return out
}

// sizeTopics returns a disk's largest topics, none where its broker doesn't answer.
func (pr *Prober) sizeTopics(ctx context.Context, topo *cluster.Topology, d diagnose.Disk) []diagnose.StoredTopic {
	hosted := map[string][]int32{}
	for name, t := range topo.Topics {
		for i, p := range t.Partitions {
			if slices.Contains(p.Replicas, d.Broker) {
				hosted[name] = append(hosted[name], int32(i))
			}
		}
	}

	dirs, err := pr.client.PartitionSizes(ctx, d.Broker, hosted)
	i := slices.IndexFunc(dirs, func(dir kadm.DescribedLogDir) bool { return dir.Dir == d.Dir })
	if err != nil || i < 0 {
		return nil
	}

	var out []diagnose.StoredTopic
	for topic, partitions := range dirs[i].Topics {
		stored := diagnose.StoredTopic{Broker: d.Broker, Dir: d.Dir, Topic: topic}
		for _, p := range partitions {
			stored.Bytes += p.Size
		}

		if stored.Bytes > 0 {
			out = append(out, stored)
		}
	}

	slices.SortFunc(out, func(a, b diagnose.StoredTopic) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Topic, b.Topic))
	})

	return out[:min(len(out), maxSizedTopics)]
}
