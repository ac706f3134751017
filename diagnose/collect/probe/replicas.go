package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// maxListedTopics bounds the topics whose settings are read for a person's question. Each adds about 150 bytes.
const maxListedTopics = 50_000

// ReadReplicas adds the wanted partitions to an overview, healthy ones too, with their min.insync.replicas. It adds all
// settings of askedTopic, unless that is empty.
func (pr *Prober) ReadReplicas(
	ctx context.Context, topo *cluster.Topology, isWanted func(diagnose.FaultyPartition) bool, askedTopic string,
	overview *diagnose.Overview, now func() time.Time,
) {
	overview.Replicas = slices.DeleteFunc(listReplicas(topo), func(p diagnose.FaultyPartition) bool { return !isWanted(p) })

	wanted, reading := pr.readReplication(ctx, topo, overview.Replicas, maxListedTopics, now)
	overview.SettingsReading = reading

	// The brokers' own value doesn't stand in here: a topic's may be higher, and then a restart would pass for safe.
	for i, p := range overview.Replicas {
		overview.Replicas[i].MinInSync = wanted.minInSync[p.Topic]
	}

	if askedTopic != "" && reading.OK() {
		overview.Settings = pr.readTopicSettings(ctx, topo.Brokers[0].ID, askedTopic)
	}
}

// listReplicas lists all partitions in order. One that the topology has no fault of has all its replicas in sync.
func listReplicas(topo *cluster.Topology) []diagnose.FaultyPartition {
	faults := map[diagnose.TopicPartition]diagnose.FaultyPartition{}
	for _, p := range topo.Faults {
		faults[p.TopicPartition] = p
	}

	all := make([]diagnose.FaultyPartition, 0, topo.PartitionCount)
	for _, name := range cluster.ListPartitions(topo, slices.Sorted(maps.Keys(topo.Topics))) {
		state, isFaulty := faults[name]
		if placed := topo.Topics[name.Topic].Partitions[name.Partition]; !isFaulty {
			state = diagnose.FaultyPartition{TopicPartition: name, Leader: placed.Leader, Replicas: placed.Replicas, InSync: placed.Replicas}
		}

		all = append(all, state)
	}

	return all
}

// readTopicSettings returns nil without an answer. Kafka itself withholds the values that are secret.
func (pr *Prober) readTopicSettings(ctx context.Context, broker int32, topic string) map[string]diagnose.Setting {
	resp, err := pr.client.TopicConfigs(ctx, broker, []string{topic})
	if err != nil {
		return nil
	}

	settings := map[string]diagnose.Setting{}
	for _, resource := range resp.Resources {
		for _, config := range resource.Configs {
			if resource.ResourceType == kmsg.ConfigResourceTypeTopic && config.Value != nil {
				settings[config.Name] = diagnose.Setting{Value: *config.Value}
			}
		}
	}

	return settings
}
