package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// The recordings are of a single 4.4.0 broker that was stopped for a minute, while its librdkafka consumers ran on. They
// have neither a watcher nor metrics.

func readRestart(t *testing.T, group string) diagnose.Evidence {
	t.Helper()
	return evidencetest.ReadPacked(t, "testdata/broker-restart-"+group+".json.gz")
}

func TestABrokersRestartIsNoRestartOfConsumers(t *testing.T) {
	for group, want := range map[string]diagnose.Class{
		"one-member":    diagnose.CoordinatorTrouble,
		"short-session": diagnose.CoordinatorTrouble,
		"static":        diagnose.Quiet,
	} {
		d := Classify(readRestart(t, group), diagnose.DefaultLimits())
		if lead := d.Primary(); len(d.Findings) != 1 || lead.Class != want || lead.Confidence == diagnose.Confirmed {
			t.Errorf("%s: %v, want %s alone and unconfirmed", group, evidencetest.Verdicts(d), want)
		}
	}
}

func TestAnElectionExcusesNoConsumerThatMovedToAnotherHost(t *testing.T) {
	e := readRestart(t, "one-member")
	group := &e.Groups[0]
	group.History.Records[len(group.History.Records)-1].Members[0].Host = "/10.0.0.9"
	group.Snapshots[0].Members[0].Host = "/10.0.0.9"

	if lead := Classify(e, diagnose.DefaultLimits()).Primary(); lead.Class == diagnose.CoordinatorTrouble {
		t.Errorf("got %s", lead.Headline)
	}
}

// Each check reads other groups, so a count would differ from one message to the next.
func TestAnOutagesHeadlineCountsNoGroups(t *testing.T) {
	e := readRestart(t, "cluster")
	const want = "cost consumers of several groups their sessions"

	for _, groups := range []int{5, 3, 2} {
		e.Groups = e.Groups[:groups]
		if got := Classify(e, diagnose.DefaultLimits()).Primary().Headline; !strings.HasSuffix(got, want) {
			t.Errorf("with %d groups: %q", groups, got)
		}
	}
}
