package main

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func newCheck(d diagnose.Diagnosis, set *playbooks.Set) oneCheck {
	return oneCheck{report: set.ReportAnswer(wording.View{Target: d.Target, Diagnosis: &d})}
}

func TestAssistantsGetObservationsAndLeaders(t *testing.T) {
	set, err := config.LoadPlaybooks("")
	if err != nil {
		t.Fatal(err)
	}
	topic := rules.Classify(synthetic.FallenWrites(7*time.Minute, 50), diagnose.DefaultLimits())
	group := diagnose.Diagnosis{Partitions: []diagnose.PartitionLine{{Partition: "orders-0", Leader: new(int32(2))}}}
	for want, a := range map[string]*answer{
		`"observations":[{"kind":"writes-fell","subject":"topic orders"`: verdictAnswer(newCheck(topic, set)),
		`"writes_per_second":5,"earlier_per_second":50`:                  verdictAnswer(newCheck(topic, set)),
		`{"partition":1,"leader":1,`:                                     partitionsAnswer(newCheck(topic, set)),
		"led by broker 2":                                                partitionsAnswer(newCheck(group, set)),
	} {
		if got := a.fit(); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}
