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

// measureHealth judges a group from the watcher's samples, as a diagnosis does from its commits. previous is the
// sample of its lag before this one. It returns nil for a group that has read all that was there then, so that most
// groups cost nothing.
func (gs *watchedGroups) measureHealth(group *watchedGroup, sample *sweep.Group, previous lagSample) *diagnose.Health {
	now := sample.Lag.At
	if gs.overrides.isIgnored(group.id, now) {
		return &diagnose.Health{State: diagnose.Well}
	}

	if group.last() == nil || sample.Lag.Total == 0 {
		return nil
	}

	isResting := slices.ContainsFunc(group.rests, func(rest restingOffset) bool { return rest.since().Before(now) })
	keepsUp := group.hasMembers() && !isResting && sample.Lag.CommittedTotal >= previous.end

	if keepsUp {
		return nil
	}

	assembled := gs.assembleGroup(group, sample.Commits, now)

	evidence := diagnose.Evidence{At: now, WindowSeconds: int(history.DefaultWindow.Seconds())}
	evidence.Basics.Unread = []diagnose.UnreadGroup{{Group: group.id, LastCommit: group.lastRead}}

	measured := health.Group(&facts.Facts{Evidence: &evidence}, &assembled)

	return &measured
}

// assembleGroup makes a group's evidence from its samples. commits are those of the last sample.
func (gs *watchedGroups) assembleGroup(group *watchedGroup, commits []sweep.Commit, now time.Time) diagnose.Group {
	policy := gs.overrides.groups.Find(group.id)

	assembled := diagnose.Group{
		Reading:       group.reading,
		ID:            group.id,
		Coordinator:   group.coordinator,
		Protocol:      group.protocol,
		ProtocolType:  group.protocolType,
		MaxLagSeconds: int(policy.MaxLag.Seconds()),
		Kind:          policy.Kind,
		Snapshots:     group.listSnapshots(time.Time{}, now),
		LagReading:    group.lagReading,
		Lag:           group.listLagPoints(time.Time{}, now),
		Progress:      diagnose.Progress{Reading: group.lagReading},
		Habit:         gs.habitOf(group.id),
	}

	owners := probe.FindOwners(*group.last())

	for _, commit := range commits {
		progress := diagnose.PartitionProgress{
			TopicPartition: commit.TopicPartition,
			Owner:          owners[commit.TopicPartition],
			End:            commit.End,
			Committed:      commit.Offset,
			Still:          now,
			Ends:           gs.ends.Samples(commit.TopicPartition, now),
			EndsObserved:   true,
		}

		if since, rests := group.restsSince(commit.TopicPartition, commit.Offset); rests {
			progress.Still = since
		}

		assembled.Progress.Partitions = append(assembled.Progress.Partitions, progress)
	}

	return assembled
}
