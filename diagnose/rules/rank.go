package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rankFindings sorts findings by the table in docs/maintainers/specification.md. Then those on one subject trade places, while
// all others keep theirs.
func rankFindings(all []diagnose.Finding) []diagnose.Finding {
	slices.SortStableFunc(all, func(a, b diagnose.Finding) int {
		return cmp.Or(
			cmp.Compare(relevanceOf(a), relevanceOf(b)),
			cmp.Compare(tierOf(a), tierOf(b)),
			cmp.Compare(severityOf(b), severityOf(a)),
			cmp.Compare(countCitedPaths(b), countCitedPaths(a)),
			cmp.Compare(a.Class, b.Class),
			cmp.Compare(a.Subject, b.Subject),
		)
	})

	rankEvictedGroups(all)

	for i := range all {
		for k := i + 1; k < len(all); k++ {
			if all[k].Subject == all[i].Subject && leadsOnSubject(all[k], all[i]) {
				all[i], all[k] = all[k], all[i]
			}
		}
	}

	rankCaches(all)
	return all
}

// relevance is the first key of the order.
type relevance int

const (
	answersQuestion relevance = iota
	besideQuestion
	openQuestion
)

// relevanceOf counts a measured sign without a cause as an answer: it is true of the subject.
func relevanceOf(f diagnose.Finding) relevance {
	certain, _ := f.Fact("certain")
	switch {
	case f.Class == diagnose.Undecided && certain.Text == "yes" && !f.Aside:
		return answersQuestion
	case !f.Class.Decides():
		return openQuestion
	case f.Aside:
		return besideQuestion
	}

	return answersQuestion
}

// tier is the second key of the order.
type tier int

const (
	urgentBasics tier = iota
	// urgentOthers includes a broker that is unreachable but not yet urgent: it may be why a group is stuck.
	urgentOthers
	basicsForToday
	calmFindings
)

func tierOf(f diagnose.Finding) tier {
	entry, _ := diagnose.Lookup(f.Class)
	switch isBasic := entry.Family == diagnose.FamilyBasics; {
	case f.Urgency == diagnose.ActNow && isBasic:
		return urgentBasics
	case f.Urgency == diagnose.ActNow:
		return urgentOthers
	case f.Urgency != diagnose.Today || !isBasic:
		return calmFindings
	case slices.Contains(findRule(f.Class).Signs, diagnose.SignUnreachable):
		return urgentOthers
	}

	return basicsForToday
}

const (
	// calmBasicsSeverity puts basics that can wait behind a lost consumer, and before a deploy.
	calmBasicsSeverity = 45
	// provisionalPenalty puts a broker that may just be restarting behind a missing controller, and before an empty group.
	provisionalPenalty = 12
	// endedSeverity is the most for an episode that is over: that of a restart's burst.
	endedSeverity = 30
)

// severityOf is that of the class in the catalogue, lowered for what is over, and for basics that are calm or provisional.
func severityOf(f diagnose.Finding) int {
	entry, _ := diagnose.Lookup(f.Class)
	switch {
	case f.IsOver():
		return min(entry.Severity, endedSeverity)
	case entry.Family != diagnose.FamilyBasics:
		return entry.Severity
	case tierOf(f) == calmFindings:
		return calmBasicsSeverity
	case f.Confidence == diagnose.Provisional:
		return entry.Severity - provisionalPenalty
	}

	return entry.Severity
}

// countCitedPaths counts the different places in the evidence that a finding cites.
func countCitedPaths(f diagnose.Finding) int {
	seen := map[string]bool{}
	for _, c := range f.Citations {
		seen[c.Path] = true
	}
	return len(seen)
}

// leadsOnSubject reports whether a goes before b on the same subject: a new undecided loss or pause before an eviction
// that is over, then several members lost alike before a single one, then what came later or lasts before an eviction
// that is over, then a confirmed finding, then a cause before the losses that its rule Precedes.
func leadsOnSubject(a, b diagnose.Finding) bool {
	if lostAfterEviction(a, b) || lostAfterEviction(b, a) {
		return lostAfterEviction(a, b)
	}
	if relevanceOf(a) != relevanceOf(b) {
		return false
	}
	if pausedAfterEviction(a, b) || pausedAfterEviction(b, a) {
		return pausedAfterEviction(a, b)
	}
	if a, b := countEvicted(a), countEvicted(b); min(a, b) == 1 && a != b {
		return a > b
	}
	if outlastsEviction(a, b) || outlastsEviction(b, a) {
		return outlastsEviction(a, b)
	}

	if a, b := a.Confidence == diagnose.Confirmed, b.Confidence == diagnose.Confirmed; a != b {
		return a
	}

	effects := findRule(a.Class).Precedes
	return effects != "" && b.Family == effects && b.Class != a.Class
}

// outlastsEviction reports whether a finding is as urgent as an eviction that is over, and holds the group back or
// is a later loss. It is a cause of its own, as the eviction's effects were dropped before.
func outlastsEviction(f, eviction diagnose.Finding) bool {
	end, over := findEvictionEnd(eviction)
	holdsBack := f.Family == diagnose.FamilyStandstill || f.Class == diagnose.LagStableGroup
	cameLater := f.Family == diagnose.FamilyEvictionTrigger && f.Dropout().At.Sub(end) > separateLosses
	return over && (holdsBack || cameLater) && f.Urgency == eviction.Urgency
}

const (
	// separateLosses is how long after a member's return another loss is no part of its eviction.
	separateLosses = 2 * time.Minute
	// evictionInRates is how long the pause of an eviction shows in a group's rates.
	evictionInRates = 5 * time.Minute
)

// findEvictionEnd returns when an evicted member came back, and whether it is back for good.
func findEvictionEnd(f diagnose.Finding) (end time.Time, over bool) {
	away, isBack := f.Fact("return_seconds")
	loss := f.Dropout()
	return loss.At.Add(time.Duration(away.Number) * time.Second), f.Family == diagnose.FamilyEvictionTrigger && isBack && loss.Period == 0
}

// countEvicted is the number of members that an eviction trigger took out, 0 for other findings.
func countEvicted(f diagnose.Finding) float64 {
	if n, ok := f.Fact("lost_members"); ok && f.Family == diagnose.FamilyEvictionTrigger {
		return n.Number
	}
	return 0
}
