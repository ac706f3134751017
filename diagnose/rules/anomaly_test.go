package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func wantWords(t *testing.T, f diagnose.Finding, words ...string) {
	t.Helper()
	for _, w := range words {
		if text := f.Headline + ". " + f.Summary; !strings.Contains(text, w) {
			t.Errorf("%s lacks %q: %s", f.Class, w, text)
		}
	}
}

func TestRoutineErrorCountsOnceItOutlastsItsExcuse(t *testing.T) {
	const notLeader, m = "NOT_LEADER_OR_FOLLOWER", time.Minute
	for _, c := range []struct {
		name, request, code string
		began, ended        time.Duration // ago
		change              func(*diagnose.Evidence)
		want                string
	}{
		{"a stale producer", "Produce", notLeader, 7 * m, 0, nil, "Some producer"},
		{"older than the samples", "Produce", notLeader, time.Hour, 0, nil, "for at least 19 minutes"},
		{"a stale consumer", "OffsetCommit", "NOT_COORDINATOR", 7 * m, 0, nil, "Some consumer"},
		{"just after an election", "Produce", notLeader, 2 * m, 0, nil, ""},
		{"it has ended", "Produce", notLeader, 9 * m, 3 * m, nil, ""},
		{"every transaction has it", "AddPartitionsToTxn", "CONCURRENT_TRANSACTIONS", 7 * m, 0, nil, ""},
		{"monitoring", "ListOffsets", notLeader, 7 * m, 0, nil, ""},
		{"a missing topic, unasked", "Metadata", "UNKNOWN_TOPIC_OR_PARTITION", 7 * m, 0, nil, ""},
		{"a missing topic, asked", "Metadata", "UNKNOWN_TOPIC_OR_PARTITION", 7 * m, 0, func(e *diagnose.Evidence) {
			e.Basics.Activity.FlowsReading = synthetic.Ok("kafka")
		}, "isn't there"},
		{"partitions have no leader", "Produce", notLeader, 7 * m, 0, func(e *diagnose.Evidence) { synthetic.NoLeader(&e.Basics) }, ""},
		{"a broker has just returned", "Produce", notLeader, 7 * m, 0, func(e *diagnose.Evidence) {
			e.Basics.Returns = []diagnose.BrokerReturns{{Broker: 2, At: []time.Time{synthetic.Ago(m)}}}
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := synthetic.World(synthetic.Stable(1)).Evidence()
			if failRequests(&e, c.request, c.code, synthetic.Ago(c.began), synthetic.Ago(c.ended)); c.change != nil {
				c.change(&e)
			}
			d := Classify(e, diagnose.DefaultLimits())
			f := d.Primary()
			if found := c.want != ""; (len(d.Observations) == 1) != found || (f.Class == diagnose.Anomaly && f.Urgency == diagnose.Today) != found {
				t.Fatalf("%s, %s: %+v", f.Class, f.Urgency, d.Observations)
			}
			wantWords(t, f, c.want)
		})
	}
}

func TestLastingErrorLeadsATopicsAnswerOnlyIfTiedToIt(t *testing.T) {
	began := synthetic.Ago(7 * time.Minute)
	classify := func(e diagnose.Evidence) diagnose.Diagnosis {
		failRequests(&e, "Produce", "NOT_LEADER_OR_FOLLOWER", began, e.At)
		return Classify(e, diagnose.DefaultLimits())
	}
	steady := synthetic.FallenWrites(0, 50)
	if d := classify(steady); d.Primary().Class != diagnose.Quiet || d.Primary().Urgency != diagnose.UrgencyUnknown || len(d.Observations) != 1 {
		t.Errorf("a topic that is written as before: %+v", d.Findings)
	}
	steady = synthetic.FallenWrites(0, 50)
	steady.Basics.Activity.Partitions[1].Last = began
	wantWords(t, classify(steady).Primary(), "Broker 1 keeps rejecting writes", "orders-1 has had no write since then")
	wantWords(t, classify(synthetic.FallenWrites(7*time.Minute, 50)).Primary(), "Broker 1 keeps rejecting writes", "Writes to topic orders fell then")
	earlier := classify(synthetic.FallenWrites(15*time.Minute, 50)).Primary()
	if wantWords(t, earlier, "fell from 50 to 5 a second"); strings.Contains(earlier.Summary, "NOT_LEADER") {
		t.Errorf("a later error is blamed: %s", earlier.Summary)
	}
}

func TestSilentPartitionsAreComparedWithTheirSiblings(t *testing.T) {
	partition := func(n, leader int32, silence time.Duration, pause int) diagnose.WrittenPartition {
		return diagnose.WrittenPartition{Partition: n, Leader: leader, Last: synthetic.Ago(silence), PauseSeconds: pause}
	}
	type all = []diagnose.WrittenPartition
	const long = 5 * time.Minute
	for name, c := range map[string]struct {
		partitions all
		want       string
	}{
		"one leader's":         {all{partition(0, 1, 0, 1), partition(1, 2, long, 1), partition(2, 2, long, 1)}, "Broker 2 leads them, and none of those"},
		"no leader's":          {all{partition(0, 1, 0, 1), partition(1, 1, long, 1)}, "No leader sets it apart"},
		"a rare key":           {all{partition(0, 1, 0, 1), partition(1, 2, long, 200)}, ""},
		"a sticky partitioner": {all{partition(0, 1, 0, 400), partition(1, 2, long, 1)}, ""},
		"an unknown past":      {all{partition(0, 1, 0, 0), partition(1, 2, long, 0)}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			e := synthetic.FallenWrites(0, 50)
			e.Basics.Activity.Partitions = c.partitions
			f := Classify(e, diagnose.DefaultLimits()).Primary()
			if (f.Class == diagnose.Anomaly) != (c.want != "") || (f.Urgency == diagnose.Today) != (c.want != "") {
				t.Fatalf("%s, %s: %s", f.Class, f.Urgency, f.Summary)
			}
			wantWords(t, f, c.want)
		})
	}
}

func TestFallStandsBehindAnOutage(t *testing.T) {
	e := synthetic.FallenWrites(7*time.Minute, 50)
	synthetic.BrokerAway(&e.Basics, 7*time.Minute)
	synthetic.NoLeader(&e.Basics)
	d := Classify(e, diagnose.DefaultLimits())
	if d.Primary().Class != diagnose.BrokerDown || !isFound(d.Findings, diagnose.Anomaly, "topic orders") {
		t.Errorf("%+v", d.Findings)
	}
}

func TestReaderThatKeepsUpTellsAFallThatTimestampsHide(t *testing.T) {
	for lag, want := range map[int64]bool{10: true, 9000: false} {
		e := synthetic.FallenWrites(7*time.Minute, 50)
		tp, ok := diagnose.TopicPartition{Topic: "orders"}, synthetic.Ok("kafka")
		g := diagnose.Group{Reading: ok, ID: "billing", LagReading: ok, History: diagnose.GroupHistory{Reading: ok}}
		g.Progress = diagnose.Progress{Reading: ok, Partitions: []diagnose.PartitionProgress{{TopicPartition: tp}}}
		for _, s := range e.Basics.Activity.Flows[0].Ends {
			g.History.Commits = append(g.History.Commits, diagnose.Commit{At: s.T, TopicPartition: tp, Offset: int64(s.V)})
			g.Lag = append(g.Lag, diagnose.LagPoint{At: s.T, Total: lag, CommittedTotal: int64(s.V), EndTotal: int64(s.V) + lag})
		}
		e.Groups, e.Basics.Activity.Flows = []diagnose.Group{g}, []diagnose.TopicFlow{{Topic: "orders", Misdated: true}}
		if got := Classify(e, diagnose.DefaultLimits()).Observations; (len(got) == 1) != want {
			t.Errorf("with a lag of %d: %+v", lag, got)
		}
	}
}

func unreachable(e diagnose.Evidence, fault diagnose.ConnectionFault) diagnose.Evidence {
	e.Target.Broker = nil
	e.Basics = diagnose.Basics{Addresses: []diagnose.Address{{Address: "kafka-1:9092", Said: "no answer", Fault: fault}}}
	return e
}

func TestConnectionFaultsAreToldApart(t *testing.T) {
	for fault, want := range map[diagnose.ConnectionFault][2]string{
		diagnose.ConnectionRefused: {"Nothing is listening", "network"},
		diagnose.ConnectionDropped: {"the host is down", "network"},
		diagnose.ConnectionHung:    {"Kafka hangs", "process"},
	} {
		f := Classify(unreachable(synthetic.World(synthetic.Stable(1)).Evidence(), fault), diagnose.DefaultLimits()).Primary()
		wantWords(t, f, want[0])
		if at, _ := f.Fact("look_at"); at.Text != want[1] {
			t.Errorf("%s: look at %s", fault, at.Text)
		}
	}
}

func TestLastReadingOfADiskIsToldIfItStandsOut(t *testing.T) {
	read := synthetic.Ago(5 * time.Minute)
	for _, c := range []struct {
		usable, before int64 // per cent
		want           string
	}{
		{40, 45, "be full by"}, {19, 0, "19 % free"}, {8, 8, "8 % free"}, {19, 19, ""}, {40, 0, ""},
	} {
		d := diagnose.Disk{Reading: diagnose.Reading{Status: diagnose.StatusOK, AsOf: read}, Broker: 3, Dir: "/data", Total: 100e9, Usable: c.usable * 1e9}
		if c.before > 0 {
			d.Before = &diagnose.DiskPoint{At: read.Add(-time.Minute), Usable: c.before * 1e9}
		}
		dark, away := unreachable(synthetic.World(synthetic.Stable(1)).Evidence(), diagnose.ConnectionRefused), synthetic.World(synthetic.Stable(1)).Evidence()
		synthetic.BrokerAway(&away.Basics, 5*time.Minute)
		dark.Basics.Disks, away.Basics.Absent[0].Disks = []diagnose.Disk{d}, []diagnose.Disk{d}
		for _, e := range []diagnose.Evidence{dark, away} {
			got := Classify(e, diagnose.DefaultLimits())
			if wantWords(t, got.Primary(), c.want); (len(got.Observations) == 1) != (c.want != "") {
				t.Errorf("%+v: %+v", c, got.Observations)
			}
		}
	}
}

func TestLastScrapeIsComparedWithThoseBefore(t *testing.T) {
	for seconds, want := range map[float64]bool{40: true, 2: false} {
		b, dark := synthetic.Stable(1), synthetic.Ago(4*time.Minute)
		b.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalBrokerGC: {{At: synthetic.Ago(time.Hour), N: 1}, {At: dark.Add(-30 * time.Second), N: seconds}}}
		e := unreachable(synthetic.World(b).Evidence(), diagnose.ConnectionHung)
		for _, m := range e.Brokers[0].Signals {
			for i, s := range m.Series {
				m.Series[i].Samples = slices.DeleteFunc(s.Samples, func(x diagnose.Sample) bool { return x.T.After(dark) })
			}
		}
		if f := Classify(e, diagnose.DefaultLimits()).Primary(); strings.Contains(f.Summary, "of its time in garbage collection") != want {
			t.Errorf("after %v s of it: %s", seconds, f.Summary)
		}
	}
}
