package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/remedy"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

var missingOffsetsNote = Rich{
	{Text: "Without committed offsets, "},
	{Text: "auto.offset.reset=latest", Style: Code},
	{Text: " will skip the waiting records; set "},
	{Text: "earliest", Style: Code},
	{Text: " first."},
}

// noteMissingOffsets warns that a restart can skip records, where the group lacks committed offsets. A change to a client
// takes a restart, and many checks end with one, so every step gets the warning but those that can't lead to a restart.
func noteMissingOffsets(step *Step, diagnosis diagnose.Diagnosis) {
	finding := diagnosis.Primary()

	// A job starts from its own checkpoint, and these two playbooks are about that very setting.
	ignoresOffsets := readers.Of(finding.Reader.Kind).NeverJoins
	hasOwnWords := finding.Class == diagnose.OffsetOutOfRange || finding.Class == diagnose.GroupMetadataLost
	if !diagnosis.LacksOffsets(finding.Subject) || ignoresOffsets || hasOwnWords {
		return
	}

	if step.Safety != ChangeBroker && !slices.ContainsFunc(richtext.TraitsOf(step).Does, setsOffsets) {
		appendNote(step, slices.Clone(missingOffsetsNote))
	}
}

// setsOffsets reports whether a remedy gives the group offsets. The steps for a new group.id have people copy them.
func setsOffsets(done remedy.Remedy) bool {
	return remedy.Remedy{Action: remedy.ResetOffsets}.Includes(done) || done.Setting == "group.id"
}
