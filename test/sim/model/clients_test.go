//go:build long

package model

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// The sequences that these tests want are those of recordings with the real libraries.

func useClient(client draw.Client, commits draw.CommitStyle, batch int) func(*draw.Group) {
	return func(g *draw.Group) { g.Client, g.Commits, g.Batch = client, commits, batch }
}

// addMember starts a rebalance soon after the event has begun.
func addMember(g *draw.Group) {
	g.Events = append(g.Events, draw.Event{Kind: draw.Scaling, At: eventAt + 10*time.Second, Lasts: time.Hour, Count: 1})
}

// findFirstLoss wants all losses to have one reason.
func findFirstLoss(t *testing.T, g truth.Group, want truth.Reason) time.Duration {
	t.Helper()

	if got := slices.Compact(listReasons(g)); !slices.Equal(got, []truth.Reason{want}) {
		t.Fatalf("lost %v, want each because %s", g.Losses, want)
	}

	return g.Losses[0].At
}

// findViewBefore returns the group as it was just before a moment.
func findViewBefore(g trace.Group, at time.Duration) trace.View {
	return g.Views[slices.IndexFunc(g.Views, func(v trace.View) bool { return v.At >= at })-1]
}

func TestASlowBatchCommitsUntilItsPollTimeout(t *testing.T) {
	slowBatch := draw.Event{Kind: draw.LongBatches, Lasts: 15 * time.Minute, Work: 4 * time.Second}

	for client, commits := range map[draw.Client]draw.CommitStyle{draw.Java: draw.AfterEachRecord, draw.Librdkafka: draw.AutoCommit} {
		shown, told := playEvent(slowBatch, func(g *draw.Group) {
			useClient(client, commits, 100)(g)
			g.Members = 1
		})
		left := findFirstLoss(t, told, truth.PollTimeout)

		if n := len(listRecords(shown, left-time.Minute, left, trace.OffsetCommit)); n < 10 {
			t.Errorf("%s: %d commits in its last minute, want one for each record or timer", client, n)
		}
	}
}

func TestABlockingHandlerLosesItsSessionAndRejoins(t *testing.T) {
	blocking := draw.Event{Kind: draw.BlockingHandler, Lasts: 5 * time.Minute, Work: 50 * time.Second}

	for client, session := range map[draw.Client]time.Duration{draw.KafkaJS: 30 * time.Second, draw.Aiokafka: 10 * time.Second} {
		shown, told := playEvent(blocking, func(g *draw.Group) {
			useClient(client, draw.AutoCommit, 1)(g)
			g.Members = 1
		})
		expired := findFirstLoss(t, told, truth.BlockedByHandler)

		if after := expired - eventAt; (after - session).Abs() > 4*time.Second {
			t.Errorf("%s: evicted after %s, want %s", client, after, session)
		}

		old := findViewBefore(shown, expired).Members[0]
		back := findViewBefore(shown, eventAt+blocking.Work+10*time.Second).Members
		if len(back) != 1 || back[0].ID == old.ID || back[0].Host != old.Host {
			t.Errorf("%s: %+v is back as %+v, want a new id on its host", client, old, back)
		}
	}
}

func TestABusyMemberIsDroppedAtTheRebalanceTimeout(t *testing.T) {
	late := draw.Event{Kind: draw.LateRejoin, Lasts: 5 * time.Minute, Work: 100 * time.Second}
	shown, told := playEvent(late, func(g *draw.Group) {
		useClient(draw.Sarama, draw.AfterEachRecord, 1)(g)
		addMember(g)
	})
	dropped := findFirstLoss(t, told, truth.RebalanceTimeout)

	waiting := findViewBefore(shown, dropped)
	if waiting.State != trace.PreparingRebalance || dropped-waiting.At != time.Minute {
		t.Errorf("dropped at %s after %+v, want a minute of PreparingRebalance", dropped, waiting)
	}
}

func TestEachStalledLeaderExpiresAndNoGenerationIsWritten(t *testing.T) {
	slow := draw.Event{Kind: draw.SlowAssignor, Lasts: 5 * time.Minute, Work: time.Minute}
	shown, told := playEvent(slow, addMember)
	expired := findFirstLoss(t, told, truth.StalledInJoin)

	waiting := findViewBefore(shown, expired)
	if waiting.State != trace.CompletingRebalance || expired-waiting.JoinedAt != draw.SessionTimeout {
		t.Errorf("expired at %s after %+v, want a session of CompletingRebalance", expired, waiting)
	}

	written := listRecords(shown, eventAt, eventAt+slow.Lasts-time.Second, trace.GroupMetadata)
	if len(written) > 0 || len(told.Losses) < 5 {
		t.Errorf("%d generations were written and %d leaders lost, want none and one for each session", len(written), len(told.Losses))
	}
	if wait := told.MeasureWait(eventAt + 2*slow.Lasts); wait > time.Second {
		t.Errorf("afterwards a record waits for %s", wait)
	}
}

func TestOnlyLibrdkafkaTakesANewIDWhenItsCoordinatorFreezes(t *testing.T) {
	cluster := trace.Cluster{Brokers: draw.Brokers}
	freeze := draw.Event{Kind: draw.BrokerFreeze, Lasts: 5 * time.Minute, Broker: cluster.FindCoordinator("orders", 0)}

	if _, told := playEvent(freeze, unchanged); len(told.Losses) > 0 {
		t.Errorf("Java lost %v", told.Losses)
	}

	shown, told := playEvent(freeze, func(g *draw.Group) { g.Client, g.Members = draw.Librdkafka, 1 })
	expired := findFirstLoss(t, told, truth.LostCoordinator)

	both := findViewBefore(shown, expired).Members
	if len(both) != 2 || both[0].Host != both[1].Host {
		t.Errorf("the members were %+v, want an old and a new id on one host", both)
	}
	if after := expired - eventAt; (after - 2*draw.SessionTimeout).Abs() > 5*time.Second {
		t.Errorf("the old id expired after %s, want two sessions", after)
	}
}
