package bot_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// story is one incident with a card, edits, replies and details: fire, acknowledge,
// upgrade, resolve.
func story(t *testing.T, r *bottest.Rig) {
	t.Helper()
	a := bottest.Burst("3")
	r.Oracle.Set(diagnose.RestartBurst, diagnose.Provisional)
	r.Deliver(bottest.Webhook(a))
	bottest.Pass(15 * time.Second)
	r.Oracle.Set(diagnose.CacheThrash, diagnose.Confirmed)
	acknowledge(r)
	bottest.Pass(35 * time.Second)
	r.Deliver(bottest.Webhook(a.Over()))
	bottest.Pass(15 * time.Second)
}

const storyThread = `
	🟢 Fetch session cache thrashing — Over
	  Why I think so
	  ! Update: Fetch session cache thrashing — Can wait
	  Over
`

// cutter kills the server at the n-th call of the poster, before or after the
// call took effect at Slack, and starts a new one over the same file.
type cutter struct {
	r      *bottest.Rig
	n      int
	after  bool
	calls  int
	reborn chan struct{}
}

func (c *cutter) hook(after bool) func(slack.Post) error {
	return func(slack.Post) error {
		if after != c.after {
			return nil
		}
		if c.calls++; c.calls != c.n {
			return nil
		}
		// From here on the process does nothing more.
		bot.EnvOf(c.r.Server).Loops.Cancel()
		go func() {
			defer close(c.reborn)
			kill(c.r)
			c.r.Start()
		}()
		return errCut
	}
}

// Killed between intent and call, or between Slack's acceptance
// and our commit, at every message of the story: nothing is lost and nothing is
// doubled.
func TestKilledAtEveryMessage(t *testing.T) {
	sample.SkipLong(t)
	for _, after := range []bool{false, true} {
		most := cutAt(t, 0, after)
		if most < 6 {
			t.Fatalf("the story has %d messages only", most)
		}
		for n := 1; n <= most; n++ {
			t.Run(fmt.Sprintf("message %d after=%v", n, after), func(t *testing.T) {
				t.Parallel()
				cutAt(t, n, after)
			})
		}
	}
}

// cutAt plays the story with a cut at the n-th message and returns the number
// of messages.
func cutAt(t *testing.T, n int, after bool) (calls int) {
	t.Helper()
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Incident.CheckTimes = []time.Duration{20 * time.Second}
		c := &cutter{r: r, n: n, after: after, reborn: make(chan struct{})}
		r.Slack.Before, r.Slack.After = c.hook(false), c.hook(true)
		r.Start()
		defer func() { r.Stop() }()
		story(t, r)
		if n > 0 {
			<-c.reborn
		}
		bottest.Pass(30 * time.Second)
		r.WantThread(storyThread)
		calls = c.calls
	})
	return calls
}

// The same without a kill: Slack accepted it, and the answer was a 5xx.
func TestLostAnswersAreSearchedFor(t *testing.T) {
	sample.SkipLong(t)
	for n := 1; n <= 6; n++ {
		t.Run(fmt.Sprint("message ", n), func(t *testing.T) {
			t.Parallel()
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Config.Incident.CheckTimes = []time.Duration{20 * time.Second}
				calls := 0
				r.Slack.After = func(slack.Post) error {
					if calls++; calls == n {
						return &slack.RetryError{After: time.Second, Ambiguous: true, Err: errCut}
					}
					return nil
				}
				r.Start()
				defer r.Stop()
				story(t, r)
				r.WantThread(storyThread)
			})
		})
	}
}

// Without the history scope: wait 10 s, send again, count it.
func TestBlindResendIsCounted(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Slack.History = slack.ErrNoHistory
		failed := false
		r.Slack.Before = func(slack.Post) error {
			if !failed {
				failed = true
				return &slack.RetryError{After: time.Second, Ambiguous: true, Err: errCut}
			}
			return nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(9 * time.Second)
		r.WantThread("")
		bottest.Pass(3 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		if got := bottest.ReadMetric(t, r, "kafka_oncall_possible_duplicates_total"); got != 1 {
			t.Errorf("possible duplicates %v, want 1", got)
		}
	})
}

// A 429 is waited for, the order stays, others go on.
func TestRateLimitHoldsOneChannelOnly(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Routes = []routing.Route{{Match: map[string]string{"broker_id": "9"}, Channel: "#slow"}}
		limited := 0
		r.Slack.Before = func(p slack.Post) error {
			if p.Channel == "#slow" && limited < 1 {
				limited++
				return &slack.RetryError{After: 40 * time.Second, Err: errCut}
			}
			return nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "Slow", Labels: map[string]string{"broker_id": "9"}, Starts: time.Now()}))
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		bottest.Pass(42 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Nothing to do
			  Why I think so
			🟢 A broker's restart — Nothing to do
			  Why I think so
		`)
		if got := bottest.TextOf(r.Slack.Cards()[1]); !strings.Contains(got, "40s late") {
			t.Errorf("the delay is not in the message: %s", got)
		}
	})
}

// A deleted card is noticed by the edit or by a reply that
// went astray, and posted again once, with a link; nothing is left in the
// channel.
func TestDeletedCardIsPostedAgainOnce(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(2 * time.Second)
		acknowledge(r)
		old := r.Slack.Cards()[0]
		r.Slack.Set(func(s *bottest.TinySlack) {
			for _, m := range s.Messages {
				m.Deleted = true
			}
		})
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(10 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Over
			  Over
			  Why I think so
		`)
		link := "https://acme.slack.com/archives/C-kafka/p" + strings.ReplaceAll(old.TS, ".", "")
		if got := bottest.TextOf(r.Slack.Cards()[0]); !strings.Contains(got, link) {
			t.Errorf("no link to %s: %s", link, got)
		}
		bottest.Pass(2 * time.Minute)
		if got := bottest.ReadMetric(t, r, "kafka_oncall_roots_recreated_total"); got != 1 {
			t.Errorf("recreated %v times", got)
		}
	})
}

// Replies belong to the card, not to the reply before them.
func TestADeletedReplyBreaksNothing(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(2 * time.Second)
		acknowledge(r)
		r.Slack.Set(func(s *bottest.TinySlack) { s.Messages[len(s.Messages)-1].Deleted = true })
		r.Post(bottest.Webhook(a.Over()))
		bottest.Pass(10 * time.Second)
		r.WantThread(`
			🟢 A broker's restart — Over
			  Over
		`)
	})
}

// A channel that cannot be posted to, at first or later.
func TestFallbackChannel(t *testing.T) {
	for _, from := range []string{"root", "reply"} {
		t.Run(from, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				archived := from == "root"
				r.Slack.Before = func(p slack.Post) error {
					if archived && bottest.ChannelID(p.Channel) == "C-kafka" {
						return slack.ErrChannel
					}
					return nil
				}
				r.Start()
				defer r.Stop()
				a := bottest.Burst("3")
				r.Post(bottest.Webhook(a))
				bottest.Pass(2 * time.Second)
				acknowledge(r)
				r.Slack.Set(func(*bottest.TinySlack) { archived = true })
				r.Post(bottest.Webhook(a.Over()))
				bottest.Pass(10 * time.Second)
				card := r.Slack.Cards()[len(r.Slack.Cards())-1]
				if card.Channel != "C-fallback" || !strings.Contains(bottest.TextOf(card), "This belongs in #kafka") || !strings.Contains(bottest.TextOf(card), "Over") {
					t.Errorf("%s: %s", card.Channel, bottest.TextOf(card))
				}
				if got := r.Slack.Thread(); strings.Count(got, "  Over\n") != 1 || strings.Count(got, "  Why I think so\n") > 2 {
					t.Error(got)
				}
				if got := bottest.ReadMetric(t, r, "kafka_oncall_fallback_total"); got != 1 {
					t.Errorf("fallbacks %v", got)
				}
			})
		})
	}
}

// A refused token: messages wait, readiness says so, and they go out once it is
// fixed.
func TestRefusedTokenWaits(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		bad := true
		r.Slack.Before = func(slack.Post) error {
			if bad {
				return slack.ErrAuth
			}
			return nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		if code, text := r.Get("/-/ready"); code != 503 || !strings.Contains(text, "slack token") {
			t.Errorf("%d %s", code, text)
		}
		r.Slack.Set(func(*bottest.TinySlack) { bad = false })
		bottest.Pass(35 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		if code, text := r.Get("/-/ready"); code != 200 {
			t.Errorf("%d %s", code, text)
		}
	})
}

// A payload that Slack refuses goes out as its one line.
func TestRefusedPayloadGoesOutShort(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Slack.Before = func(p slack.Post) error {
			if len(p.Message.Title) > 0 {
				return slack.ErrRefused
			}
			return nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		if got := r.Slack.Thread(); !strings.HasPrefix(got, "A broker's restart. Nothing to do. cluster kafka-prod, broker 3") {
			t.Error(got)
		}
	})
}
