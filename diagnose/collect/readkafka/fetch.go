package readkafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// FetchSpec is one sessionless fetch of partitions of one topic from one leader.
type FetchSpec struct {
	Broker  int32
	Topic   string
	TopicID [16]byte
	// Offsets are the positions to read from, by partition.
	Offsets map[int32]int64
	// MaxBytes bounds the answer; a single larger batch still comes whole.
	MaxBytes int32
}

// Fetched is what a fetch brought for one partition.
type Fetched struct {
	// batches are the whole record batches of the answer, as sent.
	batches [][]byte
	// Next is the offset to continue at.
	Next int64
	// Start is the first offset in the log.
	Start int64
	Bytes int
	Err   error
}

// Fetch reads records once. It waits for nothing: an empty answer means the
// position is at the end.
func (c *Client) Fetch(ctx context.Context, s FetchSpec) ([]Fetched, error) {
	resp, err := ask[*kmsg.FetchResponse](ctx, c, s.Broker, s.request())
	if err != nil {
		return nil, err
	}

	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("Fetch: %w", err)
	}

	var out []Fetched
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			out = append(out, s.decode(&t.Partitions[i]))
		}
	}

	return out, nil
}

func (s FetchSpec) request() *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID = -1
	req.MaxWaitMillis = 0
	req.MinBytes = 0
	req.MaxBytes = s.MaxBytes

	// Id 0 with epoch -1 is a fetch without a session (KIP-227).
	req.SessionID = 0
	req.SessionEpoch = -1
	t := kmsg.NewFetchRequestTopic()
	t.Topic = s.Topic
	t.TopicID = s.TopicID

	for _, p := range slices.Sorted(maps.Keys(s.Offsets)) {
		fp := kmsg.NewFetchRequestTopicPartition()
		fp.Partition = p
		fp.FetchOffset = s.Offsets[p]
		fp.PartitionMaxBytes = s.MaxBytes
		fp.CurrentLeaderEpoch = -1
		fp.LastFetchedEpoch = -1
		fp.LogStartOffset = -1
		t.Partitions = append(t.Partitions, fp)
	}

	req.Topics = append(req.Topics, t)
	return req
}

func (s FetchSpec) decode(p *kmsg.FetchResponseTopicPartition) Fetched {
	f := Fetched{
		Next: s.Offsets[p.Partition], Start: p.LogStartOffset,
		Bytes: len(p.RecordBatches),
	}

	if err := codeErr(p.ErrorCode); err != nil {
		f.Err = fmt.Errorf("Fetch: %w", err)
		return f
	}

	f.split(p.RecordBatches)
	return f
}

// codeErr turns a Kafka error code into an error, nil for 0.
func codeErr(code int16) error { return kerr.ErrorForCode(code) }

func itoa(n int32) string { return strconv.Itoa(int(n)) }
