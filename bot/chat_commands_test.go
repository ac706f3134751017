package bot

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func get(r *rig, path string) (int, string) {
	w := httptest.NewRecorder()
	r.server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

// metric sums the samples of a metric.
func metric(t *testing.T, r *rig, name string) float64 {
	t.Helper()
	families, err := r.reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

func (r *rig) command(id, text string) {
	r.server.OnCommand(r.t.Context(), slack.Command{ID: id, ChannelID: "C1", UserID: "U1", UserName: "ana", Text: text, ResponseURL: "url-" + id})
}

func (r *rig) click(id string, a playbooks.Action, value string) {
	r.server.OnClick(r.t.Context(), slack.Click{ID: id, Action: a, Value: value, ChannelID: "C1", UserID: "U1", UserName: "ana", ResponseURL: "url-" + id})
}

// answers prints the answers: who got what.
func (r *rig) answers() string {
	r.slack.mu.Lock()
	defer r.slack.mu.Unlock()
	var b strings.Builder
	for _, a := range r.slack.answers {
		if a.options.InChannel {
			b.WriteString("in channel ")
		}
		b.WriteString(a.url + ": " + title(a.message) + "\n")
	}
	return b.String()
}

func (r *rig) wantAnswers(want string) {
	r.t.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.answers(); got != want {
		r.t.Fatalf("answers are\n%s\nwant\n%s\nlog:\n%s", got, want, r.log.String())
	}
}

func TestCommandIsAnsweredInPrivateAndShared(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.command("c1", "group orders since 30m")
		pass(time.Second)
		r.wantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\n")
		q := r.oracle.requests()[0]
		if q.Target.Group != "orders" || q.Window != 30*time.Minute {
			t.Errorf("%+v", q)
		}
		buttons := r.slack.answers[0].message.Buttons
		if len(buttons) != 2 || buttons[0].Action != playbooks.ActionShare || buttons[1].Action != playbooks.ActionMore {
			t.Fatalf("%+v", buttons)
		}
		// A button works after a restart.
		r.stop()
		r.start()
		r.click("k1", playbooks.ActionShare, buttons[0].Value)
		r.click("k1", playbooks.ActionShare, buttons[0].Value)
		r.click("k2", playbooks.ActionShare, buttons[0].Value)
		pass(time.Second)
		r.wantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\nin channel url-k1: 🟢 A broker's restart — Nothing to do\n")
		if b := r.slack.answers[1].message; len(b.Buttons) != 1 || !strings.Contains(smallPrint(b), "shared by ana") {
			t.Errorf("%+v", b)
		}
		if r.slack.thread() != "" {
			t.Errorf("a question alone posted into a channel:\n%s", r.slack.thread())
		}
	})
}

// Delivered three times, and typed again, it runs once.
func TestRepeatedCommandRunsOnce(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.after(5*time.Second, diagnose.Quiet, diagnose.Confirmed)
		r.start()
		defer r.stop()
		for range 3 {
			r.command("c1", "broker 3")
		}
		pass(time.Second)
		r.command("c2", "broker  3")
		pass(6 * time.Second)
		r.command("c3", "broker 3")
		pass(time.Second)
		r.wantAnswers(`
			url-c1: I'm looking into broker 3.
			url-c2: I am already checking that; the answer comes in a moment.
			url-c1: 🟢 No problem found — Nothing to do
			url-c3: 🟢 No problem found — Nothing to do
		`)
		if n := len(r.oracle.requests()); n != 1 {
			t.Errorf("%d diagnoses", n)
		}
		pass(20 * time.Second)
		r.command("c4", "broker 3")
		pass(6 * time.Second)
		if n := len(r.oracle.requests()); n != 2 {
			t.Errorf("%d diagnoses after the time to join was over", n)
		}
	})
}

// A question about a subject with an open incident joins it.
func TestCommandJoinsOpenIncident(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		r.command("c1", "broker 3 cluster kafka-prod")
		pass(2 * time.Second)
		r.wantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\n")
		m := &message{post: slack.Post{Message: r.slack.answers[0].message}}
		if got := text1(m); !strings.Contains(got, "https://acme.slack.com/archives/C-kafka/p") {
			t.Errorf("no link to the thread: %s", got)
		}
		if n := len(r.slack.roots()); n != 1 {
			t.Errorf("%d roots", n)
		}
	})
}

// A killed process answers after its restart.
func TestCommandSurvivesAKill(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.after(5*time.Second, diagnose.Quiet, diagnose.Confirmed)
		r.start()
		r.command("c1", "broker 3")
		pass(2 * time.Second)
		kill(r)
		r.start()
		defer r.stop()
		pass(7 * time.Second)
		r.wantAnswers("url-c1: I'm looking into broker 3.\nurl-c1: 🟢 No problem found — Nothing to do\n")
	})
}

func TestSmallCommands(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.command("c0", "list")
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		for i, text := range []string{"help", "list", "status", "playbook cache-thrash", "playbook nonsense", "group"} {
			r.command("c"+string(rune('1'+i)), text)
			pass(time.Second)
		}
		got := r.answers()
		for _, want := range []string{
			"url-c0: No open incident.", "url-c1: What I can do", "url-c2: Open incidents: 1", "url-c3: I am up",
			"url-c4: Fetch session cache thrashing", "url-c5: There is no playbook for “nonsense”", "url-c6: “group” needs a value",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing in\n%s", want, got)
			}
		}
	})
}

// Half a name gives the names to choose from, and the chosen one is looked into.
func TestAmbiguousName(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.names = []string{"orders", "orders <!here>"}
		r.start()
		defer r.stop()
		r.command("c1", "group order since 30m")
		pass(time.Second)
		buttons := r.slack.answers[0].message.Buttons
		if len(buttons) != 2 || buttons[0].Label != "orders" || buttons[1].Label != "orders <!here>" {
			t.Fatalf("to choose: %+v", buttons)
		}
		r.click("k1", buttons[1].Action, buttons[1].Value)
		r.click("k2", buttons[1].Action, strings.TrimSuffix(buttons[1].Value, "1")+"7")
		pass(time.Second)
		q := r.oracle.requests()[1]
		if q.Target.Group != "orders <!here>" || q.Window != 30*time.Minute {
			t.Errorf("looked into %+v", q)
		}
		if got := r.answers(); !strings.Contains(got, "url-k1: 🟢 A broker's restart") || !strings.Contains(got, "url-k2: That is not kept any more.") {
			t.Error(got)
		}
		r.oracle.names = make([]string, diagnose.MaxNear)
		r.command("c2", "group o")
		pass(time.Second)
		if last := r.slack.answers[len(r.slack.answers)-1].message; !strings.Contains(last.Next.String(), "type more") {
			t.Errorf("%+v", last)
		}
	})
}

// What may not be asked about in a channel is not listed there either.
func TestListKeepsToItsChannel(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Clusters = []Cluster{{Name: "kafka-prod", Channels: []string{"C9"}}, {Name: "kafka-test"}}
		r.start()
		defer r.stop()
		r.post(webhook(one{name: "KafkaLag", labels: map[string]string{"consumergroup": "salaries"}, starts: time.Now()}))
		pass(10 * time.Second)
		r.command("elsewhere", "list")
		r.server.OnCommand(t.Context(), slack.Command{ID: "here", ChannelID: "C9", Text: "list", ResponseURL: "url-here"})
		pass(time.Second)
		if got := r.answers(); !strings.Contains(got, "url-elsewhere: No open incident.") || !strings.Contains(got, "url-here: Open incidents: 1") {
			t.Errorf("the answers are\n%s", got)
		}
	})
}

// Whoever presses a button sees what it did, or is told why it did nothing.
func TestButtons(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed) // has two steps whatever is known
		r.start()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		root := r.slack.roots()[0]
		if got := buttonNames(root); got != "step_done step_skipped look_again acknowledge more" {
			t.Fatalf("buttons %q", got)
		}
		done := root.post.Message.Buttons[0].Value
		first := root.post.Message.Next.String()
		r.stop()
		r.start()
		defer r.stop()
		r.click("k1", playbooks.ActionDone, done)
		r.click("k1", playbooks.ActionDone, done)
		pass(time.Second)
		r.click("k2", playbooks.ActionDone, done)
		pass(time.Second) // private answers are sent side by side
		r.click("k3", playbooks.ActionAcknowledge, done)
		r.click("k4", playbooks.ActionAcknowledge, done)
		pass(2 * time.Second)
		if next := root.post.Message.Next.String(); next == "" || next == first {
			t.Errorf("the next step is not shown: %q", next)
		}
		if got := smallPrint(root.post.Message); !strings.Contains(got, "ana is on it") || !strings.Contains(got, "ana did: ") {
			t.Error(got)
		}
		r.wantAnswers(`
			url-k2: That step was marked already; the card shows the next one.
			url-k4: Already acknowledged by ana.
		`)
		looks := len(r.oracle.requests())
		r.click("k5", playbooks.ActionLookAgain, "inc1.1")
		r.click("k6", playbooks.ActionLookAgain, "nothing.0")
		pass(time.Second)
		if n := len(r.oracle.requests()); n != looks+1 {
			t.Errorf("%d looks, want one more than %d", n, looks)
		}
		if got := r.answers(); !strings.Contains(got, "url-k6: I don't know this incident.") {
			t.Error(got)
		}
	})
}

// What the first reply leaves out is told to whoever presses More and then Show everything,
// below an incident and below an answer, also after that was shared.
func TestMoreTellsEverything(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		r.command("c1", "broker 3")
		pass(time.Second)
		value := r.slack.answers[0].message.Buttons[0].Value
		r.click("k1", playbooks.ActionShare, value)
		pass(2 * time.Second)
		for id, from := range map[string]string{"k2": value, "k3": "inc1.0"} {
			r.click("first-"+id, playbooks.ActionMore, from)
			pass(2 * time.Second)
			more := r.slack.answers[len(r.slack.answers)-1].message
			if !more.ButtonsFirst || len(more.Buttons) == 0 {
				t.Fatalf("More: %+v", more)
			}
			r.click(id, playbooks.ActionMore, more.Buttons[0].Value)
			pass(2 * time.Second)
		}
		r.click("k4", playbooks.ActionMore, "nothing")
		pass(time.Second)
		told := 0
		for _, a := range r.slack.answers {
			if a.url != "url-k2" && a.url != "url-k3" {
				continue
			}
			told++
			if got := len(a.message.Details); a.options.InChannel || got < 3 || a.message.Details[0].Title != "All steps" {
				t.Errorf("%s: %d lists: %+v", a.url, got, a.message.Details)
			}
		}
		if got := r.answers(); told != 2 || !strings.Contains(got, "url-k4: That is not kept any more. Please ask again.\n") {
			t.Error(got)
		}
	})
}

// Share works after its URL is used up, as a message.
func TestShareWithUsedURL(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.command("c1", "broker 3")
		pass(time.Second)
		value := r.slack.answers[0].message.Buttons[0].Value
		r.server.OnClick(t.Context(), slack.Click{ID: "k", Action: playbooks.ActionShare, Value: value, ChannelID: "C1", UserName: "ana", ResponseURL: "used"})
		pass(2 * time.Second)
		r.wantThread("🟢 A broker's restart — Nothing to do\n")
	})
}

// Every metric has the product's prefix, help, and closed labels.
func TestMetricsAreWellFormed(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		r.post(webhook(burst("3")))
		r.command("c1", "broker 3")
		pass(2 * time.Second)
		problems, err := testutil.GatherAndLint(r.reg)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range problems {
			t.Errorf("%s: %s", p.Metric, p.Text)
		}
		code, text := get(r, "/metrics")
		for _, want := range []string{`kafka_oncall_alerts_total{decision="opened",reason="new_subject"} 1`, "kafka_oncall_inbox_rows 0", `kafka_oncall_incidents{phase="firing"} 1`} {
			if code != 200 || !strings.Contains(text, want) {
				t.Errorf("%q is not on /metrics", want)
			}
		}
	})
}

func TestHealth(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.open()
		if code, text := get(r, "/-/ready"); code != 503 || !strings.Contains(text, "worker: has not started") {
			t.Errorf("%d %s", code, text)
		}
		r.begin()
		pass(time.Second)
		if code, text := get(r, "/-/ready"); code != 200 {
			t.Errorf("%d %s", code, text)
		}
		if code, _ := get(r, "/-/healthy"); code != 200 {
			t.Error("not healthy")
		}
		r.stop()
		r.stop()
	})
}

// A tick means that a step was seen to work, not that somebody pressed a button.
func TestAStepIsCheckedAfterItWasDone(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		root := r.slack.roots()[0]
		r.click("k1", playbooks.ActionDone, root.post.Message.Buttons[0].Value)
		pass(time.Second)
		if got := smallPrint(root.post.Message); !strings.Contains(got, "ana did: ") || strings.Contains(got, "✓") {
			t.Errorf("nobody has seen yet that it worked: %s", got)
		}
		check := func(id string) {
			t.Helper()
			buttons := root.post.Message.Buttons
			i := slices.IndexFunc(buttons, func(b playbooks.Button) bool { return b.Label == "Check now" })
			if i < 0 {
				t.Fatalf("nothing to check it with: %+v", buttons)
			}
			r.click(id, buttons[i].Action, buttons[i].Value)
			pass(2 * time.Second)
		}
		check("k2")
		if got := r.answers(); !strings.HasPrefix(got, "url-k2: I'm checking.") || strings.Contains(r.slack.thread(), "  That worked\n") {
			t.Errorf("told %q", got)
		}
		r.oracle.mu.Lock()
		r.oracle.say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			d := finding(diagnose.Quiet, diagnose.Confirmed)
			d.At, d.RuledOut = time.Now(), []diagnose.RuledOut{{Class: diagnose.DuplicateStaticID, Because: "nobody was fenced"}}
			return d, nil
		}
		r.oracle.mu.Unlock()
		check("k3")
		if got := r.slack.thread(); strings.Contains(got, "  That worked\n") {
			t.Errorf("it may come again within its 10 minutes:\n%s", got)
		}
		pass(12 * time.Minute)
		if got := r.slack.thread(); strings.Count(got, "  That worked\n") != 1 {
			t.Errorf("the thread is\n%s", got)
		}
		if got := smallPrint(root.post.Message); !strings.Contains(got, "✓ ana did: ") {
			t.Errorf("no tick: %s", got)
		}
	})
}

func smallPrint(m playbooks.Message) string {
	var b strings.Builder
	for _, line := range m.Footer {
		b.WriteString(line.String() + "\n")
	}
	return b.String()
}
