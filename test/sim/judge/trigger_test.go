//go:build long

package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// newLosingRun has a group that keeps up, and loses a member in each of its fault's first minutes.
func newLosingRun(kind draw.Kind, reason truth.Reason, losses int) truth.Run {
	g := newGroup("orders01", kind, healthy)
	for n := range losses {
		g.Losses = append(g.Losses, truth.Loss{At: faultAt + time.Duration(n+1)*minute, Reason: reason})
	}

	return truth.Run{Groups: []truth.Group{g}}
}

func TestAStatedTimerMustHaveRunOut(t *testing.T) {
	const (
		loop   = "🟠 Group orders01 keeps losing consumers: probably a session timeout"
		single = "🟠 Group orders01 lost a consumer: probably a session timeout (45 s)"
	)

	for _, c := range []struct {
		headline string
		reason   truth.Reason
		losses   int
		isFalse  bool
	}{
		{loop, truth.SessionTimeout, 2, false},
		{loop, truth.Died, 2, false},
		{loop, truth.SessionTimeout, 1, true},
		{loop, truth.PollTimeout, 2, true},
		{loop, truth.CrashedAndLeft, 2, true},
		{single, truth.BlockedByHandler, 1, false},
		{single, truth.RebalanceTimeout, 1, true},
		{"🟠 Group orders01 lost a consumer: probably a session timeout (10 s)", truth.SessionTimeout, 1, true},
	} {
		v := Judge(newLosingRun(draw.Freezes, c.reason, c.losses), []Message{post(4*minute, c.headline, "session timeout")})

		if got := slices.Contains(listFailedBars(v), FalseStatements); got != c.isFalse {
			t.Errorf("%q is false: %t, after %d losses because %s", c.headline, got, c.losses, c.reason)
		}
	}
}

func TestATrueTriggerIsNotTheRightCauseOfACrashLoop(t *testing.T) {
	card := post(4*minute, "🟠 Group orders01 keeps losing consumers: probably a session timeout", "session timeout")
	e := newHearing(newLosingRun(draw.CrashLoop, truth.Died, 3), nil).episodes["orders01"][0]

	if got := e.gradeClass(readCard(card, nil)); got != symptom {
		t.Errorf("its grade is %d, want that of a symptom", got)
	}
}

func TestEvictionsWithoutLagMayHaveACardWithoutAMention(t *testing.T) {
	card := post(4*minute, "🟠 Group orders01 keeps losing consumers: probably a session timeout", "session timeout")
	v := Judge(newLosingRun(draw.Freezes, truth.SessionTimeout, 3), []Message{card})

	if failures := v.ListFailures(); len(failures) > 0 {
		t.Errorf("failed: %v", failures)
	}
}

func TestWhichCardNamesTheTrigger(t *testing.T) {
	for _, c := range []struct {
		reason            truth.Reason
		summary           string
		isNamed, misleads bool
	}{
		{truth.PollTimeout, "It exceeded max.poll.interval.ms (5 min).", true, false},
		{truth.PollTimeout, "Either the consumer's process froze, or it exceeded max.poll.interval.ms (5 min).", true, false},
		{truth.PollTimeout, "Either the consumer's process froze or died, or its network failed.", false, true},
		{truth.PollTimeout, "Next: If it exceeded max.poll.interval.ms, raise that.", false, false},
		{truth.BlockedByHandler, "Consumers have crashed 3 times since 01:01 UTC.", false, true},
		{truth.BlockedByHandler, "Cause unknown: maybe its process died, blocked or froze.", true, false},
		{truth.RebalanceTimeout, "It is probably a session timeout (45 s).", false, true},
		{truth.RebalanceTimeout, "It didn't rejoin within the rebalance timeout.", true, false},
		{truth.StalledInJoin, "It sent no assignment as group leader.", true, false},
		{truth.LostCoordinator, "It probably restarted without a LeaveGroup.", false, true},
		{truth.LostCoordinator, "The outage of broker 2 cost a consumer of group orders01 its session.", true, false},
	} {
		card := post(4*minute, "🟠 Group orders01 lost a consumer", "session timeout")
		card.Lines = slices.Insert(card.Lines, 1, "· cluster prod", c.summary)
		v := JudgeTrigger(newLosingRun(draw.Freezes, c.reason, 3), []Message{card}, "orders01")

		if v.IsNamed != c.isNamed || (len(v.Misleading) > 0) != c.misleads {
			t.Errorf("%s, and %q: %+v", c.reason, c.summary, v)
		}
	}
}
