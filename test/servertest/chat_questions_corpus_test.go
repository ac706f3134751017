package servertest_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// diagnoseCase classifies a case of the corpus.
func diagnoseCase(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	root := synthetic.DirFS(evidencetest.Path("corpus"))
	var meta struct{ Set string }
	if data, err := evidencefile.ReadCaseMeta(root, name); err != nil || json.Unmarshal(data, &meta) != nil || meta.Set == "held-out" {
		t.Fatalf("%s is no case, or is held out: %v", name, err)
	}
	data, err := evidencefile.ReadCaseEvidence(root, name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := evidencefile.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return rules.Classify(e, diagnose.DefaultLimits())
}

// caseThread is an incident in the Slack double whose every check gives one diagnosis.
type caseThread struct {
	*bottest.Real
	card *slackdouble.Message
}

func openCaseThread(t *testing.T, d diagnose.Diagnosis) caseThread {
	t.Helper()
	bottest.Pass(time.Until(d.At))
	r := bottest.NewReal(t)
	r.Oracle.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
		now := d
		now.At, now.Findings = time.Now().UTC(), slices.Clone(d.Findings)
		return now, nil
	}
	r.Up()
	alert := bottest.Alert{Name: "KafkaTrouble", Starts: time.Now().Add(-30 * time.Second)}
	switch s := diagnose.ParseSubject(d.Primary().Subject); s.Kind {
	case diagnose.SubjectGroup:
		alert = bottest.Lagging(s.Name)
	case diagnose.SubjectBroker:
		alert.Labels = map[string]string{"broker_id": s.Name}
	default:
	}
	r.Post(bottest.Webhook(alert))
	bottest.Pass(10 * time.Second)
	return caseThread{r, r.Double.Messages(slackdouble.DefaultChannel)[0]}
}

// ask mentions the bot and returns its replies as Slack shows them.
func (c caseThread) ask(text string) string {
	c.T.Helper()
	before := len(c.Double.Thread(c.card.Channel, c.card.TS))
	if _, err := c.Double.Mention(slackdouble.DefaultUser, c.card.Channel, c.card.TS, text); err != nil {
		c.T.Fatal(err)
	}
	bottest.Pass(3 * time.Second)
	var replies []string
	for _, m := range c.Double.Thread(c.card.Channel, c.card.TS)[before:] {
		if m.Bot {
			replies = append(replies, m.Terminal())
		}
	}
	return strings.Join(replies, "\n")
}

func TestAConversationInAThread(t *testing.T) {
	d := diagnoseCase(t, "stuck-partition/live-poison")
	bottest.InFakeTime(t, func(t *testing.T) {
		thread := openCaseThread(t, d)
		defer thread.Close()
		for _, c := range []struct {
			text string
			want []string
		}{
			{"can i go back to slep", []string{"I don't understand “slep”", "How urgent is it?"}},
			{"can i go back to sleep", []string{"No, this needs somebody now.", "Next: "}},
			{"are we losing data, and should I add pods?", []string{"Data loss: I can't tell", "Adding consumers: No. Don't add consumers."}},
			{"thanks :pray:", nil},
			{"has this happened before?", []string{"I know of no other incident"}},
			{"restarted it", []string{"Act now", "If you did the card's step"}},
		} {
			got := thread.ask(c.text)
			if (got == "") != (c.want == nil) || slices.ContainsFunc(c.want, func(want string) bool { return !strings.Contains(got, want) }) {
				t.Errorf("%q is answered with\n%s\nwant %q", c.text, got, c.want)
			}
		}
	})
}
