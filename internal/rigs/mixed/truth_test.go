//go:build long

package mixed

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const (
	logStable  = "INFO [GroupCoordinator id=1] Stabilized group orders-001 generation 1 with 1 members.\n"
	logExpired = "INFO [GroupCoordinator id=1] Member rdkafka-5f in group orders-001 has failed, removing it from the group.\n"
)

// observe gives a group with one record a second that commits nothing between two moments.
// A fault comes at 240 s.
func observe(name, log string, from, to stage.Seconds) observed {
	counts := eventCounts{}
	counts.addLog(log)
	o := observed{Group: Group{Partitions: 1, ScoredFrom: 240}, form: findForm(name), events: counts["orders-001"]}
	if o.form.deadline > 0 {
		o.Sick, o.FaultAt, o.ScoredFrom = true, 240, 240+o.form.deadline
	}
	for at := stage.Seconds(0); at < 780; at += 10 {
		p := position{Committed: int64(at), End: int64(at)}
		if at > from && at < to {
			p.Committed = int64(from)
		}
		o.samples = append(o.samples, sample{at, []position{p}})
	}
	return o
}

func TestCheckTruth(t *testing.T) {
	const forever, holds = math.MaxInt, "<nil>"
	for name, c := range map[string]struct {
		observed
		want string
	}{
		"short pause":              {observe("spring", logStable, 300, 340), holds},
		"starved":                  {observe("spring", logStable, 300, 400), "more than 60 s behind"},
		"evicted":                  {observe("spring", logStable+logExpired, 0, 0), "evicted member that was not planned"},
		"neighbour evicted":        {observe("spring", logStable+strings.ReplaceAll(logExpired, "001", "002"), 0, 0), holds},
		"no log":                   {observe("spring", "", 0, 0), "a rebalance 0 times"},
		"killed":                   {observe("killed-last", logStable+logExpired, 240, forever), holds},
		"killed and never evicted": {observe("killed-last", logStable, 240, forever), "evicted member 0 times"},
		"sick before the fault":    {observe("hang", logStable, 100, forever), "more than 60 s behind"},
		"hang that ended":          {observe("hang", logStable, 240, 500), "didn't stall"},
	} {
		if got := fmt.Sprint(checkTruth(c.observed)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestNoFaultHoldsOfAHealthyGroup(t *testing.T) {
	for _, f := range faults() {
		if checkTruth(observe(f.name, logStable, 0, 0)) == nil {
			t.Errorf("%s counts as played although nothing happened", f.name)
		}
	}
}
