package postmortem

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
)

// Evidence is a check with the name of its file in an export.
type Evidence struct {
	Name  string
	Check history.Check
}

// ListEvidence picks the checks that changed the card's cause or colour. The one behind the verdict
// that stands comes last, and has the name that replay looks for in a folder.
func ListEvidence(r history.Record) []Evidence {
	if len(r.Checks) == 0 {
		return nil
	}

	stands := findDecidingCheck(r)

	var out []Evidence
	for i, check := range r.Checks {
		// Earlier releases noted no turns, so there a change of the diagnosis stands for one.
		isNewVerdict := i < stands && (i == 0 || !sameVerdict(check, r.Checks[i-1])) && !sameVerdict(check, r.Checks[stands])
		isTurn := check.IsTurn || (len(r.Incident.Turns) == 0 && isNewVerdict)

		if isTurn && i != stands {
			name := fmt.Sprintf("evidence-%s.json.gz", check.At.UTC().Format("20060102T150405Z"))
			out = append(out, Evidence{Name: name, Check: check})
		}
	}

	return append(out, Evidence{Name: "evidence.json.gz", Check: r.Checks[stands]})
}

// findDecidingCheck returns the index of the check that named the incident's cause. Where that wasn't kept, it is the last
// one with that cause, or else the last of all.
func findDecidingCheck(r history.Record) int {
	if named := r.Incident.Diagnosis(); named != nil {
		isNamed := func(check history.Check) bool {
			return check.Diagnosis.At.Equal(named.At) && check.Diagnosis.Primary().Class == r.Class
		}

		if i := slices.IndexFunc(r.Checks, isNamed); i >= 0 {
			return i
		}
	}

	for i, check := range slices.Backward(r.Checks) {
		if f := check.Diagnosis.Primary(); f.Class == r.Class && f.Confidence == r.Confidence {
			return i
		}
	}

	return len(r.Checks) - 1
}

func sameVerdict(a, b history.Check) bool {
	x := a.Diagnosis.Primary()
	y := b.Diagnosis.Primary()
	return x.Class == y.Class && x.Confidence == y.Confidence && x.Subject == y.Subject
}
