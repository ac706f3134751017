package servertest_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// loseConsumer gives orders a red card about an eviction that may have been a poll timeout.
func loseConsumer(d *bottest.Desk, alternatives ...diagnose.Alternative) {
	dropped := time.Now()

	d.Oracle.Change(func(o *bottest.Oracle) {
		say := o.Say
		o.Say = func(ctx context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, q)
			found.Findings[0].Facts = append(found.Findings[0].Facts,
				diagnose.FactText("who", "orders-1"), diagnose.FactTime("dropped_at", dropped), diagnose.FactYes("poll_timeout_open", true),
			)
			found.Findings[0].Alternatives = append(found.Findings[0].Alternatives, alternatives...)
			return found, err
		}
	})

	d.Ward.Stop("orders", diagnose.SessionTimeout, 3*time.Minute)
	bottest.Pass(2 * time.Minute)
}

func TestAChoicePicksTheStepAndCanBeTakenBack(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		loseConsumer(d)
		d.WantText(d.Card(), "read the log of orders-1", "only for errors from before the eviction", "Pick the first answer that fits")

		want := []string{"Poll timeout", "It restarted", "Failed requests", "Gap in the log", "Can't tell", "Acknowledge", "Paste log…"}
		if got := bottest.ButtonsOf(d.Card()); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
			t.Fatalf("the buttons are %q", got)
		}

		d.Press(bottest.DeskAnna, d.Card(), "Failed requests")
		d.WantText(d.Card(), "pressed “Failed requests”", "check the network")

		d.Press(bottest.DeskAnna, d.Card(), "Undo answer")
		d.Press(bottest.DeskAnna, d.Card(), "Poll timeout")
		d.WantText(d.Card(), "pressed “Poll timeout”", "Did it hang for good?")

		if got := bottest.ButtonsOf(d.Card()); !slices.Contains(got, "Paste log…") || !slices.Contains(got, "Undo answer") {
			t.Errorf("beside the answers, the buttons are %q", got)
		}

		d.Press(bottest.DeskAnna, d.Card(), "Undo answer")
		d.Press(bottest.DeskAnna, d.Card(), "Can't tell")
		d.WantText(d.Card(), "check the uptime")

		d.Press(bottest.DeskAnna, d.Card(), "More")
		d.WantText(d.Private(bottest.DeskAnna), "couldn't tell whether the consumer's log shows why it was lost")
	})
}

func TestCantTellOpensTheSecondRowAfterFiveChoices(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		loseConsumer(d, diagnose.Alternative{Class: diagnose.JoinSyncRace})

		rows := map[string][]string{}
		for _, button := range d.Card().Buttons() {
			rows[button.BlockID] = append(rows[button.BlockID], button.Label)
		}

		buttons := d.Card().Buttons()
		first, second := rows[buttons[0].BlockID], rows[buttons[len(buttons)-1].BlockID]
		choices := []string{"Poll timeout", "SyncGroup rejected", "It restarted", "Failed requests", "Gap in the log"}

		if !slices.Equal(first, choices) || len(second) > 5 || second[0] != "Can't tell" {
			t.Fatalf("the rows are %q and %q", first, second)
		}

		d.Press(bottest.DeskAnna, d.Card(), "SyncGroup rejected")
		d.WantText(d.Card(), "pressed “SyncGroup rejected”", "logged after its JoinGroup")
	})
}

func TestOnlyTheFirstKnownChoiceCounts(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		loseConsumer(d)
		d.Press(bottest.DeskAnna, d.Card(), "Acknowledge") // the double lets a card name only those who it saw act

		for _, name := range []string{"unheard-of", "gap", "restart"} {
			d.Server.OnClick(t.Context(), slack.Click{
				ID: name, Action: richtext.ActionChoice, Value: "inc1.0.ask-about-the-log/" + name,
				ChannelID: slackdouble.DefaultChannel, UserID: bottest.DeskAnna,
			})
			bottest.Pass(2 * time.Second)
		}

		if done := d.State().Done; len(done) != 1 || done[0].Step != "ask-about-the-log/gap" || done[0].Answer != diagnose.Yes {
			t.Errorf("the done steps are %+v", done)
		}
	})
}
