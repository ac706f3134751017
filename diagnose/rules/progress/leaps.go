package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A consumer whose next record was deleted moves its offset by auto.offset.reset and reads on,
// often without lag. What remains is one long commit, and an OFFSET_OUT_OF_RANGE at the leader.

const (
	smallestLeap = 50
	// A leap is leapSize times as long as the commits around it, and leapPace times as fast as
	// the one before: where commits were thinned out, steps are long but no faster.
	leapSize, leapPace = 4, 2
)

// leap is a commit that passed over records which the log no longer has.
type leap struct {
	row
	from, to diagnose.Commit
}

// isPurged says that Streams deletes what it has read of a topic.
func isPurged(topic string) bool { return strings.HasSuffix(topic, "-repartition") }

// findLeaps returns the leaps of the window, oldest first.
func (t *table) findLeaps() (out []leap) {
	for _, r := range t.rows {
		if isPurged(r.Topic) {
			continue
		}

		c := timeline.Of(t.f, t.g).ListMoves(r.TopicPartition) // a consumer may repeat its offset while it works
		for i := 2; i+1 < len(c); i++ {
			before := c[i-1].Offset - c[i-2].Offset
			size := c[i].Offset - c[i-1].Offset
			after := c[i+1].Offset - c[i].Offset
			long := size >= max(smallestLeap, leapSize*before, leapSize*after) && before > 0
			fast := float64(size)*c[i-1].At.Sub(c[i-2].At).Seconds() >= leapPace*float64(before)*c[i].At.Sub(c[i-1].At).Seconds()

			if long && fast && c[i-1].Offset < r.Start && c[i].At.After(t.f.From()) && !c[i].At.Equal(r.Jump.At) {
				out = append(out, leap{r, c[i-1], c[i]})
			}
		}
	}

	slices.SortStableFunc(out, func(a, b leap) int { return a.to.At.Compare(b.to.At) })
	return out
}

// judgeLeaps reports the last leap that came with an OFFSET_OUT_OF_RANGE. Without that error it was a burst, read at once.
func judgeLeaps(t *table) diagnose.Outcome {
	o := diagnose.Excluded("no unread record is close to the end of its topic's retention")
	passedDeleted := func(r row) bool {
		return len(r.Commits) > 0 && int64(r.Commits[0].V)+smallestLeap <= r.Start && !isPurged(r.Topic)
	}

	if _, seen := diagnose.LastCommit(t.g); !seen && slices.ContainsFunc(t.rows, passedDeleted) {
		return diagnose.Blind(diagnose.NeedOffsets, "records that it has just passed are deleted, and its single commits can't be seen")
	}

	for _, l := range slices.Backward(t.findLeaps()) {
		b := t.f.Broker(l.Leader)
		if b == nil || !b.Signals[diagnose.SignalRequestErrors].Usable() {
			o = diagnose.Blind(diagnose.NeedBrokerMetrics, "a commit passed over records that are deleted now, and whether they were read can't be seen")
			o.Citations = []diagnose.Citation{t.citeRow(l.row, l.describe())}
			continue
		}

		outOfRange := b.CounterWhere(diagnose.SignalRequestErrors, func(s diagnose.Series) bool {
			return s.Labels["request"] == "Fetch" && s.Labels["error"] == "OFFSET_OUT_OF_RANGE"
		})
		from := l.from.At.Add(-together) // a consumer fetches ahead of its commits

		if slices.ContainsFunc(outOfRange.Steps, func(s facts.Step) bool { return s.At.After(from) && s.From.Before(l.to.At) }) {
			return t.describeLeap(l, b)
		}
	}

	return o
}

func (t *table) describeLeap(l leap, leader *facts.Broker) diagnose.Outcome {
	size := l.to.Offset - l.from.Offset
	o := t.newOutcome([]row{l.row}, func(row) string { return l.describe() })
	o.Headline = fmt.Sprintf("Group %s probably lost unread records of %s", t.g.ID, l.Topic)
	o.At = l.to.At
	o.Past = o.Headline
	o.Summary = fmt.Sprintf("At %s its offset on %s leapt over up to %s deleted records, as `auto.offset.reset` makes it do. Lag doesn't show such a loss.",
		say.Clock(l.to.At), l.Name(), say.Count(size))
	o.Citations = append(o.Citations, leader.Cite(diagnose.SignalRequestErrors, fmt.Sprintf("broker %d answered a Fetch with OFFSET_OUT_OF_RANGE then", leader.ID)))
	o.Missing = []string{"OFFSET_OUT_OF_RANGE in a consumer's log"}
	o.Facts = append(o.Facts, diagnose.FactCount("gone", float64(size)), diagnose.FactYes("leapt", true), diagnose.FactText("lost_topics", l.Topic))

	return o
}

func (l leap) describe() string {
	return fmt.Sprintf("the committed offset went from %s to %s at once, the log starts at %s", say.Count(l.from.Offset), say.Count(l.to.Offset), say.Count(l.Start))
}
