package prom

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/config"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

func TestConfigErrorsNameTheKey(t *testing.T) {
	for want, cfg := range map[string]Config{
		"url: missing":                         {},
		"url: must start with http":            {URL: "prometheus:9090"},
		"url: not a URL":                       {URL: "http://[::1"},
		"url: must not contain a user":         {URL: "http://me:secret@prom:9090"},
		"external_url: must start with":        {URL: "http://p", ExternalURL: "p"},
		"selector: read PromQL":                {URL: "http://p", Selector: `cluster=prod`},
		"selector: must not name a metric":     {URL: "http://p", Selector: `up{cluster="prod"}`},
		"client_selector: read PromQL":         {URL: "http://p", ClientSelector: `{`},
		"broker_id.pattern: needs a group":     {URL: "http://p", BrokerID: BrokerIDConfig{Label: "instance", Pattern: `b\d`}},
		"broker_id.pattern: error parsing":     {URL: "http://p", BrokerID: BrokerIDConfig{Label: "instance", Pattern: `(`}},
		"broker_id.label: missing":             {URL: "http://p", BrokerID: BrokerIDConfig{Pattern: `(\d)`}},
		"overrides.sesions: no such":           {URL: "http://p", Overrides: map[diagnose.Signal]string{"sesions": "x"}},
		"overrides.sessions: must name one":    {URL: "http://p", Overrides: map[diagnose.Signal]string{"sessions": `{a="b"}`}},
		"overrides.sessions: read PromQL":      {URL: "http://p", Overrides: map[diagnose.Signal]string{"sessions": `sum(x)`}},
		`dialect: there is no "jmx"; leave it`: {URL: "http://p", Dialect: "jmx"},
		"max_body_bytes: must not be negative": {URL: "http://p", MaxBodyBytes: -1},
	} {
		_, err := New(cfg, discard())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
		if err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("a password is shown: %v", err)
		}
	}
}

func TestConfigReportsAllFaults(t *testing.T) {
	_, err := New(Config{Selector: "{", BrokerID: BrokerIDConfig{Pattern: "x"}}, discard())
	for _, want := range []string{"url:", "selector:", "broker_id.label:"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v lacks %s", err, want)
		}
	}
}

// Headers with secrets go with every request, so a redirect is followed on the
// same host only, and not at all where the configuration forbids it.
func TestSecretsFollowNoRedirectToAnotherHost(t *testing.T) {
	for _, c := range []struct {
		name, follow, host string
		want               int
	}{
		{"another host", "true", "localhost", 0},
		{"the same host", "true", "127.0.0.1", 1},
		{"the same host, forbidden", "false", "127.0.0.1", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			arrived := 0
			behind := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				arrived++
				w.WriteHeader(http.StatusBadRequest)
			}))
			defer behind.Close()
			to := strings.Replace(behind.URL, "127.0.0.1", c.host, 1)
			first := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				http.Redirect(w, r, to+r.URL.Path, http.StatusTemporaryRedirect)
			}))
			defer first.Close()
			block, err := config.LoadHTTPConfig("follow_redirects: " + c.follow + "\nhttp_headers: {X-Api-Key: {secrets: [s3cret]}}\n")
			if err != nil {
				t.Fatal(err)
			}
			p, err := New(Config{URL: first.URL, HTTP: source.HTTPClient{HTTPClientConfig: *block}}, discard())
			if err != nil {
				t.Fatal(err)
			}
			p.ask(t.Context(), "up", lookAt)
			if arrived != c.want {
				t.Errorf("Prometheus: %d requests behind the redirect, want %d", arrived, c.want)
			}
			arrived = 0
			l, err := loki.New(loki.Config{URL: first.URL, HTTP: source.HTTPClient{HTTPClientConfig: *block}, Queries: []string{`{app="kafka"}`}})
			if err != nil {
				t.Fatal(err)
			}
			l.Read(t.Context(), diagnose.Request{At: lookAt}, func(context.Context) []loki.Loss { return nil }, time.Now)
			if arrived != c.want {
				t.Errorf("Loki: %d requests behind the redirect, want %d", arrived, c.want)
			}
		})
	}
}
