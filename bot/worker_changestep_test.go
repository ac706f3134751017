package bot

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// hangAfterAQuota stops the group orders a minute after its client id got a quota.
func (d *desk) hangAfterAQuota(later ...diagnose.Change) {
	set := time.Now().Add(-4 * time.Minute)
	quota := diagnose.Change{
		Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "shop"}, Kind: diagnose.ChangeSetting,
		Key: "consumer_byte_rate", After: "2048", From: set.Add(-time.Minute), To: set,
	}
	orders := diagnose.Group{ID: "orders", Snapshots: []diagnose.GroupSnapshot{{Members: []diagnose.Member{{ClientID: "shop"}}}}}
	d.oracle.change(func(o *oracle) {
		say := o.say
		o.say = func(ctx context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, q)
			if found.Primary().Class == diagnose.Quiet {
				found.RuledOut = []diagnose.RuledOut{{Class: diagnose.SlowBatch, Because: "it commits"}}
			}
			read := diagnose.Comparison{Aspect: quota.Aspect, Reading: diagnose.Reading{Status: diagnose.StatusOK, AsOf: found.At}, Since: set.Add(-time.Hour)}
			found.Changes = journal.Report(&diagnose.Evidence{
				At: found.At, Target: q.Target, Groups: []diagnose.Group{orders},
				Changes: &diagnose.Changes{List: append([]diagnose.Change{quota}, listMadeBy(found.At, later)...), Compared: []diagnose.Comparison{read}},
			}, found)
			return found, err
		}
	})
	d.ward.stop("orders", diagnose.SlowBatch, 3*time.Minute)
	pass(5 * time.Minute)
}

func listMadeBy(at time.Time, all []diagnose.Change) []diagnose.Change {
	return slices.DeleteFunc(slices.Clone(all), func(c diagnose.Change) bool { return c.To.After(at) })
}

func TestAStepGetsNoCreditAfterALaterChange(t *testing.T) {
	sample.SkipLong(t)
	for after, named := range map[time.Duration]bool{-30 * time.Second: false, 30 * time.Second: true} {
		atDesk(t, nil, nil, func(t *testing.T, d *desk) {
			at := time.Now().Add(5*time.Minute + after)
			d.hangAfterAQuota(diagnose.Change{
				Aspect: diagnose.AspectQuotas, Of: diagnose.Entity{Kind: diagnose.EntityClient, Name: "shop"}, Kind: diagnose.ChangeSetting,
				Key: "request_percentage", Before: "5", From: at, To: at,
			})
			d.press(deskAnna, d.card(), "Done → next")
			pass(45 * time.Second)
			d.ward.mend("orders")
			pass(20 * time.Minute)
			var thread string
			for _, m := range d.double.Thread(slackdouble.DefaultChannel, d.card().TS) {
				thread += " " + strings.Join(strings.Fields(m.Terminal()), " ")
			}
			if strings.Contains(thread, "That worked") == named || strings.Contains(thread, "may be what helped") != named {
				t.Errorf("a change %s after the step:\n%s", after, thread)
			}
		})
	}
}

func TestDoneOnTheStepAboutAChange(t *testing.T) {
	sample.SkipLong(t)
	const step = "ask-about-the-change"
	for _, recovers := range sample.Every(2, []bool{true, false}) {
		atDesk(t, nil, nil, func(t *testing.T, d *desk) {
			d.hangAfterAQuota()
			d.wantText(d.card(), "Just before", "consumer_byte_rate=2048", "Next", "is meant", "--delete-config consumer_byte_rate")
			d.press(deskAnna, d.card(), "Done → next")
			if recovers {
				d.ward.mend("orders")
			}
			pass(20 * time.Minute)
			st := d.state()
			if len(st.Done) != 1 || st.Done[0].Step != step || st.Done[0].Worked || st.Done[0].Uncredited != recovers { // nobody has removed the quota
				t.Fatalf("it recovers: %t, and the steps are %+v", recovers, st.Done)
			}
			var thread string
			for _, m := range append(d.double.Thread(slackdouble.DefaultChannel, d.card().TS), d.card()) {
				thread += m.Terminal()
			}
			if strings.Contains(thread, "It is better now") != recovers || !recovers && strings.Contains(thread, "Fixed") {
				t.Errorf("it recovers: %t, and the thread is\n%s", recovers, thread)
			}
			if recovers {
				return
			}
			steps := d.server.Playbooks().Steps(*st.Diagnosis)
			if card := d.card().Terminal(); steps[0].ID != step || strings.Contains(card, "--delete-config") {
				t.Errorf("the steps begin with %s, and the card is\n%s", steps[0].ID, card)
			}
			d.press(deskAnna, d.card(), "Done → next")
			if done := d.state().Done; len(done) != 2 || done[1].Step != steps[1].ID {
				t.Errorf("%+v, want %s next", done, steps[1].ID)
			}
		})
	}
}
