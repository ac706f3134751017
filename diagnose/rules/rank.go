package rules

import (
	"cmp"
	"slices"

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

// sortAmong lets the findings that take part trade places, while all others keep theirs.
func sortAmong(all []diagnose.Finding, takesPart func(diagnose.Finding) bool, compare func(a, b diagnose.Finding) int) {
	var places []int
	var picked []diagnose.Finding
	for i, f := range all {
		if takesPart(f) {
			places = append(places, i)
			picked = append(picked, f)
		}
	}

	slices.SortStableFunc(picked, compare)

	for i, place := range places {
		all[place] = picked[i]
	}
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

// leadsOnSubject reports whether a goes before b on the same subject: the death of the last consumer, then later
// trouble before an eviction that is over, then a bad release before the timeouts of its rollout, then several members
// lost alike before a single one, then a confirmed finding, then a cause before the losses that its rule Precedes. A
// warning keeps its place, however certain it is.
func leadsOnSubject(a, b diagnose.Finding) bool {
	if emptiedGroupAfter(a, b) || emptiedGroupAfter(b, a) {
		return emptiedGroupAfter(a, b)
	}
	if supersedesEviction(a, b) || supersedesEviction(b, a) {
		return supersedesEviction(a, b)
	}
	if relevanceOf(a) != relevanceOf(b) || isWarning(a) || isWarning(b) {
		return false
	}
	if blamesReleaseFor(a, b) || blamesReleaseFor(b, a) {
		return blamesReleaseFor(a, b)
	}
	if outnumbersSingleLoss(a, b) || outnumbersSingleLoss(b, a) {
		return outnumbersSingleLoss(a, b)
	}

	// However sure a deploy is, it doesn't explain what still does harm.
	if a.Class == diagnose.RollingDeploy && b.Urgency.Exceeds(a.Urgency) {
		return false
	}

	if a, b := a.Confidence == diagnose.Confirmed, b.Confidence == diagnose.Confirmed; a != b {
		return a
	}

	effects := findRule(a.Class).Precedes
	return effects != "" && b.Family == effects && b.Class != a.Class
}
