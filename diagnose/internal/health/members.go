package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
)

// churnRebalances is how many rebalances short-lived members must cause in the window.
const churnRebalances = 8

// findChurn finds members that keep joining and leaving within seconds.
func (g *group) findChurn() []diagnose.Sign {
	departures := slices.DeleteFunc(slices.Clone(g.ShortLived), func(at time.Time) bool { return at.Before(g.f.From()) })
	if len(departures) < churnRebalances || g.role.IsJob() {
		return nil
	}

	isOver := g.now.Sub(departures[len(departures)-1]) > timeline.MinStallTimeout
	if isOver {
		return nil
	}

	sign := diagnose.Sign{Kind: diagnose.SignChurn, Since: departures[0], Count: len(departures)}
	for _, p := range g.parts {
		sign.Records += p.SumAlikeLag()
	}

	return []diagnose.Sign{withUrgency(sign, diagnose.Today)}
}

// findLosses finds members that fell silent and then dropped out.
func (g *group) findLosses() []diagnose.Sign {
	for _, past := range g.f.Past {
		if past.Group == g.ID && past.Silent > 0 {
			sign := diagnose.Sign{Kind: diagnose.SignMembersLost, Since: past.SilentAt, Count: past.Silent}
			return []diagnose.Sign{withUrgency(sign, diagnose.Today)}
		}
	}

	return nil
}
