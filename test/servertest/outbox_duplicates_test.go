package servertest_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// Slack may take a post long after the caller gave up. What can't be found after 15 s is
// sent again, and the copy that turns up later is taken away.
func TestASecondCopyIsTakenAway(t *testing.T) {
	for _, c := range []struct {
		name  string
		slow  time.Duration
		cards int // posted in all
	}{{"three seconds", 3 * time.Second, 1}, {"twenty seconds", 20 * time.Second, 2}} {
		t.Run(c.name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				lost := false
				r.Slack.Before = func(p slack.Post) error {
					if bottest.KindOfPost(p) != "root" || lost {
						return nil
					}
					lost = true
					go func() {
						time.Sleep(c.slow)
						r.Slack.Set(func(s *bottest.TinySlack) { _, _ = s.Apply(p) })
					}()
					return &slack.RetryError{Ambiguous: true, Err: slack.ErrRefused}
				}
				r.Oracle.Set(diagnose.RestartBurst, diagnose.Confirmed)
				r.Start()
				defer r.Stop()
				r.Post(bottest.Webhook(bottest.Burst("3")))
				bottest.Pass(30 * time.Second)
				r.Slack.Set(func(s *bottest.TinySlack) {
					n := 0
					for _, m := range s.Messages {
						if m.Thread == "" {
							n++
						}
					}
					if n != c.cards {
						t.Errorf("%d cards were posted, want %d", n, c.cards)
					}
				})
				bottest.Pass(2 * time.Minute)
				cards := r.Slack.Cards()
				if len(cards) != 1 {
					t.Fatalf("%d cards are left:\n%s", len(cards), r.Slack.Thread())
				}
				r.Slack.Set(func(s *bottest.TinySlack) {
					for _, m := range s.Messages {
						if m.Thread != "" && m.Thread != cards[0].TS {
							t.Error("the card that has the replies was taken away")
						}
					}
				})
			})
		})
	}
}
