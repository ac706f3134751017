package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// NoteRebalances adds a sentence such as "7 rebalances since 13:05" to a finding about a group's stall or lag, if the
// group rebalanced unusually often in that time. Findings about lost members or rebalances are left alone, since they
// have their own counts.
func (f *Membership) NoteRebalances(g *diagnose.Group, c *diagnose.Finding) {
	signs := f.HealthOf(c.Subject).Signs
	i := slices.IndexFunc(signs, func(sign diagnose.Sign) bool {
		return sign.State == diagnose.Unhealthy && (sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignBehind)
	})
	if i < 0 || !isAboutProgress(c.Class) || f.History(g) == nil {
		return
	}

	wait := timeline.Of(f.Facts, g).MeasureWait()
	began := cmp.Or(signs[i].Since, f.At().Add(-wait))

	rebalances := f.History(g).countRebalancesSince(timeline.Later(began, f.From()))
	if rebalances.count < f.Limits.StormRebalances {
		return
	}

	c.SoFar = say.Join(c.SoFar, say.Count(rebalances.count)+" rebalances since "+say.Clock(rebalances.from)+".")
	c.Citations = append(c.Citations, rebalances.cite)
	c.Facts = append(c.Facts, diagnose.FactCount("rebalances", float64(rebalances.count)))
}

// isAboutProgress reports whether a kind of finding says that a group's offsets stand still or its lag grows, as
// opposed to a finding about lost members or rebalances. Only such a finding gets an added sentence on how often the
// group rebalanced, since the others have their own counts.
func isAboutProgress(c diagnose.Class) bool {
	entry, _ := diagnose.Lookup(c)
	return entry.Family == diagnose.FamilyStall || c.Is(diagnose.Hangs|diagnose.Lags)
}

// RebalanceFacts declares the playbook value "rebalances": how often a group has rebalanced since it stalled or fell
// behind, if that was often. [Membership.NoteRebalances] may add the value to findings of the kind c. The result is nil
// if such findings aren't about a group's offsets or lag.
func RebalanceFacts(c diagnose.Class) []diagnose.FactSpec {
	if !isAboutProgress(c) {
		return nil
	}

	return []diagnose.FactSpec{{
		Name:     "rebalances",
		Unit:     diagnose.UnitCount,
		Meaning:  "rebalances since the group stalled or fell behind, if there were many",
		Optional: true,
	}}
}
