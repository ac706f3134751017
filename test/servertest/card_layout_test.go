package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// Teams may lay out the card their own way. A layout with a mistake, or one that Slack
// refuses, costs its looks and not the alert.
func TestOwnLayout(t *testing.T) {
	for name, x := range map[string]struct {
		card    string
		refused int
		own     bool
	}{
		"good":             {card: "{urgency}: {headline}\nOur notes: https://wiki.example/{class}", own: true},
		"with a mistake":   {card: "{urgency}: {headlin}"},
		"refused by Slack": {card: "{urgency}: {headline}", refused: 1},
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewReal(t)
				r.Config.Card = x.card
				if x.refused > 0 {
					r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "invalid_blocks", Times: x.refused})
				}
				r.Up()
				defer r.Close()
				r.Post(bottest.Webhook(bottest.Burst("3")))
				bottest.Pass(20 * time.Second)
				cards := r.Double.Messages(slackdouble.DefaultChannel)
				if len(cards) != 1 {
					t.Fatalf("%d cards\n%s", len(cards), r.Log)
				}
				header := cards[0].Blocks[0]["type"] == "header"
				if header == x.own || len(cards[0].Buttons()) == 0 {
					t.Errorf("the card is %v", cards[0].Blocks)
				}
				if told := strings.Contains(r.Log.String(), "layout"); told == x.own {
					t.Errorf("the log says:\n%s", r.Log)
				}
			})
		})
	}
}
