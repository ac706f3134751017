//go:build lab

package deploy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/realalertmanager"
)

// TestStormReachesPagerDuty posts five pages of one incident to a real Alertmanager with the paging page's routes.
func TestStormReachesPagerDuty(t *testing.T) {
	summaries := make(chan string, 1)
	pagerDuty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Payload struct{ Summary string } }
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil || event.Payload.Summary == "" {
			w.WriteHeader(http.StatusBadRequest)
		}

		select {
		case summaries <- event.Payload.Summary:
		default:
		}
	}))
	t.Cleanup(pagerDuty.Close)

	// No receiver may lead off this machine.
	routes := strings.ReplaceAll(readPagingRoutes(t), "https://pager.example.com", pagerDuty.URL)
	alertmanager := realalertmanager.Start(t, fmt.Sprintf("global: {pagerduty_url: %q}\n%s", pagerDuty.URL, routes))

	var pages []map[string]map[string]string
	for n := range 5 {
		group := fmt.Sprint("orders", n)
		pages = append(pages, map[string]map[string]string{
			"labels":      {"alertname": "KafkaIncident", "incident": "i1", "team": "shop", "severity": "critical", "group": group},
			"annotations": {"summary": "Group " + group + " has no consumers"},
		})
	}
	postAlerts(t, alertmanager, pages)

	select {
	case summary := <-summaries:
		if want := "Group orders0 has no consumers (one of 5)"; summary != want {
			t.Errorf("PagerDuty got the summary %q, want %q", summary, want)
		}
	case <-time.After(2 * time.Minute):
		t.Error("PagerDuty got no event")
	}
}

// pagerEvent has the fields of PagerDuty's events and of Opsgenie's alerts.
type pagerEvent struct {
	Payload struct{ Summary, Severity string }
	Links   []struct{ Href string }

	Message, Priority, Description string
}

// startPager returns the URL of a stand-in for both services, and a function that waits for its next event.
func startPager(t *testing.T) (url string, next func() pagerEvent) {
	t.Helper()

	events := make(chan pagerEvent, 16)
	pager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event pagerEvent
		if json.NewDecoder(r.Body).Decode(&event) == nil {
			events <- event
		}
	}))
	t.Cleanup(pager.Close)

	return pager.URL, func() pagerEvent {
		select {
		case event := <-events:
			return event
		case <-time.After(2 * time.Minute):
			t.Fatal("the pager got no event")
			return pagerEvent{}
		}
	}
}

func newPostedPage(incident, severity string) map[string]map[string]string {
	return map[string]map[string]string{
		"labels":      {"alertname": "KafkaIncident", "incident": incident, "team": "shop", "severity": severity},
		"annotations": {"summary": "Group orders stopped", "description": "It stands still.", "thread_url": exampleThread},
	}
}

func TestPagerDutyGetsTitleSeverityAndThread(t *testing.T) {
	pager, next := startPager(t)
	routes := strings.ReplaceAll(readPagingRoutes(t), "https://pager.example.com", pager)
	alertmanager := realalertmanager.Start(t, fmt.Sprintf("global: {pagerduty_url: %q}\n%s", pager, routes))

	postAlerts(t, alertmanager, []map[string]map[string]string{newPostedPage("i1", "critical")})

	event := next()
	linksThread := len(event.Links) == 1 && event.Links[0].Href == exampleThread
	if event.Payload.Summary != "Group orders stopped" || event.Payload.Severity != "critical" || !linksThread {
		t.Errorf("PagerDuty got %+v", event)
	}
}

func TestOpsgenieGetsTitlePriorityAndThread(t *testing.T) {
	pager, next := startPager(t)

	// Debian's Alertmanager is too old for the Teams receiver.
	receivers, _, _ := strings.Cut(readPagingExample(t, "receivers"), "  - name: shop-teams")
	const route = "route: {receiver: shop-opsgenie, group_wait: 1s}"
	alertmanager := realalertmanager.Start(t, fmt.Sprintf("global: {opsgenie_api_url: %q}\n%s\n%s", pager, route, receivers))

	postAlerts(t, alertmanager, []map[string]map[string]string{newPostedPage("i1", "critical")})

	event := next()
	if event.Message != "Group orders stopped" || event.Priority != "P1" || !strings.HasSuffix(event.Description, exampleThread) {
		t.Errorf("Opsgenie got %+v", event)
	}
}

func TestDocumentedInhibitionStaysWithinAnIncident(t *testing.T) {
	const nowhere = "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n"
	documented := readPagingExample(t, "inhibit_rules")
	stackDefault := strings.Replace(documented, ", incident]", "]", 1)

	for rules, want := range map[string][]string{documented: {"i1"}, stackDefault: {"i1", "i2"}} {
		alertmanager := realalertmanager.Start(t, nowhere+rules)
		postAlerts(t, alertmanager, []map[string]map[string]string{
			newPostedPage("i1", "critical"), newPostedPage("i1", "warning"), newPostedPage("i2", "warning"),
		})

		if got := awaitInhibited(t, alertmanager); !slices.Equal(got, want) {
			t.Errorf("%s mutes the warnings of %v, want %v", rules, got, want)
		}
	}
}

// awaitInhibited returns the incidents of the inhibited alerts, as soon as there are any.
func awaitInhibited(t *testing.T, alertmanager string) (incidents []string) {
	t.Helper()

	for deadline := time.Now().Add(time.Minute); len(incidents) == 0 && time.Now().Before(deadline); {
		time.Sleep(time.Second)

		response, err := http.Get(alertmanager + "/api/v2/alerts?active=false")
		if err != nil {
			t.Fatal(err)
		}

		var alerts []struct{ Labels map[string]string }
		err = json.NewDecoder(response.Body).Decode(&alerts)
		response.Body.Close()
		if err != nil {
			t.Fatal(err)
		}

		for _, alert := range alerts {
			incidents = append(incidents, alert.Labels["incident"])
		}
	}
	slices.Sort(incidents)

	return incidents
}

func postAlerts(t *testing.T, alertmanager string, alerts []map[string]map[string]string) {
	t.Helper()

	body, err := json.Marshal(alerts)
	if err != nil {
		t.Fatal(err)
	}

	response, err := http.Post(alertmanager+"/api/v2/alerts", "application/json", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		t.Fatalf("Alertmanager answers %s", response.Status)
	}
}
