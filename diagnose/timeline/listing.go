package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Listing is a group's list of members, as one record of __consumer_offsets or one snapshot shows it.
type Listing struct {
	// From and Until bound the time for which it is known to hold. For a record they are the end of the join phase,
	// and the moment at which the record was written.
	From, Until time.Time
	// IDs and Members are both in the order of the member ids. Only records give a member's timeouts.
	IDs     []string
	Members []diagnose.RecordMember

	// Record is the index into the evidence's records, -1 for a snapshot.
	Record int
	// Generation is a record's generation or group epoch.
	Generation int32
	// Leader is the member id of a classic record's leader.
	Leader string
	// Tombstone says that the record deletes the group, KIP848 that it was written for a KIP-848 group.
	Tombstone, KIP848 bool

	// State and Epoch are a snapshot's. The epoch is -1 for a classic group.
	State diagnose.GroupState
	Epoch int32

	// Path and Reading are what a citation of it needs.
	Path    string
	Reading diagnose.Reading
}

// listRecords returns the listing of each record, without a path or a reading.
func listRecords(records []diagnose.GroupRecord) []Listing {
	listings := make([]Listing, len(records))
	for i, record := range records {
		listing := Listing{
			From:       record.At,
			Until:      record.At,
			Record:     i,
			Generation: record.Generation,
			Leader:     record.Leader,
			Tombstone:  record.Tombstone,
			KIP848:     record.Protocol == "consumer",
		}

		listing.setMembers(record.Members)

		// A static member that is replaced keeps the generation, and with it the old state time.
		beginsGeneration := i == 0 || records[i-1].Generation != record.Generation
		if beginsGeneration && !record.StateAt.IsZero() {
			listing.From = record.StateAt
		}

		listings[i] = listing
	}

	return listings
}

// ListSnapshot returns the listing of a snapshot, without a path or a reading.
func ListSnapshot(snapshot diagnose.GroupSnapshot) Listing {
	members := make([]diagnose.RecordMember, len(snapshot.Members))
	for i, m := range snapshot.Members {
		members[i] = diagnose.RecordMember{
			ID:         m.ID,
			InstanceID: m.InstanceID,
			ClientID:   m.ClientID,
			Host:       m.Host,
			Partitions: m.Partitions,
		}
	}

	listing := Listing{
		From:   snapshot.At,
		Until:  Later(snapshot.At, snapshot.Until),
		Record: -1,
		State:  diagnose.GroupStateOf(snapshot),
		Epoch:  snapshot.Epoch,
	}

	listing.setMembers(members)

	return listing
}

// setMembers shares the members with the evidence, unless it has to sort them.
func (l *Listing) setMembers(members []diagnose.RecordMember) {
	byID := func(a, b diagnose.RecordMember) int { return cmp.Compare(a.ID, b.ID) }
	if !slices.IsSortedFunc(members, byID) {
		members = slices.SortedFunc(slices.Values(members), byID)
	}

	l.Members = members
	l.IDs = make([]string, len(members))
	for i := range members {
		l.IDs[i] = members[i].ID
	}
}

func (l *Listing) setSource(group *diagnose.Group, field string, index int, reading diagnose.Reading) {
	l.Path = diagnose.PathOfGroup(group.ID, fmt.Sprintf("%s[%d]", field, index))
	l.Reading = reading
}

// At is when the record was written, or when the group was first described like this.
func (l Listing) At() time.Time {
	if l.Record >= 0 {
		return l.Until
	}
	return l.From
}

// IsSettled reports whether the group wasn't rebalancing. A record counts, since it is written when the members
// that it lists are decided.
func (l Listing) IsSettled() bool { return l.Record >= 0 || !l.State.IsRebalancing() }

// Has reports whether it lists a member id.
func (l Listing) Has(id string) bool {
	_, found := slices.BinarySearch(l.IDs, id)
	return found
}

// Find returns a member by its id.
func (l Listing) Find(id string) (_ diagnose.RecordMember, found bool) {
	i, found := slices.BinarySearch(l.IDs, id)
	if !found {
		return diagnose.RecordMember{}, false
	}
	return l.Members[i], true
}

// Member returns a member by its id, and zero if it isn't listed.
func (l Listing) Member(id string) diagnose.RecordMember {
	member, _ := l.Find(id)
	return member
}
