package collect

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

func readBrokerMetrics(t *testing.T, h http.Handler, cfg prom.Config) diagnose.MetricsSource {
	t.Helper()
	srv := httptest.NewServer(h)
	defer srv.Close()
	cfg.URL = srv.URL
	p, err := prom.New(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return p.Brokers(t.Context(), time.Now(), time.Minute, []prom.BrokerInfo{{ID: 1}}).Source
}

// The standard HTTP block, decoded by the strict YAML decoder the configuration
// uses, with a secret in a file relative to the configuration.
func TestConfigFromYAML(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "token"), []byte("s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	text := `
url: http://set-below
selector: '{cluster="prod"}'
http_client:
  authorization:
    credentials_file: token
  http_headers:
    X-Scope-OrgID: {values: [kafka]}
overrides:
  sessions: my_sessions
broker_id: {label: instance, pattern: '^b(\d+)$'}
`
	var cfg prom.Config
	if err := yaml.UnmarshalWithOptions([]byte(text), &cfg, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	cfg.HTTP.SetDirectory(dir)
	srv := promstore.NewServer(promstore.New(), time.Now)
	var got http.Header
	r := readBrokerMetrics(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got = r.Header.Clone(); got.Get("Authorization") != "Bearer s3cret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		srv.ServeHTTP(w, r)
	}), cfg)
	if r.Status != diagnose.StatusEmpty {
		t.Errorf("%+v, want an answer without series of cluster prod", r.Reading)
	}
	if got.Get("X-Scope-OrgID") != "kafka" {
		t.Errorf("headers %v", got)
	}
}

func TestConfigRefusesUnknownKeys(t *testing.T) {
	for _, text := range []string{"url: http://p\nselektor: x\n", "url: http://p\nhttp_client:\n  basic_aut: {}\n"} {
		var cfg prom.Config
		err := yaml.UnmarshalWithOptions([]byte(text), &cfg, yaml.Strict())
		if err == nil || !strings.Contains(err.Error(), "selektor") && !strings.Contains(err.Error(), "basic_aut") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestMissingSecretFileIsReported(t *testing.T) {
	var cfg prom.Config
	if err := yaml.Unmarshal([]byte("http_client: {authorization: {credentials_file: /nonexistent/token}}"), &cfg); err != nil {
		t.Fatal(err)
	}
	r := readBrokerMetrics(t, http.NotFoundHandler(), cfg)
	if r.Usable() || r.Error == "" || strings.Contains(r.Error, "/nonexistent") {
		t.Errorf("%+v", r.Reading)
	}
}
