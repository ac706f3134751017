package playbooks

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// One record crashes each Java consumer that gets it, amid a deploy. There are no broker metrics.
func TestACrashLoopInADeployIsAnOutageWithOneCause(t *testing.T) {
	for _, phase := range []string{"first", "handover", "later"} {
		d := recordedEviction{evidence: recordings + "crashes-in-deploy-" + phase}.diagnose(t)

		if lead := d.Primary(); lead.Class != diagnose.CrashLoop || lead.Urgency != diagnose.ActNow {
			t.Errorf("%s: got %s (%s): %s", phase, lead.Class, lead.Urgency, lead.Headline)
		}
		if stall, _ := d.Health[0].Sign(diagnose.SignStalled); stall.Urgency != diagnose.ActNow {
			t.Errorf("%s: the stall is %q", phase, stall.Urgency)
		}
	}
}

func TestACrashLoopThatIsOverDoesNotBecomeAMissingSyncGroup(t *testing.T) {
	lead := recordedEviction{evidence: recordings + "crashes-in-deploy-over"}.diagnose(t).Primary()

	if lead.Class != diagnose.ProcessReplaced || lead.Urgency != diagnose.Today {
		t.Errorf("got %s (%s): %s", lead.Class, lead.Urgency, lead.Headline)
	}
}

// A liveness probe kills librdkafka consumers while they wait in a rebalance, which then waits for their sessions.
func TestConsumersThatAreKilledInARebalanceAreNoStuckLeader(t *testing.T) {
	for recording, want := range map[string]diagnose.Class{
		"killed-in-rebalance":            diagnose.ProcessReplaced,
		"killed-in-rebalance-restricted": diagnose.ProcessReplaced,
	} {
		d := recordedEviction{evidence: recordings + recording}.diagnose(t)

		if lead := d.Primary(); lead.Class != want || lead.Urgency != diagnose.ActNow {
			t.Errorf("%s: got %s (%s), want %s", recording, lead.Class, lead.Urgency, want)
		}
		if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.SickLeader }) {
			t.Errorf("%s: a stuck leader is found", recording)
		}
	}
}

func TestALeaderThatHasRestartedIsNotRestartedAgain(t *testing.T) {
	d := classifyWithoutPrometheus(readEvidenceFile(t, "../test/matrix/testdata/seed-1/java-leader-stalls/full.json.gz"))

	if next := findStepAfterAnswers(t, d, answers{"look-at-the-leader": diagnose.Yes}); next.ID != "end-the-crashes" {
		t.Errorf("%s leads, with the step %s", d.Primary().Class, next.ID)
	}
}
