package watch

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxEvidenceLosses bounds the losses in one Evidence, newest kept.
const maxEvidenceLosses = 500

func (gs *watchedGroups) memory(window time.Duration, at time.Time) diagnose.Watcher {
	out := diagnose.Watcher{Reading: gs.reading(at), Since: gs.brokers.watchedSince}
	if gs.brokers.watchedSince.IsZero() {
		return out
	}

	from := at.Add(-window)
	if gs.brokers.gap.To.After(from) && !gs.brokers.gap.To.After(at) {
		out.Gap = gs.brokers.gap
	}

	hurt := map[string]bool{}
	for _, l := range gs.losses {
		if l.By.After(at) {
			continue
		}

		out.Losses = append(out.Losses, l)
		if l.By.After(from) {
			hurt[l.Group] = true
		}
	}

	sort.SliceStable(out.Losses, func(i, j int) bool { return out.Losses[i].By.Before(out.Losses[j].By) })
	if over := len(out.Losses) - maxEvidenceLosses; over > 0 {
		out.Losses = out.Losses[over:]
	}

	out.StableGroups = gs.countStable(hurt)
	return out
}

// countStable counts the groups with members by coordinator: those that lost
// somebody in the window, and those that did not.
func (gs *watchedGroups) countStable(hurt map[string]bool) []diagnose.CoordinatorGroups {
	by := map[int32]*diagnose.CoordinatorGroups{}
	for broker, n := range gs.populated {
		by[broker] = &diagnose.CoordinatorGroups{Broker: broker, Stable: n}
	}

	for id := range hurt {
		r := gs.byID[id]
		if r == nil {
			continue
		}

		c := cmp.Or(by[r.coordinator], &diagnose.CoordinatorGroups{Broker: r.coordinator})
		by[r.coordinator] = c
		if c.Hurt++; r.hasMembers() {
			c.Stable--
		}
	}

	var out []diagnose.CoordinatorGroups
	for _, c := range by {
		out = append(out, *c)
	}

	sort.Slice(out, func(i, j int) bool { return out[i].Broker < out[j].Broker })
	return out
}

func (gs *watchedGroups) reading(at time.Time) diagnose.Reading {
	const source = "watcher: ListGroups and DescribeGroups, sampled"
	r := diagnose.Reading{Status: diagnose.StatusOK, AsOf: gs.brokers.lastAnswer, Source: source}
	switch {
	case gs.brokers.watchedSince.IsZero():
		r.Status = diagnose.StatusFailed
		r.Error = "the watcher has not seen the cluster yet"
	case at.Before(gs.brokers.watchedSince):
		r.Status = diagnose.StatusEmpty
		r.Error = "the watcher did not run at that time"
	case at.Sub(gs.brokers.lastAnswer) > gapFactor*gs.cfg.Interval:
		r.Status = diagnose.StatusPartial
		r.Error = "no broker has answered the watcher for a while"
	case len(gs.brokers.failed) > 0:
		failed := map[int32]outcome.Failure{}
		for id, f := range gs.brokers.failed {
			failed[id] = outcome.Failure{Text: f.Error}
		}
		r.Status, r.Error = diagnose.StatusPartial, "groups of some brokers are not watched: "+outcome.DescribeFailures(failed)
	case gs.overflow > 0:
		r.Status, r.Error = diagnose.StatusPartial, fmt.Sprintf("%s beyond the limit of %d not watched", say.Plural(gs.overflow, "group", "groups"), gs.cfg.MaxGroups)
	case !gs.shortenedTo.IsZero():
		r.Status = diagnose.StatusPartial
		r.Error = "many changes: the memory reaches back only to " + gs.shortenedTo.UTC().Format(time.RFC3339)
	}

	return r
}

// RememberedGroup is what the memory holds of one group.
type RememberedGroup struct {
	// Committed is the number of partitions that the last point of Lag sums.
	Committed              int
	Coordinator            int32
	Protocol, ProtocolType string
	Snapshots              []diagnose.GroupSnapshot
	Lag                    []diagnose.LagPoint
	Habit                  diagnose.Habit
	Outages                []diagnose.GroupOutage
}

func (gs *watchedGroups) recall(id string, from, to time.Time) (RememberedGroup, bool) {
	r := gs.byID[id]
	if r == nil {
		return RememberedGroup{}, false
	}

	return RememberedGroup{
		Coordinator: r.coordinator, Protocol: r.protocol, ProtocolType: r.protocolType, Committed: r.committedPartitions,
		Snapshots: r.listSnapshots(from, to), Lag: gs.addDensePoints(r, r.listLagPoints(from, to), to), Habit: gs.habitOf(id),
		Outages: gs.brokers.outages.list(id, to),
	}, true
}

// addDensePoints adds the samples that lead up to the group's losses until a moment.
func (gs *watchedGroups) addDensePoints(r *watchedGroup, lag []diagnose.LagPoint, to time.Time) []diagnose.LagPoint {
	for p := range r.dense.all() {
		if slices.ContainsFunc(gs.losses, func(l diagnose.Loss) bool {
			return l.Group == r.id && !l.By.After(to) && !p.at().After(to) && l.By.Sub(p.at()) < history.Margin && p.at().Sub(l.By) < gs.cfg.Interval
		}) {
			lag = append(lag, p.point())
		}
	}

	slices.SortFunc(lag, func(a, b diagnose.LagPoint) int { return a.At.Compare(b.At) })
	return lag
}

func (gs *watchedGroups) rankByLosses(broker *int32, sp history.Span) (found []history.Suspect, covered bool) {
	n := map[string]int{}
	for _, l := range gs.losses {
		if l.By.After(sp.From) && !l.By.After(sp.To) && (broker == nil || l.Coordinator == *broker) {
			n[l.Group]++
		}
	}

	for g, lost := range n {
		found = append(found, history.Suspect{Group: g, Lost: lost})
	}

	history.Rank(found)
	return found, !gs.brokers.watchedSince.IsZero() && !gs.brokers.watchedSince.After(sp.From) && gs.reading(sp.To).OK()
}

func (gs *watchedGroups) recallSighting(group string, since time.Time) history.Sighting {
	r := gs.byID[group]
	if r == nil {
		return history.Sighting{}
	}

	s := history.Sighting{Behind: map[diagnose.TopicPartition]bool{}}
	for _, x := range r.snapshots {
		if !x.Until.Before(since) {
			s.Snapshots = append(s.Snapshots, x.GroupSnapshot)
		}
	}

	for _, x := range r.rests {
		s.Behind[x.TopicPartition] = true
	}

	return s
}

func (gs *watchedGroups) lastStay(group string) history.Stay {
	r := gs.byID[group]
	if r == nil {
		return history.Stay{}
	}

	snapshots := make([]diagnose.GroupSnapshot, len(r.snapshots))
	for i, s := range r.snapshots {
		snapshots[i] = s.GroupSnapshot
	}

	out := history.FindStay(snapshots)
	was := r.lag.first
	for p := range r.lag.all() {
		if p.committed > was.committed {
			out.Commit = r.dateCommit(was.at(), p.at())
		}
		was = p
	}

	return out
}
