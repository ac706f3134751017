package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func TestDoneMarksTheStepThatItsCardShowed(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed) // has two steps whatever is known
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		root := r.slack.roots()[0]
		steps := r.server.Playbooks().Steps(*r.listOpen()[0].Diagnosis)
		card, named := strings.CutSuffix(root.post.Message.Buttons[0].Value, "."+steps[0].ID)
		if !named {
			t.Fatalf("the button %q names no step", card)
		}
		r.click("k1", playbooks.ActionDone, card+".no-longer-applies")
		pass(2 * time.Second)
		if got := smallPrint(root.post.Message); strings.Contains(got, "did: ") {
			t.Errorf("another step was marked: %s", got)
		}
		r.click("k2", playbooks.ActionDone, card+"."+steps[1].ID)
		pass(2 * time.Second)
		if got := smallPrint(root.post.Message); !strings.Contains(got, "ana did: “"+steps[1].Title) {
			t.Errorf("%s, want %q", got, steps[1].Title)
		}
	})
}

func TestALookThatEndsInARestartIsJudged(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.press(deskAnna, d.card(), "Done → next")
		d.ward.mend("orders")
		pass(130 * time.Second)
		if done := d.state().Done; len(done) != 1 || done[0].Step != "find-the-service" || !done[0].Worked {
			t.Errorf("%+v", done)
		}
	})
}
