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
	// outageEdge is how long after an outage's From, and before its To, the brokers may have served: a round of the
	// watcher.
	outageEdge = 15 * time.Second
	// failoversPerRestart counts the move of a broker's leaders to the others, and the move back.
	failoversPerRestart = 2
	// longestFailoverCost bounds the time that a failover excuses. The rarer commits are, the less likely it hits one.
	longestFailoverCost = time.Minute
)

// ListOutages returns the group's outages that are over, the newest first. It leaves out those in which the group
// committed, since only the watcher was cut off then. A leader's outage counts anyway, as other partitions were served.
func (t *Timeline) ListOutages() (outages []diagnose.GroupOutage) {
	for _, outage := range slices.Backward(t.group.Outages) {
		if outage.To.IsZero() {
			continue
		}
		if outage.Of == diagnose.OutageOfLeader || !t.hasCommittedDuring(outage) {
			outages = append(outages, outage)
		}
	}

	return outages
}

// ListElections returns the pauses in which the group's coordinator restarted or moved, the newest first. Each is as
// long as an outage can have been; on an idle partition there may have been none.
func (t *Timeline) ListElections() (pauses []diagnose.GroupOutage) {
	for _, election := range slices.Backward(t.group.History.Elections) {
		pauses = append(pauses, diagnose.GroupOutage{
			Of:     diagnose.OutageOfCoordinator,
			Broker: t.group.Coordinator,
			From:   election.After,
			To:     election.By,
		})
	}

	return pauses
}

// countFailovers returns how often the group's leaders may have moved within a span, up to the number of one restart.
// A failover is too short to be an outage, and can still cost a whole pause between commits: the Java consumer leaves
// a partition out of its commit until the new leader has validated its position.
//
// The evidence doesn't date a partition's leaders, so brokers' returns and the coordinator's moves stand for them.
func (t *Timeline) countFailovers(during Span) (count int) {
	for _, broker := range t.returns {
		if slices.ContainsFunc(broker.At, during.Holds) {
			return failoversPerRestart
		}
	}

	for _, election := range t.group.History.Elections {
		if during.Holds(election.By) {
			count++
		}
	}

	return min(count, failoversPerRestart)
}

// hasCommittedDuring reports whether the group committed well within an outage. The edges of a long outage are wider,
// to allow for a watcher with a longer interval.
func (t *Timeline) hasCommittedDuring(outage diagnose.GroupOutage) bool {
	edge := max(outageEdge, min(outage.To.Sub(outage.From)/4, sampleInterval))
	from := outage.From.Add(edge)
	to := outage.To.Add(-edge)

	return slices.ContainsFunc(t.group.History.Commits, func(commit diagnose.Commit) bool {
		return commit.At.After(from) && commit.At.Before(to)
	})
}

// outlastsFailover reports whether an outage that is over took longer than a failover does.
func outlastsFailover(outage diagnose.GroupOutage) bool {
	return outage.To.Sub(outage.From) >= shortestOutage
}

// FindOutageBehind returns the outage that accounts for a stall since a moment. A stall is dated by the last
// commit, which precedes an outage by up to half of the group's stall timeout.
func (t *Timeline) FindOutageBehind(since time.Time, stallTimeout time.Duration) (diagnose.GroupOutage, bool) {
	for _, outage := range t.ListOutages() {
		explained := Span{From: outage.From.Add(-stallTimeout / 2), To: outage.To}

		// While one leader was away the group's other partitions were served, so the stall must have begun with it.
		if outage.Of == diagnose.OutageOfLeader {
			explained.To = outage.From.Add(stallTimeout / 2)
		}

		if outlastsFailover(outage) && explained.Holds(since) {
			return outage, true
		}
	}

	return diagnose.GroupOutage{}, false
}

// FindReconnection returns the outage after which the group still has time to reconnect.
func (t *Timeline) FindReconnection() (diagnose.GroupOutage, bool) {
	for _, outage := range t.ListOutages() {
		if outlastsFailover(outage) && t.now.Sub(outage.To) < MinStallTimeout {
			return outage, true
		}
	}
	return diagnose.GroupOutage{}, false
}

// FindServedSince returns since when the watcher has seen no outage of the group, zero during one and without a
// watcher.
func (t *Timeline) FindServedSince(watcher diagnose.Watcher) time.Time {
	if !watcher.Usable() || watcher.Since.IsZero() {
		return time.Time{}
	}

	// The watcher follows only groups with members.
	wasEmptyThroughout := t.Count == 0 && t.Shrank.To.Before(watcher.Since)
	if wasEmptyThroughout {
		return time.Time{}
	}

	since := watcher.Since
	for _, outage := range t.group.Outages {
		if outage.To.IsZero() {
			return time.Time{}
		}
		if outlastsFailover(outage) {
			since = Later(since, outage.To)
		}
	}

	return since
}
