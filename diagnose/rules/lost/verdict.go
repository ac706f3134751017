package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Loss is a departure with its cause.
type Loss struct {
	Features
	Row *Row
}

// Verdict is what became of one group's members in the window.
type Verdict struct {
	// Losses are oldest first.
	Losses []Loss
	// Lead is the loss that a card tells of.
	Lead Loss
}

// Judge names the cause of each departure in the window. It reports false if nobody went.
func Judge(f *facts.Facts, evidence *diagnose.Group) (Verdict, bool) {
	g := newGroup(f, evidence)

	var losses []Loss
	for _, features := range g.measure(g.listDepartures()) {
		losses = append(losses, Loss{features, findRow(&features)})
	}
	if len(losses) == 0 {
		return Verdict{}, false
	}

	return Verdict{Losses: losses, Lead: findLead(losses)}, true
}

// sameTrouble is the longest pause between two evictions that are taken to have one cause.
const sameTrouble = 6 * time.Minute

// findLead returns the eviction that tells most about the latest trouble. The newest measured one says which timer that
// is, and the best supported one of that timer leads. A clean departure leads only if nobody was evicted.
func findLead(losses []Loss) Loss {
	evictions := slices.DeleteFunc(slices.Clone(losses), func(l Loss) bool { return l.Row.Cause == diagnose.RollingDeploy })
	if len(evictions) == 0 {
		return losses[len(losses)-1]
	}

	slices.Reverse(evictions) // MaxFunc takes the first among equals
	newest := evictions[0].Out.To
	evictions = slices.DeleteFunc(evictions, func(l Loss) bool { return newest.Sub(l.Out.To) > sameTrouble })

	timer := slices.MaxFunc(evictions, func(a, b Loss) int {
		return cmp.Compare(min(a.Row.Support, Measured), min(b.Row.Support, Measured))
	}).Row.Cause.Timeout()
	alike := slices.DeleteFunc(evictions, func(l Loss) bool { return l.Row.Cause.Timeout() != timer })

	return slices.MaxFunc(alike, func(a, b Loss) int { return cmp.Compare(a.Row.Support, b.Row.Support) })
}

// Class is the trigger of the leading loss.
func (v Verdict) Class() diagnose.Class {
	if v.Lead.Row.Cause == diagnose.PollInterval && v.Lead.Static {
		return diagnose.PollIntervalStatic
	}

	return v.Lead.Row.Cause
}

// Urgency is the least that the losses ask for. The group's health may raise it.
func (v Verdict) Urgency() diagnose.Urgency {
	showsTrouble := func(l Loss) bool {
		fitsNoTimer := !l.mayHaveExpired() && l.wentBeforePollLimit()
		return l.Row.Support == Open && (l.Repeats || (l.Stall.Min >= shortestStall && !fitsNoTimer))
	}
	mayBeRestart := v.Lead.Row.Support == Open && !slices.ContainsFunc(v.Losses, showsTrouble)

	switch {
	case v.Lead.Row.Cause == diagnose.RollingDeploy:
		return diagnose.NothingToDo
	case v.Lead.Row.Cause == diagnose.CoordinatorTrouble, mayBeRestart:
		return diagnose.CanWait
	default:
		return diagnose.Today
	}
}

// shortestStall is longer than a consumer usually takes to close.
const shortestStall = 15 * time.Second
