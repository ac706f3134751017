package matrix

import (
	"context"
	"time"
)

// Seconds is a span, or a moment counted from the start of the play.
type Seconds int

// Duration converts s.
func (s Seconds) Duration() time.Duration { return time.Duration(s) * time.Second }

// ToSeconds drops the fraction of a second.
func ToSeconds(d time.Duration) Seconds { return Seconds(d / time.Second) }

// Sleep reports whether ctx is still live afterwards.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
