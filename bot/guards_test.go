package bot_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestAJobThatPanicsIsSetAside(t *testing.T) {
	const log = "```2000-01-01T00:07:30Z WARN [Consumer clientId=c-1, groupId=orders] consumer poll timeout has expired.```"

	bottest.InFakeTime(t, func(t *testing.T) {
		r, ward := bottest.NewWatched(t)

		var panics atomic.Int32
		panicOnLogs := func(d *bot.Deps) {
			d.Classify = func(e diagnose.Evidence, limits diagnose.Limits) diagnose.Diagnosis {
				if e.Trigger != nil && e.LogText.Recognised > 0 {
					panics.Add(1)
					panic("a rule has broken")
				}
				return r.Oracle.Classify(e, limits)
			}
		}
		r.Open(panicOnLogs)
		r.Begin()

		bottest.Pass(5 * time.Minute)
		ward.Stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
		bottest.Pass(3 * time.Minute)

		thread := r.Slack.Cards()[0].TS
		r.Server.OnCommand(t.Context(), slack.Command{ID: "paste", ChannelID: "C-kafka", ThreadTS: thread, UserID: "U1", Text: log})
		bottest.Pass(time.Minute)
		if panics.Load() != 3 || !strings.Contains(r.Log.String(), "was set aside") {
			t.Errorf("there were %d panics, want 3; the log:\n%s", panics.Load(), r.Log)
		}

		r.Stop()
		r.Open(panicOnLogs)
		r.Begin()
		defer r.Stop()

		ward.Mend("orders")
		bottest.Pass(15 * time.Minute)
		if card := bottest.Title(r.Slack.Cards()[0].Post.Message); panics.Load() != 3 || !strings.Contains(card, "🟢") {
			t.Errorf("after a restart there were %d panics, and the card is %s", panics.Load(), card)
		}
	})
}

func TestAReloadKeepsTheWebhooksLastToken(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		unguarded := r.Config
		r.Config.WebhookTokens = []secret.Text{"s3cret"}
		r.Start()
		defer r.Stop()

		words, err := playbooks.Default()
		if err != nil {
			t.Fatal(err)
		}

		if err := r.Server.Reload(unguarded, words); err == nil {
			t.Error("a reload has removed the last token")
		}
		if code := r.Post(bottest.Webhook(bottest.Burst("3"))); code != http.StatusUnauthorized {
			t.Errorf("a webhook without a token gets %d", code)
		}
	})
}

func TestAPlanMutesOnlyItsOwnCluster(t *testing.T) {
	for cluster, isMuted := range map[string]bool{"kafka-prod": true, "kafka-staging": false} {
		t.Run(cluster, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r, ward := bottest.NewWatched(t)
				r.Config.Clusters = append(r.Config.Clusters, routing.Cluster{Name: "kafka-staging"})
				r.Start()
				defer r.Stop()

				proposal := r.AnswerTo("maintenance cluster for 2h in " + cluster)
				r.Click("confirm", richtext.ActionCommand, bottest.FindButton(proposal, richtext.ActionCommand).Value)
				bottest.Pass(5 * time.Minute)

				ward.Stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
				bottest.Pass(5 * time.Minute)
				if mentioned := r.Mentioned(); (len(mentioned) == 0) != isMuted {
					t.Errorf("after %q it mentions %q:\n%s", proposal.Text, mentioned, r.Slack.Thread())
				}
			})
		})
	}
}

func TestACommandMayNameAnyClusterWhereNoneIsConfigured(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()

		r.AnswerTo("group orders cluster other")
		if asked := r.Oracle.Requests(); len(asked) != 1 || asked[0].Target.Cluster != "other" {
			t.Errorf("it has diagnosed %+v", asked)
		}
	})
}
