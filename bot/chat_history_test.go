package bot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// Closed incidents are found too, and those about something else are not.
func TestHistoryOfAGroup(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Incident.Reopen = time.Hour
		r.oracle.set(diagnose.SessionTimeout, diagnose.Likely)
		r.start()
		defer r.stop()
		for _, group := range []string{"orders", "pay", "orders"} {
			a := one{name: "KafkaGroupMemberLost", labels: map[string]string{"group": group}, starts: time.Now()}
			r.post(webhook(a))
			pass(20 * time.Minute)
			r.post(webhook(a.over()))
			pass(2 * time.Hour)
		}
		if got := r.slack.thread(); strings.Count(got, "  The same happened at 2000-01-01T00:00:00Z.\n") != 1 {
			t.Errorf("the second incident of the group says nothing of the first, or others do:\n%s", got)
		}
		link := "https://acme.slack.com/archives/" + r.slack.messages[0].channel + "/p" + strings.ReplaceAll(r.slack.messages[0].ts, ".", "")
		for _, m := range r.slack.messages {
			if got := text1(m); strings.Contains(got, "The same happened") && !strings.Contains(got, link) {
				t.Errorf("no link to the first thread: %s", got)
			}
		}
		for i, text := range []string{"history group orders", "history group nobody", "history"} {
			r.command(fmt.Sprint("c", i+1), text)
			pass(time.Second)
		}
		r.wantAnswers(`
			url-c1: Group orders: 2 incidents
			url-c2: I know of no incident about group nobody. I keep them for 30 days.
			url-c3: The cluster: 3 incidents
		`)
		var lines []string
		for _, l := range r.slack.answers[0].message.Details[0].Lines {
			lines = append(lines, l.String())
		}
		want := `2000-01-01 04:40 UTC Session timeout · over after 20 minutes · thread
2000-01-01 00:00 UTC Session timeout · over after 20 minutes · thread`
		if got := strings.Join(lines, "\n"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

func TestHistoryNamesTheCauseThatTheCardHas(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.SessionTimeout, diagnose.Likely)
		r.start()
		defer r.stop()
		r.post(webhook(one{name: "KafkaGroupMemberLost", labels: map[string]string{"group": "orders"}, starts: time.Now()}))
		pass(time.Minute)
		r.oracle.set(diagnose.PollInterval, diagnose.Confirmed)
		pass(20 * time.Minute)
		r.command("c1", "history group orders")
		pass(time.Second)
		cause, _ := diagnose.Lookup(diagnose.PollInterval)
		card, listed := text1(r.slack.roots()[0]), r.slack.answers[0].message.Details[0].Lines
		if !strings.Contains(card, "playbook: poll interval") || len(listed) != 1 || !strings.Contains(listed[0].String(), cause.Headline) {
			t.Errorf("history has %v for the card\n%s", listed, card)
		}
	})
}
