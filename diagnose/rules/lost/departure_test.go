package lost

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// rebalance is one that takes 2 s.
func rebalance(endedSecondsAgo float64, members ...synthetic.Who) synthetic.Turn {
	return synthetic.Turn{Start: ago(endedSecondsAgo + 2), At: ago(endedSecondsAgo), Members: members}
}

func TestWhoCameBack(t *testing.T) {
	type turns = []synthetic.Turn

	alice, bob, both := synthetic.Alice, synthetic.Bob, synthetic.Settled(synthetic.Alice, synthetic.Bob)
	moved := synthetic.AliceAgain
	moved.Host = "/10.2.9.9"

	replica := func(letter string) synthetic.Who {
		who := synthetic.Person(letter, 1)
		who.Client, who.Host = "orders", "/10.2.7.1"

		return who
	}
	a, b, c, d := replica("a"), replica("b"), replica("c"), replica("d")

	for name, tc := range map[string]struct {
		turns turns
		// want has the member id under which each lost member came back, or "".
		want []string
	}{
		"on its host":           {turns{both, rebalance(133, bob), rebalance(118, synthetic.AliceAgain, bob)}, []string{"orders-a-2"}},
		"on another host":       {turns{both, rebalance(133, bob), rebalance(118, bob, moved)}, []string{"orders-a-2"}},
		"in the same rebalance": {turns{both, rebalance(100, synthetic.AliceAgain, bob)}, []string{"orders-a-2"}},
		"nobody":                {turns{both, rebalance(133, bob)}, []string{""}},
		"another client":        {turns{both, rebalance(133, bob), rebalance(118, bob, synthetic.Carol)}, []string{""}},
		"one of two replicas":   {turns{synthetic.Settled(a, b, c), rebalance(133, c), rebalance(118, c, d)}, []string{"", "orders-d-1"}},
	} {
		evidence := synthetic.Tale{Turns: tc.turns, Silent: map[string][]synthetic.Span2{alice.Id: {{From: ago(179), To: synthetic.T0}}}}.Evidence()
		synthetic.NoWatcher(&evidence)
		evidence.Groups[0].Snapshots = nil

		var got []string
		for _, l := range judgeGroup(evidence).Losses {
			got = append(got, l.Back.Member.ID)
		}
		if slices.Sort(got); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

// A broker that doesn't hold the group lists nobody. A classic member never gets its id back, so it wasn't gone.
func TestAnEmptyAnswerIsNoLoss(t *testing.T) {
	evidence := synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(synthetic.Alice, synthetic.Bob)}}.Evidence()
	evidence.Watcher.Losses = []diagnose.Loss{{Group: "orders", Coordinator: 2, MemberID: synthetic.Alice.Id, After: ago(200), By: ago(190)}}

	group := &evidence.Groups[0]
	before, after := group.Snapshots[0], group.Snapshots[0]
	before.Until, after.At = ago(200), ago(180)
	group.Snapshots = []diagnose.GroupSnapshot{before, {At: ago(190), Until: ago(190), State: "Dead", Epoch: -1}, after}

	for _, l := range judgeGroup(evidence).Losses {
		t.Errorf("%s was lost by %v", l.Member.ID, l.Out.To)
	}
}

func TestAStaticMembersRestartIsNoLoss(t *testing.T) {
	static, again := synthetic.Alice, synthetic.AliceAgain
	static.Instance, again.Instance = "inst-a", "inst-a"

	restart := synthetic.Turn{Start: ago(60), At: ago(60), Generation: 4, Members: []synthetic.Who{again, synthetic.Bob}}
	g := judgeGroup(synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(static, synthetic.Bob), restart}}.Evidence())

	if len(g.Losses) != 0 || len(g.Takeovers) != 1 {
		t.Errorf("%d losses and %d takeovers, want one takeover", len(g.Losses), len(g.Takeovers))
	}
}

// A KIP-848 coordinator writes one record for each member that it fences.
func TestMembersFencedAtOneMomentAreLostTogether(t *testing.T) {
	records := []diagnose.GroupRecord{dropA(54, 8), epochRecord(53.999, 9, memberC), epochRecord(53.998, 10)}

	losses := judgeLosses(t, kip848Group{records: records, lastCommit: ago(60)}.evidence())
	if len(losses) != 3 {
		t.Errorf("%d losses, want 3", len(losses))
	}
	for _, l := range losses {
		if l.Together != 3 || l.Survivors != 0 {
			t.Errorf("%s: %d went and %d stayed, want 3 and 0", l.Member.ID, l.Together, l.Survivors)
		}
	}
}

// A KIP-848 member that an operator removes is back under its id within a second.
func TestAReturnAtOnceIsALoss(t *testing.T) {
	records := []diagnose.GroupRecord{dropA(1.5, 8), returnA(1)}

	snapshot := diagnose.GroupSnapshot{At: ago(0.2), Until: ago(0.2), State: "Stable", Epoch: 9}
	for _, member := range records[1].Members {
		snapshot.Members = append(snapshot.Members, diagnose.Member{ID: member.ID, ClientID: member.ClientID, Host: member.Host})
	}

	for _, snapshots := range [][]diagnose.GroupSnapshot{nil, {snapshot}} {
		evidence := kip848Group{records: records, lastCommit: ago(1.5)}.evidence()
		evidence.Groups[0].Snapshots = snapshots

		losses := judgeLosses(t, evidence)
		if away := losses[0].Back.At.Sub(losses[0].Out.To); len(losses) != 1 || away != 500*time.Millisecond {
			t.Errorf("with %d snapshots: %d losses, of which the first was away for %v", len(snapshots), len(losses), away)
		}
	}
}

// The watcher was cut off for minutes, and the member left early in that time.
func TestALeaveThatTheWatcherSawLateCountsOnce(t *testing.T) {
	evidence := kip848Group{records: []diagnose.GroupRecord{dropA(180, 8)}, lastCommit: ago(180), session: "6000"}.evidence()
	group := evidence.Groups[0]
	evidence.Watcher.Losses = []diagnose.Loss{{Group: group.ID, Coordinator: group.Coordinator, MemberID: "a", After: ago(200), By: ago(5)}}

	if losses := judgeLosses(t, evidence); len(losses) != 1 || !losses[0].Is(diagnose.RollingDeploy) {
		t.Errorf("%d losses, of which the first is %s; want one normal close", len(losses), losses[0].Class())
	}
}

// The oldest record of a KIP-848 group may have an implied epoch of 1, which is no sign of the group's creation.
func TestEpochOneShowsNoEarlierMembers(t *testing.T) {
	evidence := kip848Group{lastCommit: synthetic.T0}.evidence()
	synthetic.NoWatcher(&evidence)

	history := &evidence.Groups[0].History
	history.Baseline, history.Records[0].Generation = false, 1

	if judgeGroup(evidence).KnowsEarlierMembers() {
		t.Error("the members from before the window count as known")
	}
}
