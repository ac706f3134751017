package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A diagnosis ranks its findings, and some of them may belong on other cards. A card leaves those out, and otherwise
// keeps to the ranking. So it has the same headline as the command line would give for that trouble.

// leadWithOwn chooses the card's headline when a check has found several faults, and returns the diagnosis with that
// finding first. own has the indexes of the findings that belong on this card. Of those it takes the first with the
// urgency Act now, or else the first outage of brokers, or else the first that needs attention and isn't a broker's
// restart, or else the first of all.
func leadWithOwn(diagnosis diagnose.Diagnosis, own []int) diagnose.Diagnosis {
	isUrgent := func(f diagnose.Finding) bool { return isTrouble(f) && urgencyOf(f) == diagnose.ActNow }
	isOffline := func(f diagnose.Finding) bool {
		return f.Class.Is(diagnose.CutsOffClients) && f.Urgency.Exceeds(diagnose.CanWait)
	}
	isAny := func(diagnose.Finding) bool { return true }

	for _, leads := range []func(diagnose.Finding) bool{isUrgent, isOffline, isTrouble, isAny} {
		if k := slices.IndexFunc(own, func(i int) bool { return leads(diagnosis.Findings[i]) }); k >= 0 {
			return withLead(diagnosis, own[k])
		}
	}

	return diagnosis
}

// raiseToWorst returns the measurement of an unwell subject, with its urgency raised to that of the most urgent finding
// on the card. So the card's colour shows the worst fault, even if the headline shows a milder one. own has the indexes
// of the findings that belong on the card.
func (s Standing) raiseToWorst(diagnosis diagnose.Diagnosis, own []int) Standing {
	for _, i := range own {
		finding := diagnosis.Findings[i]
		if isTrouble(finding) && s.State == diagnose.Unhealthy && finding.Urgency.Exceeds(s.Urgency) {
			s.Urgency = finding.Urgency
		}
	}

	return s
}

func listIndexes(findings []diagnose.Finding, fits func(diagnose.Finding) bool) (indexes []int) {
	for i, finding := range findings {
		if fits(finding) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// withLead returns the diagnosis with finding i moved to the front, so that it becomes the card's headline. The moved
// finding loses the mark Unrelated, which says that it doesn't explain the alert. With i of 0 or less, nothing changes.
func withLead(diagnosis diagnose.Diagnosis, i int) diagnose.Diagnosis {
	if i > 0 {
		diagnosis = withFirst(diagnosis, i)
		diagnosis.Findings[0].Unrelated = false
	}
	return diagnosis
}
