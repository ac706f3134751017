package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

func TestGreenCardSaysHowLongItsAcknowledgementHolds(t *testing.T) {
	sample.SkipLong(t)
	for _, acknowledged := range []bool{true, false} {
		atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
			if acknowledged {
				d.mention(deskAnna, "ack")
			}
			d.wantText(d.slash(deskAnna, "status"), "open incidents: 1")
			d.ward.mend("orders")
			pass(5 * time.Minute)
			d.wantText(d.slash(deskAnna, "status"), "open incidents: 0")
			card := strings.Join(strings.Fields(d.card().Terminal()), " ")
			until := "I mention nobody if it recurs before " + d.state().Gone.Add(10*time.Minute).UTC().Format("15:04")
			if !strings.Contains(card, "Over") || strings.Contains(card, until) != acknowledged {
				t.Errorf("acknowledged: %v; the card is\n%s", acknowledged, card)
			}
		})
	}
}

func TestAGroupTakesItsOutageAlongToItsOwnCard(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		stopped := time.Now().Add(-3 * time.Minute)
		d.oracle.change(func(o *oracle) { o.host = "10.0.0.1" })
		for _, group := range []string{"billing", "orders"} {
			d.ward.stop(group, diagnose.SlowBatch, 3*time.Minute)
		}
		pass(10 * time.Minute)
		d.wantText(d.card(), "2 groups stopped")
		d.ward.stop("orders", diagnose.OpenTransaction, 0)
		pass(3 * time.Minute)
		d.ward.mend("orders")
		pass(4 * time.Minute)
		cards := d.double.Messages(slackdouble.DefaultChannel)
		if len(cards) != 2 {
			t.Fatalf("%d cards", len(cards))
		}
		d.wantText(cards[1], "orders is reading again", stopped.UTC().Format("15:04"))
		d.slash(deskAnna, "postmortem orders")
		thread := d.double.Thread(slackdouble.DefaultChannel, cards[1].TS)
		if files := thread[len(thread)-1].Files; len(files) != 1 || !strings.Contains(string(files[0].Content), "it was on that of incident inc1") {
			t.Errorf("the postmortem is %+v", files)
		}
	})
}

func TestUnacknowledgingAGreenCardBringsAMentionForItsRelapse(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, []string{"orders"}, func(t *testing.T, d *desk) {
		d.mention(deskAnna, "ack")
		d.ward.mend("orders")
		pass(10 * time.Minute)
		d.wantText(d.mention(deskAnna, "can I sleep?"), "it is over", "I mention nobody", "press Unacknowledge")
		d.press(deskAnna, d.card(), "Unacknowledge")
		relapsed := time.Now()
		d.ward.stop("orders", diagnose.SlowBatch, 0)
		pass(6 * time.Minute)
		if st := d.state(); st.Occurrence != 2 || !st.Called.After(relapsed) {
			t.Errorf("occurrence %d, last mention at %s", st.Occurrence, st.Called)
		}
	})
}

func TestHistoryKeepsTheCauseOfTheFirstOccurrence(t *testing.T) {
	sample.SkipLong(t)
	atDesk(t, nil, nil, func(t *testing.T, d *desk) {
		for _, class := range []diagnose.Class{diagnose.SlowBatch, diagnose.GroupWithoutMembers} {
			d.ward.stop("orders", class, 3*time.Minute)
			pass(6 * time.Minute)
			d.ward.mend("orders")
			pass(5 * time.Minute)
		}
		d.wantText(d.slash(deskAnna, "history orders"), "2 times", "the first time: a consumer hangs")
	})
}
