package progress_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
)

var now = time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)

func ago(d time.Duration) time.Time { return now.Add(-d) }

// part describes a partition: where the log ends, where the group is, since when, and who
// reads it.
func part(n int32, owner string, end, committed int64, still, oldest time.Duration) diagnose.PartitionProgress {
	p := diagnose.PartitionProgress{
		TopicPartition: diagnose.TopicPartition{Topic: "pay", Partition: n}, Leader: 1, Owner: owner,
		End: end, Stable: end, Committed: committed, Still: ago(still), CommitAt: ago(still), PauseSeconds: 5,
	}
	if end > committed {
		p.Oldest = ago(oldest)
	}
	return p
}

// rate says how the partition was ten minutes ago: records written and read since.
func rate(p diagnose.PartitionProgress, written, read int64) diagnose.PartitionProgress {
	at := ago(10 * time.Minute)
	p.Ends = []diagnose.Sample{{T: at, V: float64(p.End - written)}}
	p.Commits = []diagnose.Sample{{T: at, V: float64(p.Committed - read)}}
	return p
}

func moving(n int32, owner string) diagnose.PartitionProgress {
	return rate(part(n, owner, 5000, 4995, 2*time.Second, 3*time.Second), 600, 600)
}

type change func(*diagnose.Group)

func group(parts []diagnose.PartitionProgress, changes ...change) diagnose.Evidence {
	ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: now, Source: "kafka"}
	g := diagnose.Group{
		Reading: ok, ID: "payments", Protocol: "classic", Coordinator: 1, LagReading: ok,
		Snapshots: []diagnose.GroupSnapshot{{At: now, Until: now, State: "Stable", Epoch: -1}},
		History:   diagnose.GroupHistory{Reading: ok, Records: []diagnose.GroupRecord{{At: ago(2 * time.Hour), Generation: 3}}},
		Progress: diagnose.Progress{
			Reading: ok, Since: ago(16 * time.Minute), Partitions: parts, TransactionsReading: ok, QuotasReading: ok,
			Topics: []diagnose.TopicProgress{{Topic: "pay", Subscribers: 2, RetentionMS: 604800000}},
		},
	}
	for _, p := range parts {
		if p.Owner == "" || slices.ContainsFunc(g.Snapshots[0].Members, func(m diagnose.Member) bool { return m.ID == p.Owner }) {
			continue
		}
		g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: p.Owner, ClientID: p.Owner, Host: "/10.2.7.31", Epoch: -1})
		g.History.Records[0].Members = append(g.History.Records[0].Members, diagnose.RecordMember{ID: p.Owner, ClientID: p.Owner, RebalanceTimeoutMS: 300000, SessionTimeoutMS: 45000})
	}
	for _, c := range changes {
		c(&g)
	}
	return diagnose.Evidence{At: now, WindowSeconds: 600, Target: diagnose.Target{Group: "payments"}, Groups: []diagnose.Group{g}}
}

func TestStandstill(t *testing.T) {
	stuck := rate(part(0, "a", 5000, 12, 5*time.Minute, 5*time.Minute), 600, 0)
	inBatch := func(n int32) diagnose.PartitionProgress {
		return part(n, "a", 5000, 4000, 3*time.Minute, 3*time.Minute)
	}
	held := part(1, "a", 5000, 657, 5*time.Minute, 5*time.Minute)
	held.Stable = 658
	open := func(timeout time.Duration) change {
		return func(g *diagnose.Group) {
			g.Progress.Transactions = []diagnose.Transaction{{TopicPartition: held.TopicPartition, ProducerID: 7, First: 658, ID: "ledger-tx", State: "Ongoing", Started: ago(5 * time.Minute), TimeoutMS: int32(timeout.Milliseconds())}}
		}
	}
	topic := func(f func(*diagnose.TopicProgress)) change {
		return func(g *diagnose.Group) { f(&g.Progress.Topics[0]) }
	}
	started := func(before time.Duration) change {
		return func(g *diagnose.Group) {
			g.History.Records = append([]diagnose.GroupRecord{{At: ago(2 * time.Hour), Generation: 2}}, g.History.Records...)
			g.History.Records[1].At = ago(before)
		}
	}
	older := part(0, "a", 5000, 12, 9*time.Minute, 9*time.Minute)
	repeated := inBatch(0)
	repeated.CommitAt = ago(5 * time.Second)
	sink := part(0, "a", 5000, 4000, 6*time.Minute, 6*time.Minute)
	sink.PauseSeconds = 300
	rebalancing := func(g *diagnose.Group) { g.Snapshots[0].State = "PreparingRebalance" }
	until := func(n int32, owner string, d time.Duration) diagnose.PartitionProgress {
		return part(n, owner, 5000, 4000, d, d)
	}
	left := func(d time.Duration) change {
		return func(g *diagnose.Group) { g.History.Records[0].At = ago(d) }
	}
	added := func(d time.Duration) diagnose.PartitionProgress {
		p := part(0, "", 500, -1, 0, d)
		p.Still, p.CommitAt = time.Time{}, time.Time{}
		return p
	}
	rewound := func(committed int64) diagnose.PartitionProgress {
		p := part(0, "a", 5000, committed, time.Second, time.Second)
		p.Jump = diagnose.OffsetJump{At: ago(3 * time.Minute), From: 4900, To: 1000}
		return p
	}
	for _, tc := range []struct {
		name string
		e    diagnose.Evidence
		// want is the class that holds with words that its card has to hold; empty = none.
		want  diagnose.Class
		words []string
	}{
		{"one partition of a consumer stands", group([]diagnose.PartitionProgress{stuck, moving(1, "a")}), diagnose.StuckPartition, []string{"payments is stuck on pay-0", "past offset 12"}},
		{"the only partition, and commits are repeated", group([]diagnose.PartitionProgress{repeated}), diagnose.StuckPartition, nil},
		{"still a member after its poll limit", group([]diagnose.PartitionProgress{part(0, "a", 5000, 12, 6*time.Minute, 6*time.Minute)}), diagnose.StuckPartition, nil},
		{"all of one consumer stand, the other moves", group([]diagnose.PartitionProgress{inBatch(0), inBatch(1), moving(2, "b")}), diagnose.SlowBatch, []string{"has stopped committing", "Consumer a on 10.2.7.31", "At 2026-12-18T11:42:00Z `max.poll.interval.ms` expires"}},
		{"nothing was committed since a deploy", group([]diagnose.PartitionProgress{older}, started(4*time.Minute)), diagnose.SlowBatch, []string{"committed nothing since its consumers started", "or this version doesn't commit"}},
		{"its predecessor had stalled there", group([]diagnose.PartitionProgress{older}, started(4*time.Minute), func(g *diagnose.Group) {
			g.History.Records[0].Members = []diagnose.RecordMember{{ID: "old"}}
		}), diagnose.SlowBatch, []string{"a consumer has stopped committing"}},
		{"a consumer of the same deploy commits", group([]diagnose.PartitionProgress{older, moving(1, "b")}, started(4*time.Minute)), diagnose.SlowBatch, []string{"a consumer has stopped committing"}},
		{"KIP-848 is handing a partition over", group([]diagnose.PartitionProgress{part(0, "", 5000, 4000, 5*time.Minute, 5*time.Minute), moving(1, "a")}, func(g *diagnose.Group) {
			g.Snapshots[0].State = "Reconciling"
		}), "", nil},
		{"a replay goes on", group([]diagnose.PartitionProgress{rewound(3000)}), diagnose.OffsetRewound, []string{"get processed a second time"}},
		{"a replay has finished", group([]diagnose.PartitionProgress{rewound(4995)}), diagnose.OffsetRewound, []string{"were processed a second time. That is over"}},
		{"nothing since a deploy, and its poll limit is over", group([]diagnose.PartitionProgress{older}, started(6*time.Minute)), diagnose.StuckPartition, []string{"committed nothing since its consumers started", "a version that doesn't commit"}},
		{"nobody has the partition", group([]diagnose.PartitionProgress{part(0, "", 5000, 4000, 5*time.Minute, 5*time.Minute), moving(1, "a")}), diagnose.UnownedPartition, []string{"payments has no consumer for pay-0"}},
		{"its consumer left a minute ago", group([]diagnose.PartitionProgress{part(0, "", 5000, 4000, time.Minute, time.Minute), moving(1, "a")}, left(50*time.Second)), diagnose.UnownedPartition, []string{"payments has no consumer for pay-0 now", "a consumer is back in a minute or two", "If it's a deploy"}},
		{"a topic got a partition", group([]diagnose.PartitionProgress{added(3 * time.Minute), moving(1, "a")}), diagnose.UnownedPartition, []string{"payments has no consumer for pay-0 yet", "Consumers find new partitions within 5 minutes"}},
		{"and nobody found it", group([]diagnose.PartitionProgress{added(6 * time.Minute), moving(1, "a")}), diagnose.UnownedPartition, []string{"payments has no consumer for pay-0\n"}},
		{"a transaction holds it", group([]diagnose.PartitionProgress{held, moving(0, "a")}, open(15*time.Minute)), diagnose.OpenTransaction, []string{"times out at 2026-12-18T11:50:00Z"}},
		{"a transaction that hangs", group([]diagnose.PartitionProgress{held, moving(0, "a")}, open(time.Minute)), diagnose.OpenTransaction, []string{"Transaction ledger-tx hangs"}},
		{"most records go to one partition", group([]diagnose.PartitionProgress{rate(part(0, "a", 90000, 60000, time.Second, 9*time.Minute), 50000, 20000), moving(1, "b"), moving(2, "c")}), diagnose.HotPartition, []string{"gets 98 %"}},
		{"a quota is used up", group([]diagnose.PartitionProgress{rate(part(0, "a", 90000, 60000, time.Second, 9*time.Minute), 20000, 6000), rate(part(1, "b", 90000, 60000, time.Second, 9*time.Minute), 20000, 6000)}, topic(func(x *diagnose.TopicProgress) { x.RecordBytes = 1000 }), func(g *diagnose.Group) {
			g.Progress.Quotas = []diagnose.ClientQuota{{ClientID: "a", Key: "consumer_byte_rate", Value: 10000}}
		}), diagnose.ThrottledClient, []string{"client a to 10 kB a second"}},
		{"a rebalance waits for the one that stopped first", group([]diagnose.PartitionProgress{until(0, "a", 3*time.Minute), until(1, "b", 2*time.Minute), until(2, "c", 2*time.Minute)}, rebalancing), diagnose.SlowBatch, []string{"waits for one consumer", "Consumer a on", "At 2026-12-18T11:43:00Z the coordinator evicts the consumer"}},
		{"a rebalance, and all stopped together", group([]diagnose.PartitionProgress{until(0, "a", 2*time.Minute), until(1, "b", 2*time.Minute)}, rebalancing), "", nil},
		{"a rebalance of seconds", group([]diagnose.PartitionProgress{until(0, "a", time.Minute), until(1, "b", 10*time.Second)}, rebalancing), "", nil},
		{"the log ends before the offset", group([]diagnose.PartitionProgress{part(0, "a", 107, 578, 2*time.Minute, 0), moving(1, "b")}), diagnose.OffsetOutOfRange, []string{"has committed past the end of pay-0", "truncated"}},
		{"the end was read a moment before the commit", group([]diagnose.PartitionProgress{part(0, "a", 107, 110, time.Second, 0)}), "", nil},
		{"retention by size reaches unread records", group([]diagnose.PartitionProgress{rate(part(0, "a", 90000, 20000, time.Second, 50*time.Minute), 5000, 2000)}, topic(func(x *diagnose.TopicProgress) { x.RetentionBytes, x.RecordBytes = 10_000_000, 100 })), diagnose.RecordsExpiring, []string{"keeps only 10 MB per partition", "unread records can go at 2026-12-18T13:20:00Z"}},
		{"retention by size is far away", group([]diagnose.PartitionProgress{rate(part(0, "a", 90000, 60000, time.Second, 50*time.Minute), 5000, 2000)}, topic(func(x *diagnose.TopicProgress) { x.RetentionBytes, x.RecordBytes = 10_000_000, 100 })), "", nil},
		{"retention reaches unread records", group([]diagnose.PartitionProgress{rate(part(0, "a", 90000, 60000, time.Second, 50*time.Minute), 5000, 2000)}, topic(func(x *diagnose.TopicProgress) { x.RetentionMS = 3600000 })), diagnose.RecordsExpiring, []string{"unread records can go at 2026-12-18T11:50:00Z"}},

		{"it moves", group([]diagnose.PartitionProgress{moving(0, "a"), moving(1, "a")}), "", nil},
		{"an idle partition got a record just now", group([]diagnose.PartitionProgress{part(0, "a", 13, 12, 3*time.Hour, 2*time.Second), moving(1, "a")}), "", nil},
		{"no new records", group([]diagnose.PartitionProgress{part(0, "a", 12, 12, 3*time.Hour, 0), moving(1, "a")}), "", nil},
		{"a sink that commits with each file", group([]diagnose.PartitionProgress{sink, moving(1, "a")}), "", nil},
		{"paused on purpose for a minute", group([]diagnose.PartitionProgress{part(0, "a", 5000, 4000, time.Minute, time.Minute), moving(1, "a")}), "", nil},
		{"its consumer got it just now", group([]diagnose.PartitionProgress{stuck, moving(1, "a")}, func(g *diagnose.Group) { g.History.Records[0].At = ago(30 * time.Second) }), "", nil},
		{"the group rebalances", group([]diagnose.PartitionProgress{stuck, moving(1, "a")}, func(g *diagnose.Group) { g.Snapshots[0].State = "PreparingRebalance" }), "", nil},
		{"a transaction of seconds", group([]diagnose.PartitionProgress{func() diagnose.PartitionProgress {
			p := part(1, "a", 5000, 4990, 4*time.Second, 4*time.Second)
			p.Stable = 4991
			return p
		}(), moving(0, "a")}), "", nil},
		{"somebody with assign() reads what nobody has", group([]diagnose.PartitionProgress{part(0, "", 5000, 4995, time.Second, 2*time.Second), moving(1, "a")}), "", nil},
		{"a topic given up long ago", group([]diagnose.PartitionProgress{part(0, "", 5000, 4000, 16*time.Minute, 72*time.Hour), moving(1, "a")}, topic(func(x *diagnose.TopicProgress) { x.Subscribers = 0 })), "", nil},
		{"a compacted topic lost its first records", group([]diagnose.PartitionProgress{func() diagnose.PartitionProgress {
			p := moving(0, "a")
			p.Start, p.End, p.Stable = 4999, 5100, 5100
			return p
		}()}, topic(func(x *diagnose.TopicProgress) { x.Compacted = true })), "", nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := facts.New(&tc.e, diagnose.DefaultLimits())
			found := map[diagnose.Class]diagnose.Outcome{}
			for _, r := range progress.Rules() {
				for _, o := range r.Judge(f) {
					if o.Answer == diagnose.Yes {
						found[r.Class] = o
					} else if o.Because == "" {
						t.Errorf("%s says no without a reason", r.Class)
					}
				}
			}
			o, holds := found[tc.want]
			if holds != (tc.want != "") || len(found) > 1 || tc.want == "" && len(found) > 0 {
				t.Fatalf("found %+v, want %q", found, tc.want)
			}
			for _, w := range tc.words {
				if !strings.Contains(strings.Join([]string{o.Headline, o.Summary, o.Now, o.SoFar}, "\n"), w) {
					t.Errorf("%q is not in\n%s\n%s", w, o.Headline, o.Summary)
				}
			}
		})
	}
}

// Where commits can't be seen nobody says that all is well.
func TestStandstillUnseen(t *testing.T) {
	p := part(0, "a", 5000, 12, 0, time.Minute)
	p.Still, p.CommitAt = time.Time{}, time.Time{}
	e := group([]diagnose.PartitionProgress{p}, func(g *diagnose.Group) { g.Progress.Since = time.Time{} })
	f := facts.New(&e, diagnose.DefaultLimits())
	for _, r := range progress.Rules() {
		for _, o := range r.Judge(f) {
			if (r.Class == diagnose.StuckPartition || r.Class == diagnose.SlowBatch) && o.Answer != diagnose.Unknown {
				t.Errorf("%s: %+v", r.Class, o)
			}
		}
	}
}

func TestAResetSkipsNothingByEitherClock(t *testing.T) {
	for brokersAhead, want := range map[int]time.Duration{0: 3 * time.Minute, 300: 3 * time.Minute, -300: 8 * time.Minute} {
		e := group([]diagnose.PartitionProgress{part(0, "a", 107, 578, 2*time.Minute, 0)}, func(g *diagnose.Group) { g.Progress.BrokersAheadSeconds = brokersAhead })
		var found []diagnose.Fact
		for _, r := range progress.Rules() {
			for _, o := range r.Judge(facts.New(&e, diagnose.DefaultLimits())) {
				found = append(found, o.Facts...)
			}
		}
		if !slices.Contains(found, diagnose.FactTime("resume_at", ago(want))) {
			t.Errorf("brokers %d s ahead: want a reset to %s ago in %v", brokersAhead, want, found)
		}
	}
}

func TestSomeHungConsumersAreNotTakenForAll(t *testing.T) {
	hung := func(n int32, owner string) diagnose.PartitionProgress {
		return part(n, owner, 5000, 4000, 3*time.Minute, 3*time.Minute)
	}
	addStandby := func(g *diagnose.Group) {
		g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: "standby"})
	}

	rules := progress.Rules()
	rule := rules[slices.IndexFunc(rules, func(r facts.Rule) bool { return r.Class == diagnose.SlowBatch })]

	for name, c := range map[string]struct {
		third      diagnose.PartitionProgress
		changes    []change
		words, all string
	}{
		"keeps up without lag":   {part(2, "c", 5000, 5000, time.Second, 0), nil, "2 of 3 consumers have stopped committing", "no"},
		"has nothing to read":    {part(2, "c", 5000, 5000, time.Hour, 0), nil, "2 of 3 consumers have stopped committing", "yes"},
		"hangs too":              {hung(2, "c"), nil, "all consumers have stopped committing. All 3 consumers", "yes"},
		"hangs beside a standby": {hung(2, "c"), []change{addStandby}, "all consumers have stopped committing. Its consumers", "yes"},
	} {
		evidence := group([]diagnose.PartitionProgress{hung(0, "a"), hung(1, "b"), c.third}, c.changes...)
		outcome := rule.Judge(facts.New(&evidence, diagnose.DefaultLimits()))[0]

		all, _ := diagnose.Finding{Facts: outcome.Facts}.Fact("all")
		if got := outcome.Headline + ". " + outcome.Summary; !strings.Contains(got, c.words) || all.Text != c.all {
			t.Errorf("the third consumer %s: all is %q in %q", name, all.Text, got)
		}
	}
}
