//go:build long

package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The sequences and delays that these tests want were measured on Kafka 4.4 with Java and librdkafka clients.

// eventAt is when the event of a test begins, within a second.
const eventAt = 10 * time.Minute

// playEvent plays an event on two Java consumers of four partitions, which change may alter.
func playEvent(e draw.Event, change func(*draw.Group)) (trace.Group, truth.Group) {
	e.At = eventAt
	g := draw.Group{
		Name: "orders", Topic: "purchases", Seed: 1, Shares: []float64{0.25, 0.25, 0.25, 0.25}, ReplicationFactor: 3,
		Traffic: draw.Traffic{Shape: draw.Steady, Rate: 20}, Members: 2, Client: draw.Java, Work: 10 * time.Millisecond, Batch: 500,
		Order: draw.InTurn, Commits: draw.AutoCommit, Protocol: draw.Eager, Events: []draw.Event{e},
	}
	change(&g)
	s := draw.Scenario{Groups: []draw.Group{g}}
	if e.Broker != 0 {
		s.BrokerEvents, s.Groups[0].Events = g.Events, nil
	}
	cluster, run := Play(s)
	return cluster.Groups[0], run.Groups[0]
}

func unchanged(*draw.Group) {}

func listRecords(g trace.Group, from, to time.Duration, kinds ...trace.RecordKind) []trace.Record {
	return slices.DeleteFunc(slices.Clone(g.Records), func(r trace.Record) bool { return r.At < from || r.At > to || !slices.Contains(kinds, r.Kind) })
}

// describeGenerations gives each group record after the event as its step in generation, and its members' partition counts.
func describeGenerations(g trace.Group) (text string, first time.Duration) {
	before := listRecords(g, 0, eventAt, trace.GroupMetadata)
	var parts []string
	generation, after := before[len(before)-1].View.Epoch, listRecords(g, eventAt, draw.End, trace.GroupMetadata)
	for _, r := range after {
		var held []int
		for _, m := range r.View.Members {
			held = append(held, len(m.Partitions))
		}
		slices.Sort(held)
		parts, generation = append(parts, fmt.Sprintf("+%d%v", r.View.Epoch-generation, held)), r.View.Epoch
	}
	if len(after) > 0 {
		first = after[0].At - eventAt
	}
	return strings.Join(parts, " "), first
}

func listReasons(g truth.Group) (reasons []truth.Reason) {
	for _, l := range g.Losses {
		reasons = append(reasons, l.Reason)
	}
	return reasons
}

func TestClassicGroupsWriteTheirGenerations(t *testing.T) {
	const s = time.Second
	static := func(g *draw.Group) { g.Static = true }
	deploy := draw.Event{Kind: draw.RollingDeploy, Lasts: 2 * time.Minute, Pause: 20 * s}
	longRecord := draw.Event{Kind: draw.LongRecord, Lasts: 400 * s, Work: 400 * s}
	for name, c := range sample.Cases(2, map[string]struct {
		event  draw.Event
		change func(*draw.Group)
		want   string
		// The first record comes within these bounds after the event.
		soonest, latest time.Duration
		losses          []truth.Reason
	}{
		"a rolling deploy": {deploy, unchanged, "+1[4] +1[2 2] +1[4] +1[2 2]", 0, 5 * s, nil},
		"a cooperative one hands over in a second rebalance": {
			deploy, func(g *draw.Group) { g.Protocol = draw.Cooperative }, "+1[4] +1[0 2] +1[2 2] +1[4] +1[0 2] +1[2 2]", 0, 5 * s, nil,
		},
		"a static one keeps the generation": {deploy, static, "+0[2 2] +0[2 2]", 20 * s, 22 * s, nil},
		"without LeaveGroup, the successor waits for the session": {
			deploy, func(g *draw.Group) { g.ClosesSilently = true }, "+1[2 2] +1[2 2]", 42 * s, 46 * s, []truth.Reason{truth.ClosedSilently, truth.ClosedSilently},
		},
		"a stop and start": {draw.Event{Kind: draw.StopAndStart, Lasts: 30 * s}, unchanged, "+1[] +1[2 2]", 0, 2 * s, nil},
		"a freeze beyond the session": {
			draw.Event{Kind: draw.Freezes, Lasts: 2 * time.Minute, Count: 1, Pause: time.Minute}, unchanged, "+1[4] +1[2 2]", 42 * s, 49 * s, []truth.Reason{truth.SessionTimeout},
		},
		"a freeze within the session":               {draw.Event{Kind: draw.Freezes, Lasts: time.Minute, Count: 1, Pause: 40 * s}, unchanged, "", 0, 0, nil},
		"a poll timeout leaves":                     {longRecord, unchanged, "+1[4] +1[2 2]", 300 * s, 305 * s, []truth.Reason{truth.PollTimeout}},
		"a static one takes a session timeout more": {longRecord, static, "+1[4] +1[2 2]", 342 * s, 350 * s, []truth.Reason{truth.PollTimeout}},
	}) {
		t.Run(name, func(t *testing.T) {
			shown, told := playEvent(c.event, c.change)
			if got, first := describeGenerations(shown); got != c.want || first < c.soonest || first > c.latest {
				t.Errorf("wrote %q from %s on, want %q from %s to %s on", got, first, c.want, c.soonest, c.latest)
			}
			if got := listReasons(told); !slices.Equal(got, c.losses) {
				t.Errorf("lost %q, want %q", got, c.losses)
			}
			if wait := told.MeasureWait(eventAt + 10*time.Minute); wait > time.Second {
				t.Errorf("afterwards a record waits for %s", wait)
			}
		})
	}
}

func TestAMemberWithoutSyncGroupHoldsItsPartitionsForTheRebalanceTimeout(t *testing.T) {
	shown, told := playEvent(draw.Event{Kind: draw.MissingSync, Lasts: 8 * time.Minute, Member: 1}, unchanged)
	if len(told.Losses) != 1 || told.Losses[0].Reason != truth.MissingSync {
		t.Fatalf("lost %v", told.Losses)
	}
	dropped := told.Losses[0].At
	joined := listRecords(shown, eventAt, dropped-1, trace.GroupMetadata)
	if last := joined[len(joined)-1]; last.View.State != trace.Stable || len(last.View.Members) != 2 || dropped-last.View.JoinedAt != draw.MaxPollInterval {
		t.Errorf("dropped at %s after %+v", dropped, last.View)
	}
	if wait := told.MeasureWait(dropped); wait < 295*time.Second {
		t.Errorf("its records have waited for %s", wait)
	}
}

// describeEpochs gives the key types of a KIP-848 group's records after the event, without the commits.
func describeEpochs(g trace.Group) string {
	var parts []string
	for _, r := range g.Records {
		if r.At < eventAt {
			continue
		}
		switch r.Kind {
		case trace.MemberAssignment:
			state := map[trace.MemberState]string{trace.Unrevoked: "unrevoked", trace.Unreleased: "unreleased"}[r.Member.State]
			if r.Member.Epoch == trace.AwayEpoch {
				state = "away"
			}
			parts = append(parts, "8"+state)
		case trace.OffsetCommit:
		default:
			parts = append(parts, map[trace.RecordKind]string{
				trace.GroupEpoch: "3", trace.MemberMetadata: "5", trace.TargetEpoch: "6", trace.MemberTarget: "7", trace.MemberTombstones: "tombstones",
			}[r.Kind])
		}
	}
	return strings.Join(parts, " ")
}

func TestKIP848GroupsWriteTheirEpochs(t *testing.T) {
	const leavesAndReturns = "tombstones 3 7 6 8 5 3 7 7 6 8unreleased 8unrevoked 8 8"
	for client, takes := range map[draw.Client]time.Duration{draw.Java: draw.MaxPollInterval, draw.Librdkafka: draw.MaxPollInterval + draw.SessionTimeout} {
		shown, _ := playEvent(draw.Event{Kind: draw.LongRecord, Lasts: 400 * time.Second, Work: 400 * time.Second}, func(g *draw.Group) { g.Protocol, g.Client = draw.KIP848, client })
		if got := describeEpochs(shown); got != leavesAndReturns {
			t.Fatalf("%s: a poll timeout wrote %q, want %q", client, got, leavesAndReturns)
		}
		goneAndBack := listRecords(shown, eventAt, draw.End, trace.MemberTombstones, trace.MemberMetadata)
		if after := goneAndBack[0].At - eventAt; (after-takes).Abs() > 5*time.Second || goneAndBack[0].Member.ID != goneAndBack[1].Member.ID {
			t.Errorf("%s: gone after %s, want %s; ids %s and %s, want the same", client, after, takes, goneAndBack[0].Member.ID, goneAndBack[1].Member.ID)
		}
	}
	shown, _ := playEvent(draw.Event{Kind: draw.RollingDeploy, Lasts: time.Minute, Pause: 20 * time.Second}, func(g *draw.Group) { g.Protocol, g.Static, g.Members = draw.KIP848, true, 1 })
	if got, want := describeEpochs(shown), "8away tombstones 5 7 8"; got != want {
		t.Errorf("a static member's restart wrote %q, want %q", got, want)
	}
}

func TestOnlyJavaRepeatsAnUnchangedOffset(t *testing.T) {
	for _, c := range []struct {
		client  draw.Client
		commits draw.CommitStyle
		want    int // in 5 idle minutes, for 4 partitions
	}{
		{draw.Java, draw.AutoCommit, 4 * 60}, {draw.Java, draw.EveryMinute, 4 * 5}, {draw.Java, draw.AfterEachBatch, 0}, {draw.Java, draw.InTransactions, 0},
		{draw.Librdkafka, draw.AutoCommit, 0}, {draw.Librdkafka, draw.EveryMinute, 0},
	} {
		shown, _ := playEvent(draw.Event{Kind: draw.Hiccup}, func(g *draw.Group) { g.Client, g.Commits, g.Traffic.Rate = c.client, c.commits, 0 })
		if got := len(listRecords(shown, eventAt, eventAt+5*time.Minute, trace.OffsetCommit)); got != c.want {
			t.Errorf("%s, %s: %d commits, want %d", c.client, c.commits, got, c.want)
		}
	}
}

func TestLibrdkafkaRepeatsAnOffsetAsItGivesAPartitionUp(t *testing.T) {
	for _, protocol := range []draw.Protocol{draw.Eager, draw.Cooperative, draw.KIP848} {
		for commits, want := range map[draw.CommitStyle]int{draw.AutoCommit: 4, draw.AfterEachBatch: 0} {
			shown, _ := playEvent(draw.Event{Kind: draw.StopAndStart, Lasts: 30 * time.Second}, func(g *draw.Group) {
				g.Client, g.Protocol, g.Commits, g.Members, g.Traffic.Rate = draw.Librdkafka, protocol, commits, 1, 0
				g.Events = append(g.Events, draw.Event{Kind: draw.StopAndStart, At: 2 * eventAt, Lasts: 30 * time.Second}) // has read nothing by then
			})
			if got := len(listRecords(shown, eventAt, draw.End, trace.OffsetCommit)); got != want {
				t.Errorf("%s, %s: %d commits in two idle deploys, want %d", protocol, commits, got, want)
			}
		}
	}
}

func TestOnlyLibrdkafkaCommitsWithinABatch(t *testing.T) {
	for client, want := range map[draw.Client]bool{draw.Java: false, draw.Librdkafka: true} {
		shown, told := playEvent(draw.Event{Kind: draw.TooSlow, Lasts: 20 * time.Minute, Work: 500 * time.Millisecond}, func(g *draw.Group) { g.Client, g.Members = client, 1 })
		var longest time.Duration
		commits := listRecords(shown, eventAt, eventAt+20*time.Minute, trace.OffsetCommit)
		for i := 1; i < len(commits); i++ {
			longest = max(longest, commits[i].At-commits[i-1].At)
		}
		if got := longest <= autoCommitInterval; got != want || (len(told.Silences) == 0) != want {
			t.Errorf("%s: commits up to %s apart, silences %v; a batch takes 250 s", client, longest, told.Silences)
		}
	}
}

func TestAPartitionWaitsForItsTurn(t *testing.T) {
	for order, wantStill := range map[draw.Order]int{draw.InTurn: 0, draw.OneAfterAnother: 3} {
		_, told := playEvent(draw.Event{Kind: draw.Backlog, Lasts: time.Second, Rate: 1600}, func(g *draw.Group) {
			g.Order, g.Members, g.Work, g.Batch, g.Traffic.Rate = order, 1, 100*time.Millisecond, 10, 0
		})
		still := 0
		for _, p := range told.Partitions {
			if p.Processed.Count(truth.Span{From: eventAt, To: eventAt + 30*time.Second}) == 0 {
				still++
			}
		}
		if wait := told.MeasureWait(eventAt + 2*time.Minute); still != wantStill || wait != 2*time.Minute || told.MeasureWait(eventAt+3*time.Minute) != 0 {
			t.Errorf("%s: %d partitions stand still, want %d; after 2 minutes of 160 s of work, a record has waited %s", order, still, wantStill, wait)
		}
	}
}

func TestLibrdkafkaFallsBehindOnAllPartitionsAlike(t *testing.T) {
	for client, want := range map[draw.Client]bool{draw.Java: false, draw.Librdkafka: true} {
		_, told := playEvent(draw.Event{Kind: draw.TooSlow, Lasts: 20 * time.Minute, Work: 200 * time.Millisecond}, func(g *draw.Group) {
			g.Client, g.Order, g.Members, g.Batch = client, draw.OneAfterAnother, 1, 10
		})
		minute := truth.Span{From: eventAt + 15*time.Minute, To: eventAt + 16*time.Minute}
		if got := !slices.ContainsFunc(told.Partitions, func(p truth.Partition) bool { return p.Processed.Count(minute) == 0 }); got != want {
			t.Errorf("%s: every partition moves within a minute: %t, want %t", client, got, want)
		}
	}
}

func TestFaultsStopWhatTheyHitUntilTheyAreMended(t *testing.T) {
	for name, c := range sample.Cases(2, map[string]struct {
		event  draw.Event
		change func(*draw.Group)
		// still is how many partitions read nothing in the fault's second to fourth minute.
		still int
	}{
		"all dead":                   {draw.Event{Kind: draw.AllDead}, unchanged, 4},
		"one hung":                   {draw.Event{Kind: draw.OneHung}, unchanged, 2},
		"blocked":                    {draw.Event{Kind: draw.PartitionBlocked, Partition: 1}, unchanged, 1},
		"a crash loop":               {draw.Event{Kind: draw.CrashLoop, Pause: 10 * time.Second}, func(g *draw.Group) { g.Shares = []float64{1} }, 1},
		"a broker with replicas":     {draw.Event{Kind: draw.BrokerOutage, Broker: 1}, unchanged, 0},
		"a broker with the only one": {draw.Event{Kind: draw.BrokerOutage, Broker: 1}, func(g *draw.Group) { g.ReplicationFactor = 1 }, 2},
	}) {
		c.event.Lasts = 10 * time.Minute
		_, told := playEvent(c.event, c.change)
		still := 0
		for _, p := range told.Partitions {
			if p.Processed.Count(truth.Span{From: eventAt + time.Minute, To: eventAt + 4*time.Minute}) == 0 {
				still++
			}
		}
		if wait := told.MeasureWait(eventAt + 15*time.Minute); still != c.still || wait > time.Second {
			t.Errorf("%s: %d partitions stand still, want %d; 5 minutes after its end a record waits for %s", name, still, c.still, wait)
		}
	}
}

func TestABatchBeyondThePollIntervalIsDoneAgainAndAgain(t *testing.T) {
	_, told := playEvent(draw.Event{Kind: draw.LongBatches, Lasts: time.Hour, Work: 700 * time.Millisecond}, func(g *draw.Group) { g.Members, g.Shares = 1, []float64{1} })
	loop := truth.Span{From: eventAt + 20*time.Minute, To: eventAt + time.Hour}
	if p, reasons := told.Partitions[0], listReasons(told); p.Processed.Count(loop) != 0 || len(reasons) < 8 || len(slices.Compact(reasons)) != 1 {
		t.Errorf("%d new records in the loop, want none; lost %v", p.Processed.Count(loop), told.Losses)
	}
}

func TestStickyAssignmentMovesLittle(t *testing.T) {
	for _, c := range []struct {
		held [][]int32
		want string
	}{
		{[][]int32{nil, {0, 1, 2, 3, 4}}, "[[3 4] [0 1 2]]"},
		{[][]int32{{4}, {0, 2}}, "[[3 4] [0 1 2]]"},
		{[][]int32{{1}, {0}, {4}, {3}, {2}, nil}, "[[1] [0] [4] [3] [2] []]"},
	} {
		if got := fmt.Sprint(assignSticky(5, c.held)); got != c.want {
			t.Errorf("%v became %s, want %s", c.held, got, c.want)
		}
	}
}
