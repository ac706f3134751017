package changelog

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Source is that of the readings in a comparison.
const Source = "journal"

// kept are the aspects of which a change log keeps readings, with the kind of their entities.
var kept = []struct {
	aspect diagnose.Aspect
	kind   diagnose.EntityKind
}{
	{diagnose.AspectTopics, diagnose.EntityTopic}, {diagnose.AspectTopicSettings, diagnose.EntityTopic},
	{diagnose.AspectGroups, diagnose.EntityGroup}, {diagnose.AspectGroupSettings, diagnose.EntityGroup},
	{diagnose.AspectBrokers, diagnose.EntityBroker}, {diagnose.AspectBrokerSettings, diagnose.EntityBroker},
	{diagnose.AspectQuotas, diagnose.EntityClient}, {diagnose.AspectACLs, diagnose.EntityCluster},
	{diagnose.AspectRates, diagnose.EntityTopic}, {diagnose.AspectRecordSizes, diagnose.EntityTopic},
}

// Uncompared says of all that a change log would compare about a subject why it wasn't.
func Uncompared(s diagnose.Surroundings, why diagnose.Reading) (out []diagnose.Comparison) {
	for _, k := range kept {
		if concerns(k.aspect, s.Subject.Kind) && k.aspect != diagnose.AspectGroupSettings {
			out = append(out, diagnose.Comparison{Aspect: k.aspect, Reading: why})
		}
	}
	return out
}

// List returns the changes of a span for which keep holds, oldest first.
func (j *ChangeLog) List(from, to time.Time, keep func(diagnose.Change) bool) (out []diagnose.Change) {
	j.mu.Lock()
	defer j.mu.Unlock()

	for _, r := range j.records {
		if !r.End().Before(from) && !r.From.After(to) && keep(r.Change) {
			out = append(out, r.Change)
		}
	}

	slices.SortFunc(out, diagnose.Change.Compare)
	return out
}

// Coverage says how well a subject's surroundings were compared until now.
func (j *ChangeLog) Coverage(s diagnose.Surroundings, now time.Time) []diagnose.Comparison {
	j.mu.Lock()
	since := timeline.Later(j.cut, now.Add(-Memory))
	j.mu.Unlock()
	return j.cover(s, since)
}

// cover claims nothing before a moment: earlier changes are no longer at hand.
func (j *ChangeLog) cover(s diagnose.Surroundings, since time.Time) (out []diagnose.Comparison) {
	j.mu.Lock()
	defer j.mu.Unlock()

	for _, k := range kept {
		if !concerns(k.aspect, s.Subject.Kind) {
			continue
		}

		var c diagnose.Comparison
		matters := true
		switch {
		case k.aspect == diagnose.AspectRates, k.aspect == diagnose.AspectRecordSizes:
			c = j.coverRates(k.aspect, s)
		case listingOf(k.aspect) != k.aspect || tracksExistence(k.aspect):
			c, matters = j.coverEntities(k.aspect, k.kind, s)
		default:
			c = j.coverListing(k.aspect)
		}

		if why := explainUnmatched(k.aspect, s); why != "" && c.OK() {
			c.Status = diagnose.StatusPartial
			c.Error = why
		}

		if c.Source = Source; !c.Since.IsZero() {
			c.Since = timeline.Later(c.Since, since)
		}
		if matters {
			out = append(out, c)
		}
	}

	return out
}

// explainUnmatched says why changes that were recorded may not be found to touch a group.
func explainUnmatched(a diagnose.Aspect, s diagnose.Surroundings) string {
	switch {
	case s.Subject.Kind != diagnose.EntityGroup:
	case a == diagnose.AspectACLs && (len(s.Topics) == 0 || s.MoreTopics > 0):
		return "not all its topics are known"
	case a == diagnose.AspectQuotas && slices.Contains([]int{0, maxNames, maxSurrounding}, len(s.Clients)): // none, or as many as are kept
		return "not all its client ids are known"
	}

	return ""
}

// firstReadWithin is how soon a new entity's settings are read, if they can be.
const firstReadWithin = 5 * time.Minute

var (
	notReadYet = diagnose.Reading{Status: diagnose.StatusSkipped, Error: "not read yet"}
	noRoom     = diagnose.Reading{Status: diagnose.StatusPartial, Error: "more than the change log has room for"}
)

func (s *state) coverListing(a diagnose.Aspect) diagnose.Comparison {
	b := s.baseline(a)
	c := diagnose.Comparison{Aspect: a, Reading: diagnose.Reading{Status: diagnose.StatusOK}, Since: b.First}
	switch why, failed := b.failed[diagnose.Entity{}]; {
	case failed:
		c.Reading = why
	case b.First.IsZero():
		c.Reading = notReadYet
	case b.Full:
		c.Reading = noRoom
	}

	c.AsOf = b.Listed
	return c
}

// coverEntities reports the span in which all were compared. It doesn't matter where there is nothing to compare.
func (s *state) coverEntities(a diagnose.Aspect, kind diagnose.EntityKind, about diagnose.Surroundings) (c diagnose.Comparison, matters bool) {
	b := s.baseline(a)
	listing := s.baseline(listingOf(a))
	listed := s.coverListing(listingOf(a))
	listed.Aspect = a
	all, isWhole := s.listSurrounding(a, kind, about)

	switch {
	case isWhole && a == listingOf(a):
		return listed, true
	case len(all) == 0 && a == diagnose.AspectGroupSettings:
		return c, false
	case len(all) == 0:
		return diagnose.Comparison{Aspect: a, Reading: diagnose.Reading{Status: diagnose.StatusSkipped, Error: "none is known"}}, true
	}

	c = diagnose.Comparison{Aspect: a, Reading: diagnose.Reading{Status: diagnose.StatusOK}}
	var why diagnose.Reading
	unread := 0

	for _, of := range all {
		e := b.entries[of]
		parent := listing.entries[of]
		if failure, failed := b.failed[of]; failed || e == nil || e.First.IsZero() {
			unread++
			why = cmp.Or(why, failure)
			continue
		}

		since := e.First
		if parent != nil && !parent.Absent.IsZero() && kind != diagnose.EntityBroker && e.First.Sub(parent.First) <= firstReadWithin {
			since = listing.First // it is new, and its appearance is the change
		}

		if c.Since = timeline.Later(c.Since, since); c.AsOf.IsZero() || e.Began.Before(c.AsOf) {
			c.AsOf = e.Began
		}
	}

	if b.Full {
		why = cmp.Or(why, noRoom)
	}

	why = cmp.Or(why, listing.failed[diagnose.Entity{}], notReadYet)
	more := 0
	if kind == diagnose.EntityTopic {
		more = about.MoreTopics
	}

	if unread == 0 {
		why = diagnose.Reading{Error: "more than a diagnosis follows"}
	}

	switch {
	case unread == len(all):
		c.Reading, c.AsOf = why, time.Time{}
	case unread+more > 0:
		c.Status, c.Error, c.Hint = diagnose.StatusPartial, fmt.Sprintf("%d of %d %ss: %s", unread+more, len(all)+more, kind, why.Error), why.Hint
	}

	return c, true
}

// listSurrounding lists the entities of an aspect that concern a subject, and whether those are all there are.
func (s *state) listSurrounding(a diagnose.Aspect, kind diagnose.EntityKind, about diagnose.Surroundings) (all []diagnose.Entity, isWhole bool) {
	if about.Subject.Kind == diagnose.EntityCluster || a == diagnose.AspectBrokers || (kind == diagnose.EntityGroup && about.Subject.Kind == diagnose.EntityTopic) {
		all = s.listEntities(a)
		slices.SortFunc(all, diagnose.Entity.Compare)
		return all, true
	}

	for _, name := range about.Names(kind) {
		of := diagnose.Entity{Kind: kind, Name: name}
		if e := s.baseline(listingOf(a)).entries[of]; a != diagnose.AspectGroupSettings || (e != nil && hasSettings(e)) {
			all = append(all, of)
		}
	}

	return all, false
}

// Bound keeps at most so many changes. Members and rates come and go all day, so their oldest changes go first.
func Bound(c diagnose.Changes, most int) diagnose.Changes {
	return boundBy(c, most, func(x diagnose.Change) weight {
		if x.Kind == diagnose.ChangeMembers || x.Kind == diagnose.ChangeRate {
			return remote
		}
		return possible
	})
}

// boundBy drops the changes that weigh least, and of those the oldest.
func boundBy(c diagnose.Changes, most int, weigh func(diagnose.Change) weight) diagnose.Changes {
	for w := harmless; len(c.List) > most; w++ {
		over := len(c.List) - most
		c.List = slices.DeleteFunc(slices.Clone(c.List), func(x diagnose.Change) bool {
			if over == 0 || weigh(x) != w {
				return false
			}

			over--
			c.Omitted++

			return true
		})
	}

	return c
}
