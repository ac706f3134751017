package servertest_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// startWithUnclearCard starts a server whose first card gets no clear answer, and whose history fails.
func startWithUnclearCard(t *testing.T, arrives bool, history error) *bottest.Rig {
	r, failed := bottest.NewRig(t), false
	failOnce := func(p slack.Post) error {
		if bottest.KindOfPost(p) != "root" || failed {
			return nil
		}
		failed = true
		return &slack.RetryError{Ambiguous: true, Err: errors.New("status 503")}
	}
	if r.Slack.History = history; arrives {
		r.Slack.After = failOnce
	} else {
		r.Slack.Before = failOnce
	}
	r.Oracle.Set(diagnose.RestartBurst, diagnose.Confirmed)
	r.Start()
	r.Post(bottest.Webhook(bottest.Burst("3")))
	return r
}

func countCalls(s *bottest.TinySlack, kind string) (n int) {
	s.Set(func(s *bottest.TinySlack) {
		n = len(slices.DeleteFunc(slices.Clone(s.Calls), func(call string) bool { return call != kind }))
	})
	return n
}

func TestAFailingSearchHoldsBackNoCard(t *testing.T) {
	for name, history := range map[string]error{
		"an error each time":  &slack.RetryError{After: 5 * time.Second, Ambiguous: true, Err: errors.New("status 500")},
		"a long rate limit":   &slack.RetryError{After: 10 * time.Minute, Err: errors.New("rate limited")},
		"a token that is bad": slack.ErrAuth,
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := startWithUnclearCard(t, false, history)
				defer r.Stop()
				bottest.Pass(30 * time.Second)
				if len(r.Slack.Cards()) != 0 {
					t.Fatal("it was posted again before the search had its time")
				}
				bottest.Pass(45 * time.Second)
				if len(r.Slack.Cards()) != 1 || bottest.ReadMetric(t, r, "kafka_oncall_possible_duplicates_total") != 1 {
					t.Fatalf("want one card, counted as a possible duplicate:\n%s", r.Slack.Thread())
				}
			})
		})
	}
}

func TestTheSearchForCopiesEnds(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := startWithUnclearCard(t, false, &slack.RetryError{After: 10 * time.Minute, Err: errors.New("rate limited")})
		defer r.Stop()
		bottest.Pass(75 * time.Minute)
		searches := countCalls(r.Slack, "copies")
		bottest.Pass(15 * time.Minute)
		if now := countCalls(r.Slack, "copies"); searches == 0 || now != searches {
			t.Errorf("%d searches after 75 minutes, %d after 90", searches, now)
		}
	})
}

func TestACardThatWasPostedBlindlyIsThereOnce(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := startWithUnclearCard(t, true, &slack.RetryError{After: 5 * time.Second, Ambiguous: true, Err: errors.New("status 500")})
		defer r.Stop()
		bottest.Pass(5 * time.Minute)
		if n := len(r.Slack.Cards()); n != 2 {
			t.Fatalf("%d cards while the history fails, want 2", n)
		}
		r.Slack.Set(func(s *bottest.TinySlack) { s.History = nil })
		bottest.Pass(2 * time.Minute)
		if len(r.Slack.Cards()) != 1 {
			t.Errorf("want one card:\n%s", r.Slack.Thread())
		}
	})
}

// The first attempt has arrived, and then all of Slack fails for minutes.
func TestAnOutageOfSlackLeavesOneCard(t *testing.T) {
	for name, outage := range map[string]error{
		"errors":      &slack.RetryError{After: 5 * time.Second, Ambiguous: true, Err: errors.New("status 503")},
		"unreachable": &slack.RetryError{After: 5 * time.Second, Err: fmt.Errorf("posting: %w", slack.ErrUnreachable)},
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := startWithUnclearCard(t, true, outage)
				defer r.Stop()
				bottest.Pass(30 * time.Second)
				r.Slack.Set(func(s *bottest.TinySlack) { s.Before = func(slack.Post) error { return outage } })
				bottest.Pass(5 * time.Minute)
				r.Slack.Set(func(s *bottest.TinySlack) { s.Before, s.History = nil, nil })
				bottest.Pass(20 * time.Second)
				if len(r.Slack.Cards()) != 1 || countCalls(r.Slack, "reply") == 0 {
					t.Errorf("want the first card, with its reply:\n%s", r.Slack.Thread())
				}
			})
		})
	}
}
