package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// Once the brokers are back, nothing shows which groups they had cut off. So the watcher notes that while it lasts.

const (
	// maxOutages bounds those of one group, and outageMemory how long after its end one is kept.
	maxOutages, outageMemory = 4, 30 * time.Minute
	// maxHeldUp bounds the groups that the evidence names.
	maxHeldUp = 40
)

// outageLog has the outages of groups, oldest first. It is empty on a sound cluster.
type outageLog struct {
	byGroup   map[string][]diagnose.GroupOutage
	lastRound time.Time
}

func (bs *watchedBrokers) followOutages(s *sweep.Sweep, rings map[string]*watchedGroup, at time.Time) {
	log := &bs.outages
	leaderless := map[diagnose.TopicPartition]int32{}
	if s != nil {
		for _, p := range s.Topology.Faults {
			if p.Leader < 0 && len(p.Replicas) > 0 {
				leaderless[p.TopicPartition] = slices.Concat(p.InSync, p.Replicas)[0]
			}
		}
	}

	if s == nil || len(bs.failed)+len(leaderless)+len(log.byGroup) > 0 {
		for id, r := range rings {
			if o, isOut := bs.findOutage(s, r, leaderless); isOut {
				log.note(id, o)
			} else if all := log.byGroup[id]; isLasting(all) && r.missed == 0 { // else its coordinator is still loading it
				all[len(all)-1].To = at
			}
		}
	}

	for id, all := range log.byGroup {
		all = slices.DeleteFunc(all, func(o diagnose.GroupOutage) bool {
			wasOnlyBlind := bs.gap.Commits && !o.From.Before(bs.gap.From) && o.From.Before(bs.gap.To)
			return wasOnlyBlind || (!o.To.IsZero() && at.Sub(o.To) > outageMemory)
		})

		if log.byGroup[id] = all; len(all) == 0 || rings[id] == nil {
			delete(log.byGroup, id)
		}
	}

	log.lastRound = at
}

// findOutage returns what a group with members was without in a round.
func (bs *watchedBrokers) findOutage(s *sweep.Sweep, r *watchedGroup, leaderless map[diagnose.TopicPartition]int32) (o diagnose.GroupOutage, isOut bool) {
	if !r.hasMembers() {
		return o, false
	}
	if s == nil || len(bs.failed) == len(s.Brokers) {
		return diagnose.GroupOutage{Of: diagnose.OutageOfCluster, Broker: r.coordinator}, true
	}

	status := bs.failed[r.coordinator].Status
	partition, _, isLed := cluster.FindOffsetsPartition(s.Topology, r.id)
	if status == diagnose.StatusUnreachable || status == diagnose.StatusTimeout || (partition >= 0 && !isLed) {
		return diagnose.GroupOutage{Of: diagnose.OutageOfCoordinator, Broker: r.coordinator}, true
	}

	for _, m := range r.last().Members {
		for _, p := range m.Partitions {
			if broker, found := leaderless[p]; found {
				return diagnose.GroupOutage{Of: diagnose.OutageOfLeader, Broker: broker}, true
			}
		}
	}

	return o, false
}

func isLasting(all []diagnose.GroupOutage) bool { return len(all) > 0 && all[len(all)-1].To.IsZero() }

// note begins a group's outage, or goes on with it. Brokers go and return one after another, so the widest kind names it.
func (l *outageLog) note(group string, o diagnose.GroupOutage) {
	all := l.byGroup[group]
	if isLasting(all) {
		last := &all[len(all)-1]
		switch {
		case (last.Of == diagnose.OutageOfLeader) != (o.Of == diagnose.OutageOfLeader):
			last.To = l.lastRound
		case o.Of == diagnose.OutageOfCluster:
			last.Of = o.Of
			return
		default:
			return
		}
	}

	if l.byGroup == nil {
		l.byGroup = map[string][]diagnose.GroupOutage{}
	}

	o.From = l.lastRound
	l.byGroup[group] = append(all[max(0, len(all)+1-maxOutages):], o)
}

// list returns a group's outages as they were known at a moment.
func (l *outageLog) list(group string, at time.Time) (known []diagnose.GroupOutage) {
	for _, o := range l.byGroup[group] {
		if o.To.After(at) {
			o.To = time.Time{}
		}
		if o.From.Before(at) {
			known = append(known, o)
		}
	}

	return known
}

// listHeldUp returns the groups whose outage lasts, nil without any.
func (l *outageLog) listHeldUp() *diagnose.HeldUpGroups {
	held := diagnose.HeldUpGroups{Since: l.lastRound}
	for id, all := range l.byGroup {
		if !isLasting(all) {
			continue
		}
		if held.Names = append(held.Names, id); all[len(all)-1].From.Before(held.Since) {
			held.Since = all[len(all)-1].From
		}
	}

	if held.Count = len(held.Names); held.Count == 0 {
		return nil
	}

	slices.Sort(held.Names)
	held.Names = held.Names[:min(held.Count, maxHeldUp)]

	return &held
}
