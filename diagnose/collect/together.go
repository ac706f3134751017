package collect

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

type together = source.Group

func halfOf(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/2)
}
