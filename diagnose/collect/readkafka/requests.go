package readkafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// versionsAge is how long a broker's API versions are believed. Short enough to
// follow a rolling upgrade.
const versionsAge = 5 * time.Minute

// Metadata reads brokers and topics past the client's cache. A nil list asks
// for all topics, an empty one for none. Topics that the bot may not describe
// are left out silently when all are asked for, and carry an error when named.
func (c *Client) Metadata(ctx context.Context, topics []string) (resp *kmsg.MetadataResponse, err error) {
	req := kmsg.NewPtrMetadataRequest()
	if topics != nil {
		req.Topics = []kmsg.MetadataRequestTopic{}
		for _, name := range topics {
			t := kmsg.NewMetadataRequestTopic()
			t.Topic = kmsg.StringPtr(name)
			req.Topics = append(req.Topics, t)
		}
	}

	if (topics == nil || len(topics) > fewTopics) && !c.fewPartitions.Load() {
		resp, err = c.askMetadataOnce(ctx, req)
	} else {
		any3 := []int32{anyBroker, anyBroker, anyBroker}
		resp, err = hedge[*kmsg.MetadataResponse](ctx, c, any3, c.timeout, func() kmsg.Request { r := *req; return &r })
	}

	if topics == nil && err == nil {
		c.notePartitions(resp)
	}

	return resp, err
}

// ListBrokers asks one broker which brokers are alive. The answer names no topic, so it is small on any cluster.
func (c *Client) ListBrokers(ctx context.Context, broker int32) ([]int32, error) {
	resp, err := ask[*kmsg.MetadataResponse](ctx, c, broker, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}})
	if err != nil {
		return nil, err
	}

	ids := make([]int32, len(resp.Brokers))
	for i, b := range resp.Brokers {
		ids[i] = b.NodeID
	}

	return ids, nil
}

// hedge asks one broker after the other, a second apart at most, and takes the first
// answer: one frozen broker must not look like a dead cluster. Each request needs
// its own struct, since the client writes the version into it.
func hedge[R kmsg.Response](ctx context.Context, c *Client, brokers []int32, within time.Duration, req func() kmsg.Request) (R, error) {
	return race(ctx, kmsg.Key(req().Key()), len(brokers), within, func(ctx context.Context, n int) (R, error) { return ask[R](ctx, c, brokers[n], req()) })
}

// patience is how long one broker may take before another is asked.
func patience(within time.Duration) time.Duration { return min(time.Second, within/4) }

// race begins the tries one after the other, and takes the first that succeeds.
func race[R any](ctx context.Context, key kmsg.Key, most int, within time.Duration, try func(ctx context.Context, n int) (R, error)) (R, error) {
	var none R
	ctx, cancel := context.WithTimeoutCause(ctx, within, ErrTimeout)
	defer cancel()

	type result struct {
		resp R
		err  error
	}

	results := make(chan result, most)
	timer := time.NewTimer(0)
	defer timer.Stop()

	last := errors.New("no broker to ask")
	for asked, done := 0, 0; done < most; {
		select {
		case <-timer.C:
			n := asked
			asked++
			go func() {
				resp, err := try(ctx, n)
				results <- result{resp, err}
			}()

			if asked < most {
				timer.Reset(patience(within))
			}
		case <-ctx.Done():
			return none, fmt.Errorf("%s: %w", key.Name(), context.Cause(ctx))
		case r := <-results:
			if r.err == nil {
				return r.resp, nil
			}

			done++
			last = r.err
			if asked < most {
				timer.Reset(0) // no need to wait for the next
			}
		}
	}

	return none, last
}

// Bootstrap asks each bootstrap server by itself, in the order of the
// configuration, and returns what each said: nil where Kafka answered.
func (c *Client) Bootstrap(ctx context.Context) []error {
	ctx, cancel := context.WithTimeoutCause(ctx, c.dialTimeout, ErrTimeout)
	defer cancel()

	seeds := c.cl.SeedBrokers()
	out := make([]error, len(seeds))
	var wg sync.WaitGroup

	for i, seed := range seeds {
		wg.Go(func() {
			req := kmsg.NewPtrMetadataRequest()
			req.Topics = []kmsg.MetadataRequestTopic{}

			// A connection that has just died says less than a new one: try twice.
			_, out[i] = seed.RetriableRequest(ctx, req)
			if cause := context.Cause(ctx); out[i] != nil && cause != nil {
				out[i] = fmt.Errorf("%w: %w", cause, out[i])
			}
		})
	}

	wg.Wait()
	return out
}

// Hello asks a bootstrap server for its SASL mechanisms, without logging in. other asks
// without TLS where it is configured, and with it where it is not. It fails if Kafka doesn't
// answer that way.
func (c *Client) Hello(ctx context.Context, server string, other bool) (mechanisms []string, err error) {
	cl, err := c.stranger(server, other)
	if err != nil {
		return nil, err
	}
	defer cl.Close()

	ctx, cancel := context.WithTimeoutCause(ctx, c.dialTimeout, ErrTimeout)
	defer cancel()

	req := kmsg.NewPtrSASLHandshakeRequest()
	req.Mechanism = "NONE" // there is none of this name, so that the answer lists them
	resp, err := cl.SeedBrokers()[0].Request(ctx, req)
	if err != nil {
		return nil, err
	}

	hello, ok := resp.(*kmsg.SASLHandshakeResponse)
	if !ok || hello.ErrorCode == kerr.IllegalSaslState.Code {
		return nil, nil // a listener without SASL
	}

	return hello.SupportedMechanisms, nil
}

// MaxVersions returns the highest version of each API that a broker speaks.
// Answers are kept for five minutes.
func (c *Client) MaxVersions(ctx context.Context, broker int32, now time.Time) (map[int16]int16, error) {
	c.mu.Lock()
	known, ok := c.versions[broker]
	c.mu.Unlock()

	if ok && now.Sub(known.at) < versionsAge {
		return known.max, nil
	}

	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName = softwareName
	req.ClientSoftwareVersion = "1"
	resp, err := ask[*kmsg.ApiVersionsResponse](ctx, c, broker, req)
	if err != nil {
		return nil, err
	}

	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, err
	}

	max := make(map[int16]int16, len(resp.ApiKeys))
	for _, k := range resp.ApiKeys {
		max[k.ApiKey] = k.MaxVersion
	}

	c.mu.Lock()
	c.versions[broker] = brokerVersions{at: now, max: max}
	c.mu.Unlock()

	return max, nil
}

// Ping checks that a broker answers.
func (c *Client) Ping(ctx context.Context, broker int32) error {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName = softwareName
	req.ClientSoftwareVersion = "1"
	_, err := ask[*kmsg.ApiVersionsResponse](ctx, c, broker, req)
	return err
}

// ListGroups lists the groups that one broker coordinates.
func (c *Client) ListGroups(ctx context.Context, broker int32) (*kmsg.ListGroupsResponse, error) {
	return ask[*kmsg.ListGroupsResponse](ctx, c, broker, kmsg.NewPtrListGroupsRequest())
}

// DescribeGroups describes classic groups at their coordinator, with an error
// for each.
func (c *Client) DescribeGroups(ctx context.Context, broker int32, groups []string) (*kmsg.DescribeGroupsResponse, error) {
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Groups = groups
	return ask[*kmsg.DescribeGroupsResponse](ctx, c, broker, req)
}

// ConsumerGroupDescribe describes KIP-848 groups at their coordinator, with an
// error for each.
func (c *Client) ConsumerGroupDescribe(ctx context.Context, broker int32, groups []string) (*kmsg.ConsumerGroupDescribeResponse, error) {
	req := kmsg.NewPtrConsumerGroupDescribeRequest()
	req.Groups = groups
	return ask[*kmsg.ConsumerGroupDescribeResponse](ctx, c, broker, req)
}

// StreamsGroupDescribe describes KIP-1071 groups at their coordinator, with an error for
// each. Needs Kafka 4.1.
func (c *Client) StreamsGroupDescribe(ctx context.Context, broker int32, groups []string) (*kmsg.StreamsGroupDescribeResponse, error) {
	req := kmsg.NewPtrStreamsGroupDescribeRequest()
	req.Groups = groups
	return ask[*kmsg.StreamsGroupDescribeResponse](ctx, c, broker, req)
}

// ShareGroupDescribe describes KIP-932 groups at their coordinator, with an error for each.
func (c *Client) ShareGroupDescribe(ctx context.Context, broker int32, groups []string) (*kmsg.ShareGroupDescribeResponse, error) {
	req := kmsg.NewPtrShareGroupDescribeRequest()
	req.GroupIDs = groups
	return ask[*kmsg.ShareGroupDescribeResponse](ctx, c, broker, req)
}

// ShareGroupOffsets reads how far share groups are, with an error for each. Brokers from
// Kafka 4.2 on say how many records wait.
func (c *Client) ShareGroupOffsets(ctx context.Context, broker int32, groups []string) (*kmsg.DescribeShareGroupOffsetsResponse, error) {
	req := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
	for _, id := range groups {
		g := kmsg.NewDescribeShareGroupOffsetsRequestGroup()
		g.GroupID = id
		req.Groups = append(req.Groups, g)
	}
	return ask[*kmsg.DescribeShareGroupOffsetsResponse](ctx, c, broker, req)
}

// OffsetFetch reads all committed offsets of many groups at their coordinator,
// with an error for each group. Needs OffsetFetch version 8 (Kafka 3.0).
func (c *Client) OffsetFetch(ctx context.Context, broker int32, groups []string) (*kmsg.OffsetFetchResponse, error) {
	req := kmsg.NewPtrOffsetFetchRequest()
	for _, g := range groups {
		rg := kmsg.NewOffsetFetchRequestGroup()
		rg.Group = g
		rg.MemberEpoch = -1
		req.Groups = append(req.Groups, rg)
	}

	return ask[*kmsg.OffsetFetchResponse](ctx, c, broker, req)
}

// OffsetFetchOne reads the committed offsets of one group the way brokers
// before Kafka 3.0 understand.
func (c *Client) OffsetFetchOne(ctx context.Context, broker int32, group string) (*kmsg.OffsetFetchResponse, error) {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group = group
	return ask[*kmsg.OffsetFetchResponse](ctx, c, broker, req)
}

// Offsets asked for by name.
const (
	// AtEnd is the end of the log (high watermark).
	AtEnd int64 = -1
	// AtStart is its first offset.
	AtStart int64 = -2
	// AtNewest is the record with the highest timestamp (KIP-734, Kafka 3.0).
	AtNewest int64 = -3
	// AtLocalStart is the first offset that is not only in tiered storage (KIP-405).
	AtLocalStart int64 = -4
)

// ListOffsets asks a leader for the offsets of its partitions at one timestamp
// (unix milliseconds, [AtEnd] or [AtStart]).
func (c *Client) ListOffsets(ctx context.Context, broker int32, parts map[string][]int32, at int64) (*kmsg.ListOffsetsResponse, error) {
	return c.offsets(ctx, broker, parts, func(string, int32) int64 { return at }, readUncommitted)
}

// OffsetsAt does the same with a timestamp for each partition.
func (c *Client) OffsetsAt(ctx context.Context, broker int32, parts map[string][]int32, at func(topic string, partition int32) int64) (*kmsg.ListOffsetsResponse, error) {
	return c.offsets(ctx, broker, parts, at, readUncommitted)
}

// StableEnds asks for the ends that readers of committed records see.
func (c *Client) StableEnds(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
	return c.offsets(ctx, broker, parts, func(string, int32) int64 { return AtEnd }, readCommitted)
}

// Kafka's isolation levels.
const (
	readUncommitted int8 = 0
	readCommitted   int8 = 1
)

func (c *Client) offsets(ctx context.Context, broker int32, parts map[string][]int32, at func(string, int32) int64, isolation int8) (*kmsg.ListOffsetsResponse, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	req.IsolationLevel = isolation
	ahead := c.Ahead()

	for _, topic := range slices.Sorted(maps.Keys(parts)) {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		for _, p := range parts[topic] {
			tp := kmsg.NewListOffsetsRequestTopicPartition()
			tp.Partition, tp.Timestamp, tp.CurrentLeaderEpoch = p, shift(at(topic, p), ahead), -1
			t.Partitions = append(t.Partitions, tp)
		}

		req.Topics = append(req.Topics, t)
	}

	resp, err := ask[*kmsg.ListOffsetsResponse](ctx, c, broker, req)
	if err != nil {
		return nil, err
	}

	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			t.Partitions[i].Timestamp = shift(p.Timestamp, -ahead)
		}
	}

	return resp, nil
}

// Transactions describes the transactions of these producers that one broker
// coordinates. It needs Kafka 3.0; those that the bot may not describe are left out.
func (c *Client) Transactions(ctx context.Context, broker int32, producers []int64) ([]kmsg.DescribeTransactionsResponseTransactionState, error) {
	list := kmsg.NewPtrListTransactionsRequest()
	list.ProducerIDFilters = producers
	listed, err := ask[*kmsg.ListTransactionsResponse](ctx, c, broker, list)

	if err == nil {
		err = codeErr(listed.ErrorCode)
	}
	if err != nil || len(listed.TransactionStates) == 0 {
		return nil, err
	}

	req := kmsg.NewPtrDescribeTransactionsRequest()
	for _, t := range listed.TransactionStates {
		req.TransactionalIDs = append(req.TransactionalIDs, t.TransactionalID)
	}

	resp, err := ask[*kmsg.DescribeTransactionsResponse](ctx, c, broker, req)
	if err != nil {
		return nil, err
	}

	for i, s := range resp.TransactionStates {
		resp.TransactionStates[i].StartTimestamp = shift(s.StartTimestamp, -c.Ahead())
	}

	return resp.TransactionStates, nil
}

// metadataTopic is the log of a KRaft cluster's controllers.
const metadataTopic = "__cluster_metadata"

// Quorum describes the controllers of a KRaft cluster. Brokers hold the question
// back for up to a minute while nobody leads, hence a deadline of its own. The
// brokers are asked by name: the client would send it to the last controller it
// knew, which may be the dead one.
func (c *Client) Quorum(ctx context.Context, brokers []int32, within time.Duration) (*kmsg.DescribeQuorumResponseTopicPartition, error) {
	if err := c.asides[kmsg.DescribeQuorum].meetBrokers(ctx, c.timeout); err != nil { // before the deadline begins
		return nil, err
	}

	resp, err := hedge[*kmsg.DescribeQuorumResponse](ctx, c, brokers, within, func() kmsg.Request {
		req := kmsg.NewPtrDescribeQuorumRequest()
		t := kmsg.NewDescribeQuorumRequestTopic()
		t.Topic = metadataTopic
		t.Partitions = append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
		req.Topics = append(req.Topics, t)

		return req
	})

	if err != nil {
		return nil, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, err
	}

	for _, t := range resp.Topics {
		for i := range t.Partitions {
			return &t.Partitions[i], codeErr(t.Partitions[i].ErrorCode)
		}
	}

	return nil, errors.New("DescribeQuorum: the answer lacks the partition")
}
