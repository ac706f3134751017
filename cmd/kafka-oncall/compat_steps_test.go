package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// stepIDsFile has a line CLASS/ID for each step that any release had.
const stepIDsFile = releasesDir + "/step-ids.txt"

// stepsWithoutSuccessor changed nothing, and no step of their class does their job today.
var stepsWithoutSuccessor = []string{"quiet/look-outside-kafka", "removed-by-admin/nothing-to-do", "undecided/start-the-broker"}

// An open incident has stored its done steps under the ids of the release that it began with.
func TestCompatStepIDs(t *testing.T) {
	today := builtInPlaybooks(t)

	for _, step := range readFixtureLines(t, stepIDsFile) {
		class, id, _ := strings.Cut(step, "/")

		_, err := today.Worked(diagnose.Class(class), id, diagnose.Diagnosis{})
		if err != nil && !slices.Contains(stepsWithoutSuccessor, step) {
			t.Errorf("%v: add it to the `was` of the step that took its place", err)
		}
	}
}
