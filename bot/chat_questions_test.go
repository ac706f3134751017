package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// ask mentions the bot in a thread and returns what it answers there.
func (r *rig) ask(id, thread, text string) string {
	r.t.Helper()
	r.slack.mu.Lock()
	before := len(r.slack.messages)
	r.slack.mu.Unlock()
	r.server.OnCommand(r.t.Context(), slack.Command{ID: id, ChannelID: "C-kafka", ThreadTS: thread, UserID: "U1", Text: text})
	pass(2 * time.Second)
	r.slack.mu.Lock()
	defer r.slack.mu.Unlock()
	if n := len(r.slack.messages) - before; n != 1 {
		r.t.Fatalf("%q was answered with %d messages", text, n)
	}
	m := r.slack.messages[before]
	if m.thread != thread {
		r.t.Fatalf("%q was answered in %q", text, m.thread)
	}
	return inWords(m.post.Message)
}

func inWords(m playbooks.Message) string {
	lines := []string{m.Title.String(), m.Summary.String(), m.Next.String(), m.Command}
	for _, d := range m.Details {
		lines = append(lines, d.Title, d.Text.String())
		for _, l := range d.Lines {
			lines = append(lines, l.String())
		}
	}
	return strings.Join(lines, "\n")
}

// Nobody looks at the cluster for a question about what is known.
func TestQuestionsInAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.cfg.Incident.Reopen, r.cfg.Incident.Confirm = 2*time.Minute, 0
		r.start()
		defer r.stop()
		a := burst("3")
		r.post(webhook(a))
		pass(2 * time.Second)
		root := r.slack.roots()[0]
		looks := len(r.oracle.requests())
		step := root.post.Message.Next.String()
		for _, c := range []struct{ text, want string }{
			{"why?", "an observation"},
			{"What changed?", "I don't know what changed"},
			{"What happened?", "KafkaFetchSessionErrors (warning) for broker 3 began to fire."},
			{"who else?", "I know of nobody else."},
			{"what now?", step},
			{"status", "— "},
			{"help", "Ask me about this incident: can I sleep?"},
			{"<!channel> sing a song", "I noted that"},
			{"playbook cache-thrash", "Fetch session cache thrashing"},
		} {
			if got := r.ask(c.text, root.ts, c.text); c.want == "" || !strings.Contains(got, c.want) || strings.Contains(got, "<!channel>") {
				t.Errorf("%q is answered with %q, want %q", c.text, got, c.want)
			}
		}
		if n := len(r.oracle.requests()); n != looks {
			t.Errorf("%d looks for questions", n-looks)
		}
		// The morning after, in a thread that is closed.
		r.post(webhook(a.over()))
		pass(3 * time.Minute)
		if len(r.listOpen()) > 0 {
			t.Fatal("it isn't closed")
		}
		if got := r.ask("later", root.ts, "what happened?"); !strings.Contains(got, "Over.") {
			t.Errorf("later: %q", got)
		}
	})
}
