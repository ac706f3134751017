package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestGreenCardSaysHowLongItsAcknowledgementHolds(t *testing.T) {
	sample.SkipLong(t)
	for _, acknowledged := range []bool{true, false} {
		bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
			if acknowledged {
				d.Mention(bottest.DeskAnna, "ack")
			}
			d.WantText(d.Slash(bottest.DeskAnna, "status"), "open incidents: 1")
			d.Ward.Mend("orders")
			bottest.Pass(5 * time.Minute)
			d.WantText(d.Slash(bottest.DeskAnna, "status"), "open incidents: 0")
			card := strings.Join(strings.Fields(d.Card().Terminal()), " ")
			until := "I mention nobody if it recurs before " + d.State().Lead().Episode.Ended.Add(10*time.Minute).UTC().Format("15:04")
			if !strings.Contains(card, "Over") || strings.Contains(card, until) != acknowledged {
				t.Errorf("acknowledged: %v; the card is\n%s", acknowledged, card)
			}
		})
	}
}

func TestUnacknowledgingAGreenCardBringsAMentionForItsRelapse(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Mention(bottest.DeskAnna, "ack")
		d.Ward.Mend("orders")
		bottest.Pass(10 * time.Minute)
		d.WantText(d.Mention(bottest.DeskAnna, "can I sleep?"), "it is over", "I mention nobody", "press Unacknowledge")
		d.Press(bottest.DeskAnna, d.Card(), "Unacknowledge")
		relapsed := time.Now()
		d.Ward.Stop("orders", diagnose.GroupWithoutMembers, 0)
		bottest.Pass(6 * time.Minute)
		if st := d.State(); st.Occurrence != 2 || !st.Mentions.Last.After(relapsed) {
			t.Errorf("occurrence %d, last mention at %s", st.Occurrence, st.Mentions.Last)
		}
	})
}

func TestHistoryKeepsTheCauseOfTheFirstOccurrence(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		for _, class := range []diagnose.Class{diagnose.SlowBatch, diagnose.StuckPartition} {
			d.Ward.Stop("orders", class, 3*time.Minute)
			bottest.Pass(6 * time.Minute)
			d.Ward.Mend("orders")
			bottest.Pass(5 * time.Minute)
		}
		d.WantText(d.Slash(bottest.DeskAnna, "history orders"), "2 times", "the first time: a consumer hangs")
	})
}

func TestMoreOnAnOldAnswerLeavesOutALaterOutage(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Mend("orders")
		bottest.Pass(20 * time.Minute)
		healthy := d.Slash(bottest.DeskAnna, "group orders")

		d.Ward.Stop("orders", diagnose.GroupWithoutMembers, 0)
		bottest.Pass(5 * time.Minute)
		d.WantText(d.Card(), "Act now")

		d.Press(bottest.DeskAnna, healthy, "More")

		if more := d.Private(bottest.DeskAnna).Terminal(); strings.Contains(more, "Act now") {
			t.Errorf("the old answer's details stand under the new headline:\n%s", more)
		}
	})
}
