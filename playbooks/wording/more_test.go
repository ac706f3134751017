package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestMoreRulesOutTheNearestThree(t *testing.T) {
	d := diag(diagnose.CacheThrash, diagnose.Confirmed, "broker 3")
	d.RuledOut = nil
	for _, c := range []diagnose.Class{diagnose.BrokerDown, diagnose.DiskFull, diagnose.UnderReplicated, diagnose.RestartBurst} {
		d.RuledOut = append(d.RuledOut, diagnose.RuledOut{Class: c, Because: "not " + string(c)})
	}
	m := More(View{Diagnosis: &d})
	lines := m.Details[slices.IndexFunc(m.Details, func(x richtext.Detail) bool { return x.Title == TitleWhyNot })].Lines
	if len(lines) != 3 || !strings.Contains(lines[0].String(), "not restart-burst") || !m.ButtonsFirst {
		t.Error(show(m))
	}
}
