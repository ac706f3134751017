//go:build long

package service

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// nameRun returns a group id of the team of orders that ends in a UUID.
func nameRun(n int) string { return fmt.Sprintf("orders-smoke-%08x-7d1c-4e0a-9b3f-5a6c8e2d4f10", n) }

func (c *company) startGroup(id string) *scriptedkafka.Group {
	return c.kafka.AddGroup(id, "purchases", 1, 20, time.Now())
}

// playRun has a new group read for a while and close normally, and then lets a gap pass.
func (c *company) playRun(id string, lives, gap time.Duration) {
	group := c.startGroup(id)
	time.Sleep(lives)
	group.Leave(1)
	time.Sleep(gap)
}

func (c *company) wantRedCards(want int) {
	c.t.Helper()

	red := 0
	for _, message := range c.slack.Messages(ordersChannel) {
		if message.ThreadTS == "" && strings.Contains(message.Terminal(), "🔴") {
			red++
		}
	}

	if red != want {
		c.t.Errorf("%d cards are red, want %d", red, want)
	}
}

func (c *company) wantOnlyTheList() {
	c.t.Helper()

	if list := c.lastIn(ordersChannel, 1).Terminal(); !strings.Contains(list, "I wake nobody for its wait") {
		c.t.Errorf("the only message is no list:\n%s", list)
	}
}

func TestBriefRunsWithGeneratedNamesAreOnlyListed(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		for n := range 4 {
			c.playRun(nameRun(n), 2*time.Minute, 18*time.Minute)
		}

		c.wantOnlyTheList()
	})
}

func TestRunsOfUnderAnHourWakeNobody(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		for n, lives := range []time.Duration{12 * time.Minute, 35 * time.Minute, 12 * time.Minute} {
			c.playRun(nameRun(n), lives, 8*time.Minute)
		}

		c.restartAfter(time.Minute)
		time.Sleep(15 * time.Minute)

		c.wantOnlyTheList()
	})
}

func TestANewGroupThatWasNoRunMentions(t *testing.T) {
	sample.NeedsAll(t)

	for name, play := range map[string]func(*company){
		"it lives for over an hour": func(c *company) { c.playRun(nameRun(3), 65*time.Minute, 0) },
		"it is killed": func(c *company) {
			group := c.startGroup(nameRun(3))
			time.Sleep(11 * time.Minute)
			group.Hang(1)
			time.Sleep(scriptedkafka.SessionTimeout)
			group.Leave(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.wantWakings("at its end", 1, func() {
					play(c)
					time.Sleep(5 * time.Minute)
				})

				time.Sleep(15 * time.Minute) // its end leaves the window
				c.wantRedCards(1)
			})
		})
	}
}

func TestAFailedDeployUnderANewGroupIDMentions(t *testing.T) {
	const failsAfter = 6 * time.Minute
	pods := []string{"orders-7f9c6bd5b4-x2x4z", "orders-5d8b7c9f6d-k7m2p", "orders-5d8b7c9f6d-q4r8t", "orders-5d8b7c9f6d-w9z5b"}

	for name, deploy := range map[string]struct {
		ids []string
		// served is the life of the first group, and gap the time between two groups.
		served, gap time.Duration
	}{
		"versions":                     {[]string{"orders-v1", "orders-v2", "orders-v3"}, failsAfter, 5 * time.Minute},
		"pods of a service":            {pods, 70 * time.Minute, 5 * time.Minute},
		"young pods without gaps":      {pods, failsAfter, 20 * time.Second},
		"the successor of a brief one": {pods[:2], 270 * time.Second, 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				last := len(deploy.ids) - 1
				lives := min(failsAfter, deploy.served)

				c.playRun(deploy.ids[0], deploy.served, deploy.gap)
				for _, id := range deploy.ids[1:last] {
					c.playRun(id, lives, deploy.gap)
				}

				c.wantWakings("at the last group's end", 1, func() { c.playRun(deploy.ids[last], lives, 5*time.Minute) })
				c.wantRedCards(1)
			})
		})
	}
}
