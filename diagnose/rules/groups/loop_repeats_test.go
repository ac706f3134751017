package groups_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func listDecidedClasses(evidence diagnose.Evidence) []diagnose.Class {
	var classes []diagnose.Class
	for _, weighed := range groups.Explain(evidence, diagnose.DefaultLimits()) {
		classes = append(classes, weighed.Class)
	}

	slices.Sort(classes)

	return slices.Compact(classes)
}

// Each leader stalls in its assignor. The snapshots show that for most of them, and not for all.
func TestALoopHasItsCommonestCause(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, evidencetest.RepoPath("test/matrix/testdata/seed-1/kafka-python-leader-stalls/restricted.json.gz"))

	if got := listDecidedClasses(evidence); !slices.Equal(got, []diagnose.Class{diagnose.SickLeader}) {
		t.Errorf("its losses are %q", got)
	}
}

// Two kafkajs pods share a client id and block in turn, so each returns while the other's session runs out.
func TestAnotherPodsReturnIsNoSuccessor(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, "../testdata/slow-restore.json.gz")
	clues := 0

	for _, weighed := range groups.Explain(evidence, diagnose.DefaultLimits())[2:] { // a deploy comes first
		for _, clue := range weighed.Clues {
			clues++

			if clue.Says == "a new member of the same client was there beside it" {
				t.Errorf("%s had a successor at %s", weighed.Member, weighed.At)
			}
		}
	}

	if clues == 0 {
		t.Error("no loss was weighed")
	}
}

// The consumer woke up and was rejected. Earlier, another group of its coordinator had closed a consumer.
func TestOnlyAnEvictedNeighbourHidesASignOfLife(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, "../testdata/frozen-then-exited.json.gz")

	lead := rules.Classify(evidence, diagnose.DefaultLimits()).Primary()
	if lived, _ := lead.Fact("same_process"); lived.Text != "yes" {
		t.Errorf("beside a closed consumer, same_process is %q", lived.Text)
	}

	evicted := lead.Dropout().At.Add(-30 * time.Second)
	evidence.Departures.Losses = append(evidence.Departures.Losses, diagnose.Loss{
		Group:       "neighbour",
		Coordinator: evidence.Groups[0].Coordinator,
		After:       evicted.Add(-time.Second),
		By:          evicted,
	})

	lead = rules.Classify(evidence, diagnose.DefaultLimits()).Primary()
	if _, isKnown := lead.Fact("same_process"); isKnown || lead.Class != diagnose.SessionTimeout {
		t.Errorf("beside an evicted one, %s leads, and its fate is known: %t", lead.Class, isKnown)
	}
}
