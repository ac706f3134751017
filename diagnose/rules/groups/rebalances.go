package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// rebalances are those that one source shows, from the first to the last.
type rebalances struct {
	timeline.Span
	count    int
	citation diagnose.Citation
}

// countRebalances returns the highest count of the records, the snapshots and the clients' metrics. Each may miss some.
func (g group) countRebalances(from time.Time) (most rebalances) {
	count := func(steps []timeline.Step, describe func(first, last timeline.Step, n int) string) {
		steps = slices.DeleteFunc(steps, func(step timeline.Step) bool { return step.After.At().Before(from) || step.After.At().After(g.f.At()) })
		if n := len(steps); n > most.count {
			first, last := steps[0], steps[n-1]
			most = rebalances{timeline.Span{From: first.After.At(), To: last.After.At()}, n, facts.Cite(last.After.Path, describe(first, last, n), last.After.Reading)}
		}
	}

	count(g.Membership.ListRecordedRebalances(), func(first, last timeline.Step, _ int) string {
		return fmt.Sprintf("%s %d to %d in %s", g.generationWord(), first.Before.Generation, last.After.Generation, say.Span(last.After.At().Sub(first.After.At())))
	})
	count(g.Membership.ListDescribedRebalances(), func(first, _ timeline.Step, n int) string {
		return fmt.Sprintf("seen rebalancing %s since %s", say.Plural(n, "time", "times"), say.Clock(first.After.At()))
	})

	for i, client := range g.f.Evidence.Clients {
		n, during := lost.CountRebalances(&g.f.Evidence.Clients[i], timeline.Span{From: from, To: g.f.At()})
		isIt := func(member diagnose.RecordMember) bool { return member.ClientID == client.ClientID }

		if n > most.count && g.f.Evidence.ClientsReading.Usable() && slices.ContainsFunc(g.Present().Members, isIt) {
			words := say.Plural(n, "rebalance", "rebalances") + " since " + say.Clock(during.From)
			most = rebalances{during, n, lost.CiteClient(&client, diagnose.SignalRebalances, words)}
		}
	}

	return most
}

// generationWord is Kafka's name for the number that each rebalance raises.
func (g group) generationWord() string {
	if g.IsClassic() {
		return "generation"
	}

	return "epoch"
}

// followCoordinatorsStart holds for the rebalances of members that find a restarted broker one by one.
func (g group) followCoordinatorsStart(counted rebalances) bool {
	broker := g.Broker()
	return broker != nil && !broker.Start.IsZero() && !counted.From.Before(broker.Start) && counted.To.Sub(broker.Start) <= facts.AfterStart
}

// NoteRebalances adds their number to a finding about a group's stall or lag, if there were many since that began.
func (f *Membership) NoteRebalances(g *diagnose.Group, finding *diagnose.Finding) {
	signs := f.HealthOf(finding.Subject).Signs
	i := slices.IndexFunc(signs, func(sign diagnose.Sign) bool {
		return sign.State == diagnose.Unhealthy && (sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignBehind)
	})
	if i < 0 || RebalanceFacts(finding.Class) == nil || f.History(g) == nil {
		return
	}

	began := cmp.Or(signs[i].Since, f.At().Add(-f.History(g).Timeline.MeasureWait()))
	if counted := f.group(g).countRebalances(timeline.Later(began, f.From())); counted.count >= f.Limits.StormRebalances {
		finding.SoFar = say.Join(finding.SoFar, say.Count(counted.count)+" rebalances since "+say.Clock(counted.From)+".")
		finding.Citations = append(finding.Citations, counted.citation)
		finding.Facts = append(finding.Facts, diagnose.FactCount("rebalances", float64(counted.count)))
	}
}

// RebalanceFacts declares what [Membership.NoteRebalances] adds. Classes about members have their own counts.
func RebalanceFacts(class diagnose.Class) []diagnose.FactSpec {
	if entry, _ := diagnose.Lookup(class); entry.Family != diagnose.FamilyStall && !class.Is(diagnose.Hangs|diagnose.Lags) {
		return nil
	}

	return []diagnose.FactSpec{lost.Optional("rebalances", diagnose.UnitCount, "rebalances since the group stalled or fell behind, if there were many")}
}

// Stability says whether members came or went.
type Stability struct {
	// Known is false if somebody may have left unseen.
	Changed, Known bool
	How            string
	By             diagnose.Citation
}

// Stability says so for the window.
func (f *Membership) Stability(g *diagnose.Group) Stability {
	return f.group(g).checkStability(f.From())
}

func (g group) checkStability(from time.Time) Stability {
	changed := func(by diagnose.Citation) Stability {
		return Stability{Changed: true, Known: true, How: by.Value, By: by}
	}
	if diagnose.IsUnlisted(g.Group.Group) {
		return changed(facts.Cite(diagnose.PathOfGroup(g.ID, "status"), "no broker lists the group at "+say.Clock(g.AsOf), g.Reading))
	}

	for _, l := range slices.Concat(g.Losses, g.Takeovers) {
		if l.Out.To.After(from) {
			return changed(l.CiteDrop())
		}
	}

	for i, listing := range g.Listings {
		isFirstSnapshot := i == 0 && listing.Record < 0 // its members may have joined long before
		if listing.From.After(from) && len(g.Joins[i]) > 0 && !isFirstSnapshot {
			return changed(facts.Cite(listing.Path, say.Plural(len(g.Joins[i]), "member", "members")+" more at "+say.Clock(listing.From), listing.Reading))
		}
	}

	switch {
	case g.f.WatchedSince(from):
		return Stability{Known: true, By: facts.Cite("watcher.since", "no consumer has left since "+say.Clock(from), g.f.Evidence.Watcher.Reading)}
	case g.History.Usable() && g.History.Baseline:
		words := "no member joined or left in the last " + say.Ago(g.f.At().Sub(from))
		return Stability{Known: true, By: facts.Cite(diagnose.PathOfGroup(g.ID, "history"), words, g.History.Reading)}
	case len(g.Listings) > 0 && !g.Listings[0].From.After(from):
		return Stability{Known: true, By: facts.Cite(g.Listings[0].Path, "the same members since "+say.Clock(from), g.Listings[0].Reading)}
	default:
		return Stability{How: "whether members came or went is not visible"}
	}
}
