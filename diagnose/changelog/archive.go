package changelog

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxRecalled bounds the changes of an answer about a span.
const maxRecalled = 200

// Search finds what changed about a subject in a span, in the last readings and stored pages of changes.
type Search struct {
	readings *ChangeLog
	report   diagnose.ChangeReport
	// seen holds the changes that were counted. An earlier page has fewer steps of the same one.
	seen map[changeKey]bool
}

type changeKey struct {
	aspect          diagnose.Aspect
	of              diagnose.Entity
	kind            diagnose.ChangeKind
	key, item, host string
	from, to        int64
}

// NewSearch begins with the changes that aren't saved yet. The last readings tell what the subject depends on;
// without any, nothing was compared.
func (j *ChangeLog) NewSearch(subject diagnose.Entity, from, to time.Time) *Search {
	s := &Search{readings: j, seen: map[changeKey]bool{}}
	s.report = diagnose.ChangeReport{Changes: diagnose.Changes{From: from}, To: to, Around: j.surround(subject)}
	j.mu.Lock()
	unsaved := j.listUnsaved()
	j.mu.Unlock()
	s.add(unsaved, true)
	return s
}

// Add takes in one stored page. Pages come newest first.
func (s *Search) Add(page []diagnose.Change) { s.add(page, false) }

// add remembers unsaved changes: they may be saved meanwhile, and come again.
func (s *Search) add(page []diagnose.Change, isUnsaved bool) {
	r := &s.report
	for _, c := range page {
		key := changeKey{c.Aspect, c.Of, c.Kind, c.Key, c.Item, c.Host, c.From.UnixNano(), c.To.UnixNano()}
		if c.End().Before(r.From) || c.From.After(r.To) || Touches(c, r.Around) == diagnose.No || s.seen[key] {
			continue
		}

		if isUnsaved || comesInSteps(c) {
			s.seen[key] = true
		}

		r.List = append(r.List, c)
	}

	if len(r.List) > 2*maxRecalled {
		s.bound()
	}
}

func (s *Search) bound() {
	slices.SortFunc(s.report.List, diagnose.Change.Compare)
	s.report.Changes = Bound(s.report.Changes, maxRecalled)
}

// Report returns what was found. kept is the moment from which no page is missing.
func (s *Search) Report(kept time.Time) diagnose.ChangeReport {
	s.bound()
	r := s.report
	r.Compared = s.readings.cover(r.Around, kept)

	for i, c := range r.Compared {
		if c.Since.After(r.To) || (!c.Since.IsZero() && c.AsOf.Before(r.From)) {
			r.Compared[i] = diagnose.Comparison{Aspect: c.Aspect, Reading: diagnose.Reading{Status: diagnose.StatusSkipped, Source: Source, Error: "I have no reading from then"}}
		}
	}

	for _, a := range []diagnose.Aspect{diagnose.AspectTimeouts, diagnose.AspectOffsets, diagnose.AspectStarts} {
		if concerns(a, r.Around.Subject.Kind) || r.Around.Subject.Kind == diagnose.EntityCluster {
			r.Compared = append(r.Compared, diagnose.Comparison{Aspect: a, Reading: diagnose.Reading{Status: diagnose.StatusSkipped, Source: Source, Error: "read only in a diagnosis"}})
		}
	}

	return r
}

// surround finds in the last readings a group's topics and client ids, and the brokers that hold the topics' replicas.
func (j *ChangeLog) surround(subject diagnose.Entity) diagnose.Surroundings {
	j.mu.Lock()
	defer j.mu.Unlock()

	s := diagnose.Surroundings{Subject: subject}
	brokers := map[string]bool{}
	if e := j.baseline(diagnose.AspectGroups).entries[subject]; e != nil {
		s.Clients = e.Clients
		for _, v := range e.Values {
			if v.Kind == diagnose.ChangeSubscription {
				s.Topics = append(s.Topics, v.Item)
			}
		}
	}

	for _, topic := range s.Names(diagnose.EntityTopic) {
		e := j.baseline(diagnose.AspectTopics).entries[Topic(topic)]
		if e == nil {
			continue
		}

		if i := slices.IndexFunc(e.Values, func(v Value) bool { return v.Kind == diagnose.ChangeReplicas }); i >= 0 {
			for id := range strings.SplitSeq(e.Values[i].Text, ",") {
				brokers[id] = true
			}
		}
	}

	s.Brokers = slices.Sorted(maps.Keys(brokers))
	return s
}

// ReportWindow reports the changes of a target in the window of its evidence, whatever the diagnosis.
func ReportWindow(e *diagnose.Evidence) diagnose.ChangeReport {
	r := diagnose.ChangeReport{Changes: diagnose.Changes{From: e.At.Add(-window(e))}, To: e.At, Around: Surround(e, SubjectOf(e.Target))}
	if e.Changes != nil {
		r.Compared = e.Changes.Compared
		r.Omitted = e.Changes.Omitted
		r.List = slices.DeleteFunc(slices.Clone(e.Changes.List), func(c diagnose.Change) bool {
			return c.End().Before(r.From) || Touches(c, r.Around) == diagnose.No
		})
	}

	return r
}
