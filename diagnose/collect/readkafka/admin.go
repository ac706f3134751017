package readkafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// anyBrokerTries is how many brokers get a question that any of them can answer, while none does.
const anyBrokerTries = 4

// askAnyBroker makes a kadm call for which the client picks the broker. Each try gets the next one, so a frozen
// broker costs a second. A refusal is an answer, and no other broker is asked.
func askAnyBroker[R any](ctx context.Context, c *Client, key kmsg.Key, call func(context.Context) (R, error)) (R, error) {
	type answer struct {
		value   R
		refusal error
	}

	first, err := race(ctx, key, anyBrokerTries, c.timeout, func(ctx context.Context, _ int) (answer, error) {
		value, err := call(ctx)
		if IsRefusal(err) {
			return answer{value, err}, nil
		}
		return answer{value: value}, explainFailure(ctx, key, err)
	})

	if err != nil {
		return first.value, err
	}

	return first.value, first.refusal
}

// IsRefusal reports whether a broker has answered with an error code.
func IsRefusal(err error) bool {
	_, found := errors.AsType[*kerr.Error](err)
	return found
}

// ACLs lists every ACL. It needs Describe on the cluster.
func (c *Client) ACLs(ctx context.Context) (kadm.DescribedACLs, error) {
	everything := kadm.NewACLs().
		AnyResource().ResourcePatternType(kadm.ACLPatternAny).Operations().
		Allow().AllowHosts().Deny().DenyHosts()

	return askAnyBroker(ctx, c, kmsg.DescribeACLs, func(ctx context.Context) (kadm.DescribedACLs, error) {
		results, err := c.admin.DescribeACLs(ctx, everything)
		if err != nil {
			return nil, err
		}
		return results[0].Described, results[0].Err // one filter has one result
	})
}

// Quotas lists every quota for clients and users. It needs Kafka 2.6.
func (c *Client) Quotas(ctx context.Context) (kadm.DescribedClientQuotas, error) {
	return askAnyBroker(ctx, c, kmsg.DescribeClientQuotas, func(ctx context.Context) (kadm.DescribedClientQuotas, error) {
		return c.admin.DescribeClientQuotas(ctx, false, nil)
	})
}

// Reassignments asks the controller which of the partitions are being moved.
func (c *Client) Reassignments(ctx context.Context, partitions kadm.TopicsSet, within time.Duration) (kadm.ListPartitionReassignmentsResponses, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, min(within, c.timeout), ErrTimeout)
	defer cancel()

	admin := kadm.NewClient(c.cl) // the broker's timeout is a setting of the whole kadm client
	admin.SetTimeoutMillis(int32(within.Milliseconds()))

	moving, err := admin.ListPartitionReassignments(ctx, partitions)
	return moving, explainFailure(ctx, kmsg.ListPartitionReassignments, err)
}

// LogDirs reads the log directories of one broker without their partitions, however many they hold.
func (c *Client) LogDirs(ctx context.Context, broker int32) ([]kadm.DescribedLogDir, error) {
	// kadm takes an empty set for all partitions. A topic that lists none asks for none.
	return c.PartitionSizes(ctx, broker, map[string][]int32{"__consumer_offsets": nil})
}

// PartitionSizes reads the log directories of one broker, sorted by path, with the sizes of some partitions.
func (c *Client) PartitionSizes(ctx context.Context, broker int32, parts map[string][]int32) ([]kadm.DescribedLogDir, error) {
	const key = kmsg.DescribeLogDirs

	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout, ErrTimeout)
	defer cancel()

	cl, err := c.pickClient(ctx, key, broker)
	if err != nil {
		return nil, err
	}

	dirs, err := kadm.NewClient(cl).DescribeBrokerLogDirs(ctx, broker, toTopicsSet(parts))
	return dirs.Sorted(), explainFailure(ctx, key, err)
}

func toTopicsSet(parts map[string][]int32) kadm.TopicsSet {
	set := kadm.TopicsSet{}
	for topic, partitions := range parts {
		set.Add(topic, partitions...)
	}
	return set
}
