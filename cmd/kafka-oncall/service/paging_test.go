//go:build long

package service

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func TestOneOutageIsOnePage(t *testing.T) {
	for name, more := range map[string]string{"with Slack": withSlack, "without": ""} {
		t.Run(name, func(t *testing.T) {
			inCompany(t, more, func(t *testing.T, c *company) {
				c.orders.Hang(2)
				time.Sleep(4 * time.Minute)
				first := c.wantPages("shop orders firing").Annotations
				if !strings.Contains(first["summary"], "Group orders") || first["next_step"] == "" || !strings.HasSuffix(first["runbook_url"], first["cause"]+".md") ||
					first["dashboard_url"] != "https://grafana.example.com/d/lag?group=orders" || first["topic_url"] != "" || strings.Contains(first["thread_url"], ordersChannel) != (more != "") {
					t.Errorf("the page says %q", first)
				}
				c.restartAfter(5 * time.Minute)
				c.orders.Leave(2)
				c.pager.SetAway(true)
				time.Sleep(10 * time.Minute)
				if ready := c.request(http.MethodGet, "/-/ready", "", "").Body.String(); !strings.Contains(ready, "incidents don't reach Alertmanager") {
					t.Errorf("the bot says %q", ready)
				}
				c.pager.SetAway(false)
				c.giveOrdersToSearch()
				time.Sleep(6 * time.Minute)
				if now := c.wantPages("shop orders firing").Annotations; now["summary"] == first["summary"] {
					t.Errorf("the page still says %q", now)
				}

				c.pager.SetAway(true) // so that only the next process can post the end
				c.orders.Join(2)
				time.Sleep(6 * time.Minute)
				c.restartAfter(0)
				c.pager.SetAway(false)
				time.Sleep(15 * time.Second)
				c.wantPages("shop orders resolved")
				c.orders.Hang(2)
				time.Sleep(6 * time.Minute)
				c.wantPages("shop orders resolved", "search orders firing")
			})
		})
	}
}

func TestAPageOutlastsAnAcknowledgementButNotAPlan(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		c.ask(ben, ordersChannel, "ack")
		c.wantPages("shop orders firing")
		offer := c.ask(ben, ordersChannel, "maintenance orders for 5m")
		c.wantText(offer, "resolves the open page of group orders")
		c.click(ben, offer, "Plan 5 minutes: group orders")
		c.wantPages("shop orders resolved")
		time.Sleep(7 * time.Minute)
		c.wantPages("shop orders resolved", "shop orders firing")
		c.click(ben, c.ask(ben, ordersChannel, "resolve"), "Resolve orders")
		c.wantPages("shop orders resolved", "shop orders resolved")
	})
}

func TestASilenceFromSlackEndsInSlack(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		id := c.wantPages("shop orders firing").Labels[routing.PageLabel]
		c.click(ben, c.ask(ben, ordersChannel, "silence 2h"), "Silence for 2 hours: orders")
		if held := fmt.Sprint(c.pager.listHolding()); !strings.Contains(held, "{incident "+id+" ") {
			t.Errorf("Alertmanager holds %s", held)
		}
		time.Sleep(16 * time.Minute)
		card := c.lastIn(ordersChannel, 1)
		c.wantReplies(card, slackdouble.OrdersGroup, 1)

		c.pager.SetAway(true)
		c.click(ben, c.ask(ben, ordersChannel, "list"), "Undo 1: group orders")
		c.wantText(c.lastIn(ordersChannel, 1), "Silenced")
		c.pager.SetAway(false)
		c.click(ben, c.ask(ben, ordersChannel, "list"), "Undo 1: group orders")
		if held := c.pager.listHolding(); len(held) > 0 {
			t.Errorf("Alertmanager still holds %v", held)
		}
		c.wantReplies(card, slackdouble.OrdersGroup, 2)
		c.wantPages("shop orders firing")
	})
}

func TestASilenceOnAPageStopsItsMentions(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		silence := alertmanager.Silence{Matchers: []alertmanager.Matcher{{Name: "team", Value: "shop"}}, By: "ben", Ends: time.Now().Add(time.Hour)}
		check(t, c.pager.newClient().Silence(t.Context(), silence, time.Now()))
		time.Sleep(17 * time.Minute)
		c.wantText(c.lastIn(ordersChannel, 1), "Silenced")
		c.wantReplies(c.lastIn(ordersChannel, 1), slackdouble.OrdersGroup, 1)
	})
}

func TestAlertsPageNobodyAgain(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		deliver := func(labels string) {
			c.request(http.MethodPost, "/webhook/alertmanager", "", fmt.Sprintf(`{"version": "4", "status": "firing", "alerts": [{"status": "firing", "startsAt": %q, "labels": {%s}}]}`, time.Now().Format(time.RFC3339), labels))
		}
		c.orders.Hang(2)
		deliver(`"alertname": "KafkaIncident", "incident": "abc", "cluster": "prod", "group": "billing"`)
		deliver(`"alertname": "OrdersLag", "cluster": "prod", "group": "orders"`)
		time.Sleep(6 * time.Minute)
		c.lastIn(paymentsChannel, 0)
		c.wantMetric(`alerts_total{decision="ignored",reason="own_incident"} 1`)
		c.wantText(c.slack.Messages(ordersChannel)[0], "Act now")
		c.wantPages()
	})
}

func TestAnOutageBeyondTheThreadsPages(t *testing.T) {
	inCompany(t, "max_new_threads: 1\n", func(_ *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(3 * time.Minute)
		c.billing.Hang(2)
		time.Sleep(5 * time.Minute)
		c.wantPages("shop orders firing", "payments billing firing")
		c.billing.Leave(2)
		c.billing.Join(2)
		time.Sleep(10 * time.Minute)
		c.wantPages("shop orders firing", "payments billing resolved")
	})
}

// Compaction leaves one commit of a group that has never rebalanced. That is not its first.
func TestAnOutageOutlastsARestartAfterCompaction(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.billing.Hang(1)
		time.Sleep(30*time.Minute + 10*time.Second)
		o.restart()
		time.Sleep(7 * time.Minute)
		for _, m := range o.readTranscript() {
			if m.IsCard && (!strings.Contains(m.Lines[0], "Act now") || strings.Contains(m.Lines[0], "commits again")) {
				t.Errorf("during the outage the card says %s", m.Lines[0])
			}
		}
	})
}

func TestAnOutageThatBeganWithAShippedWarningPages(t *testing.T) {
	inCompany(t, "", func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)
		c.request(http.MethodPost, "/webhook/alertmanager", "", fmt.Sprintf(`{"version": "4", "status": "firing", "alerts": [{"status": "firing", "startsAt": %q,
			"labels": {"alertname": "KafkaConsumerLag", "severity": "warning", "cluster": "prod", "group": "orders"},
			"annotations": {"runbook_url": "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/lag-stable-group.md"}}]}`, time.Now().Format(time.RFC3339)))
		time.Sleep(6 * time.Minute)
		c.wantPages("shop orders firing")
	})
}

func TestASilenceFromSlackEndsInAlertmanager(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		c.click(ben, c.ask(ben, ordersChannel, "silence 2h"), "Silence for 2 hours: orders")
		id := c.wantPages("shop orders firing").Labels[routing.PageLabel]
		check(t, c.pager.newClient().ExpireSilences(t.Context(), id))
		time.Sleep(2 * time.Minute)
		c.wantReplies(c.lastIn(ordersChannel, 1), "silence is over", 1)
	})
}
