package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

const matrixPlay = "../../../test/matrix/testdata/seed-1/"

// withoutOutages is the evidence as a bot has it that didn't see a broker's outage.
func withoutOutages(e diagnose.Evidence) diagnose.Evidence {
	e = evidencetest.LightClone(e)
	for i := range e.Groups {
		e.Groups[i].Outages = nil
	}

	return e
}

func TestLibrdkafkaNamesTheBrokerThatDidNotAnswer(t *testing.T) {
	const pair = matrixPlay + "librdkafka-frozen-coordinator/"

	evidence := withoutOutages(evidencetest.ReadPacked(t, pair+"restricted.json.gz"))
	losses := lossesOf(givenlogtest.Attach(t, evidence, pair+"client.log.gz"))
	if len(losses) == 0 {
		t.Fatal("no member was lost")
	}

	for _, l := range losses {
		if !l.mayBeCausedBy(diagnose.CoordinatorTrouble) || l.findSilentBroker() != 3 {
			t.Errorf("%s, and broker 3 is not among %v", l.decision.class(), l.listAlternatives())
		}
	}
}

// A Java consumer whose revoke callback blocks logs a poll timeout just after the rebalance has dropped it.
func TestAPollTimeoutAfterTheRebalanceTimeoutIsNoTrigger(t *testing.T) {
	for _, pair := range []string{"java-late-in-callback/", "java-848-late-in-callback/"} {
		evidence := evidencetest.ReadPacked(t, matrixPlay+pair+"full.json.gz")
		late := 0

		for _, l := range lossesOf(givenlogtest.Attach(t, evidence, matrixPlay+pair+"client.log.gz")) {
			if l.decision.is(diagnose.PollInterval) {
				t.Errorf("%s: the loss at %s is taken for a poll timeout", pair, l.droppedBy)
			}
			if l.decision.is(diagnose.RebalanceTimeout) {
				late++
			}
		}

		if late != 2 {
			t.Errorf("%s: %d rebalance timeouts, want 2", pair, late)
		}
	}
}

// librdkafka gives up on a coordinator that doesn't answer, and joins under a new id before its old one expires.
func TestALiveLibrdkafkaConsumerIsNotCalledRestarted(t *testing.T) {
	evidence := withoutOutages(evidencetest.ReadPacked(t, matrixPlay+"librdkafka-frozen-coordinator/full.json.gz"))

	losses := lossesOf(evidence)
	if len(losses) == 0 {
		t.Fatal("no member was lost")
	}

	for _, l := range losses {
		isNamed := len(l.decision.alternatives) == 0 || l.decision.lossCause != nil && l.hasClearFavourite()
		if l.decision.lossCause != nil && l.decision.lossCause.endsProcess && isNamed {
			t.Errorf("%s is called %s", l.name(), l.decision.class())
		}
	}
}

// In both recordings, the coordinator evicts one replica twice, and two others with the same client id stop cleanly.
func TestAFranzGoLogSaysNothingOfItsReplicas(t *testing.T) {
	for pair, evictedHost := range map[string]string{
		"franz-go-follower-stalls/": "127.1.47.2",
		"franz-go-late-in-handler/": "127.1.39.2",
	} {
		evidence := evidencetest.ReadPacked(t, matrixPlay+pair+"full.json.gz")
		stopped := 0

		for _, l := range lossesOf(givenlogtest.Attach(t, evidence, matrixPlay+pair+"client.log.gz")) {
			if l.history.group.ID != evidence.Target.Group || diagnose.MemberAddress(l.member.Host) == evictedHost {
				continue
			}

			stopped++
			if !l.decision.is(diagnose.RollingDeploy) {
				t.Errorf("%s: the clean stop on %s is taken for %s", pair, l.member.Host, l.decision.class())
			}
		}

		if stopped != 2 {
			t.Errorf("%s: %d replicas stopped, want 2", pair, stopped)
		}
	}
}
