package servertest_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

const (
	tableBlock = "data_table"
	// anyBlock stands in every list of blocks.
	anyBlock = `"type"`
)

// sayWithTable has every diagnosis find one cause, whose evidence has a table.
func sayWithTable(r *bottest.Real, urgency diagnose.Urgency) {
	r.Oracle.Change(func(o *bottest.Oracle) {
		o.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			diagnosis := bottest.NewDiagnosis(diagnose.ProcessGone, diagnose.Confirmed)
			diagnosis.Findings[0].Urgency = urgency
			diagnosis.Partitions = []diagnose.PartitionLine{{Partition: "stalled-0", StandsOut: true}}

			return diagnosis, nil
		}
	})
}

// openOutageWithTable starts a server, and sends it an alert that gets a card, a mention and evidence.
func openOutageWithTable(r *bottest.Real) {
	r.Config.Call = routing.Call{Who: []string{slackdouble.DefaultUser}, Again: time.Minute}
	sayWithTable(r, diagnose.ActNow)
	r.Up()
	r.Post(bottest.Webhook(bottest.Lagging("orders")))
}

func failOnBlocks(r *bottest.Real, fault slackdouble.Fault) {
	fault.Times = slackdouble.Always

	for _, method := range []string{"chat.postMessage", "chat.update"} {
		fault.Method = method
		r.Double.Inject(fault)
	}
}

// listEvidenceReplies returns the replies that tell what the table shows.
func listEvidenceReplies(r *bottest.Real) (replies []*slackdouble.Message) {
	card := onlyCard(r)
	for _, reply := range r.Double.Thread(card.Channel, card.TS)[1:] {
		if strings.Contains(bottest.BlocksText(reply), "stalled-0") {
			replies = append(replies, reply)
		}
	}

	return replies
}

func countMentions(r *bottest.Real) int {
	card := onlyCard(r)
	return len(bottest.KeepMentions(r.Double.Thread(card.Channel, card.TS)))
}

func TestEvidenceWhoseTableMakesSlackFailArrivesWithoutIt(t *testing.T) {
	for name, fault := range map[string]slackdouble.Fault{
		"internal_error": {Blocks: tableBlock, Word: "internal_error"},
		"status 500":     {Blocks: tableBlock, Status: http.StatusInternalServerError},
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewReal(t)
				failOnBlocks(r, fault)
				openOutageWithTable(r)
				defer r.Close()

				bottest.Pass(45 * time.Second)

				if replies := listEvidenceReplies(r); len(replies) != 1 {
					t.Errorf("%d replies have the evidence, want one:\n%s\n%s", len(replies), r.Shown(), r.Log)
				}
				wantUndelivered(r.Rig, 0)
			})
		})
	}
}

// Status 503 gives no reason to simplify the evidence, which therefore waits for as long as the fault lasts.
func TestMentionsPassEvidenceThatWaits(t *testing.T) {
	countAfter := func(faults ...slackdouble.Fault) (mentions, evidence int) {
		bottest.InFakeTime(t, func(t *testing.T) {
			r := bottest.NewReal(t)
			for _, fault := range faults {
				r.Double.Inject(fault)
			}

			openOutageWithTable(r)
			defer r.Close()

			bottest.Pass(5 * time.Minute)
			mentions = countMentions(r)
			evidence = len(listEvidenceReplies(r))
		})

		return mentions, evidence
	}

	want, _ := countAfter()
	mentions, evidence := countAfter(slackdouble.Fault{
		Method: "chat.postMessage", Blocks: tableBlock, Status: http.StatusServiceUnavailable, Times: slackdouble.Always,
	})

	if want < 2 || mentions != want || evidence != 0 {
		t.Errorf("%d mentions beside %d replies with evidence, want %d mentions while the evidence waits", mentions, evidence, want)
	}
}

func TestAMentionArrivesAsTextIfAllBlocksMakeSlackFail(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		failOnBlocks(r, slackdouble.Fault{Blocks: anyBlock, Word: "internal_error"})
		openOutageWithTable(r)
		defer r.Close()

		bottest.Pass(75 * time.Second)

		card := onlyCard(r)
		mentions := 0
		for _, message := range r.Double.Thread(card.Channel, card.TS) {
			mentions += strings.Count(message.Text, "<@"+slackdouble.DefaultUser+">")
		}

		if mentions == 0 {
			t.Errorf("nobody was mentioned:\n%s\n%s", r.Shown(), r.Log)
		}
	})
}

func TestACardIsWholeAfterSlackHasFailedForEveryMessage(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Double.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "internal_error", Times: 3})
		openOutageWithTable(r)
		defer r.Close()

		bottest.Pass(55 * time.Second)

		if card := onlyCard(r); len(card.Buttons()) == 0 {
			t.Errorf("the card has no buttons: %s", bottest.BlocksText(card))
		}
		if replies := listEvidenceReplies(r); len(replies) != 1 || !strings.Contains(bottest.BlocksText(replies[0]), tableBlock) {
			t.Errorf("want the evidence once, with its table:\n%s", r.Shown())
		}
	})
}
