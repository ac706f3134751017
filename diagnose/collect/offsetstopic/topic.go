package offsetstopic

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

const (
	// SrcOffsets is the source of a reading that rests on the topic.
	SrcOffsets  = "kafka: " + cluster.OffsetsTopic
	needOffsets = "Describe and Read on Topic " + cluster.OffsetsTopic
)

// Topic is the offsets topic of one cluster. It is safe for concurrent use, and a copy shares its memory.
type Topic struct {
	client *cluster.Client
	// mayRead holds from when a broker has allowed fetches until one is denied.
	mayRead *atomic.Bool
}

// NewTopic sends no request.
func NewTopic(c *cluster.Client) *Topic { return &Topic{client: c, mayRead: &atomic.Bool{}} }

// checkOffsetsAccess returns the error that a fetch of the offsets topic would get for a missing ACL. A broker counts each
// denied fetch, and on that counter the bot looks like a consumer that has lost its ACL. So it asks first, unless
// it is known to have the right.
func (t *Topic) checkOffsetsAccess(ctx context.Context, broker int32) error {
	if t.mayRead.Load() {
		return nil
	}

	isDenied, err := t.client.IsReadDenied(ctx, broker, cluster.OffsetsTopic)
	if isDenied {
		return fmt.Errorf("reading %s: %w", cluster.OffsetsTopic, kerr.TopicAuthorizationFailed)
	}

	t.mayRead.Store(err == nil) // without an answer, the fetch has to tell
	return nil
}

// offsetsHidden explains why the offsets topic is not in the metadata.
func (t *Topic) offsetsHidden(ctx context.Context, now func() time.Time) diagnose.Reading {
	err := t.client.TopicVisible(ctx, cluster.OffsetsTopic)
	switch {
	case err == nil:
		return diagnose.Reading{Status: diagnose.StatusFailed, AsOf: now(), Source: SrcOffsets, Error: "the topic has no leader for this partition"}
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: now(), Source: SrcOffsets, Error: "the topic does not exist here, or is hidden by the service", Hint: readkafka.AdviseACL(needOffsets)}
	}

	return readkafka.NewFailure(err, needOffsets).Reading(SrcOffsets, now())
}
