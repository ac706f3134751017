package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// scopeToError returns the request with the error that it or its alert names, and with the scan that this error needs.
func scopeToError(req diagnose.Request) diagnose.Request {
	if req.ErrorName.IsAboutFetchSessions() && req.Trigger == nil {
		req.Scan = false // no group's history says anything about a cache
	}

	if req.ErrorName == "" && req.Trigger != nil {
		req.ErrorName = req.Trigger.ErrorName
	}

	namesItsGroups := req.Target.Group != "" || req.Target.Topic != ""
	if req.ErrorName == diagnose.UnknownMemberID && !namesItsGroups {
		req.Scan = true
	}

	return req
}

const (
	// evictionLead is how long before its errors a client may have been evicted: a frozen one errs only on waking.
	evictionLead = 5 * time.Minute
	// maxAlertWindow bounds what an alert makes the bot read. One that has held for longer is kept up by newer errors.
	maxAlertWindow = 30 * time.Minute
)

// alertsOnRejections reports whether an alert fires on UNKNOWN_MEMBER_ID, and leaves the group to be found.
func (c *collection) alertsOnRejections() bool {
	trigger := c.q.Trigger
	if !trigger.Fires() || c.q.Target.Group != "" {
		return false
	}

	return alertrule.CountsUnknownMembers(trigger.Expression, trigger.Labels, trigger.AlertName)
}

// reachBackToOnset widens the window to the eviction that set the alert off. By its rule's range and `for`, that may be
// older than the usual window.
func (c *collection) reachBackToOnset(ctx context.Context, alert section[diagnose.Alert]) {
	rule := alert.peek(ctx, c.r.cfg.Budget/5) // Kafka must still be read if Prometheus hangs
	onset := cmp.Or(rule.ActiveAt, c.q.Trigger.StartsAt, c.q.At)

	window := c.q.At.Sub(onset.Add(-evictionLead)).Round(time.Minute)
	if window > c.q.Window && window <= maxAlertWindow {
		c.q.setWindow(window)
	}
}

// countFetchedPartitions fills [diagnose.Evidence.FetchedFrom].
func (c *collection) countFetchedPartitions() map[int32]int {
	if !c.q.ErrorName.IsAboutFetchSessions() || c.kafkaDown() {
		return nil
	}

	var partitions []diagnose.TopicPartition
	switch target := c.q.Target; {
	case target.Group != "":
		partitions = c.listFetchedPartitions(target.Group)
	case target.Topic != "" && c.topo.Topics[target.Topic] != nil:
		partitions = cluster.ListPartitions(c.topo, []string{target.Topic})
	default:
		return nil
	}

	led := map[int32]int{}
	for _, partition := range partitions {
		if leader := c.topo.Leader(partition); leader >= 0 {
			led[leader]++
		}
	}

	return led
}

// listFetchedPartitions lists a group's assigned partitions. A group that rebalances, or whose consumers never
// join, has none: its committed offsets then stand for them.
func (c *collection) listFetchedPartitions(id string) []diagnose.TopicPartition {
	if c.sweep.Sweep == nil || c.sweep.Groups[id] == nil {
		return nil
	}

	group := c.sweep.Groups[id]

	fetched := map[diagnose.TopicPartition]bool{}
	for _, member := range group.Snapshot.Members {
		for _, partition := range member.Partitions {
			fetched[partition] = true
		}
	}

	if len(fetched) == 0 {
		for _, commit := range group.Commits {
			fetched[commit.TopicPartition] = true
		}
	}

	return slices.Collect(maps.Keys(fetched))
}
