package connect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const list = "/api/connectors?expand=status"

func serve(t *testing.T, code int, pages map[string]string) *Client {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page, ok := pages[r.RequestURI]
		if !ok || r.Method != http.MethodGet {
			t.Errorf("unexpected %s %s", r.Method, r.RequestURI)
		}
		w.WriteHeader(code)
		_, _ = w.Write([]byte(page))
	}))
	t.Cleanup(server.Close)
	c, err := New(Config{URL: server.URL + "/api/"})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestReadKeepsTheFirstFailureOfEachConnector(t *testing.T) {
	got := serve(t, http.StatusOK, map[string]string{
		list: `{"paused":{"status":{"type":"sink","connector":{"state":"PAUSED"},"tasks":[{"id":0,"state":"PAUSED"}]}},
			"db":{"status":{"type":"sink","connector":{"state":"FAILED","worker_id":"w1","trace":"a.Bad: Connection refused for hunter2"},"tasks":[]}},
			"a->b/c":{"status":{"type":"source","connector":{"state":"RUNNING"},"tasks":[{"id":2,"state":"FAILED"},{"id":0,"state":"RUNNING"},
				{"id":1,"state":"FAILED","worker_id":"w2","trace":"a.Outer: Tolerance exceeded in error handler\nCaused by: a.Inner"}]}}}`,
		"/api/connectors/a-%3Eb%2Fc/topics": `{"a->b/c":{"topics":["orders"]}}`,
		"/api/connectors/db/topics":         `{"db":{"topics":[]}}`,
	}).Read(t.Context(), "orders")
	want := []diagnose.FailedConnector{
		{Name: "a->b/c", Type: "source", UsesTopic: true, Tasks: 3, FailedTasks: 2, RunningTasks: 1, Task: 1, Worker: "w2", Exception: "Inner", InConverter: true},
		{Name: "db", Type: "sink", Worker: "w1", Exception: "Bad", Pattern: "Connection refused"},
	}
	if !got.OK() || got.Connectors != 3 || !slices.Equal(got.Failed, want) {
		t.Errorf("got %+v", got)
	}
}

func TestAnotherAnswerIsNeitherHealthNorRepeated(t *testing.T) {
	for body, code := range map[string]int{"hunter2": 401, "{}": 500, "<html>hunter2": 200, `["hunter2"]`: 200, `{"hunter2":{}}`: 200, "": 200} {
		got := serve(t, code, map[string]string{list: body}).Read(t.Context(), "")
		if got.Usable() || got.Hint == "" || strings.Contains(fmt.Sprint(got), "hunter2") {
			t.Errorf("%d %s: %+v", code, body, got)
		}
	}
}

func TestRootCause(t *testing.T) {
	for trace, want := range map[string]string{
		"a.Outer: x\r\n\tat a.b(C.java:1)\r\nCaused by: a.Mid: y\r\nCaused by: a.Root: z\r\n\t... 3 more": "Root",
		"a.Outer: x\n\tat a.b(C.java:1)\n\tSuppressed: a.Close: y\n\tCaused by: a.Other: z":               "Outer",
		"java.sql.SQLException: Exception chain:\nno such table\n\n\tat a.b(C.java:1)":                    "SQLException",
		"java.lang.NullPointerException\n\tat a.b(C.java:1)":                                              "NullPointerException",
		"no trace": "",
	} {
		if got := findRootCause(trace); got != want {
			t.Errorf("%q: got %q, want %q", trace, got, want)
		}
	}
}

func TestOnlyAKnownErrorOfATraceIsKept(t *testing.T) {
	const ended = "org.apache.kafka.connect.errors.ConnectException: Tolerance exceeded in error handler\n\tat a.b.C.d(C.java:1)\nCaused by: "

	for cause, want := range map[string]string{
		"org.apache.kafka.common.errors.SerializationException: Unknown magic byte! in hunter2": "Unknown magic byte",
		"java.sql.SQLException: No suitable driver found for jdbc:oracle:thin:app/hunter2@db":   "No suitable driver found",
		"java.lang.IllegalStateException: no tariff for hunter2":                                "",
	} {
		if got := findKnownError(ended + cause); got != want {
			t.Errorf("%q: got %q, want %q", cause, got, want)
		}
	}
}

func TestFailedWriteIsNotTheConverters(t *testing.T) {
	const trace = "a.ConnectException: Tolerance exceeded in error handler\n\tat a.RetryWithToleranceOperator.%s(RetryWithToleranceOperator.java:1)"
	for method, want := range map[string]bool{"execAndHandleError": true, "executeFailed": false} {
		if failedInConverter(fmt.Sprintf(trace, method)) != want {
			t.Errorf("thrown in %s: want %t", method, want)
		}
	}
}
