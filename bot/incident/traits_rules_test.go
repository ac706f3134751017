package incident

import (
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestGroupTraitsAreReadFromItsLatestMembers(t *testing.T) {
	type in = diagnose.Evidence
	p := diagnose.TopicPartition{Topic: "t"}
	row := varyOutcome(t, func() (in, Traits) {
		held := diagnose.RecordMember{ID: "1", SessionTimeoutMS: 9000, RebalanceTimeoutMS: 60000, Partitions: []diagnose.TopicPartition{p}}
		g := diagnose.Group{ID: "a", Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{Host: "old"}}}, {Members: []diagnose.Member{{Host: "/10.0.0.1", ClientID: "shop"}}}}}
		g.History.Records = []diagnose.GroupRecord{{Members: []diagnose.RecordMember{held}}, {Members: []diagnose.RecordMember{held, held}}, {}}
		g.History.Records[0].Members[0].SessionTimeoutMS = 1
		g.History.Status = diagnose.StatusOK
		g.Progress.Status = diagnose.StatusOK
		g.Progress.Rest.Waiting, g.Progress.Partitions = 5, []diagnose.PartitionProgress{{TopicPartition: p, Committed: 10, End: 30}}
		return in{Target: diagnose.Target{Group: "a"}, Groups: []diagnose.Group{{ID: "b", Protocol: "streams", Coordinator: 7}, g}, Brokers: make([]diagnose.Broker, 2)},
			Traits{Topics: []string{"t"}, Hosts: []string{"10.0.0.1"}, Clients: []string{"shop"}, Coordinator: "0", Left: []string{"1"}, Members: 1, Lag: 25, Offsets: []Offset{{p, 10, 30}},
				Measured: true,
				Settings: []Setting{{"group a", diagnose.SettingSessionTimeout, "9000"}, {"group a", diagnose.SettingPollInterval, "60000"}}}
	}, func(e in) Traits { return ReadTraits(e, diagnose.Limits{}) })
	member := func(e *in) *diagnose.Member { return &e.Groups[1].Snapshots[1].Members[0] }
	record := func(e *in, i int) []diagnose.RecordMember { return e.Groups[1].History.Records[i].Members }
	row("a plain group", nil)
	row("deleted", func(e *in, w *Traits) {
		e.TargetReading.Status, e.Groups, *w = diagnose.StatusEmpty, e.Groups[:1], Traits{Deleted: true}
	})
	row("one broker", func(e *in, w *Traits) { e.Brokers, w.Coordinator = e.Brokers[:1], "" })
	row("no coordinator", func(e *in, w *Traits) { e.Groups[1].Coordinator, w.Coordinator = -1, "" })
	row("allowed pauses", func(e *in, w *Traits) { e.Groups[1].MaxLagSeconds, w.Excused = 1, true })
	row("Streams by protocol", func(e *in, w *Traits) {
		e.Groups[1].Protocol, w.Streams, w.Reader = "streams", true, diagnose.ReaderStreams
	})
	row("Streams by name", func(e *in, w *Traits) {
		member(e).ClientID, w.Clients[0], w.Streams = "x-StreamThread-1", "x-StreamThread-1", true
	})
	row("a default client id", func(e *in, w *Traits) { member(e).ClientID, w.Clients = "consumer-a-1", nil })
	for _, host := range []string{"/127.0.0.6", "/0:0:0:0:0:0:0:1", ""} {
		row("no common host: "+host, func(e *in, w *Traits) { member(e).Host, w.Hosts = host, nil })
	}
	row("empty now", func(e *in, w *Traits) {
		e.Groups[1].Snapshots, w.Members = append(e.Groups[1].Snapshots, diagnose.GroupSnapshot{}), 0
	})
	row("an unknown end", func(e *in, w *Traits) { e.Groups[1].Progress.Partitions[0].End, w.Lag, w.Offsets = -1, 5, nil })
	row("an empty log", func(e *in, w *Traits) { e.Groups[1].Progress.Partitions[0].End, w.Lag, w.Offsets[0].End = 0, 5, 0 })
	row("what may be a transaction's marker is told apart", func(e *in, w *Traits) {
		e.Groups[1].Progress.Partitions[0].End = 11
		w.Offsets[0].End = 11
		w.Lag = 6
		w.Markers = 1
	})
	row("members disagree", func(e *in, w *Traits) { record(e, 1)[1].SessionTimeoutMS, w.Settings = 1, w.Settings[1:] })
	row("no session timeout", func(e *in, w *Traits) {
		record(e, 1)[0].SessionTimeoutMS, record(e, 1)[1].SessionTimeoutMS, w.Settings = 0, 0, w.Settings[1:]
	})
	row("back under its id", func(e *in, w *Traits) { member(e).ID, w.Left = "1", []string{} })
	row("one member", func(e *in, _ *Traits) { e.Groups[1].History.Records[1].Members = record(e, 1)[:1] })
	row("a spare stays", func(e *in, _ *Traits) { record(e, 0)[0].Partitions = nil })
	row("a spare goes first", func(e *in, w *Traits) {
		record(e, 0)[0], w.Spare, w.Left = diagnose.RecordMember{ID: "2"}, true, []string{"1", "2"}
	})
	row("a spare goes last", func(e *in, w *Traits) { record(e, 1)[1].Partitions, w.Spare = nil, true })
}

func TestBrokerTraitsCountRecentRestarts(t *testing.T) {
	type in = diagnose.Evidence
	broker := func(id int32, started time.Time, seenBefore bool) diagnose.Broker {
		samples := []diagnose.Sample{{T: started.Add(-m), V: float64(at(-9 * h).Unix())}, {T: start, V: float64(started.Unix())}}
		if !seenBefore {
			samples = samples[1:]
		}
		return diagnose.Broker{ID: id, Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalProcessStart: {Series: []diagnose.Series{{Samples: samples}}}}}
	}
	row := varyOutcome(t, func() (in, Traits) {
		return in{At: start, Brokers: []diagnose.Broker{broker(1, at(-m), true), broker(2, at(-15*m+s), true)}}, Traits{Brokers: 2, Restarted: []int32{1, 2}, Unmetered: []int32{1, 2}, LastStart: at(-m)}
	}, func(e in) Traits { return ReadTraits(e, diagnose.Limits{}) })
	row("two restarts", nil)
	row("one is 15 minutes old", func(e *in, w *Traits) { e.Brokers[1], w.Restarted = broker(2, at(-15*m), true), []int32{1} })
	row("one is new", func(e *in, w *Traits) { e.Brokers[1], w.Restarted = broker(2, at(-m), false), []int32{1} })
	row("one came back after its last scrape", func(e *in, w *Traits) {
		e.At = at(20 * s)
		e.Brokers[1] = broker(2, at(-9*h), false)
		e.Basics.Returns = []diagnose.BrokerReturns{{Broker: 2, At: []time.Time{at(10 * s)}}}
		w.Returning = []int32{2}
	})
	row("one is away", func(e *in, w *Traits) {
		e.Basics.Absent, w.Offline, w.Restarted, w.LastStart = []diagnose.AbsentBroker{{ID: 1}}, []int32{1}, []int32{2}, at(-15*m+s)
		w.Unmetered = []int32{2}
	})
	row("cache slots", func(e *in, w *Traits) {
		e.Brokers[0].Slots.Value, w.Settings = "1000", []Setting{{"broker 1", diagnose.SettingCacheSlots, "1000"}}
	})
}

func TestTraitsAreBoundedAndFoundByName(t *testing.T) {
	tr := Traits{Settings: []Setting{{"a", diagnose.SettingPollInterval, "1"}, {"b", diagnose.SettingSessionTimeout, "9000"}, {"a", diagnose.SettingSessionTimeout, "2"}}}
	if tr.sessionTimeout() != 9*s || tr.findSetting("a", diagnose.SettingSessionTimeout) != "2" || tr.findSetting("b", diagnose.SettingPollInterval) != "" {
		t.Error("a setting is taken for another")
	}
	for i := range 20 {
		tr.Hosts = addTrait(tr.Hosts, strconv.Itoa(i/2))
	}
	if len(tr.Hosts) != 8 || tr.Hosts[7] != "7" {
		t.Errorf("hosts %v, want the first eight", tr.Hosts)
	}
}

func TestTheSessionTimeoutOfAKIP848GroupIsItsSetting(t *testing.T) {
	for inRecord, want := range map[int32]string{0: "60000", 10000: "10000"} {
		g := diagnose.Group{ID: "a", Settings: map[string]diagnose.Setting{"consumer.session.timeout.ms": {Value: "60000"}}}
		g.History.Records = []diagnose.GroupRecord{{Members: []diagnose.RecordMember{{SessionTimeoutMS: inRecord}}}}
		traits := ReadTraits(diagnose.Evidence{Target: diagnose.Target{Group: "a"}, Groups: []diagnose.Group{g}}, diagnose.Limits{})
		if got := traits.findSetting("group a", diagnose.SettingSessionTimeout); got != want {
			t.Errorf("with %d in the member's record: %q, want %q", inRecord, got, want)
		}
	}
}
