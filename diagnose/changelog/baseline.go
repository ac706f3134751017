package changelog

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// maxWeight bounds one baseline to about 10 MB: 16,000 topics, 12,000 groups or 80,000 ACLs.
	maxWeight = 100_000
	// forgetAfter is how long an entity that no listing has is remembered.
	forgetAfter = 24 * time.Hour
)

// Extent says what follows from an entity's absence from a reading.
type Extent int

// The extents.
const (
	// Some entities were asked for by name.
	Some Extent = iota
	// Visible are all that the bot's ACLs show: one that is absent may only be hidden.
	Visible
	// All there are: one that is absent is gone.
	All
)

// Reading is what one request found. It shows the cluster at some moment between Began and Ended.
type Reading struct {
	Aspect       diagnose.Aspect
	Extent       Extent
	Began, Ended time.Time
	// Snapshots become the change log's own, so the caller must not change them afterwards.
	Snapshots map[diagnose.Entity]Snapshot
	// Unread exist, and nothing more is known of them. Gone are known not to exist.
	Unread, Gone []diagnose.Entity
}

// baseline is the last reading of each entity of one aspect.
type baseline struct {
	// First is when the first listing ended, Listed when the last one began.
	First  time.Time `json:"first,omitzero"`
	Listed time.Time `json:"listed,omitzero"`
	// Settled is the end of the last reading that listed or removed entities. One that began earlier may be older.
	Settled time.Time `json:"settled,omitzero"`
	// Full says that an entity had no room since the last listing began, so an unknown one need not be new.
	Full bool `json:"full,omitempty"`

	entries map[diagnose.Entity]*entry
	weight  int
	// failed holds why the last attempt failed, under the zero entity for a listing.
	failed map[diagnose.Entity]diagnose.Reading
}

type entry struct {
	Of diagnose.Entity `json:"of"`
	Snapshot
	// First is when its first reading ended. Began and Ended are of its last. All are zero while it is unread.
	First time.Time `json:"first,omitzero"`
	Began time.Time `json:"began,omitzero"`
	Ended time.Time `json:"ended,omitzero"`
	// Absent is the last moment at which it is known not to have been there. Sighted is when it last was.
	Absent  time.Time `json:"absent,omitzero"`
	Sighted time.Time `json:"sighted"`
}

func newBaseline() *baseline {
	return &baseline{entries: map[diagnose.Entity]*entry{}, failed: map[diagnose.Entity]diagnose.Reading{}}
}

// tracksExistence reports whether an aspect's entities come and go. Those of quotas and ACLs only hold values.
func tracksExistence(a diagnose.Aspect) bool {
	return a == diagnose.AspectTopics || a == diagnose.AspectGroups || a == diagnose.AspectBrokers
}

// observe returns the changes in no order, and the entities that it no longer knows. It notes in stayers, by group,
// the members that outlasted a change.
func (b *baseline) observe(r Reading, stayers map[string][]uint32) (changes []diagnose.Change, dropped []diagnose.Entity) {
	if r.Extent != Some && !r.Began.After(b.Settled) {
		return nil, nil
	}

	record := func(of diagnose.Entity, from time.Time, found ...diagnose.Change) {
		for _, c := range found {
			c.Aspect = r.Aspect
			c.Of = of
			c.From = from
			c.To = r.Ended
			changes = append(changes, c)
		}
	}

	fits := b.admitAll(r)
	for of, snapshot := range r.Snapshots {
		if e := b.entries[of]; e != nil && r.Began.After(e.Ended) {
			before := e.Members
			from, found := b.replace(e, snapshot.sorted(), r)
			if !slices.Equal(before, e.Members) {
				stayers[of.Name] = intersect(before, e.Members)
			}

			record(of, from, found...)
		}
	}

	for _, of := range b.listGone(r) {
		e := b.entries[of]
		if tracksExistence(r.Aspect) {
			record(of, e.Sighted, diagnose.Change{Kind: diagnose.ChangeGone})
		} else {
			record(of, e.Sighted, compare(e.Snapshot, Snapshot{})...)
		}

		b.drop(of)
		b.Settled = timeline.Later(b.Settled, r.Ended)
		dropped = append(dropped, of)
	}

	if b.Full = !fits || (b.Full && r.Extent == Some); r.Extent == Some {
		return changes, dropped
	}

	for of, e := range b.entries {
		// A topic is first asked for by name, or one that was deleted during a long downtime would go untold.
		if _, wasAsked := b.failed[of]; r.Began.Sub(e.Sighted) > forgetAfter && (wasAsked || r.Aspect != diagnose.AspectTopics) {
			b.drop(of)
			dropped = append(dropped, of)
		}
	}

	if b.Listed, b.Settled = r.Began, r.Ended; b.First.IsZero() {
		b.First = r.Ended
	}

	delete(b.failed, diagnose.Entity{})
	return changes, dropped
}

// admitAll gives each entity of a reading an entry, and reports whether all had room.
func (b *baseline) admitAll(r Reading) (fits bool) {
	fits = true
	admit := func(of diagnose.Entity, s Snapshot) {
		switch e := b.entries[of]; {
		case e != nil && b.weight-e.weight()+s.weight() <= maxWeight:
			e.Sighted = timeline.Later(e.Sighted, r.Began)
		case e == nil && !r.Began.After(b.Settled):
		case e == nil && b.weight+s.weight() <= maxWeight:
			e = &entry{Of: of, Sighted: r.Began, Snapshot: s}
			if !b.Full {
				e.Absent = b.Listed
			}
			b.entries[of], b.weight = e, b.weight+s.weight()
		default:
			b.drop(of)
			fits = false
		}
	}

	for of, s := range r.Snapshots {
		admit(of, s)
	}

	for _, of := range r.Unread {
		admit(of, Snapshot{})
	}

	return fits
}

// replace takes an entity's new snapshot, and returns what has changed since when.
func (b *baseline) replace(e *entry, s Snapshot, r Reading) (from time.Time, found []diagnose.Change) {
	switch {
	case !e.First.IsZero():
		from, found, s = e.Began, compare(e.Snapshot, s), s.inherit(e.Snapshot)
	case e.Absent.IsZero():
	case tracksExistence(r.Aspect):
		from, found = e.Absent, []diagnose.Change{describeAppearance(s)}
	default:
		from, found = e.Absent, compare(Snapshot{}, s)
	}

	b.weight += s.weight() - e.weight()
	if e.Snapshot, e.Began, e.Ended = s, r.Began, r.Ended; e.First.IsZero() {
		e.First = r.Ended
	}

	delete(b.failed, e.Of)
	return from, found
}

func (b *baseline) listGone(r Reading) (gone []diagnose.Entity) {
	isOlder := func(e *entry) bool { return e != nil && r.Began.After(timeline.Later(e.Sighted, e.Ended)) }
	if r.Extent == All {
		for of, e := range b.entries {
			if isOlder(e) {
				gone = append(gone, of)
			}
		}

		return gone
	}

	for _, of := range r.Gone {
		if isOlder(b.entries[of]) {
			gone = append(gone, of)
		}
	}

	return gone
}

func (b *baseline) drop(of diagnose.Entity) {
	if e := b.entries[of]; e != nil {
		b.weight -= e.weight()
	}
	delete(b.entries, of)
	delete(b.failed, of)
}

// isListed reports whether the last listing had the entry.
func (b *baseline) isListed(e *entry) bool { return !e.Sighted.Before(b.Listed) }
