package timeline

import (
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group may have thousands of members and partitions, so no question about one of them walks through all others.

// index has a group's evidence by partition, member and topic.
type index struct {
	// places are the indexes into the timeline's partitions.
	places map[diagnose.TopicPartition]int
	topics map[string]topicUse
	// hasOffset has the owners of partitions with a committed offset.
	hasOffset map[string]bool

	// commitsTo and holdings are oldest first. Only listed partitions have holdings.
	commitsTo map[diagnose.TopicPartition][]diagnose.Commit
	holdings  map[diagnose.TopicPartition][]holding
	// commitTimes are those of each member's present partitions, oldest first.
	commitTimes map[string][]time.Time
	// firstRecord is the index of the oldest record that lists a member.
	firstRecord map[string]int

	// byOwner has each member's partitions, the one that moved last first.
	byOwner map[string][]*Partition
}

// topicUse is a topic, with what the group does in any of its partitions.
type topicUse struct {
	diagnose.TopicProgress
	hasOwner, hasOffset bool
}

// holding says that a record gives a partition to a member.
type holding struct {
	// record is the index into the evidence's records.
	record int
	member *diagnose.RecordMember
}

// listHoldings returns who held each of a group's listed partitions in each record, oldest first.
func listHoldings(group *diagnose.Group) map[diagnose.TopicPartition][]holding {
	holdings := make(map[diagnose.TopicPartition][]holding, len(group.Progress.Partitions))
	for _, partition := range group.Progress.Partitions {
		holdings[partition.TopicPartition] = nil
	}

	for i, record := range group.History.Records {
		for k, member := range record.Members {
			for _, partition := range member.Partitions {
				if earlier, isListed := holdings[partition]; isListed {
					holdings[partition] = append(earlier, holding{record: i, member: &record.Members[k]})
				}
			}
		}
	}

	return holdings
}

// indexEvidence makes all of the index but byOwner. assigned are the partitions with their owners filled in.
func (t *Timeline) indexEvidence(assigned []diagnose.PartitionProgress) index {
	group := t.group
	built := index{
		places:      make(map[diagnose.TopicPartition]int, len(assigned)),
		topics:      map[string]topicUse{},
		hasOffset:   map[string]bool{},
		commitsTo:   groupCommitsByPartition(group.History.Commits),
		holdings:    listHoldings(group),
		commitTimes: map[string][]time.Time{},
		firstRecord: map[string]int{},
	}

	for _, topic := range group.Progress.Topics {
		built.topics[topic.Topic] = topicUse{TopicProgress: topic}
	}

	for i := range assigned {
		partition := group.Progress.Partitions[i]
		built.places[partition.TopicPartition] = i

		topic := built.findTopic(partition.Topic)
		topic.hasOwner = topic.hasOwner || partition.Owner != ""
		if partition.Committed >= 0 {
			topic.hasOffset = true
			built.hasOffset[partition.Owner] = true
		}

		built.topics[partition.Topic] = topic
	}

	for _, commit := range group.History.Commits {
		owner, isKnown := t.owners[commit.TopicPartition]
		place, isListed := built.places[commit.TopicPartition]
		if isListed {
			owner = assigned[place].Owner
		}

		if isListed || isKnown {
			built.commitTimes[owner] = append(built.commitTimes[owner], commit.At)
		}
	}

	for i, record := range slices.Backward(group.History.Records) {
		for _, member := range record.Members {
			built.firstRecord[member.ID] = i
		}
	}

	return built
}

// groupCommitsByPartition counts first, because growing the lists would take twice their size.
func groupCommitsByPartition(commits []diagnose.Commit) map[diagnose.TopicPartition][]diagnose.Commit {
	counts := map[diagnose.TopicPartition]int{}
	for _, commit := range commits {
		counts[commit.TopicPartition]++
	}

	grouped := make(map[diagnose.TopicPartition][]diagnose.Commit, len(counts))
	for partition, count := range counts {
		grouped[partition] = make([]diagnose.Commit, 0, count)
	}

	for _, commit := range commits {
		grouped[commit.TopicPartition] = append(grouped[commit.TopicPartition], commit)
	}

	return grouped
}

func indexByOwner(partitions []Partition) map[string][]*Partition {
	byOwner := map[string][]*Partition{}
	for i, partition := range partitions {
		byOwner[partition.Owner] = append(byOwner[partition.Owner], &partitions[i])
	}

	for _, owned := range byOwner {
		slices.SortStableFunc(owned, func(a, b *Partition) int { return b.Still.Compare(a.Still) })
	}

	return byOwner
}

func (x *index) findTopic(name string) topicUse {
	topic, found := x.topics[name]
	if !found {
		topic.Subscribers = -1
	}

	return topic
}

// splitCommitTimes returns the times of the commits to a member's partitions before a moment, and from then on.
func (x *index) splitCommitTimes(owner string, at time.Time) (before, since []time.Time) {
	times := x.commitTimes[owner]
	i, _ := slices.BinarySearchFunc(times, at, time.Time.Compare)

	return times[:i], times[i:]
}

// FindFirstListed returns when the records first list the owner of a partition, zero if they never do. One that the
// oldest record lists may have joined earlier.
func (t *Timeline) FindFirstListed(owner string) (at time.Time, isExact bool) {
	first, found := t.index.firstRecord[owner]
	if !found {
		return time.Time{}, false
	}

	return t.group.History.Records[first].At, first > 0
}

// listOwnersMoves returns the partitions whose offset this one's owner has moved more than some time after this one
// came to rest, the last move first.
func (p Partition) listOwnersMoves(after time.Duration) []*Partition {
	if p.Owner == "" || p.RestingSince.IsZero() {
		return nil
	}

	owned := p.timeline.index.byOwner[p.Owner]
	moved := sort.Search(len(owned), func(i int) bool { return owned[i].Still.Sub(p.RestingSince) <= after })

	return owned[:moved]
}

// FindAssignment returns when a listed partition got its owner, zero if that is unknown.
func (t *Timeline) FindAssignment(partition diagnose.TopicPartition, owner string) (assigned time.Time) {
	group := t.group
	records := group.History.Records

	// With KIP-848, consumers keep their partitions through a rebalance and read on.
	if group.Protocol == "consumer" && len(records) > 0 {
		assignees := make([]string, len(records))
		for _, held := range slices.Backward(t.index.holdings[partition]) {
			assignees[held.record] = held.member.ID
		}

		for i, record := range slices.Backward(records) {
			if assignees[i] != owner {
				break
			}
			assigned = record.At
		}
		return assigned
	}

	// Each rebalance of a classic group hands out all partitions again, so the last change counts. A single snapshot
	// shows none, as it says nothing of the time before it.
	if len(group.Snapshots) > 1 {
		state, _ := diagnose.LatestState(group)
		assigned = state.At
	}

	for _, record := range records {
		if record.At.After(assigned) {
			assigned = record.At
		}
	}

	return assigned
}
