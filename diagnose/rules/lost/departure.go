package lost

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// slack covers clocks, and the time that a request takes.
	slack = time.Second
	// heartbeat is the longest usual time between two heartbeats.
	heartbeat = 5 * time.Second
	// WatchInterval is the default time between two of the watcher's lists of all groups.
	WatchInterval = 10 * time.Second
	// sameMoment is how far apart the watcher and the records may date one event.
	sameMoment = WatchInterval + 2*slack
	// maxEarlier is how many losses from before the window are kept, unless the group has more members.
	maxEarlier = 50
)

// Departure is one member that went from its group, for whatever reason.
type Departure struct {
	// Member has the partitions that it held last, and its timeouts if any record listed it.
	Member diagnose.RecordMember
	// Out holds the moment at which the coordinator took it out.
	Out timeline.Span
	// Joined holds the moment at which it came. It is zero if the oldest listing has the member.
	Joined timeline.Span
	// Back is its client's return after the drop, and Successor a new member of that client from before the drop.
	Back, Successor Arrival
	// Together counts the members that went at that moment, and Survivors those that stayed, or -1.
	Together, Survivors int

	// first and last are the indexes of the listings between which it was a member. Without any, last is -1, and seenBy
	// cites what else shows the departure. That is zero if only a log does.
	first, last int
	seenBy      diagnose.Citation
	// record is the index of the first listing without it that is a record, and recordBefore that of the one before.
	// Both are 0 without such a pair.
	record, recordBefore int
	// isTakeover says that a static member's id passed to a new member without a rebalance.
	isTakeover bool
}

func (d Departure) isListed() bool      { return d.last >= 0 }
func (d Departure) isFromLogOnly() bool { return !d.isListed() && d.seenBy.Path == "" }

// IsRecorded reports whether __consumer_offsets shows the drop.
func (d Departure) IsRecorded() bool { return d.record > 0 }

// stay returns the listings that have the member.
func (g *Group) stay(d Departure) []timeline.Listing { return g.Listings[d.first : d.last+1] }

// listDepartures finds who went, and sorts them into the group's lists.
func (g *Group) listDepartures() {
	for _, gone := range g.Membership.ListDepartures() {
		if !g.isRelisted(gone) {
			g.all = append(g.all, &Loss{group: g, Features: Features{Departure: g.newDeparture(gone)}})
		}
	}

	g.findReturns()
	g.addWatchersLosses()
	g.addClientsLosses()
	g.addUnsyncedLosses()

	g.all = g.all.keep(func(l *Loss) bool {
		return !l.Out.From.After(g.now()) && !(l.isTakeover && l.isEarlier())
	}).OldestFirst()

	earlier := len(g.all.keep((*Loss).isEarlier))
	g.all = g.all[max(0, earlier-max(maxEarlier, len(g.Present().IDs))):]

	g.countFencedTogether()
	g.linkConsumers()
	g.forget(nil)
}

func (l *Loss) isEarlier() bool { return !l.isFromLogOnly() && l.Out.To.Before(l.group.cluster.From()) }

// forget takes some departures out of the group's lists.
func (g *Group) forget(holds func(*Loss) bool) {
	if holds != nil {
		g.all = slices.DeleteFunc(g.all, holds)
	}

	g.Losses = g.all.keep(func(l *Loss) bool { return !l.isTakeover && !l.isEarlier() && !l.isPending })
	g.Takeovers = g.all.keep(func(l *Loss) bool { return l.isTakeover })
	g.Pending = g.all.keep(func(l *Loss) bool { return l.isPending })
}

// isRelisted reports whether a member only seemed to have gone. A classic member never gets its id back, unless the
// coordinator reloads the group. A snapshot and a record may also overlap in time.
func (g *Group) isRelisted(gone timeline.Departure) bool {
	if gone.Relisted < 0 {
		return false
	}

	without, again := g.Listings[gone.Last+1], g.Listings[gone.Relisted]
	isAtOnce := again.From.Sub(without.From) <= 2*slack

	if g.IsClassic() && !isAtOnce {
		if g.Relisted == nil {
			g.Relisted = map[string]time.Time{}
		}
		g.Relisted[gone.Member.ID] = again.From
	}

	return g.IsClassic() || (isAtOnce && !(isRecord(without) && isRecord(again)))
}

func isRecord(listing timeline.Listing) bool { return listing.Record >= 0 }

func (g *Group) newDeparture(gone timeline.Departure) Departure {
	d := Departure{Member: *gone.Member, first: gone.Last, last: gone.Last}
	for d.first > 0 && g.Listings[d.first-1].Has(d.Member.ID) {
		d.first--
	}
	if d.first > 0 {
		d.Joined = g.dateChange(d.first)
	}

	before, after := g.Listings[d.last], g.Listings[d.last+1]
	hasRebalanced := isRecord(before) && isRecord(after) && before.Generation != after.Generation
	d.isTakeover = d.Member.InstanceID != "" && !hasRebalanced && timeline.Step{Before: before, After: after}.Replaces(d.Member)

	counted := g.compare(d.last, d.last+1)
	d.Together, d.Survivors = counted.gone, counted.stayed
	d.recordBefore, d.record = g.findRecordsAround(d)
	d.Member = g.CompleteMember(d.Member, g.stay(d))
	d.Out = g.dateDrop(d)

	if gone.Relisted >= 0 {
		d.Back = Arrival{Member: d.Member, At: g.Listings[gone.Relisted].From, listing: gone.Relisted}
	}

	return d
}

// dateChange bounds when a listing came to hold. The watcher doesn't describe an empty group again until its state has
// changed, which it notices at its next list of all groups.
func (g *Group) dateChange(index int) timeline.Span {
	before, after := g.Listings[index-1], g.Listings[index]

	change := timeline.Span{From: before.Until, To: after.From}
	if before.State == diagnose.GroupEmpty && !isRecord(after) && g.cluster.WatchedSince(before.Until) {
		change.From = timeline.Later(change.From, after.From.Add(-sameMoment))
	}

	return change
}

// findRecordsAround returns the indexes of the last record before a departure and of the first after it.
func (g *Group) findRecordsAround(d Departure) (before, after int) {
	after = d.last + 1 + slices.IndexFunc(g.Listings[d.last+1:], isRecord)
	if after <= d.last || g.Listings[after].Has(d.Member.ID) {
		return 0, 0
	}

	for before = d.last; before >= 0; before-- {
		if isRecord(g.Listings[before]) {
			return before, after
		}
	}

	return 0, 0
}

// CompleteMember adds what one listing of a member may lack. Only records have timeouts, and a snapshot of a
// rebalancing group shows no partitions.
func (g *Group) CompleteMember(member diagnose.RecordMember, stay []timeline.Listing) diagnose.RecordMember {
	if recorded, found := g.Membership.FindLastRecorded(member.ID); found {
		member.SessionTimeoutMS = recorded.SessionTimeoutMS
		member.RebalanceTimeoutMS = recorded.RebalanceTimeoutMS
		member.Subscription = recorded.Subscription
	}

	for _, listing := range slices.Backward(stay) {
		listed := listing.Member(member.ID)
		if member.ClientID == "" && member.Host == "" {
			member.ClientID, member.Host, member.InstanceID = listed.ClientID, listed.Host, listed.InstanceID
		}
		if member.Partitions = listed.Partitions; len(member.Partitions) > 0 {
			break
		}
	}

	return member
}

// dateDrop bounds the moment of the drop. A classic record shows it only when the others have rejoined, so it may lie
// anywhere in the pause of their commits before that record.
func (g *Group) dateDrop(d Departure) timeline.Span {
	out := timeline.Span{To: g.Listings[d.last+1].From}
	for _, listing := range g.stay(d) {
		out.From = timeline.Later(out.From, listing.Until)
	}

	if d.IsRecorded() {
		before, record := g.Listings[d.recordBefore], g.Listings[d.record]

		switch {
		case record.KIP848:
			return exactly(g.commits.DateDeparture(d.Member.ID, record.From))
		case len(before.IDs) == 1 && record.Generation == before.Generation+1: // nobody else had to rejoin
			out.From = record.From
		case len(record.IDs) > 0:
			out.From = timeline.Later(out.From, g.findLastCommitBefore(record.From).Add(-heartbeat))
		}
	}

	out.From = timeline.Earlier(out.From, out.To)
	return out
}

// findLastCommitBefore returns when anybody of the group last committed before a moment, and else that moment.
func (g *Group) findLastCommitBefore(until time.Time) time.Time {
	earlier := timeline.TimesUntil(g.commits.RequestTimes, until.Add(-timeline.SameRequest))
	if len(earlier) == 0 {
		return until
	}

	return earlier[len(earlier)-1]
}

// countFencedTogether corrects the counts of a KIP-848 group, whose coordinator writes a record for each member that it
// fences (measured: a whole group within 2 ms).
func (g *Group) countFencedTogether() {
	const atOnce = 100 * time.Millisecond

	fenced := g.all.keep(func(l *Loss) bool { return l.IsRecorded() && g.Listings[l.record].KIP848 })
	for len(fenced) > 0 {
		n, size := 0, 0
		for ; n < len(fenced) && fenced[n].Out.To.Sub(fenced[0].Out.To) <= atOnce; n++ {
			size = max(size, len(g.Listings[fenced[n].last].IDs))
		}

		for _, l := range fenced[:n] {
			l.Together, l.Survivors = n, max(0, size-n)
		}
		fenced = fenced[n:]
	}
}

// addWatchersLosses dates the listed departures better by what the watcher saw, and adds those that no listing shows.
func (g *Group) addWatchersLosses() {
	watcher := g.cluster.Evidence.Watcher
	if !watcher.Usable() || len(watcher.Losses) == 0 {
		return
	}

	byID := map[string]Losses{}
	for _, l := range g.all {
		byID[l.Member.ID] = append(byID[l.Member.ID], l)
	}

	for i, seen := range watcher.Losses {
		out := timeline.Span{From: seen.After, To: seen.By}
		if seen.Group != g.ID || seen.By.Before(g.cluster.From()) {
			continue
		}

		// A KIP-848 member can be lost twice under one id.
		known := byID[seen.MemberID].keep(func(l *Loss) bool { return g.IsClassic() || overlap(l.Out, widen(out, time.Minute, time.Minute)) })
		for _, l := range known {
			if wide := widen(out, slack, slack); overlap(l.Out, wide) {
				l.Out = timeline.Span{From: timeline.Later(l.Out.From, wide.From), To: timeline.Earlier(l.Out.To, wide.To)}
			}
		}

		isStillListed := g.IsClassic() && g.isListedAfter(seen.MemberID, seen.By)
		recordsCoverWindow := g.History.OK() && g.History.Baseline
		wentBefore := recordsCoverWindow && seen.After.Before(g.cluster.From()) && !g.isListedAfter(seen.MemberID, g.cluster.From())
		if len(known) > 0 || isStillListed || wentBefore {
			continue
		}

		l := g.addUnlisted(g.CompleteMember(diagnose.RecordMember{ID: seen.MemberID, ClientID: seen.ClientID, Host: seen.Host}, g.Listings), out)
		words := fmt.Sprintf("%s was lost between %s and %s", l.Name(), say.Clock(seen.After), say.Clock(seen.By))
		l.seenBy = facts.Cite(fmt.Sprintf("watcher.losses[%d]", i), words, watcher.Reading)
		l.Back = g.findUnlistedReturn(l.Departure)
		byID[seen.MemberID] = append(byID[seen.MemberID], l)
	}
}

func (g *Group) isListedAfter(id string, at time.Time) bool {
	return slices.ContainsFunc(g.Listings, func(listing timeline.Listing) bool { return listing.From.After(at) && listing.Has(id) })
}

// addUnlisted adds a departure that no listing shows.
func (g *Group) addUnlisted(member diagnose.RecordMember, out timeline.Span) *Loss {
	d := Departure{Member: member, Out: out, Together: 1, Survivors: -1, last: -1}
	g.all = append(g.all, &Loss{group: g, Features: Features{Departure: d}})

	return g.all.Last()
}

// forgetLeftOvers drops the member ids that were no working consumer. A client gives up a JoinGroup that takes long, and
// sends another under a new id. The first id then goes with the member that held the rebalance up, or a session later.
func (g *Group) forgetLeftOvers() {
	// These say whether a member with partitions went, by the record that shows it and by its last listing.
	droppedOwner, listedOwner := map[int]bool{}, map[int]bool{}
	var timedOut []time.Time

	// Losses from before the window count too, or a left-over id would turn into an eviction as the window moves on.
	for _, l := range g.all {
		droppedOwner[l.record] = droppedOwner[l.record] || len(l.Member.Partitions) > 0
		listedOwner[l.last] = listedOwner[l.last] || len(l.Member.Partitions) > 0
		if l.Is(diagnose.RebalanceTimeout) {
			timedOut = append(timedOut, l.Out.To)
		}
	}

	// Without an eviction to tell of, such ids may be the only sign of a rebalance that is stuck.
	hasStoredEviction := !g.FindRecentEviction().IsZero()

	g.forget(func(l *Loss) bool {
		if l.isTakeover && l.Coordinator.Trouble == Away { // a static member reconnects under a new member id
			return true
		}
		if l.mayHaveClosedUnsynced() {
			return true
		}
		if !g.IsClassic() || !l.isListed() || l.Static || !l.LastCommit.IsZero() || l.Stored.Member != "" {
			return false
		}

		wentWithOwner := l.IsRecorded() && droppedOwner[l.record]
		joinedAtTimeout := slices.ContainsFunc(timedOut, func(at time.Time) bool { return l.Assigned.Sub(at).Abs() <= heartbeat })
		joinedInWait := hasStoredEviction && g.Listings[l.first].State == diagnose.GroupPreparingRebalance

		wasNeverAssigned := len(l.Member.Partitions) == 0 && l.Assigned.IsZero()
		hasEvictionToTell := hasStoredEviction || listedOwner[l.last]
		rejoinedAtTimeout := wasNeverAssigned && l.wasSwapped() && l.AtRebalance == Due
		gaveUpJoin := (hasEvictionToTell && rejoinedAtTimeout) || (joinedAtTimeout && l.MayBeAbandoned)

		return (wentWithOwner && wasNeverAssigned) || gaveUpJoin || ((joinedAtTimeout || joinedInWait) && l.first > 0 && g.hasTwin(l.Departure))
	})
}

// hasTwin reports whether another member of the same client and host came with a member or after it, and stayed.
func (g *Group) hasTwin(d Departure) bool {
	return slices.ContainsFunc(slices.Concat(g.Joins[d.first:d.last+1]...), func(other diagnose.RecordMember) bool {
		return keyOf(other) == keyOf(d.Member) && g.Listings[d.last+1].Has(other.ID)
	})
}
