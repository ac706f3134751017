package progress

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxCited covers every partition that [namePartitions] spells out.
const maxCited = 3

// withScopeFacts declares the facts that [table.newOutcome] gives, and a rule's own. A rule's
// own declaration replaces the general one of that name.
func withScopeFacts(own ...diagnose.FactSpec) []diagnose.FactSpec {
	general := []diagnose.FactSpec{
		{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
		{Name: "partition", Unit: diagnose.UnitText, Meaning: "the worst of the partitions, as topic-number"},
		{Name: "topic", Unit: diagnose.UnitText, Meaning: "its topic"},
		{Name: "number", Unit: diagnose.UnitCount, Meaning: "its number"},
		{Name: "offset", Unit: diagnose.UnitCount, Meaning: "its committed offset"},
		{Name: "partitions", Unit: diagnose.UnitCount, Meaning: "how many are affected"},
		{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of its consumer", Optional: true},
		{Name: "host", Unit: diagnose.UnitText, Meaning: "where that runs", Optional: true},
	}

	return slices.Concat(slices.DeleteFunc(general, func(g diagnose.FactSpec) bool {
		return slices.ContainsFunc(own, func(o diagnose.FactSpec) bool { return o.Name == g.Name })
	}), own)
}

// ownedFact is for rules whose partitions always have a consumer.
var ownedFact = diagnose.FactSpec{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of its consumer"}

// newOutcome is a Yes about some partitions, worst first. It cites the first of them with
// describe, and takes all facts from the worst, so that a command never mixes two partitions.
func (t *table) newOutcome(rows []row, describe func(row) string) diagnose.Outcome {
	worst := rows[0]
	o := diagnose.Outcome{Answer: diagnose.Yes, Scope: t.newScope(rows), Facts: []diagnose.Fact{
		diagnose.FactText("group", t.g.ID), diagnose.FactText("partition", worst.Name()), diagnose.FactText("topic", worst.Topic),
		diagnose.FactCount("number", float64(worst.Partition)), diagnose.FactCount("offset", float64(worst.Committed)),
		diagnose.FactCount("partitions", float64(countPartitions(rows))),
	}}

	if worst.Owner != "" {
		m := t.findMember(worst.Owner)
		o.Facts = append(o.Facts, diagnose.FactText("client", m.ClientID))
		if hostOf(m) != "" {
			o.Facts = append(o.Facts, diagnose.FactText("host", hostOf(m)))
		}
	}

	for _, r := range rows[:min(len(rows), maxCited)] {
		o.Citations = append(o.Citations, t.citeRow(r, describe(r)))
	}

	return o
}

// newScope lists the partitions, and their consumers in the same order.
func (t *table) newScope(rows []row) (s diagnose.Scope) {
	for _, r := range rows {
		if len(s.Members) >= diagnose.MaxMembers { // a finding keeps no more
			break
		}

		if !slices.Contains(s.Partitions, r.TopicPartition) {
			s.Partitions = append(s.Partitions, r.TopicPartition)
		}

		if r.Owner != "" && !slices.ContainsFunc(s.Members, func(m diagnose.ScopeMember) bool { return m.ID == r.Owner }) {
			m := t.findMember(r.Owner)
			s.Members = append(s.Members, diagnose.ScopeMember{ID: m.ID, Name: t.nameMember(m), Host: hostOf(m)})
		}
	}

	return s
}

// namePartitions writes "pay-0, pay-3 and 2 more".
func namePartitions(rows []row) string {
	if len(rows) <= maxCited { // all are named, and read better in their own order
		rows = slices.SortedFunc(slices.Values(rows), func(a, b row) int { return a.index - b.index })
	}

	var out []string
	for _, r := range rows {
		out = append(out, r.Name())
	}

	return say.Some(out, countPartitions(rows))
}

// nameBriefly writes "3 partitions of pay" where namePartitions would be longer.
func nameBriefly(rows []row) string {
	if countPartitions(rows) < 3 || slices.ContainsFunc(rows, func(r row) bool { return r.Topic != rows[0].Topic || r.Alike.Mixed }) {
		return namePartitions(rows)
	}
	return say.Count(countPartitions(rows)) + " partitions of " + rows[0].Topic
}

// sortByStall puts the row that has been stuck longest first.
func sortByStall(rows []row) []row {
	slices.SortStableFunc(rows, func(a, b row) int { return a.stands.Compare(b.stands) })
	return rows
}

// putFirst moves a partition to the front.
func putFirst(tp diagnose.TopicPartition, rows []row) []row {
	i := slices.IndexFunc(rows, func(r row) bool { return r.TopicPartition == tp })
	return slices.Concat(rows[i:i+1], rows[:i], rows[i+1:])
}

// citeRow says what a row shows.
func (t *table) citeRow(r row, words string) diagnose.Citation {
	return facts.Cite(diagnose.PathOfGroup(t.g.ID, fmt.Sprintf("progress.partitions[%d]", r.index)), r.Name()+": "+words, t.g.Progress.Reading)
}

// describeStall says since when an offset has not changed, and whose it is.
func (t *table) describeStall(r row) string {
	words := fmt.Sprintf("committed offset %s, unchanged since %s", say.Count(r.Committed), say.Clock(r.Still))
	if r.Committed < 0 {
		words = "no committed offset"
	} else if r.StillLonger {
		words += " or longer"
	}
	return words + ", consumer " + t.nameMember(t.findMember(r.Owner))
}

func describeLogStart(r row) string {
	return fmt.Sprintf("committed offset %s, the log starts at %s", say.Count(r.Committed), say.Count(r.Start))
}

// countDeleted is how many unread records lie below the log start offsets.
func countDeleted(rows []row) (n int64) {
	for _, r := range rows {
		n += (r.Start - r.Committed) * int64(r.measured.CountAlike())
	}
	return n
}
