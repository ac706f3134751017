package changelog

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// deniedPause spaces requests that an ACL denies: each is a line in the broker's log.
const deniedPause = time.Hour

// listingOf is the aspect that lists the entities of another.
func listingOf(a diagnose.Aspect) diagnose.Aspect {
	return cmp.Or(map[diagnose.Aspect]diagnose.Aspect{
		diagnose.AspectTopicSettings: diagnose.AspectTopics, diagnose.AspectGroupSettings: diagnose.AspectGroups, diagnose.AspectBrokerSettings: diagnose.AspectBrokers,
	}[a], a)
}

// hasSettings is false for a classic group.
func hasSettings(e *entry) bool {
	return e.Of.Kind != diagnose.EntityGroup || slices.ContainsFunc(e.Values, func(v Value) bool { return v.Kind == diagnose.ChangeProtocol && v.Text != "classic" })
}

// listEntities lists those of an aspect that the last listing had.
func (s *state) listEntities(a diagnose.Aspect) (out []diagnose.Entity) {
	listing := s.baseline(listingOf(a))
	for of, e := range listing.entries {
		if listing.isListed(e) && (listingOf(a) == a || hasSettings(e)) {
			out = append(out, of)
		}
	}
	return out
}

// nextAttempt is when an entity, or with the zero entity the listing, has rested for a pause.
func (b *baseline) nextAttempt(of diagnose.Entity, pause time.Duration) time.Time {
	var last time.Time
	if e := b.entries[of]; e != nil {
		last = e.Began
	} else if of == (diagnose.Entity{}) {
		last = b.Listed
	}

	why := b.failed[of]
	if why.Status == diagnose.StatusForbidden || why.Status == diagnose.StatusUnsupported {
		pause = deniedPause
	}

	return timeline.Later(last, why.AsOf).Add(pause)
}

// ListDue returns the entities whose settings were last asked for a pause ago, longest ago first, and how many there are in all.
func (j *ChangeLog) ListDue(a diagnose.Aspect, now time.Time, pause time.Duration) (due []diagnose.Entity, all int) {
	j.mu.Lock()
	defer j.mu.Unlock()

	b := j.baseline(a)
	entities := j.listEntities(a)
	next := map[diagnose.Entity]time.Time{}

	for _, of := range entities {
		if at := b.nextAttempt(of, pause); !at.After(now) && (!b.Full || b.entries[of] != nil) {
			due = append(due, of)
			next[of] = at
		}
	}

	slices.SortFunc(due, func(x, y diagnose.Entity) int { return cmp.Or(next[x].Compare(next[y]), x.Compare(y)) })
	return due, len(entities)
}

// IsDue reports whether one entity's settings were last asked for a pause ago.
func (j *ChangeLog) IsDue(a diagnose.Aspect, of diagnose.Entity, now time.Time, pause time.Duration) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	listing := j.baseline(listingOf(a))
	e := listing.entries[of]
	return e != nil && listing.isListed(e) && hasSettings(e) && !j.baseline(a).nextAttempt(of, pause).After(now)
}

// IsListingDue reports whether an aspect was last listed a pause ago.
func (j *ChangeLog) IsListingDue(a diagnose.Aspect, now time.Time, pause time.Duration) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return !j.baseline(a).nextAttempt(diagnose.Entity{}, pause).After(now)
}

// ListMissing returns the entities that the last listing lacked, and that weren't asked for by name within a pause.
func (j *ChangeLog) ListMissing(a diagnose.Aspect, now time.Time, pause time.Duration) (missing []diagnose.Entity) {
	j.mu.Lock()
	defer j.mu.Unlock()

	b := j.baseline(a)
	for of, e := range b.entries {
		if _, failed := b.failed[of]; !b.isListed(e) && (!failed || !b.nextAttempt(of, pause).After(now)) {
			missing = append(missing, of)
		}
	}

	slices.SortFunc(missing, diagnose.Entity.Compare)
	return missing
}

// HasRead reports whether there is a reading of an entity to compare the next with.
func (j *ChangeLog) HasRead(a diagnose.Aspect, of diagnose.Entity) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	e := j.baseline(a).entries[of]
	return e != nil && !e.First.IsZero()
}
