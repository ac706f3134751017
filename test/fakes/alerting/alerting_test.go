//go:build long

package alerting

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

const testRules = `
groups:
  - interval: 15s
    rules:
      - alert: Stuck
        expr: max by (group) (trouble)
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Group {{ $labels.group }} is stuck"}
`

func TestAlertWaitsFiresOnceAndEndsWithItsSeries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, mux := time.Now(), http.NewServeMux()
		mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) {
			for group, lasts := range map[string]time.Duration{"orders": 3 * time.Minute, "brief": 40 * time.Second} {
				if time.Since(start) < lasts {
					fmt.Fprintf(w, "# TYPE trouble gauge\ntrouble{group=%q,sign=\"a b\"} 1\n", group)
				}
			}
		})
		var got []string
		mux.HandleFunc("POST /webhook/alertmanager", func(_ http.ResponseWriter, r *http.Request) {
			var hook webhook
			if err := json.NewDecoder(r.Body).Decode(&hook); err != nil || r.Header.Get("Authorization") != "Bearer token" {
				t.Errorf("a webhook with %q: %v", r.Header, err)
			}
			for _, a := range hook.Alerts {
				got = append(got, fmt.Sprintf("%s %s %s: %s", time.Since(start), a.Status, a.Labels["severity"], a.Annotations["summary"]))
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		if err := Run(ctx, []byte(testRules), mux, "token"); err != nil {
			t.Fatal(err)
		}
		// It is first seen at 15 s, and first missed at 3:15.
		if want := []string{"1m25s firing warning: Group orders is stuck", "3m25s resolved warning: Group orders is stuck"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

const recordingRules = `
groups:
  - interval: 15s
    rules:
      - record: sessions:sum
        expr: sum(sessions)
      - alert: Full
        expr: sessions:sum > 10
        keep_firing_for: 1m
        annotations: {summary: "{{ $value }} sessions"}
`

func TestAlertStandsOnARecordingRuleOverSeveralTargets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		newTarget := func(instance string) Target {
			return Target{Interval: 30 * time.Second, Scrape: func() string {
				if time.Since(start) > time.Minute {
					return ""
				}
				return fmt.Sprintf("sessions{instance=%q} 6\n", instance)
			}}
		}

		var got []string
		receiver := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var hook webhook
			if err := json.NewDecoder(r.Body).Decode(&hook); err != nil {
				t.Error(err)
			}
			for _, a := range hook.Alerts {
				got = append(got, fmt.Sprintf("%s %s: %s", time.Since(start), a.Status, a.Annotations["summary"]))
			}
		})

		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		stack := Stack{
			Store: promstore.New(), Targets: []Target{newTarget("a"), newTarget("b")},
			RuleFiles: [][]byte{[]byte(recordingRules)}, Receiver: receiver,
		}
		if err := stack.Run(ctx); err != nil {
			t.Fatal(err)
		}

		// The sum is first there at 30 s, and last at 1:15.
		if want := []string{"40s firing: 12 sessions", "2m40s resolved: 12 sessions"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
