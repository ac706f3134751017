package servertest_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/bottest"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// loseConsumer gives orders a red card about an eviction that may have been a poll timeout.
func loseConsumer(d *bottest.Desk) {
	dropped := time.Now()

	d.Oracle.Change(func(o *bottest.Oracle) {
		say := o.Say
		o.Say = func(ctx context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, q)
			found.Findings[0].Facts = append(found.Findings[0].Facts,
				diagnose.FactText("who", "orders-1"), diagnose.FactTime("dropped_at", dropped), diagnose.FactYes("poll_timeout_open", true),
			)
			return found, err
		}
	})

	d.Ward.Stop("orders", diagnose.SessionTimeout, 3*time.Minute)
	bottest.Pass(2 * time.Minute)
}

func TestAChoicePicksTheStepAndCanBeTakenBack(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		loseConsumer(d)
		d.WantText(d.Card(), "read orders-1's log", "Pick the first match")

		want := []string{"Poll timeout", "Restart", "Failed requests", "Gap", "Can't tell", "Acknowledge", "Paste log…"}
		if got := bottest.ButtonsOf(d.Card()); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
			t.Fatalf("the buttons are %q", got)
		}

		d.Press(bottest.DeskAnna, d.Card(), "Failed requests")
		d.WantText(d.Card(), "check the network", "said that the consumer went on logging")

		d.Press(bottest.DeskAnna, d.Card(), "Undo answer")
		d.Press(bottest.DeskAnna, d.Card(), "Poll timeout")
		d.WantText(d.Card(), "Did it hang for good?", "said that the consumer logged a poll timeout")

		if got := bottest.ButtonsOf(d.Card()); !slices.Contains(got, "Paste log…") || !slices.Contains(got, "Undo answer") {
			t.Errorf("beside Yes and No, the buttons are %q", got)
		}

		d.Press(bottest.DeskAnna, d.Card(), "Undo answer")
		d.Press(bottest.DeskAnna, d.Card(), "Can't tell")
		d.WantText(d.Card(), "check the uptime")

		d.Press(bottest.DeskAnna, d.Card(), "More")
		d.WantText(d.Private(bottest.DeskAnna), "couldn't tell whether the consumer's log shows why it was lost")
	})
}

func TestOnlyTheFirstKnownChoiceCounts(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		loseConsumer(d)
		d.Press(bottest.DeskAnna, d.Card(), "Acknowledge") // the double lets a card name only those who it saw act

		for _, name := range []string{"unheard-of", "gap", "restart"} {
			d.Server.OnClick(t.Context(), slack.Click{
				ID: name, Action: playbooks.ActionChoice, Value: "inc1.0.ask-about-the-log/" + name,
				ChannelID: slackdouble.DefaultChannel, UserID: bottest.DeskAnna,
			})
			bottest.Pass(2 * time.Second)
		}

		if done := d.State().Done; len(done) != 1 || done[0].Step != "ask-about-the-log/gap" || done[0].Answer != diagnose.Yes {
			t.Errorf("the done steps are %+v", done)
		}
	})
}
