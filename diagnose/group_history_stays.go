package diagnose

import (
	"slices"
	"time"
)

// Stay is the time that one member id spent in a group. Only a member that a record lists has its timeouts.
type Stay struct {
	RecordMember
	// First and Last are when a record or a snapshot first and last listed it.
	First, Last time.Time
	IsPresent   bool
}

// ListStays returns one stay for each member id that the group has had, the oldest first.
func ListStays(group *Group) []Stay {
	var stays []Stay
	indexOf := map[string]int{}

	note := func(member RecordMember, at time.Time) {
		i, isKnown := indexOf[member.ID]
		switch {
		case !isKnown:
			indexOf[member.ID] = len(stays)
			stays = append(stays, Stay{RecordMember: member, First: at, Last: at})
		case at.Before(stays[i].First):
			stays[i].First = at
		case at.After(stays[i].Last):
			stays[i].Last = at
		}
	}

	for _, record := range group.History.Records {
		for _, member := range record.Members {
			note(member, record.At)
		}
	}

	for _, snapshot := range group.Snapshots {
		for _, member := range snapshot.Members {
			note(RecordMember{ID: member.ID, ClientID: member.ClientID, Host: member.Host}, snapshot.At)
		}
	}

	state, _ := LatestState(group)
	for _, member := range state.Members {
		stays[indexOf[member.ID]].IsPresent = true
	}

	slices.SortStableFunc(stays, func(a, b Stay) int { return a.First.Compare(b.First) })
	return stays
}

// FindCreation returns when a group had its first generation, if its records reach back that far.
func FindCreation(group *Group) (_ time.Time, isKnown bool) {
	records := group.History.Records
	if len(records) == 0 || records[0].Generation != 1 {
		return time.Time{}, false
	}

	return records[0].At, true
}
