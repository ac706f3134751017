package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestDoneMarksTheStepThatItsCardShowed(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed) // has two steps whatever is known
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		posted := r.Slack.Cards()[0]
		steps := r.Server.Playbooks().Steps(*r.ListOpen()[0].Diagnosis())
		card, named := strings.CutSuffix(bottest.FindButton(posted.Post.Message, richtext.ActionDone).Value, "."+steps[0].ID)
		if !named {
			t.Fatalf("the button %q names no step", card)
		}
		r.Click("k1", richtext.ActionDone, card+".no-longer-applies")
		bottest.Pass(2 * time.Second)
		if got := r.More(card); strings.Contains(got, "did: ") {
			t.Errorf("another step was marked: %s", got)
		}
		r.Click("k2", richtext.ActionDone, card+"."+steps[1].ID)
		bottest.Pass(2 * time.Second)
		if got := r.More(card); !strings.Contains(got, "ana did: “"+steps[1].Title) {
			t.Errorf("%s, want %q", got, steps[1].Title)
		}
	})
}

func TestALookThatEndsInARestartIsJudged(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Press(bottest.DeskAnna, d.Card(), "Done → next")
		d.Ward.Mend("orders")
		bottest.Pass(130 * time.Second)
		if done := d.State().Done; len(done) != 1 || done[0].Step != "find-the-service" || !done[0].Worked {
			t.Errorf("%+v", done)
		}
	})
}
