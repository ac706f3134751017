//go:build long

package service

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
)

// Each subject in an outage has a page, or a reason for none, whatever card it is on.

// wantRinging compares the groups whose critical page fires now, isn't silenced, and has been sent to the pager.
func (c *company) wantRinging(want ...string) {
	c.t.Helper()

	var got []string
	for _, faultEpisode := range c.pager.ListSpells() {
		isPage := faultEpisode.Labels["alertname"] == routing.PageAlert && faultEpisode.Labels["severity"] == "critical"
		if isPage && faultEpisode.Until.After(time.Now()) && c.pager.hasNotifiedOf(faultEpisode.Labels) {
			got = append(got, faultEpisode.Labels["group"])
		}
	}

	if slices.Sort(got); !slices.Equal(got, want) {
		c.t.Errorf("the pager rings for %q, want %q", got, want)
	}
}

// hasNotifiedOf reports whether a notification has named an alert since it last began to fire.
func (p pager) hasNotifiedOf(labels amdouble.Labels) bool {
	var fired time.Time
	for _, alert := range p.ListAlerts() {
		if maps.Equal(alert.Labels, labels) {
			fired = alert.Fired
		}
	}

	return slices.ContainsFunc(p.ListNotifications(pageRoute), func(sent amdouble.Notification) bool {
		return sent.Fires(labels) && !sent.At.Before(fired)
	})
}

func TestWhatThePagerReceives(t *testing.T) {
	for _, story := range pagerStories {
		t.Run(story.name, func(t *testing.T) {
			inCompany(t, withSlack, func(t *testing.T, c *company) {
				story.play(c)

				var got pagerLog
				for _, sent := range c.pager.ListNotifications(pageRoute) {
					if sent.GroupLabels["severity"] == "critical" {
						got.add(sent.GroupKey, len(sent.Firing) > 0)
					}
				}

				if !slices.Equal(got.list(), story.want) {
					t.Errorf("the pager got %q, want %q", got.list(), story.want)
				}
			})
		})
	}
}

func TestARestartLosesNoOutage(t *testing.T) {
	t.Run("during a silence", func(t *testing.T) {
		inCompany(t, withSlack, func(_ *testing.T, c *company) {
			c.silenceInAlertmanager(80*time.Minute, amdouble.Matcher{Name: "group", Value: "orders"})
			c.orders.Leave(2)
			time.Sleep(65 * time.Minute)

			c.restartAfter(0)
			time.Sleep(13 * time.Minute)
			c.wantRinging()
			c.wantMetric("outages_unpaged 0")

			time.Sleep(3 * time.Minute)
			c.wantRinging("orders")
		})
	})

	t.Run("after an hour without the bot", func(t *testing.T) {
		inCompany(t, withSlack, func(_ *testing.T, c *company) {
			c.orders.Leave(2)
			c.restartAfter(65 * time.Minute)

			time.Sleep(4 * time.Minute)
			c.wantRinging("orders")
		})
	})
}

// The bot can't know whether the user's alert has reached a pager.
func TestAnOutagePagesByDefaultBesideTheUsersAlert(t *testing.T) {
	for name, severity := range map[string]string{"without a severity": "", "critical": "critical"} {
		t.Run(name, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.orders.Hang(2)
				c.orders.Leave(2)
				c.fireLagAlert(severity)
				time.Sleep(4 * time.Minute)

				c.wantRinging("orders")
				c.wantNotIn(c.ask(ben, ordersChannel, "list"), "Outages without a page")
			})
		})
	}
}

// An earlier release held such pages back by default, and has stored that reason with the incident.
func TestAStoredOutagePagesOnceItsPageIsNoLongerHeldBack(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)
		c.fireLagAlert("critical")
		time.Sleep(30 * time.Minute)
		c.wantPages()

		c.restartWith(", post_alerted_incidents: false", "")
		time.Sleep(time.Minute)
		c.wantPages("shop orders firing")
		c.wantRinging("orders")

		c.orders.Leave(2)
		c.orders.Join(2)
		time.Sleep(15 * time.Minute)
		c.wantPages("shop orders resolved")
	})
}

func TestAWarningOfTheUsersHoldsNoPageBack(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)
		warning := c.fireLagAlert("warning")
		time.Sleep(4 * time.Minute)
		c.wantRinging("orders")

		c.resolveAlert(warning)
		time.Sleep(10 * time.Minute)
		c.wantPages("shop orders firing")
	})
}

func TestTheUsersOwnAlertHoldsBackOnlyItsSubjectWhileItFires(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		mailer := c.addMailer()
		c.orders.Hang(2)
		alert := c.fireLagAlert("critical")
		time.Sleep(time.Minute)

		mailer.Hang(2)
		time.Sleep(5 * time.Minute)
		c.wantRinging("orders-mailer")
		c.wantText(c.ask(ben, ordersChannel, "list"), "Outages without a page", "Group orders: your alert OrdersLag covers it")
		c.wantMetric("outages_unpaged 0")

		c.resolveAlert(alert)
		c.wantText(c.ask(ben, ordersChannel, "list"), "your alert OrdersLag has resolved. I page if a check after")
		time.Sleep(90 * time.Second)
		c.wantRinging("orders-mailer")

		time.Sleep(30 * time.Second)
		c.wantPages("shop orders-mailer firing", "shop orders firing")

		time.Sleep(pageRoute.Interval) // it joins the other page's notification
		c.wantRinging("orders", "orders-mailer")
	})
}

func TestAnOutageThatEndsWithTheUsersAlertNeverPages(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)
		alert := c.fireLagAlert("critical")
		time.Sleep(6 * time.Minute)

		c.resolveAlert(alert)
		time.Sleep(30 * time.Second)
		c.orders.Leave(2)
		c.orders.Join(2)

		time.Sleep(10 * time.Minute)
		c.wantPages()
	})
}

func TestALaterAlertEndsNoPage(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.pageForOrders()

		c.fireLagAlert("critical")
		time.Sleep(20 * time.Minute)
		c.wantPages("shop orders firing")
	})
}

// Vmalert and Grafana send no expression.
func TestAShippedRuleOnTheBotsMetricsIsKnownByItsLabel(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)
		c.deliver(usersAlert{Status: "firing", StartsAt: time.Now(), Labels: map[string]string{
			"alertname": "KafkaGroupStandsStill", "severity": "critical", "cluster": "prod", "group": "orders",
			"kafka_oncall_rule": "bot",
		}})

		time.Sleep(5 * time.Minute)
		c.wantRinging("orders")
	})
}

func TestTheBotExpiresOnlyItsOwnSilenceWhenAnOutageGetsWorse(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.silenceInAlertmanager(4*time.Hour, amdouble.Matcher{Name: "group", Value: "billing"})
		c.orders.Hang(1)
		time.Sleep(5 * time.Minute)

		c.click(ben, c.ask(ben, ordersChannel, "silence orders 4h"), "Silence for 4 hours: orders")
		time.Sleep(5 * time.Minute)
		c.wantRinging()
		c.wantText(c.ask(ben, ordersChannel, "list"), "Group orders: silenced by ben until")

		c.orders.Leave(2)
		time.Sleep(5 * time.Minute)

		// Alertmanager has notified of the first page already, so only other labels reach the pager.
		c.wantRinging("orders", "orders")
		if page := c.wantPages("shop orders firing", "shop orders firing"); page.Labels["escalation"] != "1" {
			t.Errorf("the worse outage pages as %v", page.Labels)
		}

		if held := c.pager.listHolding(); len(held) != 1 || held[0].CreatedBy != "dora" {
			t.Errorf("Alertmanager holds %v, want only dora's silence", held)
		}

		c.orders.Join(2)
		time.Sleep(10 * time.Minute)
		c.wantPages("shop orders resolved", "shop orders resolved")
	})
}

func TestASilenceNamesTheSeverityOfItsPage(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.pageForOrders()
		c.click(ben, c.ask(ben, ordersChannel, "silence orders 4h"), "Silence for 4 hours: orders")

		// A silence covers the severities that were firing, so one made for a warning leaves the outage alone.
		for _, silence := range c.pager.listHolding() {
			namesSeverity := slices.ContainsFunc(silence.Matchers, func(m amdouble.Matcher) bool { return m.Name == "severity" })
			if !namesSeverity {
				t.Errorf("the silence %v covers any severity", silence.Matchers)
			}
		}
	})
}

func TestASilenceOnOneGroupLeavesTheOtherOnItsCardPaged(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		mailer := c.addMailer()
		c.orders.Hang(2)
		mailer.Hang(2)
		time.Sleep(5 * time.Minute)
		c.lastIn(ordersChannel, 1)
		c.wantRinging("orders", "orders-mailer")

		incidents := map[string]bool{}
		for _, page := range c.pager.list() {
			incidents[page.Labels[routing.PageLabel]] = true
		}
		if len(incidents) != 1 {
			t.Errorf("one card pages as %v", incidents)
		}

		c.silenceInAlertmanager(time.Hour, amdouble.Matcher{Name: "group", Value: "orders"})
		time.Sleep(20 * time.Minute)
		c.wantRinging("orders-mailer")
	})
}

func TestOneGroupsPlanLeavesTheOtherOnItsCardPaged(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		mailer := c.addMailer()
		c.orders.Hang(2)
		mailer.Hang(2)
		time.Sleep(5 * time.Minute)
		c.lastIn(ordersChannel, 1)

		c.click(ben, c.ask(ben, ordersChannel, "maintenance orders for 1h"), "Plan 1 hour: group orders")
		time.Sleep(5 * time.Minute)
		c.wantRinging("orders-mailer")
		c.wantPages("shop orders resolved", "shop orders-mailer firing")
	})
}

func TestASilenceThatSparesPagesLetsAnOutageThrough(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.silenceInAlertmanager(time.Hour,
			amdouble.Matcher{Name: "cluster", Value: "prod"},
			amdouble.Matcher{Name: "alertname", Value: routing.PageAlert, IsEqual: new(false)},
		)

		c.orders.Hang(2)
		time.Sleep(5 * time.Minute)
		c.wantRinging("orders")
	})
}

func TestAnOutagePagesSoonAfterItsSilenceEnds(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.silenceInAlertmanager(80*time.Minute, amdouble.Matcher{Name: "group", Value: "orders"})
		c.orders.Hang(2)

		time.Sleep(79 * time.Minute)
		c.wantRinging()

		time.Sleep(3 * time.Minute)
		c.wantRinging("orders")
	})
}

func TestACommandReachesItsSubjectOnTheOverflowCard(t *testing.T) {
	for _, order := range []struct {
		text, button, answer string
		ringing              []string
	}{
		{text: "ack orders-mailer", answer: "acknowledged", ringing: []string{"billing", "orders", "orders-mailer"}},
		{text: "silence orders-mailer 1h", button: "Silence for 1 hour: orders-mailer"},
		{text: "resolve orders-mailer", button: "Resolve orders-mailer"},
		{text: "ignore orders-mailer", button: "Ignore for 7 days: orders-mailer"},
		{text: "maintenance orders-mailer for 1h", button: "Plan 1 hour: group orders-mailer"},
	} {
		t.Run(order.text, func(t *testing.T) {
			inCompany(t, withSlack+"max_new_threads: 1\n", func(t *testing.T, c *company) {
				c.kafka.CreateTopic("mails", 2, 10)
				mailer := c.kafka.AddGroup("orders-mailer", "mails", 2, 100_000, time.Now())
				time.Sleep(6 * time.Minute)

				c.billing.Hang(2)
				time.Sleep(90 * time.Second)
				c.orders.Hang(2)
				mailer.Leave(2)
				time.Sleep(4 * time.Minute)
				c.wantRinging("billing", "orders", "orders-mailer")
				c.wantText(c.lastIn(ordersChannel, 1), "without a thread")
				c.wantText(c.ask(ben, ordersChannel, "list"), "group orders-mailer")

				answer := c.ask(ben, ordersChannel, order.text)
				c.wantText(answer, order.answer)
				if order.button != "" {
					c.click(ben, answer, order.button)
				}

				time.Sleep(3 * time.Minute)
				if order.ringing == nil {
					order.ringing = []string{"billing", "orders"}
				}
				c.wantRinging(order.ringing...)
				c.wantMetric("outages_unpaged 0")
			})
		})
	}
}

func TestThePageOfARenamedClusterResolves(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.pageForOrders()

		c.restartWith("name: prod", "name: live")

		time.Sleep(5 * time.Minute)
		if page := c.wantPages("shop orders resolved", "shop orders firing"); page.Labels["cluster"] != "live" {
			t.Errorf("the outage pages as %v", page.Labels)
		}

		c.orders.Leave(2)
		c.orders.Join(2)
		time.Sleep(9 * time.Minute)
		c.wantRinging()
	})
}

func TestAnOutageThatAlertmanagerNeverGotIsCounted(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.pager.SetAway(true)
		c.orders.Hang(2)
		time.Sleep(7 * time.Minute)
		c.wantMetric("outages_unpaged 1")
		c.wantText(c.ask(ben, ordersChannel, "list"), "Group orders: its page hasn't reached Alertmanager")

		c.pager.SetAway(false)
		time.Sleep(90 * time.Second)
		c.wantMetric("outages_unpaged 0")
		c.wantRinging("orders")
	})
}

func TestAnOutagePagesAlthoughTheEndOfTheUsersAlertIsLost(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.leavePagingToOwnAlerts()
		c.orders.Hang(2)

		labels := map[string]string{"alertname": "OrdersLag", "severity": "critical", "cluster": "prod", "group": "orders"}
		alert := usersAlert{Status: "firing", Labels: labels, StartsAt: time.Now()}
		held := alertmanager.Postable{Labels: labels, StartsAt: alert.StartsAt, EndsAt: alert.StartsAt.Add(6 * time.Minute)}
		check(t, c.pager.newClient().PostAlerts(t.Context(), []alertmanager.Postable{held}))

		active, err := c.pager.newClient().Alerts(t.Context())
		check(t, err)
		alert.Fingerprint = active[0].Fingerprint
		c.deliver(alert)

		time.Sleep(7 * time.Minute)
		c.wantRinging()

		time.Sleep(150 * time.Second)
		c.wantRinging("orders")
	})
}

func TestAnOutageThatWaitsForAnAlertIsListed(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.restartWith("open_threads: true", "open_threads: false")

		c.orders.Hang(2)
		c.billing.Hang(2)
		time.Sleep(5 * time.Minute)
		c.wantRinging()

		list := c.ask(ben, ordersChannel, "list")
		c.wantText(list, "Group orders: paging is off until an alert reports it")
		c.wantNotIn(list, "billing")

		c.fireLagAlert("warning")
		time.Sleep(time.Minute)
		c.wantRinging("orders")
		c.wantNotIn(c.ask(ben, ordersChannel, "list"), "paging is off")
	})
}
