package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The rules rank the findings. A card only chooses which of them are its own, so that it leads as a command does.

// leadWithOwn returns a diagnosis that the first of the card's own troubles leads. Only an outage goes before it, be
// that of clients or of one broker.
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

// raiseToWorst gives a standing the urgency of the worst of the card's own troubles, whichever of them leads.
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

// withLead is withFirst for a finding that the card is to show, whichever alert fires.
func withLead(diagnosis diagnose.Diagnosis, i int) diagnose.Diagnosis {
	if i > 0 {
		diagnosis = withFirst(diagnosis, i)
		diagnosis.Findings[0].Unrelated = false
	}
	return diagnosis
}
