package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestARebalanceWaitsForTheLongestTimeoutOfAnyMember(t *testing.T) {
	evidence, _ := readPair(t, "sarama-late-in-handler/full")

	before := lossesOf(evidence)
	late := slices.IndexFunc(before, func(l *loss) bool { return l.rebalanceDeadline().isDue() })
	lost := before[late]

	for _, group := range evidence.Groups {
		for _, record := range group.History.Records {
			for i := range record.Members {
				if record.Members[i].ID == lost.member.ID {
					record.Members[i].RebalanceTimeoutMS = lost.member.RebalanceTimeoutMS / 2
				}
			}
		}
	}

	halved := lossesOf(evidence)[late]
	if halved.rebalanceTimeout() != lost.rebalanceTimeout()/2 || !halved.rebalanceDeadline().isDue() {
		t.Errorf("with a timeout of %s, the deadline is %+v", halved.rebalanceTimeout(), halved.rebalanceDeadline())
	}
	if class := halved.decision.class(); class != diagnose.RebalanceTimeout {
		t.Errorf("the cause is %q", class)
	}
}

func TestKafkaPythonsUsualSessionDependsOnItsVersion(t *testing.T) {
	_, lost := readPair(t, "kafka-python-slow-record/restricted")

	for clientID, want := range map[string]time.Duration{
		"kafka-python-2.0.2": 10 * time.Second,
		"kafka-python-3.0.0": 45 * time.Second,
		"mailer":             45 * time.Second,
	} {
		lost.member.ClientID = clientID

		if got := lost.likelySession(); got != want {
			t.Errorf("%s: %s", clientID, got)
		}
	}
}
