package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

const (
	// lastCommitSeen is how long after a group has emptied the samples may still find its members' last commit.
	lastCommitSeen = 2 * time.Minute
	// stillReading is for how long a group without members counts as a reader after its last commit, if it has lag.
	stillReading = 15 * time.Minute
)

func (gs *watchedGroups) listReaders(topics []string, now time.Time) (ids []string) {
	wanted := map[string]bool{}
	for _, topic := range topics {
		wanted[topic] = true
	}

	isWanted := func(topic string) bool { return wanted[topic] }
	for id, r := range gs.byID {
		holds := (r.hasMembers() && slices.ContainsFunc(r.listLastTopics(), isWanted)) || slices.ContainsFunc(gs.committedTopics[id], isWanted)
		lags := r.protocolType == "" && r.health != nil && slices.ContainsFunc(r.health.Signs, func(s diagnose.Sign) bool { return wanted[s.Partition.Topic] })
		if (holds || lags) && !gs.overrides.isIgnored(id, now) {
			ids = append(ids, id)
		}
	}

	return ids
}

// listSinkGroups returns those that were last seen with a connector's client.
func (gs *watchedGroups) listSinkGroups() (all []diagnose.Group) {
	for id, r := range gs.byID {
		for _, s := range slices.Backward(r.snapshots) {
			if len(s.Members) == 0 {
				continue
			}
			if g := (diagnose.Group{ID: id, ProtocolType: r.protocolType, Snapshots: []diagnose.GroupSnapshot{s.GroupSnapshot}}); connect.FindSink(g) != "" {
				all = append(all, g)
			}

			break
		}
	}

	slices.SortFunc(all, func(a, b diagnose.Group) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

func (gs *watchedGroups) listReadTopics(now time.Time) map[string]topicwatch.Interest {
	read := map[string]topicwatch.Interest{}
	topo := gs.brokers.lastTopo
	exists := func(topic string) bool { return topo != nil && topo.Topics[topic] != nil }

	for id, r := range gs.byID {
		if gs.overrides.isIgnored(id, now) {
			continue
		}

		if r.hasMembers() {
			for _, topic := range r.listLastTopics() {
				read[topic] = max(read[topic], topicwatch.Read)
			}
		}

		for _, topic := range gs.committedTopics[id] {
			read[topic] = max(read[topic], topicwatch.Read)
			if stated := gs.overrides.groups.Find(id).Kind; readers.Of(stated).Standby || (stated == "" && slices.ContainsFunc(readers.ListCheckpointTopics(topic), exists)) {
				read[topic] = topicwatch.Mirrored
			}
		}
	}

	return read
}

func (gs *watchedGroups) noteCommittedTopics(s *sweep.Sweep) {
	committed := map[string][]string{}
	for id, r := range gs.byID {
		if !r.readsWithoutJoining(s.EndsAt) {
			continue
		}

		committed[id] = gs.committedTopics[id]
		if g := s.Groups[id]; g != nil && len(g.Commits) > 0 {
			topics := map[string]bool{}
			for _, c := range g.Commits {
				topics[c.Topic] = true
			}
			committed[id] = slices.Collect(maps.Keys(topics))
		}
	}

	gs.committedTopics = committed
}

// readsWithoutJoining reports whether its offsets have moved while it had no members, and it hasn't been left behind since.
func (r *watchedGroup) readsWithoutJoining(now time.Time) bool {
	last := r.last()
	return last != nil && len(last.Members) == 0 && r.advances > 0 && r.lastRead.Sub(last.At) > lastCommitSeen && (r.health == nil || now.Sub(r.lastRead) < stillReading)
}

func (r *watchedGroup) listLastTopics() (topics []string) {
	for _, s := range slices.Backward(r.snapshots) {
		for _, m := range s.Members {
			for _, p := range m.Partitions {
				topics = append(topics, p.Topic)
			}
		}

		if len(topics) > 0 {
			break
		}
	}

	return slices.Compact(topics)
}
