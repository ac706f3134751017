package servertest_test

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestWhyGetsTheCauseInAThread(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		cause, _, _ := strings.Cut(d.Mention(bottest.DeskAnna, "why?").Text, " Next:")

		for _, asked := range []string{
			"why did the pods get thrown out", "why did it die yesterday?", "why is there no postmortem?", "why is orders so wobbly?",
		} {
			answer := d.Mention(bottest.DeskAnna, asked)
			if !strings.HasPrefix(answer.Text, cause) || len(answer.Buttons()) > 0 {
				t.Errorf("%q is answered with\n%s\nwant %s", asked, answer.Terminal(), cause)
			}
		}
	})
}

func TestSummaryIsTheCardsInAThread(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.OverrideOracle.Groups = append(d.OverrideOracle.Groups, "summarizer", "daily-summary")
		status := d.Mention(bottest.DeskAnna, "status").Text

		for _, asked := range []string{"summary", "summarize", "summarize this thread for my manager", "summarize orders"} {
			if answer := d.Mention(bottest.DeskAnna, asked); answer.Text != status {
				t.Errorf("%q is answered with\n%s\nwant %s", asked, answer.Terminal(), status)
			}
		}

		d.WantText(d.Slash(bottest.DeskAnna, "summarize"), "The cluster: 1 incident", "Newest first")
	})
}
