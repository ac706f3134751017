package clients_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

func TestOnlyLibrdkafkasAdviceTellsItsLogLineFromItsError(t *testing.T) {
	const exceeded = "Application maximum poll interval (300000ms) exceeded by 88ms"

	for end, want := range map[string]bool{
		"":             true,
		" (<nil>)":     true,
		" (attempt 3)": true,
		`"}`:           true,
		" (adjust max.poll.interval.ms for long-running message processing): leaving group": false,
		" adjust max.poll.interval.ms for long-running message processing":                  false,
		" (adjust max.p…": false,
		" (":              false,
		"…":               false,
	} {
		if got := clients.IsPollError(exceeded + end); got != want {
			t.Errorf("ending in %q: got %t", end, got)
		}
	}
}
