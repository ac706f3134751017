package collect

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
)

// topicReader is the offsets topic of one cluster. It is safe for concurrent use.
type topicReader struct {
	client *cluster.Client
	// mayReadOffsets holds from when a broker has allowed fetches until one is denied.
	mayReadOffsets atomic.Bool
}

// newTopicReader sends no request.
func newTopicReader(c *cluster.Client) *topicReader { return &topicReader{client: c} }

// checkOffsetsAccess returns the error that a fetch of the offsets topic would get for a missing ACL. A broker counts each
// denied fetch, and on that counter the bot looks like a consumer that has lost its ACL. So it asks first, unless
// it is known to have the right.
func (t *topicReader) checkOffsetsAccess(ctx context.Context, broker int32) error {
	if t.mayReadOffsets.Load() {
		return nil
	}

	isDenied, err := t.client.IsReadDenied(ctx, broker, cluster.OffsetsTopic)
	if isDenied {
		return fmt.Errorf("reading %s: %w", cluster.OffsetsTopic, kerr.TopicAuthorizationFailed)
	}

	t.mayReadOffsets.Store(err == nil) // without an answer, the fetch has to tell
	return nil
}
