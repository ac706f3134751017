//go:build lab

package deploy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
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
	alertmanager := startAlertmanager(t, fmt.Sprintf("global: {pagerduty_url: %q}\n%s", pagerDuty.URL, routes))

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

// startAlertmanager returns the URL of an Alertmanager on loopback that runs until the test ends.
func startAlertmanager(t *testing.T, config string) string {
	t.Helper()

	dir := t.TempDir()
	file := filepath.Join(dir, "alertmanager.yml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	listener.Close()

	server := exec.CommandContext(t.Context(), "prometheus-alertmanager",
		"--config.file="+file, "--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=")
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })

	return "http://" + address
}

// postAlerts posts as soon as Alertmanager listens.
func postAlerts(t *testing.T, alertmanager string, alerts []map[string]map[string]string) {
	t.Helper()

	body, err := json.Marshal(alerts)
	if err != nil {
		t.Fatal(err)
	}

	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		var response *http.Response
		response, err = http.Post(alertmanager+"/api/v2/alerts", "application/json", bytes.NewReader(body))
		if err != nil {
			continue
		}

		response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Fatalf("Alertmanager answers %s", response.Status)
		}

		return
	}

	t.Fatalf("Alertmanager doesn't listen: %v", err)
}
