package changelog

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// FindDated returns the changes that the evidence itself dates, which need no earlier reading: members' timeouts,
// offset resets and brokers' starts. It says how well they were compared for a subject.
func FindDated(e *diagnose.Evidence, subject diagnose.Entity, from time.Time) (changes []diagnose.Change, compared []diagnose.Comparison) {
	for _, g := range e.Groups {
		changes = slices.Concat(changes, replayHistory(g, diagnose.AspectTimeouts, describeTimeouts), findReset(g))
		if subject == Group(g.ID) {
			offsets := diagnose.Comparison{Aspect: diagnose.AspectOffsets, Reading: g.Progress.Reading, Since: timeline.Later(g.Progress.Since, e.At.Add(-window(e)))}
			if g.Progress.Since.IsZero() {
				offsets = diagnose.Comparison{Aspect: diagnose.AspectOffsets, Reading: g.History.Reading}
			}
			compared = append(compared, offsets, coverHistory(e, g, diagnose.AspectTimeouts))
		}
	}

	starts := diagnose.Comparison{Aspect: diagnose.AspectStarts, Reading: e.Metrics.Reading}
	if starts.Usable() {
		starts.Reading = diagnose.Reading{Status: diagnose.StatusNotExported, Error: "no metric has the brokers' start time"}
	}

	for _, b := range e.Brokers {
		m := b.Signals[diagnose.SignalProcessStart]
		for _, at := range listStarts(m) {
			changes = append(changes, diagnose.Change{Aspect: diagnose.AspectStarts, Of: Broker(b.ID), Kind: diagnose.ChangeStarted, From: at, To: at})
			starts.Reading = diagnose.Reading{Status: diagnose.StatusOK, AsOf: m.AsOf, Source: m.Source}
			starts.Since = from
		}
	}

	if starts.OK() && subject.Kind == diagnose.EntityGroup {
		starts.Status = diagnose.StatusPartial
		starts.Error = "brokers other than its coordinator"
	}

	return slices.DeleteFunc(changes, func(c diagnose.Change) bool { return c.To.Before(from) }), append(compared, starts)
}

// FindMembers stands in for a change log's readings of groups: it compares the members that __consumer_offsets lists.
func FindMembers(e *diagnose.Evidence, subject diagnose.Entity) (changes []diagnose.Change, compared []diagnose.Comparison) {
	for _, g := range e.Groups {
		changes = append(changes, replayHistory(g, diagnose.AspectGroups, describeMembers)...)
		if subject == Group(g.ID) {
			compared = append(compared, coverHistory(e, g, diagnose.AspectGroups))
		}
	}
	return changes, compared
}

func window(e *diagnose.Evidence) time.Duration { return time.Duration(e.WindowSeconds) * time.Second }

func coverHistory(e *diagnose.Evidence, g diagnose.Group, a diagnose.Aspect) diagnose.Comparison {
	c := diagnose.Comparison{Aspect: a, Reading: g.History.Reading}
	h := g.History
	switch first, recorded := diagnose.FirstRecord(&g); {
	case !h.Usable():
	case h.Baseline:
		c.Since = timeline.Later(h.CompleteFrom, e.At.Add(-window(e)))
	case recorded:
		c.Since = timeline.Later(h.CompleteFrom, first.At)
	default:
		c.Status = diagnose.StatusSkipped
		c.Error = "no record of its members was found"
	}

	return c
}

// replayHistory compares each of a group's records with the one before.
func replayHistory(g diagnose.Group, a diagnose.Aspect, describe func(diagnose.GroupRecord) (Snapshot, bool)) (out []diagnose.Change) {
	s := newState()
	var before *Snapshot
	for r := range diagnose.Generations(&g) {
		snapshot, known := describe(r)
		if !known {
			continue
		}

		if snapshot = snapshot.sorted(); before != nil {
			for _, c := range compare(*before, snapshot) {
				c.Aspect, c.Of, c.From, c.To = a, Group(g.ID), r.At, r.At
				s.add(c, intersect(before.Members, snapshot.Members)...)
			}
			snapshot = snapshot.inherit(*before)
		}

		before = &snapshot
	}

	for _, r := range s.records {
		out = append(out, r.Change)
	}

	return joinSteps(out)
}

// joinSteps makes one change of a timeout's way through a rolling deploy, in which old and new members differ.
func joinSteps(changes []diagnose.Change) (out []diagnose.Change) {
	mixed := map[string]int{}
	for _, c := range changes {
		if i, goesOn := mixed[c.Key]; goesOn && c.Kind == diagnose.ChangeSetting {
			out[i].After, out[i].Until = c.After, c.To
		} else {
			mixed[c.Key], out = len(out), append(out, c)
		}

		if !strings.Contains(c.After, ",") {
			delete(mixed, c.Key)
		}
	}

	return slices.DeleteFunc(out, func(c diagnose.Change) bool { return c.Kind == diagnose.ChangeSetting && c.Before == c.After })
}

func describeMembers(r diagnose.GroupRecord) (s Snapshot, known bool) {
	for _, m := range r.Members {
		s.AddMember(m.ID, m.Host)
	}
	if r.Assignor != "" {
		s.Values = append(s.Values, Value{Kind: diagnose.ChangeAssignor, Text: r.Assignor})
	}
	return s, true
}

func describeTimeouts(r diagnose.GroupRecord) (s Snapshot, known bool) {
	add := func(key string, of func(diagnose.RecordMember) int32) {
		distinct := map[int32]bool{}
		for _, m := range r.Members {
			distinct[of(m)] = true
		}

		var texts []string
		for _, ms := range slices.Sorted(maps.Keys(distinct)) {
			if ms > 0 && len(texts) < maxNames {
				texts = append(texts, strconv.Itoa(int(ms)))
			}
		}

		if len(texts) > 0 {
			s.Values = append(s.Values, Value{Kind: diagnose.ChangeSetting, Key: key, Text: strings.Join(texts, ",")})
		}
	}

	add("session.timeout.ms", func(m diagnose.RecordMember) int32 { return m.SessionTimeoutMS })
	add("max.poll.interval.ms", func(m diagnose.RecordMember) int32 { return m.RebalanceTimeoutMS })

	return s, len(s.Values) > 0
}

// findReset returns a group's largest jump, unless that is no more than a rebalance repeats.
func findReset(g diagnose.Group) []diagnose.Change {
	const repeats = 500 // the default of max.poll.records
	var out []diagnose.Change
	largest := int64(repeats)

	for _, p := range g.Progress.Partitions {
		if j := p.Jump; max(j.From-j.To, j.To-j.From) > largest {
			largest, out = max(j.From-j.To, j.To-j.From), []diagnose.Change{{
				Aspect: diagnose.AspectOffsets, Of: Group(g.ID), Kind: diagnose.ChangeOffsets, Item: p.Name(),
				Before: strconv.FormatInt(j.From, 10), After: strconv.FormatInt(j.To, 10), From: j.At, To: j.At,
			}}
		}
	}

	return out
}

// listStarts returns each start time that the samples have.
func listStarts(m diagnose.Metric) (starts []time.Time) {
	for _, series := range m.Series {
		for _, s := range series.Samples {
			at := time.Unix(int64(s.V), 0).UTC()
			if s.V > 0 && !slices.ContainsFunc(starts, func(known time.Time) bool { return known.Sub(at).Abs() < sameWithin }) {
				starts = append(starts, at)
			}
		}
	}

	return starts
}
