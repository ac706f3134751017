package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// NoteRebalances adds to a finding about a group that has stalled or is behind how often it rebalanced meanwhile.
// Findings about members count for themselves.
func (f *Membership) NoteRebalances(g *diagnose.Group, c *diagnose.Finding) {
	signs := f.HealthOf(c.Subject).Signs
	i := slices.IndexFunc(signs, func(s diagnose.Sign) bool {
		return s.State == diagnose.Unwell && (s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignBehind)
	})

	if i < 0 || !isAboutProgress(c.Class) || f.History(g) == nil {
		return
	}

	began := cmp.Or(signs[i].Since, f.At().Add(-timeline.Of(f.Facts, g).MeasureWait()))
	x := f.History(g).countRebalancesSince(facts.Latest(began, f.From()))
	if x.n < f.Limits.StormRebalances {
		return
	}

	c.Summary += " It has rebalanced " + say.Count(x.n) + " times since " + say.Clock(x.from) + "."
	c.Citations, c.Facts = append(c.Citations, x.cite), append(c.Facts, diagnose.FactCount("rebalances", float64(x.n)))
}

// isAboutProgress reports whether a class tells of a group's offsets rather than its members.
func isAboutProgress(c diagnose.Class) bool {
	entry, _ := diagnose.Lookup(c)
	return entry.Family == diagnose.FamilyStandstill || c.Is(diagnose.Hangs|diagnose.Lags)
}

// RebalanceFacts declares what [Membership.NoteRebalances] adds to a finding of a class.
func RebalanceFacts(c diagnose.Class) []diagnose.FactSpec {
	if !isAboutProgress(c) {
		return nil
	}
	return []diagnose.FactSpec{{Name: "rebalances", Unit: diagnose.UnitCount, Meaning: "rebalances since the group stalled or fell behind, if there were many", Optional: true}}
}
