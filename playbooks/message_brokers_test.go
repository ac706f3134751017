package playbooks

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestAnAnswerCountsTheBrokersThatNeedSlots(t *testing.T) {
	var diagnosis diagnose.Diagnosis
	for id := 1; id <= 30; id++ {
		diagnosis.Findings = append(diagnosis.Findings, diagnose.Finding{
			Class: diagnose.CacheThrash, Subject: fmt.Sprint("broker ", id), Urgency: diagnose.CanWait,
			Headline: fmt.Sprintf("Broker %d's fetch session cache is thrashing", id),
			Facts:    []diagnose.Fact{diagnose.FactCount("demand_consumers", float64(200*id))},
		})
	}

	answer := wording.Answer(wording.View{Diagnosis: &diagnosis})

	if got := answer.Title.String(); !strings.Contains(got, "is thrashing, and 29 other brokers need more slots too") {
		t.Error(got)
	}
	if got := answer.Also.String(); got != "Brokers 1, 2, 3, 4, 5 and 25 more need more slots." {
		t.Error(got)
	}

	leadsFacts := values{"demand_consumers": number(diagnose.UnitCount, 200)}
	if got, _ := deriveSlotsNeeded(leadsFacts, diagnosis); got.Number != 12000 {
		t.Errorf("%v slots, want twice the busiest broker's 6,000 consumers", got.Number)
	}
}
