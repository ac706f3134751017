package groups

import (
	"fmt"
	"math"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeShift rewrites a finding about growing lag to say which rate has changed: writes, reads or both.
func describeShift(shift timeline.Shift, outcome *diagnose.Outcome, group *diagnose.Group) {
	writtenNow := say.Rate(shift.Now.Written)
	readNow := say.Rate(shift.Now.Read)

	if shift.Level > 0 {
		words := fmt.Sprintf("it read too little for all of the %s that I can see: %s records/s are written, and %s read",
			say.Ago(shift.Level), writtenNow, readNow)
		outcome.Citations = append(outcome.Citations, facts.Cite(diagnose.PathOfGroup(group.ID, "lag"), words, group.LagReading))
	}

	if !shift.HasChanged() {
		return
	}

	writes := "writes"
	if topic, known := findOnlyTopic(group); known {
		writes += " to " + topic
		outcome.Facts = append(outcome.Facts, diagnose.FactText("topic", topic))
	}

	writesRose := fmt.Sprintf("writes rose from %s to %s records/s", say.Rate(shift.Before.Written), writtenNow)
	readsFell := fmt.Sprintf("reads fell from %s to %s", say.Rate(shift.Before.Read), readNow)

	var cause, figures string
	switch {
	case !shift.Slowed.IsZero():
		cause = writes + " rose and reads fell"
		figures = writesRose + ", and at about " + say.Clock(shift.Slowed.Round(time.Minute)) + " " + readsFell
	case shift.WritesRose && shift.ReadsFell:
		cause = writes + " rose and reads fell"
		figures = writesRose + ", and " + readsFell
	case shift.WritesRose:
		cause = writes + " rose" + formatFold(shift.Now.Written, shift.Before.Written)
		figures = writesRose + "; " + readNow + " are read"
	default:
		cause = "its consumers slowed down"
		figures = readsFell + " records/s; " + writtenNow + " are written"
	}

	began := shift.Began.Round(time.Minute)
	outcome.Headline = "Group " + group.ID + " is falling behind: " + cause
	outcome.Past = "Group " + group.ID + " fell behind: " + cause
	outcome.Summary = "At about " + say.Clock(began) + " " + figures + "."

	outcome.Facts = append(outcome.Facts,
		diagnose.FactYes("writes_rose", shift.WritesRose),
		diagnose.FactYes("reads_fell", shift.ReadsFell),
		diagnose.FactTime("rates_changed_at", began),
		diagnose.FactCount("produce_before_per_second", shift.Before.Written),
		diagnose.FactCount("consume_before_per_second", shift.Before.Read),
	)
}

// findOnlyTopic returns the name of the group's topic, if the group reads exactly one.
func findOnlyTopic(g *diagnose.Group) (string, bool) {
	if len(g.Progress.Topics) != 1 {
		return "", false
	}
	return g.Progress.Topics[0].Topic, true
}

// formatFold words how much a rate has risen, as in " 15-fold". It is empty if the rate hasn't doubled, or rose from
// next to nothing.
func formatFold(now, before float64) string {
	if now < 2*before || now > 1000*before {
		return ""
	}
	return " " + say.Count(math.Round(now/before)) + "-fold"
}
