package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Membership is a group's membership history. The zero value is that of a group of which nothing was read.
type Membership struct {
	// Listings are those of all records and snapshots, in the order of time. A group that no broker lists any more
	// ends with one that is Dead.
	Listings []Listing

	// records and snapshots are the listings of each source, in the order of the evidence.
	records, snapshots []Listing
}

// readMembership merges a group's records and snapshots.
func readMembership(group *diagnose.Group) Membership {
	var m Membership

	if group.History.Usable() {
		m.records = listRecords(group.History.Records)
		for i := range m.records {
			m.records[i].setSource(group, "history.records", i, group.History.Reading)
		}
	}

	m.snapshots = make([]Listing, len(group.Snapshots))
	for i, snapshot := range group.Snapshots {
		m.snapshots[i] = ListSnapshot(snapshot)
		m.snapshots[i].setSource(group, "snapshots", i, group.Reading)
	}

	var unlisted []Listing
	if diagnose.IsUnlisted(group) {
		state, _ := diagnose.LatestState(group)
		dead := ListSnapshot(state)
		dead.Path = diagnose.PathOfGroup(group.ID, "status")
		dead.Reading = group.Reading
		unlisted = append(unlisted, dead)
	}

	m.Listings = mergeListings(m.records, m.snapshots, unlisted)
	return m
}

// mergeListings returns the listings of all sources in the order of time.
func mergeListings(sources ...[]Listing) []Listing {
	// A listing is large, so the sort moves pointers.
	var order []*Listing
	for _, source := range sources {
		for i := range source {
			order = append(order, &source[i])
		}
	}

	slices.SortStableFunc(order, func(a, b *Listing) int { return a.From.Compare(b.From) })

	merged := make([]Listing, len(order))
	for i, listing := range order {
		merged[i] = *listing
	}

	return merged
}

// OnlyRecorded returns the history with only the records among its listings.
func (m Membership) OnlyRecorded() Membership {
	m.Listings = mergeListings(m.records)
	return m
}

// outline returns the listings that tell when the group had which members at work. Those are the records, and
// snapshots only for the time before them and for the present. A snapshot between two records adds nothing to that.
func (m Membership) outline() []Listing {
	if len(m.records) == 0 {
		return m.Listings
	}

	// The newest snapshot isn't of the time before the records, even if it began then: it still holds.
	outline := make([]Listing, 0, len(m.records)+2)
	for _, snapshot := range m.snapshots[:max(0, len(m.snapshots)-1)] {
		if snapshot.At().Before(m.records[0].At()) {
			outline = append(outline, snapshot)
		}
	}

	outline = append(outline, m.records...)

	present := m.Listings[len(m.Listings)-1]
	if present.Record < 0 && present.At().After(outline[len(outline)-1].At()) {
		outline = append(outline, present)
	}

	return outline
}

// Departure is a member id that one listing has and the next lacks.
type Departure struct {
	// Member is as the last listing has it.
	Member *diagnose.RecordMember
	// Last is the index of the last listing that has it.
	Last int
	// Relisted is the index of the next listing that has the id again, -1 without one.
	Relisted int
}

// ListDepartures returns who left, in the order of the listings and then of the member ids.
func (m Membership) ListDepartures() []Departure {
	var departures []Departure
	away := map[string]int{} // indexes into departures, by member id

	for i := 1; i < len(m.Listings); i++ {
		step := Step{Before: m.Listings[i-1], After: m.Listings[i]}

		for member := range step.walkGone() {
			away[member.ID] = len(departures)
			departures = append(departures, Departure{Member: member, Last: i - 1, Relisted: -1})
		}

		for _, id := range step.After.IDs {
			if departure, wasAway := away[id]; wasAway && !step.Before.Has(id) {
				departures[departure].Relisted = i
			}
		}
	}

	return departures
}

// ListNewMembers returns, for each listing, the member ids that no earlier one has.
func (m Membership) ListNewMembers() [][]string {
	known := map[string]bool{}
	newMembers := make([][]string, len(m.Listings))

	for i, listing := range m.Listings {
		for _, id := range listing.IDs {
			if !known[id] {
				known[id] = true
				newMembers[i] = append(newMembers[i], id)
			}
		}
	}

	return newMembers
}

// FindJoin returns the end of the join phase in which a member joined. It is zero if no record lists the member, and
// if the oldest does, since it may have joined earlier.
func (m Membership) FindJoin(id string) time.Time {
	first := m.findFirstRecord(id)
	if first <= 0 {
		return time.Time{}
	}
	return m.records[first].From
}

// findFirstRecord returns the index of the oldest record that lists a member, -1 without one.
func (m Membership) findFirstRecord(id string) int {
	for i := range m.records {
		if m.records[i].Has(id) {
			return i
		}
	}
	return -1
}

// WasScaledIn reports whether the records show that the member that went last had joined after all that are left.
// A deploy leaves newer ones behind.
func (m Membership) WasScaledIn() bool {
	departures := m.OnlyRecorded().ListDepartures()
	if len(departures) == 0 {
		return false
	}

	goneJoined := m.findFirstRecord(departures[len(departures)-1].Member.ID)
	isNoOlder := func(id string) bool { return m.findFirstRecord(id) >= goneJoined }

	remaining := m.records[len(m.records)-1].IDs
	return len(remaining) > 0 && !slices.ContainsFunc(remaining, isNoOlder)
}

// settlesWithin is how long the pods of one deployment take to start, so that the last of them is no addition.
const settlesWithin = 2 * time.Minute

// HasLostAddedMember reports whether the member that went last had been added to a settled group, which is now as
// large as it was before.
func (m Membership) HasLostAddedMember() bool {
	if !m.WasScaledIn() {
		return false
	}

	departures := m.OnlyRecorded().ListDepartures()
	joined := m.findFirstRecord(departures[len(departures)-1].Member.ID)
	before := m.records[joined-1]
	now := m.records[len(m.records)-1]

	wasSettled := m.records[joined].From.Sub(before.Until) >= settlesWithin
	return wasSettled && len(now.IDs) >= len(before.IDs)
}

// FindSettledSnapshot returns the newest snapshot that ended by a moment, and shows the group Empty, or Stable with
// members.
func (m Membership) FindSettledSnapshot(by time.Time) (_ Listing, found bool) {
	for _, snapshot := range slices.Backward(m.snapshots) {
		isAtWork := snapshot.State == diagnose.GroupStable && len(snapshot.IDs) > 0
		if !snapshot.Until.After(by) && (isAtWork || snapshot.State == diagnose.GroupEmpty) {
			return snapshot, true
		}
	}
	return Listing{}, false
}
