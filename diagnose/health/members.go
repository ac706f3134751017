package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// churnRebalances is how many rebalances short-lived members must cause in the window.
	churnRebalances = 8
	// shortestCalm is the least time without a short-lived member after which their rebalances count as over.
	shortestCalm = time.Minute
)

// findChurn finds rebalances that keep coming, because members keep coming and going, or a client asks for them.
func (g *group) findChurn() []diagnose.Sign {
	sign := diagnose.Sign{Kind: diagnose.SignChurn}

	// A group that is empty just now may have been stopped for good.
	if past := g.findPast(); past.Pattern != "" && g.Count > 0 {
		sign.Since = past.PatternSince
		sign.Count = past.PatternCount
		sign.Pattern = past.Pattern
	} else if departures := g.listShortLivedChurn(); len(departures) > 0 {
		sign.Since = departures[0]
		sign.Count = len(departures)
	} else if repetition, repeats := g.Membership.FindRepetition(g.now); repeats {
		sign.Since = repetition.From
		sign.Count = repetition.Count
		sign.SameMembers = true
	} else {
		return nil
	}

	for _, p := range g.parts {
		sign.Records += p.SumAlikeLag()
	}

	return []diagnose.Sign{withUrgency(sign, diagnose.Today)}
}

// listShortLivedChurn returns when short-lived members left, if that keeps happening.
func (g *group) listShortLivedChurn() []time.Time {
	departures := slices.DeleteFunc(slices.Clone(g.ShortLived), func(at time.Time) bool { return at.Before(g.f.From()) })
	if len(departures) < churnRebalances || g.role.IsJob() {
		return nil
	}

	var longestPause time.Duration
	for i := 1; i < len(departures); i++ {
		longestPause = max(longestPause, departures[i].Sub(departures[i-1]))
	}

	// The faster members came and went, the sooner a calm shows that this has ended. Three of the longest pauses allow
	// for a restart policy that doubles its delay.
	calmNeeded := min(max(3*longestPause, shortestCalm), timeline.MinStallTimeout)
	if g.now.Sub(departures[len(departures)-1]) > calmNeeded {
		return nil
	}

	return departures
}

// findLosses finds members that fell silent and then dropped out.
func (g *group) findLosses() []diagnose.Sign {
	past := g.findPast()
	if past.Silent == 0 {
		return nil
	}

	sign := diagnose.Sign{Kind: diagnose.SignMembersLost, Since: past.SilentAt, Count: past.Silent}

	return []diagnose.Sign{withUrgency(sign, diagnose.Today)}
}

// findPast returns what the rules know of the group's lost members. It is zero where they haven't run.
func (g *group) findPast() facts.GroupPast {
	i := slices.IndexFunc(g.f.Past, func(past facts.GroupPast) bool { return past.Group == g.ID })
	if i < 0 {
		return facts.GroupPast{}
	}

	return g.f.Past[i]
}

// findUnsettled finds a group whose members are changing, so that it is too early to call it healthy. A rebalance stops
// a classic group, but a stall takes minutes to show. After trouble any rebalance counts, since the next eviction of a
// loop often begins with one.
func (g *group) findUnsettled() []diagnose.Sign {
	past := g.findPast()
	sign := diagnose.Sign{Kind: diagnose.SignUnsettled}

	switch {
	case g.Rebalancing && past.HadTrouble:
		sign.Since = g.Membership.FindRebalanceStart()
		return []diagnose.Sign{g.deferSign(sign, g.now.Add(timeline.UsualRebalance))}
	case past.OpenUntil.After(g.now):
		return []diagnose.Sign{g.deferSign(sign, past.OpenUntil)}
	default:
		return nil
	}
}
