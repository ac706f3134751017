package wording

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestGreenCardHasTheHighestLagOfAnyCheck(t *testing.T) {
	d := diag(diagnose.SlowBatch, diagnose.Likely, "group orders")
	d.Findings[0].Impact = &diagnose.Impact{Lag: 500}
	for peak, want := range map[int64]string{620: "Lag reached 620.", 0: "Lag reached 500."} {
		v := View{Phase: PhaseResolved, Diagnosis: &d, History: History{Stage: StageOver, Past: Past{Recovered: d.At.Add(time.Minute), PeakLag: peak}}}
		if got := Card(v).Summary.String(); !strings.Contains(got, want) || d.Findings[0].Impact.Lag != 500 {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestOnlyStoredFindingsAreParsed(t *testing.T) {
	f := diagnose.Finding{Headline: "Nobody reads billing; 5,411 records wait"}
	if got := HarmOf(f).Late; got != "Lag reached 5,411." {
		t.Errorf("stored: %q", got)
	}
	f.Impact = &diagnose.Impact{Lag: 1}
	if got := HarmOf(f).Late; got != "Lag reached 1." {
		t.Errorf("with an impact: %q", got)
	}
}
