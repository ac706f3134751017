package servertest_test

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// wantAnswers asks each question in the diagnosis's thread, and expects each of the texts once in its answer.
func wantAnswers(t *testing.T, diagnosis diagnose.Diagnosis, wanted map[string][]string) {
	t.Helper()

	bottest.InFakeTime(t, func(t *testing.T) {
		thread := openCaseThread(t, diagnosis)
		defer thread.Close()

		for question, texts := range wanted {
			answer := thread.ask(question)
			for _, text := range texts {
				if strings.Count("\n"+answer, text) != 1 {
					t.Errorf("%q is answered with\n%s\nwant %q once", question, answer, text)
				}
			}
		}
	})
}

func TestQuestionsOnThrashingGetTheCauseAndTheCalculation(t *testing.T) {
	const (
		cause       = "Broker 3's fetch session cache is thrashing."
		noBurst     = "errors came too long after its start"
		calculation = "Calculation: room for clients outside groups"
	)

	wantAnswers(t, diagnoseCase(t, "cache-thrash/after-restart"), map[string][]string{
		"is this a restart burst or thrashing?": {"\n" + cause, noBurst, calculation},
		"why 10000?":                            {cause, noBurst, calculation},
		"where does that number come from?":     {cause, calculation},
		"why? and is it a burst?":               {noBurst, calculation},
		"how many slots do I need?":             {"slots=10000", calculation},
	})
}

func TestARestartBesideThrashingIsNotTakenForTheCause(t *testing.T) {
	diagnosis := diagnoseCase(t, "cache-thrash/after-restart")
	diagnosis.Findings = append(diagnosis.Findings, diagnoseCase(t, "restart-burst/recorded-during").Primary())
	diagnosis.RuledOut = nil

	want := []string{"cache is thrashing.", "broker 3 restarted, but that doesn't explain the evictions"}
	wantAnswers(t, diagnosis, map[string][]string{"is this a restart burst or thrashing?": want, "is it a restart burst?": want})
}

func TestWhoTakesTheSlots(t *testing.T) {
	const clients = "price-* (60), billing (21)"

	diagnosis := diagnoseCase(t, "cache-thrash/after-restart")
	diagnosis.Findings[0].Facts = append(diagnosis.Findings[0].Facts, diagnose.FactText("top_clients", clients))

	want := []string{"on broker 3, by client id: " + clients, "clients that join no group"}
	wantAnswers(t, diagnosis, map[string][]string{
		"who takes the slots?":                    want,
		"which groups are using the cache slots?": want,
		"what is filling the fetch session cache": want,
	})
}

func TestAQuestionOnABurstGetsWhatRulesOutThrashing(t *testing.T) {
	wantAnswers(t, diagnoseCase(t, "restart-burst/recorded-during"), map[string][]string{
		"how do you know it is not thrashing?": {"Broker 3 restarted", "Ruled out so far", "thrashing: the cache has room"},
	})
}

func TestQuestionsOnAnEvictionGetItsTrigger(t *testing.T) {
	want := []string{"Trigger: session timeout", "Poll timeout: it sent no LeaveGroup", "Missing SyncGroup:", "Next: "}

	wantAnswers(t, diagnoseCase(t, "session-timeout/live-3.9.2"), map[string][]string{
		"poll timeout, session timeout or sync race?": want,
		"which trigger was it?":                       {"Trigger: session timeout", "Next: "},
		"is this a restart burst or thrashing?":       append(want, "a lost fetch session evicts no consumer"),
		"was it a session timeout or a poll timeout?": append(want, "\nGroup payments-b9lp lost a consumer"),
	})
}
