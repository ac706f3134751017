package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rankEvictedGroups lets the evictions that can wait for working hours trade places across groups, while all other
// findings keep theirs. A group whose members are back goes behind the others, and behind one that recovered later.
func rankEvictedGroups(all []diagnose.Finding) {
	var places []int
	var evictions []diagnose.Finding
	goesOn := map[string]bool{}
	recovered := map[string]time.Time{}

	for i, f := range all {
		if f.Family != diagnose.FamilyEvictionTrigger || f.Urgency != diagnose.Today || relevanceOf(f) != answersQuestion {
			continue
		}

		places = append(places, i)
		evictions = append(evictions, f)

		switch end, isOver := findEvictionEnd(f); {
		case !isOver:
			goesOn[f.Subject] = true
		case end.After(recovered[f.Subject]):
			recovered[f.Subject] = end
		}
	}

	slices.SortStableFunc(evictions, func(a, b diagnose.Finding) int {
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

	for i, place := range places {
		all[place] = evictions[i]
	}
}

// lostAfterEviction reports whether an undecided loss came after an eviction that is over, and is at least as urgent.
func lostAfterEviction(f, eviction diagnose.Finding) bool {
	_, isOver := findEvictionEnd(eviction)
	_, cameLater := f.Fact("after_recovery")

	return isOver && cameLater && !eviction.Urgency.Exceeds(f.Urgency)
}

// pausedAfterEviction reports whether a finding's member fell silent only after an equally urgent eviction was over,
// and wasn't restarted to fix that: it lived through its silence, or it came back on a host that the eviction spared.
func pausedAfterEviction(f, eviction diagnose.Finding) bool {
	end, isOver := findEvictionEnd(eviction)
	if !isOver || f.Family != diagnose.FamilyEvictionTrigger || f.Urgency != eviction.Urgency {
		return false
	}

	silence, isMeasured := f.Fact("delta_seconds")
	fellSilent := f.Dropout().At.Add(-time.Duration(silence.Number) * time.Second)

	sameProcess, _ := f.Fact("same_process")
	_, isBack := findEvictionEnd(f)
	isNoFix := sameProcess.Text == "yes" || (isBack && !shareHost(f.Scope, eviction.Scope))

	return isMeasured && fellSilent.After(end) && isNoFix
}

func shareHost(a, b diagnose.Scope) bool {
	return slices.ContainsFunc(a.Members, func(member diagnose.ScopeMember) bool {
		return slices.ContainsFunc(b.Members, func(other diagnose.ScopeMember) bool { return other.Host == member.Host })
	})
}
