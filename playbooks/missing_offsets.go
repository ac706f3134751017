package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/remedy"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

var missingOffsetsNote = Rich{
	{Text: "The group lacks committed offsets, so a restart with "},
	{Text: "auto.offset.reset=latest", Style: Code},
	{Text: " will skip the waiting records. To keep them, set "},
	{Text: "earliest", Style: Code},
	{Text: " first."},
}

// noteMissingOffsets warns that a restart can skip records, where the group lacks committed offsets. A change to a client
// takes a restart, and many checks end with one, so every step gets the warning but those that can't lead to a restart.
func noteMissingOffsets(step *Step, diagnosis diagnose.Diagnosis) {
	finding := diagnosis.Primary()

	// A job starts from its own checkpoint, and the playbook for offsets out of range has its own words on this setting.
	ignoresOffsets := readers.Of(finding.Reader.Kind).NeverJoins
	if !diagnosis.LacksOffsets(finding.Subject) || ignoresOffsets || finding.Class == diagnose.OffsetOutOfRange {
		return
	}

	setsOffsets := slices.ContainsFunc(richtext.TraitsOf(step).Does, remedy.Remedy{Action: remedy.ResetOffsets}.Includes)
	if step.Safety != ChangeBroker && !setsOffsets {
		appendNote(step, slices.Clone(missingOffsetsNote))
	}
}
