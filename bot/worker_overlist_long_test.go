//go:build long

package bot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// 2,000 alerts about 200 groups in a minute, and Slack takes one message a second: what is
// critical is told first, and what has ended is known long before its thread says so.
func TestAStormIsToldInOrder(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.MaxNewThreads = 300
		r.oracle.set(diagnose.SessionTimeout, diagnose.Likely)
		r.open(func(d *Deps) { d.Poster = paced{r.slack} })
		r.begin()
		defer r.stop()
		var storm [][]one
		for g := range 200 {
			severity := "warning"
			if g%20 == 19 {
				severity = "critical"
			}
			var members []one
			for p := range 10 {
				members = append(members, one{name: "ConsumerLag", starts: time.Now(),
					labels: map[string]string{"consumergroup": fmt.Sprintf("g%03d", g), "partition": fmt.Sprint(p), "severity": severity}})
			}
			storm = append(storm, members)
			r.deliver(webhook(members...))
			pass(300 * time.Millisecond)
		}
		for _, g := range []int{19, 99, 199} {
			pass(time.Until(storm[g][0].starts.Add(10 * time.Second)))
			if !strings.Contains(r.told(), fmt.Sprintf("group g%03d", g)) {
				t.Errorf("10 s after it became critical, nobody was told of group %d", g)
			}
		}
		pass(30 * time.Second)
		known := r.slack.roots()
		for _, m := range known { // whoever is on it gets a reply at the end
			r.click(m.ts, playbooks.ActionAcknowledge, m.post.IncidentID+".0")
		}
		for _, members := range storm {
			for i := range members {
				members[i] = members[i].over()
			}
			r.deliver(webhook(members...))
		}
		pass(20 * time.Second)
		told := r.told()
		for _, m := range known {
			if group := groupIn.FindString(text1(m)); group == "" || !strings.Contains(told, "over: kafka-prod, "+group) {
				t.Errorf("20 s after its end, nobody was told that %q is over", group)
			}
		}
		if lists := strings.Count(told, " are over. "); len(known) < 90 || lists != 1 {
			t.Errorf("%d lists for %d threads, want one", lists, len(known))
		}
	})
}
