//go:build long

package servertest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// 2,000 alerts about 200 groups in a minute, and Slack takes one message a second: what is
// critical is told first, and what has ended is known long before its thread says so.
func TestAStormIsToldInOrder(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.MaxNewThreads = 300
		r.Oracle.Set(diagnose.SessionTimeout, diagnose.Likely)
		r.Open(func(d *bot.Deps) { d.Poster = paced{r.Slack} })
		r.Begin()
		defer r.Stop()
		var storm [][]bottest.Alert
		for g := range 200 {
			severity := "warning"
			if g%20 == 19 {
				severity = "critical"
			}
			var members []bottest.Alert
			for p := range 10 {
				members = append(members, bottest.Alert{Name: "ConsumerLag", Starts: time.Now(),
					Labels: map[string]string{"consumergroup": fmt.Sprintf("g%03d", g), "partition": fmt.Sprint(p), "severity": severity}})
			}
			storm = append(storm, members)
			r.Deliver(bottest.Webhook(members...))
			bottest.Pass(300 * time.Millisecond)
		}
		for _, g := range []int{19, 99, 199} {
			bottest.Pass(time.Until(storm[g][0].Starts.Add(10 * time.Second)))
			if !strings.Contains(told(r), fmt.Sprintf("group g%03d", g)) {
				t.Errorf("10 s after it became critical, nobody was told of group %d", g)
			}
		}
		bottest.Pass(30 * time.Second)
		known := r.Slack.Cards()
		for _, m := range known { // whoever is on it gets a reply at the end
			r.Click(m.TS, richtext.ActionAcknowledge, m.Post.IncidentID+".0")
		}
		for _, members := range storm {
			for i := range members {
				members[i] = members[i].Over()
			}
			r.Deliver(bottest.Webhook(members...))
		}
		bottest.Pass(20 * time.Second)
		told := told(r)
		for _, m := range known {
			if group := groupIn.FindString(bottest.TextOf(m)); group == "" || !strings.Contains(told, "over: kafka-prod, "+group) {
				t.Errorf("20 s after its end, nobody was told that %q is over", group)
			}
		}
		if lists := strings.Count(told, " are over. "); len(known) < 90 || lists != 1 {
			t.Errorf("%d lists for %d threads, want one", lists, len(known))
		}
	})
}
