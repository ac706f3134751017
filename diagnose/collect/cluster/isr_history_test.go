package cluster

import (
	"reflect"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestISRHistory(t *testing.T) {
	for name, c := range map[string]struct {
		// isrs are successive ISRs of replicas 1, 2 and 3, the leader first.
		isrs             [][]int32
		dropped, elected []int32
	}{
		"flapping":         {[][]int32{{1, 2}, {1, 2, 3}, {1, 2}}, []int32{3, 3}, nil},
		"staying behind":   {[][]int32{{1, 2}, {1, 2}, {1, 2}}, []int32{3}, nil},
		"clean election":   {[][]int32{{1, 2}, {2}}, []int32{3, 1}, nil},
		"leader returns":   {[][]int32{{1}, {}, {1}}, []int32{2, 3}, nil},
		"unclean election": {[][]int32{{1}, {}, {3}}, []int32{2, 3, 1}, []int32{3}},
	} {
		var h ISRHistory
		for i, isr := range c.isrs {
			topo := &Topology{At: time.Unix(int64(i), 0)}
			if len(isr) < 3 {
				topo.Faults = []diagnose.FaultyPartition{{Leader: append(isr, -1)[0], Replicas: []int32{1, 2, 3}, InSync: isr}}
			}
			h = h.Add(topo)
		}
		var dropped, elected []int32
		for _, d := range h.drops {
			dropped = append(dropped, d.Follower)
		}
		for _, e := range h.changes {
			elected = append(elected, e.To)
		}
		if !reflect.DeepEqual(dropped, c.dropped) || !reflect.DeepEqual(elected, c.elected) {
			t.Errorf("%s: dropped %v, elected %v; want %v, %v", name, dropped, elected, c.dropped, c.elected)
		}
	}
}

func TestISRHistoryCutsOnlyWhatIsOld(t *testing.T) {
	const partitions = 2 * maxISRChanges
	start := time.Unix(1e9, 0)

	// Each partition has two brokers of its own, and goes from one to the other.
	var h ISRHistory
	for turn := range int32(2) {
		topo := &Topology{At: start.Add(time.Duration(turn) * time.Minute)}
		for n := range int32(partitions) {
			leader := 2*n + turn
			topo.Faults = append(topo.Faults, diagnose.FaultyPartition{
				TopicPartition: diagnose.TopicPartition{Partition: n}, Leader: leader, Replicas: []int32{2 * n, 2*n + 1}, InSync: []int32{leader},
			})
		}

		h = h.Add(topo)
	}

	if len(h.drops) != 2*partitions || len(h.changes) != partitions {
		t.Errorf("%d drops and %d elections, want all", len(h.drops), len(h.changes))
	}

	h = h.Add(&Topology{At: start.Add(2 * isrsWholeFor)})
	if len(h.drops) != maxISRChanges || len(h.changes) != maxISRChanges {
		t.Errorf("%d drops and %d elections are kept for ever", len(h.drops), len(h.changes))
	}
}
