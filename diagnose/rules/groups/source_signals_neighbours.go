package groups

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A coordinator's counters are shared by all its groups, which are each other's neighbours. A counter that stays at
// zero is evidence about each of them. One that rises is evidence about a group only if no neighbour accounts for it.

// backgroundMoments is how often something must happen in the window to count as background noise: a counter's
// unexplained rise, or a group's loss of members.
const backgroundMoments = 3

// listLosses returns the members that all groups lost in the window, by the id of their coordinator. It covers the
// groups that this check has read in full, and also the other groups of the cluster, as far as the watcher or
// __consumer_offsets shows their losses.
func (f *Membership) listLosses() map[int32][]diagnose.Loss {
	byCoordinator := map[int32][]diagnose.Loss{}

	for _, past := range f.histories {
		losses := slices.Grow(byCoordinator[past.group.Coordinator], len(past.losses))
		for _, l := range past.losses {
			losses = append(losses, diagnose.Loss{Group: past.group.ID, After: l.droppedAfter, By: l.droppedBy})
		}

		byCoordinator[past.group.Coordinator] = losses
	}

	for _, seen := range f.listSeenLosses() {
		if seen.By.After(f.From()) && f.Group(seen.Group) == nil {
			byCoordinator[seen.Coordinator] = append(byCoordinator[seen.Coordinator], seen)
		}
	}

	return byCoordinator
}

// listSeenLosses returns the members that any group in the cluster lost, including groups that this check hasn't read
// in full. For each coordinator they come from __consumer_offsets if that was read for all its groups, and otherwise
// from the watcher.
func (f *Membership) listSeenLosses() []diagnose.Loss {
	var losses []diagnose.Loss

	for _, seen := range f.Evidence.Watcher.Losses {
		if f.Evidence.Watcher.Usable() && !f.countRecordedGroupsAt(seen.Coordinator).known {
			losses = append(losses, seen)
		}
	}

	for _, recorded := range f.Evidence.Departures.Losses {
		if f.countRecordedGroupsAt(recorded.Coordinator).known {
			// A recorded loss may be dated only to within a rebalance timeout, in which all losses would seem
			// simultaneous. So it is taken to lie within a heartbeat interval before its record.
			recorded.After = timeline.Later(recorded.After, recorded.By.Add(-defaultHeartbeat))
			losses = append(losses, recorded)
		}
	}

	return losses
}

// listLossMoments returns the times at which each group lost members, by group id. Losses within seconds of each other
// count as one time.
func (f *Membership) listLossMoments() map[string][]time.Time {
	byGroup := map[string][]time.Time{}

	for _, coordinator := range slices.Sorted(maps.Keys(f.losses)) {
		for _, lost := range f.losses[coordinator] {
			moments := byGroup[lost.Group]
			if len(moments) == 0 || lost.By.Sub(moments[len(moments)-1]) > exactWithin {
				byGroup[lost.Group] = append(moments, lost.By)
			}
		}
	}

	return byGroup
}

// losesMembersOften reports whether a group lost members at three or more moments in the period that the diagnosis
// examines. Several groups that lose members at once point to trouble at their coordinator, but such a group may be
// among them by chance.
func (f *Membership) losesMembersOften(group string) bool {
	return len(f.lossMoments[group]) >= backgroundMoments
}

// countCoordinatorLosses counts the members that the group's coordinator may have dropped between from and to. all
// counts those of every group that it coordinates, and neighbours only those of the other groups.
func (s *groupHistory) countCoordinatorLosses(from, to time.Time) (all, neighbours int) {
	return s.lossCache.atCoordinator.get(s.splitCoordinatorLosses).countWithin(from, to)
}

func (losses coordinatorLosses) countWithin(from, to time.Time) (all, neighbours int) {
	// __consumer_offsets and the watcher show the same lost members, so the larger count is taken and not the sum.
	neighbours = max(losses.neighbours.countWithin(from, to), losses.recorded.countWithin(from, to))

	return losses.own.countWithin(from, to) + neighbours, neighbours
}

// coordinatorLosses holds when the groups of one coordinator lost members, split into this group's losses and those of
// the others. It serves to tell whose requests and errors the broker has counted.
type coordinatorLosses struct {
	// own are this group's losses, and neighbours those of the coordinator's other groups. recorded are the other
	// groups' losses according to __consumer_offsets alone.
	own, neighbours, recorded lossTimes
	// withoutLeave are the other groups' losses for which no LeaveGroup request was counted, and which may therefore be
	// evictions.
	withoutLeave lossTimes
	// ofCalmNeighbours are the losses of the other groups, without those groups that lose members all the time.
	ofCalmNeighbours []diagnose.Loss
}

func (s *groupHistory) splitCoordinatorLosses() coordinatorLosses {
	var own, neighbours, recorded []diagnose.Loss
	for _, lost := range s.facts.losses[s.group.Coordinator] {
		if lost.Group == s.group.ID {
			own = append(own, lost)
		} else {
			neighbours = append(neighbours, lost)
		}
	}

	if departures := s.facts.Evidence.Departures; departures.Usable() {
		for _, lost := range departures.Losses {
			if lost.Coordinator == s.group.Coordinator && lost.Group != s.group.ID {
				recorded = append(recorded, lost)
			}
		}
	}

	sorted := coordinatorLosses{own: newLossTimes(own), neighbours: newLossTimes(neighbours), recorded: newLossTimes(recorded)}
	sorted.withoutLeave = newLossTimes(s.listLossesWithoutLeave(sorted, slices.Concat(neighbours, recorded)))
	sorted.ofCalmNeighbours = slices.DeleteFunc(neighbours, func(lost diagnose.Loss) bool { return s.facts.losesMembersOften(lost.Group) })

	return sorted
}

// lossTimes holds, for some losses, the earliest and the latest moment at which each can have happened. Each list is
// sorted by itself, so the same index needn't mean the same loss.
type lossTimes struct{ after, by []time.Time }

func newLossTimes(losses []diagnose.Loss) (times lossTimes) {
	for _, lost := range losses {
		times.after = append(times.after, timeline.Earlier(lost.After, lost.By))
		times.by = append(times.by, lost.By)
	}

	slices.SortFunc(times.after, time.Time.Compare)
	slices.SortFunc(times.by, time.Time.Compare)

	return times
}

// countWithin counts the lost members that may have gone from their groups between from and to. The time of each loss
// is known only as an earliest and a latest moment, so a loss counts if that range overlaps the given one.
func (t lossTimes) countWithin(from, to time.Time) int {
	begun := sort.Search(len(t.after), func(i int) bool { return !t.after[i].Before(to) })
	over := sort.Search(len(t.by), func(i int) bool { return t.by[i].After(from) })

	return max(0, begun-over)
}

// hasBackground reports whether one of the coordinator's counters keeps rising by more than this group's losses
// explain. Other clients then raise it too, so that a rise proves nothing about this group. explains returns how much
// of one increase a given loss accounts for.
func (s *groupHistory) hasBackground(signal diagnose.Signal, explains func(*loss, facts.Step) float64) bool {
	coordinator := s.coordinator()
	if coordinator == nil {
		return false
	}

	unexplainedSteps := 0
	for _, step := range coordinator.Counter(signal).Within(s.facts.From(), s.facts.At()) {
		explained := 0.0
		for _, l := range s.losses {
			explained += explains(l, step)
		}

		if step.N > explained {
			unexplainedSteps++
		}
	}

	return unexplainedSteps >= backgroundMoments
}

// hasUnexplainedLeaves reports whether the coordinator counted LeaveGroup requests that no known loss accounts for.
// They may come from members that left again before any group record or snapshot listed them.
func (s *groupHistory) hasUnexplainedLeaves(leaves facts.Counter) bool {
	return slices.ContainsFunc(leaves.Within(s.facts.From(), s.facts.At()), func(step facts.Step) bool {
		known, _ := s.countCoordinatorLosses(step.From.Add(-clockSkew), step.At.Add(clockSkew))
		return int(step.N) > known
	})
}

// measureBackground works out whether the coordinator's counters can be trusted to be about this group, since a broker
// counts for all its groups together. It sets noisyLeaves if others keep sending LeaveGroup requests, noisyErrors if
// UNKNOWN_MEMBER_ID errors may be another group's, and hasUnknownSenders if no known loss of any group accounts for
// them.
func (s *groupHistory) measureBackground() {
	ownLeaves := func(l *loss, step facts.Step) float64 {
		from := l.droppedAfter.Add(-clockSkew)
		to := l.droppedBy.Add(clockSkew)

		return min(1, sumOverlappingSteps([]facts.Step{step}, from, to))
	}
	s.noisyLeaves = s.hasBackground(diagnose.SignalLeaveRequests, ownLeaves)

	ownErrors := func(l *loss, step facts.Step) float64 { return l.countOwnErrors(step) }
	isNoisy := func(signal diagnose.Signal) bool { return s.hasBackground(signal, ownErrors) }
	_, neighbours := s.countCoordinatorLosses(s.facts.From(), s.facts.At())
	hasForeignErrors := slices.ContainsFunc(unknownMemberSignals[:], isNoisy)
	hasUnseenChurn := s.noisyLeaves && s.hasUnexplainedLeaves(s.coordinator().Counter(diagnose.SignalLeaveRequests))

	s.noisyErrors = s.noisyLeaves || neighbours > 0 || hasForeignErrors
	s.hasUnknownSenders = hasForeignErrors || hasUnseenChurn
}

// mayHaveRejectedNeighbour reports whether an UNKNOWN_MEMBER_ID error that the coordinator counted may have gone to a
// member that another of its groups lost.
//
// An evicted member can get that error on any request, whenever it wakes up. A member that left by itself can still get
// it on the commit at the end of its batch. On a heartbeat, a member that went with a LeaveGroup gets it only if an
// admin removed it, and then at once.
func (s *groupHistory) mayHaveRejectedNeighbour(rejected rejection) bool {
	if !s.knowsNeighboursSince(s.facts.From()) { // a group that lost one member may have lost another unseen
		_, lostAtAll := s.countCoordinatorLosses(s.facts.From(), s.facts.At())

		return lostAtAll > 0
	}

	if _, lostBefore := s.countCoordinatorLosses(s.facts.From(), rejected.At); lostBefore == 0 {
		return false
	}

	_, lostJustThen := s.countCoordinatorLosses(rejected.From.Add(-exactWithin), rejected.At)
	evicted := s.lossCache.atCoordinator.get(s.splitCoordinatorLosses).withoutLeave

	return rejected.ofCommit || lostJustThen > 0 || evicted.countWithin(s.facts.From(), rejected.At) > 0
}

// listLossesWithoutLeave returns those losses of the coordinator's other groups that may be evictions, because the
// coordinator counted too few LeaveGroup requests for all the members that went at that time.
func (s *groupHistory) listLossesWithoutLeave(all coordinatorLosses, ofNeighbours []diagnose.Loss) []diagnose.Loss {
	coordinator := s.coordinator()
	if coordinator == nil {
		return ofNeighbours
	}

	leaves := coordinator.Counter(diagnose.SignalLeaveRequests).Steps

	return slices.DeleteFunc(ofNeighbours, func(lost diagnose.Loss) bool {
		from := lost.After.Add(-clockSkew)
		to := lost.By.Add(clockSkew)
		senders, _ := all.countWithin(widenToSteps(leaves, from, to))

		return int(sumOverlappingSteps(leaves, from, to)) >= max(1, senders)
	})
}

// findPeers finds the other groups on the same coordinator broker that lost members at the same moment as this member
// was lost, and counts the groups that didn't. If many groups were hit at once, the fault probably lies with the
// coordinator and not with the consumer.
func (l *loss) findPeers() peers {
	past := l.history
	sameMoment := time.Duration(past.facts.Limits.SameMomentMS) * time.Millisecond

	var found peers
	lostAtAnyTime := map[string]bool{}

	for _, other := range past.lossCache.atCoordinator.get(past.splitCoordinatorLosses).ofCalmNeighbours {
		lostAtAnyTime[other.Group] = true

		isLater := other.After.After(l.droppedBy.Add(sameMoment))
		isEarlier := other.By.Before(l.droppedAfter.Add(-sameMoment))
		if isLater || isEarlier {
			continue
		}

		found.hit = append(found.hit, other.Group)

		uncertainty := max(other.By.Sub(other.After), l.droppedBy.Sub(l.droppedAfter))
		if uncertainty <= exactWithin {
			found.hitAtOnce = append(found.hitAtOnce, other.Group)
		}
	}

	found.hit = facts.Unique(found.hit)
	found.hitAtOnce = facts.Unique(found.hitAtOnce)

	kept := past.facts.countGroupsAt(past.group.Coordinator).Stable
	found.spared = kept + len(lostAtAnyTime) - len(found.hit)

	return found
}

// groupCount is how many groups at a coordinator kept their members, and how many lost some.
type groupCount struct {
	diagnose.CoordinatorGroups
	known bool

	path    string
	reading diagnose.Reading
}

func (c groupCount) cite(words string) diagnose.Citation { return facts.Cite(c.path, words, c.reading) }

// countGroupsAt returns how many of the groups that this broker coordinates have kept all their members, and how many
// have lost some. The counts show whether the broker's error counters can be about more than one group. They come from
// __consumer_offsets if possible, and otherwise from the bot's own watch on the cluster's groups.
func (f *Membership) countGroupsAt(broker int32) groupCount {
	if recorded := f.countRecordedGroupsAt(broker); recorded.known {
		return recorded
	}

	watcher := f.Evidence.Watcher

	return findGroupCount(broker, watcher.StableGroups, "watcher.stable_groups", watcher.Reading)
}

// countRecordedGroupsAt returns how many of a coordinator's groups kept or lost members, according to
// __consumer_offsets. The bot reads that topic for all groups only if the watcher hasn't been running for the whole
// window.
func (f *Membership) countRecordedGroupsAt(broker int32) groupCount {
	departures := f.Evidence.Departures

	return findGroupCount(broker, departures.StableGroups, "departures.stable_groups", departures.Reading)
}

func findGroupCount(broker int32, counts []diagnose.CoordinatorGroups, path string, reading diagnose.Reading) groupCount {
	for _, count := range counts {
		if count.Broker == broker && reading.Usable() {
			return groupCount{CoordinatorGroups: count, known: true, path: path, reading: reading}
		}
	}

	return groupCount{}
}

// seesNeighbours reports whether the bot would notice members going from the other groups that this group's coordinator
// serves. A broker counts LeaveGroup requests for all its groups together, so without that view the bot can't tell
// which group sent one.
func (s *groupHistory) seesNeighbours() bool {
	return s.facts.Evidence.Watcher.Usable() || s.facts.countRecordedGroupsAt(s.group.Coordinator).known
}

// knowsNeighboursSince reports whether the bot knows which members the coordinator's other groups have lost since from.
// It does if it has been watching the cluster's groups since then, or has read those groups' records in
// __consumer_offsets. Otherwise a LeaveGroup or an error in the broker's counters may come from a loss in another group
// that nobody saw.
func (s *groupHistory) knowsNeighboursSince(from time.Time) bool {
	return s.facts.watchedSince(from) || s.facts.countRecordedGroupsAt(s.group.Coordinator).known
}
