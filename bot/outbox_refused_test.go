package bot

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// startWithUnclearRoot starts a server whose first root gets no clear answer, and whose history fails.
func startWithUnclearRoot(t *testing.T, arrives bool, history error) *rig {
	r, failed := newRig(t), false
	failOnce := func(p slack.Post) error {
		if kindOfPost(p) != "root" || failed {
			return nil
		}
		failed = true
		return &slack.RetryError{Ambiguous: true, Err: errors.New("status 503")}
	}
	if r.slack.history = history; arrives {
		r.slack.after = failOnce
	} else {
		r.slack.before = failOnce
	}
	r.oracle.set(diagnose.RestartBurst, diagnose.Confirmed)
	r.start()
	r.post(webhook(burst("3")))
	return r
}

func countCalls(s *tinySlack, kind string) (n int) {
	s.set(func(s *tinySlack) {
		n = len(slices.DeleteFunc(slices.Clone(s.calls), func(call string) bool { return call != kind }))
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
			in(t, func(t *testing.T) {
				r := startWithUnclearRoot(t, false, history)
				defer r.stop()
				pass(30 * time.Second)
				if len(r.slack.roots()) != 0 {
					t.Fatal("it was posted again before the search had its time")
				}
				pass(45 * time.Second)
				if len(r.slack.roots()) != 1 || metric(t, r, "kafka_oncall_possible_duplicates_total") != 1 {
					t.Fatalf("want one card, counted as a possible duplicate:\n%s", r.slack.thread())
				}
			})
		})
	}
}

func TestTheSearchForCopiesEnds(t *testing.T) {
	in(t, func(t *testing.T) {
		r := startWithUnclearRoot(t, false, &slack.RetryError{After: 10 * time.Minute, Err: errors.New("rate limited")})
		defer r.stop()
		pass(75 * time.Minute)
		searches := countCalls(r.slack, "copies")
		pass(15 * time.Minute)
		if now := countCalls(r.slack, "copies"); searches == 0 || now != searches {
			t.Errorf("%d searches after 75 minutes, %d after 90", searches, now)
		}
	})
}

func TestACardThatWasPostedBlindlyIsThereOnce(t *testing.T) {
	in(t, func(t *testing.T) {
		r := startWithUnclearRoot(t, true, &slack.RetryError{After: 5 * time.Second, Ambiguous: true, Err: errors.New("status 500")})
		defer r.stop()
		pass(5 * time.Minute)
		if n := len(r.slack.roots()); n != 2 {
			t.Fatalf("%d cards while the history fails, want 2", n)
		}
		r.slack.set(func(s *tinySlack) { s.history = nil })
		pass(2 * time.Minute)
		if len(r.slack.roots()) != 1 {
			t.Errorf("want one card:\n%s", r.slack.thread())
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
			in(t, func(t *testing.T) {
				r := startWithUnclearRoot(t, true, outage)
				defer r.stop()
				pass(30 * time.Second)
				r.slack.set(func(s *tinySlack) { s.before = func(slack.Post) error { return outage } })
				pass(5 * time.Minute)
				r.slack.set(func(s *tinySlack) { s.before, s.history = nil, nil })
				pass(20 * time.Second)
				if len(r.slack.roots()) != 1 || countCalls(r.slack, "reply") == 0 {
					t.Errorf("want the first card, with its reply:\n%s", r.slack.thread())
				}
			})
		})
	}
}
