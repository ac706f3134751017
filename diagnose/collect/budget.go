package collect

import (
	"context"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A diagnosis costs in proportion to its group's partitions. With the same time for every group, a server that is short
// of CPU would begin that of a big one again and again, and never finish it.

const (
	partitionsPerBudget = 5000
	maxBudgets          = 4
)

// CountBudgets returns how many times [RunnerConfig.Budget] a request gets. That is more than once only for a big
// group that the watcher knows.
func (r *Runner) CountBudgets(req diagnose.Request) int {
	if r.watcher == nil || req.Target.Group == "" {
		return 1
	}

	partitions := r.watcher.CountPartitions(req.Target.Group)
	return min(1+(partitions-1)/partitionsPerBudget, maxBudgets)
}

// budget is the time for the whole collection.
func (c *collection) budget() time.Duration { return c.r.cfg.Budget + c.extraTime }

// awaitGroups waits beyond the budget for a big group. Its sources have ended by then, and summing up what they brought
// takes the same CPU whether or not anybody waits for it.
func (c *collection) awaitGroups(ctx context.Context, groups section[[]diagnose.Group]) []diagnose.Group {
	if c.extraTime > 0 {
		groups.peek(ctx, c.budget())

		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			groups.peek(context.WithoutCancel(ctx), c.r.cfg.Budget)
		}
	}

	return groups.wait(ctx)
}
