package bot

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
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
		{"the survey is worse", "kafka-prod", nil, diagnose.UnexplainedAlert, diagnose.PartitionsOffline, "🔴 [kafka-prod] " + finding(diagnose.PartitionsOffline, "").Primary().Headline, true},
		{"a green thread", "kafka-prod", map[string]string{"broker_id": "3"}, diagnose.RestartBurst, diagnose.Quiet, "🟢 ", false},
		{"another cluster's thread", "kafka-test", map[string]string{"broker_id": "3"}, diagnose.PartitionsOffline, diagnose.Quiet, "🟢 ", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			in(t, func(t *testing.T) {
				r := newRig(t)
				r.cfg.Clusters = []Cluster{{Name: "kafka-prod"}, {Name: "kafka-test"}}
				api := newClient(t, r)
				r.oracle.say = func(_ context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
					if q.Trigger == nil && q.Scan {
						return finding(tc.survey, diagnose.Confirmed), nil
					}
					return finding(tc.thread, diagnose.Confirmed), nil
				}
				r.start()
				defer r.stop()
				r.post(webhook(one{name: "KafkaTrouble", labels: tc.labels, starts: time.Now()}))
				pass(10 * time.Second)
				r.command("c1", "cluster "+tc.cluster)
				pass(2 * time.Second)
				shown := text1(&message{post: slack.Post{Message: r.slack.answers[0].message}})
				if got := r.answers(); !strings.HasPrefix(got, "url-c1: "+tc.title) || strings.Contains(shown, link) != tc.linked {
					t.Errorf("want %q, linked %t:\n%s%s", tc.title, tc.linked, got, shown)
				}
				_, body := api.ask(http.MethodPost, "/api/v1/diagnose", "", "", `{"cluster":"`+tc.cluster+`"}`)
				if strings.Contains(body, link) != tc.linked {
					t.Errorf("want linked %t from the API: %s", tc.linked, body)
				}
			})
		})
	}
}

func TestAnAnswerInAThreadIsNoMilderThanItsCard(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(_ *testing.T, d *desk) {
		d.oracle.change(func(o *oracle) {
			o.say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
				restarting := finding(diagnose.GroupWithoutMembers, diagnose.Provisional)
				restarting.Findings[0].Subject, restarting.Findings[0].Urgency = "group orders", diagnose.UrgencyUnknown
				restarting.Health = []diagnose.Health{{Subject: "group orders", State: diagnose.HealthUnknown, Urgency: diagnose.UrgencyUnknown}}
				return restarting, nil
			}
		})
		d.mention(deskAnna, "I restarted it")
		pass(time.Minute)
		all := d.double.Thread(slackdouble.DefaultChannel, d.card().TS)
		d.wantText(all[len(all)-1], "🔴", "Act now")
	})
}
