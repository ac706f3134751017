package servertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// hangAfterAQuota stops the group orders a minute after its client id got a quota.
func hangAfterAQuota(d *bottest.Desk, later ...diagnose.Change) {
	set := time.Now().Add(-4 * time.Minute)
	quota := diagnose.Change{
		Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "shop"}, Kind: diagnose.ChangeSetting,
		Key: "consumer_byte_rate", After: "2048", From: set.Add(-time.Minute), To: set,
	}
	orders := diagnose.Group{ID: "orders", Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{ClientID: "shop"}}}}}
	d.Oracle.Change(func(o *bottest.Oracle) {
		say := o.Say
		o.Say = func(ctx context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, q)
			if found.Primary().Class == diagnose.Quiet {
				found.RuledOut = []diagnose.RuledOut{{Class: diagnose.SlowBatch, Because: "it commits"}}
			}
			read := diagnose.Comparison{Aspect: quota.Aspect, Reading: diagnose.Reading{Status: diagnose.StatusOK, AsOf: found.At}, Since: set.Add(-time.Hour)}
			found.Changes = changelog.Report(&diagnose.Evidence{
				At: found.At, Target: q.Target, Groups: []diagnose.Group{orders},
				Changes: &diagnose.Changes{List: append([]diagnose.Change{quota}, listMadeBy(found.At, later)...), Compared: []diagnose.Comparison{read}},
			}, found)
			return found, err
		}
	})
	d.Ward.Stop("orders", diagnose.SlowBatch, 3*time.Minute)
	bottest.Pass(5 * time.Minute)
}

func listMadeBy(at time.Time, all []diagnose.Change) []diagnose.Change {
	return slices.DeleteFunc(slices.Clone(all), func(c diagnose.Change) bool { return c.To.After(at) })
}

func TestAStepGetsNoCreditAfterALaterChange(t *testing.T) {
	sample.SkipLong(t)
	for after, named := range map[time.Duration]bool{-30 * time.Second: false, 30 * time.Second: true} {
		bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
			at := time.Now().Add(5*time.Minute + after)
			hangAfterAQuota(d, diagnose.Change{
				Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "shop"}, Kind: diagnose.ChangeSetting,
				Key: "request_percentage", Before: "5", From: at, To: at,
			})
			d.Press(bottest.DeskAnna, d.Card(), "Done → next")
			bottest.Pass(45 * time.Second)
			d.Ward.Mend("orders")
			bottest.Pass(20 * time.Minute)
			if step := d.State().Done[0]; step.Worked == named || (step.Later != nil) != named {
				t.Errorf("a change %s after the step: %+v", after, step)
			}
		})
	}
}

func TestDoneOnTheStepAboutAChange(t *testing.T) {
	sample.SkipLong(t)
	const step = "ask-about-the-change"
	for _, recovers := range sample.Every(2, []bool{true, false}) {
		bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
			hangAfterAQuota(d)
			d.WantText(d.Card(), "Just before", "consumer_byte_rate=2048", "Next", "is meant", "--delete-config consumer_byte_rate")
			d.Press(bottest.DeskAnna, d.Card(), "Done → next")
			if recovers {
				d.Ward.Mend("orders")
			}
			bottest.Pass(20 * time.Minute)
			st := d.State()
			if len(st.Done) != 1 || st.Done[0].Step != step || st.Done[0].Worked || st.Done[0].Uncredited != recovers { // nobody has removed the quota
				t.Fatalf("it recovers: %t, and the steps are %+v", recovers, st.Done)
			}
			var thread string
			for _, m := range append(d.Double.Thread(slackdouble.DefaultChannel, d.Card().TS), d.Card()) {
				thread += m.Terminal()
			}
			if strings.Contains(thread, "No change so far") == recovers || strings.Contains(thread, "Fixed") {
				t.Errorf("it recovers: %t, and the thread is\n%s", recovers, thread)
			}
			if recovers {
				return
			}
			steps := d.Server.Playbooks().Steps(*st.Diagnosis())
			if card := d.Card().Terminal(); steps[0].ID != step || strings.Contains(card, "--delete-config") {
				t.Errorf("the steps begin with %s, and the card is\n%s", steps[0].ID, card)
			}
			d.Press(bottest.DeskAnna, d.Card(), "Done → next")
			if done := d.State().Done; len(done) != 2 || done[1].Step != steps[1].ID {
				t.Errorf("%+v, want %s next", done, steps[1].ID)
			}
		})
	}
}
