package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// slack covers clocks, and the time that a request takes.
	slack = time.Second
	// heartbeat is the longest usual time between two heartbeats.
	heartbeat = 5 * time.Second
)

// Departure is one member that went from its group, for whatever reason.
type Departure struct {
	// Member has the partitions that it held last, and its timeouts if any record listed it.
	Member diagnose.RecordMember
	// Out holds the moment at which the coordinator took it out.
	Out timeline.Span
	// Joined holds the moment at which it came. It is zero if the oldest listing has the member.
	Joined timeline.Span
	// Returned is when its client and host were listed again, zero if they weren't.
	Returned time.Time

	// first and last are the indexes of the listings between which it was a member. last is -1 if only a log tells of it.
	first, last int
}

func (d Departure) isListed() bool { return d.last >= 0 }

// stay returns the listings that have the member.
func (g group) stay(d Departure) []timeline.Listing { return g.listings[d.first : d.last+1] }

// listDepartures returns who went in the window, oldest first. A static member whose place was taken over hasn't gone.
func (g group) listDepartures() (departures []Departure) {
	for _, gone := range g.timeline.Membership.ListDepartures() {
		step := timeline.Step{Before: g.listings[gone.Last], After: g.listings[gone.Last+1]}
		if step.After.From.Before(g.facts.From()) || step.Replaces(*gone.Member) || g.isFlicker(gone) {
			continue
		}

		d := Departure{Member: *gone.Member, first: gone.Last, last: gone.Last}
		for d.first > 0 && g.listings[d.first-1].Has(d.Member.ID) {
			d.first--
		}
		if d.first > 0 {
			d.Joined = timeline.Span{From: g.listings[d.first-1].Until, To: g.listings[d.first].From}
		}

		d.Member = g.completeMember(d)
		d.Out = g.dateDrop(d)
		d.Returned = g.findReturn(d)
		departures = append(departures, d)
	}

	return departures
}

// isFlicker reports whether a member only seems to have gone, because a snapshot and a record overlap in time.
func (g group) isFlicker(gone timeline.Departure) bool {
	if gone.Relisted < 0 {
		return false
	}

	without, again := g.listings[gone.Last+1], g.listings[gone.Relisted]
	return isRecord(without) != isRecord(again) && again.From.Sub(without.From) < slack
}

func isRecord(listing timeline.Listing) bool { return listing.Record >= 0 }

// completeMember adds what the member's last listing may lack. Only records have timeouts, and a snapshot of a
// rebalancing group shows no partitions.
func (g group) completeMember(d Departure) diagnose.RecordMember {
	member := d.Member

	if recorded, found := g.timeline.Membership.FindLastRecorded(member.ID); found {
		member.SessionTimeoutMS = recorded.SessionTimeoutMS
		member.RebalanceTimeoutMS = recorded.RebalanceTimeoutMS
		member.Subscription = recorded.Subscription
	}

	for _, listing := range slices.Backward(g.stay(d)) {
		if member.Partitions = listing.Member(member.ID).Partitions; len(member.Partitions) > 0 {
			break
		}
	}

	return member
}

// dateDrop bounds the moment of the drop. A classic record shows it only when the others have rejoined, so it may lie
// anywhere in the pause of their commits before that record.
func (g group) dateDrop(d Departure) timeline.Span {
	out := timeline.Span{To: g.listings[d.last+1].From}
	for _, listing := range g.stay(d) {
		out.From = timeline.Later(out.From, listing.Until)
	}

	if step, found := g.findRecordedStep(d); found {
		record := step.After

		switch {
		case record.KIP848:
			return exactly(g.commits.DateDeparture(d.Member.ID, record.From))
		case len(step.Before.IDs) == 1 && record.Generation == step.Before.Generation+1: // nobody else had to rejoin
			out.From = record.From
		case len(record.IDs) > 0:
			out.From = timeline.Later(out.From, g.findLastCommitBefore(record.From).Add(-heartbeat))
		}
	}

	out.From = timeline.Earlier(out.From, out.To)
	return out
}

// findRecordedStep returns the step to the first record after a departure.
func (g group) findRecordedStep(d Departure) (_ timeline.Step, found bool) {
	later := g.listings[d.last+1:]

	i := slices.IndexFunc(later, isRecord)
	if i < 0 || later[i].Has(d.Member.ID) {
		return timeline.Step{}, false
	}

	return g.timeline.Membership.StepTo(later[i].Record)
}

// findLastCommitBefore returns when anybody of the group last committed before a moment, and else that moment.
func (g group) findLastCommitBefore(until time.Time) time.Time {
	earlier := timeline.TimesUntil(g.commits.RequestTimes, until.Add(-timeline.SameRequest))
	if len(earlier) == 0 {
		return until
	}

	return earlier[len(earlier)-1]
}

// findReturn finds a member of the same client and host that was first listed at the departure or after it.
func (g group) findReturn(d Departure) time.Time {
	for _, arrival := range g.arrivals[keyOf(d.Member)] {
		if arrival > d.last {
			return g.listings[arrival].From
		}
	}

	return time.Time{}
}

// clientKey tells a consumer from the others across its member ids, as far as Kafka can. Several pods may share an
// address, so it proves no process.
type clientKey struct{ clientID, address string }

func keyOf(member diagnose.RecordMember) clientKey {
	return clientKey{member.ClientID, diagnose.MemberAddress(member.Host)}
}
