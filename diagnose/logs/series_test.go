package logs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// wave is one fetch error for each of some clients of a broker, within 20 s.
func wave(message string, broker, clients int, offset time.Duration) []event {
	message = strings.NewReplacer("consumer-pay-1", "pay-{i}", "Node 4", fmt.Sprint("Node ", broker)).Replace(message)
	return series(message, offset, clients, 20*time.Second/time.Duration(clients))
}

func hasClass(diagnosis diagnose.Diagnosis, class diagnose.Class) bool {
	return slices.ContainsFunc(diagnosis.Findings, func(finding diagnose.Finding) bool { return finding.Class == class })
}

func TestTheLimitOnFindingsKeepsTheCause(t *testing.T) {
	for _, clients := range []int{40, 501, 900} {
		first := wave(sessionLost, 1, clients, 0)
		second := wave(sessionLost, 1, clients, 125*time.Second)
		yesterday := wave(sessionLost, 1, clients, -24*time.Hour)

		burst := diagnoseEvents(t, yesterday, first).Primary()
		if burst.Class != diagnose.RestartBurst || !strings.HasPrefix(burst.Summary, fmt.Sprint(clients, " clients got one")) {
			t.Errorf("one error for each of %d clients: %s: %s", clients, burst.Class, burst.Summary)
		}

		// Only the clients that lost their place first are hit again.
		for _, again := range [][]event{second, second[:1]} {
			if got := diagnoseEvents(t, first, again).Primary(); got.Class != diagnose.CacheThrash {
				t.Errorf("%d of %d clients are hit again: %s", len(again), clients, got.Headline)
			}
		}
	}
}

func TestARollingRestartIsNoThrashing(t *testing.T) {
	for _, clients := range []int{1, 4, 150} {
		var log []event
		for broker := range 6 {
			log = append(log, wave(sessionLost, broker, clients, time.Duration(broker)*100*time.Second)...)
		}

		got := diagnoseEvents(t, log).Primary()
		isOpen := got.Class == diagnose.Undecided && got.Alternatives[0].Class == diagnose.RestartBurst
		if got.Class != diagnose.RestartBurst && !isOpen {
			t.Errorf("%d clients: %s", clients, got.Headline)
		}
	}
}

func TestOneErrorHidesNoFloodOfTheOther(t *testing.T) {
	for _, offset := range []time.Duration{-time.Minute, time.Minute, 25 * time.Minute} {
		for _, broker := range []int{2, 4} {
			got := diagnoseEvents(t, series(epochWrong, 0, 30, 6*time.Second), wave(sessionLost, broker, 1, offset)).Primary()
			if got.Class != diagnose.EpochMismatch || got.Urgency == diagnose.NothingToDo {
				t.Errorf("one lost session at broker %d after %s: %s", broker, offset, got.Headline)
			}
		}
	}

	both := diagnoseEvents(t, series(epochWrong, 0, 30, 6*time.Second), series(sessionLost, 0, 4, 125*time.Second))
	if both.Primary().Class != diagnose.CacheThrash || !hasClass(both, diagnose.EpochMismatch) {
		t.Errorf("both errors recur: %s, of %d findings", both.Primary().Headline, len(both.Findings))
	}
}

func TestEpochErrorsAreHarmlessOnlyIfRare(t *testing.T) {
	ofManyClients := strings.Replace(epochWrong, "consumer-pay-1", "pay-{i}", 1)
	ofManyBrokers := strings.Replace(ofManyClients, "Node 4", "Node {i}", 1)

	for _, message := range []string{epochWrong, ofManyClients, ofManyBrokers} {
		for every, isHarmless := range map[time.Duration]bool{90 * time.Second: false, 20 * time.Minute: false, 5 * time.Hour: true} {
			got := diagnoseEvents(t, series(message, 0, 40, every)).Primary()
			if got.Class != diagnose.EpochMismatch || (got.Urgency == diagnose.NothingToDo) != isHarmless {
				t.Errorf("every %s: %s\n%s", every, got.Headline, message)
			}
		}
	}
}
