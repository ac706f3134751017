package collect

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// beginAdvances costs no request while every broker answers.
func (c *collection) beginAdvances(ctx context.Context) section[sweep.Advances] {
	silent := c.deaf()
	if len(silent) == 0 || c.q.past {
		return never[sweep.Advances](nil)
	}
	return begin(c.r, "commits on silent brokers", func(outcome.Failure) sweep.Advances { return nil }, func() sweep.Advances {
		if found, read := c.history.FindAdvances(ctx, silent); read {
			return found
		}
		return c.r.cfg.Kafka.sweeper.PollAdvances(ctx, c.sweep.Sweep, c.now)
	})
}
