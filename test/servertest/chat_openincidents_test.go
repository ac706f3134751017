package servertest_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Alerts get one verdict and questions another, as when a single diagnosis misses the trouble.
func TestClusterAnswerIsNoMilderThanItsThreads(t *testing.T) {
	sample.SkipLong(t)
	const link = "https://acme.slack.com/archives/C-kafka/p"
	for _, tc := range []struct {
		name, cluster  string
		labels         map[string]string
		thread, survey diagnose.Class
		title          string
		linked         bool
	}{
		{"a red thread", "kafka-prod", map[string]string{"broker_id": "3"}, diagnose.PartitionsOffline, diagnose.Quiet, "🔴 Cluster kafka-prod has 1 open incident — Act now", true},
		{"an unexplained alert about the cluster", "kafka-prod", nil, diagnose.UnexplainedAlert, diagnose.Quiet, "⚪ Cluster kafka-prod has 1 open incident", true},
		{"the survey is worse", "kafka-prod", nil, diagnose.UnexplainedAlert, diagnose.PartitionsOffline, "🔴 [kafka-prod] " + bottest.NewDiagnosis(diagnose.PartitionsOffline, "").Primary().Headline, true},
		{"a green thread", "kafka-prod", map[string]string{"broker_id": "3"}, diagnose.RestartBurst, diagnose.Quiet, "🟢 ", false},
		{"another cluster's thread", "kafka-test", map[string]string{"broker_id": "3"}, diagnose.PartitionsOffline, diagnose.Quiet, "🟢 ", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRig(t)
				r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}, {Name: "kafka-test"}}
				api := bottest.NewClient(t, r)
				r.Oracle.Say = func(_ context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
					if q.Trigger == nil && q.Scan {
						return bottest.NewDiagnosis(tc.survey, diagnose.Confirmed), nil
					}
					return bottest.NewDiagnosis(tc.thread, diagnose.Confirmed), nil
				}
				r.Start()
				defer r.Stop()
				r.Post(bottest.Webhook(bottest.Alert{Name: "KafkaTrouble", Labels: tc.labels, Starts: time.Now()}))
				bottest.Pass(10 * time.Second)
				r.Command("c1", "cluster "+tc.cluster)
				bottest.Pass(2 * time.Second)
				shown := bottest.TextOf(&bottest.Message{Post: slack.Post{Message: r.Slack.Answers[0].Message}})
				if got := r.Answers(); !strings.HasPrefix(got, "url-c1: "+tc.title) || strings.Contains(shown, link) != tc.linked {
					t.Errorf("want %q, linked %t:\n%s%s", tc.title, tc.linked, got, shown)
				}
				_, body := api.Ask(http.MethodPost, "/api/v1/diagnose", "", "", `{"cluster":"`+tc.cluster+`"}`)
				if strings.Contains(body, link) != tc.linked {
					t.Errorf("want linked %t from the API: %s", tc.linked, body)
				}
			})
		})
	}
}

func TestAnAnswerInAThreadIsNoMilderThanItsCard(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(_ *testing.T, d *bottest.Desk) {
		d.Oracle.Change(func(o *bottest.Oracle) {
			o.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
				restarting := bottest.NewDiagnosis(diagnose.GroupWithoutMembers, diagnose.Provisional)
				restarting.Findings[0].Subject, restarting.Findings[0].Urgency = "group orders", diagnose.UrgencyUnknown
				restarting.Health = []diagnose.Health{{Subject: "group orders", State: diagnose.HealthUnknown, Urgency: diagnose.UrgencyUnknown}}
				return restarting, nil
			}
		})
		d.Mention(bottest.DeskAnna, "I restarted it")
		bottest.Pass(time.Minute)
		all := d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS)
		d.WantText(all[len(all)-1], "🔴", "Act now")
	})
}
