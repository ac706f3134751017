package connect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/config"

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
	c, err := New(server.URL+"/api/", config.HTTPClientConfig{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestReadKeepsTheFirstFailureOfEachConnector(t *testing.T) {
	got := serve(t, http.StatusOK, map[string]string{
		list: `{"paused":{"status":{"type":"sink","connector":{"state":"PAUSED"},"tasks":[{"id":0,"state":"PAUSED"}]}},
			"db":{"status":{"type":"sink","connector":{"state":"FAILED","worker_id":"w1","trace":"a.Bad: password=hunter2"},"tasks":[]}},
			"a->b/c":{"status":{"type":"source","connector":{"state":"RUNNING"},"tasks":[{"id":2,"state":"FAILED"},{"id":0,"state":"RUNNING"},
				{"id":1,"state":"FAILED","worker_id":"w2","trace":"a.Outer: Tolerance exceeded in error handler\nCaused by: a.Inner"}]}}}`,
		"/api/connectors/a-%3Eb%2Fc/topics": `{"a->b/c":{"topics":["orders"]}}`,
		"/api/connectors/db/topics":         `{"db":{"topics":[]}}`,
	}).Read(t.Context(), "orders")
	want := []diagnose.FailedConnector{
		{Name: "a->b/c", Type: "source", UsesTopic: true, Tasks: 3, FailedTasks: 2, RunningTasks: 1, Task: 1, Worker: "w2", Exception: "Inner", InConverter: true},
		{Name: "db", Type: "sink", Worker: "w1", Exception: "Bad", Message: "password=***"},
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
		"a.Outer: x\r\n\tat a.b(C.java:1)\r\nCaused by: a.Mid: y\r\nCaused by: a.Root: z\r\n\t... 3 more": "Root|z",
		"a.Outer: x\n\tat a.b(C.java:1)\n\tSuppressed: a.Close: y\n\tCaused by: a.Other: z":               "Outer|x",
		"java.sql.SQLException: Exception chain:\nno such table\n\n\tat a.b(C.java:1)":                    "SQLException|Exception chain: no such table",
		"a.JsonParseException: bad\n at [Source: (byte[])\"the record\"; line: 1]":                        "JsonParseException|bad",
		"a.ConfigException: Invalid value -1 for configuration batch.size":                                "ConfigException|Invalid value -1 for configuration batch.size",
		"no trace": "|no trace",
		`a.B: Batch entry 0 INSERT INTO "users" ("email") VALUES ('alice@example.com') was aborted: ERROR: relation "users" does not exist`: `B|Batch entry 0 INSERT INTO "users" ("***") VALUES (***) was aborted: ERROR: relation "users" does not exist`,
		"a.B: Table 'shop.users' doesn't exist": "B|Table 'shop.users' doesn't exist",
	} {
		if exception, message := findRootCause(trace); exception+"|"+message != want {
			t.Errorf("%q: got %s|%s, want %s", trace, exception, message, want)
		}
	}
}

func TestRootCauseHoldsNoSecret(t *testing.T) {
	for _, text := range []string{
		"No suitable driver found for jdbc:oracle:thin:app/hunter2@db:1521/XE",
		"jdbc:sqlserver://db;user=app;password={my hunter2}",
		"mongodb://app:a/b#hunter2@db/shop is invalid",
		"POST https://hooks.example/services/hunter2 failed",
		"https://store.example?sig=hunter2",
		"Invalid value my hunter2 for configuration connection.password: too short",
		"AccountName=a;AccountKey=hunter2==;",
		"{basic.auth.user.info=app:hunter2, snowflake.private.key=hunter2}",
		`{"database.password": "my hunter2"}`,
		`PlainLoginModule required username="a" password="hunter2";`,
		"Value not specified for key 'hunter2' in JAAS config",
		"Authorization: Splunk hunter2",
		"Detail: Failing row contains (1, hunter2)",
		"Authorization: Bearer hunter2hunter2",
		"insert into users (id, pin) values (7, hunter2)",
		"Batch entry 0 UPDATE users SET pin = hunter2 WHERE id = 7 was aborted: ERROR: deadlock",
		"Duplicate entry 'o' hunter2' for key 'PRIMARY'",
		"The duplicate key value is (hunter2).",
		"Invalid record Struct{a=Struct{b=1},pin=hunter2}",
		`For input string: "hunter2"`,
		"sv=2020&sig=hunter2",
		`invalid input syntax for type integer: "hunter2"`,
		"Unrecognized token 'O'hunter2': was expecting a number",
		"can't parse '" + strings.Repeat("hunter2 ", 50) + "'",
		"-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----",
	} {
		if _, message := findRootCause("a.Bad: " + text); strings.Contains(message, "hunter2") || !strings.Contains(message, "***") {
			t.Errorf("%s became %s", text, message)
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
