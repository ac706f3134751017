package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Once the brokers are back, nothing shows which groups they had cut off. So the watcher notes that while it lasts.

const (
	// maxOutages bounds the outages that are kept of one group.
	maxOutages = 4
	// outageMemory is how long after its end an outage is kept.
	outageMemory = 30 * time.Minute
	// maxHeldUp bounds the groups that the evidence names.
	maxHeldUp = 40
)

// outageLog has the outages of groups, oldest first. It is empty on a sound cluster.
type outageLog struct {
	byGroup   map[string][]diagnose.GroupOutage
	lastRound time.Time
}

// followOutages begins and ends the groups' outages after a round. swept is nil if the round got no metadata.
func (bs *watchedBrokers) followOutages(swept *sweep.Sweep, groups map[string]*watchedGroup, at time.Time) {
	outages := &bs.outages
	leaderless := findLeaderless(swept)

	// On a sound cluster without earlier outages there is no need to go through the groups.
	if swept == nil || len(bs.failed)+bs.refused+len(leaderless)+len(outages.byGroup) > 0 {
		for id, group := range groups {
			outage, isOut := bs.findOutage(swept, group, leaderless)

			switch {
			case isOut:
				outages.note(id, outage)
			case group.missed == 0: // else its coordinator is still loading it
				outages.end(id, at)
			}
		}
	}

	outages.forget(groups, bs.gap, at)
	outages.lastRound = at
}

// findLeaderless returns the partitions without a leader, each with a broker that could lead it: one in sync, if any is.
func findLeaderless(swept *sweep.Sweep) map[diagnose.TopicPartition]int32 {
	if swept == nil {
		return nil
	}

	leaderless := map[diagnose.TopicPartition]int32{}
	for _, partition := range swept.Topology.Faults {
		if partition.Leader < 0 && len(partition.Replicas) > 0 {
			candidates := slices.Concat(partition.InSync, partition.Replicas)
			leaderless[partition.TopicPartition] = candidates[0]
		}
	}

	return leaderless
}

// findOutage returns what a group with members lacked in a round: the cluster, its coordinator or a partition's leader.
func (bs *watchedBrokers) findOutage(
	swept *sweep.Sweep, group *watchedGroup, leaderless map[diagnose.TopicPartition]int32,
) (_ diagnose.GroupOutage, isOut bool) {
	if !group.hasMembers() {
		return diagnose.GroupOutage{}, false
	}

	if swept == nil || len(bs.failed) == len(swept.Brokers) {
		return diagnose.GroupOutage{Of: diagnose.OutageOfCluster, Broker: group.coordinator}, true
	}

	offsetsPartition, _, hasLeader := cluster.FindOffsetsPartition(swept.Topology, group.id)
	_, isRefused := swept.Refused[group.id]
	lacksCoordinator := isRefused || (offsetsPartition >= 0 && !hasLeader)

	if isUnanswered(bs.failed[group.coordinator].Status) || lacksCoordinator {
		return diagnose.GroupOutage{Of: diagnose.OutageOfCoordinator, Broker: group.coordinator}, true
	}

	for _, member := range group.last().Members {
		for _, partition := range member.Partitions {
			if broker, found := leaderless[partition]; found {
				return diagnose.GroupOutage{Of: diagnose.OutageOfLeader, Broker: broker}, true
			}
		}
	}

	return diagnose.GroupOutage{}, false
}

// findOngoing returns the one of a group's outages that hasn't ended, nil if all have.
func findOngoing(outages []diagnose.GroupOutage) *diagnose.GroupOutage {
	if len(outages) == 0 || !outages[len(outages)-1].To.IsZero() {
		return nil
	}

	return &outages[len(outages)-1]
}

// note begins a group's outage, or goes on with it. Brokers go and return one after another, so an outage of the
// coordinator and one of the cluster are the same, and the wider kind names it.
func (l *outageLog) note(group string, outage diagnose.GroupOutage) {
	outages := l.byGroup[group]

	if ongoing := findOngoing(outages); ongoing != nil {
		wasOfLeader := ongoing.Of == diagnose.OutageOfLeader
		isOfLeader := outage.Of == diagnose.OutageOfLeader

		if wasOfLeader == isOfLeader {
			if outage.Of == diagnose.OutageOfCluster {
				ongoing.Of = outage.Of
			}

			return
		}

		ongoing.To = l.lastRound
	}

	if l.byGroup == nil {
		l.byGroup = map[string][]diagnose.GroupOutage{}
	}

	outage.From = l.lastRound
	surplus := max(0, len(outages)+1-maxOutages)
	l.byGroup[group] = append(outages[surplus:], outage)
}

// end ends a group's outage, if it has one.
func (l *outageLog) end(group string, at time.Time) {
	if ongoing := findOngoing(l.byGroup[group]); ongoing != nil {
		ongoing.To = at
	}
}

// forget drops the outages that are old, those of forgotten groups, and those in which only the watcher was cut off.
func (l *outageLog) forget(groups map[string]*watchedGroup, gap diagnose.WatchGap, now time.Time) {
	isObsolete := func(outage diagnose.GroupOutage) bool {
		wasOnlyBlind := gap.Commits && !outage.From.Before(gap.From) && outage.From.Before(gap.To)
		isOld := !outage.To.IsZero() && now.Sub(outage.To) > outageMemory

		return wasOnlyBlind || isOld
	}

	for id, outages := range l.byGroup {
		outages = slices.DeleteFunc(outages, isObsolete)

		if len(outages) == 0 || groups[id] == nil {
			delete(l.byGroup, id)
		} else {
			l.byGroup[id] = outages
		}
	}
}

// list returns a group's outages as they were known at a moment.
func (l *outageLog) list(group string, at time.Time) (known []diagnose.GroupOutage) {
	for _, outage := range l.byGroup[group] {
		if outage.To.After(at) {
			outage.To = time.Time{}
		}

		if outage.From.Before(at) {
			known = append(known, outage)
		}
	}

	return known
}

// listHeldUp returns the groups whose outage goes on, nil without any.
func (l *outageLog) listHeldUp() *diagnose.HeldUpGroups {
	held := diagnose.HeldUpGroups{Since: l.lastRound}

	for id, outages := range l.byGroup {
		ongoing := findOngoing(outages)
		if ongoing == nil {
			continue
		}

		held.Names = append(held.Names, id)
		if ongoing.From.Before(held.Since) {
			held.Since = ongoing.From
		}
	}

	held.Count = len(held.Names)
	if held.Count == 0 {
		return nil
	}

	slices.Sort(held.Names)
	held.Names = held.Names[:min(held.Count, maxHeldUp)]

	return &held
}
