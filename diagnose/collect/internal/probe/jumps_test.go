package probe

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

func TestFindJump(t *testing.T) {
	at := func(second int) time.Time { return time.Unix(int64(second), 0) }
	member := []diagnose.RecordMember{{ID: "m"}}
	for _, c := range []struct {
		name               string
		offsets            []int64
		emptyFrom, emptyTo int
		from, to           int64
	}{
		{"reading", []int64{10, 20, 900, 910}, 98, 99, 0, 0},
		{"rewound", []int64{900, 910, 5, 4}, 98, 99, 910, 5},
		{"reset while empty", []int64{10, 20, 900, 910}, 25, 35, 20, 900},
		{"an evicted consumer finishes its batch", []int64{10, 20, 900, 910}, 25, 33, 0, 0},
		{"readers that never join", []int64{10, 20, 900, 1800}, 25, 99, 0, 0},
	} {
		var steps []offsets.Step
		for i, o := range c.offsets {
			steps = append(steps, offsets.Step{At: at(10 * (i + 1)), Offset: o})
		}
		records := []diagnose.GroupRecord{{At: at(0), Members: member}, {At: at(c.emptyFrom)}, {At: at(c.emptyTo), Members: member}}
		if j := findJump(steps, records, at(0)); j.From != c.from || j.To != c.to {
			t.Errorf("%s: %+v", c.name, j)
		}
	}
}

func TestCommitsInALoopAreNoProgress(t *testing.T) {
	for name, c := range map[string]struct {
		offsets []int64
		loops   bool
	}{
		"loop":           {[]int64{5, 9, 6, 9, 6, 9, 6, 7}, true},
		"got past it":    {[]int64{5, 9, 6, 9, 6, 9, 6, 10}, false},
		"replayed twice": {[]int64{5, 9, 1, 2, 1, 2, 3}, false},
	} {
		var steps []offsets.Step
		for i, o := range c.offsets {
			steps = append(steps, offsets.Step{At: time.Unix(int64(5*i), 0), Offset: o})
		}
		if since, loops := findLoop(steps); loops != c.loops || loops && !since.Equal(steps[1].At) {
			t.Errorf("%s: loops %t since %s", name, loops, since)
		}
	}
}
