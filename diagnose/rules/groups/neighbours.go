package groups

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// A coordinator's counters are shared by all its groups. One that stays at zero speaks of each
// of them. One that rises speaks of a group only if no neighbour accounts for it.

// backgroundMoments is the number of separate moments from which a counter's rise counts as background noise.
const backgroundMoments = 3

// listLosses gives the window's losses by coordinator: from its history for a group in the
// evidence, else as the watcher saw them.
func (f *Membership) listLosses() map[int32][]diagnose.Loss {
	all := map[int32][]diagnose.Loss{}
	for _, s := range f.histories {
		all[s.group.Coordinator] = slices.Grow(all[s.group.Coordinator], len(s.losses))
		for _, l := range s.losses {
			all[s.group.Coordinator] = append(all[s.group.Coordinator], diagnose.Loss{Group: s.group.ID, After: l.droppedAfter, By: l.droppedBy})
		}
	}

	for _, v := range f.Evidence.Watcher.Losses {
		if f.Evidence.Watcher.Usable() && v.By.After(f.From()) && f.Group(v.Group) == nil {
			all[v.Coordinator] = append(all[v.Coordinator], v)
		}
	}

	return all
}

// listMoments gives the separate moments at which each group lost members.
func (f *Membership) listMoments() map[string][]time.Time {
	moments := map[string][]time.Time{}
	for _, id := range slices.Sorted(maps.Keys(f.losses)) {
		for _, v := range f.losses[id] {
			if seen := moments[v.Group]; len(seen) == 0 || v.By.Sub(seen[len(seen)-1]) > exactWithin {
				moments[v.Group] = append(seen, v.By)
			}
		}
	}

	return moments
}

// losesMembersOften reports whether a group lost members at so many moments that one more says nothing about its
// coordinator.
func (f *Membership) losesMembersOften(group string) bool {
	return len(f.moments[group]) >= backgroundMoments
}

// countCoordinatorLosses counts the losses at the group's coordinator that can lie in a span: all, and those of
// other groups.
func (s *groupHistory) countCoordinatorLosses(from, to time.Time) (all, neighbours int) {
	for _, v := range s.facts.losses[s.group.Coordinator] {
		if v.By.After(from) && v.After.Before(to) {
			all++
			if v.Group != s.group.ID {
				neighbours++
			}
		}
	}

	departed := 0 // the offsets topic lists the same members as the watcher, so they aren't added up
	if d := s.facts.Evidence.Departures; d.Usable() {
		for _, v := range d.Losses {
			if v.Coordinator == s.group.Coordinator && v.Group != s.group.ID && v.By.After(from) && v.After.Before(to) {
				departed++
			}
		}
	}

	return all + max(0, departed-neighbours), max(neighbours, departed)
}

// hasBackground reports whether a counter of the coordinator keeps rising by more than this group's losses
// explain. explains returns one loss's share of a step.
func (s *groupHistory) hasBackground(signal diagnose.Signal, explains func(*loss, facts.Step) float64) bool {
	b := s.coordinator()
	if b == nil {
		return false
	}

	foreign := 0
	for _, step := range b.Counter(signal).Within(s.facts.From(), s.facts.At()) {
		own := 0.0
		for _, l := range s.losses {
			own += explains(l, step)
		}

		if step.N > own {
			foreign++
		}
	}

	return foreign >= backgroundMoments
}

// hasStrayLeaves says that the coordinator got LeaveGroup requests that no known loss accounts for,
// as from members that were gone before their first record or the watcher's next sweep.
func (s *groupHistory) hasStrayLeaves(leaves facts.Counter) bool {
	return slices.ContainsFunc(leaves.Within(s.facts.From(), s.facts.At()), func(step facts.Step) bool {
		known, _ := s.countCoordinatorLosses(step.From.Add(-clockSkew), step.At.Add(clockSkew))
		return int(step.N) > known
	})
}

// measureBackground sets noisyLeaves and noisyErrors.
func (s *groupHistory) measureBackground() {
	s.noisyLeaves = s.hasBackground(diagnose.SignalLeaveRequests, func(l *loss, step facts.Step) float64 {
		return min(1, sumOverlappingSteps([]facts.Step{step}, l.droppedAfter.Add(-clockSkew), l.droppedBy.Add(clockSkew)))
	})
	_, neighbours := s.countCoordinatorLosses(s.facts.From(), s.facts.At())
	s.noisyErrors = s.noisyLeaves || neighbours > 0 || slices.ContainsFunc(unknownMemberSignals[:], func(signal diagnose.Signal) bool {
		return s.hasBackground(signal, func(l *loss, step facts.Step) float64 { return l.countOwnErrors(step) })
	})
}

// findPeers finds the coordinator's other groups that lost members at the same moment, and counts those that
// didn't.
func (l *loss) findPeers() (p peers) {
	moment := time.Duration(l.history.facts.Limits.SameMomentMS) * time.Millisecond
	others := map[string]bool{}
	for _, v := range l.history.facts.losses[l.history.group.Coordinator] {
		if v.Group == l.history.group.ID || l.history.facts.losesMembersOften(v.Group) {
			continue
		}

		others[v.Group] = true
		if v.After.After(l.droppedBy.Add(moment)) || v.By.Before(l.droppedAfter.Add(-moment)) {
			continue
		}

		if p.hit = append(p.hit, v.Group); max(v.By.Sub(v.After), l.droppedBy.Sub(l.droppedAfter)) <= exactWithin {
			p.hitAtOnce = append(p.hitAtOnce, v.Group)
		}
	}

	kept, _, _ := countGroupsAt(l.history.facts.Facts, l.history.group.Coordinator)
	p.hit, p.hitAtOnce = facts.Unique(p.hit), facts.Unique(p.hitAtOnce)
	p.spared = kept + len(others) - len(p.hit)

	return p
}

// countGroupsAt counts the groups of a broker that kept and that lost members, by the watcher.
func countGroupsAt(f *facts.Facts, id int32) (kept, hurt int, known bool) {
	for _, c := range f.Evidence.Watcher.StableGroups {
		if c.Broker == id && f.Evidence.Watcher.Usable() {
			return c.Stable, c.Hurt, true
		}
	}
	return 0, 0, false
}
