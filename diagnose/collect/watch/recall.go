package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// MaxGroups is the most groups that the watcher keeps.
func (w *Watcher) MaxGroups() int { return w.cfg.MaxGroups }

// FullInterval is the longest time between two readings of the whole cluster.
func (w *Watcher) FullInterval() time.Duration { return w.cfg.FullInterval }

// Follower keeps the ends of the offsets topic, which a diagnosis shares.
func (w *Watcher) Follower() *offsetstopic.Follower { return w.follower }

// Memory is the evidence of the watcher for a window that ends at a moment. It has all losses of the groups
// that are asked about.
func (w *Watcher) Memory(window time.Duration, at time.Time, asked ...string) diagnose.Watcher {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.memory(window, at, asked)
}

// Topology is the last topology that was read, nil before the first sample.
func (w *Watcher) Topology() *cluster.Topology {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.lastTopo
}

// ListNames returns the names of all groups, and the topology. It returns neither unless the watcher holds every group.
func (w *Watcher) ListNames() ([]string, *cluster.Topology) {
	if w == nil {
		return nil, nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if w.groups.began.IsZero() || w.groups.overflow > 0 {
		return nil, nil
	}

	return slices.Collect(maps.Keys(w.groups.byID)), w.brokers.lastTopo
}

// HasTopic reports whether the last topology has a topic.
func (w *Watcher) HasTopic(name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.lastTopo != nil && w.brokers.lastTopo.Topics[name] != nil
}

// Remind adds to the basics what only the watcher knows: where a broker was that has
// gone, when it was seen last, and how full the disks were.
func (w *Watcher) Remind(basics *diagnose.Basics, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.addToBasics(basics, at)
}

// RecallISRs returns what was seen of the ISRs.
func (w *Watcher) RecallISRs() cluster.ISRHistory {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.isrs
}

// RecallFailure returns how a broker failed the last round, zero if it didn't.
func (w *Watcher) RecallFailure(broker int32) diagnose.Reading {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.failed[broker]
}

// WasCalmSince reports whether no round since a moment has found anything amiss with brokers, partitions,
// controllers or disks.
func (w *Watcher) WasCalmSince(since, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return !w.brokers.suspectsCluster(now) && w.brokers.lastTrouble.Before(since)
}

// EndHistory returns the samples of the partitions' ends; none without a watcher.
func (w *Watcher) EndHistory() probe.EndHistory {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.ends
}

// HasGroup reports whether a group is in the memory, where one stays for a while after it was deleted.
func (w *Watcher) HasGroup(group string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.byID[group] != nil
}

// CountPartitions returns in how many partitions a group had an offset at its last sample, 0 for an unknown group.
func (w *Watcher) CountPartitions(id string) int {
	w.mu.Lock()
	defer w.mu.Unlock()

	if group := w.groups.byID[id]; group != nil {
		return group.committedPartitions
	}

	return 0
}

// IsLeftOut reports whether a group is none of those in the memory because the
// cluster has too many.
func (w *Watcher) IsLeftOut(group string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.overflow > 0 && w.groups.byID[group] == nil
}

// RecallGroup returns the changes and lag points of a group in a span. It reports false for a group that the watcher
// has never seen.
func (w *Watcher) RecallGroup(id string, from, to time.Time) (RememberedGroup, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.recall(id, from, to)
}

// RecallLostMembers returns the sampled offsets of the members that a group had lost by a moment. present is its
// newest snapshot.
func (w *Watcher) RecallLostMembers(id string, present diagnose.GroupSnapshot, by time.Time) []diagnose.MemberOffsets {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	group := w.groups.byID[id]
	if group == nil {
		return nil
	}

	return group.members.listLost(present, by)
}

// RecallListing is a group as it was last listed. One that never was is taken for a classic consumer group.
func (w *Watcher) RecallListing(id string) sweep.Listing {
	assumed := sweep.Listing{ID: id, Protocol: sweep.ProtocolClassic, ProtocolType: "consumer"}
	if w == nil {
		return assumed
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if group := w.groups.byID[id]; group != nil {
		return group.listing()
	}

	return assumed
}

// ListsGroup reports whether the last round found a group in a broker's list, on the cluster that topo shows.
func (w *Watcher) ListsGroup(id string, topo *cluster.Topology) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.isListed(id, topo)
}

// RecallSighting returns what was seen of a group since a moment.
func (w *Watcher) RecallSighting(group string, since time.Time) offsetstopic.Sighting {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.recallSighting(group, since)
}

// LastStay is who was last seen in a group.
func (w *Watcher) LastStay(group string) offsetstopic.Stay {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.lastStay(group)
}

// StillSince is the moment from which the watcher knows the group to stand at an offset.
func (w *Watcher) StillSince(group string, partition diagnose.TopicPartition, offset int64) (time.Time, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	known := w.groups.byID[group]
	if known == nil {
		return time.Time{}, false
	}

	return known.rests.findStart(partition, offset)
}

// IsEmptyOnPurpose reports whether a group has ended, is a job between its runs, or is excused by an override.
func (w *Watcher) IsEmptyOnPurpose(id string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.isEmptyOnPurpose(id)
}

// HasUnevenLag reports whether the watcher suspects a group of repeated stalls.
func (w *Watcher) HasUnevenLag(id string) bool {
	if w == nil {
		return false
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	group := w.groups.byID[id]

	return group != nil && group.unevenLag
}

// HasRead reports whether a group's members were last seen to hold a topic.
func (w *Watcher) HasRead(group, topic string) bool {
	if w == nil {
		return false
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	known := w.groups.byID[group]

	return known != nil && slices.Contains(known.listLastTopics(), topic)
}

// ListReaders returns the groups whose members hold one of the topics, and those that commit or lag there and never join.
func (w *Watcher) ListReaders(topics []string) (ids []string) {
	if w == nil || len(topics) == 0 {
		return nil
	}

	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.listReaders(topics, now)
}

// RankByLosses ranks the groups that lost members in a span, on one coordinator or
// on all (nil). covered says whether the memory covers the span.
func (w *Watcher) RankByLosses(broker *int32, span offsetstopic.Span) (found []offsetstopic.Suspect, covered bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.rankByLosses(broker, span)
}

// RecallStopped returns the last sample of a group, if the samples prove that nobody reads its records.
func (w *Watcher) RecallStopped(id string) (_ LastSample, shown bool) {
	return w.recallIf(id, w.groups.showsStopped)
}

// RecallReading returns the last sample of a group, if the samples show that it reads and keeps up.
func (w *Watcher) RecallReading(id string) (_ LastSample, shown bool) {
	return w.recallIf(id, w.groups.showsReading)
}

// recallIf returns the last sample of a group that isn't ignored, if its samples show something.
func (w *Watcher) recallIf(id string, shows func(*watchedGroup, time.Time) bool) (_ LastSample, shown bool) {
	samples, shown := w.copySamplesIf(id, shows)
	if !shown {
		return LastSample{}, false
	}

	return LastSample{Group: samples.assemble(), Unread: samples.unread}, true
}

func (w *Watcher) copySamplesIf(id string, shows func(*watchedGroup, time.Time) bool) (_ groupSamples, shown bool) {
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	group := w.groups.byID[id]
	if group == nil || !shows(group, now) || w.overrides.isIgnored(id, now) {
		return groupSamples{}, false
	}

	return w.groups.copyLastSamples(group), true
}

// MarkMovedTopics names the new group of each topic that a group has stopped reading, while it goes on with others.
func (w *Watcher) MarkMovedTopics(group *diagnose.Group) {
	lastMoves := map[string]time.Time{}
	held := map[string]bool{}
	var lastMoveOfAny time.Time

	for _, partition := range group.Progress.Partitions {
		lastMoves[partition.Topic] = timeline.Later(lastMoves[partition.Topic], partition.Still)
		lastMoveOfAny = timeline.Later(lastMoveOfAny, partition.Still)

		if partition.Owner != "" {
			held[partition.Topic] = true
		}
	}

	for i, topic := range group.Progress.Topics {
		lastMove := lastMoves[topic.Topic]
		readsOthers := len(held) > 0 || lastMoveOfAny.Sub(lastMove) > time.Minute
		isGivenUp := !held[topic.Topic] && topic.Subscribers <= 0

		if readsOthers && isGivenUp {
			group.Progress.Topics[i].MovedTo = w.findTopicSuccessor(group.ID, topic.Topic, lastMove)
		}
	}
}

// findTopicSuccessor returns the new group that took a topic over from another, "" without one. lastMove is when the
// old group's offsets there last changed.
func (w *Watcher) findTopicSuccessor(group, topic string, lastMove time.Time) (successor string) {
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.findTopicSuccessor(group, topic, lastMove, now)
}
