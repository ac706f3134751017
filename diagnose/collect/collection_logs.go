package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// beginLogs starts before the losses are known, so that a slow Kafka or Prometheus holds up only the queries that need them.
func (c *collection) beginLogs(ctx context.Context, losses <-chan []loki.Loss) section[loki.Result] {
	l := c.r.cfg.Loki
	if l == nil {
		return never(loki.Result{Reading: readkafka.ReadingSkipped("no log source is configured")})
	}

	awaitLosses := func(ctx context.Context) []loki.Loss {
		select {
		case found := <-losses:
			return found
		case <-ctx.Done():
			return nil
		}
	}

	fail := func(f readkafka.Failure) loki.Result { return loki.Result{Reading: f.Reading(loki.Source, c.now())} }
	return begin(c.r, "logs", fail, func() loki.Result { return l.Read(ctx, c.q.Request, awaitLosses, c.now) })
}

// listLossesForLogs returns the members that the groups lost in the window, with their pods, the latest first.
func (c *collection) listLossesForLogs() (losses []loki.Loss) {
	if c.r.cfg.Loki == nil {
		return nil
	}

	note := func(member diagnose.RecordMember, at time.Time) {
		if at.Before(c.q.At.Add(-c.q.Window)) || at.After(c.q.At) {
			return
		}

		loss := loki.Loss{At: at}
		silentSince := at.Add(-time.Minute) // a usual session timeout, and the rebalance after it

		if i, _ := facts.FindPod(c.pods.pods, member, silentSince); i >= 0 {
			loss.Pod, loss.Namespace = c.pods.pods[i].Name, c.pods.pods[i].Namespace
		}

		losses = append(losses, loss)
	}

	for _, group := range c.groups {
		for step := range timeline.WalkRecords(group.History.Records) {
			for _, member := range step.ListGone() {
				note(member, step.After.At())
			}
		}

		for _, loss := range c.watcher.Losses {
			if loss.Group == group.ID {
				note(diagnose.RecordMember{ClientID: loss.ClientID, Host: loss.Host}, loss.By)
			}
		}
	}

	slices.SortStableFunc(losses, func(a, b loki.Loss) int { return b.At.Compare(a.At) })
	return losses
}
