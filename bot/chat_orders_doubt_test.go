package bot

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

func TestWhatMayBeNoAcknowledgementGetsItsButton(t *testing.T) {
	sample.SkipLong(t)
	for _, text := range sample.Every(6, []string{"@bob can you ack?", "@bob please ack", "@bob on it?", "ack?", "tell bob to look and ack", "taking this", "looking into it"}) {
		t.Run(text, func(t *testing.T) {
			atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
				answer := d.mention(deskAnna, text)
				if by := d.state().AckedBy; by != "" {
					t.Fatalf("acknowledged by %s", by)
				}
				if d.confirm(answer, "Acknowledge orders"); d.state().AckedBy != "anna" {
					t.Errorf("the button acknowledges for %q", d.state().AckedBy)
				}
				if last := d.mention(deskAnna, "thanks"); last.Bot {
					t.Errorf("once somebody is on it, a remark gets\n%s", last.Terminal())
				}
			})
		})
	}
}

func TestAQuestionAfterAnAcknowledgementIsAnswered(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.mention(deskAnna, "ack. what should I do?")
		all := d.double.Thread(slackdouble.DefaultChannel, d.card().TS)
		answers := all[len(all)-2].Terminal() + all[len(all)-1].Terminal()
		if !strings.Contains(answers, "Next") || !strings.Contains(answers, "acknowledged") || d.state().AckedBy != "anna" {
			t.Errorf("acknowledged by %q, and the answers are\n%s", d.state().AckedBy, answers)
		}
	})
}

func TestASilenceIsListedUntilItEndsThoughTheGroupRecovers(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.confirm(d.mention(deskAnna, "silence 1h"), "Silence for 1 hour: orders")
		d.ward.mend("orders")
		pass(6 * time.Minute)
		d.wantText(d.slash(deskAnna, "what is muted?"), "No open incident. Muted: 1", "Silenced by anna until")
		d.confirm(d.slash(deskAnna, "list"), "Undo 1: group orders")
		if d.state().Silence != nil {
			t.Error("the silence still holds")
		}
	})
}

func TestHistoryKeepsWhoClosedACard(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.wantText(d.slash(deskAnna, "who is on orders?"), "Open incidents: 1", "nobody is on it")
		d.confirm(d.mention(deskAnna, "resolve"), "Resolve orders")
		d.ward.mend("orders")
		pass(6 * time.Minute)
		d.wantText(d.slash(deskAnna, "history orders"), "closed by anna, over after")
	})
}

func TestButtonsTellLongNamesApart(t *testing.T) {
	sample.SkipLong(t)
	const stem = "prod.payments.settlement-service.v2.eu-central-1.blue.reconciliation-"
	atDesk(t, nil, []string{stem + "worker", stem + "mailer"}, func(t *testing.T, d *desk) {
		want := []string{"1. prod.payments.sett…nciliation-worker", "2. prod.payments.sett…nciliation-mailer"}
		if got := buttonsOf(d.slash(slackdouble.DefaultUser, "silence settlement 2h")); !slices.Equal(got, want) {
			t.Errorf("the buttons are %q", got)
		}
	})
}
