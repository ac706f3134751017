package service

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func TestActingForAnotherTeamTakesAButtonAndIsTold(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.click(anna, c.ask(anna, kafkaChannel, "maintenance orders for 1m"), "Plan 1 minute: group orders")
		c.wantText(c.lastIn(ordersChannel, 1), "has planned work on group orders")
		time.Sleep(3 * time.Minute)
		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		card := c.lastIn(ordersChannel, 2)
		c.wantText(card, "team shop", "dashboard")
		c.wantText(c.ask(ben, ordersChannel, ""), "Group orders: all consumers have stopped committing")
		c.wantText(c.ask(carla, paymentsChannel, "ack"), "no open incident here")
		offer := c.ask(carla, paymentsChannel, "ack orders")
		c.wantText(offer, "This concerns team shop")
		c.wantText(c.ask(ben, ordersChannel, "list"), "nobody is on it")
		c.click(carla, offer, "Acknowledge orders")
		c.wantReplies(card, "carla acknowledged", 1)
	})
}

func TestAPrivateTeamsIncidentsStayInItsChannel(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Hang(2)
		time.Sleep(30 * time.Second)
		c.billing.Hang(2)
		time.Sleep(5 * time.Minute)
		for _, m := range []*slackdouble.Message{
			c.lastIn(ordersChannel, 1), c.ask(ben, ordersChannel, "list"), c.ask(ben, ordersChannel, "history"), c.ask(ben, ordersChannel, "what happened in the last hour?"), c.ask(ben, ordersChannel, "postmortem"),
		} {
			if text := m.Terminal(); strings.Contains(text, "billing") || !strings.Contains(text, "orders") {
				t.Errorf("another team reads:\n%s", text)
			}
		}
		for _, text := range []string{"topic invoices", "group billing", "history billing", "postmortem billing", "ignore billing", "billing is a daily job", "maintenance billing for 1h"} {
			c.wantText(c.ask(ben, ordersChannel, text), "team payments, which is private")
		}
		c.wantText(c.ask(ben, ordersChannel, "silence billing"), "I did nothing")
		if list := c.ask(carla, paymentsChannel, "list").Terminal(); strings.Index(list, "billing") > strings.Index(list, "orders") {
			t.Errorf("its own incident isn't first:\n%s", list)
		}
		c.click(anna, c.ask(anna, kafkaChannel, "maintenance prod for 1h"), "Plan 1 hour: the whole cluster")
		c.wantPages("shop orders resolved", "payments billing firing")
	})
}

func TestATeamHearsOfTheOutageThatHoldsUpItsGroup(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		broker := c.kafka.AddBroker()
		c.kafka.Assign("purchases", 2)
		time.Sleep(3 * time.Minute)
		broker.Kill()
		time.Sleep(8 * time.Minute)
		c.wantText(c.lastIn(kafkaChannel, 1), "orders")
		c.wantText(c.lastIn(ordersChannel, 1), "holds up group orders", "team platform")
		broker.Start()
		time.Sleep(10 * time.Minute)
		c.wantText(c.lastIn(ordersChannel, 2), "is over")
		c.lastIn(paymentsChannel, 0)
		c.wantPages("platform brokers resolved")
	})
}
