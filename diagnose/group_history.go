package diagnose

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"
)

// This file looks things up in a group's raw history: its snapshots, the records and commits of
// __consumer_offsets, and the samples of its lag. It measures nothing; package timeline does that.

// IsUnlisted reports whether the group was there, and no broker lists it now.
func IsUnlisted(group *Group) bool {
	snapshot, described := LastSnapshot(group)
	wasSeenEarlier := described && snapshot.At.Before(group.AsOf) && snapshot.Until.Before(group.AsOf)

	return group.Status == StatusEmpty && wasSeenEarlier
}

// LatestState returns the group as it is now. One that is no longer listed is Dead, and has no members.
func LatestState(group *Group) (_ GroupSnapshot, described bool) {
	if IsUnlisted(group) {
		return GroupSnapshot{At: group.AsOf, Until: group.AsOf, State: string(GroupDead)}, true
	}
	return LastSnapshot(group)
}

// FindRecordedState returns the group as its newest record has it, as a snapshot of a moment, and its protocol. No
// record shows a rebalance that is under way, so a group with members counts as Stable.
func FindRecordedState(group *Group, at time.Time) (state GroupSnapshot, protocol string, known bool) {
	record, found := LastRecord(group)
	if !found || record.Tombstone || !group.History.Usable() {
		return state, "", false
	}

	state = GroupSnapshot{At: at, State: string(GroupEmpty), Assignor: record.Assignor, Epoch: -1}
	for _, member := range record.Members {
		state.State = string(GroupStable)
		state.Members = append(state.Members, Member{
			ID:         member.ID,
			InstanceID: member.InstanceID,
			ClientID:   member.ClientID,
			Host:       member.Host,
			Epoch:      cmp.Or(member.Epoch, -1),
			Partitions: member.Partitions,
		})
	}

	if record.Protocol == "" {
		return state, "classic", true
	}

	// Each member of a KIP-848 group has its own records, and compaction removes those of one that has left since.
	state.Epoch = record.Generation
	return state, record.Protocol, group.History.Baseline
}

// LastSnapshot returns the group as it was last described.
func LastSnapshot(group *Group) (_ GroupSnapshot, found bool) {
	return last(group.Snapshots)
}

// LastRecord returns the group's newest membership record.
func LastRecord(group *Group) (_ GroupRecord, found bool) {
	return last(group.History.Records)
}

// FirstRecord returns the oldest membership record that was read.
func FirstRecord(group *Group) (_ GroupRecord, found bool) {
	if len(group.History.Records) == 0 {
		return GroupRecord{}, false
	}
	return group.History.Records[0], true
}

func last[T any](all []T) (x T, found bool) {
	if len(all) == 0 {
		return x, false
	}
	return all[len(all)-1], true
}

// StatePath is where a citation finds the last snapshot.
func StatePath(group *Group) string {
	return PathOfGroup(group.ID, fmt.Sprintf("snapshots[%d]", len(group.Snapshots)-1))
}

// Generations yields the membership that each rebalance left, oldest first.
func Generations(group *Group) iter.Seq[GroupRecord] {
	return slices.Values(group.History.Records)
}

// HasRebalanced reports whether the records show more than one membership.
func HasRebalanced(group *Group) bool { return len(group.History.Records) > 1 }

// HasUsedAssignor reports whether any snapshot or record names an assignor.
func HasUsedAssignor(group *Group, name string) bool {
	inSnapshot := func(snapshot GroupSnapshot) bool { return snapshot.Assignor == name }
	inRecord := func(record GroupRecord) bool { return record.Assignor == name }

	return slices.ContainsFunc(group.Snapshots, inSnapshot) || slices.ContainsFunc(group.History.Records, inRecord)
}

// LastAssignor returns the assignor of the newest snapshot that names one, or else that of the newest record.
func LastAssignor(group *Group) string {
	for _, snapshot := range slices.Backward(group.Snapshots) {
		if snapshot.Assignor != "" {
			return snapshot.Assignor
		}
	}

	if record, found := LastRecord(group); found && group.History.Usable() {
		return record.Assignor
	}

	return ""
}

// ListGenerations returns the last record with members of each generation in a window, and the one before the
// window. A KIP-848 group writes several records an epoch.
func ListGenerations(group *Group, from, to time.Time) (generations []GroupRecord) {
	if !group.History.Usable() {
		return nil
	}

	for _, record := range group.History.Records {
		if len(record.Members) == 0 || record.At.After(to) {
			continue
		}

		n := len(generations)
		isSameGeneration := n > 0 && generations[n-1].Generation == record.Generation
		isLaterBaseline := n == 1 && record.At.Before(from)

		if isSameGeneration || isLaterBaseline {
			generations = generations[:n-1]
		}

		generations = append(generations, record)
	}

	return generations
}

// ListTopics returns the topics that members held in a snapshot, or that the group committed to. It may repeat them.
func ListTopics(group *Group) (topics []string) {
	for _, snapshot := range group.Snapshots {
		for _, member := range snapshot.Members {
			for _, partition := range member.Partitions {
				topics = append(topics, partition.Topic)
			}
		}
	}

	for _, commit := range group.History.Commits {
		topics = append(topics, commit.Topic)
	}

	return topics
}
