package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

var missingOffsetsNote = richtext.Rich{
	{Text: "Without committed offsets, "},
	{Text: "auto.offset.reset=latest", Style: richtext.Code},
	{Text: " will skip the waiting records; set "},
	{Text: "earliest", Style: richtext.Code},
	{Text: " first."},
}

// noteMissingOffsets warns that a restart can skip records, where the group lacks committed offsets. A change to a client
// takes a restart, and many checks end with one, so every step gets the warning but those that can't lead to a restart.
func noteMissingOffsets(step *richtext.Step, diagnosis diagnose.Diagnosis) {
	finding := diagnosis.Primary()

	// A job starts from its own checkpoint, and these two playbooks are about that very setting.
	ignoresOffsets := clients.ReaderProfileOf(finding.Reader.Kind).NeverJoins
	hasOwnWords := finding.Class == diagnose.OffsetOutOfRange || finding.Class == diagnose.GroupMetadataLost
	if !diagnosis.LacksOffsets(finding.Subject) || ignoresOffsets || hasOwnWords {
		return
	}

	if step.Safety != richtext.ChangeBroker && !slices.ContainsFunc(richtext.TraitsOf(step).Does, setsOffsets) {
		appendNote(step, slices.Clone(missingOffsetsNote))
	}
}

// setsOffsets reports whether a remedy gives the group offsets. The steps for a new group.id have people copy them.
func setsOffsets(done diagnose.Remedy) bool {
	return diagnose.Remedy{Action: diagnose.RemedyResetOffsets}.Includes(done) || done.Setting == "group.id"
}
