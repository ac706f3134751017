package rules

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rankFindings sorts findings by the table in docs/ranking.md. Then those on one subject trade places, while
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
	for i := range all {
		for k := i + 1; k < len(all); k++ {
			if all[k].Subject == all[i].Subject && leadsOnSubject(all[k], all[i]) {
				all[i], all[k] = all[k], all[i]
			}
		}
	}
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
)

// severityOf is that of the class in the catalogue, lowered for basics that are calm or provisional.
func severityOf(f diagnose.Finding) int {
	entry, _ := diagnose.Lookup(f.Class)
	switch {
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

// leadsOnSubject reports whether a goes before b on the same subject: several members lost alike before
// a single one, then what still holds the group back before an eviction that is over, then a confirmed finding,
// then a cause before the losses that its rule Precedes.
func leadsOnSubject(a, b diagnose.Finding) bool {
	if relevanceOf(a) != relevanceOf(b) {
		return false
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

// outlastsEviction reports whether a standstill is as urgent as an eviction whose member is back for good. It is a cause
// of its own, as the eviction's effects were dropped before.
func outlastsEviction(standstill, eviction diagnose.Finding) bool {
	_, isBack := eviction.Fact("return_seconds")
	_, loops := eviction.Fact("loop_seconds")
	return standstill.Family == diagnose.FamilyStandstill && eviction.Family == diagnose.FamilyEvictionTrigger &&
		isBack && !loops && standstill.Urgency == eviction.Urgency
}

// countEvicted is the number of members that an eviction trigger took out, 0 for other findings.
func countEvicted(f diagnose.Finding) float64 {
	if n, ok := f.Fact("lost_members"); ok && f.Family == diagnose.FamilyEvictionTrigger {
		return n.Number
	}
	return 0
}
