package collect

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
)

// checkOffsetsAccess returns the error that a fetch of the offsets topic would get for a missing ACL. A broker counts each
// denied fetch, and on that counter the bot looks like a consumer that has lost its ACL. So it asks first, unless
// it is known to have the right.
func (k *Kafka) checkOffsetsAccess(ctx context.Context, broker int32) error {
	if k.mayReadOffsets.Load() {
		return nil
	}

	isDenied, err := k.c.IsReadDenied(ctx, broker, offsetsTopic)
	if isDenied {
		return fmt.Errorf("reading %s: %w", offsetsTopic, kerr.TopicAuthorizationFailed)
	}

	k.mayReadOffsets.Store(err == nil) // without an answer, the fetch has to tell
	return nil
}
