package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAStallIsTheGroupsWhateverBeganIt(t *testing.T) {
	d := corpus(t)["broker-down/lab-2.8.2-zookeeper"]
	stall := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unwell, Since: d.At}
	v := View{IncidentID: "i", Phase: PhaseFiring, Diagnosis: &d, Course: Course{Ailed: true, Kept: true, Sign: stall, Lead: "orders"}}
	if got := Root(v).Title.String(); !strings.Contains(got, "Group orders has made no progress") {
		t.Error(got)
	}
}
