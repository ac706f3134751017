package playbooks

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Lines say what a table does, of fewer consumers.
func TestConsumersThatTheVerdictIsAbout(t *testing.T) {
	var ms []diagnose.MemberLine
	for i := range 30 {
		ms = append(ms, diagnose.MemberLine{Consumer: fmt.Sprintf("orders-%d", i), Host: "10.2.7.31", State: "back after 20 seconds"})
	}
	d := memberDetail(ms, maxMembers)[0]
	if len(d.Table.Rows) != maxRows || len(d.Lines) != maxMembers+1 {
		t.Errorf("%d rows and %d lines", len(d.Table.Rows), len(d.Lines))
	}
	if got := d.Lines[0].String(); got != "orders-0 on 10.2.7.31: back after 20 seconds" {
		t.Errorf("the first line is %q", got)
	}
	if got := d.Lines[maxMembers].String(); got != "27 other consumers dropped out too" {
		t.Errorf("the last line is %q", got)
	}
	if memberDetail(nil, maxMembers) != nil {
		t.Error("a table of nobody")
	}
	two := diagnosisOf(t, "removed-by-admin/all")
	if got := Thread(View{Diagnosis: &two}).Details[0]; got.Title != "Consumers" || !strings.Contains(got.Lines[0].String(), "back after") {
		t.Errorf("the reply begins with %+v", got)
	}
}
