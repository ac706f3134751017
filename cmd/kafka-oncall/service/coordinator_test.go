//go:build long

package service

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

const loadErrorStep = "Failed to load metadata from"

func (o *office) wantNoLostOffsets() {
	o.t.Helper()

	for _, m := range o.readTranscript() {
		if strings.Contains(strings.Join(m.Lines, " "), "may be gone") {
			o.t.Errorf("the offsets are safe, and it says: %v", m)
		}
	}
}

func (o *office) wantOneCard() *slackdouble.Message {
	o.t.Helper()

	cards := o.slack.Messages(kafkaChannel)
	if len(cards) != 1 {
		o.t.Fatalf("there are %d cards, want 1: %v", len(cards), o.readTranscript())
	}

	return cards[0]
}

func TestFailedCoordinatorIsOneOutage(t *testing.T) {
	for name, hidesTopic := range map[string]bool{"offsets topic visible": false, "offsets topic hidden": true} {
		t.Run(name, func(t *testing.T) {
			inOffice(t, func(t *testing.T, o *office) {
				if hidesTopic {
					o.kafka.HideOffsetsTopic()
					time.Sleep(2 * time.Minute)
				}

				o.orders.Refuse(kerr.NotCoordinator)
				time.Sleep(4 * time.Minute)
				o.wantText(o.wantOneCard(), "Act now", "NOT_COORDINATOR", "group orders", loadErrorStep)
				o.wantMentions("after four minutes", 1)
				o.wantText(o.command("orders"), "has no coordinator", "Act now", loadErrorStep, "Don't restart the consumers")
				o.wantText(o.command(""), "No group coordinator", "1 of 2 groups")

				time.Sleep(10 * time.Minute)
				o.orders.Refuse(nil)
				time.Sleep(15 * time.Minute)
				o.wantText(o.wantOneCard(), "Over")
				o.wantNoLostOffsets()
			})
		})
	}
}

func TestAlertOnGroupNamesItsFailedCoordinator(t *testing.T) {
	inCompany(t, withSlack, func(t *testing.T, c *company) {
		c.orders.Refuse(kerr.NotCoordinator)
		time.Sleep(80 * time.Second)

		c.fireLagAlert("warning")
		time.Sleep(20 * time.Second)
		c.wantText(c.lastIn(ordersChannel, 1), "Group orders has no coordinator", "Act now", loadErrorStep)

		time.Sleep(10 * time.Minute)
		c.wantNoLostOffsets()
	})
}

func TestChangesOfCoordinatorWakeNobody(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		for range 8 {
			o.orders.Refuse(kerr.NotCoordinator)
			time.Sleep(15 * time.Second)
			o.orders.Refuse(nil)
			time.Sleep(40 * time.Second)
		}

		time.Sleep(5 * time.Minute)
		if transcript := o.readTranscript(); len(transcript) > 0 {
			t.Errorf("want no message, got %v", transcript)
		}
	})
}

func TestRestartOfTheBotEndsNoOutageOfACoordinator(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		o.orders.Refuse(kerr.NotCoordinator)
		time.Sleep(6 * time.Minute)
		o.restart()
		time.Sleep(20 * time.Minute)

		o.wantText(o.wantOneCard(), "Act now", loadErrorStep)
	})
}
