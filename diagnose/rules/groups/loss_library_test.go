package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// The client's own log and metrics tell, and a finding carries what was told.
func TestLibraryOfALoss(t *testing.T) {
	for _, tc := range []struct {
		name   string
		client string
		change func(*diagnose.Evidence)
		want   string
	}{
		{"an id that was chosen", "orders-a", func(*diagnose.Evidence) {}, ""},
		{"its default id", "rdkafka", func(*diagnose.Evidence) {}, "librdkafka by its client id"},
		{"its log", "orders-a", func(e *diagnose.Evidence) { e.LogText.Findings[0].By = "franz-go" }, "franz-go by its log"},
		{"the broker's log", "orders-a", func(e *diagnose.Evidence) { e.LogText.Findings[0].By = "broker" }, ""},
		{"a log of another client", "orders-a", func(e *diagnose.Evidence) { e.LogText.Findings[0].Client = "orders-b" }, ""},
		{"aiokafka writes kafka-python's lines", "aiokafka-0.14.0", func(e *diagnose.Evidence) { e.LogText.Findings[0].By = "kafka-python" }, "aiokafka by its log"},
		{"its log and its id differ", "sarama", func(e *diagnose.Evidence) { e.LogText.Findings[0].By = "java" }, ""},
	} {
		e := synthetic.Stalled().Evidence()
		e.Clients, e.ClientsReading = nil, evidencetest.Skipped
		for i := range e.Brokers {
			e.Brokers[i].Software = nil
		}
		id := historyOf(e).losses[0].member.ID
		rename(&e, id, tc.client)
		l := historyOf(e).losses[0]
		e.Logs = synthetic.Ok("file")
		e.LogText.Findings = []diagnose.LogFinding{{Kind: diagnose.LogHeartbeatUnknown, Client: tc.client, First: l.droppedBy, Last: l.droppedBy, Count: 1}}
		tc.change(&e)
		l = historyOf(e).losses[0]
		lib, by := l.findLibrary()
		if without := lib == diagnose.LibraryFranzGo; l.lacksPollLimit() != without {
			t.Errorf("%s: no max.poll.interval.ms: %v", tc.name, l.lacksPollLimit())
		}
		got := ""
		if lib != "" {
			got = string(lib) + " by " + by
		}
		if got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// rename gives a member another client id wherever it is listed.
func rename(e *diagnose.Evidence, id, client string) {
	for i := range e.Groups {
		g := &e.Groups[i]
		for j := range g.Snapshots {
			for k := range g.Snapshots[j].Members {
				if m := &g.Snapshots[j].Members[k]; m.ID == id {
					m.ClientID = client
				}
			}
		}
		for j := range g.History.Records {
			for k := range g.History.Records[j].Members {
				if m := &g.History.Records[j].Members[k]; m.ID == id {
					m.ClientID = client
				}
			}
		}
	}
}
