package groups

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// maxCitedSites bounds the partitions that a crash loop cites.
const maxCitedSites = 3

// buildCrashLoopOutcome builds the finding. The sites are its scope, worst first; the facts are those of the first.
func (s *groupHistory) buildCrashLoopOutcome(sites []crashSite) diagnose.Outcome {
	worst := sites[0]
	last := worst.lastCrash()
	lost := s.listCrashedMembers(sites)

	// If nothing was committed since the first crash, the program may fail at its start.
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
	didMoreThanFreeze := func(l *loss) bool { return !l.mayHaveOnlyFrozen() }
	mayHaveFrozen := !died && !slices.ContainsFunc(worst.lost, didMoreThanFreeze)

	s.writeCrashCard(&outcome, sites, lost, othersMoved, mayHaveFrozen)

	if !died {
		outcome.Missing = append(outcome.Missing, "the consumers' logs, which would confirm the crashes")

		switch {
		case mayHaveFrozen:
			outcome.Alternatives = []diagnose.Alternative{{
				Class:   diagnose.SessionTimeout,
				Because: "a process that blocks or freezes for its session timeout goes and comes back alike",
			}}
			outcome.NamesOpen = true
		case s.countMembers() == 0:
			outcome.Alternatives = []diagnose.Alternative{{
				Class:   diagnose.GroupWithoutMembers,
				Because: "somebody may have stopped them",
			}}
			outcome.Summary += " Less likely: somebody stopped them."
			outcome.NamesOpen = true
		}
	}

	isSkippable := died && othersMoved && s.isOnlySuspectRecord(sites)
	outcome.Facts = s.listCrashLoopFacts(sites, lost, isSkippable, mayHaveFrozen)

	return outcome
}

// listCrashedMembers returns the members that crashed on any site: the last one of the worst site, and then the others,
// latest first.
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

// listCrashLoopFacts returns the facts that crashLoopRule provides.
func (s *groupHistory) listCrashLoopFacts(sites []crashSite, lost lossScope, isSkippable, mayHaveFrozen bool) []diagnose.Fact {
	worst := sites[0]
	last := worst.lastCrash()

	var values facts.Values
	values.Text("group", s.group.ID)
	values.Text("partition", worst.Name())
	values.Text("topic", worst.Topic)
	values.Count("number", int(worst.Partition))
	values.Count("partitions", len(sites))
	values.Count("lost_members", len(lost))

	if consumers := len(lost.keepLatest()); consumers < len(lost) {
		values.Count("lost_consumers", consumers)
	}

	values.Text("host", hostOf(last.member))
	values.Time("first_at", worst.began)
	values.Time("last", last.droppedBy)
	values = append(values,
		diagnose.FactCount("offset", float64(worst.offset())),
		diagnose.FactText("client", last.member.ClientID),
		diagnose.FactYes("skippable", isSkippable),
	)

	if mayHaveFrozen {
		values.Text("undecided_end", "yes")
	}

	return slices.Concat(values, worst.listCrashLogFacts(s.facts.Evidence))
}

// isOnlySuspectRecord reports whether nothing but the record at the first site's offset explains its crashes.
func (s *groupHistory) isOnlySuspectRecord(sites []crashSite) bool {
	worst := sites[0]

	// With auto.offset.reset=none, one offset out of range ends a consumer of many partitions.
	anyOutOfRange := slices.ContainsFunc(s.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.OffsetDeleted() || p.Committed > p.End
	})
	wasRewound := worst.Jump.To < worst.Jump.From

	if !worst.OffsetInLog() || anyOutOfRange || wasRewound {
		return false
	}

	return !slices.ContainsFunc(sites[1:], worst.sharesCrashesWith)
}

// mayHaveOnlyFrozen reports whether nothing shows that the member's process ended: it wasn't seen to leave, and no new
// host took its place.
func (l *loss) mayHaveOnlyFrozen() bool {
	return l.mayBeCausedBy(diagnose.SessionTimeout) && l.pod.ended != diagnose.Yes && !l.rejoinedFromOtherHost()
}

// writeCrashCard sets a crash loop's headline and summary. They name the partitions only if others moved on; otherwise
// no record may be to blame.
func (s *groupHistory) writeCrashCard(outcome *diagnose.Outcome, sites []crashSite, lost lossScope, othersMoved, mayHaveFrozen bool) {
	lag, _ := health.FormatLag(timeline.Of(s.facts, s.group))
	first := slices.MinFunc(lost, compareLossesByDroppedBy)
	times := formatTimes(len(lost)) + " in the last " + say.Ago(s.facts.At().Sub(first.droppedBy))

	words := crashWords
	if mayHaveFrozen {
		words = crashOrBlockWords
	}

	if !othersMoved {
		outcome.Headline = s.title() + ": all consumers " + words.loop
		outcome.Past = s.title() + ": all consumers " + words.pastLoop
		outcome.Summary = fmt.Sprintf("%s %s. Nothing is committed; lag is %s. %s", words.lost, times, lag, words.reasons)

		return
	}

	var names []string
	for _, site := range sites {
		names = append(names, site.Name())
	}

	where := " when they read " + say.Some(names, len(names))
	outcome.Headline = s.title() + ": consumers " + words.fail + where
	outcome.Past = s.title() + ": consumers " + words.failed + where

	place := "all at offset " + say.Count(sites[0].offset())
	record := "one bad record there"

	if len(sites) > 1 {
		place = "always at the same offsets"
		record = "a bad record there"
	}

	outcome.Summary = fmt.Sprintf("%s %s, %s. Most likely %s %s them. Lag is %s.",
		words.lost, times, place, record, words.effect, lag)
}

// crashLoopWords are the parts of a crash loop's card that depend on whether the processes are known to end.
type crashLoopWords struct{ loop, pastLoop, fail, failed, lost, effect, reasons string }

var crashWords = crashLoopWords{
	loop:     "are in a crash loop",
	pastLoop: "were in a crash loop",
	fail:     "crash",
	failed:   "crashed",
	lost:     "Consumers crashed",
	effect:   "crashes",
	reasons:  "Either a bad record crashes them, or they can't start.",
}

var crashOrBlockWords = crashLoopWords{
	loop:     "crash or block, again and again",
	pastLoop: "crashed or blocked, again and again",
	fail:     "crash or block",
	failed:   "crashed or blocked",
	lost:     "Consumers were evicted",
	effect:   "crashes or blocks",
	reasons:  "Their heartbeats stop. I can't tell whether they crash, or a record or their start blocks them.",
}
