package diagnose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// maxPlainMembers is the sum of members over a group's records up to which each record is written in full.
	maxPlainMembers = 20_000
	// maxUnpackedMembers bounds what one file unpacks to, far above what a collector keeps.
	maxUnpackedMembers = 4_000_000
)

// MemberChanges says how a record's members differ from those of the record before. An index counts the members of
// that record in the order of their ids.
type MemberChanges struct {
	Removed []int          `json:"removed,omitempty"`
	Updated []MemberUpdate `json:"updated,omitempty"`
	Added   []RecordMember `json:"added,omitempty"`
}

// MemberUpdate gives a member a new epoch or assignment.
type MemberUpdate struct {
	Index   int       `json:"index"`
	Epoch   int32     `json:"epoch,omitempty"`
	StateAt time.Time `json:"state_at,omitzero"`
	// Assigned is empty if its partitions are the same.
	Assigned []TopicAssignment `json:"assigned,omitempty"`
}

// TopicAssignment is what a member holds of one topic.
type TopicAssignment struct {
	Topic      string  `json:"topic"`
	Partitions []int32 `json:"partitions"`
}

// Packed returns the evidence for storing as JSON: the records of a big group have Changes in place of Members.
// [Encode] does this itself, and [Decode] undoes it. Rules can't read packed evidence.
func (e Evidence) Packed() Evidence {
	e.Groups = mapped(e.Groups, func(g Group) Group {
		listed := 0
		for _, record := range g.History.Records {
			listed += len(record.Members)
		}

		if listed > maxPlainMembers {
			g.History.Records = packRecords(g.History.Records)
		}

		return g
	})

	return e
}

func packRecords(records []GroupRecord) []GroupRecord {
	packed := slices.Clone(records)
	for i := 1; i < len(records); i++ {
		if records[i].Changes == nil {
			packed[i].Members = nil
			packed[i].Changes = findMemberChanges(sortedMembers(records[i-1].Members), records[i].Members)
		}
	}

	return packed
}

func findMemberChanges(before, after []RecordMember) *MemberChanges {
	changes := &MemberChanges{}
	stays := make([]bool, len(before))

	for _, member := range after {
		i, found := slices.BinarySearchFunc(before, member, compareMembers)
		if !found || stays[i] || !canUpdate(before[i], member) {
			changes.Added = append(changes.Added, member)
			continue
		}

		stays[i] = true
		update := MemberUpdate{Index: i, Epoch: member.Epoch, StateAt: member.StateAt}
		if !slices.Equal(before[i].Partitions, member.Partitions) {
			update.Assigned = groupByTopic(member.Partitions)
		}

		if update.Assigned != nil || update.Epoch != before[i].Epoch || !update.StateAt.Equal(before[i].StateAt) {
			changes.Updated = append(changes.Updated, update)
		}
	}

	for i := range before {
		if !stays[i] {
			changes.Removed = append(changes.Removed, i)
		}
	}

	return changes
}

// canUpdate reports whether a [MemberUpdate] can say all that differs between two entries of a member.
func canUpdate(was, is RecordMember) bool {
	sameClient := was.InstanceID == is.InstanceID && was.ClientID == is.ClientID && was.Host == is.Host
	sameTimeouts := was.RebalanceTimeoutMS == is.RebalanceTimeoutMS && was.SessionTimeoutMS == is.SessionTimeoutMS
	sameState := was.Subscription == is.Subscription && was.State == is.State && slices.Equal(was.Revoking, is.Revoking)
	lostAllPartitions := len(was.Partitions) > 0 && len(is.Partitions) == 0

	return sameClient && sameTimeouts && sameState && !lostAllPartitions
}

func groupByTopic(partitions []TopicPartition) (topics []TopicAssignment) {
	for i, partition := range partitions {
		if i == 0 || partitions[i-1].Topic != partition.Topic {
			topics = append(topics, TopicAssignment{Topic: partition.Topic})
		}

		last := &topics[len(topics)-1]
		last.Partitions = append(last.Partitions, partition.Partition)
	}

	return topics
}

// unpackRecords gives each packed record its members back, in place.
func unpackRecords(groups []Group) error {
	unpacked := 0

	for _, group := range groups {
		var before []RecordMember

		for i := range group.History.Records {
			record := &group.History.Records[i]
			if record.Changes != nil {
				members, err := record.Changes.applyTo(before)
				if err != nil {
					return fmt.Errorf("evidence, group %q, field history.records[%d].changes: %w", group.ID, i, err)
				}

				record.Members = members
				record.Changes = nil
				unpacked += len(members)
			}

			if unpacked > maxUnpackedMembers {
				return fmt.Errorf("evidence, group %q: the records list more than %d members in all", group.ID, maxUnpackedMembers)
			}

			before = record.Members
		}
	}

	return nil
}

var errNoSuchMember = errors.New("an index names no member of the record before; record the evidence again")

func (c *MemberChanges) applyTo(before []RecordMember) ([]RecordMember, error) {
	members := slices.Concat(sortedMembers(before), c.Added)

	for _, update := range c.Updated {
		if update.Index < 0 || update.Index >= len(before) {
			return nil, errNoSuchMember
		}
		update.applyTo(&members[update.Index])
	}

	removed := make([]bool, len(members))
	for _, index := range c.Removed {
		if index < 0 || index >= len(before) {
			return nil, errNoSuchMember
		}
		removed[index] = true
	}

	kept := members[:0]
	for i := range members {
		if !removed[i] {
			kept = append(kept, members[i])
		}
	}

	slices.SortStableFunc(kept, compareMembers)
	return kept, nil
}

func (u MemberUpdate) applyTo(member *RecordMember) {
	member.Epoch = u.Epoch
	member.StateAt = u.StateAt

	if len(u.Assigned) > 0 {
		member.Partitions = nil
	}

	for _, topic := range u.Assigned {
		for _, number := range topic.Partitions {
			member.Partitions = append(member.Partitions, TopicPartition{Topic: topic.Topic, Partition: number})
		}
	}
}

func compareMembers(a, b RecordMember) int { return cmp.Compare(a.ID, b.ID) }

// sortedMembers copies the members only if something is out of order, since a big group has many.
func sortedMembers(members []RecordMember) []RecordMember {
	members = Ordered(members, compareMembers)

	isUnsorted := func(m RecordMember) bool {
		return !slices.IsSortedFunc(m.Partitions, comparePartitions) || !slices.IsSortedFunc(m.Revoking, comparePartitions)
	}
	if !slices.ContainsFunc(members, isUnsorted) {
		return members
	}

	return mapped(members, func(m RecordMember) RecordMember {
		m.Partitions = Ordered(m.Partitions, comparePartitions)
		m.Revoking = Ordered(m.Revoking, comparePartitions)
		return m
	})
}
