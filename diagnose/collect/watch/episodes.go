package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// stallAfter is how long a partition has to stand still to be remembered: Kafka's default of
// max.poll.interval.ms. A consumer may take that long over a batch.
const stallAfter = 5 * time.Minute

// episodes sums up the losses, rebalances and stalls of a cluster's groups until somebody fetches them. It has
// one episode for each group.
type episodes map[string]ledger.Episode

func (e episodes) add(episode ledger.Episode) {
	if earlier, found := e[episode.Group]; found {
		episode = ledger.Join(earlier, episode)
	}

	e[episode.Group] = episode
}

// noteChange takes two snapshots of a group that differ, and the members that it lost between them.
func (e episodes) noteChange(episode ledger.Episode, previous, current diagnose.GroupSnapshot, losses []diagnose.Loss) {
	episode.From = current.At
	episode.To = current.At
	episode.Events = ledger.Of(losses, current.Members)
	episode.Rebalances = countRebalances(previous, current)

	if !episode.Bare() {
		e.add(episode)
	}
}

// noteStall takes the partition of a group that has stood still longest.
func (e episodes) noteStall(episode ledger.Episode, partition diagnose.TopicPartition, lasted time.Duration, now time.Time) {
	if lasted < stallAfter {
		return
	}

	// The episode reaches back a little, so that it continues the one that was remembered a moment ago.
	episode.From = now.Add(-stallAfter)
	episode.To = now
	episode.Still = &ledger.Still{
		Topic:     partition.Topic,
		Partition: partition.Partition,
		Since:     now.Add(-lasted),
		Until:     now,
	}

	e.add(episode)
}

// sorted returns the episodes by the names of their groups.
func (e episodes) sorted() []ledger.Episode {
	sorted := make([]ledger.Episode, 0, len(e))
	for _, group := range slices.Sorted(maps.Keys(e)) {
		sorted = append(sorted, e[group])
	}

	return sorted
}

// countRebalances returns how many rebalances began between two snapshots, as far as they tell. A KIP-848 group counts
// them itself. A classic group is seen in the middle of one, or with a new assignment.
func countRebalances(previous, current diagnose.GroupSnapshot) int {
	switch {
	case previous.Epoch >= 0 && current.Epoch >= 0:
		return int(max(0, current.Epoch-previous.Epoch))
	case diagnose.GroupStateOf(previous).IsJoiningOrSyncing(), len(current.Members) == 0:
		return 0
	case diagnose.GroupStateOf(current).IsJoiningOrSyncing():
		return 1
	case !maps.EqualFunc(mapAssignment(previous), mapAssignment(current), slices.Equal):
		return 1
	}

	return 0
}

// mapAssignment returns each member's partitions, by a name that outlives the restart of a static member.
func mapAssignment(snapshot diagnose.GroupSnapshot) map[string][]diagnose.TopicPartition {
	assignment := map[string][]diagnose.TopicPartition{}
	for _, member := range snapshot.Members {
		assignment[cmp.Or(member.InstanceID, member.ID)] = member.Partitions
	}

	return assignment
}
