package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// ReadUncleanTopics lists the topics that allow unclean elections.
func (pr *Prober) ReadUncleanTopics(ctx context.Context, topo *cluster.Topology, now func() time.Time) ([]string, diagnose.Reading) {
	const config, need = "unclean.leader.election.enable", "DescribeConfigs on the topics"
	var out []string
	reading := readkafka.ReadingOK(srcMinInSync, now())

	for topics := range slices.Chunk(slices.Sorted(maps.Keys(topo.Topics)), maxMinTopics) {
		resp, err := pr.client.TopicConfigs(ctx, topo.Brokers[0].ID, topics, config)
		if err != nil {
			return nil, readkafka.NewFailure(err, need).Reading(srcMinInSync, now())
		}

		for _, r := range resp.Resources {
			switch err := kerr.ErrorForCode(r.ErrorCode); {
			case r.ResourceType != kmsg.ConfigResourceTypeTopic:
			case err != nil:
				reading = readkafka.NewFailure(err, need).Reading(srcMinInSync, now())
			case slices.ContainsFunc(r.Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
				return c.Name == config && c.Value != nil && *c.Value == "true"
			}):
				out = append(out, r.ResourceName)
			}
		}
	}

	return out, reading
}
