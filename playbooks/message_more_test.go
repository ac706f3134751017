package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// moreWords bounds what the button More shows.
const moreWords = 330

func TestMoreIsShort(t *testing.T) {
	set := defaultSet(t)
	for name, d := range corpus(t) {
		m := More(set.Fill(View{Target: d.Target, Phase: PhaseFiring, Diagnosis: &d, LastLook: d.At}, nil))
		m.Text = ""
		if n := len(strings.Fields(show(m))); n > moreWords && d.Survey.Groups == 0 {
			t.Errorf("%s: %d words, want at most %d", name, n, moreWords)
		}
		if name == "poll-interval/aiokafka" {
			golden(t, "life/more.txt", show(m))
		}
	}
}

func TestMoreRulesOutTheNearestThree(t *testing.T) {
	d := diag(diagnose.CacheThrash, diagnose.Confirmed, "broker 3")
	d.RuledOut = nil
	for _, c := range []diagnose.Class{diagnose.BrokerDown, diagnose.DiskFull, diagnose.UnderReplicated, diagnose.RestartBurst} {
		d.RuledOut = append(d.RuledOut, diagnose.RuledOut{Class: c, Because: "not " + string(c)})
	}
	m := More(View{Diagnosis: &d})
	lines := m.Details[slices.IndexFunc(m.Details, func(x Detail) bool { return x.Title == titleWhyNot })].Lines
	if len(lines) != 3 || !strings.Contains(lines[0].String(), "not restart-burst") || !m.ButtonsFirst {
		t.Error(show(m))
	}
}
