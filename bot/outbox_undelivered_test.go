package bot

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// wantUndelivered checks the metric, and that /-/ready has all the words.
func (r *rig) wantUndelivered(n int, words ...string) {
	r.t.Helper()
	if _, text := get(r, "/metrics"); !strings.Contains(text, fmt.Sprintf("\nkafka_oncall_threads_undelivered %d\n", n)) {
		r.t.Errorf("threads_undelivered is not %d", n)
	}
	code, text := get(r, "/-/ready")
	if code != http.StatusOK || strings.Contains(text, "have not reached") != (n > 0) {
		r.t.Errorf("/-/ready is %d %q with %d undelivered", code, text, n)
	}
	for _, w := range words {
		if !strings.Contains(text, w) {
			r.t.Errorf("/-/ready lacks %q: %q", w, text)
		}
	}
}

func (r *real) onlyRoot() *slackdouble.Message {
	r.t.Helper()
	var roots []*slackdouble.Message
	for _, m := range r.double.Messages(slackdouble.DefaultChannel) {
		if m.ThreadTS == "" {
			roots = append(roots, m)
		}
	}
	if len(roots) != 1 {
		r.t.Fatalf("%d roots, want 1:\n%s", len(roots), r.log)
	}
	return roots[0]
}

func TestRootArrivesWhenSlackIsBack(t *testing.T) {
	sample.SkipLong(t)
	for said, fault := range map[string]slackdouble.Fault{
		"HTTP 403": {Status: 403}, "HTTP 302": {Status: 302}, "HTTP 200": {Status: 200}, "a_new_word": {Word: "a_new_word"},
	} {
		t.Run(said, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newReal(t)
				fault.Method, fault.Times = "chat.postMessage", 4
				r.double.Inject(fault)
				r.up()
				defer r.close()
				a := burst("3")
				r.post(webhook(a))
				pass(20 * time.Second)
				r.wantUndelivered(1, slackdouble.DefaultChannel, said)
				pass(2 * time.Minute)
				r.wantUndelivered(0)
				if root := blocksText(r.onlyRoot()); !strings.Contains(root, `"header"`) || !strings.Contains(root, "s late") {
					t.Errorf("the root is not whole, or doesn't say that it is late: %s", root)
				}
				r.down()
				r.up()
				r.post(webhook(a.over()))
				pass(10 * time.Second)
				if root := blocksText(r.onlyRoot()); !strings.Contains(root, "Over") || !strings.Contains(root, "s late") {
					t.Errorf("after a restart and an edit: %s", root)
				}
			})
		})
	}
}

func TestReplacedAnswerDoublesNoRoot(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newReal(t)
		r.double.Inject(slackdouble.Fault{Method: "chat.postMessage", Status: 403, Accept: true})
		r.up()
		defer r.close()
		r.post(webhook(burst("3")))
		pass(30 * time.Second)
		r.onlyRoot()
		r.wantUndelivered(0)
	})
}

func TestFilteredCardArrivesAsOneLine(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.slack.before = func(p slack.Post) error {
			if len(p.Message.Title) > 0 {
				return &slack.RetryError{Ambiguous: true, Err: slack.ErrIntercepted}
			}
			return nil
		}
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(time.Minute)
		if roots := r.slack.roots(); len(roots) != 1 || !strings.Contains(roots[0].post.Message.Summary.String(), "broker 3") {
			t.Errorf("the channel shows %q", r.slack.thread())
		}
	})
}

// Earlier releases dropped the root's row and left the thread's other rows waiting.
func TestDroppedRootIsRestoredAtTheStart(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.slack.before = func(slack.Post) error { return &slack.RetryError{After: time.Hour, Err: errCut} }
		r.start()
		r.post(webhook(burst("3")))
		pass(40 * time.Second)
		if got := metric(t, r, "kafka_oncall_outbox_oldest_seconds"); got < 39 {
			t.Errorf("the oldest message has waited %v s, want 40", got)
		}
		if err := EnvOf(r.server).Store.Update(t.Context(), "testing", func(tx *store.Tx) error { return tx.DropKind(t.Context(), "inc1", store.KindRoot) }); err != nil {
			t.Fatal(err)
		}
		r.stop()
		r.slack.before = nil
		r.start()
		defer r.stop()
		pass(time.Second)
		if n := len(r.slack.roots()); n != 1 {
			t.Fatalf("%d roots after the start", n)
		}
		if err := EnvOf(r.server).Inbox.Append(t.Context(), inbox.Repost, outbox.RepostEvent{Incident: "inc1"}); err != nil {
			t.Fatal(err)
		}
		pass(time.Second)
		if roots := r.slack.roots(); len(roots) != 1 || !strings.Contains(text1(roots[0]), "40s late") {
			t.Errorf("after a second repost: %s", r.slack.thread())
		}
	})
}

func TestThreadWithoutChannelArrivesAfterAnyFix(t *testing.T) {
	sample.SkipLong(t)
	for _, fixed := range []string{"#kafka", "#fallback", "#corrected"} {
		t.Run(fixed, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				open := ""
				r.slack.before = func(p slack.Post) error {
					if id(p.Channel) != open {
						return slack.ErrChannel
					}
					return nil
				}
				r.start()
				r.post(webhook(burst("3")))
				pass(90 * time.Second)
				r.wantUndelivered(1, "#kafka", "/invite")
				r.stop()
				if open = id(fixed); fixed == "#corrected" {
					r.cfg.Channel = fixed
				}
				r.start()
				defer r.stop()
				pass(outbox.ChannelPause)
				r.wantUndelivered(0)
				roots := r.slack.roots()
				if len(roots) != 1 || roots[0].channel != open || strings.Contains(text1(roots[0]), "belongs in") != (fixed == "#fallback") {
					t.Errorf("roots: %+v", roots)
				}
			})
		})
	}
}
