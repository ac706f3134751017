package servertest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// rewriteDiagnoses changes what the desk's checks find from now on.
func rewriteDiagnoses(d *bottest.Desk, change func(*diagnose.Diagnosis)) {
	d.Oracle.Change(func(o *bottest.Oracle) {
		say := o.Say
		o.Say = func(ctx context.Context, request diagnose.Request) (diagnose.Diagnosis, error) {
			found, err := say(ctx, request)
			change(&found)
			return found, err
		}
	})
}

// classifyRecording runs the rules on one check of a real cluster, as if it were made now.
func classifyRecording(t *testing.T, name string) func(*diagnose.Diagnosis) {
	evidence := evidencetest.ReadPacked(t, "../../diagnose/rules/testdata/"+name+".json.gz")

	return func(found *diagnose.Diagnosis) {
		*found = rules.Classify(evidence, diagnose.DefaultLimits())
		found.At = time.Now()
	}
}

// Broker 3 was restarted twice for more slots, which evicted two sessions from the full cache of broker 1.
func TestAdvisedRestartsAreNoTroubleOfTheirOwn(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		rewriteDiagnoses(d, classifyRecording(t, "advised-restart"))
		d.Post(bottest.Webhook(bottest.Alert{Name: "KafkaFetchSessionErrors", Starts: time.Now()}))
		bottest.Pass(2 * time.Minute)

		d.WantText(d.Card(), "🟡 Broker 1's fetch session cache", diagnose.SettingCacheSlots)
	})
}

// A client of broker 2 gets error 71, against which a larger cache is no help. Broker 3 then needs one.
func TestNoDontContradictsAnotherTroubleOfItsCard(t *testing.T) {
	const warning = "Don't enlarge the cache"

	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		rewriteDiagnoses(d, classifyRecording(t, "error-70-gets-71"))
		d.Post(bottest.Webhook(bottest.Alert{Name: "KafkaFetchSessionErrors", Starts: time.Now()}))
		bottest.Pass(time.Minute)
		d.WantText(d.Card(), warning)

		rewriteDiagnoses(d, func(found *diagnose.Diagnosis) {
			found.Findings = append(found.Findings, diagnose.Finding{
				Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait,
				Headline: "Broker 3's fetch session cache is thrashing",
			})
		})
		bottest.Pass(2 * time.Minute)

		d.WantText(d.Card(), "Broker 3's fetch session cache is thrashing", "INVALID_FETCH_SESSION_EPOCH")
		if card := d.Card().Terminal(); strings.Contains(card, warning) {
			t.Errorf("the card warns against the fix of its other trouble:\n%s", card)
		}
	})
}

func TestTheEndOfItsAlertLeavesARecoveredCardAlone(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		alert := bottest.Lagging("orders")
		d.Post(bottest.Webhook(alert))
		d.Ward.Mend("orders")
		bottest.Pass(5 * time.Minute)

		d.WantText(d.Card(), "🟢")
		recovered := d.Card().Terminal()

		d.Post(bottest.Webhook(alert.Over()))
		bottest.Pass(3 * time.Minute)

		if got := d.Card().Terminal(); got != recovered {
			t.Errorf("the card was\n%s\nand has become\n%s", recovered, got)
		}
	})
}

// The bot couldn't read __consumer_offsets, so it can't tell why the consumer is evicted. Lag stays at 0.
func TestRepeatedLossesWithoutACauseHoldTheirCard(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		rewriteDiagnoses(d, classifyRecording(t, "evicted-again"))
		rewriteDiagnoses(d, func(found *diagnose.Diagnosis) {
			found.Health[0].Signs[0].Since = time.Now().Truncate(2 * time.Minute)
		})
		d.Post(bottest.Webhook(bottest.Lagging("gamid")))

		for range 10 {
			bottest.Pass(time.Minute)
			d.WantText(d.Card(), "🟠 Group gamid keeps losing consumers")
		}
	})
}

func TestLaterEvictionsReplaceAGuessedCrashLoop(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Stop("orders", diagnose.CrashLoop, 3*time.Minute)
		bottest.Pass(3 * time.Minute)

		d.Ward.Stop("orders", diagnose.SessionTimeout, 6*time.Minute)
		rewriteDiagnoses(d, func(found *diagnose.Diagnosis) {
			found.Findings[0].Facts = []diagnose.Fact{
				diagnose.FactTime("dropped_at", time.Now()), diagnose.FactSeconds("loop_seconds", time.Minute),
			}
		})
		bottest.Pass(2 * time.Minute)

		d.WantText(d.Card(), "playbook: session timeout")
	})
}

func TestAnAlertOnAnEndedCardIsShownAlthoughItsDiagnosisIsLate(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Mend("orders")
		bottest.Pass(30 * time.Minute)
		ended := d.Card().Terminal()

		d.Oracle.After(time.Hour, diagnose.Quiet, diagnose.Confirmed)
		d.Post(bottest.Webhook(bottest.Lagging("orders")))
		bottest.Pass(d.Config.FirstVerdict + time.Second)

		messages := d.Double.Messages(slackdouble.DefaultChannel)
		d.WantText(messages[len(messages)-1], "I'm looking into")
		if got := d.Card().Terminal(); got != ended {
			t.Errorf("the ended card has become\n%s", got)
		}
	})
}

func TestALateAlertLeavesItsEndedCardAlone(t *testing.T) {
	bottest.AtDesk(t, nil, []string{"orders"}, func(t *testing.T, d *bottest.Desk) {
		d.Ward.Mend("orders")
		bottest.Pass(5 * time.Minute)
		edited := d.State().Edited

		late := bottest.Lagging("orders")
		d.Post(bottest.Webhook(late))
		bottest.Pass(3 * time.Minute)
		d.Post(bottest.Webhook(late.Over()))
		bottest.Pass(3 * time.Minute)

		state := d.State()
		if _, resolved := state.Counts(); resolved != 1 || !state.Edited.Equal(edited) {
			t.Errorf("the card has %d resolved alerts, and was edited at %s, after %s", resolved, state.Edited, edited)
		}
	})
}

func TestAlertsWithOneUndecidedAnswerShareACard(t *testing.T) {
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		rewriteDiagnoses(d, func(found *diagnose.Diagnosis) {
			found.Findings = bottest.NewDiagnosis(diagnose.Undecided, diagnose.Open).Findings
			found.Findings[0].Urgency = diagnose.CanWait
			found.Findings[0].Alternatives = []diagnose.Alternative{{Class: diagnose.CacheThrash}, {Class: diagnose.MisroutedSessions}}
		})

		d.Oracle.Change(func(o *bottest.Oracle) { o.KeepsSubjects = true })

		for _, alert := range []bottest.Alert{
			bottest.Burst("3"),
			{Name: "KafkaFetchSessionLiveEvictions", Labels: map[string]string{"instance": "10.0.0.3:9404"}},
			{Name: "KafkaClientLogErrors", Note: "FETCH_SESSION_ID_NOT_FOUND in the logs"},
		} {
			d.Post(bottest.Webhook(alert.Again()))
			bottest.Pass(2 * time.Minute)
		}

		if len(d.Double.Messages(slackdouble.DefaultChannel)) != 1 || len(d.State().ListAlerts()) != 3 {
			t.Errorf("want one card with three alerts:\n%s", d.Shown())
		}
	})
}
