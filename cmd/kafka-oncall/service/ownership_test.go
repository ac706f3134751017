//go:build long

package service

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// Routing, privacy and plans agree on who owns a subject.

func (c *company) reloadTeams(teams string) {
	c.write("teams.yaml", "teams:\n"+teams)
	time.Sleep(10 * time.Second)
	c.wantMetric("config_last_reload_successful 1")
}

// confirm presses the first button of a proposal.
func (c *company) confirm(user string, proposal *slackdouble.Message) {
	c.t.Helper()

	buttons := proposal.Buttons()
	if len(buttons) == 0 {
		c.t.Fatalf("there is nothing to confirm in\n%s", proposal.Terminal())
	}
	c.click(user, proposal, buttons[0].Label)
}

func (c *company) wantNotIn(m *slackdouble.Message, parts ...string) {
	c.t.Helper()

	for _, part := range parts {
		if strings.Contains(m.Terminal(), part) {
			c.t.Errorf("%q must not be in\n%s", part, m.Terminal())
		}
	}
}

func TestAPrivateTeamThatTakesTheRestIsProtected(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.reloadTeams(`  - {name: shop, channel: C0ORDERS1, groups: ["orders*"]}
  - {name: payments, channel: C0PAYMENTS, private: true}
`)
		c.billing.Hang(2)
		time.Sleep(4 * time.Minute)

		c.wantText(c.ask(ben, ordersChannel, "ignore billing"), "team payments, which is private")
		c.confirm(ben, c.ask(ben, ordersChannel, "maintenance cluster for 2h"))
		time.Sleep(3 * time.Minute)
		c.wantPages("payments billing firing")
	})
}

func TestAPatternsPlanTellsTheTeamWhoseGroupItMutes(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.addMailer()

		proposal := c.ask(anna, kafkaChannel, "maintenance *-mailer for 2h")
		c.wantText(proposal, "This concerns team shop")

		c.confirm(anna, proposal)
		c.wantText(c.lastIn(ordersChannel, 1), "planned work", "*-mailer")
	})
}

func TestAPrivateTeamsMutesAreListedOnlyInItsChannel(t *testing.T) {
	for text, shown := range map[string]string{
		"maintenance bill* for 2h, the audit":   "the audit",
		"maintenance billing for 2h, the audit": "the audit",
		"ignore billing":                        "billing",
		"silence billing 2h":                    "billing",
		"resolve billing":                       "billing",
	} {
		t.Run(text, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.billing.Hang(2)
				time.Sleep(4 * time.Minute)
				c.confirm(carla, c.ask(carla, paymentsChannel, text))

				c.wantText(c.ask(carla, paymentsChannel, "list"), shown, "Undo")
				c.wantNotIn(c.ask(ben, ordersChannel, "list"), "bill", "the audit", "Undo")
			})
		})
	}
}

func TestTheFirstTeamThatListsAGroupMayPlanForIt(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.reloadTeams(`  - {name: shop, channel: C0ORDERS1, groups: ["orders*"]}
  - {name: payments, channel: C0PAYMENTS, groups: [billing, "*-mailer"], private: true}
`)
		mailer := c.addMailer()

		c.confirm(ben, c.ask(ben, ordersChannel, "maintenance orders* for 2h"))
		mailer.Hang(2)
		time.Sleep(6 * time.Minute)
		c.wantPages()
	})
}

func TestAPrivateTeamsCardNeverGoesToTheFallbackChannel(t *testing.T) {
	inCompany(t, withSlack+"fallback_channel: C0SEARCH1\n", func(_ *testing.T, c *company) {
		c.slack.Archive(ordersChannel)
		c.slack.Archive(paymentsChannel)
		c.orders.Hang(2)
		c.billing.Hang(2)
		time.Sleep(8 * time.Minute)

		c.wantText(c.lastIn(searchChannel, 1), "Group orders")
		c.wantRinging("billing", "orders")
	})
}

func TestNothingWaitsForAnArchivedChannelOnceItsTeamHasMoved(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.pageForOrders()
		c.slack.Archive(ordersChannel)

		c.reloadTeams("  - {name: shop, channel: C0SEARCH1, groups: [orders]}\n")
		time.Sleep(10 * time.Minute)
		c.wantText(c.lastIn(searchChannel, 1), "Group orders")
		c.wantMetric("outbox_rows 0")
	})
}

func TestWordsInAThreadNeedTheRightToCheck(t *testing.T) {
	const evicted = "```2031-03-03T00:09:00Z WARN [Consumer clientId=c-1, groupId=orders] consumer poll timeout has expired.```"

	inCompany(t, withSlack+"rights: {look: [S0ORDERS01]}\n", func(t *testing.T, c *company) {
		card := c.pageForOrders()
		say := func(user, text string) *slackdouble.Message {
			c.settle(c.slack.Mention(user, ordersChannel, card.TS, text))
			thread := c.slack.Thread(ordersChannel, card.TS)
			return thread[len(thread)-1]
		}
		const refusal = "Only @orders-oncall can ask for a new diagnosis"

		c.wantText(say(anna, evicted), refusal)
		c.wantText(say(anna, "check again"), refusal)

		shared, err := c.slack.Attach(anna, ordersChannel, card.TS, evicted)
		check(t, err)
		c.settle(c.slack.Shortcut(anna, ordersChannel, shared, "Diagnose these logs"))
		c.wantReplies(card, refusal, 3)
		c.wantNotIn(c.lastIn(ordersChannel, 1), "max.poll.interval.ms was exceeded", "from the log")

		c.wantNotIn(say(ben, "check again"), refusal, "note")
		c.wantNotIn(c.ask(ben, ordersChannel, "list"), "again")
	})
}
