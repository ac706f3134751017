package lab

import "testing"

// A fault's check that a healthy reader passes would prove nothing.
func TestReaderFaultsAreNotHealth(t *testing.T) {
	tasks := map[string]string{sourceConnector: "RUNNING", sinkConnector: "RUNNING"}
	for _, members := range []int{0, 1} {
		change := ReaderChange{
			Before: ReaderSample{Members: members, End: []int64{100, 100}, Committed: []int64{90, 90}, Tasks: tasks},
			After:  ReaderSample{Members: members, End: []int64{160, 160}, Committed: []int64{150, 150}, Tasks: tasks, Retried: 1},
		}
		if !change.healthy() {
			t.Errorf("not healthy: %+v", change)
		}
		for _, r := range Readers() {
			for _, set := range []string{"tuning", "held-out", "held-out-2"} {
				f, err := r.Fault(set)
				if err != nil {
					t.Fatal(err)
				}
				if f.shows(change) {
					t.Errorf("%s: %s shows in %+v", r.Name, f.Name, change)
				}
			}
		}
	}
}

func TestReaderIsNotHealthy(t *testing.T) {
	before := ReaderSample{End: []int64{100, 100}, Committed: []int64{90, 90}}
	end, read := []int64{160, 160}, []int64{150, 150}
	for name, after := range map[string]ReaderSample{
		"a partition stands": {End: end, Committed: []int64{150, 90}},
		"it falls behind":    {End: end, Committed: []int64{95, 95}},
		"nothing arrives":    {End: before.End, Committed: before.End},
		"all is retried":     {End: end, Committed: read, Retried: 120},
		"a task has failed":  {End: end, Committed: read, Tasks: map[string]string{sinkConnector: "FAILED"}},
	} {
		if (ReaderChange{before, after}).healthy() {
			t.Errorf("healthy although %s", name)
		}
	}
}
