package rules

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
)

// rankCaches lets the findings on fetch sessions trade places, while all others keep theirs. What goes on comes first,
// then the surer, then the larger.
func rankCaches(all []diagnose.Finding) {
	sortAmong(all, isAboutFetchSessions, func(a, b diagnose.Finding) int {
		order := cmp.Or(
			cmp.Compare(relevanceOf(a), relevanceOf(b)),
			cmp.Compare(tierOf(a), tierOf(b)),
			cmp.Compare(cacheStateOf(a), cacheStateOf(b)),
		)

		if order != 0 || cacheStateOf(a) > cacheIsHurt {
			return order
		}

		return cmp.Or(cmp.Compare(doubtOf(a), doubtOf(b)), cmp.Compare(sizeOf(b), sizeOf(a)))
	})
}

func isAboutFetchSessions(f diagnose.Finding) bool {
	entry, _ := diagnose.Lookup(f.Class)
	return entry.Measures.Has(alertrule.FetchSessions) && entry.Family != diagnose.FamilyBasics && f.Class.Decides()
}

// cacheState is what a finding says of its cache, the most pressing first.
type cacheState int

const (
	// cacheIsTooSmall rests on a count of the clients, so no rarer cause takes its step off the card.
	cacheIsTooSmall cacheState = iota
	cacheIsHurt
	cacheIsUnhurt
	// cacheFeltARestart only says that the cache was full when another broker restarted.
	cacheFeltARestart
	cacheHasRecovered
)

func cacheStateOf(f diagnose.Finding) cacheState {
	switch {
	case f.IsOver():
		return cacheHasRecovered
	case f.Class == diagnose.FollowerChurn && f.Urgency == diagnose.NothingToDo:
		return cacheFeltARestart
	case f.Class == diagnose.FollowerChurn: // its first step may be about the followers
		return cacheIsHurt
	case sessions.IsTooSmall(f):
		return cacheIsTooSmall
	case !f.Urgency.Exceeds(diagnose.UrgencyUnknown), f.Class == diagnose.CacheNearLimit, f.IsEnding():
		return cacheIsUnhurt
	default:
		return cacheIsHurt
	}
}

func doubtOf(f diagnose.Finding) int {
	return slices.Index([]diagnose.Confidence{diagnose.Confirmed, diagnose.Likely, diagnose.Provisional, diagnose.Open}, f.Confidence)
}

// sizeOf is about how many clients a finding affects: those that don't fit, or else the errors.
func sizeOf(f diagnose.Finding) float64 {
	number := func(name string) float64 {
		fact, _ := f.Fact(name)
		return fact.Number
	}

	if sessions.IsTooSmall(f) {
		return number("demand_consumers") + number("demand_followers") - number("capacity")
	}

	return number("errors")
}
