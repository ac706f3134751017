package lab

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(want) != string(got) {
		t.Errorf("%s differs (run with -update and look at the diff):\n%s", name, got)
	}
}

// fixedState is a lab of three brokers on ports that are never opened.
func fixedState(t *testing.T, o Options) (Options, *State) {
	t.Helper()
	o, err := o.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	s := &State{Info: Info{Name: o.Name, Dir: "/lab/run/" + o.Name, Prometheus: "http://127.0.0.1:1001", Alertmanager: "http://127.0.0.1:1002"}, Controller: "127.0.0.1:1003"}
	for id := 1; id <= o.Brokers; id++ {
		s.Brokers = append(s.Brokers, Broker{ID: id, Kafka: loopback(2000 + id), Metrics: loopback(3000 + id)})
	}
	for i := range o.Controllers {
		s.Controllers = append(s.Controllers, Broker{ID: firstController + i, Kafka: loopback(4000 + i), Metrics: loopback(5000 + i)})
	}
	return o, s
}

func TestServerProperties(t *testing.T) {
	o, s := fixedState(t, Options{Version: "4.4.0", Brokers: 3, Slots: 64, LeaderImbalanceCheck: 10 * time.Second,
		Set: []Setting{{Key: "num.replica.fetchers", Value: "2"}, {Broker: 2, Key: "log.retention.hours", Value: "1"}}})
	for id, name := range map[int]string{1: "server-4.4.0-1.properties", 2: "server-4.4.0-2.properties"} {
		b, err := renderServer(o, s, id)
		if err != nil {
			t.Fatal(err)
		}
		golden(t, name, b)
	}
	o, s = fixedState(t, Options{Version: "3.9.2"})
	b, err := renderServer(o, s, 1)
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "server-3.9.2.properties", b)
}

// With controllers of their own no broker is one, and all name the same voters.
func TestServerPropertiesOfControllers(t *testing.T) {
	o, s := fixedState(t, Options{Version: "4.4.0", Controllers: 3})
	voters := "controller.quorum.voters=101@127.0.0.1:4000,102@127.0.0.1:4001,103@127.0.0.1:4002\n"
	for id, want := range map[int][]string{
		1:   {"process.roles=broker\n", "\nlisteners=PLAINTEXT://127.0.0.1:2001\n", voters},
		102: {"process.roles=controller\n", "\nlisteners=CONTROLLER://127.0.0.1:4001\n", voters},
	} {
		b, err := renderServer(o, s, id)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range want {
			if !strings.Contains(string(b), line) {
				t.Errorf("node %d lacks %q:\n%s", id, line, b)
			}
		}
		if id >= firstController && strings.Contains(string(b), "advertised.listeners") {
			t.Errorf("controller %d must not advertise itself to clients:\n%s", id, b)
		}
	}
}

func TestMonitoringConfig(t *testing.T) {
	o, s := fixedState(t, Options{Version: "4.4.0", Brokers: 3, Slots: 64, Name: "fetch"})
	prom, err := renderPrometheus(o, s)
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "prometheus.yml", prom)
	rules, err := renderRules(o)
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "rules.yml", rules)
	am, err := renderAlertmanager("http://127.0.0.1:9999/webhook/alertmanager", "/lab/run/fetch/webhook.token")
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "alertmanager.yml", am)
	silent, err := renderAlertmanager("", "")
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(silent), "webhook_configs") {
		t.Errorf("without a URL Alertmanager must post nowhere:\n%s", silent)
	}
}

func TestPom(t *testing.T) {
	old, err := renderPom("3.9.2", agentVersion)
	if err != nil {
		t.Fatal(err)
	}
	recent, err := renderPom("4.4.0", agentVersion)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(old), "log4j-slf4j-impl") || !strings.Contains(string(recent), "log4j-slf4j-impl") {
		t.Error("log4j 2's binding belongs to 4.x only: 3.x brings its own")
	}
}

func TestRulesFileReplacesTheLabsOwn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte("groups: []\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	b, err := renderRules(Options{RulesFile: path})
	if err != nil || string(b) != "groups: []\n" {
		t.Errorf("got %q, %v", b, err)
	}
	if _, err := renderRules(Options{RulesFile: path + ".missing"}); err == nil {
		t.Error("a missing rule file must be an error")
	}
}

// Slow scrapes are kafka-oncall's: the lab has fast ones of its own, which it alone
// reads and nobody is alerted by.
func TestTheLabSeesMoreThanItsPrometheusShows(t *testing.T) {
	o, s := fixedState(t, Options{Version: "4.4.0", Name: "drawn", ScrapeInterval: 30 * time.Second, NoRequestMetrics: true})
	s.OwnScrapes = true
	b, err := renderPrometheus(o, s)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"scrape_interval: 30s", "job_name: own\n    scrape_interval: 3s", "cluster: drawn-own", `regex: "drawn-own", action: drop`, `regex: "kafka_network_RequestMetrics_.*", action: drop`} {
		if !strings.Contains(string(b), want) {
			t.Errorf("no %q in\n%s", want, b)
		}
	}
	for selector, want := range map[string]string{"up": `up{job!="kafka"}`, `up{a="b"}`: `up{a="b",job!="kafka"}`} {
		if got := withMatcher(selector, `job!="kafka"`); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
