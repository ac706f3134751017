package chat

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestEachRowCanBeReachedAndIsHandled(t *testing.T) {
	for i, row := range listActions() {
		isButton := row.button != ""
		takesPress := row.press != nil || row.pressAtOnce != nil || row.openForm != nil
		takesForm := row.submit != nil || row.keepForm != nil

		switch {
		case !isButton && row.verb == "" && row.command == "":
			t.Errorf("row %d has no button, verb or order", i)
		case isButton != takesPress:
			t.Errorf("row %d, %s: a button and its handler go together", i, row.button)
		case (row.openForm != nil) != takesForm:
			t.Errorf("row %d, %s: a form and its handler go together", i, row.button)
		case (row.verb != "") != (row.answer != nil):
			t.Errorf("row %d, %s: a verb and its handler go together", i, row.verb)
		case (row.command != "") != (row.takeGivenCommand != nil || row.announce != nil):
			t.Errorf("row %d, %s: a command and its handler go together", i, row.command)
		case row.verb != "" && row.right != routing.Everybody:
			t.Errorf("row %d, %s: no right is checked for a typed question; make it a command", i, row.verb)
		}
	}
}

func TestAButtonNeedsTheRightOfWhatItDoes(t *testing.T) {
	for _, c := range []struct {
		button richtext.Action
		value  string
		want   routing.Right
	}{
		{richtext.ActionCommand, "take.1f.0", routing.ToAcknowledge},
		{richtext.ActionCommand, "confirm.1f.0", routing.ToMute},
		{richtext.ActionCommand, "offer.inc1.resolve", routing.ToMute},
		{richtext.ActionCommand, "page.2", routing.Everybody},
		{richtext.ActionCommand, "never heard of", routing.ToMute},
		{richtext.ActionSilence, "take.1f.0", routing.ToMute},
		{richtext.ActionDone, "inc1.0", routing.ToMarkSteps},
	} {
		if got := findButton(c.button, c.value).right; got != c.want {
			t.Errorf("%s %q needs right %d, want %d", c.button, c.value, got, c.want)
		}
	}
}

func TestAnUnknownButtonPutsNoWordIntoTheMetrics(t *testing.T) {
	for _, button := range []richtext.Action{"", "from outside"} {
		if got := findButton(button, "inc1").metricLabel(); got != "unknown" {
			t.Errorf("%q is counted as %q", button, got)
		}
	}
}

// More stores a person's rights as buttons, and reads them back by the button alone.
func TestARightUnderMoreSurvivesTheInbox(t *testing.T) {
	for _, r := range routing.SlackRights {
		row, found := findAction(func(row action) bool { return row.underMore != "" && row.right == r })
		if got := findButton(row.button, "").right; found && got != r {
			t.Errorf("%q needs right %d, and is read back with %d", row.underMore, r, got)
		}
	}
}

func TestEveryCommandThatMutesNeedsTheRightTo(t *testing.T) {
	for _, row := range listActions() {
		if row.command != "" && row.command.Mutes() != (row.right == routing.ToMute) {
			t.Errorf("%s: it mutes: %t, and needs right %d", row.command, row.command.Mutes(), row.right)
		}
	}
}
