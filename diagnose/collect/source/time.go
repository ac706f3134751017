package source

import (
	"context"
	"time"
)

// Clock gives the moments of an evidence: UTC, without the monotonic part, to
// the millisecond as Kafka and Prometheus have them.
func Clock(now func() time.Time) func() time.Time {
	if now == nil {
		now = time.Now
	}
	return func() time.Time { return now().UTC().Truncate(time.Millisecond) }
}

// HalfOf returns a context that ends after half of the time that is left.
func HalfOf(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/2)
}
