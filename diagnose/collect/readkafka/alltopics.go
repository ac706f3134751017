package readkafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// smallCluster is the most partitions whose Metadata, about 200 kB, may be asked of a second broker.
const smallCluster = 5000

// fewTopics may be asked of a second broker on a larger cluster too. A mirror reads hundreds.
const fewTopics = 20

// askMetadataOnce sends a request whose answer may be megabytes to one broker only. Asking another after a
// second would triple the work when the bot is what is slow, so a small request finds a broker that answers.
// Sent to a broker by its id, the answer isn't copied into the client's cache either.
func (c *Client) askMetadataOnce(ctx context.Context, req *kmsg.MetadataRequest) (*kmsg.MetadataResponse, error) {
	broker, err := race(ctx, kmsg.Metadata, 3, c.timeout, func(ctx context.Context, _ int) (int32, error) {
		shard := c.cl.RequestSharded(ctx, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}})[0]
		return shard.Meta.NodeID, explainFailure(ctx, kmsg.Metadata, shard.Err)
	})

	if err != nil {
		return nil, err
	}

	return ask[*kmsg.MetadataResponse](ctx, c, broker, req)
}

func (c *Client) notePartitions(all *kmsg.MetadataResponse) {
	partitions := 0
	for _, t := range all.Topics {
		partitions += len(t.Partitions)
	}
	c.fewPartitions.Store(partitions <= smallCluster)
}
