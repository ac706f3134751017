//go:build lab

package main

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertexpr"
)

var alertSitesFile = flag.String("alert-sites", "testdata/alert-sites.yaml", "the rule sets to score")

// alertSite is one way to label Kafka and alert on it; the file describes the fields.
type alertSite struct {
	Name, Selector string
	Targets        map[string]string
	Rules          []string
	Force          bool
}

type siteRule struct{ name, subject, target, series, expr string }

type alertScore struct{ Alerts, Shipped, Advised, Mapped, Explainable, AmongTwo, Ambiguous int }

// TestAlertSites fires each rule in a real Prometheus and follows it through a real Alertmanager
// into the bot's database: with the shipped routes, and after pasting what check prints.
func TestAlertSites(t *testing.T) {
	text, err := os.ReadFile(*alertSitesFile)
	requireNoError(t, err)
	var sites []alertSite
	requireNoError(t, yaml.Unmarshal(text, &sites))
	var score alertScore
	var mu sync.Mutex
	t.Cleanup(func() {
		t.Logf("%+v", score)
		if 100*min(score.Advised, score.Mapped) < 95*score.Alerts || 100*score.Explainable < 85*score.Alerts {
			t.Error("want 95 % routed, 95 % mapped and 85 % explainable")
		}
	})
	for _, site := range sites {
		t.Run(site.Name, func(t *testing.T) {
			t.Parallel()
			s := startAlertSite(t, site)
			before := s.readReceivers()
			rows := s.followCheck()
			after := s.readReceivers()
			one, two := s.mapAlerts(after, "prod"), s.mapAlerts(after, "prod", "other")
			mu.Lock()
			defer mu.Unlock()
			for _, r := range s.rules {
				add := func(n *int, holds bool, miss string) {
					if holds {
						*n++
					} else if miss != "" {
						t.Log(r.name + ": " + miss)
					}
				}
				want, shipped, row := "prod: "+r.subject, slices.Contains(before[r.name], "kafka-oncall"), rows[r.name]
				score.Alerts++
				add(&score.Shipped, shipped, "")
				add(&score.Advised, one[r.name] != "", "not routed")
				add(&score.Mapped, one[r.name] == want, "maps to "+one[r.name]+", want "+want)
				add(&score.Explainable, row.Explainable, "no class explains "+row.Measure)
				add(&score.AmongTwo, two[r.name] == want, "")
				add(&score.Ambiguous, strings.Contains(two[r.name], "labels.default_cluster"), "")
				if strings.HasPrefix(two[r.name], "other:") || !slices.Contains(after[r.name], "default") || row.Routed != nil && *row.Routed != shipped {
					t.Errorf("%s: among two clusters %q; went to %v, now to %v; check said %+v", r.name, two[r.name], before[r.name], after[r.name], row)
				}
			}
		})
	}
}

func requireNoError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var portsTried atomic.Int32

// pickAddress stays below the ephemeral ports, which others take before the bot has started.
func pickAddress(t *testing.T) string {
	t.Helper()
	for range 1000 {
		address := fmt.Sprintf("127.0.0.1:%d", 7300+portsTried.Add(1))
		if ln, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", address); err == nil {
			requireNoError(t, ln.Close())
			return address
		}
	}
	t.Fatal("no free port")
	return ""
}

// runningSite has two Kafka clusters in one Prometheus, whose external label cluster names Kubernetes.
type runningSite struct {
	*world
	alertSite
	rules                     []siteRule
	botAddr, promAddr, amAddr string
	brokers                   map[string]string
}

func startAlertSite(t *testing.T, site alertSite) *runningSite {
	t.Helper()
	s := &runningSite{world: newWorld(t), alertSite: site, botAddr: pickAddress(t), promAddr: pickAddress(t), amAddr: pickAddress(t)}
	s.brokers = map[string]string{"prod": s.startGroup("orders", "events"), "other": s.startGroup("mail", "letters")}
	rules := "groups:\n- name: " + site.Name + "\n  rules:\n"
	for _, line := range site.Rules {
		f := strings.Split(line, " | ")
		r := siteRule{f[0], f[1], f[2], f[3], f[4]}
		metric, _, _ := strings.Cut(strings.Fields(r.series)[0], "{")
		if r.expr = strings.ReplaceAll(r.expr, "$M", metric); site.Force {
			r.expr = alertexpr.DropConditions(r.expr)
		}
		s.rules = append(s.rules, r)
		rules += fmt.Sprintf("  - {alert: %q, expr: %q}\n", r.name, r.expr)
	}
	shipped, err := os.ReadFile("../../deploy/alertmanager/receiver.yaml")
	requireNoError(t, err)
	s.routing = strings.NewReplacer("kafka-oncall:8080", s.botAddr, "/etc/alertmanager/kafka-oncall.token", s.write("webhook.token", "t"),
		": 10s", ": 1s", ": 15s", ": 2s", ": 4h", ": 2s", "  routes:", "  group_wait: 1s\n  group_interval: 2s\n  repeat_interval: 2s\n  routes:").Replace(string(shipped))
	s.spawn("prometheus-alertmanager", "--config.file="+s.write("am.yml", s.routing), "--storage.path="+s.dir, "--web.listen-address="+s.amAddr, "--cluster.listen-address=")
	config := fmt.Sprintf(`global: {scrape_interval: 2s, evaluation_interval: 2s, external_labels: {cluster: k8s-eu}}
rule_files: [%s]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
scrape_configs:
- job_name: site
  static_configs:
%s`, s.write("rules.yml", rules), s.amAddr, s.serveTargets())
	s.spawn("prometheus", "--config.file="+s.write("prom.yml", config), "--storage.tsdb.path="+s.dir+"/tsdb", "--web.listen-address="+s.promAddr, "--rules.alert.resend-delay=2s")
	s.await(func() []string {
		var got struct {
			Data struct{ Result []struct{} }
		}
		if s.call("GET", s.promAddr+"/api/v1/query?query=kafka_server_replicamanager_leadercount+offset+4s", &got); len(got.Data.Result) < 6 {
			return []string{"the brokers' metrics"}
		}
		return nil
	})
	return s
}

func (s *runningSite) startGroup(group, topic string) string {
	s.kafka = []kfake.Opt{kfake.NumBrokers(3), kfake.SeedTopics(1, topic)}
	addr := s.startKafka()
	client, err := kgo.NewClient(kgo.SeedBrokers(addr))
	requireNoError(s.t, err)
	defer client.Close()
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, 0, -1)
	requireNoError(s.t, kadm.NewClient(client).CommitAllOffsets(s.t.Context(), group, offsets))
	return addr
}

// serveTargets serves three brokers of each cluster, and the rules' series for number 1 of prod.
func (s *runningSite) serveTargets() (config string) {
	add := func(target, cluster string, n int) {
		series := map[string]string{}
		if target == "broker" {
			// Only these have the id; the rules' series have to be matched to them.
			series[fmt.Sprintf(`kafka_server_replicamanager_leadercount{node_id="%d"}`, n)] = "5"
			series[fmt.Sprintf(`kafka_network_requestmetrics_errors_total{request="Fetch",error="NONE",node_id="%d"}`, n)] = "5"
		}
		for _, r := range s.rules {
			for one := range strings.SplitSeq(r.series, "; ") {
				if name, value, ok := strings.Cut(one, " "); ok && r.target == target && cluster == "prod" && n == 1 {
					series[name] = value
				}
			}
		}
		url := s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if target == "down" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			for name, value := range series {
				_, _ = fmt.Fprintln(w, name, strings.ReplaceAll(value, "now", strconv.FormatInt(time.Now().UnixMilli(), 10)))
			}
		}))
		labels := strings.NewReplacer("$C", cluster, "$N", strconv.Itoa(n), "$IP", fmt.Sprintf("10.0.%d.%d", len(cluster), 20+n)).Replace(s.Targets[target])
		config += fmt.Sprintf("  - {targets: [%q], labels: {%s}}\n", strings.TrimPrefix(url, "http://"), labels)
	}
	for target := range s.Targets {
		add(target, "prod", 1)
	}
	for n := range 3 {
		if add("broker", "other", n); n != 1 {
			add("broker", "prod", n)
		}
	}
	return config
}

func (s *runningSite) spawn(program string, args ...string) {
	cmd := exec.CommandContext(s.t.Context(), program, append(args, "--log.level=error")...)
	var log bytes.Buffer
	cmd.Stderr = &log
	requireNoError(s.t, cmd.Start())
	s.t.Cleanup(func() {
		if _ = cmd.Wait(); cmd.ProcessState.Exited() {
			s.t.Errorf("%s ended by itself: %s", program, &log)
		}
	})
}

// call returns the status, 0 while nothing listens.
func (s *runningSite) call(method, url string, into any) int {
	req, err := http.NewRequestWithContext(s.t.Context(), method, "http://"+url, nil)
	requireNoError(s.t, err)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	_ = json.NewDecoder(resp.Body).Decode(into) // the caller asks again
	return resp.StatusCode
}

func (s *runningSite) await(listMissing func() []string) {
	limit, tick := time.After(90*time.Second), time.Tick(time.Second)
	for missing := listMissing(); len(missing) > 0; missing = listMissing() {
		select {
		case <-tick:
		case <-limit:
			s.t.Fatalf("still missing: %q", missing)
		}
	}
}

// readReceivers waits until every rule fires, and returns where Alertmanager sends each.
func (s *runningSite) readReceivers() (out map[string][]string) {
	s.await(func() (missing []string) {
		var alerts []struct {
			Labels    map[string]string
			Receivers []struct{ Name string }
		}
		s.call("GET", s.amAddr+"/api/v2/alerts", &alerts)
		out = map[string][]string{}
		for _, a := range alerts {
			for _, r := range a.Receivers {
				out[a.Labels["alertname"]] = append(out[a.Labels["alertname"]], r.Name)
			}
		}
		for _, r := range s.rules {
			if out[r.name] == nil {
				missing = append(missing, r.name)
			}
		}
		return missing
	})
	return out
}

// configure leaves labels at its defaults, and names the clusters as no label does.
func (s *runningSite) configure(clusters ...string) (file, database string) {
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	requireNoError(s.t, err)
	s.t.Cleanup(slack.Close)
	s.write("bot.token", slackdouble.DefaultBotToken)
	s.write("app.token", slackdouble.DefaultAppToken)
	dir := s.t.TempDir()
	config, _, _ := strings.Cut(strings.NewReplacer("LISTEN", s.botAddr, "SLACK", slack.URL, "DIR", dir, "ALERTMANAGER", "http://"+s.amAddr).Replace(worldConfig), "  - name")
	for _, c := range clusters {
		config += fmt.Sprintf("  - {name: our-%s, kafka: {bootstrap_servers: [%q]}, prometheus: {url: %q, selector: %q}}\n", c, s.brokers[c], "http://"+s.promAddr, strings.ReplaceAll(s.Selector, "$C", c))
	}
	return s.write("config.yaml", config+"max_new_threads: 500\nlog: {level: error}\n"), filepath.Join(dir, "bot.db")
}

// followCheck pastes the route that check prints, and returns its table.
func (s *runningSite) followCheck() map[string]preflight.Alert {
	file, _ := s.configure("prod")
	var out bytes.Buffer
	run(s.t.Context(), []string{"check", "--config", file, "-o", "json"}, nil, &out, io.Discard, nil)
	var report checkReport
	requireNoError(s.t, json.Unmarshal(out.Bytes(), &report))
	rows := map[string]preflight.Alert{}
	for _, r := range report.Results {
		for _, a := range r.Alerts {
			rows[a.Name] = a
		}
		if first, last, ok := strings.Cut(strings.Join(r.Run, "\n    "), "# your other routes"); ok {
			s.write("am.yml", strings.NewReplacer("  routes:\n", "  routes:\n    "+first+"\n", "\nreceivers:", last+"\nreceivers:").Replace(s.routing))
			if code := s.call("POST", s.amAddr+"/-/reload", &struct{}{}); code != http.StatusOK {
				s.t.Fatalf("Alertmanager refuses %q: %d", r.Run, code)
			}
		}
	}
	return rows
}

// mapAlerts runs the bot until it has stored what is routed to it, and returns what each is about.
func (s *runningSite) mapAlerts(receivers map[string][]string, clusters ...string) map[string]string {
	file, database := s.configure(clusters...)
	ctx, stop := context.WithCancel(s.t.Context())
	var serving sync.WaitGroup
	serving.Go(func() { run(ctx, []string{"serve", "--config", file}, nil, io.Discard, s.t.Output(), noGCTuning) })
	defer serving.Wait()
	defer stop()
	db, err := sql.Open("sqlite", "file:"+database+"?mode=ro")
	requireNoError(s.t, err)
	defer db.Close()
	out := map[string]string{}
	s.await(func() []string {
		var body []byte
		if err := db.QueryRowContext(ctx, "SELECT json_group_array(json(CAST(body AS TEXT))) FROM incident").Scan(&body); err != nil {
			return []string{err.Error()}
		}
		var states []incident.State
		requireNoError(s.t, json.Unmarshal(body, &states))
		for _, st := range states {
			for _, a := range st.ListAlerts() {
				out[a.Name] = strings.TrimPrefix(st.Cluster, "our-") + a.ClusterAdvice + ": " + a.Subject.String()
			}
		}
		return slices.DeleteFunc(slices.Collect(maps.Keys(receivers)), func(name string) bool {
			return out[name] != "" || !slices.Contains(receivers[name], "kafka-oncall")
		})
	})
	return out
}
