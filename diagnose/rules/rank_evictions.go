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
