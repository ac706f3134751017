package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// newNamingRig has a healthy kafka-prod for everybody, and kafka-hr for another channel.
func newNamingRig(t *testing.T) *bottest.Rig {
	r := bottest.NewRig(t)
	r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}, {Name: "kafka-hr", Channels: []string{"C9"}}}
	r.Oracle.Set(diagnose.Quiet, diagnose.Confirmed)
	collector := bottest.NamingOracle{Oracle: r.Oracle, Known: map[string]diagnose.Names{
		"kafka-prod": {Groups: []string{"orders", "billing", "shop.example.com", "r&d", "data-pipeline"}, Topics: map[string]int{"orders": 3, "payments": 3}},
		"kafka-hr":   {Groups: []string{"salaries"}, Topics: map[string]int{}},
	}}
	r.Open(func(d *bot.Deps) { d.Collector = collector })
	r.Begin()
	return r
}

func TestOwnWordsAreAnswered(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		for _, c := range []struct{ typed, begins, holds string }{
			{"why is orders lagging?", "🟢", "Understood as group orders"},
			{"why is orders lagging?", "🟢", "[topic orders]"},
			{"group Biling since 2h", "🟢", "group billing (you typed “Biling”), last 2 h"},
			{"*<http://shop.example.com|shop.example.com>* in <#C7|billing>", "🟢", "Understood as group shop.example.com"},
			{"is r&amp;d ok", "🟢", "Understood as group r&d"},
			{"is checkout stuck?", "", "I know no group, topic or broker “checkout”. I can answer these:"},
			{"billing-archive", "", "[Diagnose group billing]"},
			{"group payments", "", "[topic payments]"},
			{"NOT_COORDINATOR", "NOT_COORDINATOR", "Kafka's error 16"},
			{"what does UNKNOWN_MEMBER_ID mean?", "UNKNOWN_MEMBER_ID", "Kafka's error 25"},
			{"billing CommitFailedException", "🟢", "CommitFailedException:"},
			{"max.poll.records", "max.poll.records", "consumer (default 500)"},
			{"WARN [Consumer clientId=c1, groupId=billing] consumer poll timeout has expired.", "", "Group billing now:\nNo problem found."},
			{"ERROR [main] java.io.IOException: No space left on device", "🔴", "Understood as log lines"},
			{"min.insync.replicas", "min.insync.replicas", "rejects writes with acks=all"},
			{"fetch.min.bytes", "fetch.min.bytes", "I don't know what it does"},
			{"help", "What I can do", "Only you see"},
			{"billing history", "", "Understood as group billing"},
			{"runbook for cache thrash", "Fetch session cache thrashing", ""},
			{"orders in kafka-hr", "", "answered in its own channel only"},
			{"salary", "", "I know no"},
			{"cluster nowhere", "", "I know: kafka-prod."},
		} {
			got := bottest.AllWords(r.AnswerTo(c.typed))
			if !strings.HasPrefix(got, c.begins) || !strings.Contains(got, c.holds) || strings.Contains(got, "salaries") {
				t.Errorf("%q is answered with\n%s", c.typed, got)
			}
		}
		for _, q := range r.Oracle.Requests() {
			if q.Target.Cluster != "kafka-prod" {
				t.Errorf("looked into %+v", q.Target)
			}
		}
	})
}

func TestSeveralFitsBecomeButtons(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		m := r.AnswerTo("orders last half hour")
		if got := bottest.AllWords(m); !strings.HasSuffix(got, " [group orders] [topic orders]") || len(r.Oracle.Requests()) > 0 {
			t.Fatalf("to choose:\n%s", got)
		}
		r.Click("k1", m.Buttons[1].Action, m.Buttons[1].Value)
		r.LastAnswer()
		if q := r.Oracle.Requests(); len(q) != 1 || q[0].Target.Topic != "orders" || q[0].Window != 30*time.Minute {
			t.Errorf("looked into %+v", q)
		}
	})
}

// While Kafka doesn't list names, other commands are worked, and then the word is taken as typed.
func TestNamesThatDoNotCome(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Open(func(d *bot.Deps) { d.Collector = bottest.NamingOracle{Oracle: r.Oracle} })
		r.Begin()
		defer r.Stop()
		go r.Command("c1", "why is orders lagging?")
		r.Command("c2", "status")
		bottest.Pass(env.NamesWait / 2)
		r.WantAnswers("url-c2: I am up\n")
		if got := bottest.AllWords(r.LastAnswer()); !strings.Contains(got, "Understood as group orders") {
			t.Error(got)
		}
	})
}

func TestAnotherSubjectInAThread(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		r.Oracle.Set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaLag", Labels: map[string]string{"consumergroup": "orders"}, Starts: time.Now()}))
		bottest.Pass(10 * time.Second)
		for text, want := range map[string]string{
			"what about billing?": "group billing", "why is biling lagging": "group billing", "group billing": "group billing", "payments": "topic payments",
			"is broker 2 ok?": "broker 2", "check pipeline": "group data-pipeline", "is payments affected too?": "topic payments", "should I restart billing?": "group billing",
			"why is orders lagging?": "", "is data lost?": "", "is the pipeline ok": "group data-pipeline", "what is UNKNOWN_MEMBER_ID": "", "what changed since 2am": "",
		} {
			before, got := len(r.Oracle.Requests()), ""
			r.Server.OnCommand(t.Context(), slack.Command{ID: text, ChannelID: "C-kafka", ThreadTS: r.Slack.Cards()[0].TS, UserID: text, Text: text})
			bottest.Pass(2 * time.Second)
			for _, q := range r.Oracle.Requests()[before:] {
				if q.Trigger == nil && q.Target.Group != "orders" {
					got = incident.SubjectOf(q.Target).String()
				}
			}
			if got != want {
				t.Errorf("%q looks into %q, want %q", text, got, want)
			}
		}
	})
}

func TestHelpByMentionIsNotCalledPrivate(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.Stop()
		r.Server.OnCommand(t.Context(), slack.Command{ID: "c1", ChannelID: "C-kafka", ThreadTS: "1.5", UserID: "U1", Text: "help"})
		bottest.Pass(2 * time.Second)
		if got := bottest.InWords(r.Slack.Cards()[0].Post.Message); !strings.Contains(got, "for all to see") || strings.Contains(got, "Only you") {
			t.Error(got)
		}
	})
}
