package progress

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func stuckPartitionRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(allowForEvictions(judgeStuck)), Signs: []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.StuckPartition,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"the partition has lag below its last stable offset, and the committed offset hasn't changed for 2 min, and for three times as long as it usually takes",
			"its consumer polls: its other partitions move, it commits the same offset again, or it is still a member after its poll limit",
			"it isn't just slow: one of its partitions that move keeps up",
		},
		Corroboration: []string{"the consumer's other partitions move"},
		Source:        "a consumer that fails on a record seeks back to it for ever; a paused partition stays paused until resume(), also over a rebalance (spring-kafka#4708)",
		Explains:      []diagnose.Class{diagnose.LagStableGroup},
		Provides: append(withScopeFacts(
			ownedFact,
			diagnose.FactSpec{Name: "since", Unit: diagnose.UnitTime, Meaning: "since when"},
			diagnose.FactSpec{Name: "started", Unit: diagnose.UnitTime, Meaning: "when its consumers started, if they have committed nothing since", Optional: true},
			diagnose.FactSpec{Name: "gets_other_records", Unit: diagnose.UnitText, Meaning: "yes when the consumer gets other records from the same leader, which excludes a wait for fetch.min.bytes"},
			diagnose.FactSpec{Name: "to_read", Unit: diagnose.UnitCount, Meaning: "the records from the log start offset on, if the committed offset is below it", Optional: true},
			diagnose.FactSpec{Name: "log_start", Unit: diagnose.UnitCount, Meaning: "the log start offset, if the committed offset is below it", Optional: true},
		), facts.FailingRecordSpecs()...),
	}}
}

func judgeStuck(t *table) diagnose.Outcome {
	if o, blind := t.checkCommitHistory(); blind {
		return o
	}

	_, stuck := t.splitStuckReaders()
	switch {
	case !t.settled:
		return diagnose.Excluded("the group has no consumer, or it is rebalancing")
	case len(stuck) == 0:
		return diagnose.Excluded("every partition with new records has moved, or its consumer is late, throttled or has stopped as a whole")
	}

	rows := listStuck(stuck)
	r := t.findSuspect(rows)
	rows = putFirst(r.TopicPartition, rows)

	c := stuck[slices.IndexFunc(stuck, func(c reader) bool { return c.ID == r.Owner })]
	record, isLogged := t.f.FindFailingRecord(t.g.ID, r.PartitionProgress)

	o := t.newOutcome(rows, t.describeStall)
	o.Headline = fmt.Sprintf("Group %s is stuck on %s", t.g.ID, namePartitions(rows))
	o.Past = fmt.Sprintf("Group %s was stuck on %s", t.g.ID, namePartitions(rows))
	o.Summary = fmt.Sprintf("Consumer %s still polls, but commits nothing past offset %s%s. %s",
		t.describeMember(c.Member), say.Count(r.Committed), say.Fitting(len(rows), "", " of "+r.Name()), describeBlocker(record))
	o.Facts = append(o.Facts, diagnose.FactTime("since", r.stands))

	// Brokers can't see why a client asks for nothing: retries with a delay pause on purpose.
	o.Missing = []string{"whether it is paused on purpose"}
	o.Decides = "the log of " + t.describeMember(c.Member) + " since " + say.Clock(r.stands) + ". If an error repeats, a record keeps failing; if there is none, the partition is paused"
	if at := findJoinWithoutCommit(stuck); !at.IsZero() {
		o.Headline = t.describeSilent(len(stuck))
		o.Summary = fmt.Sprintf("They started at %s, and they do poll. That points to a version that doesn't commit, so a restart would reprocess everything since then.", say.Clock(at))
		o.Decides = "whether this version commits: enable.auto.commit, or a call to commit"
		o.Facts = append(o.Facts, diagnose.FactTime("started", at))
	}

	t.capUrgency(&o)
	o.Facts = append(o.Facts, diagnose.FactYes("gets_other_records", c.fetchesFromSameLeader(r)))
	if r.OffsetDeleted() {
		o.Facts = append(o.Facts, diagnose.FactCount("log_start", float64(r.Start)), diagnose.FactCount("to_read", float64(r.Waiting())))
	}

	o.Facts = append(o.Facts, record.ListFacts()...)

	if isLogged {
		o.Citations = append(o.Citations, record.Citation)
	} else {
		o.Citations = append(o.Citations, t.citeRepeatedError(r)...)
	}

	if len(c.moves) > 0 {
		o.Citations = append(o.Citations, t.citeRow(c.moves[0], t.nameMember(c.Member)+" committed a new offset at "+say.Clock(c.moves[0].Still)))
	} else {
		o.Missing = append(o.Missing, "another partition of the same consumer that moves")
	}

	return o
}

// findSuspect returns the stuck partition that most likely holds the failing record: one that a log names, or else the
// one that stopped first. A record that makes every poll fail also stops the consumer's other partitions, sooner or
// later. The stop is dated across owners, since a rebalance starts all their stalls anew at the same moment.
func (t *table) findSuspect(stuck []row) row {
	suspects := slices.DeleteFunc(slices.Clone(stuck), func(r row) bool {
		_, isLogged := t.f.FindFailingRecord(t.g.ID, r.PartitionProgress)
		return !isLogged
	})
	if len(suspects) == 0 {
		suspects = stuck
	}

	stoppedAt := func(r row) time.Time { return cmp.Or(r.measured.WaitingSince, r.stands) }

	return slices.MinFunc(suspects, func(a, b row) int { return stoppedAt(a).Compare(stoppedAt(b)) })
}

// describeBlocker says what holds a partition back, as far as a log tells.
func describeBlocker(record facts.FailingRecord) string {
	switch {
	case record.IsSkippable():
		return "The log shows that this record can't be deserialized."
	case record.Count > 0:
		return "The log has an error at offset " + say.Count(record.Offset) + "."
	default:
		return "Either a record blocks it, or the partition is paused."
	}
}

// citeRepeatedError points to an error of the user's log that began with the stall and repeats.
// Nothing proves that it is this consumer's, so it changes no verdict.
func (t *table) citeRepeatedError(r row) []diagnose.Citation {
	e := t.f.Evidence
	i := slices.IndexFunc(e.LogText.Findings, func(f diagnose.LogFinding) bool {
		return f.Level == "ERROR" && f.Count > 1 && (f.Group == "" || f.Group == t.g.ID) && f.First.Sub(r.stands).Abs() < standsAfter
	})

	if i < 0 || !e.Logs.Usable() {
		return nil
	}

	line := e.LogText.Findings[i]
	words := "the log has " + cmp.Or(line.Exception, "the same error") + " " + say.Count(line.Count) + " times"

	return []diagnose.Citation{facts.CiteLog(e, i, words)}
}

// fetchesFromSameLeader reports whether the leader of a stuck partition still answers this consumer.
// fetch.min.bytes holds back a broker's whole response, never one partition of it. A commit
// soon after the stop may be for records that were fetched before.
func (c reader) fetchesFromSameLeader(stuck row) bool {
	return slices.ContainsFunc(c.moves, func(r row) bool {
		return r.Leader == stuck.Leader && r.Still.Sub(stuck.stands) > standsAfter/2
	})
}
