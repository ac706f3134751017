package servertest_test

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// recordedCluster answers each question with one recording.
type recordedCluster struct{ evidence diagnose.Evidence }

func (c recordedCluster) Collect(_ context.Context, request diagnose.Request) (diagnose.Evidence, error) {
	evidence := c.evidence
	evidence.ErrorName = request.ErrorName
	return evidence, nil
}

func (c recordedCluster) Names(context.Context, string) diagnose.Names {
	return diagnose.Names{Groups: []string{c.evidence.Target.Group}, Topics: map[string]int{}}
}

// atRecording runs a server with the real rules at the moment of a recording. It has two KIP-848 consumers that exceeded
// their poll limit while they committed each record.
func atRecording(t *testing.T, teams []routing.Team, test func(t *testing.T, r *bottest.Rig, log string)) {
	evidence := evidencetest.ReadPacked(t, "../../diagnose/rules/testdata/commits-in-batch.json.gz")
	log, err := os.ReadFile("testdata/commits-in-batch.log")
	if err != nil {
		t.Fatal(err)
	}

	bottest.InFakeTime(t, func(t *testing.T) {
		time.Sleep(time.Until(evidence.At))

		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: evidence.Target.Cluster}}
		r.Config.Teams = teams
		r.Open(func(d *bot.Deps) {
			d.Collector = recordedCluster{evidence}
			d.Classify = rules.Classify
		})
		r.Begin()
		defer r.Stop()

		test(t, r, string(log))
	})
}

// answerMention returns the answer to a mention outside any incident's thread.
func answerMention(r *bottest.Rig, text string) (answer string) {
	r.Server.OnCommand(r.T.Context(), slack.Command{ID: "mention", ChannelID: "C-kafka", ThreadTS: "1.1", UserID: "U1", Text: text})
	bottest.Pass(time.Minute)

	r.Slack.Set(func(s *bottest.TinySlack) { answer = bottest.AllWords(s.Messages[len(s.Messages)-1].Post.Message) })
	return answer
}

func TestACommandsLogIsWeighedWithTheCluster(t *testing.T) {
	atRecording(t, nil, func(t *testing.T, r *bottest.Rig, log string) {
		for how, answer := range map[string]string{
			"a command": bottest.AllWords(r.AnswerTo("group triggers\n" + log)),
			"a mention": answerMention(r, log),
		} {
			headline, _, _ := strings.Cut(answer, "\n")
			if !strings.Contains(headline, "max.poll.interval.ms") {
				t.Errorf("%s doesn't get the trigger:\n%s", how, answer)
			}

			for _, unwanted := range []string{"The lines alone", "Group triggers now", "What does the log show?", "the consumer's log"} {
				if strings.Contains(answer, unwanted) {
					t.Errorf("%s gets %q:\n%s", how, unwanted, answer)
				}
			}
		}
	})
}

func TestAGivenLogIsNotCalledUnseen(t *testing.T) {
	const crash = "2027-01-03 03:13:41.087 [main] ERROR app - java.lang.OutOfMemoryError: Java heap space"

	atRecording(t, nil, func(t *testing.T, r *bottest.Rig, _ string) {
		answer := bottest.AllWords(r.AnswerTo("group triggers\n" + crash))

		if strings.Contains(answer, "the consumer's log") || !strings.Contains(answer, "OutOfMemoryError") {
			t.Error(answer)
		}
	})
}

func TestLinesOfAnotherDayAreJudgedApart(t *testing.T) {
	atRecording(t, nil, func(t *testing.T, r *bottest.Rig, log string) {
		answer := bottest.AllWords(r.AnswerTo(strings.ReplaceAll(log, "2027-01-03", "2026-12-20")))

		if !strings.Contains(answer, "The lines alone") && !strings.Contains(answer, "Group triggers now") {
			t.Errorf("they were weighed with the cluster:\n%s", answer)
		}
	})
}

func TestALogOpensNoPrivateGroup(t *testing.T) {
	teams := []routing.Team{{Name: "payroll", Channel: "C9", Private: true, Groups: []string{"triggers"}}}

	atRecording(t, teams, func(t *testing.T, r *bottest.Rig, log string) {
		answer := bottest.AllWords(r.AnswerTo(log))

		if strings.Contains(answer, "max.poll.interval.ms") || !strings.Contains(answer, "payroll") {
			t.Errorf("another channel is told:\n%s", answer)
		}
	})
}
