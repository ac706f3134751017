package bot

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/casefile"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// diagnoseCase classifies a case of the corpus.
func diagnoseCase(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	root := os.DirFS(repoPath("diagnose/testdata/corpus"))
	var meta struct{ Set string }
	if data, err := casefile.ReadMeta(root, name); err != nil || json.Unmarshal(data, &meta) != nil || meta.Set == "held-out" {
		t.Fatalf("%s is no case, or is held out: %v", name, err)
	}
	data, err := casefile.ReadEvidence(root, name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := diagnose.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return rules.Classify(e, diagnose.DefaultLimits())
}

// caseThread is an incident in the Slack double whose every check gives one diagnosis.
type caseThread struct {
	*real
	root *slackdouble.Message
}

func openCaseThread(t *testing.T, d diagnose.Diagnosis) caseThread {
	t.Helper()
	pass(time.Until(d.At))
	r := newReal(t)
	r.oracle.say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
		now := d
		now.At, now.Findings = time.Now().UTC(), slices.Clone(d.Findings)
		return now, nil
	}
	r.up()
	alert := one{name: "KafkaTrouble", starts: time.Now().Add(-30 * time.Second)}
	switch s := subjects.Parse(d.Primary().Subject); s.Kind {
	case subjects.Group:
		alert = lagging(s.Name)
	case subjects.Broker:
		alert.labels = map[string]string{"broker_id": s.Name}
	default:
	}
	r.post(webhook(alert))
	pass(10 * time.Second)
	return caseThread{r, r.double.Messages(slackdouble.DefaultChannel)[0]}
}

// ask mentions the bot and returns its replies as Slack shows them.
func (c caseThread) ask(text string) string {
	c.t.Helper()
	before := len(c.double.Thread(c.root.Channel, c.root.TS))
	if _, err := c.double.Mention(slackdouble.DefaultUser, c.root.Channel, c.root.TS, text); err != nil {
		c.t.Fatal(err)
	}
	pass(3 * time.Second)
	var replies []string
	for _, m := range c.double.Thread(c.root.Channel, c.root.TS)[before:] {
		if m.Bot {
			replies = append(replies, m.Terminal())
		}
	}
	return strings.Join(replies, "\n")
}

func TestAConversationInAThread(t *testing.T) {
	d := diagnoseCase(t, "stuck-partition/live-poison")
	in(t, func(t *testing.T) {
		thread := openCaseThread(t, d)
		defer thread.close()
		for _, c := range []struct {
			text string
			want []string
		}{
			{"can i go back to slep", []string{"I'm not sure what you ask.", "How urgent is it?"}},
			{"can i go back to sleep", []string{"No, this needs somebody now.", "Next: "}},
			{"are we losing data, and should I add pods?", []string{"Data loss: I see no sign of loss", "Adding consumers: No. Don't add consumers."}},
			{"thanks :pray:", nil},
			{"has this happened before?", []string{"I know of no other incident"}},
			{"restarted it", []string{"I'm checking again.", "Act now"}},
		} {
			got := thread.ask(c.text)
			if (got == "") != (c.want == nil) || slices.ContainsFunc(c.want, func(want string) bool { return !strings.Contains(got, want) }) {
				t.Errorf("%q is answered with\n%s\nwant %q", c.text, got, c.want)
			}
		}
	})
}
