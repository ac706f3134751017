package readkafka

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Producers lists who writes to partitions, and where their open transactions begin. It needs Kafka 3.0 and Read
// on the topics. Beside an error it returns the partitions that were answered.
func (c *Client) Producers(ctx context.Context, byLeader map[int32]map[string][]int32) ([]kadm.DescribedProducersPartition, error) {
	asked := kadm.TopicsSet{}
	for _, parts := range byLeader {
		asked.Merge(toTopicsSet(parts))
	}

	if len(asked) == 0 {
		return nil, nil // kadm would ask about all topics
	}

	partitions, err := c.describeProducers(ctx, asked)

	// kadm stops at the first topic that is denied, and drops the rest of the answers.
	if _, denied := errors.AsType[*kadm.AuthError](err); denied && len(asked) > 1 {
		partitions, err = c.askLeadersForProducers(ctx, byLeader)
	}

	ahead := c.Ahead()
	for _, partition := range partitions {
		for id, producer := range partition.ActiveProducers {
			producer.LastTimestamp = shift(producer.LastTimestamp, -ahead)
			partition.ActiveProducers[id] = producer
		}
	}

	return partitions, err
}

// describeProducers lets kadm find the leaders, which it asks of any broker.
func (c *Client) describeProducers(ctx context.Context, asked kadm.TopicsSet) ([]kadm.DescribedProducersPartition, error) {
	type answer struct {
		partitions []kadm.DescribedProducersPartition
		unanswered error
	}

	// A frozen leader holds kadm until its deadline. That must pass first, or the other leaders' answers are lost.
	left := c.timeout
	if callers, limited := ctx.Deadline(); limited {
		left = min(left, time.Until(callers))
	}

	deadline := time.Now().Add(left * 9 / 10)

	first, err := askAnyBroker(ctx, c, kmsg.DescribeProducers, func(ctx context.Context) (answer, error) {
		ctx, cancel := context.WithDeadlineCause(ctx, deadline, ErrTimeout)
		defer cancel()

		topics, err := c.admin.DescribeProducers(ctx, asked)
		partitions := topics.SortedPartitions()
		if len(partitions) == 0 {
			return answer{}, addCause(ctx, err)
		}

		return answer{partitions, explainFailure(ctx, kmsg.DescribeProducers, err)}, nil
	})

	return first.partitions, errors.Join(err, first.unanswered)
}

func (c *Client) askLeadersForProducers(ctx context.Context, byLeader map[int32]map[string][]int32) ([]kadm.DescribedProducersPartition, error) {
	var (
		all    []kadm.DescribedProducersPartition
		failed error
		mu     sync.Mutex
		wg     sync.WaitGroup
	)

	for leader, parts := range byLeader {
		wg.Go(func() {
			partitions, err := c.ProducersAt(ctx, leader, parts)

			mu.Lock()
			defer mu.Unlock()

			all = append(all, partitions...)
			failed = errors.Join(failed, err)
		})
	}

	wg.Wait()
	return all, failed
}

// ProducersAt asks one broker about partitions, whether or not they exist, with an error for each.
// The timestamps are by the broker's clock.
func (c *Client) ProducersAt(ctx context.Context, broker int32, parts map[string][]int32) ([]kadm.DescribedProducersPartition, error) {
	req := kmsg.NewPtrDescribeProducersRequest()
	for _, topic := range slices.Sorted(maps.Keys(parts)) {
		req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: topic, Partitions: parts[topic]})
	}

	resp, err := ask[*kmsg.DescribeProducersResponse](ctx, c, broker, req)
	if err != nil {
		return nil, err
	}

	var partitions []kadm.DescribedProducersPartition
	for _, topic := range resp.Topics {
		for _, partition := range topic.Partitions {
			partitions = append(partitions, toDescribedPartition(topic.Topic, partition))
		}
	}

	return partitions, nil
}

func toDescribedPartition(topic string, in kmsg.DescribeProducersResponseTopicPartition) kadm.DescribedProducersPartition {
	out := kadm.DescribedProducersPartition{
		Topic:           topic,
		Partition:       in.Partition,
		ActiveProducers: kadm.DescribedProducers{},
		Err:             codeErr(in.ErrorCode),
	}

	for _, producer := range in.ActiveProducers {
		out.ActiveProducers[producer.ProducerID] = kadm.DescribedProducer{
			ProducerID:            producer.ProducerID,
			LastTimestamp:         producer.LastTimestamp,
			CoordinatorEpoch:      producer.CoordinatorEpoch,
			CurrentTxnStartOffset: producer.CurrentTxnStartOffset,
		}
	}

	return out
}
