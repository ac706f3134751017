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
		{"a consumer joins right after the reset", []int64{10, 20, 900, 910}, 25, 31, 20, 900},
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

func TestOnlyAiokafkaCommitsToAnEmptyGroupAsItRejoins(t *testing.T) {
	at := func(second int) time.Time { return time.Unix(int64(second), 0) }
	steps := []offsets.Step{{At: at(10), Offset: 10}, {At: at(30), Offset: 900}, {At: at(40), Offset: 910}}

	aiokafka := diagnose.RecordMember{ClientID: "aiokafka-0.12.0", Host: "/10.0.0.1", SessionTimeoutMS: 10000}
	elsewhere := diagnose.RecordMember{ClientID: "aiokafka-0.12.0", Host: "/10.0.0.2", SessionTimeoutMS: 10000}
	librdkafka := diagnose.RecordMember{ClientID: "rdkafka", SessionTimeoutMS: 45000}
	renamed := diagnose.RecordMember{ClientID: "shop", SessionTimeoutMS: 10000}
	renamedJava := diagnose.RecordMember{ClientID: "shop", SessionTimeoutMS: 45000, Subscription: diagnose.SubscriptionFormat{Version: 3}}

	for name, c := range map[string]struct {
		left, joined diagnose.RecordMember
		joinsAt      int
		isReset      bool
	}{
		"aiokafka rejoins":                {aiokafka, aiokafka, 33, false},
		"so does one with its own id":     {renamed, renamed, 33, false},
		"aiokafka starts later":           {aiokafka, aiokafka, 36, true},
		"aiokafka starts on another host": {aiokafka, elsewhere, 33, true},
		"librdkafka":                      {librdkafka, librdkafka, 33, true},
		"Java with its own id":            {renamedJava, renamedJava, 33, true},
	} {
		records := []diagnose.GroupRecord{
			{At: at(0), Members: []diagnose.RecordMember{c.left}},
			{At: at(25)},
			{At: at(c.joinsAt), Members: []diagnose.RecordMember{c.joined}},
		}

		if jump := findJump(steps, records, at(0)); (jump.To == 900) != c.isReset {
			t.Errorf("%s: the jump is %+v, want a reset = %t", name, jump, c.isReset)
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
