package wording

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
)

// Lines say what a table does, of fewer consumers.
func TestConsumersThatTheVerdictIsAbout(t *testing.T) {
	var ms []diagnose.MemberLine
	for i := range 30 {
		ms = append(ms, diagnose.MemberLine{Consumer: fmt.Sprintf("orders-%d", i), Host: "10.2.7.31", State: "back after 20 seconds"})
	}
	d := memberDetail(diagnose.Finding{Members: ms}, maxMembers)[0]
	if len(d.Table.Rows) != maxRows || len(d.Lines) != maxMembers+1 {
		t.Errorf("%d rows and %d lines", len(d.Table.Rows), len(d.Lines))
	}
	if got := d.Lines[0].String(); got != "orders-0 on 10.2.7.31: back after 20 seconds" {
		t.Errorf("the first line is %q", got)
	}
	if got := d.Lines[maxMembers].String(); got != "27 other consumers dropped out too" {
		t.Errorf("the last line is %q", got)
	}
	if memberDetail(diagnose.Finding{}, maxMembers) != nil {
		t.Error("a table of nobody")
	}
}

func TestACutListOfConsumersEndsWithTheKnownCount(t *testing.T) {
	lost := diagnose.FactCount("lost_members", 90)

	for want, finding := range map[string]diagnose.Finding{
		"87 other consumers dropped out too":          {Facts: []diagnose.Fact{lost}},
		"57 other consumers dropped out too":          {Facts: []diagnose.Fact{lost, diagnose.FactCount("lost_consumers", 60)}},
		"67 other consumers committed nothing either": {Class: diagnose.SlowBatch, Facts: []diagnose.Fact{diagnose.FactCount("consumers", 70)}},
		"At least 47 other consumers dropped out too": {},
	} {
		finding.Members = make([]diagnose.MemberLine, diagnose.MaxMembers)
		if got := memberDetail(finding, maxMembers)[0].Lines[maxMembers].String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestACardCountsItsLostConsumers(t *testing.T) {
	hang := cardtest.DiagnoseHang("a")
	view := View{IncidentID: "i", Phase: PhaseFiring, Diagnosis: &hang}
	lostAt := view.now()
	finding := diagnose.Finding{Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, At: lostAt, Facts: []diagnose.Fact{
		diagnose.FactTime("dropped_at", lostAt), diagnose.FactCount("away_seconds", 60), diagnose.FactCount("members", 11),
	}}

	away := AwayConsumer{Name: "a-9", Since: lostAt, MembersBefore: 15}
	view.History = History{Stage: StageWell, Past: Past{Kept: true}, Present: Reading{Members: 11}, Losses: Losses{Away: away}}
	if got := describeSecondTrouble(view, finding).String(); got != "It has 11 consumers now, and had 15." {
		t.Errorf("of the headline's own loss: %q", got)
	}
	if got := describeWell(view.History, finding); !strings.Contains(got, "the lost consumers may") {
		t.Errorf("while the others keep up: %q", got)
	}

	view.History.Losses.Away.Since = lostAt.Add(time.Minute)
	if got := describeSecondTrouble(view, finding).String(); !strings.HasPrefix(got, "Also: it lost consumer") {
		t.Errorf("of a later loss: %q", got)
	}
}

func TestACardDoesNotCallAConsumerBothHungAndLost(t *testing.T) {
	hang := cardtest.DiagnoseHang("a")

	for name, c := range map[string]struct {
		lostAfter      time.Duration
		isKept, isTold bool
	}{
		"the card is older than the loss":  {lostAfter: time.Second},
		"the card tells the present":       {lostAfter: time.Second, isKept: true, isTold: true},
		"another consumer was lost before": {lostAfter: -time.Minute, isTold: true},
	} {
		lostAt := hang.At.Add(c.lostAfter)
		losses := Losses{Last: lostAt, Away: AwayConsumer{Name: "a-1", Since: lostAt, MembersBefore: 4}}

		view := View{IncidentID: "i", Phase: PhaseFiring, Diagnosis: &hang}
		view.History = History{Stage: StageUnhealthy, Past: Past{Kept: c.isKept}, Present: Reading{Members: 3}, Losses: losses}

		if got := describeSecondTrouble(view, hang.Primary()).String(); (got != "") != c.isTold {
			t.Errorf("%s: %q", name, got)
		}
	}
}
