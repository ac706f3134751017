package main

import (
	"strings"
	"testing"
)

// What to do comes before what it rests on, and a long log line takes few rows.
func TestCardPutsTheNextStepFirst(t *testing.T) {
	out := cliStdin(t, strings.Replace(pollLog, "expired.", "expired. "+strings.Repeat("word ", 60), 1), "diagnose", "--logs", "-").stdout
	next, evidence := strings.Index(out, "Next: "), strings.Index(out, "\nWhy I think so\n")
	if next < 0 || evidence < next || strings.Count(out[:next], "\n") > 6 {
		t.Errorf("the next step does not follow the verdict:\n%s", out)
	}
	body, _, _ := strings.Cut(out[evidence+1:], "\n\n")
	if rows := strings.Count(body, "\n"); rows > 6 || strings.ContainsAny(body, "│┌") {
		t.Errorf("%d rows for one log line:\n%s", rows, body)
	}
}

// Without evidence there is no heading over nothing.
func TestCardWithoutEvidence(t *testing.T) {
	if out := cliStdin(t, "nothing\n", "diagnose", "--logs", "-").stdout; strings.Contains(out, "\nWhy I think so") || strings.Contains(out, "│") {
		t.Error(out)
	}
}
