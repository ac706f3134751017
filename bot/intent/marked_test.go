package intent

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/markedlogs"
)

// What isn't taken for a log is stored as a person's words.
func TestEverySampleLogIsTakenForOne(t *testing.T) {
	// These have no stamp, level or known word, so a person might have written them.
	sentences := []string{"unknown-error-without-a-level", "read-timeout-of-another-service", "container-exited"}

	for _, log := range markedlogs.List(t) {
		if _, id, _ := strings.Cut(log.Name, " "); slices.Contains(sentences, id) {
			continue
		}

		reading := Read(log.Text[:min(len(log.Text), 3000)], Known{Clusters: []Cluster{{Name: "prod"}}})
		encoded, _ := json.Marshal(reading)

		if !reading.Pasted || markedlogs.Find(string(encoded)) != "" {
			t.Errorf("%s is read as %s:\n%.200s", log.Name, encoded, log.Text)
		}
	}
}

func TestACodeFenceCountsAsNoLine(t *testing.T) {
	const log = "INFO started\nERROR write failed: No space left on device"

	for _, pasted := range []string{log, "```" + log + "```", " ```\n" + log + "\n```"} {
		if got := ReadLog(pasted, logs.Options{}).Findings[0].Place.Line; got != 2 {
			t.Errorf("the error of %q is in line %d", pasted, got)
		}
	}
}
