package cardtest_test

import (
	"regexp"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestNoStepSendsConfluentCloudsUsersToABroker(t *testing.T) {
	t.Parallel()

	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	needsBroker := regexp.MustCompile(`(?i)(broker's|brokers'|coordinator's) log|server\.log|GC log`)

	for name, first := range map[string]string{
		"coordinator-trouble/frozen-4.4.0": "ask-the-provider",
		"rebalance-storm/same-members":     "read-the-consumers-log",
	} {
		labelled := evidencetest.LoadMeta(t, evidencetest.Path("corpus", name))
		evidence := evidencetest.Clone(evidencetest.WithEvidence(t, labelled).Ev)
		evidence.Brokers[0].Host = "b0-pkc-abc12.eu-west-1.aws.confluent.cloud"

		steps := buildAnswer(set, evidence).steps
		if steps[0].ID != first {
			t.Errorf("%s: the first step is %s, want %s", name, steps[0].ID, first)
		}

		for _, step := range steps {
			if needsBroker.MatchString(step.Title + " " + step.Text) {
				t.Errorf("%s: %s", name, step.Title)
			}
		}
	}
}
