//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// stormOwners has the team of each group in the storm. Shop has more groups than it can have incidents.
var stormOwners = map[string]string{
	"orders": "shop", "orders-storm1": "shop", "orders-storm2": "shop", "orders-storm3": "shop",
	"payments-storm1": "payments", "payments-storm2": "payments",
	"ledger": "platform", "search-storm1": "platform",
}

// stormSite is a bot with room for one thread, and an Alertmanager with the routes and receivers of docs/paging.md.
type stormSite struct {
	t            *testing.T
	bot          *bot
	slack        *slackdouble.Server
	alertmanager string
	pagers       *stubPagers
}

func startStormSite(ctx context.Context, t *testing.T, c *lab.Cluster) *stormSite {
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.NewCompany())
	failOn(t, err)
	t.Cleanup(slack.Close)

	s := &stormSite{t: t, slack: slack, bot: newBot(t, t.TempDir(), slack), pagers: startStubPagers(t)}
	s.alertmanager = startDocumentedAlertmanager(ctx, t, c, s.pagers.url)

	write(t, s.bot.config, fmt.Sprintf(`listen: %s
log: {format: text}
store: %s/bot.db
webhook: {bearer_token_files: [webhook.token]}
slack: {bot_token_file: bot.token, app_token_file: app.token, api_url: %s/api/}
channel: %s
max_new_threads: 1
alertmanager: {urls: [%q], post_incidents: true}
teams:
  - {name: shop, channel: C0ORDERS1, call: [S0ORDERS01], groups: ["orders*"]}
  - {name: payments, channel: C0PAYMENTS, call: [S0PAYMENTS], groups: ["payments-*"]}
  - {name: platform}
clusters: [{name: prod, kafka: {bootstrap_servers: [%q]}, watch: {open_threads: true}}]
`, s.bot.addr, t.TempDir(), slack.URL, slackdouble.DefaultChannel, s.alertmanager, c.Info().Bootstrap))
	s.bot.start(ctx)

	return s
}

// startDocumentedAlertmanager leads every receiver of the paging page to the stubs, and returns its own URL.
func startDocumentedAlertmanager(ctx context.Context, t *testing.T, c *lab.Cluster, stubs string) string {
	page, err := os.ReadFile("../../docs/paging.md")
	failOn(t, err)
	documented := regexp.MustCompile("(?s)```yaml\n(route:.*?)```").FindSubmatch(page)
	if documented == nil {
		t.Fatal("the paging page shows no routes")
	}

	routes := strings.ReplaceAll(string(documented[1]), "https://pager.example.com", stubs)
	if strings.Contains(routes, "https://") {
		t.Fatalf("a receiver leads off this machine:\n%s", routes)
	}

	dir, address := t.TempDir(), freeAddr(t)
	config := filepath.Join(dir, "alertmanager.yml")
	write(t, config, fmt.Sprintf("global: {pagerduty_url: %q}\n%s", stubs+"/pagerduty", routes))

	program := lab.Program{Path: "prometheus-alertmanager"}.With(
		"--config.file="+config, "--storage.path="+filepath.Join(c.Info().Dir, "storm-alerts"),
		"--web.listen-address="+address, "--cluster.listen-address=",
	)
	failOn(t, c.StartMonitor(ctx, "storm-alertmanager", program, "http://"+address))

	return "http://" + address
}

func (s *stormSite) await(ctx context.Context, what string, holds func() bool) {
	s.t.Helper()
	awaitBot(ctx, s.t, s.bot, what, holds)
}

// listFiring returns the bot's critical alerts.
func (s *stormSite) listFiring(ctx context.Context) (alerts []struct{ Labels map[string]string }) {
	get(ctx, s.t, s.alertmanager+"/api/v2/alerts?filter=alertname%3DKafkaIncident&filter=severity%3Dcritical", &alerts)
	return alerts
}

// awaitPages returns when each group has an alert, and PagerDuty has been told of several in one event.
func (s *stormSite) awaitPages(ctx context.Context) {
	s.await(ctx, "an alert for each group of the storm", func() bool {
		lacking := maps.Clone(stormOwners)
		for _, alert := range s.listFiring(ctx) {
			delete(lacking, alert.Labels["group"])
		}
		return len(lacking) == 0
	})

	s.await(ctx, "a page that counts its alerts", func() bool {
		return slices.ContainsFunc(s.pagers.list(), func(p stubPage) bool { return strings.Contains(p.summary, " (one of ") })
	})
}

// teamsIncident is what the documented route makes one page of.
type teamsIncident struct{ team, id string }

// checkPages wants one alert for each group, and one page for each team and incident. It returns how many pages those are.
func (s *stormSite) checkPages(ctx context.Context) (pages int) {
	alerts := s.listFiring(ctx)
	owners := map[string]string{}
	incidents := map[teamsIncident]bool{}
	for _, alert := range alerts {
		owners[alert.Labels["group"]] = alert.Labels["team"]
		incidents[teamsIncident{alert.Labels["team"], alert.Labels["incident"]}] = true
	}
	if len(alerts) != len(stormOwners) || !maps.Equal(owners, stormOwners) {
		s.t.Errorf("the storm's alerts are %v, want one for each of %v", alerts, stormOwners)
	}

	want := map[string]int{}
	for incident := range incidents {
		want[incident.team]++
	}

	s.await(ctx, "the storm's pages", func() bool { return len(s.pagers.list()) >= len(incidents) })
	got := map[string]int{}
	for _, page := range s.pagers.list() {
		got[page.team]++
		if page.isResolved {
			s.t.Errorf("the page %+v has resolved in the storm", page)
		}
	}
	if !maps.Equal(got, want) {
		s.t.Errorf("the teams got %v pages, want %v, for the alerts %v", got, want, alerts)
	}

	if !s.hasOverflowCard() {
		s.t.Error("every incident got a thread, so this was no storm")
	}
	return len(incidents)
}

func (s *stormSite) hasOverflowCard() bool {
	return slices.ContainsFunc(s.slack.Journal(0), func(e slackdouble.Entry) bool {
		return e.Message != nil && strings.Contains(e.Message.Terminal(), "without a thread")
	})
}

// awaitEnds wants so many pages to resolve, and no other to have come.
func (s *stormSite) awaitEnds(ctx context.Context, pages int) {
	s.await(ctx, "the end of the storm's pages", func() bool {
		isOpen := func(p stubPage) bool { return !p.isResolved }
		return len(s.listFiring(ctx)) == 0 && !slices.ContainsFunc(s.pagers.list(), isOpen)
	})

	if got := s.pagers.list(); len(got) != pages {
		s.t.Errorf("the storm made the pages %+v, want %d", got, pages)
	}
}

// stubPagers are the documented receivers: PagerDuty for shop, and a webhook for each other team.
type stubPagers struct {
	t   *testing.T
	url string

	mu sync.Mutex
	// pages are by the key of their notification group.
	pages map[string]stubPage
}

// stubPage is the last notification of a group.
type stubPage struct {
	team, summary string
	isResolved    bool
}

func startStubPagers(t *testing.T) *stubPagers {
	p := &stubPagers{t: t, pages: map[string]stubPage{}}

	routes := http.NewServeMux()
	routes.HandleFunc("POST /pagerduty", p.takeEvent)
	routes.HandleFunc("POST /{team}", p.takeWebhook)

	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	p.url = server.URL

	return p
}

func (p *stubPagers) takeEvent(w http.ResponseWriter, r *http.Request) {
	var event struct {
		Key     string `json:"dedup_key"`
		Action  string `json:"event_action"`
		Payload struct{ Summary string }
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	p.take(w, event.Key, stubPage{team: "shop", summary: event.Payload.Summary, isResolved: event.Action == "resolve"})
}

// takeWebhook takes its title from the first alert, as the paging page advises.
func (p *stubPagers) takeWebhook(w http.ResponseWriter, r *http.Request) {
	var hook struct {
		GroupKey, Status string
		Alerts           []pagedAlert
	}
	if err := json.NewDecoder(r.Body).Decode(&hook); err != nil || len(hook.Alerts) == 0 {
		http.Error(w, "no alerts", http.StatusBadRequest)
		return
	}

	p.take(w, hook.GroupKey, stubPage{team: r.PathValue("team"), summary: hook.Alerts[0].Annotations["summary"], isResolved: hook.Status == "resolved"})
}

// take refuses a blank summary, as PagerDuty does.
func (p *stubPagers) take(w http.ResponseWriter, key string, page stubPage) {
	if strings.TrimSpace(page.summary) == "" {
		p.t.Errorf("team %s got a page without a summary", page.team)
		http.Error(w, "the summary is blank", http.StatusBadRequest)
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if p.pages[key].isResolved && !page.isResolved {
		p.t.Errorf("the page %+v has resolved and fired again", page)
	}
	p.pages[key] = page
	w.WriteHeader(http.StatusAccepted)
}

func (p *stubPagers) list() []stubPage {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Collect(maps.Values(p.pages))
}
