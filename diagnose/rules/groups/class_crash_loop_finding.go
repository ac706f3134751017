package groups

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxCitedSites bounds the partitions that a crash loop cites.
const maxCitedSites = 3

// buildCrashLoopOutcome builds the finding about consumers that keep crashing on the same partitions. sites are those
// partitions, the one with most crashes first. The finding names all of them, but gives the playbook only the first
// one's name and offset.
func (s *groupHistory) buildCrashLoopOutcome(sites []crashSite) diagnose.Outcome {
	worst := sites[0]
	last := worst.lastCrash()
	lost := s.listCrashedMembers(sites)

	// If no partition has moved since the first crash, the program may be failing at its start, and not on a record.
	othersMoved := slices.ContainsFunc(s.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Still.After(worst.began)
	})

	outcome := diagnose.Outcome{
		Answer:  diagnose.Yes,
		At:      last.droppedBy,
		Scope:   diagnose.Scope{Members: lost.toScope().Members},
		Decides: "the last lines of " + last.name() + " before " + say.Clock(last.droppedBy),
	}

	for i, site := range sites {
		outcome.Scope.Partitions = append(outcome.Scope.Partitions, site.TopicPartition)
		if i == 0 || (othersMoved && i < maxCitedSites) {
			outcome.Citations = append(outcome.Citations, s.citePartition(site.TopicPartition)...)
		}
	}

	outcome.Citations = slices.Insert(outcome.Citations, 1, lost.citeMembers())

	died := countDeaths(worst.lost) >= minCrashes
	s.writeCrashCard(&outcome, sites, othersMoved)

	if !died {
		outcome.Missing = append(outcome.Missing, "the consumers' logs, which would confirm the crashes")
	}

	if !died && s.countMembers() == 0 {
		outcome.Alternatives = []diagnose.Alternative{{
			Class:   diagnose.GroupWithoutMembers,
			Because: "somebody may have stopped them",
		}}
	}

	outcome.Facts = s.listCrashLoopFacts(sites, lost)

	return outcome
}

// listCrashedMembers returns the members that crashed on any of the stuck partitions. The member that crashed last on
// the worst partition, sites[0], comes first because the finding describes it. The others follow, latest first.
func (s *groupHistory) listCrashedMembers(sites []crashSite) lossScope {
	last := sites[0].lastCrash()
	lost := lossScope{last}

	for _, l := range slices.Backward(s.listDeparted()) {
		crashedThere := func(site crashSite) bool { return slices.Contains(site.lost, l) }
		if l != last && slices.ContainsFunc(sites, crashedThere) {
			lost = append(lost, l)
		}
	}

	return lost
}

func (s *groupHistory) listCrashLoopFacts(sites []crashSite, lost lossScope) []diagnose.Fact {
	worst := sites[0]

	var values facts.Values
	values.Text("group", s.group.ID)
	values.Count("partitions", len(sites))
	values.Count("lost_members", len(lost))

	if consumers := len(lost.keepLatest()); consumers < len(lost) {
		values.Count("lost_consumers", consumers)
	}

	values.Text("host", hostOf(worst.lastCrash().member))
	values.Time("first_at", worst.began)

	return slices.Concat(values, worst.listFacts())
}

// listFacts returns what the playbook needs to know about a partition whose consumers keep crashing, such as its name
// and the offset at which it is stuck. [crashSiteSpecs] declares these facts.
func (c crashSite) listFacts() []diagnose.Fact {
	last := c.lastCrash()

	var values facts.Values
	values.Text("partition", c.Name())
	values.Text("topic", c.Topic)
	values.Count("number", int(c.Partition))
	values.Time("last", last.droppedBy)
	values = append(values,
		diagnose.FactCount("offset", float64(c.offset())),
		diagnose.FactText("client", last.member.ClientID),
	)

	return slices.Concat(values, c.listCrashLogFacts())
}

// listSuspectedCrashFacts returns the name, the offset and other facts of a stuck partition whose consumers keep being
// evicted, although nothing shows yet that they crash. A person may later confirm that the processes restart. The
// playbook then goes on with the steps for a crash loop, which need these facts.
func listSuspectedCrashFacts(l *loss) []diagnose.Fact {
	site, isSuspected := l.findSuspectedCrashSite()
	if !isSuspected {
		return nil
	}

	return site.listFacts()
}

// findSuspectedCrashSite returns the stuck partition of the member's group that has lost its consumer most often, as
// one does whose next record crashes each reader. The member needn't have held that partition.
func (l *loss) findSuspectedCrashSite() (_ crashSite, found bool) {
	if l.isFromLogOnly() {
		return crashSite{}, false
	}

	sites := l.history.listCrashSites()
	if len(sites) == 0 {
		return crashSite{}, false
	}

	return sites[0], true
}

// writeCrashCard sets the headline and summary of a finding about consumers that keep crashing. othersMoved says that
// some partition has made progress since the first crash. Only then does the card blame a bad record in the stuck
// partitions (sites). Otherwise the consumers may be unable to start at all.
func (s *groupHistory) writeCrashCard(outcome *diagnose.Outcome, sites []crashSite, othersMoved bool) {
	outcome.Inferred = []string{"in a crash loop", "crash"}

	if !othersMoved {
		outcome.Headline = s.title() + ": all consumers are in a crash loop"
		outcome.Past = s.title() + ": all consumers were in a crash loop"
		outcome.Summary = "Either a bad record crashes them, or they can't start."

		return
	}

	var names []string
	for _, site := range sites {
		names = append(names, site.Name())
	}

	where := " when they read " + say.Some(names, len(names))
	outcome.Headline = s.title() + ": consumers crash" + where
	outcome.Past = s.title() + ": consumers crashed" + where

	place := "at offset " + say.Count(sites[0].offset())
	record := "one bad record there"

	if len(sites) > 1 {
		place = "at the same offsets"
		record = "a bad record"
	}

	outcome.Summary = fmt.Sprintf("They always stop %s. That points to %s.", place, record)
}
