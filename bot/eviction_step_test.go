package bot_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func pressOnCard(t *testing.T, r *bottest.Rig, label string) {
	t.Helper()

	for _, button := range r.Slack.Cards()[0].Post.Message.Buttons {
		if button.Label == label {
			r.Click(label, button.Action, button.Value)
			bottest.Pass(2 * time.Second)

			return
		}
	}

	t.Fatalf("the card has no button %q:\n%s", label, readCard(r))
}

// A consumer hangs, and is then evicted. The others read on, but nothing was done about that one.
func TestAnEvictionKeepsItsStepWhileTheGroupLooksBetter(t *testing.T) {
	const recordings = "../diagnose/rules/testdata/"

	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()

		showRecording(t, r, recordings+"sampled-hang-own-limit-first.json.gz")
		fireOnGroup(r, "ConsumerGroupLag", "refunds")
		bottest.Pass(time.Minute)
		wantCard(t, r, "has stopped committing")

		showRecording(t, r, recordings+"sampled-hang-own-limit.json.gz")
		bottest.Pass(time.Minute)

		for range 4 {
			bottest.Pass(time.Minute)
			wantCard(t, r, "Did it hang for good?")
		}

		pressOnCard(t, r, "A call hung")
		wantCard(t, r, "give the call that hung a timeout")
	})
}
