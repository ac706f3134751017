package bot

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// namingOracle also lists names. A cluster that it lacks never answers.
type namingOracle struct {
	*oracle
	names map[string]diagnose.Names
}

func (o namingOracle) Names(ctx context.Context, cluster string) diagnose.Names {
	names, ok := o.names[cluster]
	if !ok {
		<-ctx.Done()
	}
	return names
}

// newNamingRig has a healthy kafka-prod for everybody, and kafka-hr for another channel.
func newNamingRig(t *testing.T) *rig {
	r := newRig(t)
	r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}, {Name: "kafka-hr", Channels: []string{"C9"}}}
	r.oracle.set(diagnose.Quiet, diagnose.Confirmed)
	collector := namingOracle{r.oracle, map[string]diagnose.Names{
		"kafka-prod": {Groups: []string{"orders", "billing", "shop.example.com", "r&d", "data-pipeline"}, Topics: map[string]int{"orders": 3, "payments": 3}},
		"kafka-hr":   {Groups: []string{"salaries"}, Topics: map[string]int{}},
	}}
	r.open(func(d *Deps) { d.Collector = collector })
	r.begin()
	return r
}

// answerTo types a command and returns its answer.
func (r *rig) answerTo(text string) playbooks.Message {
	r.command(fmt.Sprint("c", time.Now().Unix()), text)
	return r.lastAnswer()
}

func (r *rig) lastAnswer() playbooks.Message {
	pass(time.Minute)
	r.slack.mu.Lock()
	defer r.slack.mu.Unlock()
	return r.slack.answers[len(r.slack.answers)-1].message
}

func allWords(m playbooks.Message) string {
	words := inWords(m) + "\n" + m.Subject.String() + "\n" + m.Also.String()
	for _, b := range m.Buttons {
		words += " [" + b.Label + "]"
	}
	return words
}

func TestOwnWordsAreAnswered(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		for _, c := range []struct{ typed, begins, holds string }{
			{"why is orders lagging?", "🟢", "Understood as group orders"},
			{"why is orders lagging?", "🟢", "[topic orders]"},
			{"group Biling since 2h", "🟢", "group billing (you typed “Biling”), last 2 h"},
			{"*<http://shop.example.com|shop.example.com>* in <#C7|billing>", "🟢", "Understood as group shop.example.com"},
			{"is r&amp;d ok", "🟢", "Understood as group r&d"},
			{"is checkout stuck?", "⚪ I know no group, topic or broker “checkout”", "Meanwhile: [kafka-prod] No problem found."},
			{"billing-archive", "⚪ I know no", "[group billing]"},
			{"group payments", "", "[topic payments]"},
			{"NOT_COORDINATOR", "⚪ NOT_COORDINATOR", "Kafka's error 16"},
			{"what does UNKNOWN_MEMBER_ID mean?", "🟢", "Kafka's error 25"},
			{"billing CommitFailedException", "🟢", "CommitFailedException:"},
			{"max.poll.records", "⚪ max.poll.records", "consumer (default 500)"},
			{"WARN [Consumer clientId=c1, groupId=billing] consumer poll timeout has expired.", "", "Group billing now:\nNo problem found."},
			{"ERROR [main] java.io.IOException: No space left on device", "🔴", "Understood as log lines"},
			{"did broker #1 bounce overnight?", "", "I can't tell whether broker 1 restarted"},
			{"min.insync.replicas", "⚪ min.insync.replicas", "rejects writes with acks=all"},
			{"fetch.min.bytes", "⚪ fetch.min.bytes", "I don't know what it does"},
			{"help", "What I can do", "Only you see"},
			{"billing history", "", "Understood as group billing"},
			{"runbook for cache thrash", "Fetch session cache thrashing", ""},
			{"orders in kafka-hr", "", "answered in its own channel only"},
			{"salary", "⚪ I know no", ""},
			{"cluster nowhere", "", "I know: kafka-prod."},
		} {
			got := allWords(r.answerTo(c.typed))
			if !strings.HasPrefix(got, c.begins) || !strings.Contains(got, c.holds) || strings.Contains(got, "salaries") {
				t.Errorf("%q is answered with\n%s", c.typed, got)
			}
		}
		for _, q := range r.oracle.requests() {
			if q.Target.Cluster != "kafka-prod" {
				t.Errorf("looked into %+v", q.Target)
			}
		}
	})
}

func TestSeveralFitsBecomeButtons(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		m := r.answerTo("orders last half hour")
		if got := allWords(m); !strings.HasSuffix(got, " [group orders] [topic orders]") || len(r.oracle.requests()) > 0 {
			t.Fatalf("to choose:\n%s", got)
		}
		r.click("k1", m.Buttons[1].Action, m.Buttons[1].Value)
		r.lastAnswer()
		if q := r.oracle.requests(); len(q) != 1 || q[0].Target.Topic != "orders" || q[0].Window != 30*time.Minute {
			t.Errorf("looked into %+v", q)
		}
	})
}

// While Kafka doesn't list names, other commands are worked, and then the word is taken as typed.
func TestNamesThatDoNotCome(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.open(func(d *Deps) { d.Collector = namingOracle{oracle: r.oracle} })
		r.begin()
		defer r.stop()
		go r.command("c1", "why is orders lagging?")
		r.command("c2", "status")
		pass(collectorapi.NamesWait / 2)
		r.wantAnswers("url-c2: I am up\n")
		if got := allWords(r.lastAnswer()); !strings.Contains(got, "Understood as group orders") {
			t.Error(got)
		}
	})
}

func TestAnotherSubjectInAThread(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		r.oracle.set(diagnose.DuplicateStaticID, diagnose.Confirmed)
		r.post(webhook(one{name: "KafkaLag", labels: map[string]string{"consumergroup": "orders"}, starts: time.Now()}))
		pass(10 * time.Second)
		for text, want := range map[string]string{
			"what about billing?": "group billing", "why is biling lagging": "group billing", "group billing": "group billing", "payments": "topic payments",
			"is broker 2 ok?": "broker 2", "check pipeline": "group data-pipeline", "is payments affected too?": "", "should I restart billing?": "",
			"why is orders lagging?": "", "is data lost?": "", "is the pipeline ok": "", "what is UNKNOWN_MEMBER_ID": "", "what changed since 2am": "",
		} {
			before, got := len(r.oracle.requests()), ""
			r.server.OnCommand(t.Context(), slack.Command{ID: text, ChannelID: "C-kafka", ThreadTS: r.slack.roots()[0].ts, UserID: text, Text: text})
			pass(2 * time.Second)
			for _, q := range r.oracle.requests()[before:] {
				if q.Trigger == nil && q.Target.Group != "orders" {
					got = inspect.NameTarget(q.Target)
				}
			}
			if got != want {
				t.Errorf("%q looks into %q, want %q", text, got, want)
			}
		}
	})
}

func TestHelpByMentionIsNotCalledPrivate(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newNamingRig(t)
		defer r.stop()
		r.server.OnCommand(t.Context(), slack.Command{ID: "c1", ChannelID: "C-kafka", ThreadTS: "1.5", UserID: "U1", Text: "help"})
		pass(2 * time.Second)
		if got := inWords(r.slack.roots()[0].post.Message); !strings.Contains(got, "for all to see") || strings.Contains(got, "Only you") {
			t.Error(got)
		}
	})
}
