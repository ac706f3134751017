package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What began with an outage of the brokers is that outage's effect, until the group has had time to reconnect.

const (
	// shortestOutage is more than a failover takes, with the watcher's rounds on both sides of it.
	shortestOutage = 30 * time.Second
	// outageEdge is how long after an outage's From, and before its To, the brokers may have served: a round of the watcher.
	outageEdge = 15 * time.Second
)

// ListOutages returns the group's outages that are over, the newest first. One in which it committed was only the watcher's.
func (t *Timeline) ListOutages() (all []diagnose.GroupOutage) {
	for _, o := range slices.Backward(t.group.Outages) {
		if !o.To.IsZero() && (o.Of == diagnose.OutageOfLeader || !t.committedThrough(o)) {
			all = append(all, o)
		}
	}
	return all
}

// ListElections returns the pauses in which the group's coordinator restarted or moved, the newest first. Each is as
// long as an outage can have been; on an idle partition there may have been none.
func (t *Timeline) ListElections() (all []diagnose.GroupOutage) {
	for _, election := range slices.Backward(t.group.History.Elections) {
		all = append(all, diagnose.GroupOutage{
			Of:     diagnose.OutageOfCoordinator,
			Broker: t.group.Coordinator,
			From:   election.After,
			To:     election.By,
		})
	}

	return all
}

// committedThrough allows for a longer interval of the watcher by a share of the outage.
func (t *Timeline) committedThrough(o diagnose.GroupOutage) bool {
	edge := max(outageEdge, min(o.To.Sub(o.From)/4, sampleInterval))
	return slices.ContainsFunc(t.group.History.Commits, func(c diagnose.Commit) bool {
		return c.At.After(o.From.Add(edge)) && c.At.Before(o.To.Add(-edge))
	})
}

// FindOutageBehind returns the outage that accounts for a standstill since a moment. A standstill is dated by the last
// commit, which precedes an outage by up to half of the group's patience.
func (t *Timeline) FindOutageBehind(since time.Time, patience time.Duration) (diagnose.GroupOutage, bool) {
	for _, o := range t.ListOutages() {
		until := o.To
		if o.Of == diagnose.OutageOfLeader { // its other partitions were served
			until = o.From.Add(patience / 2)
		}

		if o.To.Sub(o.From) >= shortestOutage && !since.Before(o.From.Add(-patience/2)) && !since.After(until) {
			return o, true
		}
	}

	return diagnose.GroupOutage{}, false
}

// FindReconnection returns the outage after which the group still has time to reconnect.
func (t *Timeline) FindReconnection() (diagnose.GroupOutage, bool) {
	for _, o := range t.ListOutages() {
		if o.To.Sub(o.From) >= shortestOutage && t.now.Sub(o.To) < MinPatience {
			return o, true
		}
	}
	return diagnose.GroupOutage{}, false
}

// FindServedSince returns since when the watcher has seen no outage of the group, zero during one and without a watcher.
func (t *Timeline) FindServedSince(w diagnose.Watcher) time.Time {
	if !w.Usable() || w.Since.IsZero() || (t.Count == 0 && t.Shrank.To.Before(w.Since)) { // it follows only groups with members
		return time.Time{}
	}

	since := w.Since
	for _, o := range t.group.Outages {
		if o.To.IsZero() {
			return time.Time{}
		}
		if o.To.Sub(o.From) >= shortestOutage {
			since = latest(since, o.To)
		}
	}

	return since
}
