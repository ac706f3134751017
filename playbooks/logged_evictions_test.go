package playbooks

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

const secondPlay = "../test/matrix/testdata/seed-2/"

// diagnoseLogsAlone reads some logs of a pair of the matrix, without any evidence from Kafka.
func diagnoseLogsAlone(t *testing.T, pair string, names ...string) diagnose.Diagnosis {
	t.Helper()

	at := readEvidenceFile(t, secondPlay+pair+"/full.json.gz").At

	var all bytes.Buffer
	for _, name := range names {
		content, err := os.ReadFile(secondPlay + pair + "/" + name + ".log.gz")
		if err == nil {
			content, err = evidencefile.Unzip(content)
		}
		if err != nil {
			t.Fatal(err)
		}
		all.Write(content)
	}

	text, err := logs.Read(&all, logs.Options{Now: at})
	if err != nil {
		t.Fatal(err)
	}

	read := diagnose.Reading{Status: diagnose.StatusOK, Source: "log text: test"}

	return rules.Classify(diagnose.Evidence{At: at, Logs: read, LogText: text}, diagnose.DefaultLimits())
}

// The coordinator's log begins with the replicas' start, long before the fault.
func TestAReplicasStartIsNoSuccessorInALog(t *testing.T) {
	for _, pair := range []string{"java-frozen-long", "kafka-python-frozen", "kafkajs-slow-record", "sarama-frozen"} {
		for _, names := range [][]string{{"coordinator"}, {"client", "coordinator"}} {
			if lead := diagnoseLogsAlone(t, pair, names...).Primary(); lead.Class != diagnose.SessionTimeout {
				t.Errorf("%s, %v: %s: %s", pair, names, lead.Class, lead.Headline)
			}
		}
	}
}

func TestAStaticMembersExpiryBelongsToItsPollTimeout(t *testing.T) {
	d := diagnoseLogsAlone(t, "java-static-slow-batch", "client", "coordinator")

	isOtherTrigger := func(f diagnose.Finding) bool {
		return f.Family == diagnose.FamilyEvictionTrigger && f.Class != diagnose.PollIntervalStatic
	}
	if d.Primary().Class != diagnose.PollIntervalStatic || slices.ContainsFunc(d.Findings, isOtherTrigger) {
		for _, f := range d.Findings {
			t.Errorf("%s: %s", f.Class, f.Headline)
		}
	}
}
