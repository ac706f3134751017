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

// cleanup is how long after its timeout a transaction may live: coordinators look for such
// every 10 s (transaction.abort.timed.out.transaction.cleanup.interval.ms).
const cleanup = time.Minute

func openTransactionRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeOpenTransaction), Signs: []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.OpenTransaction,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"the group is at the last stable offset, or stopped when that did, and the log goes on behind it",
			"it has been there for 2 min, and for three times as long as it usually takes",
		},
		Corroboration: []string{"the producer whose transaction begins there is known"},
		Source:        "KIP-98: consumers with read_committed get nothing from the first open transaction on; KIP-664 shows whose it is; it hangs if its coordinator doesn't list the partition (KAFKA-9144, KIP-890)",
		Explains:      []diagnose.Class{diagnose.LagStableGroup},
		Provides: withScopeFacts(
			diagnose.FactSpec{Name: "first", Unit: diagnose.UnitCount, Meaning: "the offset where the transaction begins"},
			diagnose.FactSpec{Name: "held", Unit: diagnose.UnitCount, Meaning: "the records from there to the log's end"},
			diagnose.FactSpec{Name: "since", Unit: diagnose.UnitTime, Meaning: "since when the group waits for it"},
			diagnose.FactSpec{Name: "transaction", Unit: diagnose.UnitText, Meaning: "its transactional id", Optional: true},
			diagnose.FactSpec{Name: "ends_at", Unit: diagnose.UnitTime, Meaning: "when its coordinator ends it", Optional: true},
			diagnose.FactSpec{Name: "hangs", Unit: diagnose.UnitText, Meaning: "yes when nobody will end it by itself, no when its coordinator will, unknown without its timeout"},
		),
	}}
}

// stoppedWithTransaction reports whether the committed offset stopped when the last stable offset did: at the
// transaction's start or, if that is unknown, only a few seconds' worth of records before it. Consumers skip aborted
// records without committing them, so the two offsets need not be equal.
func (t *table) stoppedWithTransaction(r row) bool {
	moment := max(together, 2*r.measured.Pause)
	if x, ok := t.findTransaction(r); ok && !t.g.Progress.Transactions[x].Started.IsZero() && !isOrphaned(t.g.Progress.Transactions[x], r) {
		return t.g.Progress.Transactions[x].Started.Sub(r.Still).Abs() <= moment && r.measured.Stalled()
	}
	return r.measured.Stalled() && float64(r.waiting) <= r.measured.In.PerMinute*moment.Minutes()
}

// isOrphaned says that the coordinator knows nothing of the open transaction, as find-hanging
// tests it. In evidence without its list, the producer has begun another one since the block.
func isOrphaned(x diagnose.Transaction, r row) bool {
	if x.Listed != nil {
		return !*x.Listed
	}
	return !r.Misdated && x.Started.Sub(timeline.Later(x.Last, timeline.Later(r.Still, r.Oldest))) > cleanup
}

// findTransaction is the index of the transaction that begins at the last stable offset.
func (t *table) findTransaction(r row) (int, bool) {
	i := slices.IndexFunc(t.g.Progress.Transactions, func(x diagnose.Transaction) bool {
		return x.TopicPartition == r.TopicPartition && x.First == r.Stable
	})
	return i, i >= 0
}

func judgeOpenTransaction(t *table) diagnose.Outcome {
	held := t.filterRows(func(r row) bool { return r.held && !r.stands.IsZero() })
	if o, blind := t.checkCommitHistory(); blind && len(held) == 0 {
		return o
	}

	if len(held) == 0 {
		return diagnose.Excluded("no open transaction holds the group back")
	}

	r, now := sortByStall(held)[0], t.f.At()
	o := t.newOutcome(held, func(r row) string {
		return fmt.Sprintf("the last stable offset is %s, the log ends at %s", say.Count(r.Stable), say.Count(r.End))
	})
	o.Headline = fmt.Sprintf("Group %s is blocked by an open transaction on %s", t.g.ID, namePartitions(held))
	o.Past = fmt.Sprintf("Group %s was blocked by an open transaction on %s", t.g.ID, namePartitions(held))
	o.Summary = "It has read up to the last stable offset."
	o.Inferred = []string{"blocked"}
	o.Facts = append(o.Facts, diagnose.FactCount("first", float64(r.Stable)), diagnose.FactCount("held", float64(r.End-r.Stable)), diagnose.FactTime("since", r.stands))

	if r.waiting > markers {
		o.Summary = "It stopped when the last stable offset did."
		o.Missing = append(o.Missing, fmt.Sprintf("whether the %s records before the transaction were aborted, which would leave them uncommitted", say.Count(r.waiting)))
	}

	i, known := t.findTransaction(r)
	if !known {
		o.Missing = append(o.Missing, "whose transaction it is")
		o.Facts = append(o.Facts, diagnose.FactText("hangs", "unknown"))
		return o
	}

	x := t.g.Progress.Transactions[i]
	if x.ID == "" {
		o.Missing = append(o.Missing, "the transactional id of producer "+fmt.Sprint(x.ProducerID))
		o.Facts = append(o.Facts, diagnose.FactText("hangs", "unknown"))
		return o
	}

	o.Facts = append(o.Facts, diagnose.FactText("transaction", x.ID))
	seen := fmt.Sprintf("transaction %s, open since %s, timeout %s", x.ID, say.Clock(x.Started), say.Ago(time.Duration(x.TimeoutMS)*time.Millisecond))
	ends := x.Started.Add(time.Duration(x.TimeoutMS) * time.Millisecond)
	overdue := now.After(ends.Add(cleanup))

	switch {
	case isOrphaned(x, r):
		seen = fmt.Sprintf("the coordinator of %s no longer tracks its transaction on %s", x.ID, r.Name())
		o.Facts = append(o.Facts, diagnose.FactYes("hangs", true))
		o.Summary += fmt.Sprintf(" Transaction %s hangs: no timeout or restart ends it.", x.ID)
	// Its end is being written, its coordinator is late, or nothing is known.
	case x.Started.IsZero() || x.TimeoutMS <= 0 || x.State != "Ongoing" || (overdue && x.Listed != nil):
		o.Facts = append(o.Facts, diagnose.FactText("hangs", "unknown"))
		o.Missing = append(o.Missing, "whether the transaction "+x.ID+" is about to end")
	case overdue:
		o.Facts = append(o.Facts, diagnose.FactYes("hangs", true))
		o.Summary += fmt.Sprintf(" Transaction %s hangs: Kafka won't abort it.", x.ID)
	default:
		o.Facts = append(o.Facts, diagnose.FactYes("hangs", false), diagnose.FactTime("ends_at", ends))
		o.Now = fmt.Sprintf("The transaction times out at %s.", say.Clock(ends))
		o.NextCheckSeconds = max(15, int(ends.Sub(now).Seconds())+15)
	}

	o.Citations = append(o.Citations, facts.Cite(diagnose.PathOfGroup(t.g.ID, fmt.Sprintf("progress.transactions[%d]", i)), seen, t.g.Progress.TransactionsReading))
	return o
}
