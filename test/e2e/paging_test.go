//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

const pagingTeams = `teams:
  - {name: search, channel: C0SEARCH1, call: [S0SEARCH01], groups: [%s]}
  - {name: shop, channel: C0ORDERS1, call: [S0ORDERS01], groups: [orders], links: {runbook: "https://wiki.example.com/{group}"}}
  - {name: payments, channel: C0PAYMENTS, call: [S0PAYMENTS], groups: [ledger], private: true, links: {runbook: "https://wiki.example.com/{group}"}}
`

// TestPaging hangs two teams' consumers on a real broker. Two bots page through the shipped routes: one with Slack, and one
// without it that has a standby. Each outage stays one page through five restarts, a change of owner and a bad reload.
// A third bot sees six more groups hang, which is beyond its max_new_threads, and pages through the documented receivers.
func TestPaging(t *testing.T) {
	t.Parallel() // it waits for most of its time
	ctx, cancel := context.WithTimeout(t.Context(), 19*time.Minute)
	defer cancel()
	c := up(ctx, t, lab.Options{Version: "4.4.0", Brokers: 1, Name: "paging", Dir: t.TempDir(), HeapMB: 400, ScrapeInterval: time.Minute, NoOwnScrapes: true})
	var hung atomic.Bool
	for group := range stormOwners {
		runPausableGroup(ctx, t, c, group, &hung)
	}
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.NewCompany())
	failOn(t, err)
	t.Cleanup(slack.Close)
	sites := []*pagingSite{startPagingSite(ctx, t, c, slack, true), startPagingSite(ctx, t, c, slack, false)}
	storm := startStormSite(ctx, t, c)
	time.Sleep(40 * time.Second)

	hung.Store(true)
	for _, s := range sites {
		s.await(ctx, "both pages", func() bool {
			return len(s.listNews(pageAlert, "orders")) > 0 && len(s.listNews(pageAlert, "ledger")) > 0
		})
	}
	sites[0].await(ctx, "the shipped rule", func() bool { return len(sites[0].listNews(stallAlert, "orders")) > 0 })

	storm.awaitPages(ctx)
	storm.bot.stop(syscall.SIGKILL)
	storm.bot.start(ctx)

	for n := range 5 {
		for _, s := range sites {
			b := s.replicas[n%len(s.replicas)]
			b.stop([]syscall.Signal{syscall.SIGTERM, syscall.SIGKILL}[n%2])
			time.Sleep(3 * time.Second)
			b.start(ctx)
		}
		time.Sleep(10 * time.Second)
	}
	for _, s := range sites {
		s.reload(ctx, "orders", "configuration reloaded")
		s.reload(ctx, "[", "the configuration was not reloaded")
	}
	sites[0].await(ctx, "the new team's card", func() bool { return len(slack.Messages(slackdouble.SearchChannel)) > 0 })
	sites[0].silenceAndUndo(ctx, slack)
	time.Sleep(15 * time.Second)
	for _, s := range sites {
		s.wantNews(pageAlert, "firing")
	}
	if news := sites[0].listNews(stallAlert, "orders"); len(news) != 1 {
		t.Errorf("the shipped rule didn't outlast the restarts: %v", news)
	}
	stormPages := storm.checkPages(ctx)

	hung.Store(false)
	for _, s := range sites {
		s.await(ctx, "both ends", func() bool {
			return len(s.listNews(pageAlert, "orders")) > 1 && len(s.listNews(pageAlert, "ledger")) > 1
		})
	}
	for _, s := range sites {
		s.wantNews(pageAlert, "firing", "resolved")
		s.checkPage("orders", "shop")
		s.checkPage("ledger", "payments")
	}
	storm.awaitEnds(ctx, stormPages)

	isTeamsMention := func(finding string) bool { return strings.Contains(finding, "mentions <!subteam^") }
	if wrong := slices.DeleteFunc(slack.Audit(), isTeamsMention); len(wrong) > 0 {
		t.Errorf("Slack would not have liked: %s", wrong)
	}
}

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runPausableGroup writes five records a second, and reads them unless it hangs.
func runPausableGroup(ctx context.Context, t *testing.T, c *lab.Cluster, name string, hung *atomic.Bool) {
	topic := name + ".in"
	failOn(t, c.CreateTopic(ctx, topic, 1, 1))
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Info().Bootstrap), kgo.ClientID(name), kgo.ConsumerGroup(name), kgo.ConsumeTopics(topic), kgo.RebalanceTimeout(time.Hour))
	failOn(t, err)
	var running sync.WaitGroup
	t.Cleanup(client.Close)
	t.Cleanup(running.Wait)
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			if client.Produce(ctx, &kgo.Record{Topic: topic}, nil); !hung.Load() {
				poll, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
				client.PollFetches(poll)
				cancel()
			}
		}
	})
}

const pageAlert, stallAlert = "KafkaIncident", "KafkaGroupStandsStill"

// pagingSite is a bot with its Prometheus and Alertmanager, and what the pager behind that has received.
type pagingSite struct {
	t            *testing.T
	replicas     []*bot
	hasSlack     bool
	teamsFile    string
	alertmanager string

	mu       sync.Mutex
	received []pagedAlert
}

type pagedAlert struct {
	Status              string
	Labels, Annotations map[string]string
}

func startPagingSite(ctx context.Context, t *testing.T, c *lab.Cluster, slack *slackdouble.Server, hasSlack bool) *pagingSite {
	dir, name := t.TempDir(), fmt.Sprint("slack-", hasSlack)
	s := &pagingSite{t: t, hasSlack: hasSlack, teamsFile: filepath.Join(dir, "teams.yaml"), replicas: []*bot{newBot(t, t.TempDir(), slack)}}
	pager := httptest.NewServer(s)
	t.Cleanup(pager.Close)
	deploy := filepath.Join(dir, "deploy")
	failOn(t, os.CopyFS(deploy, os.DirFS("../../deploy")))
	routes, err := os.ReadFile(deploy + "/alertmanager/receiver.yaml")
	failOn(t, err)
	write(t, deploy+"/alertmanager/receiver.yaml", strings.NewReplacer(
		"  - name: default\n", fmt.Sprintf("  - name: default\n    webhook_configs: [{url: %q}]\n", pager.URL),
		"group_interval: 1m", "group_interval: 5s", "group_by: [alertname, cluster]", "group_by: [alertname, group]\n  group_wait: 1s\n  group_interval: 5s",
	).Replace(string(routes)))
	write(t, filepath.Join(c.Info().Dir, name+".token"), webhookToken)
	_, s.alertmanager, err = c.StartAlerting(ctx, lab.Alerting{Name: name, Deploy: deploy, Server: s.replicas[0].addr})
	failOn(t, err)

	own := fmt.Sprintf("store: %s/bot.db\nchannel: %s\nslack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %s/api/}", dir, slackdouble.DefaultChannel, slack.URL)
	if !hasSlack {
		server, err := realpostgres.Start(context.WithoutCancel(ctx))
		failOn(t, err)
		t.Cleanup(func() { _ = server.Stop() })
		database, err := server.Database(ctx)
		failOn(t, err)
		write(t, dir+"/password", realpostgres.Password)
		own, s.replicas = fmt.Sprintf("store: %s\nstore_password_file: %s/password", database, dir), append(s.replicas, newBot(t, t.TempDir(), slack))
	}
	write(t, s.teamsFile, fmt.Sprintf(pagingTeams, "indexer"))
	for _, b := range s.replicas {
		write(t, b.config, fmt.Sprintf(`listen: %s
log: {format: text}
webhook: {bearer_token_files: [webhook.token]}
teams_file: %s
alertmanager: {urls: [%q], post_incidents: true}
clusters: [{name: prod, kafka: {bootstrap_servers: [%q]}, watch: {open_threads: true}, groups: [{match: "*-storm?", ignore: true}]}]
%s
`, b.addr, s.teamsFile, s.alertmanager, c.Info().Bootstrap, own))
		b.start(ctx)
	}
	return s
}

func (s *pagingSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var hook struct{ Alerts []pagedAlert }
	if err := json.NewDecoder(r.Body).Decode(&hook); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.received = append(s.received, hook.Alerts...)
}

// listNews returns the notifications of one alert on a group, without the warning that may come before a page.
func (s *pagingSite) listNews(alert, group string) []pagedAlert {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.received), func(a pagedAlert) bool {
		return a.Labels["alertname"] != alert || a.Labels["group"] != group || alert == pageAlert && a.Labels["severity"] != "critical"
	})
}

func (s *pagingSite) wantNews(alert string, want ...string) {
	s.t.Helper()
	for _, group := range []string{"orders", "ledger"} {
		if got := s.listNews(alert, group); !slices.EqualFunc(got, want, func(a pagedAlert, status string) bool { return a.Status == status }) {
			s.t.Fatalf("the pager got %v, want %q\n%s", got, want, s.replicas[0].tail())
		}
	}
}

func (s *pagingSite) checkPage(group, team string) {
	page := s.listNews(pageAlert, group)[0]
	s.t.Log(page)
	a := page.Annotations
	if page.Labels["team"] != team || !strings.Contains(a["summary"], group) || !slices.Contains([]string{"slow-batch", "stuck-partition"}, a["cause"]) || a["next_step"] == "" ||
		a["runbook_url"] != "https://wiki.example.com/"+group || (a["thread_url"] != "") != s.hasSlack {
		s.t.Errorf("the page of %s is %v", group, page)
	}
}

func (s *pagingSite) await(ctx context.Context, what string, holds func() bool) {
	s.t.Helper()
	awaitBot(ctx, s.t, s.replicas[0], what, holds)
}

// awaitBot shows the end of the bot's log if it waits in vain.
func awaitBot(ctx context.Context, t *testing.T, b *bot, what string, holds func() bool) {
	t.Helper()
	for ; !holds(); time.Sleep(200 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatalf("waiting for %s: %v\n%s", what, ctx.Err(), b.tail())
		}
	}
	t.Log(time.Now().Format(time.TimeOnly), what)
}

// reload gives team search a pattern.
func (s *pagingSite) reload(ctx context.Context, pattern, logged string) {
	write(s.t, s.teamsFile, fmt.Sprintf(pagingTeams, pattern))
	for _, b := range s.replicas {
		failOn(s.t, b.cmd.Process.Signal(syscall.SIGHUP))
		s.await(ctx, logged, func() bool { return strings.Contains(b.tail(), logged) })
	}
}

// silenceAndUndo has team payments silence its page in Slack, and end that silence there.
func (s *pagingSite) silenceAndUndo(ctx context.Context, slack *slackdouble.Server) {
	const user, channel = slackdouble.PaymentsUser, slackdouble.PaymentsChannel
	for _, step := range []struct{ command, button, state string }{{"silence 1h", "Silence for 1 hour: ledger", "suppressed"}, {"list", "Undo 1: group ledger", "active"}} {
		before := len(slack.PrivateTo(user, channel))
		_, err := slack.Command(user, channel, "/kafka-diagnose "+step.command)
		failOn(s.t, err)
		s.await(ctx, "the answer", func() bool { return len(slack.PrivateTo(user, channel)) > before })
		_, err = slack.Click(user, channel, slack.PrivateTo(user, channel)[before].TS, step.button)
		failOn(s.t, err)
		s.await(ctx, "the page to be "+step.state, func() bool {
			var alerts []struct{ Status struct{ State string } }
			get(ctx, s.t, s.alertmanager+"/api/v2/alerts?filter=team%3Dpayments&filter=severity%3Dcritical", &alerts)
			isShown := strings.Contains(slack.Messages(channel)[0].Text, "Silenced") == (step.state == "suppressed")
			return len(alerts) == 1 && alerts[0].Status.State == step.state && isShown
		})
	}
}
