package live

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

const (
	// outageWait is how long after its start the judge knows an outage.
	outageWait = 5 * time.Minute
	// Two times agree within this much, and two waits also within a fifth.
	tolerance = 30 * time.Second
)

// outcome is what came of an event.
type outcome struct {
	// outageFrom is 0 without an outage.
	outageFrom, longestWait time.Duration
	// longestStandstill is the most that a partition read nothing while a record waited.
	longestStandstill time.Duration
	lost              map[truth.Reason]int
}

func measureOutcome(g *truth.Group, outages []judge.Check, within truth.Span) outcome {
	o := outcome{lost: map[truth.Reason]int{}}
	for at := within.From; at <= within.To; at += time.Second {
		o.longestWait = max(o.longestWait, g.MeasureWait(at))
	}
	for _, p := range g.Partitions {
		var still time.Duration
		for at := within.From; at <= within.To; at += time.Second {
			if still += time.Second; p.Processed.At(at) > p.Processed.At(at-time.Second) || p.Processed.At(at) >= p.Written.At(at) {
				still = 0
			}
			o.longestStandstill = max(o.longestStandstill, still)
		}
	}
	if i := slices.IndexFunc(outages, func(c judge.Check) bool { return c.Groups[0] == g.Name && within.Has(c.At+outageWait) }); i >= 0 {
		o.outageFrom = outages[i].At
	}
	for _, l := range g.Losses {
		if within.Has(l.At) {
			o.lost[l.Reason]++
		}
	}
	return o
}

// agreesWith allows a loop one round more or less, or a fifth.
func (o outcome) agreesWith(other outcome) bool {
	isNear := func(a, b time.Duration) bool { return (a - b).Abs() <= max(tolerance, a/5) }
	return (o.outageFrom-other.outageFrom).Abs() <= tolerance && isNear(o.longestWait, other.longestWait) && isNear(o.longestStandstill, other.longestStandstill) &&
		maps.EqualFunc(o.lost, other.lost, func(a, b int) bool { return max(a, b)-min(a, b) <= max(1, a/5) })
}

func (o outcome) String() string {
	text := "no outage"
	if o.outageFrom > 0 {
		text = "an outage from " + formatClock(o.outageFrom)
	}
	text += fmt.Sprintf(", longest wait %s, longest standstill %s", o.longestWait.Round(time.Second), o.longestStandstill)
	for _, reason := range slices.Sorted(maps.Keys(o.lost)) {
		text += fmt.Sprintf("; lost %d: %s", o.lost[reason], reason)
	}
	return text
}

// listOutages needs no transcript, for the judge checks each outage whether or not anybody spoke of it.
func listOutages(run truth.Run) []judge.Check {
	return slices.DeleteFunc(judge.Judge(run, nil).Checks, func(c judge.Check) bool { return c.Bar != judge.Outages })
}

// effect is an event with the time in which it shows.
type effect struct {
	draw.Event
	truth.Span
}

// listEffects gives a fault the time up to the next one. A harmless event that meets a fault is part of that.
func listEffects(g *truth.Group, brokerEvents []draw.Event, until time.Duration) (effects []effect) {
	events := slices.Concat(g.Events, brokerEvents)
	slices.SortStableFunc(events, func(a, b draw.Event) int { return int(a.At - b.At) })
	isFault := func(e draw.Event) bool { return e.Kind.IsFault() && (e.Broker == 0 || g.DependsOn(e.Broker)) }
	for _, e := range events {
		if isFault(e) {
			if n := len(effects); n > 0 {
				effects[n-1].To = min(effects[n-1].To, e.At-time.Second)
			}
			effects = append(effects, effect{e, truth.Span{From: e.At, To: min(e.End()+aftermath, until)}})
		}
	}
	faults := effects
	for _, e := range events {
		span := truth.Span{From: e.At, To: min(e.End()+3*time.Minute, until)}
		if !isFault(e) && e.At >= draw.LeadIn && !slices.ContainsFunc(faults, func(f effect) bool { return f.Overlaps(span) }) {
			effects = append(effects, effect{e, span})
		}
	}
	return effects
}

// Compare sets the model's outcome of each fault beside the real one, and those of harmless events where they differ.
func (r *Run) Compare() string {
	var out strings.Builder
	out.WriteString(r.describe() + "\n")
	realOutages, modelledOutages := listOutages(r.Real), listOutages(r.Modelled)
	counted, agreed := map[bool]int{}, map[bool]int{}
	for i := range r.Real.Groups {
		g := &r.Real.Groups[i]
		for _, e := range listEffects(g, r.Real.BrokerEvents, r.Until) {
			modelled, actual := measureOutcome(&r.Modelled.Groups[i], modelledOutages, e.Span), measureOutcome(g, realOutages, e.Span)
			isFault, verdict := e.Kind.IsFault() && (e.Broker == 0 || g.DependsOn(e.Broker)), "DIFFERS"
			if counted[isFault]++; modelled.agreesWith(actual) {
				agreed[isFault]++
				verdict = "agrees"
			}
			if isFault || !modelled.agreesWith(actual) {
				fmt.Fprintf(&out, "%-7s %s %s (%s, %s): %s\n        model: %s\n        real:  %s\n", verdict, formatClock(e.At), g.Name, g.Client, g.Protocol, e.Event, modelled, actual)
			}
		}
	}
	fmt.Fprintf(&out, "\nThe model agrees on %d of %d faults, and on %d of %d harmless events. It has %d outages, and the real run %d.\n",
		agreed[true], counted[true], agreed[false], counted[false], len(modelledOutages), len(realOutages))
	fmt.Fprintf(&out, "Look-alikes in the model: %v\nLook-alikes in the real run: %v\n", judge.Judge(r.Modelled, nil).LookAlikes, judge.Judge(r.Real, nil).LookAlikes)
	return out.String()
}
