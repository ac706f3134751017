package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestWhatMayBeNoAcknowledgementGetsItsButton(t *testing.T) {
	sample.SkipLong(t)
	for _, text := range sample.Every(6, []string{"@bob can you ack?", "@bob please ack", "@bob on it?", "ack?", "tell bob to look and ack", "taking this", "looking into it"}) {
		t.Run(text, func(t *testing.T) {
			bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
				answer := d.Mention(bottest.DeskAnna, text)
				if by := findAcker(d.State()); by != "" {
					t.Fatalf("acknowledged by %s", by)
				}
				if d.Confirm(answer, "Acknowledge orders"); findAcker(d.State()) != "anna" {
					t.Errorf("the button acknowledges for %q", findAcker(d.State()))
				}
				if last := d.Mention(bottest.DeskAnna, "thanks"); last.Bot {
					t.Errorf("once somebody is on it, a remark gets\n%s", last.Terminal())
				}
			})
		})
	}
}

func TestAQuestionAfterAnAcknowledgementIsAnswered(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Mention(bottest.DeskAnna, "ack. what should I do?")
		all := d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS)
		answers := all[len(all)-2].Terminal() + all[len(all)-1].Terminal()
		if !strings.Contains(answers, "Next") || !strings.Contains(answers, "acknowledged") || findAcker(d.State()) != "anna" {
			t.Errorf("acknowledged by %q, and the answers are\n%s", findAcker(d.State()), answers)
		}
	})
}

func TestASilenceIsListedUntilItEndsThoughTheGroupRecovers(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Confirm(d.Mention(bottest.DeskAnna, "silence 1h"), "Silence for 1 hour: orders")
		d.Ward.Mend("orders")
		bottest.Pass(6 * time.Minute)
		d.WantText(d.Slash(bottest.DeskAnna, "what is muted?"), "No open incident. Muted: 1", "Silenced by anna until")
		d.Confirm(d.Slash(bottest.DeskAnna, "list"), "Undo 1: group orders")
		if d.State().FindMute(incident.MuteSilence) != nil {
			t.Error("the silence still holds")
		}
	})
}

func TestHistoryKeepsWhoClosedACard(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.WantText(d.Slash(bottest.DeskAnna, "who is on orders?"), "Open incidents: 1", "nobody is on it")
		d.Confirm(d.Mention(bottest.DeskAnna, "resolve"), "Resolve orders")
		d.Ward.Mend("orders")
		bottest.Pass(6 * time.Minute)
		d.WantText(d.Slash(bottest.DeskAnna, "history orders"), "closed by anna, over after")
	})
}

func TestButtonsTellLongNamesApart(t *testing.T) {
	sample.SkipLong(t)
	const stem = "prod.payments.settlement-service.v2.eu-central-1.blue.reconciliation-"
	bottest.AtDesk(t, nil, []string{stem + "worker", stem + "mailer"}, func(t *testing.T, d *bottest.Desk) {
		want := []string{"1. prod.payments.sett…nciliation-worker", "2. prod.payments.sett…nciliation-mailer"}
		if got := bottest.ButtonsOf(d.Slash(slackdouble.DefaultUser, "silence settlement 2h")); !slices.Equal(got, want) {
			t.Errorf("the buttons are %q", got)
		}
	})
}
