package bot

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Slack may take a post long after the caller gave up. What can't be found after 15 s is
// sent again, and the copy that turns up later is taken away.
func TestASecondCopyIsTakenAway(t *testing.T) {
	for _, c := range []struct {
		name  string
		slow  time.Duration
		roots int // posted in all
	}{{"three seconds", 3 * time.Second, 1}, {"twenty seconds", 20 * time.Second, 2}} {
		t.Run(c.name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				lost := false
				r.slack.before = func(p slack.Post) error {
					if kindOfPost(p) != "root" || lost {
						return nil
					}
					lost = true
					go func() {
						time.Sleep(c.slow)
						r.slack.set(func(s *tinySlack) { _, _ = s.apply(p) })
					}()
					return &slack.RetryError{Ambiguous: true, Err: slack.ErrRefused}
				}
				r.oracle.set(diagnose.RestartBurst, diagnose.Confirmed)
				r.start()
				defer r.stop()
				r.post(webhook(burst("3")))
				pass(30 * time.Second)
				r.slack.set(func(s *tinySlack) {
					n := 0
					for _, m := range s.messages {
						if m.thread == "" {
							n++
						}
					}
					if n != c.roots {
						t.Errorf("%d roots were posted, want %d", n, c.roots)
					}
				})
				pass(2 * time.Minute)
				roots := r.slack.roots()
				if len(roots) != 1 {
					t.Fatalf("%d roots are left:\n%s", len(roots), r.slack.thread())
				}
				r.slack.set(func(s *tinySlack) {
					for _, m := range s.messages {
						if m.thread != "" && m.thread != roots[0].ts {
							t.Error("the root that has the replies was taken away")
						}
					}
				})
			})
		})
	}
}
