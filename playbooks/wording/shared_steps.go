package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

const (
	// ChangeStepID is the step about the change that came just before a symptom. No playbook holds it.
	ChangeStepID = "ask-about-the-change"
	// ReleaseStepID takes its place where that change may be a release.
	ReleaseStepID = "roll-back-the-release"
)

// ReaderStepIDs names the first step of each kind of reader that has one in playbooks/shared/steps.yaml. A test
// compares the two.
var ReaderStepIDs = map[diagnose.ReaderKind]string{
	diagnose.ReaderSink:    "check-the-connector",
	diagnose.ReaderSource:  "check-the-connector",
	diagnose.ReaderStreams: "look-at-the-reader",
	diagnose.ReaderMirror:  "look-at-the-reader",
	diagnose.ReaderJob:     "look-at-the-reader",
}

// IsAboutChange reports whether a step is one of those that no playbook holds.
func IsAboutChange(id string) bool { return id == ChangeStepID || id == ReleaseStepID }

// takesPlainSteps reports whether playbooks hold for a kind of reader as they are written.
func takesPlainSteps(kind diagnose.ReaderKind) bool {
	_, hasFirst := ReaderStepIDs[kind]

	return !hasFirst && clients.ReaderProfileOf(kind).TakesPlainSteps()
}

// IsReaderStep reports whether an id is that of the first step for some kind of reader.
func IsReaderStep(id string) bool {
	for _, readerStep := range ReaderStepIDs {
		if readerStep == id {
			return true
		}
	}

	return false
}
