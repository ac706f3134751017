package service

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const (
	ben, ordersChannel     = slackdouble.OrdersUser, slackdouble.OrdersChannel
	carla, paymentsChannel = slackdouble.PaymentsUser, slackdouble.PaymentsChannel
	searchChannel          = slackdouble.SearchChannel

	companyTeams = `teams:
  - {name: shop, channel: C0ORDERS1, call: [S0ORDERS01], groups: ["orders*"], links: {dashboard: "https://grafana.example.com/d/lag?group={group}", topic: "https://ui.example.com/{broker}"}}
  - {name: payments, channel: C0PAYMENTS, call: [S0PAYMENTS], groups: [billing], private: true}
  - {name: platform, call: [S0PLATFORM]}
`
	searchOwnsOrders = "teams:\n  - {name: search, channel: C0SEARCH1, call: [S0SEARCH01], groups: [orders]}\n"
	withSlack        = "channel: C0ALERTS1\nslack: {bot_token_file: bot.token, app_token_file: app.token}\n"
)

// company is an office with teams, an Alertmanager, and a configuration whose files are watched.
type company struct {
	office
	dir   string
	pager pager
	// log, if set, takes the bot's log from its next start on.
	log *slog.Logger
}

func inCompany(t *testing.T, moreConfig string, do func(t *testing.T, c *company)) {
	t.Helper()
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		c := &company{office: openOffice(t, slackdouble.NewCompany()), dir: t.TempDir(), pager: newPager()}
		c.write("bot.token", slackdouble.DefaultBotToken)
		c.write("app.token", slackdouble.DefaultAppToken)
		c.write("teams.yaml", companyTeams)
		c.configure(moreConfig)
		c.start()
		time.Sleep(6 * time.Minute)
		defer c.logChannels()
		do(t, c)
	})
}

func (c *company) write(name, text string) {
	check(c.t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
}

// configure ends in the cluster, so that more may begin with its keys.
func (c *company) configure(more string) {
	c.write("config.yaml", fmt.Sprintf(`listen: ""
store: %q
teams_file: teams.yaml
reload: {watch: true, http: true}
alertmanager: {urls: ["http://127.0.0.1:9093"], post_incidents: true}
clusters:
  - name: prod
    kafka: {bootstrap_servers: ["127.0.0.1:9092"]}
    watch: {open_threads: true}
%s`, filepath.Join(c.dir, "bot.db"), more))
}

func (c *company) load() (config.Config, error) {
	noEnv := func(string) string { return "" }
	cfg, err := config.Load(filepath.Join(c.dir, "config.yaml"), noEnv)
	if err != nil {
		return cfg, err
	}
	if cfg.Server.APITokens, err = config.ReadTokens(cfg.API.BearerTokenFiles); err != nil {
		return cfg, err
	}
	cfg.Slack.APIURL, cfg.Slack.Dial = c.slack.APIURL(), c.slack.Dial()
	cfg.Slack, err = cfg.Slack.Resolve(noEnv)
	return cfg, err
}

func (c *company) start() {
	cfg, err := c.load()
	check(c.t, err)
	client := c.pager.newClient()
	c.service = newServer(c.t, cfg, c.kafka, func(d *bot.Deps) {
		c.registry, d.Asker, d.Silencer, d.Pagers = d.Registry, client, client, []paging.Pager{client}
		d.Log = cmp.Or(c.log, d.Log)
	})
	c.service.LoadConfig = c.load
	c.stop = runServer(c.t, c.service)
}

func (c *company) restartAfter(down time.Duration) {
	c.stop()
	c.service.clusters.Close()
	time.Sleep(down)
	c.start()
	time.Sleep(time.Minute)
}

func (c *company) giveOrdersToSearch() {
	c.write("teams.yaml", searchOwnsOrders+strings.TrimPrefix(companyTeams, "teams:\n"))
}

func (c *company) logChannels() {
	if !c.t.Failed() && !*transcript {
		return
	}
	for _, channel := range slackdouble.NewCompany().Channels {
		for _, card := range c.slack.Messages(channel.ID) {
			for _, m := range c.slack.Thread(channel.ID, card.TS) {
				c.t.Logf("#%s %s\n%s", channel.Name, m.TS, m.Terminal())
			}
		}
	}
	for _, a := range c.pager.list() {
		c.t.Log(a)
	}
}

// lastIn wants a channel to have so many messages, and returns the last.
func (c *company) lastIn(channel string, want int) *slackdouble.Message {
	c.t.Helper()
	all := c.slack.Messages(channel)
	if len(all) != want {
		c.t.Fatalf("%s has %d messages, want %d", channel, len(all), want)
	}
	return append([]*slackdouble.Message{nil}, all...)[want]
}

func (c *company) wantReplies(card *slackdouble.Message, text string, want int) {
	c.t.Helper()
	got := slices.DeleteFunc(c.slack.Thread(card.Channel, card.TS), func(m *slackdouble.Message) bool { return m.TS == card.TS || !strings.Contains(m.Text, text) })
	if len(got) != want {
		c.t.Errorf("%d replies have %q, want %d", len(got), text, want)
	}
}

func (c *company) ask(user, channel, text string) *slackdouble.Message {
	c.t.Helper()
	c.settle(c.slack.Command(user, channel, "/kafka-diagnose "+text))
	all := c.slack.PrivateTo(user, channel)
	return all[len(all)-1]
}

func (c *company) click(user string, m *slackdouble.Message, button string) {
	c.t.Helper()
	c.settle(c.slack.Click(user, m.Channel, m.TS, button))
}

func (c *company) request(method, path, token, body string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(c.t.Context(), method, path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	c.service.Server.Handler().ServeHTTP(w, r)
	return w
}

func (c *company) wantMetric(line string) {
	c.t.Helper()
	if !strings.Contains(c.request(http.MethodGet, "/metrics", "", "").Body.String(), "\nkafka_oncall_"+line+"\n") {
		c.t.Errorf("the metrics lack %s", line)
	}
}

// wantPages compares the critical alerts that have ever fired, as "team group state".
func (c *company) wantPages(want ...string) (last alertmanager.Postable) {
	c.t.Helper()
	var got []string
	for _, a := range c.pager.list() {
		state := "firing"
		if !a.EndsAt.After(time.Now()) {
			state = "resolved"
		}
		if a.Labels["alertname"] == routing.PageAlert && a.Labels["severity"] == "critical" {
			got, last = append(got, a.Labels["team"]+" "+cmp.Or(a.Labels["group"], "brokers")+" "+state), a
		}
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the pages are %q, want %q", got, want)
	}
	return last
}

// pager is Alertmanager, with its alerts as the bot posts them.
type pager struct{ *amdouble.Pager }

func newPager() pager { return pager{amdouble.New()} }

func (p pager) newClient() *alertmanager.Client {
	return alertmanager.NewClient("http://127.0.0.1:9093", &http.Client{Transport: p})
}

// list returns the alerts that have ever fired. One that fires after its end is a new one.
func (p pager) list() (all []alertmanager.Postable) {
	for _, a := range p.ListAlerts() {
		all = append(all, alertmanager.Postable{
			Labels: a.Labels, Annotations: a.Annotations, StartsAt: a.StartsAt, EndsAt: a.EndsAt,
		})
	}
	return all
}

// listHolding returns the silences in force.
func (p pager) listHolding() []amdouble.Silence {
	return slices.DeleteFunc(p.ListSilences(), func(s amdouble.Silence) bool { return !s.HoldsAt(time.Now()) })
}
