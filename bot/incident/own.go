package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The rules rank the findings of a diagnosis. A card keeps that order, and only chooses which findings are its own. So
// the card has the same headline as the command line would give for that trouble.

// leadWithOwn returns the diagnosis with one of the card's own findings, whose indexes are in own, moved to the front.
// It takes the first that is Act now, or else the first outage of brokers, or else the first trouble, or else the first
// of all.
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

// raiseToWorst raises an unwell standing's urgency to that of the card's most urgent finding, even if a milder finding
// leads. own has the indexes of the card's findings.
func (s Standing) raiseToWorst(diagnosis diagnose.Diagnosis, own []int) Standing {
	for _, i := range own {
		finding := diagnosis.Findings[i]
		if isTrouble(finding) && s.State == diagnose.Unwell && finding.Urgency.Exceeds(s.Urgency) {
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

// withLead returns the diagnosis with finding i moved to the front, as the finding that the card is to show. A finding
// that was moved is no longer marked Unrelated, whether or not it explains the firing alert.
func withLead(diagnosis diagnose.Diagnosis, i int) diagnose.Diagnosis {
	if i > 0 {
		diagnosis = withFirst(diagnosis, i)
		diagnosis.Findings[0].Unrelated = false
	}
	return diagnosis
}
