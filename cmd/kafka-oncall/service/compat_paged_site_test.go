//go:build long || postgres

package service

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

const (
	shopChannel = slackdouble.OrdersChannel
	shopOnCall  = slackdouble.OrdersGroup
	shopMember  = slackdouble.OrdersUser

	planCommand  = "maintenance billing and mailer for 45m"
	planDuration = 45 * time.Minute
	shopNote     = "that was my release, dev is rolling it back"
)

// shopTeam is what an outage with pages adds to a site: a team with its channel and its Alertmanager, and two more groups.
type shopTeam struct {
	// checkout belongs to the team, and hangs when the outage begins.
	checkout *scriptedkafka.Group
	// mailer is in the plan, and is healthy for as long as the release runs.
	mailer *scriptedkafka.Group

	pager    pager
	pagerURL string
}

func addShopTeam(kafka *scriptedkafka.Cluster, began time.Time) *shopTeam {
	kafka.CreateTopic("carts", 2, 50)
	kafka.CreateTopic("mails", 2, 50)

	joined := began.Add(-2 * time.Hour)
	shop := &shopTeam{
		checkout: kafka.AddGroup("checkout", "carts", 2, 100, joined),
		mailer:   kafka.AddGroup("mailer", "mails", 2, 100, joined),
		pager:    newPager(),
		pagerURL: "http://alertmanager.test",
	}

	shop.mailer.Hang(0) // its first commit must not wait for the interval
	shop.checkout.Hang(2)
	return shop
}

// evictConsumers waits until the hanging consumers of checkout have been silent for a session timeout.
func (shop *shopTeam) evictConsumers(began time.Time) {
	time.Sleep(time.Until(began.Add(scriptedkafka.SessionTimeout)))
	shop.checkout.Leave(2)
}

func (shop *shopTeam) describeConfig() string {
	return fmt.Sprintf(`alertmanager: {urls: [%q], post_incidents: true}
teams:
  - name: shop
    channel: %s
    call: [%s]
    groups: [checkout]
    links: {dashboard: "https://grafana.example.com/d/lag?group={group}"}
  - name: platform
`, shop.pagerURL, shopChannel, shopOnCall)
}

// connectInMemory gives a server in fake time the team's Alertmanager.
func (shop *shopTeam) connectInMemory(deps *bot.Deps) {
	client := alertmanager.NewClient(shop.pagerURL, &http.Client{Transport: shop.pager})
	deps.Asker = client
	deps.Silencer = client
	deps.Pagers = []paging.Pager{client}
}

// incidentAccount is the timeline of GET /api/v1/incidents/{id}, without its wording.
type incidentAccount struct {
	ID       string
	Timeline []timelineEntry
}

type timelineEntry struct {
	At  time.Time
	Who string
}

func (e timelineEntry) equal(other timelineEntry) bool {
	return e.At.Equal(other.At) && e.Who == other.Who
}

func (s *outageSite) readIncident(server http.Handler, id string) incidentAccount {
	var account incidentAccount
	check(s.t, json.Unmarshal(s.askAPI(server, "/api/v1/incidents/"+id), &account))
	return account
}

// listThreadOf returns the first card whose headline names a group, with its replies. It is nil without such a card.
func (s *outageSite) listThreadOf(group string) []*slackdouble.Message {
	for _, m := range s.listWorkspace() {
		isCard := m.ThreadTS == "" && len(m.Buttons()) > 0
		headline, _, _ := strings.Cut(m.Terminal(), "\n")
		if isCard && strings.Contains(headline, group) {
			return s.slack.Thread(m.Channel, m.TS)
		}
	}
	return nil
}

// sayInShopThread mentions the bot under the card of checkout.
func (s *outageSite) sayInShopThread(text string) {
	card := s.listThreadOf("checkout")[0]
	_, err := s.slack.Mention(shopMember, shopChannel, card.TS, text)
	check(s.t, err)
}
