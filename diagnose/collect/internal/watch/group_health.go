package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
)

// measureHealth judges a group from the watcher's samples, as a diagnosis does from its
// commits. before is the sample of its lag before this one. It returns nil for a group
// that has read all that was there then, so that most groups cost nothing.
func (gs *watchedGroups) measureHealth(r *watchedGroup, swept *sweep.Group, before lagSample) *diagnose.Health {
	now := swept.Lag.At
	resting := slices.ContainsFunc(r.rests, func(x restingOffset) bool { return x.since().Before(now) })
	switch last := r.last(); {
	case gs.overrides.isIgnored(r.id, now):
		return &diagnose.Health{State: diagnose.Well}
	case last == nil, swept.Lag.Total == 0, len(last.Members) > 0 && !resting && swept.Lag.CommittedTotal >= before.end:
		return nil
	}

	g := gs.assembleGroup(r, swept.Commits, now)
	e := diagnose.Evidence{At: now, WindowSeconds: int(history.DefaultWindow.Seconds())}
	e.Basics.Unread = []diagnose.UnreadGroup{{Group: r.id, LastCommit: r.lastRead}}
	h := health.Group(&facts.Facts{Evidence: &e}, &g)

	return &h
}

// assembleGroup makes a group's evidence of its samples, of which the last has these commits.
func (gs *watchedGroups) assembleGroup(r *watchedGroup, commits []sweep.Commit, now time.Time) diagnose.Group {
	g := diagnose.Group{
		Reading: r.reading, ID: r.id, Coordinator: r.coordinator, Protocol: r.protocol, ProtocolType: r.protocolType, MaxLagSeconds: int(gs.overrides.groups.Find(r.id).MaxLag.Seconds()),
		Snapshots: r.listSnapshots(time.Time{}, now), LagReading: r.lagReading, Lag: r.listLagPoints(time.Time{}, now),
		Progress: diagnose.Progress{Reading: r.lagReading}, Habit: gs.habitOf(r.id), Kind: gs.overrides.groups.Find(r.id).Kind,
	}

	owners := probe.FindOwners(*r.last())
	for _, c := range commits {
		p := diagnose.PartitionProgress{
			TopicPartition: c.TopicPartition, Owner: owners[c.TopicPartition], End: c.End, Committed: c.Offset,
			Still: now, Ends: gs.ends.Samples(c.TopicPartition, now), EndsObserved: true,
		}

		if since, rests := r.restsSince(c.TopicPartition, c.Offset); rests {
			p.Still = since
		}

		g.Progress.Partitions = append(g.Progress.Partitions, p)
	}

	return g
}
