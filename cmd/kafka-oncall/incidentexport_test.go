package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

func TestHiddenNamesLeaveNoFreeText(t *testing.T) {
	r := history.Record{
		Incident: incident.State{Notes: []incident.Note{{Text: "ask Marta"}}},
		Story:    []incident.Entry{{What: incident.NoteMade, Text: "ask Marta"}, {What: incident.WorkPlanned, Plan: &ledger.Plan{Words: "Marta's backfill"}}},
	}
	hidden := dropFreeText(r)
	if text := fmt.Sprint(hidden.Lines(), hidden.Incident.Notes); strings.Contains(text, "Marta") || len(hidden.Lines()) != 2 {
		t.Errorf("it keeps %s", text)
	}
	if text := fmt.Sprint(r.Lines()); strings.Count(text, "Marta") != 2 {
		t.Errorf("the record itself has become %s", text)
	}
}
