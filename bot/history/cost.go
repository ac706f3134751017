package history

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// NotKnown stands where the evidence says nothing.
const NotKnown = "not known"

// Cost is what became of records, each in a sentence, or [NotKnown]. Nothing is worked
// out that no check has seen or no rule has said.
type Cost struct{ Late, Twice, Lost string }

// Cost reads it from the kept checks: records that waited from all, the rest from what the
// last one that named a cause said of it.
func (r Record) Cost() Cost {
	c := Cost{Late: r.late(), Twice: NotKnown, Lost: NotKnown}
	for _, l := range slices.Backward(r.ListOwnChecks()) {
		f := l.Diagnosis.Primary()
		if !f.Class.Decides() || f.Class != r.Class {
			continue
		}

		harm := wording.HarmOf(f)
		c.Twice = cmp.Or(harm.Twice, NotKnown)
		c.Lost = cmp.Or(harm.Lost, NotKnown)
		break
	}

	return c
}

func (r Record) late() string {
	most := int64(0)
	oldest := 0
	known := false
	var at time.Time

	for _, l := range r.ListOwnChecks() {
		waiting := l.Diagnosis.Blast.LagRecords
		for _, p := range l.Diagnosis.Partitions {
			oldest = max(oldest, p.BehindSeconds)
		}

		if len(l.Diagnosis.Blast.Groups) == 0 || waiting < 0 {
			continue
		}

		if known = true; waiting > most {
			most = waiting
			at = l.At
		}
	}

	// The incident has seen every check, and is what its card goes by. Those of earlier releases have only their evidence.
	peak := cmp.Or(r.Incident.PeakLag(), most)
	longest := max(time.Duration(oldest)*time.Second, r.Incident.Lead().Episode.Worst.Wait)
	records := say.Plural(peak, "record", "records")

	// The peaks of earlier occurrences aren't kept.
	mayMissPeak := r.Incident.Occurrence > 1 || r.Incident.Lead().Episode.Worst.HasGap

	switch {
	case mayMissPeak && max(peak, most) > 0:
		return "Lag reached at least " + say.Plural(max(peak, most), "record", "records") + "." + describeDelay("at least ", longest)
	case peak != most: // at a check whose evidence isn't kept
		return "Lag peaked at " + records + "." + describeDelay("", longest)
	case !known:
		return NotKnown
	case peak == 0:
		return "No lag at any check."
	}

	return fmt.Sprintf("Lag peaked at %s, at %s.", records, say.Clock(at)) + describeDelay("", longest)
}

func describeDelay(bound string, longest time.Duration) string {
	if longest < time.Second {
		return ""
	}
	return " The longest delay was " + bound + say.Ago(longest) + "."
}

// Unseen is what the verdict had to do without, in words.
func (r Record) Unseen() []string {
	var out []string
	if r.Incident.Diagnosis() == nil {
		return nil
	}

	for _, b := range r.Incident.Diagnosis().BlindSpots {
		out = append(out, say.Upper(diagnose.Need(b.Reading).Words())+": "+say.Sentence(cmp.Or(b.Detail, b.Status.Words())))
	}

	return out
}
