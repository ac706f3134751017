package main

import (
	"archive/zip"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// stepsWithoutSuccessor changed nothing, and no step of their class does their job today.
var stepsWithoutSuccessor = []string{"quiet/look-outside-kafka", "removed-by-admin/nothing-to-do", "undecided/start-the-broker"}

func loadReleasedPlaybooks(t *testing.T, file string) *playbooks.Set {
	t.Helper()

	archive, err := zip.OpenReader(file)
	noError(t, err)
	defer archive.Close()

	set, err := playbooks.Load(archive)
	noError(t, err)

	return set
}

// An open incident has stored its done steps under the ids of the release that it began with.
func TestCompatStepIDs(t *testing.T) {
	today := builtInPlaybooks(t)

	forEachFixture(t, "playbooks.zip", func(t *testing.T, file string) {
		for _, book := range loadReleasedPlaybooks(t, file).List() {
			for _, step := range book.Steps {
				_, err := today.Worked(book.Class, step.ID, diagnose.Diagnosis{})
				if err != nil && !slices.Contains(stepsWithoutSuccessor, string(book.Class)+"/"+step.ID) {
					t.Errorf("%v: add it to the `was` of the step that took its place", err)
				}
			}
		}
	})
}

func TestCompatAnOldCopyKeepsItsHeadings(t *testing.T) {
	set := loadReleasedPlaybooks(t, releasesDir+"/8b889a59/playbooks.zip")
	runbook, _ := set.Runbook(diagnose.PollInterval)

	isBorrowed := func(section playbooks.RunbookSection) bool {
		return section.Heading.String() == "If batches finish in time again"
	}

	if !slices.ContainsFunc(runbook.Sections, isBorrowed) {
		t.Errorf("sections: %v", runbook.Sections)
	}
}
