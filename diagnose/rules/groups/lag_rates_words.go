package groups

import (
	"fmt"
	"math"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// describeShift says on a finding about growing lag which rate has changed.
func describeShift(s timeline.Shift, o *diagnose.Outcome, g *diagnose.Group, t lagTrend) {
	if s.Level > 0 {
		level := fmt.Sprintf("it read too little for all of the %s that I can see: %s records/s are written, and %s read", say.Ago(s.Level), formatRate(s.Now.Written), formatRate(s.Now.Read))
		o.Citations = append(o.Citations, facts.Cite(diagnose.PathOfGroup(g.ID, "lag"), level, g.LagReading))
	}

	if !s.HasChanged() {
		return
	}

	writes := "writes"
	if topic, known := findOnlyTopic(g); known {
		writes += " to " + topic
		o.Facts = append(o.Facts, diagnose.FactText("topic", topic))
	}

	rose := fmt.Sprintf("writes rose from %s to %s records/s", formatRate(s.Before.Written), formatRate(s.Now.Written))
	from := fmt.Sprintf("from %s to %s", formatRate(s.Before.Read), formatRate(s.Now.Read))
	var cause, figures string

	switch {
	case !s.Slowed.IsZero():
		cause, figures = writes+" rose and reads fell", rose+", and at about "+say.Clock(s.Slowed.Round(time.Minute))+" reads fell "+from
	case s.WritesRose && s.ReadsFell:
		cause = writes + " rose and reads fell"
		figures = rose + ", and reads fell " + from
	case s.WritesRose:
		cause, figures = writes+" rose"+formatFold(s.Now.Written, s.Before.Written), rose+"; "+formatRate(s.Now.Read)+" are read"
	default:
		cause = "its consumers slowed down"
		figures = "reads fell " + from + " records/s; " + formatRate(s.Now.Written) + " are written"
	}

	began := s.Began.Round(time.Minute)
	o.Headline = "Group " + g.ID + " is falling behind: " + cause
	o.Past = "Group " + g.ID + " fell behind: " + cause
	o.Summary = "At about " + say.Clock(began) + " " + figures + ". Lag is " + t.figure + "."
	o.Facts = append(o.Facts, diagnose.FactYes("writes_rose", s.WritesRose), diagnose.FactYes("reads_fell", s.ReadsFell), diagnose.FactTime("rates_changed_at", began))
	o.Facts = append(o.Facts,
		diagnose.FactCount("produce_before_per_second", s.Before.Written),
		diagnose.FactCount("consume_before_per_second", s.Before.Read),
	)
}

// findOnlyTopic names the topic of a group that reads one.
func findOnlyTopic(g *diagnose.Group) (string, bool) {
	if len(g.Progress.Topics) != 1 {
		return "", false
	}
	return g.Progress.Topics[0].Topic, true
}

func formatRate(perSecond float64) string {
	if perSecond >= 9.95 || perSecond == 0 {
		return say.Count(math.Round(perSecond))
	}
	return fmt.Sprintf("%.2g", perSecond)
}

// formatFold is " 15-fold", and empty below twice as much or from next to nothing.
func formatFold(now, before float64) string {
	if now < 2*before || now > 1000*before {
		return ""
	}
	return " " + say.Count(math.Round(now/before)) + "-fold"
}
