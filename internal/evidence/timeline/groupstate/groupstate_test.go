package groupstate

import "testing"

func TestWhatEachStateMeans(t *testing.T) {
	type meaning struct{ rebalancing, joiningOrSyncing, consuming bool }

	for state, want := range map[State]meaning{
		Stable:              {consuming: true},
		Empty:               {},
		Dead:                {},
		PreparingRebalance:  {rebalancing: true, joiningOrSyncing: true},
		CompletingRebalance: {rebalancing: true, joiningOrSyncing: true},
		Assigning:           {rebalancing: true, consuming: true},
		Reconciling:         {rebalancing: true, consuming: true},
		NotReady:            {rebalancing: true},
		"":                  {rebalancing: true},
	} {
		got := meaning{state.IsRebalancing(), state.IsJoiningOrSyncing(), state.IsConsuming()}
		if got != want {
			t.Errorf("state %q means %+v, want %+v", state, got, want)
		}
	}
}
