package servertest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestCommandIsAnsweredInPrivateAndShared(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Command("c1", "group orders since 30m")
		bottest.Pass(time.Second)
		r.WantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\n")
		q := r.Oracle.Requests()[0]
		if q.Target.Group != "orders" || q.Window != 30*time.Minute {
			t.Errorf("%+v", q)
		}
		buttons := r.Slack.Answers[0].Message.Buttons
		if len(buttons) != 2 || buttons[0].Action != richtext.ActionShare || buttons[1].Action != richtext.ActionMore {
			t.Fatalf("%+v", buttons)
		}
		r.WantThread("")

		// A button works after a restart.
		r.Stop()
		r.Start()
		r.Click("k1", richtext.ActionShare, buttons[0].Value)
		r.Click("k1", richtext.ActionShare, buttons[0].Value)
		r.Click("k2", richtext.ActionShare, buttons[0].Value)
		bottest.Pass(time.Second)
		r.WantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\n")
		r.WantThread("🟢 A broker's restart — Nothing to do\n")
		if b := r.Slack.Messages[0].Post.Message; len(b.Buttons) != 1 || !strings.Contains(smallPrint(b), "shared by ana") {
			t.Errorf("%+v", b)
		}
	})
}

// Delivered three times, and typed again, it runs once.
func TestRepeatedCommandRunsOnce(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.After(5*time.Second, diagnose.Quiet, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		for range 3 {
			r.Command("c1", "broker 3")
		}
		bottest.Pass(time.Second)
		r.Command("c2", "broker  3")
		bottest.Pass(6 * time.Second)
		r.Command("c3", "broker 3")
		bottest.Pass(time.Second)
		r.WantAnswers(`
			url-c1: I'm looking into broker 3.
			url-c2: I am already checking that; the answer comes in a moment.
			url-c1: 🟢 No problem found — Nothing to do
			url-c3: 🟢 No problem found — Nothing to do
		`)
		if n := len(r.Oracle.Requests()); n != 1 {
			t.Errorf("%d diagnoses", n)
		}
		bottest.Pass(20 * time.Second)
		r.Command("c4", "broker 3")
		bottest.Pass(6 * time.Second)
		if n := len(r.Oracle.Requests()); n != 2 {
			t.Errorf("%d diagnoses after the time to join was over", n)
		}
	})
}

// A question about a subject with an open incident joins it.
func TestCommandJoinsOpenIncident(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Command("c1", "broker 3 cluster kafka-prod")
		bottest.Pass(2 * time.Second)
		r.WantAnswers("url-c1: 🟢 A broker's restart — Nothing to do\n")
		m := &bottest.Message{Post: slack.Post{Message: r.Slack.Answers[0].Message}}
		if got := bottest.TextOf(m); !strings.Contains(got, "https://acme.slack.com/archives/C-kafka/p") {
			t.Errorf("no link to the thread: %s", got)
		}
		if n := len(r.Slack.Cards()); n != 1 {
			t.Errorf("%d cards", n)
		}
	})
}

func TestSmallCommands(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Command("c0", "list")
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		for i, text := range []string{"help", "list", "status", "playbook cache-thrash", "playbook nonsense"} {
			r.Command("c"+string(rune('1'+i)), text)
			bottest.Pass(time.Second)
		}
		got := r.Answers()
		for _, want := range []string{
			"url-c0: No open incident.", "url-c1: What I can do", "url-c2: Open incidents: 1", "url-c3: I am up",
			"url-c4: Fetch session cache thrashing", "url-c5: There is no playbook for “nonsense”",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing in\n%s", want, got)
			}
		}
	})
}

// Half a name gives the names to choose from, and the chosen one is looked into.
func TestAmbiguousName(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Names = []string{"orders", "orders <!here>"}
		r.Start()
		defer r.Stop()
		r.Command("c1", "group order since 30m")
		bottest.Pass(time.Second)
		buttons := r.Slack.Answers[0].Message.Buttons
		if len(buttons) != 2 || buttons[0].Label != "orders" || buttons[1].Label != "orders <!here>" {
			t.Fatalf("to choose: %+v", buttons)
		}
		r.Click("k1", buttons[1].Action, buttons[1].Value)
		r.Click("k2", buttons[1].Action, strings.TrimSuffix(buttons[1].Value, "1")+"7")
		bottest.Pass(time.Second)
		q := r.Oracle.Requests()[1]
		if q.Target.Group != "orders <!here>" || q.Window != 30*time.Minute {
			t.Errorf("looked into %+v", q)
		}
		if got := r.Answers(); !strings.Contains(got, "url-k1: 🟢 A broker's restart") || !strings.Contains(got, "url-k2: That is not kept any more.") {
			t.Error(got)
		}
		r.Oracle.Names = make([]string, diagnose.MaxNear)
		r.Command("c2", "group o")
		bottest.Pass(time.Second)
		if last := r.Slack.Answers[len(r.Slack.Answers)-1].Message; !strings.Contains(last.Next.String(), "type more") {
			t.Errorf("%+v", last)
		}
	})
}

// What may not be asked about in a channel is not listed there either.
func TestListKeepsToItsChannel(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod", Channels: []string{"C9"}}, {Name: "kafka-test"}}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": "salaries"}, Starts: time.Now()}))
		bottest.Pass(10 * time.Second)
		r.Command("elsewhere", "list")
		r.Server.OnCommand(t.Context(), slack.Command{ID: "here", ChannelID: "C9", Text: "list", ResponseURL: "url-here"})
		bottest.Pass(time.Second)
		if got := r.Answers(); !strings.Contains(got, "url-elsewhere: No open incident.") || !strings.Contains(got, "url-here: Open incidents: 1") {
			t.Errorf("the answers are\n%s", got)
		}
	})
}

// Whoever presses a button sees what it did, or is told why it did nothing.
func TestButtons(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed) // has two steps whatever is known
		r.Start()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		card := r.Slack.Cards()[0]
		if got := bottest.ButtonNames(card); got != "acknowledge step_done step_skipped look_again more" {
			t.Fatalf("buttons %q", got)
		}
		done := bottest.FindButton(card.Post.Message, richtext.ActionDone).Value
		first := card.Post.Message.Next.String()
		r.Stop()
		r.Start()
		defer r.Stop()
		r.Click("k1", richtext.ActionDone, done)
		r.Click("k1", richtext.ActionDone, done)
		bottest.Pass(time.Second)
		r.Click("k2", richtext.ActionDone, done)
		bottest.Pass(time.Second) // private answers are sent side by side
		r.Click("k3", richtext.ActionAcknowledge, done)
		r.Click("k4", richtext.ActionAcknowledge, done)
		bottest.Pass(2 * time.Second)
		if next := card.Post.Message.Next.String(); next == "" || next == first {
			t.Errorf("the next step is not shown: %q", next)
		}
		if got := smallPrint(card.Post.Message); !strings.Contains(got, "ana is on it") || len(r.ListOpen()[0].Done) != 1 {
			t.Error(got)
		}
		r.WantAnswers(`
			url-k2: That step was marked already; the card shows the next one.
			url-k4: Already acknowledged by ana.
		`)
		checks := len(r.Oracle.Requests())
		r.Click("k5", richtext.ActionCheckAgain, "inc1.1")
		r.Click("k6", richtext.ActionCheckAgain, "nothing.0")
		bottest.Pass(time.Second)
		if n := len(r.Oracle.Requests()); n != checks+1 {
			t.Errorf("%d looks, want one more than %d", n, checks)
		}
		if got := r.Answers(); !strings.Contains(got, "url-k6: I don't know this incident.") {
			t.Error(got)
		}
	})
}

// What the first reply leaves out is told to whoever presses More and then Show everything,
// below an incident and below an answer, also after that was shared.
func TestMoreTellsEverything(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.Command("c1", "broker 3")
		bottest.Pass(time.Second)
		value := r.Slack.Answers[0].Message.Buttons[0].Value
		r.Click("k1", richtext.ActionShare, value)
		bottest.Pass(2 * time.Second)
		for id, from := range map[string]string{"k2": value, "k3": "inc1.0"} {
			r.Click("first-"+id, richtext.ActionMore, from)
			bottest.Pass(2 * time.Second)
			more := r.Slack.Answers[len(r.Slack.Answers)-1].Message
			if !more.ButtonsFirst || len(more.Buttons) == 0 {
				t.Fatalf("More: %+v", more)
			}
			r.Click(id, richtext.ActionMore, more.Buttons[0].Value)
			bottest.Pass(2 * time.Second)
		}
		r.Click("k4", richtext.ActionMore, "nothing")
		bottest.Pass(time.Second)
		told := 0
		for _, a := range r.Slack.Answers {
			if a.URL != "url-k2" && a.URL != "url-k3" {
				continue
			}
			told++
			if got := len(a.Message.Details); a.Options.InChannel || got < 3 || a.Message.Details[0].Title != "All steps" {
				t.Errorf("%s: %d lists: %+v", a.URL, got, a.Message.Details)
			}
		}
		if got := r.Answers(); told != 2 || !strings.Contains(got, "url-k4: That is not kept any more. Please ask again.\n") {
			t.Error(got)
		}
	})
}

func TestShareFindsAWayIntoTheChannel(t *testing.T) {
	const answer = "🟢 A broker's restart — Nothing to do\n"

	for name, c := range map[string]struct {
		isMember           bool
		url                string
		posted, throughURL string
	}{
		"a member posts":                 {isMember: true, url: "url", posted: answer},
		"an outsider uses the URL":       {url: "url", throughURL: "in channel url: " + answer},
		"it joins if the URL is used up": {url: "used", posted: answer},
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Slack.Before = func(post slack.Post) error {
					if post.Outside && !c.isMember {
						return slack.ErrChannel
					}
					return nil
				}
				r.Start()
				defer r.Stop()

				r.Command("c1", "broker 3")
				value := r.LastAnswer().Buttons[0].Value
				click := slack.Click{ID: "k", Action: richtext.ActionShare, Value: value, ChannelID: "C1", ResponseURL: c.url}
				r.Server.OnClick(t.Context(), click)
				bottest.Pass(2 * time.Second)

				r.WantThread(c.posted)
				r.WantAnswers("url-c1: " + answer + c.throughURL)
			})
		})
	}
}

// Every metric has the product's prefix, help, and closed labels.
func TestMetricsAreWellFormed(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		r.Command("c1", "broker 3")
		bottest.Pass(2 * time.Second)
		problems, err := testutil.GatherAndLint(r.Registry)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range problems {
			t.Errorf("%s: %s", p.Metric, p.Text)
		}
		code, text := r.Get("/metrics")
		for _, want := range []string{`kafka_oncall_alerts_total{decision="opened",reason="new_subject"} 1`, "kafka_oncall_inbox_rows 0", `kafka_oncall_incidents{phase="firing"} 1`} {
			if code != 200 || !strings.Contains(text, want) {
				t.Errorf("%q is not on /metrics", want)
			}
		}
	})
}

func TestHealth(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Open()
		if code, text := r.Get("/-/ready"); code != 503 || !strings.Contains(text, "worker: has not started") {
			t.Errorf("%d %s", code, text)
		}
		r.Begin()
		bottest.Pass(time.Second)
		if code, text := r.Get("/-/ready"); code != 200 {
			t.Errorf("%d %s", code, text)
		}
		if code, _ := r.Get("/-/healthy"); code != 200 {
			t.Error("not healthy")
		}
		r.Stop()
		r.Stop()
	})
}

// A step that helped gets no reply of its own, and no credit.
func TestAStepIsCheckedAfterItWasDone(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)

		card := r.Slack.Cards()[0]
		r.Click("k1", richtext.ActionDone, bottest.FindButton(card.Post.Message, richtext.ActionDone).Value)
		bottest.Pass(time.Second)
		if got := card.Post.Message.Next.String(); !strings.Contains(got, "your last step") {
			t.Errorf("the card doesn't wait for the step: %s", got)
		}

		r.Click("k2", richtext.ActionCheckAgain, bottest.FindButton(card.Post.Message, richtext.ActionCheckAgain).Value)
		bottest.Pass(2 * time.Second)
		if got := r.Answers(); !strings.HasPrefix(got, "url-k2: I'm checking") {
			t.Errorf("told %q", got)
		}

		r.Oracle.Mu.Lock()
		r.Oracle.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			d := bottest.NewDiagnosis(diagnose.Quiet, diagnose.Confirmed)
			d.At, d.RuledOut = time.Now(), []diagnose.RuledOut{{Class: diagnose.DuplicateStaticID, Because: "nobody was fenced"}}
			return d, nil
		}
		r.Oracle.Mu.Unlock()

		bottest.Pass(3 * time.Minute)
		if step := r.ListOpen()[0].Done[0]; !step.Pending() {
			t.Errorf("it may come again within its 10 minutes: %+v", step)
		}

		bottest.Pass(12 * time.Minute)
		if step := r.ListOpen()[0].Done[0]; !step.Worked || strings.Contains(r.Slack.Thread(), "The step was") {
			t.Errorf("the step is %+v, and the thread\n%s", step, r.Slack.Thread())
		}
	})
}

func smallPrint(m richtext.Message) string {
	var b strings.Builder
	for _, line := range m.Footer {
		b.WriteString(line.String() + "\n")
	}
	return b.String()
}
