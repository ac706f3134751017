package lost

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// judgeGroup judges the group that the evidence asks about, or else its first one.
func judgeGroup(evidence diagnose.Evidence) *Group {
	evidence = evidence.Sorted()
	cluster := Judge(facts.New(&evidence, diagnose.DefaultLimits()))

	if asked := cluster.History(&diagnose.Group{ID: evidence.Target.Group}); asked != nil {
		return asked
	}

	return cluster.Groups[0]
}

// judgeLosses is [judgeGroup] for a group that must have lost a member.
func judgeLosses(t *testing.T, evidence diagnose.Evidence) Losses {
	t.Helper()

	losses := judgeGroup(evidence).Losses
	if len(losses) == 0 {
		t.Fatal("no member was lost")
	}

	return losses
}

// ago returns the moment some seconds before the check of synthetic evidence.
func ago(seconds float64) time.Time { return synthetic.Ago(synthetic.Lasting(seconds)) }

// A deploy brings two consumers that hang in their first batch. Only the leader's SyncGroup leaves a record.
func TestAFollowerThatGoesLikeItsLeaderHasTheSameCause(t *testing.T) {
	leader, follower := synthetic.Person("a", 2), synthetic.Person("b", 2)
	joined, dropped := ago(420), ago(120)
	hang := []synthetic.Span2{{From: joined, To: synthetic.T0}}

	losses := judgeLosses(t, synthetic.Tale{
		Turns: []synthetic.Turn{
			synthetic.Settled(synthetic.Alice, synthetic.Bob),
			{Start: joined, At: joined, Members: []synthetic.Who{leader, follower}},
			{Start: dropped, At: dropped},
		},
		Silent: map[string][]synthetic.Span2{leader.Id: hang, follower.Id: hang},
		Change: func(e *diagnose.Evidence) {
			e.Brokers = nil
			e.Groups[0].History.Records[1].Leader = leader.Id
		},
	}.Evidence())

	for _, l := range losses[len(losses)-2:] {
		if !l.Is(diagnose.PollInterval) {
			t.Errorf("%s: %s, because %s", l.Member.ID, l.Class(), l.Row.Because)
		}
	}
}
