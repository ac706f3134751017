//go:build long

package service

import (
	"net/http"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func TestAnIncidentFollowsItsOwner(t *testing.T) {
	for _, how := range []string{"reload", "restart"} {
		t.Run(how, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.orders.Hang(2)
				time.Sleep(4 * time.Minute)
				if c.giveOrdersToSearch(); how == "restart" {
					c.restartAfter(0)
				}
				time.Sleep(6 * time.Minute)
				c.wantText(c.lastIn(ordersChannel, 1), "has moved to team search")
				card := c.lastIn(searchChannel, 1)
				c.wantText(card, "Act now", "team search")
				c.wantReplies(card, "now belongs to team search", 1)
				c.wantReplies(card, slackdouble.SearchGroup, 1)
				c.wantText(c.ask(anna, kafkaChannel, "history orders"), "1 incident")

				c.orders.Leave(2)
				c.orders.Join(2)
				time.Sleep(6 * time.Minute)
				c.write("teams.yaml", companyTeams)
				time.Sleep(time.Minute)
				c.wantText(c.lastIn(searchChannel, 1), "🟢")
				c.lastIn(ordersChannel, 1)
			})
		})
	}
}

func TestOneGroupOfASharedCardChangesOwner(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		mailer := c.kafka.AddGroup("orders-mailer", "purchases", 2, 100_000, time.Now())
		time.Sleep(5 * time.Minute)
		c.orders.Hang(2)
		mailer.Hang(2)
		time.Sleep(4 * time.Minute)
		c.wantText(c.lastIn(ordersChannel, 1), "2 groups")
		c.giveOrdersToSearch()
		time.Sleep(3 * time.Minute)
		c.wantText(c.lastIn(ordersChannel, 1), "Group orders-mailer")
		c.wantReplies(c.lastIn(ordersChannel, 1), slackdouble.OrdersGroup, 1)
		c.wantReplies(c.lastIn(searchChannel, 1), slackdouble.SearchGroup, 1)
	})
}

func TestABadReloadChangesNothing(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		for _, bad := range []string{"", "teams: [", searchOwnsOrders + "  - {name: search}\n", searchOwnsOrders + "  - {name: other, clusters: [stagin]}\n"} {
			c.write("teams.yaml", bad)
			time.Sleep(time.Minute)
			c.wantMetric("config_last_reload_successful 0")
		}
		if w := c.request(http.MethodPost, "/-/reload", "", ""); w.Code != http.StatusInternalServerError {
			t.Errorf("a reload by HTTP answers %d", w.Code)
		}
		c.wantPages("shop orders firing")
		c.write("teams.yaml", companyTeams)
		time.Sleep(10 * time.Second)
		c.wantMetric("config_last_reload_successful 1")
		c.wantMetric("config_keys_needing_restart 0")
	})
}

func TestAReloadReachesOpenIncidents(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		c.write("api.token", "secret")
		c.configure(withSlack + "rights: {acknowledge: [S0PLATFORM]}\ncard: 'Ours: {headline}'\napi: {bearer_token_files: [api.token]}\nparallel: 2\n")
		time.Sleep(10 * time.Second)
		c.wantText(c.lastIn(ordersChannel, 1), "Ours: Group orders")
		c.wantText(c.ask(ben, ordersChannel, "ack"), "Only @platform-oncall")
		c.wantMetric("config_keys_needing_restart 1")
		for token, want := range map[string]int{"secret": http.StatusOK, "other": http.StatusUnauthorized} {
			if w := c.request(http.MethodPost, "/-/reload", token, ""); w.Code != want {
				t.Errorf("the token %s gets %d", token, w.Code)
			}
		}
		c.configure("    groups: [{match: orders, ignore: true}]\n" + withSlack)
		time.Sleep(5 * time.Minute)
		c.wantPages("shop orders resolved")
		c.wantText(c.lastIn(ordersChannel, 1), "Closed by the configuration", "as long as its rule")
		c.configure(withSlack)
		time.Sleep(5 * time.Minute)
		c.wantPages("shop orders resolved", "shop orders firing")
	})
}

func TestAReloadReadsSlacksTokensAgain(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.write("bot.token", "xoxb-revoked")
		c.restartAfter(0)
		c.orders.Hang(2)
		time.Sleep(6 * time.Minute)
		c.lastIn(ordersChannel, 0)
		c.wantPages("shop orders firing")
		c.write("bot.token", slackdouble.DefaultBotToken)
		time.Sleep(90 * time.Second)
		c.wantText(c.lastIn(ordersChannel, 1), "Group orders")
		c.wantText(c.ask(ben, ordersChannel, "ack"), "acknowledged")
	})
}

func TestARefusedSocketIsTriedAgainWithoutAReload(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.slack.Inject(slackdouble.Fault{Method: "apps.connections.open", Word: "org_login_required"})
		c.restartAfter(0)
		if c.service.Receiver.Ready() {
			t.Error("ready although Slack refused the socket")
		}

		time.Sleep(3 * time.Minute)
		c.wantText(c.ask(ben, ordersChannel, "help"), "/kafka-diagnose")
	})
}
