package collect

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

func TestTopicsThatAreNamedAfterAGroupsOwnAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "dc1.pay", "dc1.pay-retry-5000", "dc1.pay-dlt", "dc1.pay-archive", "dc1.checkpoints.internal"))
		f.CreateOffsetsLog(4)
		f.Produce("dc1.pay", 1, 10)
		f.Produce("dc1.pay-retry-5000", 1, 3)
		f.Commit("billing", "dc1.pay", 1, 10)
		f.Commit("billing-retry-5000", "dc1.pay-retry-5000", 1, 3)
		time.Sleep(10 * time.Minute)
		f.Produce("dc1.pay", 1, 30)
		f.Produce("dc1.pay-retry-5000", 1, 29)
		want := []diagnose.Diversion{
			{Topic: "dc1.pay-dlt", Source: "dc1.pay", SourceRecords: 30, Seconds: 120},
			{Topic: "dc1.pay-retry-5000", Source: "dc1.pay", Records: 29, SourceRecords: 30, Seconds: 120, Own: true},
		}
		for _, target := range []diagnose.Target{{Group: "billing"}, {Topic: "dc1.pay"}} {
			g := f.collect(f.runner(nil, nil), diagnose.Request{Target: target}).Sorted().Groups[0]
			if !slices.Equal(g.Diversions, want) || !g.Progress.Topics[0].Mirrored || !g.Progress.BesideMirror {
				t.Errorf("%+v: diversions %+v (%+v), topics %+v", target, g.Diversions, g.DiversionsReading, g.Progress.Topics)
			}
		}
	})
}

func TestFailedConnectorsAreSuspectsUntilConnectSaysOtherwise(t *testing.T) {
	var answer atomic.Pointer[string]
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(*answer.Load())) }))
	defer worker.Close()
	c, err := NewConnect(ConnectConfig{URL: worker.URL})
	if err != nil {
		t.Fatal(err)
	}
	tasks := diagnose.GroupSnapshot{Members: []diagnose.Member{{ClientID: "connector-consumer-jdbc-0"}, {ClientID: "console-consumer"}}}
	w := newIdleWatcher(t, WatcherConfig{Connect: c})
	w.groups.rings = map[string]*groupRing{"connect-s3": {snaps: []ringSnapshot{{}}}, "own-id": {snaps: []ringSnapshot{{GroupSnapshot: tasks}, {}}}}
	for _, tc := range []struct {
		answer       string
		source, sink bool
	}{
		{`{"db":{"status":{"type":"source","connector":{"state":"RUNNING"},"tasks":[{"state":"FAILED"}]}}}`, true, false},
		{`away`, true, false},
		{`{"s3":{"status":{"type":"sink","connector":{"state":"FAILED"}}}}`, false, true},
		{`{"jdbc":{"status":{"type":"sink","connector":{"state":"FAILED"}}}}`, false, true},
		{`{"s3":{"status":{"type":"sink","connector":{"state":"PAUSED"}}}}`, false, false},
	} {
		answer.Store(&tc.answer)
		w.readConnectors(t.Context())
		if got := w.Suspects(); got.Cluster || (len(w.connectors.stopped) == 1) != tc.source || (len(got.Groups) == 1) != tc.sink {
			t.Errorf("%s: %+v", tc.answer, got)
		}
	}
	if got := c.read(t.Context(), "", nil, func(string) bool { return true }).Paused; !slices.Equal(got, []diagnose.PausedConnector{{Name: "s3", Type: diagnose.SinkConnector, Group: "connect-s3"}}) {
		t.Errorf("paused: %+v", got)
	}
}

func TestAPanicWhileReadingConnectIsAGap(t *testing.T) {
	w := newIdleWatcher(t, WatcherConfig{Connect: &Connect{}}) // it has no client
	if w.readConnectors(t.Context()); w.Coverage().Connect.Reason != coverage.Failed {
		t.Errorf("coverage %+v", w.Coverage())
	}
}

func TestAStatedKindMustBeKnown(t *testing.T) {
	for kind, valid := range map[diagnose.ReaderKind]bool{diagnose.ReaderJob: true, diagnose.ReaderConsumer: true, diagnose.ReaderSource: false, "flink": false} {
		if err := (GroupPolicy{Match: "*", Kind: kind}).Validate(); (err == nil) != valid {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func TestAccessNamesAMirrorUntilItsGroupsAreStated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "pay", "dc1.checkpoints.internal"))
		r := f.runner(nil, nil)
		if got := r.Access(t.Context()).CheckpointTopic; got != "dc1.checkpoints.internal" {
			t.Errorf("found %q", got)
		}
		r.cfg.Groups = GroupPolicies{{Match: "billing", Kind: diagnose.ReaderMirror}}
		if got := r.Access(t.Context()).CheckpointTopic; got != "" {
			t.Errorf("its standbys are stated, and it still names %q", got)
		}
	})
}
