package service

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// fireAlert delivers an alert with one more label, and returns its card in the platform team's channel.
func (c *company) fireAlert(name, label, value string) *slackdouble.Message {
	c.t.Helper()

	const delivery = `{"version": "4", "status": "firing", "alerts": [{"status": "firing", "startsAt": %q,
		"labels": {"alertname": %q, "cluster": "prod", %q: %q}}]}`
	c.request(http.MethodPost, "/webhook/alertmanager", "", fmt.Sprintf(delivery, time.Now().Format(time.RFC3339), name, label, value))
	time.Sleep(time.Minute)

	cards := c.slack.Messages(kafkaChannel)
	return cards[len(cards)-1]
}

// pageForOrders lets orders hang until it pages, and returns its card.
func (c *company) pageForOrders() *slackdouble.Message {
	c.t.Helper()

	c.orders.Hang(2)
	time.Sleep(4 * time.Minute)
	c.wantPages("shop orders firing")
	return c.lastIn(ordersChannel, 1)
}

// submitAs fills in somebody's open form, and returns the private answer.
func (c *company) submitAs(user, channel string, values map[string]string) *slackdouble.Message {
	c.t.Helper()

	c.settle(c.slack.Submit(user, values))
	answers := c.slack.PrivateTo(user, channel)
	return answers[len(answers)-1]
}

func TestSavingExpectedUnchangedMutesNoOtherCard(t *testing.T) {
	for _, subject := range []struct{ label, value string }{
		{"connector", "s3"},
		{"group", "*"},
		{"group", `x" group "orders`},
	} {
		t.Run(subject.label+" "+subject.value, func(t *testing.T) {
			inCompany(t, withSlack, func(t *testing.T, c *company) {
				c.pageForOrders()
				card := c.fireAlert("KafkaSinkFailed", subject.label, subject.value)

				c.pressOnCardOrUnderMore(card, "Expected…")
				c.settle(c.slack.Submit(anna, nil))

				if covers := c.slack.Modal(anna).Inputs[1]; !strings.Contains(covers.Error, "Say what it covers") {
					t.Errorf("the form should stay open and ask what it covers: %+v", covers)
				}
				c.wantPages("shop orders firing")
			})
		})
	}
}

func TestAFormWarnsOfOtherTeamsAndTheirPagesFirst(t *testing.T) {
	for button, values := range map[string]map[string]string{
		"Plan 1 hour: the whole cluster": {whatItCovers: "cluster"},
		"Retire orders":                  {whatItCovers: "orders", whatIsIt: "It is retired or renamed"},
		"Daily: orders":                  {whatItCovers: "orders", whatIsIt: "It is a job"},
	} {
		t.Run(button, func(t *testing.T) {
			inCompany(t, withSlack, func(_ *testing.T, c *company) {
				c.pageForOrders()

				c.settle(c.slack.Command(anna, kafkaChannel, "/kafka-diagnose maintenance"))
				offer := c.submit(values)
				c.wantText(offer, "This concerns team shop", "resolves the open page of group orders")
				c.wantPages("shop orders firing")

				c.press(offer, button)
				c.wantPages("shop orders resolved")
			})
		})
	}
}

func TestAFormWarnsOfItsOwnTeamsPageFirst(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		card := c.pageForOrders()
		c.wantText(c.ask(ben, ordersChannel, "ignore orders"), "resolves the open page of group orders")

		c.settle(c.slack.Command(ben, ordersChannel, "/kafka-diagnose maintenance orders"))
		c.wantText(c.submitAs(ben, ordersChannel, nil), "resolves the open page of group orders")
		c.wantPages("shop orders firing")

		// The card's own form holds the warning, and so needs no further button.
		c.click(ben, card, "Expected…")
		if form := c.slack.Modal(ben).Text(); !strings.Contains(form, "resolves that page") {
			t.Errorf("the form is\n%s", form)
		}
		c.submitAs(ben, ordersChannel, nil)
		c.wantPages("shop orders resolved")
	})
}

func TestAFormThatMutesAnotherCardTakesAButton(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		o.billing.Hang(2)
		o.orders.Leave(2)
		time.Sleep(7 * time.Minute)

		o.press(o.card("orders"), "Expected…")
		offer := o.submit(map[string]string{whatItCovers: "orders, billing"})
		o.wantText(o.card("billing"), "🔴")

		o.press(offer, "Plan 1 hour: group orders, group billing")
		o.wantText(o.card("billing"), "Planned work")
	})
}
