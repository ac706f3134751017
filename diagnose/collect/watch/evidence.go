package watch

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxEvidenceLosses is how many of the newest losses each Evidence has, see [thinLosses].
const maxEvidenceLosses = 500

// memory is the watcher's evidence for a window that ends at a moment.
func (gs *watchedGroups) memory(window time.Duration, at time.Time, asked []string) diagnose.Watcher {
	evidence := diagnose.Watcher{Reading: gs.reading(at), Since: gs.brokers.watchedSince}
	if gs.brokers.watchedSince.IsZero() {
		return evidence
	}

	from := at.Add(-window)
	if gap := gs.brokers.gap; gap.To.After(from) && !gap.To.After(at) {
		evidence.Gap = gap
	}

	lostInWindow := map[string]bool{}

	for _, loss := range gs.losses {
		if loss.By.After(at) {
			continue
		}

		evidence.Losses = append(evidence.Losses, loss)
		if loss.By.After(from) {
			lostInWindow[loss.Group] = true
		}
	}

	slices.SortStableFunc(evidence.Losses, func(a, b diagnose.Loss) int { return a.By.Compare(b.By) })
	evidence.Losses = thinLosses(evidence.Losses, from, asked)
	evidence.StableGroups = gs.countStable(lostInWindow)

	// Who left before the oldest loss that is remembered is as unknown as before the watch.
	if gs.lossesCutAt.After(from) {
		evidence.Since = timeline.Later(evidence.Since, gs.lossesCutAt)
		noteShortMemory(&evidence.Reading, gs.lossesCutAt)
	}

	for _, id := range asked {
		if group := gs.byID[id]; group != nil && group.wasCut && group.snapshots[0].At.After(from) {
			noteShortMemory(&evidence.Reading, group.snapshots[0].At)
		}
	}

	return evidence
}

// thinLosses keeps the newest losses. Of the window's others, it keeps all of the groups that are asked about, and
// one for each time that another group lost members, so that a big group's storm hides nobody's.
func thinLosses(losses []diagnose.Loss, from time.Time, asked []string) (kept []diagnose.Loss) {
	older := losses[:max(0, len(losses)-maxEvidenceLosses)]
	lastKept := map[string]time.Time{}

	for _, loss := range older {
		isNeeded := slices.Contains(asked, loss.Group) || loss.By.After(lastKept[loss.Group])
		if isNeeded && loss.By.After(from) {
			kept = append(kept, loss)
			lastKept[loss.Group] = loss.By
		}
	}

	return append(kept, losses[len(older):]...)
}

// noteShortMemory makes a reading partial that has no other fault.
func noteShortMemory(reading *diagnose.Reading, reachesTo time.Time) {
	if reading.OK() {
		reading.Status = diagnose.StatusPartial
		reading.Error = "many changes: the memory reaches back only to " + reachesTo.UTC().Format(time.RFC3339)
	}
}

// countStable counts, by coordinator, the groups that lost a member in the window, and those with members that did not.
func (gs *watchedGroups) countStable(lostInWindow map[string]bool) []diagnose.CoordinatorGroups {
	byBroker := map[int32]diagnose.CoordinatorGroups{}
	for broker, populated := range gs.populated {
		byBroker[broker] = diagnose.CoordinatorGroups{Broker: broker, Stable: populated}
	}

	for id := range lostInWindow {
		group := gs.byID[id]
		if group == nil {
			continue
		}

		count := byBroker[group.coordinator]
		count.Broker = group.coordinator
		count.Hurt++

		if group.hasMembers() {
			count.Stable--
		}

		byBroker[group.coordinator] = count
	}

	var counts []diagnose.CoordinatorGroups
	for _, broker := range slices.Sorted(maps.Keys(byBroker)) {
		counts = append(counts, byBroker[broker])
	}

	return counts
}

// reading says how complete the memory is at a moment.
func (gs *watchedGroups) reading(at time.Time) diagnose.Reading {
	reading := diagnose.Reading{
		Status: diagnose.StatusOK,
		AsOf:   gs.brokers.lastAnswer,
		Source: "watcher: ListGroups and DescribeGroups, sampled",
	}

	switch {
	case gs.brokers.watchedSince.IsZero():
		reading.Status = diagnose.StatusFailed
		reading.Error = "the watcher has not seen the cluster yet"

	case at.Before(gs.brokers.watchedSince):
		reading.Status = diagnose.StatusEmpty
		reading.Error = "the watcher did not run at that time"

	case at.Sub(gs.brokers.lastAnswer) > gapFactor*gs.cfg.Interval:
		reading.Status = diagnose.StatusPartial
		reading.Error = "no broker has answered the watcher for a while"

	case len(gs.brokers.failed) > 0:
		failures := map[int32]readkafka.Failure{}
		for id, failed := range gs.brokers.failed {
			failures[id] = readkafka.Failure{Text: failed.Error}
		}

		reading.Status = diagnose.StatusPartial
		reading.Error = "groups of some brokers are not watched: " + readkafka.DescribeFailures(failures)

	case gs.overflow > 0:
		groups := say.Plural(gs.overflow, "group", "groups")
		reading.Status = diagnose.StatusPartial
		reading.Error = fmt.Sprintf("%s beyond the limit of %d not watched", groups, gs.cfg.MaxGroups)

	case !gs.shortenedTo.IsZero():
		noteShortMemory(&reading, gs.shortenedTo)
	}

	return reading
}

// RememberedGroup is what the memory holds of one group.
type RememberedGroup struct {
	// Committed is the number of partitions that the last point of Lag sums.
	Committed              int
	Coordinator            int32
	Protocol, ProtocolType string
	Snapshots              []diagnose.GroupSnapshot
	Lag                    []diagnose.LagPoint
	Schedule               diagnose.Schedule
	Outages                []diagnose.GroupOutage
	StoppedWith            int
}

func (gs *watchedGroups) recall(id string, from, to time.Time) (RememberedGroup, bool) {
	group := gs.byID[id]
	if group == nil {
		return RememberedGroup{}, false
	}

	return RememberedGroup{
		Committed:    group.committedPartitions,
		Coordinator:  group.coordinator,
		Protocol:     group.protocol,
		ProtocolType: group.protocolType,
		Snapshots:    group.listSnapshots(from, to),
		Lag:          group.listLagPoints(from, to),
		Schedule:     gs.scheduleOf(id),
		Outages:      gs.brokers.outages.list(id, to),
		StoppedWith:  gs.countStoppedWith(id, to),
	}, true
}

func (gs *watchedGroups) rankByLosses(broker *int32, span offsetstopic.Span) (ranked []offsetstopic.Suspect, covered bool) {
	lostByGroup := map[string]int{}

	for _, loss := range gs.losses {
		isInSpan := loss.By.After(span.From) && !loss.By.After(span.To)
		isOnBroker := broker == nil || loss.Coordinator == *broker

		if isInSpan && isOnBroker {
			lostByGroup[loss.Group]++
		}
	}

	for group, lost := range lostByGroup {
		ranked = append(ranked, offsetstopic.Suspect{Group: group, Lost: lost})
	}

	offsetstopic.Rank(ranked)

	since := timeline.Later(gs.brokers.watchedSince, gs.lossesCutAt)
	covered = !since.IsZero() && !since.After(span.From) && gs.reading(span.To).OK()

	return ranked, covered
}

func (gs *watchedGroups) recallSighting(id string, since time.Time) offsetstopic.Sighting {
	group := gs.byID[id]
	if group == nil {
		return offsetstopic.Sighting{}
	}

	sighting := offsetstopic.Sighting{Behind: map[diagnose.TopicPartition]bool{}}

	for _, stored := range group.snapshots {
		if !stored.Until.Before(since) {
			sighting.Snapshots = append(sighting.Snapshots, stored.GroupSnapshot)
		}
	}

	for _, rest := range group.rests {
		sighting.Behind[rest.TopicPartition] = true
	}

	return sighting
}

// lastStay returns who was last seen in a group, and when its offsets last moved on.
func (gs *watchedGroups) lastStay(id string) offsetstopic.Stay {
	group := gs.byID[id]
	if group == nil {
		return offsetstopic.Stay{}
	}

	snapshots := make([]diagnose.GroupSnapshot, len(group.snapshots))
	for i, stored := range group.snapshots {
		snapshots[i] = stored.GroupSnapshot
	}

	stay := offsetstopic.FindStay(snapshots)

	previous := group.lag.first
	for sample := range group.lag.all() {
		if sample.committed > previous.committed {
			stay.Commit = group.dateCommit(previous.at(), sample.at())
		}

		previous = sample
	}

	return stay
}
