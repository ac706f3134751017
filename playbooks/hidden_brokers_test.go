package playbooks

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestNoCardAsksConfluentCloudForWhatItsBrokersKnow(t *testing.T) {
	t.Parallel()

	files, _ := filepath.Glob("../test/matrix/testdata/seed-1/*/restricted.json.gz")
	if len(files) == 0 {
		t.Fatal("no recordings")
	}

	asksBroker := regexp.MustCompile(`(?i)(broker's|brokers'|coordinator's) (log|for)|server\.log|Prometheus`)

	for _, file := range files {
		evidence := readEvidenceFile(t, file)
		for i := range evidence.Brokers {
			evidence.Brokers[i].Host = "b0-pkc-abc12.eu-west-1.aws.confluent.cloud"
		}

		filled := view(t, rules.Classify(evidence, diagnose.DefaultLimits()))
		if card := wording.Answer(filled); asksBroker.MatchString(card.Next.String()) {
			t.Errorf("%s:\n%s", file, show(card))
		}
	}
}
