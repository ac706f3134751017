//go:build long || lab

package service

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
)

// pagerStories are played against the double and against a real Alertmanager.
var pagerStories = []struct {
	name string
	play func(c *company)
	// want has the history of each key at the pager.
	want []string
}{
	{
		name: "a relapse without a silence",
		want: []string{"rings, resolves, rings"},
		play: func(c *company) {
			c.hangOrders()
			c.repairOrders(20 * time.Minute)
			c.hangOrders()
		},
	},
	{
		name: "a relapse after a silence that the outage outlasted",
		want: []string{"rings, resolves, rings"},
		play: func(c *company) {
			c.hangOrders()
			c.silenceOrders()
			time.Sleep(2 * time.Minute)
			c.click(ben, c.ask(ben, ordersChannel, "list"), "Undo 1: group orders")

			c.repairOrders(20 * time.Minute)
			c.hangOrders()
		},
	},
	{
		name: "a relapse after a silence from Slack and a restart",
		want: []string{"rings, resolves", "rings"},
		play: func(c *company) {
			c.hangOrders()
			c.silenceOrders()
			c.repairOrders(25 * time.Minute)

			c.restartAfter(0)
			time.Sleep(25 * time.Minute)
			c.hangOrders()
		},
	},
	{
		name: "a relapse that begins during the silence",
		want: []string{"rings, resolves", "rings"},
		play: func(c *company) {
			c.hangOrders()
			c.silenceOrders()
			c.repairOrders(22 * time.Minute)

			c.hangOrders()
			time.Sleep(7 * time.Minute)
		},
	},
	{
		name: "a relapse after a silence in Alertmanager that the card doesn't show",
		want: []string{"rings, resolves", "rings"},
		play: func(c *company) {
			c.hangOrders()
			c.silenceInAlertmanager(30*time.Minute,
				amdouble.Matcher{Name: "alertname", Value: routing.PageAlert},
				amdouble.Matcher{Name: "env", Value: "staging", IsEqual: new(false)},
			)

			c.repairOrders(32 * time.Minute)
			c.hangOrders()
		},
	},
	{
		name: "a second group joins a silenced card",
		want: []string{"rings", "rings"},
		play: func(c *company) {
			mailer := c.addMailer()
			c.orders.Hang(2)
			time.Sleep(75 * time.Second)
			mailer.Hang(2)

			deadline := time.Now().Add(5 * time.Minute)
			for len(c.pager.ListNotifications(pageRoute)) == 0 && time.Now().Before(deadline) {
				time.Sleep(time.Second)
			}

			c.silenceOrders()
			time.Sleep(5 * time.Minute)

			card := c.lastIn(ordersChannel, 1)
			c.wantReplies(card, "It pages again", 1)
			c.wantReplies(card, slackdouble.OrdersGroup, 2)
		},
	},
}

// hangOrders stops that group for long enough to page.
func (c *company) hangOrders() {
	c.orders.Hang(2)
	time.Sleep(5 * time.Minute)
}

// repairOrders restarts that group's consumers, and lets some time pass.
func (c *company) repairOrders(then time.Duration) {
	c.orders.Leave(2)
	c.orders.Join(2)
	time.Sleep(then)
}

func (c *company) silenceOrders() {
	c.t.Helper()
	c.click(ben, c.ask(ben, ordersChannel, "silence orders 30m"), "Silence for 30 minutes: orders")
}
