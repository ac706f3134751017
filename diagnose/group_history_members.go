package diagnose

import (
	"fmt"
	"iter"
	"slices"
	"time"
)

// This file looks up a group's members, leaders and assignments.

// AllMembers yields past and present members, as often as they were listed: first by records, then by snapshots.
func AllMembers(group *Group) iter.Seq[RecordMember] {
	return func(yield func(RecordMember) bool) {
		for _, record := range group.History.Records {
			for _, member := range record.Members {
				if !yield(member) {
					return
				}
			}
		}

		for _, snapshot := range group.Snapshots {
			for _, member := range snapshot.Members {
				asRecorded := RecordMember{
					ID:         member.ID,
					InstanceID: member.InstanceID,
					ClientID:   member.ClientID,
					Host:       member.Host,
					Partitions: member.Partitions,
				}

				if !yield(asRecorded) {
					return
				}
			}
		}
	}
}

// LastDescribedMembers returns the members of the newest snapshot that has any.
func LastDescribedMembers(group *Group) []Member {
	for _, snapshot := range slices.Backward(group.Snapshots) {
		if len(snapshot.Members) > 0 {
			return snapshot.Members
		}
	}
	return nil
}

// LastRecordedMembers returns the members of the newest record that has any. Only records have their timeouts.
func LastRecordedMembers(group *Group) []RecordMember {
	for _, record := range slices.Backward(group.History.Records) {
		if len(record.Members) > 0 {
			return record.Members
		}
	}
	return nil
}

// FindMember returns a member as the newest record has it.
func FindMember(group *Group, id string) (_ RecordMember, found bool) {
	record, _ := LastRecord(group)
	for _, member := range record.Members {
		if member.ID == id {
			return member, true
		}
	}
	return RecordMember{}, false
}

// HadMembersAfter reports whether a record from after a moment lists a member.
func HadMembersAfter(group *Group, at time.Time) bool {
	return slices.ContainsFunc(group.History.Records, func(record GroupRecord) bool {
		return record.At.After(at) && len(record.Members) > 0
	})
}

// MayBeLateCommit reports whether a commit to the empty group may be that of an evicted aiokafka consumer, and not an
// operator's reset. Such a consumer commits its finished batch without a member id, which Kafka accepts as it does a
// reset, and rejoins at once.
func MayBeLateCommit(records []GroupRecord, commit time.Time) bool {
	const rejoinsWithin = 4 * time.Second // group.initial.rebalance.delay.ms, and a second

	var before []RecordMember

	for _, record := range records {
		switch {
		case len(record.Members) == 0:
		case !record.At.After(commit):
			before = record.Members
		default:
			hasRejoined := func(member RecordMember) bool { return mayBeAiokafka(member) && hasClient(before, member) }

			return record.At.Sub(commit) <= rejoinsWithin && slices.ContainsFunc(record.Members, hasRejoined)
		}
	}

	return false
}

// MayHaveCommittedLate is [MayBeLateCommit] for the records of a group's evidence.
func MayHaveCommittedLate(group *Group, commit time.Time) bool {
	return MayBeLateCommit(group.History.Records, commit)
}

// mayBeAiokafka goes by the client id, or else by the subscription, which aiokafka writes in version 0. It doesn't speak
// KIP-848, whose members have no session timeout of their own.
func mayBeAiokafka(member RecordMember) bool {
	if library := ClientIDLibrary(member.ClientID, ""); library != "" {
		return library == LibraryAiokafka
	}

	return member.SessionTimeoutMS > 0 && member.Subscription.Version == 0
}

func hasClient(members []RecordMember, wanted RecordMember) bool {
	return slices.ContainsFunc(members, func(member RecordMember) bool {
		return member.ClientID == wanted.ClientID && member.Host == wanted.Host
	})
}

// HasLed reports whether any record names a member as the group's leader.
func HasLed(group *Group, id string) bool {
	return slices.ContainsFunc(group.History.Records, func(record GroupRecord) bool { return record.Leader == id })
}

// FindLossOfPartitions returns the rebalance since which no member has had a partition, if it left members, and the
// path that cites it.
func FindLossOfPartitions(group *Group) (at time.Time, path string, found bool) {
	records := group.History.Records
	hasPartitions := func(member RecordMember) bool { return len(member.Partitions) > 0 }

	// The loss is the record after the last one with an assignment.
	loss := len(records)
	for loss > 0 && !slices.ContainsFunc(records[loss-1].Members, hasPartitions) {
		loss--
	}

	neverHadPartitions := loss == 0
	stillHasPartitions := loss == len(records)
	if neverHadPartitions || stillHasPartitions || len(records[loss].Members) == 0 {
		return time.Time{}, "", false
	}

	path = PathOfGroup(group.ID, fmt.Sprintf("history.records[%d]", loss))
	return records[loss].At, path, true
}
