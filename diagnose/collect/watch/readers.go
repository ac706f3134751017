package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

const (
	// lastCommitSeen is how long after a group has emptied the samples may still find its members' last commit.
	lastCommitSeen = 2 * time.Minute
	// stillReading is for how long a group without members counts as a reader after its last commit, if it has lag.
	stillReading = 15 * time.Minute
)

// listReaders returns the groups that read one of the topics, and aren't ignored.
func (gs *watchedGroups) listReaders(topics []string, now time.Time) (ids []string) {
	wanted := map[string]bool{}
	for _, topic := range topics {
		wanted[topic] = true
	}

	for id, group := range gs.byID {
		if gs.readsAny(id, group, wanted) && !gs.overrides.isIgnored(id, now) {
			ids = append(ids, id)
		}
	}

	return ids
}

// readsAny reports whether a group's members hold one of the topics, or it commits or lags there and never joins.
func (gs *watchedGroups) readsAny(id string, group *watchedGroup, topics map[string]bool) bool {
	isWanted := func(topic string) bool { return topics[topic] }

	switch {
	case group.hasMembers() && slices.ContainsFunc(group.listLastTopics(), isWanted):
		return true
	case slices.ContainsFunc(gs.committedTopics[id], isWanted):
		return true
	case group.protocolType != "" || group.health == nil:
		return false
	}

	return slices.ContainsFunc(group.health.Signs, func(sign diagnose.Sign) bool { return topics[sign.Partition.Topic] })
}

// listSinkGroups returns the groups that were last seen with a connector's client, by name.
func (gs *watchedGroups) listSinkGroups() (sinks []diagnose.Group) {
	for id, group := range gs.byID {
		snapshot, found := group.findLastWithMembers()
		if !found {
			continue
		}

		candidate := diagnose.Group{ID: id, ProtocolType: group.protocolType, Snapshots: []diagnose.GroupSnapshot{snapshot}}
		if connect.FindSink(candidate) != "" {
			sinks = append(sinks, candidate)
		}
	}

	slices.SortFunc(sinks, func(a, b diagnose.Group) int { return cmp.Compare(a.ID, b.ID) })

	return sinks
}

func (g *watchedGroup) findLastWithMembers() (_ diagnose.GroupSnapshot, found bool) {
	for _, stored := range slices.Backward(g.snapshots) {
		if len(stored.Members) > 0 {
			return stored.GroupSnapshot, true
		}
	}

	return diagnose.GroupSnapshot{}, false
}

// listReadTopics returns the topics that a group holds, or commits without joining. Ignored groups don't count.
func (gs *watchedGroups) listReadTopics(now time.Time) map[string]topicwatch.Interest {
	interests := map[string]topicwatch.Interest{}

	for id, group := range gs.byID {
		if gs.overrides.isIgnored(id, now) {
			continue
		}

		if group.hasMembers() {
			for _, topic := range group.listLastTopics() {
				interests[topic] = max(interests[topic], topicwatch.Read)
			}
		}

		for _, topic := range gs.committedTopics[id] {
			if gs.isStandbyOn(id, topic) {
				interests[topic] = topicwatch.Mirrored
			} else {
				interests[topic] = max(interests[topic], topicwatch.Read)
			}
		}
	}

	return interests
}

// isStandbyOn reports whether a mirror commits a group's offsets on a topic. The configuration may state the group's
// kind. If it doesn't, the mirror's checkpoints topic tells.
func (gs *watchedGroups) isStandbyOn(group, topic string) bool {
	stated := gs.overrides.groups.Find(group).Kind
	if clients.ReaderProfileOf(stated).Standby {
		return true
	}

	topo := gs.brokers.lastTopo
	if stated != "" || topo == nil {
		return false
	}

	return slices.ContainsFunc(clients.ListCheckpointTopics(topic), func(name string) bool { return topo.Topics[name] != nil })
}

// noteCommittedTopics updates the topics of the groups that commit without joining.
func (gs *watchedGroups) noteCommittedTopics(swept *sweep.Sweep) {
	committed := map[string][]string{}

	for id, group := range gs.byID {
		if !group.readsWithoutJoining(swept.EndsAt) {
			continue
		}

		sample := swept.Groups[id]
		if sample == nil || len(sample.Commits) == 0 {
			committed[id] = gs.committedTopics[id]
			continue
		}

		topics := map[string]bool{}
		for _, commit := range sample.Commits {
			topics[commit.Topic] = true
		}

		committed[id] = slices.Collect(maps.Keys(topics))
	}

	gs.committedTopics = committed
}

// readsWithoutJoining reports whether the group's offsets have moved while it had no members, and it hasn't been left
// with lag for long since.
func (g *watchedGroup) readsWithoutJoining(now time.Time) bool {
	last := g.last()
	if last == nil || len(last.Members) > 0 {
		return false
	}

	movedWhileEmpty := g.advances > 0 && g.lastRead.Sub(last.At) > lastCommitSeen
	goesOn := g.health == nil || now.Sub(g.lastRead) < stillReading

	return movedWhileEmpty && goesOn
}

// listLastTopics returns the topics of the newest snapshot that has an assignment. A topic may come more than once.
func (g *watchedGroup) listLastTopics() (topics []string) {
	for _, snapshot := range slices.Backward(g.snapshots) {
		for _, member := range snapshot.Members {
			for _, partition := range member.Partitions {
				topics = append(topics, partition.Topic)
			}
		}

		if len(topics) > 0 {
			break
		}
	}

	return slices.Compact(topics)
}
