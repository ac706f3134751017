//go:build lab

package service

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realalertmanager"
)

// quickPageRoute is the documented route with short waits. It takes the labels to group by, and PagerDuty's URL.
const quickPageRoute = `
route:
  receiver: nobody
  group_by: [%s]
  group_wait: 100ms
  group_interval: 200ms
  routes:
    - {matchers: ['severity="critical"'], receiver: pager}
receivers:
  - name: nobody
  - name: pager
    pagerduty_configs: [{routing_key: key, url: %q}]
`

// TestRelapsesReachPagerDuty plays each story in fake time, and then gives a real Alertmanager the same alerts and
// silences in the same order. It needs no broker.
func TestRelapsesReachPagerDuty(t *testing.T) {
	for _, story := range pagerStories {
		t.Run(story.name, func(t *testing.T) {
			t.Parallel()

			var recorded pager
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				story.play(c)
				recorded = c.pager
			})

			pagerDuty, listReceived := startPagerDuty(t)
			url := realalertmanager.Start(t, fmt.Sprintf(quickPageRoute, strings.Join(pageRoute.By, ", "), pagerDuty))
			replayPosts(t, recorded, url)

			deadline := time.Now().Add(20 * time.Second)
			for !slices.Equal(listReceived(), story.want) {
				if time.Now().After(deadline) {
					t.Fatalf("PagerDuty got %q, want %q", listReceived(), story.want)
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
}

// startPagerDuty returns the URL of a stand-in, and a function that lists the history of each dedup_key.
func startPagerDuty(t *testing.T) (url string, listReceived func() []string) {
	var mu sync.Mutex
	var received pagerLog

	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event struct {
			Key    string `json:"dedup_key"`
			Action string `json:"event_action"`
		}
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
			t.Error(err)
		}

		mu.Lock()
		defer mu.Unlock()
		received.add(event.Key, event.Action == "trigger")
	}))
	t.Cleanup(server.Close)

	return server.URL, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return received.list()
	}
}

// replayPosts repeats each post that differs from the one before, under the silences that held at its time.
func replayPosts(t *testing.T, recorded pager, url string) {
	client := alertmanager.NewClient(url, http.DefaultClient)
	var previous amdouble.Post

	for _, post := range recorded.ListPosts() {
		hasChanged := !slices.EqualFunc(previous.Alerts, post.Alerts, func(before, after amdouble.Alert) bool {
			return maps.Equal(before.Labels, after.Labels) && before.EndsAt.After(previous.At) == after.EndsAt.After(post.At)
		})

		for _, silence := range recorded.ListSilences() {
			if silence.HoldsAt(post.At) == silence.HoldsAt(previous.At) {
				continue
			}

			hasChanged = true
			if silence.HoldsAt(post.At) {
				replaySilence(t, silence, url)
			} else {
				check(t, client.ExpireSilences(t.Context(), silence.ID))
			}
		}

		if hasChanged {
			check(t, client.PostAlerts(t.Context(), moveToPresent(post)))
			time.Sleep(2 * time.Second) // ten group intervals: a silenced flush leaves nothing to wait for
		}
		previous = post
	}
}

// replaySilence creates a silence that lasts until it is expired by its recorded id.
func replaySilence(t *testing.T, recorded amdouble.Silence, url string) {
	body, err := json.Marshal(amdouble.Silence{
		Matchers:  recorded.Matchers,
		StartsAt:  time.Now(),
		EndsAt:    time.Now().Add(time.Hour),
		CreatedBy: recorded.CreatedBy,
		Comment:   alertmanager.MarkSilence(recorded.ID),
	})
	check(t, err)

	response, err := http.Post(url+"/api/v2/silences", "application/json", bytes.NewReader(body))
	check(t, err)
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		t.Fatalf("the silence gets %s", response.Status)
	}
}

// moveToPresent returns a post's alerts as if it were made now.
func moveToPresent(post amdouble.Post) (alerts []alertmanager.Postable) {
	shift := time.Since(post.At)
	for _, alert := range post.Alerts {
		alerts = append(alerts, alertmanager.Postable{
			Labels:   alert.Labels,
			StartsAt: alert.StartsAt.Add(shift),
			EndsAt:   alert.EndsAt.Add(shift),
		})
	}
	return alerts
}
