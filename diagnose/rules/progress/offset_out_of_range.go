package progress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// resets is how long a consumer with auto.offset.reset may take to notice that its offset is out
// of range, and to commit a valid one.
const resets = time.Minute

func offsetOutOfRangeRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeOutOfRange), Signs: []diagnose.SignKind{diagnose.SignDeleted, diagnose.SignStalled, diagnose.SignUnread, diagnose.SignChurn}, Rule: diagnose.Rule{
		Class: diagnose.OffsetOutOfRange,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"the committed offset lies past the end of the partition, and hasn't changed for a minute; or it lies below the log's start, and has stalled",
			"the group has consumers, or has had one since the offset stopped",
		},
		Source:   "a log that is truncated or created again ends before the group's offsets; with auto.offset.reset=none a consumer then stops at OFFSET_OUT_OF_RANGE, while librdkafka by default reads on and commits no lower offset; recorded on 3.9.2 and 4.4.0",
		Explains: []diagnose.Class{diagnose.LagStableGroup, diagnose.StuckPartition, diagnose.SlowBatch, diagnose.CrashLoop, diagnose.RebalanceStorm, diagnose.RollingDeploy, diagnose.RecordsExpiring},
		Provides: withScopeFacts(
			diagnose.FactSpec{Name: "numbers", Unit: diagnose.UnitText, Meaning: "the topic's partitions that are out of range, as 0,2"},
			diagnose.FactSpec{Name: "to_read", Unit: diagnose.UnitCount, Meaning: "the records that the group reads after the advised reset, at most"},
			diagnose.FactSpec{Name: "recreated", Unit: diagnose.UnitText, Meaning: "yes if every record is younger than the offset past the log's end, else no", Optional: true},
			diagnose.FactSpec{Name: "resume_at", Unit: diagnose.UnitTime, Meaning: "a minute before the offset stopped, where the log may have been truncated", Optional: true},
			diagnose.FactSpec{Name: "log_start", Unit: diagnose.UnitCount, Meaning: "the log start offset, if the committed offset is below it", Optional: true},
			diagnose.FactSpec{Name: "gone", Unit: diagnose.UnitCount, Meaning: "unread records that were deleted, where the offset lies below the log's start", Optional: true},
		),
	}}
}

func judgeOutOfRange(t *table) diagnose.Outcome {
	if o, below := judgeBelowStart(t); below {
		return o
	}

	rows := t.filterRows(func(r row) bool {
		return r.End >= 0 && r.Committed > r.End && !r.Still.IsZero() && t.f.At().Sub(r.Still) >= max(resets, pauses*time.Duration(r.PauseSeconds)*time.Second)
	})

	if len(rows) == 0 || !t.settled {
		return diagnose.Excluded("no offset of the group lies past the end of its partition")
	}

	r := rows[0]
	rows = slices.DeleteFunc(rows, func(x row) bool { return x.Topic != r.Topic })
	o := t.newOutcome(rows, func(r row) string {
		return fmt.Sprintf("committed offset %s, the log ends at %s", say.Count(r.Committed), say.Count(r.End))
	})
	o.Headline = fmt.Sprintf("Group %s is stuck on topic %s: its offsets are out of range", t.g.ID, r.Topic)
	o.Past = fmt.Sprintf("Group %s was stuck on topic %s: its offsets were out of range", t.g.ID, r.Topic)
	o.Summary = "They are past the log end offset, and older than every record. Most likely the topic was deleted and recreated."
	o.Facts = append(o.Facts, diagnose.FactYes("recreated", isRecreated(rows)))
	var resumeAt time.Time

	if !isRecreated(rows) {
		// A commit follows the read, so the log may have been cut a little earlier.
		resumeAt = slices.MinFunc(rows, func(a, b row) int { return a.Still.Compare(b.Still) }).Still.Add(-resets)

		// The reset goes by the records' timestamps, which may follow either clock. The earlier one skips nothing.
		resumeAt = resumeAt.Add(min(0, time.Duration(t.g.Progress.BrokersAheadSeconds)*time.Second))
		o.Headline = fmt.Sprintf("Group %s has committed past the end of %s", t.g.ID, nameBriefly(rows))
		o.Past = fmt.Sprintf("Group %s had committed past the end of %s", t.g.ID, nameBriefly(rows))
		o.Summary = "The log was truncated, the topic recreated, or the offset set too high. Its consumers have stopped, or read on without committing."
		o.Missing = []string{"OFFSET_OUT_OF_RANGE in a consumer's log"}
		o.Facts = append(o.Facts, diagnose.FactTime("resume_at", resumeAt))
	}

	o.Facts = append(o.Facts, describeReset(rows, resumeAt)...)
	return o
}

// judgeBelowStart finds consumers that can't get past deleted records. One that resets its
// offset by itself moves on within a commit.
func judgeBelowStart(t *table) (diagnose.Outcome, bool) {
	deleted, _ := t.health.Sign(diagnose.SignDeleted)
	rows := t.filterRows(func(r row) bool {
		tried := len(t.st.Members) > 0 || diagnose.HadMembersAfter(t.g, r.Still.Add(together))
		return r.TopicPartition == deleted.Partition && tried && r.measured.Stalled()
	})

	if len(rows) == 0 {
		return diagnose.Outcome{}, false
	}

	r := rows[0]

	// The card names the partitions that its command resets.
	rows = putFirst(r.TopicPartition, t.filterRows(func(x row) bool { return x.Topic == r.Topic && x.OffsetDeleted() }))
	o := t.newOutcome(rows, describeLogStart)
	o.Headline = fmt.Sprintf("Group %s is stuck on %s: %s out of range", t.g.ID, nameBriefly(rows), say.Fitting(len(rows), "its offset is", "offsets"))
	o.Past = fmt.Sprintf("Group %s was stuck on %s: %s out of range", t.g.ID, nameBriefly(rows), say.Fitting(len(rows), "its offset was", "offsets"))
	o.Summary = fmt.Sprintf("Its next %s records were deleted.", say.Count(countDeleted(rows)))
	o.Missing = []string{"OFFSET_OUT_OF_RANGE in a consumer's log"}
	o.Facts = append(o.Facts, diagnose.FactCount("gone", float64(countDeleted(rows))), diagnose.FactCount("log_start", float64(r.Start)))
	o.Facts = append(o.Facts, describeReset(rows, time.Time{})...)

	return o, true
}

// isRecreated says that the group reached its offsets before any of the present records was
// written. A truncated log keeps older ones.
func isRecreated(rows []row) bool {
	isNew := func(r row) bool { return r.FirstAt.After(r.Still) && !r.Misdated }
	return slices.ContainsFunc(rows, isNew) && !slices.ContainsFunc(rows, func(r row) bool { return r.End > r.Start && !isNew(r) })
}

// describeReset names the partitions to reset, and counts their records from a moment on, at
// most. The zero time stands for the log's start.
func describeReset(rows []row, from time.Time) []diagnose.Fact {
	var numbers []string
	var records int64
	for _, r := range slices.SortedFunc(slices.Values(rows), func(a, b row) int { return a.index - b.index }) {
		offset := max(0, r.Start)
		for _, end := range r.Ends {
			if !end.T.After(from) && !r.Misdated && int64(end.V) <= r.End {
				offset = max(offset, int64(end.V))
			}
		}

		numbers = append(numbers, fmt.Sprint(r.Partition))
		records += max(0, r.End-offset)
	}

	return []diagnose.Fact{diagnose.FactText("numbers", strings.Join(numbers, ",")), diagnose.FactCount("to_read", float64(records))}
}
