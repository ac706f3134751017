package bot_test

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func loadShopsFirstStep(t *testing.T) *playbooks.Set {
	t.Helper()

	builtIn, _ := playbooks.Default()
	book, _ := builtIn.Show(diagnose.GroupWithoutMembers)

	set, err := playbooks.Load(fstest.MapFS{"shop.yaml": {Data: []byte(`
extends: group-without-members
teams: [shop]
steps:
  - id: wake-the-shop
    title: Wake the shop
    text: It sleeps.
    safety: restart
    remedy: restart-consumer
    before: ` + book.Steps[0].ID)}})
	if err != nil {
		t.Fatal(err)
	}

	return set
}

func TestATeamsStepReachesOnlyItsCardsAndAnswers(t *testing.T) {
	set := loadShopsFirstStep(t)

	for group, isShops := range map[string]bool{"orders": true, "billing": false} {
		bottest.InFakeTime(t, func(t *testing.T) {
			rig, ward := bottest.NewWatched(t)
			rig.Config.Commands = map[string]string{"restart-consumer": "shopctl restart {group}"}
			rig.Config.Teams = []routing.Team{{Name: "shop", Channel: "C0123SHOP", Groups: []string{"orders*"}}}

			rig.Open(func(deps *bot.Deps) { deps.Playbooks = set })
			rig.Begin()
			defer rig.Stop()

			bottest.Pass(5 * time.Minute)
			ward.Stop(group, diagnose.GroupWithoutMembers, 3*time.Minute)
			bottest.Pass(3 * time.Minute)

			next, _ := rig.Server.Playbooks().Next(ward.Diagnose(group), nil)

			for what, text := range map[string]string{
				"the card":           rig.Slack.Cards()[0].Post.Message.Next.String(),
				"the answer":         rig.AnswerTo("group " + group).Next.String(),
				"a diagnosis's step": next.View.Command,
			} {
				if strings.Contains(text, "shopctl restart "+group) != isShops {
					t.Errorf("%s for %s: %s", what, group, text)
				}
			}
		})
	}
}
