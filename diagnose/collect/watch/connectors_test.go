package watch

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
)

func TestFailedConnectorsAreSuspectsUntilConnectSaysOtherwise(t *testing.T) {
	var answer atomic.Pointer[string]
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(*answer.Load())) }))
	defer worker.Close()
	c, err := connect.New(connect.Config{URL: worker.URL})
	if err != nil {
		t.Fatal(err)
	}
	tasks := diagnose.GroupSnapshot{Members: []diagnose.Member{{ClientID: "connector-consumer-jdbc-0"}, {ClientID: "console-consumer"}}}
	w := newIdleWatcher(t, Config{Connect: c})
	w.groups.byID = map[string]*watchedGroup{"connect-s3": {snapshots: []storedSnapshot{{}}}, "own-id": {snapshots: []storedSnapshot{{GroupSnapshot: tasks}, {}}}}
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
	read := c.Read(t.Context(), "")
	connect.MatchSinks(&read, nil, func(string) bool { return true })
	if got := read.Paused; !slices.Equal(got, []diagnose.PausedConnector{{Name: "s3", Type: diagnose.SinkConnector, Group: "connect-s3"}}) {
		t.Errorf("paused: %+v", got)
	}
}

func TestAPanicWhileReadingConnectIsAGap(t *testing.T) {
	w := newIdleWatcher(t, Config{}) // it has no client
	if w.readConnectors(t.Context()); w.Coverage().Connect.Reason != diagnose.GapFailed {
		t.Errorf("coverage %+v", w.Coverage())
	}
}
