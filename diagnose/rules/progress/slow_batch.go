package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func slowBatchRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(allowForEvictions(judgeSlowBatch)), Signs: []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.SlowBatch,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"every partition of a consumer that has new records is stuck",
			"it is a member, so its heartbeats go on, and nothing shows that it polls",
			"while a classic group rebalances, nobody reads: then it is the one that stopped before all others",
		},
		Source:   "KIP-62: heartbeats have a thread of their own, so they go on while a batch hangs; Java and librdkafka leave the group after max.poll.interval.ms without a poll, other clients don't",
		Explains: []diagnose.Class{diagnose.LagStableGroup},
		Provides: withScopeFacts(
			ownedFact,
			diagnose.FactSpec{Name: "since", Unit: diagnose.UnitTime, Meaning: "its last sign of progress"},
			diagnose.FactSpec{Name: "started", Unit: diagnose.UnitTime, Meaning: "when its consumers started, if they have committed nothing since", Optional: true},
			diagnose.FactSpec{Name: "consumers", Unit: diagnose.UnitCount, Meaning: "how many hang"},
			diagnose.FactSpec{Name: "all", Unit: diagnose.UnitText, Meaning: "yes when no consumer of the group moves, else no"},
		),
	}}
}

func judgeSlowBatch(t *table) diagnose.Outcome {
	if o, blind := t.checkCommitHistory(); blind {
		return o
	}
	if t.waits {
		return t.judgeRebalanceWait()
	}

	busy, _ := t.splitStuckReaders()
	switch {
	case !t.settled:
		return diagnose.Excluded("the group has no consumer, or it is rebalancing")
	case len(busy) == 0:
		return diagnose.Excluded("no consumer has stopped as a whole")
	}

	c, now, rows := busy[0], t.f.At(), listStuck(busy)
	since := t.findStop(c)

	lastStop := since // what is said of several holds only since the last of them stopped
	for _, b := range busy {
		lastStop = timeline.Later(lastStop, t.findStop(b))
	}

	all := len(busy) > 1 && !t.readsOnAfter(lastStop)
	o := t.newOutcome(rows, t.describeStall)
	o.Headline = fmt.Sprintf("Group %s: a consumer has stopped committing", t.g.ID)
	o.Past = fmt.Sprintf("Group %s had a consumer that committed nothing", t.g.ID)
	o.Summary = fmt.Sprintf("Consumer %s is alive, and owns %s.", t.describeMember(c.Member), namePartitions(rows))
	o.Facts = append(o.Facts, diagnose.FactTime("since", since), diagnose.FactCount("consumers", float64(len(busy))), diagnose.FactYes("all", all))
	o.Alternatives = []diagnose.Alternative{{Class: diagnose.StuckPartition, Because: "a consumer that polls and fails on the same record each time, or has paused, looks alike until max.poll.interval.ms expires"}}
	o.Decides = "what its thread is doing: a thread dump, or the end of its log"
	t.addUnseenPollTimeout(&o)

	for _, b := range busy[:min(len(busy), diagnose.MaxMembers)] {
		o.Members = append(o.Members, diagnose.MemberLine{Consumer: t.nameMember(b.Member), Host: hostOf(b.Member), State: "no commit for " + say.Ago(now.Sub(t.findStop(b)))})
	}

	if len(busy) > 1 {
		count := say.Count(len(busy))
		if len(busy) < len(t.st.Members) {
			count += " of " + say.Count(len(t.st.Members))
		}

		o.Headline = fmt.Sprintf("Group %s: %s consumers have stopped committing", t.g.ID, count)
		o.Past = fmt.Sprintf("Group %s had %d consumers that committed nothing", t.g.ID, len(busy))
		o.Summary = fmt.Sprintf("They are alive, and own %s.", namePartitions(rows))
	}

	rival := say.Fitting(len(busy), " It is", " They are") + " slow, hung or retrying."
	if all && len(busy) == t.countOwners() {
		o.Headline = fmt.Sprintf("Group %s: all consumers have stopped committing", t.g.ID)
		who := say.Fitting(len(busy)-1, "Both", "All "+say.Count(len(busy)))
		if len(busy) < len(t.st.Members) {
			who = "Its"
		}

		o.Summary = who + " consumers are alive. They may be waiting for a database or service."
		rival = ""
	}

	if at := findJoinWithoutCommit(busy); !at.IsZero() {
		o.Headline = t.describeSilent(len(busy))
		o.Summary = fmt.Sprintf("They started at %s. Either they are still in their first batch, or this version doesn't commit.", say.Clock(at))
		rival = ""
		o.Facts = append(o.Facts, diagnose.FactTime("started", at))
	}

	t.capUrgency(&o)
	o.Summary += rival
	o.NamesOpen = true

	if at := c.leavesAt(); !at.IsZero() {
		o.Provisional = true
		if !findJoinWithoutCommit(busy).IsZero() {
			return o // it may poll all the time
		}

		if limit := c.polled.Add(c.limit); limit.After(now) {
			o.Now = fmt.Sprintf("At %s `max.poll.interval.ms` expires.", say.Clock(limit))
		} else if at.After(now) {
			o.Now = "An eviction is due at " + say.Clock(at) + "."
		}

		o.NextCheckSeconds = max(15, int(at.Sub(now).Seconds())+15)
	}

	return o
}

func (t *table) lostMemberSince(since time.Time) bool {
	return slices.ContainsFunc(t.f.Past, func(past facts.GroupPast) bool {
		return past.Group == t.g.ID && past.Last != nil && past.Last.At.After(since)
	})
}

// addUnseenPollTimeout names the loop that a stall may belong to, where the records of an earlier loss weren't read.
func (t *table) addUnseenPollTimeout(o *diagnose.Outcome) {
	if !t.g.History.Usable() && t.lostMemberSince(t.f.From()) {
		const because = "the member that was lost before may have exceeded max.poll.interval.ms on the same records"
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.PollInterval, Because: because})
	}
}

// readsOnAfter reports whether a partition is still read after others have stopped. One that keeps up may have no lag.
func (t *table) readsOnAfter(stop time.Time) bool {
	return slices.ContainsFunc(t.rows, func(r row) bool {
		hasMoved := !r.StillLonger && r.Still.Sub(stop) > together
		return r.stands.IsZero() && (r.waiting > 0 || hasMoved)
	})
}

// countOwners counts the consumers that have a partition.
func (t *table) countOwners() int {
	if _, hasUnowned := t.rowsOf[""]; hasUnowned {
		return len(t.rowsOf) - 1
	}
	return len(t.rowsOf)
}

// defaultPollLimit is max.poll.interval.ms in every library that has it.
const defaultPollLimit = 5 * time.Minute

// allowForEvictions adds to a stall that has outlasted the usual poll limit that its owners may be evicted in turn,
// where nothing shows the group's earlier members.
func allowForEvictions(judge func(*table) diagnose.Outcome) func(*table) diagnose.Outcome {
	return func(t *table) diagnose.Outcome {
		o := judge(t)
		long := t.filterRows(func(r row) bool { return !r.stands.IsZero() && t.f.At().Sub(r.stands) > defaultPollLimit })
		if o.Answer == diagnose.Yes && len(long) > 0 && !t.g.History.Usable() && !t.f.Evidence.Watcher.Usable() {
			o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.PollInterval, Because: "earlier owners may have been evicted on the same records"})
			o.Missing = append(o.Missing, "the group's earlier members")
		}

		return o
	}
}
