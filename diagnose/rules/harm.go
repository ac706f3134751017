package rules

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// passingSigns show for a while in any deploy.
var passingSigns = []diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignStalled, diagnose.SignUnread}

// requireHarm takes Act now from what is said of a group's members and commits, unless health has measured that records
// wait too long, or a loop keeps evicting consumers that have work. Lost data and what brokers refuse keep their urgency.
func requireHarm(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	was := found[0].Urgency
	for i, c := range found {
		g := f.SubjectGroup(c.Subject)
		h := f.HealthOf(c.Subject)
		if g == nil || !g.Progress.Usable() || h.Urgency == diagnose.ActNow || !isAboutMembers(c.Class) {
			continue
		}

		t := timeline.Of(f, g)
		isLoopWithWork := c.Class.Trigger() == diagnose.PollInterval && c.Dropout().Period > 0 && t.CountUnread() > 0
		mayPass := len(h.Signs) > 0 && !h.Signs[0].Due.IsZero() && slices.Contains(passingSigns, h.Signs[0].Kind)

		switch {
		case c.Class == diagnose.UnownedPartition && c.Urgency == diagnose.CanWait: // only old offsets are left
		case c.Class == diagnose.SlowBatch && t.Rebalancing && t.IsOverdue(): // nobody works off that backlog until the rebalance ends
		case ((c.Class.Is(diagnose.Hangs) && c.Class.Decides()) || c.Class == diagnose.UnownedPartition) && h.State != diagnose.Unhealthy:
			found[i].Urgency = diagnose.UrgencyUnknown
		case c.Urgency != diagnose.ActNow, isLoopWithWork:
		case mayPass && !c.Class.Empties():
			found[i].Urgency = diagnose.UrgencyUnknown
		default:
			found[i].Urgency = diagnose.Today
		}
	}

	if was != diagnose.ActNow || found[0].Urgency == diagnose.ActNow {
		return found
	}

	// What is still urgent goes first. The order of the others stands.
	slices.SortStableFunc(found, func(a, b diagnose.Finding) int {
		return cmp.Or(cmp.Compare(relevanceOf(a), relevanceOf(b)), cmp.Compare(min(tierOf(a), basicsForToday), min(tierOf(b), basicsForToday)))
	})

	return found
}

func isAboutMembers(c diagnose.Class) bool {
	return c.Is(diagnose.StopsGroup|diagnose.Hangs|diagnose.FollowsRestart) || c == diagnose.UnownedPartition
}

// isHarmless reports whether a finding about a group was measured to cost nothing, or may be no more than a deploy.
// It is no cause of what holds the group back.
func isHarmless(finding diagnose.Finding) bool {
	if finding.Urgency == diagnose.CanWait {
		if finding.Class.Is(diagnose.StopsGroup) || finding.Class == diagnose.RebalanceStorm {
			return true
		}
	}

	return finding.Class == diagnose.Undecided &&
		mayBe(finding, diagnose.RollingDeploy) &&
		mayBe(finding, diagnose.DuplicateStaticID)
}
