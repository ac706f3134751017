package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func diagnoseLoopPhase(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	return recordedEviction{evidence: recordings + name}.diagnose(t)
}

// The revoke callbacks block for five minutes, after one pod was replaced.
func TestABlockedCallbackGetsItsFixInEachPhase(t *testing.T) {
	for name, d := range map[string]diagnose.Diagnosis{
		"after the eviction":       diagnoseLoopPhase(t, "revoke-first"),
		"in the next rebalance":    diagnoseLoopPhase(t, "revoke-again"),
		"if its process has lived": withFacts(diagnoseLoopPhase(t, "revoke-again"), txt("same_process", "yes")),
	} {
		ids := listStepIDs(t, d)

		misleads := slices.Contains(ids, "more-time-to-rejoin") || slices.Contains(ids, "roll-back-the-release")
		if ids[0] != "dump-its-threads" || !slices.Contains(ids, "short-callback") || misleads {
			t.Errorf("%s: the steps are %v", name, ids)
		}
	}
}

func TestALoopKeepsItsStepBetweenTwoMembers(t *testing.T) {
	withMember := defaultSet(t).Steps(diagnoseLoopPhase(t, "lag-of-three"))[0]
	without := defaultSet(t).Steps(diagnoseLoopPhase(t, "loop-between-members"))[0]

	if withMember.Title != without.Title {
		t.Errorf("with a member %q, and without one %q", withMember.Title, without.Title)
	}
}

func TestRebalancesWithoutAVisibleReasonAskForTheConsumersLog(t *testing.T) {
	storm := diag(diagnose.RebalanceStorm, diagnose.Likely, "group mail", txt("group", "mail"), txt("changed", "unknown"))

	if ids := listStepIDs(t, storm); !slices.Equal(ids[:2], []string{"read-the-consumers-log", "read-the-reasons"}) {
		t.Errorf("the steps are %v", ids)
	}
}

func TestAnAutoscalerOfKEDAIsChangedInItsScaledObject(t *testing.T) {
	storm := diag(diagnose.RebalanceStorm, diagnose.Likely, "group mail", txt("group", "mail"), txt("changed", "swings"))

	step := defaultSet(t).Steps(storm)[slices.Index(listStepIDs(t, storm), "steady-the-autoscaler")]
	for _, want := range []string{"ScaledObject", "advanced.horizontalPodAutoscalerConfig.behavior", "minReplicaCount"} {
		if !strings.Contains(step.Text, want) {
			t.Errorf("the step lacks %s: %s", want, step.Text)
		}
	}
}
