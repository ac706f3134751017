package postmortem

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/past"
)

// Evidence is a look with the name of its file in an export.
type Evidence struct {
	Name string
	Look past.Look
}

// ListEvidence picks the looks that changed the verdict. The one behind the verdict
// that stands comes last, and has the name that replay looks for in a folder.
func ListEvidence(r past.Record) []Evidence {
	stands := -1
	for i, l := range r.Looks {
		if f := l.Diagnosis.Primary(); f.Class == r.Class && f.Confidence == r.Confidence {
			stands = i
		}
	}
	if stands < 0 {
		stands = len(r.Looks) - 1
	}
	var out []Evidence
	for i, l := range r.Looks[:stands+1] {
		if i != stands && (i > 0 && sameVerdict(l, r.Looks[i-1]) || sameVerdict(l, r.Looks[stands])) {
			continue
		}
		name := "evidence.json.gz"
		if i != stands {
			name = fmt.Sprintf("evidence-%s.json.gz", l.At.UTC().Format("20060102T150405Z"))
		}
		out = append(out, Evidence{Name: name, Look: l})
	}
	return out
}

func sameVerdict(a, b past.Look) bool {
	x, y := a.Diagnosis.Primary(), b.Diagnosis.Primary()
	return x.Class == y.Class && x.Confidence == y.Confidence && x.Subject == y.Subject
}
