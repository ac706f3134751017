package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
)

const (
	// separateLosses is how long after a member's return another loss is no part of its eviction.
	separateLosses = 2 * time.Minute
	// evictionInRates is how long the pause of an eviction shows in a group's rates.
	evictionInRates = 5 * time.Minute
)

// rankEvictedGroups lets the evictions that can wait for working hours trade places across groups, while all other
// findings keep theirs. A group whose members are back goes behind the others, and behind one that recovered later.
func rankEvictedGroups(all []diagnose.Finding) {
	goesOn := map[string]bool{}
	recovered := map[string]time.Time{}

	for _, f := range all {
		if !isEvictionForToday(f) {
			continue
		}

		switch end, isOver := findEvictionEnd(f); {
		case !isOver:
			goesOn[f.Subject] = true
		case end.After(recovered[f.Subject]):
			recovered[f.Subject] = end
		}
	}

	sortAmong(all, isEvictionForToday, func(a, b diagnose.Finding) int {
		switch {
		case goesOn[a.Subject] && goesOn[b.Subject]:
			return 0
		case goesOn[a.Subject]:
			return -1
		case goesOn[b.Subject]:
			return 1
		}

		return recovered[b.Subject].Compare(recovered[a.Subject])
	})
}

func isEvictionForToday(f diagnose.Finding) bool {
	return f.Family == diagnose.FamilyEvictionTrigger && f.Urgency == diagnose.Today && relevanceOf(f) == answersQuestion
}

// emptiedGroupAfter reports whether a group's last consumer died well after an eviction. The group then needs its
// consumers started, and the steps against the eviction don't help.
func emptiedGroupAfter(death, eviction diagnose.Finding) bool {
	members, isCounted := death.Fact("members")
	isOutage := death.Urgency == diagnose.ActNow || eviction.Urgency == diagnose.ActNow
	hasEmptiedGroup := death.Class == diagnose.ProcessGone && isCounted && members.Number == 0 && isOutage

	evicted := eviction.Dropout().At
	needsOtherSteps := eviction.Family == diagnose.FamilyEvictionTrigger && !eviction.Class.Is(diagnose.ProcessDied)

	return hasEmptiedGroup && needsOtherSteps && !evicted.IsZero() && death.Dropout().At.Sub(evicted) > time.Minute
}

// raiseLastDeaths gives the death that has emptied a group the urgency of that outage, so that it can lead.
func raiseLastDeaths(found []diagnose.Finding) []diagnose.Finding {
	for i, death := range found {
		isEarlier := func(f diagnose.Finding) bool { return f.Subject == death.Subject && emptiedGroupAfter(death, f) }
		if slices.ContainsFunc(found, isEarlier) {
			found[i].Urgency = diagnose.ActNow
		}
	}

	return found
}

// supersedesEviction reports whether a finding is later trouble than an eviction that is over, and so leads. It is a
// cause of its own, as the eviction's effects were dropped before.
func supersedesEviction(f, eviction diagnose.Finding) bool {
	end, isOver := findEvictionEnd(eviction)
	if !isOver {
		return false
	}

	_, isLaterUndecidedLoss := f.Fact("after_recovery")

	switch {
	case isLaterUndecidedLoss:
		return !eviction.Urgency.Exceeds(f.Urgency)
	case f.Urgency != eviction.Urgency, relevanceOf(f) != relevanceOf(eviction):
		return false
	case f.Family == diagnose.FamilyStall, f.Class == diagnose.LagStableGroup: // it still holds the group back
		return true
	case f.Family != diagnose.FamilyEvictionTrigger:
		return false
	case fellSilentAfter(f, end) && !mayBeRestartToFix(f, eviction):
		return true
	default:
		return f.Dropout().At.Sub(end) > separateLosses && !outnumbersSingleLoss(eviction, f)
	}
}

// fellSilentAfter reports whether a lost member is known to have committed after a moment.
func fellSilentAfter(loss diagnose.Finding, moment time.Time) bool {
	silence, isMeasured := loss.Fact("delta_seconds")
	fellSilent := loss.Dropout().At.Add(-time.Duration(silence.Number) * time.Second)

	return isMeasured && fellSilent.After(moment)
}

// mayBeRestartToFix reports whether a lost member may have been restarted to fix an eviction. It wasn't if it lived
// through its silence, or came back on a host that the eviction spared. The server recognises restarts by the group's
// past, but a single diagnosis has none.
func mayBeRestartToFix(loss, eviction diagnose.Finding) bool {
	sameProcess, _ := loss.Fact("same_process")
	_, isBack := findEvictionEnd(loss)
	isBackOnSparedHost := isBack && !shareHost(loss.Scope, eviction.Scope)

	return sameProcess.Text != "yes" && !isBackOnSparedHost
}

func shareHost(a, b diagnose.Scope) bool {
	return slices.ContainsFunc(a.Members, func(member diagnose.ScopeMember) bool {
		return slices.ContainsFunc(b.Members, func(other diagnose.ScopeMember) bool { return other.Host == member.Host })
	})
}

// findEvictionEnd returns when an evicted member came back, and whether it is back for good.
func findEvictionEnd(f diagnose.Finding) (end time.Time, over bool) {
	end, _ = eviction.FindReturn(f)
	return end, eviction.IsOver(f)
}

// blamesReleaseFor reports whether a poll timeout's reason is a release, which explains the other finding too. A new
// version that stops polling also holds up the rebalances of its rollout until they time out.
func blamesReleaseFor(pollTimeout, other diagnose.Finding) bool {
	_, followsRelease := pollTimeout.Fact("released_at")
	return followsRelease && other.Class == diagnose.RebalanceTimeout
}

// countEvicted is the number of members that an eviction trigger took out, 0 for other findings.
func countEvicted(f diagnose.Finding) float64 {
	if n, ok := f.Fact("lost_members"); ok && f.Family == diagnose.FamilyEvictionTrigger {
		return n.Number
	}
	return 0
}

// outnumbersSingleLoss reports whether a took out several members, and b only one. Beside a loop that goes on, a few
// losses count no more than one.
func outnumbersSingleLoss(a, b diagnose.Finding) bool {
	dominatesLoop := a.Dropout().Period > 0 && countEvicted(b) > 0 && countEvicted(a) > 2*countEvicted(b)

	return dominatesLoop || (countEvicted(a) > 1 && countEvicted(b) == 1)
}
