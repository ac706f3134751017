package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Groups are judged outside the watcher's lock, so that a big one holds up neither a scrape nor a diagnosis. Until
// all groups of a round are judged, each keeps the health of its previous sample.

// judgement is one sample of a group's lag, on its way from the memory to the group's health.
type judgement struct {
	// group is only touched under the lock.
	group  *watchedGroup
	sample *sweep.Group
	// previous is the sample of its lag before this one.
	previous lagSample
	// oldHealth is the group's health when the sample came, and health what the sample shows.
	oldHealth, health *diagnose.Health
}

// measureHealth judges a group from the watcher's samples, as a diagnosis does from its commits. It returns nil for a
// group that keeps up or is ignored, so that most groups cost nothing.
func (w *Watcher) measureHealth(due judgement) *diagnose.Health {
	samples, isBehind := w.copySamplesIfBehind(due)
	if !isBehind {
		return nil
	}

	group := samples.assemble()
	timeline.FoldPartitions(&group, samples.at)

	evidence := diagnose.Evidence{At: samples.at, WindowSeconds: int(offsetstopic.DefaultWindow.Seconds())}
	evidence.Basics.Unread = []diagnose.UnreadGroup{{Group: group.ID, LastCommit: samples.unread.LastCommit}}

	return new(health.Group(&facts.Facts{Evidence: &evidence}, &group))
}

// copySamplesIfBehind copies a group's samples, unless it has read all that was there at the previous one.
func (w *Watcher) copySamplesIfBehind(due judgement) (_ groupSamples, isBehind bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	group := due.group
	lag := due.sample.Lag
	if group.last() == nil || lag.Total == 0 || w.overrides.isIgnored(group.id, lag.At) {
		return groupSamples{}, false
	}

	isResting := slices.ContainsFunc(group.rests, func(rest restingOffset) bool { return rest.since().Before(lag.At) })
	keepsUp := group.hasMembers() && !isResting && lag.CommittedTotal >= due.previous.end

	if keepsUp {
		return groupSamples{}, false
	}

	return w.groups.copySamples(group, due.sample.Commits, lag.At), true
}

// noteJudgements gives the groups of a round their health, all at once.
func (w *Watcher) noteJudgements(judgements []judgement) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, judged := range judgements {
		w.groups.noteJudgement(judged)
	}

	w.groups.noteCommonStops(judgements)
}

func (gs *watchedGroups) noteJudgement(judged judgement) {
	group := judged.group
	at := judged.sample.Lag.At
	wasExcusedMeanwhile := group.health != judged.oldHealth

	switch {
	case gs.overrides.isIgnored(group.id, at):
		group.health = &diagnose.Health{State: diagnose.Healthy}
	case !wasExcusedMeanwhile:
		group.health = judged.health
	}

	group.noteSteadiness(judged.sample, judged.previous, gs.cfg.lagSampleInterval())

	partition, rest := group.findLongestRest(at)
	gs.episodes.noteStall(gs.newEpisode(group), partition, rest, at)
}

// groupSamples is what the memory held of a group at one moment. It needs no lock: the lists that it shares with the
// memory are replaced there, and never changed.
type groupSamples struct {
	at time.Time
	// group lacks its partitions, which [groupSamples.assemble] makes of the fields below.
	group  diagnose.Group
	unread diagnose.UnreadGroup

	snapshot diagnose.GroupSnapshot
	commits  []sweep.Commit
	rests    restingOffsets
	arrivals map[diagnose.TopicPartition]arrival
	ends     probe.EndHistory
}

// copySamples takes a group's samples out of the memory. commits are those of the last sample.
func (gs *watchedGroups) copySamples(group *watchedGroup, commits []sweep.Commit, now time.Time) groupSamples {
	policy := gs.overrides.groups.Find(group.id)

	evidence := diagnose.Group{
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
		Schedule:      gs.scheduleOf(group.id),
	}

	return groupSamples{
		at:    now,
		group: evidence,
		unread: diagnose.UnreadGroup{
			Group:       group.id,
			Coordinator: group.coordinator,
			Waiting:     group.lag.last.total(),
			LastCommit:  group.lastRead,
		},
		snapshot: *group.last(),
		commits:  commits,
		rests:    group.rests,
		arrivals: group.arrivals,
		ends:     gs.ends,
	}
}

// assemble makes the group's evidence.
func (s groupSamples) assemble() diagnose.Group {
	owners := probe.FindOwners(s.snapshot)

	assembled := s.group
	assembled.Progress.Partitions = slices.Grow(assembled.Progress.Partitions, len(s.commits))

	for _, commit := range s.commits {
		progress := diagnose.PartitionProgress{
			TopicPartition: commit.TopicPartition,
			Owner:          owners[commit.TopicPartition],
			End:            commit.End,
			Committed:      commit.Offset,
			Still:          s.at,
			Ends:           s.ends.Samples(commit.TopicPartition, s.at),
			EndsObserved:   true,
		}

		if since, rests := s.rests.findStart(commit.TopicPartition, commit.Offset); rests {
			progress.Still = since
		}

		// The samples of the ends reach back for ten minutes, and would make a sink's wait of hours that short.
		if stored, isStored := s.arrivals[commit.TopicPartition]; isStored && stored.offset == commit.Offset {
			progress.Oldest = time.UnixMilli(stored.atMS).UTC()
		}

		assembled.Progress.Partitions = append(assembled.Progress.Partitions, progress)
	}

	return assembled
}
