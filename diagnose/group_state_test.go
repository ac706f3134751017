package diagnose

import "testing"

func TestWhatEachStateMeans(t *testing.T) {
	type meaning struct{ rebalancing, joiningOrSyncing, consuming bool }

	for state, want := range map[GroupState]meaning{
		GroupStable:              {consuming: true},
		GroupEmpty:               {},
		GroupDead:                {},
		GroupPreparingRebalance:  {rebalancing: true, joiningOrSyncing: true},
		GroupCompletingRebalance: {rebalancing: true, joiningOrSyncing: true},
		GroupAssigning:           {rebalancing: true, consuming: true},
		GroupReconciling:         {rebalancing: true, consuming: true},
		GroupNotReady:            {rebalancing: true},
		"":                       {rebalancing: true},
	} {
		got := meaning{state.IsRebalancing(), state.IsJoiningOrSyncing(), state.IsConsuming()}
		if got != want {
			t.Errorf("state %q means %+v, want %+v", state, got, want)
		}
	}
}
