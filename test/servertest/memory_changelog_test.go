package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestWhatChangedAboutANameThatIsGone(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		c := bottest.NewChronicler(r.Oracle)
		r.StartWith(c)
		defer r.Stop()
		c.ReadTopics(map[string]int{"orders": 3, "clickstream": 1})
		bottest.Pass(time.Minute)
		c.ReadTopics(map[string]int{"orders": 3})
		for _, x := range []struct{ text, want string }{
			{"what changed in clickstream", "Topic clickstream: 1 change"},
			{"what changed", "clickstream was deleted"},
			{"what changed in checkout", "“checkout”"},
			{"what changed between 2 and 4 days ago", "I have no readings to compare"},
		} {
			if got := bottest.AllWords(r.AnswerTo(x.text)); !strings.Contains(got, x.want) {
				t.Errorf("%q is answered with %q, want %q", x.text, got, x.want)
			}
		}
	})
}
