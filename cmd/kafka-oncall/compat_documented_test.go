package main

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

// documentedDir holds what the user docs of the last release show. docs/maintainers/compatibility.md describes its files.
const documentedDir = "testdata/documented"

// exampleSeparator stands between the examples of one file.
const exampleSeparator = "---\n"

// referenceEnv completes the reference configuration.
var referenceEnv = []string{"SLACK_BOT_TOKEN=xoxb-1", "SLACK_APP_TOKEN=xapp-1", "KAFKA_ONCALL_LISTEN=127.0.0.1:0"}

func readDocumentedExamples(t *testing.T, name string) []string {
	return strings.Split(string(readFixture(t, documentedDir+"/"+name)), exampleSeparator)
}

func TestCompatDocumentedSurface(t *testing.T) {
	t.Parallel()
	today := probeToday(t)

	for _, promise := range readFixtureLines(t, documentedDir+"/surface.txt") {
		if !today[promise] {
			t.Errorf("no longer offered: %s", promise)
		}
	}
}

func TestCompatDocumentedConfigurations(t *testing.T) {
	awstest.Isolate(t)

	if r := cli(t, nil, referenceEnv, "check", "config", documentedDir+"/config.reference.yaml"); r.code != 0 {
		t.Errorf("the reference configuration: %+v", r)
	}

	w := newWorld(t)
	w.writeNamedFiles()

	for _, example := range readDocumentedExamples(t, "configurations.yaml") {
		if r := cli(t, nil, nil, "check", "config", w.write("config.yaml", completeConfig(example))); r.code != 0 {
			t.Errorf("%s%+v", example, r)
		}
	}
}

func TestCompatDocumentedPlaybooks(t *testing.T) {
	t.Parallel()

	for _, example := range readDocumentedExamples(t, "playbooks.yaml") {
		wantPlaybookPassesLint(t, example)
	}

	wantFactsExist(t, readFixtureLines(t, documentedDir+"/facts.txt"))
}
