package readkafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// kadm looks up a group's coordinator with FindCoordinator, which creates __consumer_offsets where it is missing.
// So callers pass only a group that a broker has listed, or one on a cluster that is known to have that topic.

var errUnanswered = errors.New("the answer lacks the group")

// ClassicGroup describes a classic group.
func (c *Client) ClassicGroup(ctx context.Context, id string) (kadm.DescribedGroup, error) {
	return askAboutGroup(ctx, c, id, c.admin.DescribeGroups)
}

// ConsumerGroup describes a KIP-848 group.
func (c *Client) ConsumerGroup(ctx context.Context, id string) (kadm.DescribedConsumerGroup, error) {
	return askAboutGroup(ctx, c, id, c.admin.DescribeConsumerGroups)
}

// ShareGroup describes a KIP-932 group.
func (c *Client) ShareGroup(ctx context.Context, id string) (kadm.DescribedShareGroup, error) {
	return askAboutGroup(ctx, c, id, c.admin.DescribeShareGroups)
}

// ShareOffsets reads how far a share group is.
func (c *Client) ShareOffsets(ctx context.Context, id string) (kadm.DescribedShareGroupOffsets, error) {
	return askAboutGroup(ctx, c, id, c.admin.DescribeShareGroupOffsets)
}

// Commits reads a group's committed offsets, with an error for each partition.
func (c *Client) Commits(ctx context.Context, id string) (kadm.FetchOffsetsResponse, error) {
	return askAboutGroup(ctx, c, id, func(ctx context.Context, ids ...string) (kadm.FetchOffsetsResponses, error) {
		return c.admin.FetchManyOffsets(ctx, ids...), nil
	})
}

// askAboutGroup waits briefly for a kadm call. kadm's lookups go to any broker, all callers share them, and no
// context ends them. So one that meets a frozen broker can't be repeated: the caller has to ask the coordinator.
func askAboutGroup[M ~map[string]G, G any](ctx context.Context, c *Client, id string, call func(context.Context, ...string) (M, error)) (G, error) {
	type answer struct {
		groups M
		err    error
	}

	answered := make(chan answer, 1)
	go func() {
		// Cancelling a request closes its connection, which the caller's next request is about to use.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.timeout+patience(c.timeout))
		defer cancel()

		groups, err := call(ctx, id)
		answered <- answer{groups, err}
	}()

	var none G
	select {
	case <-ctx.Done():
		return none, context.Cause(ctx)
	case <-time.After(patience(c.timeout)):
		return none, ErrTimeout
	case got := <-answered:
		if got.err != nil {
			return none, got.err
		}

		group, found := got.groups[id]
		if !found {
			return none, errUnanswered
		}

		return group, nil
	}
}
