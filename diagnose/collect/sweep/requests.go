package sweep

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// chunk is the largest number of groups in one request. A broker with more groups
// gets another one. An answer about so many takes 2 to 3 MB (measured, one member and
// 12 partitions each).
const chunk = 10_000

// rawAnswers are kept until the topic names are known.
type rawAnswers struct {
	subject   subjectAnswers
	described []*kmsg.DescribeGroupsResponse
	consumer  []*kmsg.ConsumerGroupDescribeResponse
	newer     newerAnswers
	offsets   []*kmsg.OffsetFetchResponse
	// failed holds the failure of a whole request, by the groups it was for.
	describeFailed map[string]error
	offsetsFailed  map[string]error
	describedAt    time.Time
}

// newerAnswers are one coordinator's answers about these groups.
type newerAnswers struct {
	share        []*kmsg.ShareGroupDescribeResponse
	shareOffsets []*kmsg.DescribeShareGroupOffsetsResponse
	streams      []*kmsg.StreamsGroupDescribeResponse
	// failed and lagFailed hold the failure of a whole request, by the groups it was for.
	failed, lagFailed map[string]error
}

// askCoordinator sends the requests that follow from a list.
func (sw *Sweeper) askCoordinator(ctx context.Context, b *Coordinator, want Want, now func() time.Time) {
	raw := &b.raw
	raw.subject = subjectAnswers{}
	if i := slices.IndexFunc(b.lists, want.isSubject); i >= 0 {
		raw.subject = sw.readSubject(ctx, b.lists[i])
	}

	var classic, consumer, offsets, share, shareOffsets, streams []string
	for _, g := range b.lists {
		switch {
		case raw.subject.describes(g.ID):
		case want.Describe != nil && !want.Describe(g):
		case g.Protocol == ProtocolShare:
			share = append(share, g.ID)
		case g.Protocol == ProtocolStreams:
			streams = append(streams, g.ID)
		case g.Protocol == ProtocolConsumer:
			consumer = append(consumer, g.ID)
		default:
			classic = append(classic, g.ID)
		}

		switch {
		case raw.subject.hasOffsetsOf(g.ID):
		case want.Offsets == nil || !want.Offsets(g):
		case g.Protocol == ProtocolShare:
			shareOffsets = append(shareOffsets, g.ID)
		default:
			offsets = append(offsets, g.ID)
		}
	}

	b.requests += chunks(classic) + chunks(consumer) + chunks(offsets) + chunks(share) + chunks(shareOffsets) + chunks(streams)

	raw.describeFailed = map[string]error{}
	raw.offsetsFailed = map[string]error{}
	var wg source.Group
	var mu sync.Mutex // describeFailed is shared by two of them
	wg.Go(func() {
		raw.described = inChunks(classic, raw.describeFailed, &mu, func(gs []string) (*kmsg.DescribeGroupsResponse, error) {
			return sw.client.DescribeGroups(ctx, b.ID, gs)
		})
	})

	wg.Go(func() {
		raw.consumer = inChunks(consumer, raw.describeFailed, &mu, func(gs []string) (*kmsg.ConsumerGroupDescribeResponse, error) {
			return sw.client.ConsumerGroupDescribe(ctx, b.ID, gs)
		})
	})

	wg.Go(func() { raw.offsets = sw.fetchOffsets(ctx, b.ID, offsets, raw.offsetsFailed, now) })
	wg.Go(func() { raw.newer = sw.describeNewer(ctx, b.ID, share, shareOffsets, streams) })
	wg.Wait()
	raw.describedAt = now()
}

func (sw *Sweeper) describeNewer(ctx context.Context, broker int32, share, shareOffsets, streams []string) newerAnswers {
	a := newerAnswers{failed: map[string]error{}, lagFailed: map[string]error{}}
	var wg source.Group
	var mu sync.Mutex // failed is shared by two of them
	wg.Go(func() {
		a.share = inChunks(share, a.failed, &mu, func(gs []string) (*kmsg.ShareGroupDescribeResponse, error) {
			return sw.client.ShareGroupDescribe(ctx, broker, gs)
		})
	})

	wg.Go(func() {
		a.shareOffsets = inChunks(shareOffsets, a.lagFailed, &sync.Mutex{}, func(gs []string) (*kmsg.DescribeShareGroupOffsetsResponse, error) {
			return sw.client.ShareGroupOffsets(ctx, broker, gs)
		})
	})

	wg.Go(func() {
		a.streams = inChunks(streams, a.failed, &mu, func(gs []string) (*kmsg.StreamsGroupDescribeResponse, error) {
			return sw.client.StreamsGroupDescribe(ctx, broker, gs)
		})
	})

	wg.Wait()
	return a
}

// inChunks asks for at most chunk groups at a time and notes the groups of a
// request that failed as a whole.
func inChunks[R any](groups []string, failed map[string]error, mu *sync.Mutex, ask func([]string) (R, error)) []R {
	var out []R
	for len(groups) > 0 {
		n := min(chunk, len(groups))
		out = append(out, inHalves(groups[:n], failed, mu, ask)...)
		groups = groups[n:]
	}
	return out
}

// inHalves asks again for fewer where the answer is too large: clients write a part
// of it, and one of them must not hide the other groups.
func inHalves[R any](groups []string, failed map[string]error, mu *sync.Mutex, ask func([]string) (R, error)) []R {
	resp, err := ask(groups)
	if err == nil {
		return []R{resp}
	}

	if half := len(groups) / 2; half > 0 && errors.Is(err, readkafka.ErrTooLarge) {
		return append(inHalves(groups[:half], failed, mu, ask), inHalves(groups[half:], failed, mu, ask)...)
	}

	mu.Lock()
	defer mu.Unlock()

	for _, g := range groups {
		failed[g] = err
	}

	return nil
}

// chunks is the number of requests that inChunks makes.
func chunks(groups []string) int { return (len(groups) + chunk - 1) / chunk }

// BatchedOffsets is the OffsetFetch version that takes many groups (Kafka 3.0).
const BatchedOffsets = 8

// oldOffsetsAtOnce bounds the requests in flight to a broker that takes one
// group at a time.
const oldOffsetsAtOnce = 8

// fetchOffsets reads the commits of all groups of one coordinator.
func (sw *Sweeper) fetchOffsets(ctx context.Context, broker int32, groups []string, failed map[string]error, now func() time.Time) []*kmsg.OffsetFetchResponse {
	if len(groups) == 0 {
		return nil
	}

	var mu sync.Mutex
	versions, err := sw.client.MaxVersions(ctx, broker, now())
	if err != nil {
		for _, g := range groups {
			failed[g] = err
		}
		return nil
	}

	if versions[kmsg.OffsetFetch.Int16()] >= BatchedOffsets {
		return inChunks(groups, failed, &mu, func(gs []string) (*kmsg.OffsetFetchResponse, error) {
			return sw.client.OffsetFetch(ctx, broker, gs)
		})
	}

	var out []*kmsg.OffsetFetchResponse
	var wg source.Group
	slots := make(chan struct{}, oldOffsetsAtOnce)

	for _, g := range groups {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()

			resp, err := sw.client.OffsetFetchOne(ctx, broker, g)
			mu.Lock()
			defer mu.Unlock()

			if err != nil {
				failed[g] = err
				return
			}

			out = append(out, asBatch(g, resp))
		})
	}

	wg.Wait()
	return out
}

// asBatch gives an answer for one group the shape of an answer for many.
func asBatch(group string, resp *kmsg.OffsetFetchResponse) *kmsg.OffsetFetchResponse {
	g := kmsg.NewOffsetFetchResponseGroup()
	g.Group = group
	g.ErrorCode = resp.ErrorCode

	for _, t := range resp.Topics {
		gt := kmsg.NewOffsetFetchResponseGroupTopic()
		gt.Topic = t.Topic
		for _, p := range t.Partitions {
			gp := kmsg.NewOffsetFetchResponseGroupTopicPartition()
			gp.Partition = p.Partition
			gp.Offset = p.Offset
			gp.ErrorCode = p.ErrorCode
			gt.Partitions = append(gt.Partitions, gp)
		}

		g.Topics = append(g.Topics, gt)
	}

	out := kmsg.NewPtrOffsetFetchResponse()
	out.Groups = append(out.Groups, g)

	return out
}
