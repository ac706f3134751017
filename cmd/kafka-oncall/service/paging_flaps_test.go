//go:build long

package service

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// flapOrders has one consumer miss its poll limit and return, every 28 minutes.
func (c *company) flapOrders(times int) {
	for range times {
		c.evictOnce()
		time.Sleep(22*time.Minute + 30*time.Second)
	}
}

// countWakings counts how often the team of orders was mentioned, and how often its pager rang.
func (c *company) countWakings() (mentions, rings int) {
	for _, card := range c.slack.Messages(ordersChannel) {
		for _, message := range c.slack.Thread(ordersChannel, card.TS) {
			if card.ThreadTS == "" && strings.Contains(message.Text, "S0ORDERS01") {
				mentions++
			}
		}
	}

	return mentions, strings.Count(strings.Join(c.logCriticalPages().list(), " "), "rings")
}

func (c *company) logCriticalPages() *pagerLog {
	var log pagerLog
	for _, sent := range c.pager.ListNotifications(pageRoute) {
		if sent.GroupLabels["severity"] == "critical" {
			log.add(sent.GroupKey, len(sent.Firing) > 0)
		}
	}

	return &log
}

// wantWakings wants so many mentions, and as many rings, while something plays.
func (c *company) wantWakings(when string, want int, play func()) {
	c.t.Helper()

	mentionsBefore, ringsBefore := c.countWakings()
	play()
	mentions, rings := c.countWakings()

	if mentions-mentionsBefore != want || rings-ringsBefore != want {
		c.t.Errorf("%s: %d mentions and %d rings, want %d of each", when, mentions-mentionsBefore, rings-ringsBefore, want)
	}
}

func TestFlapsDoNotUseUpTheNextOutagesMentionOrPage(t *testing.T) {
	sample.NeedsAll(t)

	stopPartition := func(c *company) { c.orders.Hang(1) }

	outages := map[string]struct {
		begin          func(*company)
		within         time.Duration
		isAcknowledged bool
	}{
		"a partition stops for good": {begin: stopPartition, within: 8 * time.Minute},
		"after an acknowledgement":   {begin: stopPartition, within: 8 * time.Minute, isAcknowledged: true},
		"all partitions stop":        {begin: func(c *company) { c.orders.Hang(2) }, within: 4 * time.Minute},
		"all consumers close":        {begin: func(c *company) { c.orders.Leave(2) }, within: 4 * time.Minute},
	}

	for name, outage := range outages {
		t.Run(name, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.flapOrders(6)
				card := c.slack.Messages(ordersChannel)[0]
				c.wantText(card, "It is flapping")
				if outage.isAcknowledged {
					time.AfterFunc(4*time.Minute, func() { c.settle(c.slack.Mention(ben, ordersChannel, card.TS, "ack")) })
				}

				c.wantWakings("at one more flap", 0, func() { c.flapOrders(1) })
				c.wantWakings("at the outage", 1, func() {
					outage.begin(c)
					time.Sleep(outage.within)
				})
			})
		})
	}
}
