package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// A test alert that can't arrive is never sent, and one that was sent always ends: others
// may have it too, and a phone could ring.
func TestTestAlertLeavesNothingFiring(t *testing.T) {
	t.Parallel()
	const silenced = `[{"receivers":[{"name":"kafka-oncall"}],"status":{"silencedBy":["s1"],"inhibitedBy":[]}}]`
	for _, tc := range []struct {
		name, routing, held string
		stop                bool // by Ctrl-C, once it is sent
		sent                int
		says                []string
	}{
		{"no route", strings.Replace(worldRouting, "Kafka.*", "Disk.*", 1), `[]`, false, 0, []string{"It would send the test to team, not to me", "receiver: kafka-oncall"}},
		{"no receiver", "route: {receiver: team}\nreceivers: [{name: team}]", `[]`, false, 0, []string{"no receiver that leads to me"}},
		{"silenced", worldRouting, silenced, false, 2, []string{"It sends the test to team, too", "A silence keeps the alert quiet"}},
		{"stopped", worldRouting, `[]`, true, 2, []string{"Test alert: stopped after"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			w := newWorld(t)
			var ends []time.Time
			mux := http.NewServeMux()
			mux.HandleFunc("GET /api/v2/status", func(rw http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(rw).Encode(map[string]any{"config": map[string]string{"original": tc.routing}})
			})
			mux.HandleFunc("GET /api/v2/alerts", func(rw http.ResponseWriter, _ *http.Request) {
				_, _ = rw.Write([]byte(tc.held))
				if tc.stop {
					stop()
				}
			})
			mux.HandleFunc("POST /api/v2/alerts", func(_ http.ResponseWriter, r *http.Request) {
				var alerts []struct{ EndsAt time.Time }
				if err := json.NewDecoder(r.Body).Decode(&alerts); err != nil || len(alerts) != 1 {
					t.Errorf("%d alerts: %v", len(alerts), err)
					return
				}
				ends = append(ends, alerts[0].EndsAt)
			})
			w.alertmanager = mux
			out, code := w.run(ctx, "test-alert")
			said := strings.Join(strings.Fields(out), " ")
			for _, want := range tc.says {
				if !strings.Contains(said, want) {
					t.Errorf("want %q:\n%s", want, out)
				}
			}
			if code != 1 || len(ends) != tc.sent || len(ends) > 0 && ends[len(ends)-1].After(time.Now()) {
				t.Errorf("exit code %d, ends sent: %v", code, ends)
			}
			if testing.Verbose() {
				t.Log("\n" + out)
			}
		})
	}
}

func TestTestAlertSaysWhatTheBotDidWithIt(t *testing.T) {
	t.Parallel()
	for labels, want := range map[string]string{
		`decision="ignored",reason="too_many_threads"`: "posts only 5 tests in ten minutes",
		`decision="opened",reason="test"`:              "The bot has the alert, and Slack doesn't show it",
	} {
		var sent atomic.Int32

		bot := http.NewServeMux()
		bot.HandleFunc("GET /metrics", func(rw http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(rw, "kafka_oncall_alerts_total{%s} %d\n", labels, sent.Load())
		})

		alertmanager := http.NewServeMux()
		alertmanager.HandleFunc("POST /api/v2/alerts", func(http.ResponseWriter, *http.Request) { sent.Add(1) })
		alertmanager.HandleFunc("GET /api/v2/status", func(rw http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(rw).Encode(map[string]any{"config": map[string]string{"original": worldRouting}})
		})

		w := newWorld(t)
		w.edit("listen: LISTEN", "listen: PROMADDR")
		w.prometheus, w.alertmanager = bot, alertmanager

		if out, code := w.run(t.Context(), "test-alert", "--wait", "2s"); code != 1 || !strings.Contains(out, want) {
			t.Errorf("exit code %d, want %q:\n%s", code, want, out)
		}
	}
}
