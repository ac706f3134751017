package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/wording"
)

func TestDeprecatedNamesStillWork(t *testing.T) {
	if got := Unfilled("Ask `{client_id}`.").String(); got != "Ask ‹client id›." {
		t.Errorf("Unfilled: %q", got)
	}
	d := diagnose.Diagnosis{Findings: []diagnose.Finding{{
		Class: diagnose.CacheThrash, Advice: &diagnose.Advice{Title: "Call Ada", Safety: diagnose.Restarts}, //nolint:staticcheck // what is tested
	}}}
	if st, ok := new(Set).Next(d, nil); !ok || st.Title != "Call Ada" || st.Safety != Restart {
		t.Errorf("the step of an advice: %+v", st)
	}
	got := Root(View{Diagnosis: &d, Was: &Previous{Class: diagnose.RestartBurst}, NextLook: time.Unix(3600, 0), Took: 2 * time.Second}).Footer[0].String() //nolint:staticcheck // what is tested
	for _, want := range []string{"was: " + say.Lower(wording.NameClass(diagnose.RestartBurst)), "01:00", "verdict in 2 s"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
