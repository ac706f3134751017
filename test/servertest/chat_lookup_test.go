package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestAListLeavesPrivateGroupsToTheirChannel(t *testing.T) {
	for channel, isListed := range map[string]bool{"C1": true, "C9": false} {
		bottest.InFakeTime(t, func(t *testing.T) {
			evidence := diagnose.Evidence{
				At: time.Now(), GroupsReading: diagnose.Reading{Status: diagnose.StatusOK},
				Overview: &diagnose.Overview{Groups: []diagnose.ListedGroup{{ID: "orders"}, {ID: "salaries"}}},
			}

			r := bottest.NewRig(t)
			r.Config.Teams = []routing.Team{{Name: "payroll", Channel: channel, Private: true, Groups: []string{"salaries"}}}
			r.Open(func(d *bot.Deps) { d.Collector = recordedCluster{evidence} })
			r.Begin()
			defer r.Stop()

			answer := bottest.AllWords(r.AnswerTo("which groups are there?"))
			if !strings.Contains(answer, "orders: ") || strings.Contains(answer, "salaries") != isListed {
				t.Errorf("with the team in %s:\n%s", channel, answer)
			}
		})
	}
}

func TestOnlyARedCardAnswersForTheClusterWhetherItCanWait(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.WantText(d.Slash(bottest.DeskAnna, "can I sleep?"), "Understood as group orders", "No, this needs somebody now", "Open incident:")
	})

	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		d.WantText(d.Slash(bottest.DeskAnna, "can I sleep?"), "Understood as the whole cluster")
	})
}

func TestAMessagesLogLinksItsGroupsCard(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"payments"}, func(t *testing.T, d *bottest.Desk) {
		ts, err := d.Double.Attach(bottest.DeskAnna, slackdouble.DefaultChannel, "", pollLine)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := d.Double.Shortcut(bottest.DeskAnna, slackdouble.DefaultChannel, ts, "Diagnose these logs"); err != nil {
			t.Fatal(err)
		}

		bottest.Pass(20 * time.Second)
		thread := d.Double.Thread(slackdouble.DefaultChannel, ts)
		d.WantText(thread[len(thread)-1], "Act now", "open incident")
	})
}

func TestALogKeepsItsStepWhileKafkaIsAway(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		evidence := diagnose.Evidence{At: time.Now(), WindowSeconds: 600, Target: diagnose.Target{Group: "payments"}}
		evidence.Cluster.Status = diagnose.StatusUnreachable
		evidence.Basics.Addresses = []diagnose.Address{{Address: "kafka:9092", Said: "connection refused", Fault: diagnose.ConnectionRefused}}

		r := bottest.NewRig(t)
		r.Open(func(d *bot.Deps) { d.Collector, d.Classify = recordedCluster{evidence}, rules.Classify })
		r.Begin()
		defer r.Stop()

		answer := bottest.AllWords(r.AnswerTo(pollLine))
		if !strings.Contains(answer, "reach Kafka") || !strings.Contains(answer, "For that, ") {
			t.Error(answer)
		}
	})
}
