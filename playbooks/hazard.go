package playbooks

import (
	"regexp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// hazard is a kind of command that skips, replays or deletes data. It is recognised by the
// command and not declared in the playbook, so that it holds for overlays too.
type hazard struct {
	command *regexp.Regexp
	// classes limits it to their playbooks; nil means all.
	classes []diagnose.Class
	// justified says that the evidence excludes the harmless look-alikes; nil means always.
	justified func(values) bool
	// undo is a template that says how to go back.
	undo string
}

const restoreOffsets = "To go back, note the offsets first (`--describe`); `--reset-offsets --to-offset` restores each."

// hazards are tried in order; the first that matches counts.
var hazards = []hazard{
	{
		command:   regexp.MustCompile(`--to-offset|--shift-by|--to-latest`),
		classes:   []diagnose.Class{diagnose.StuckPartition, diagnose.CrashLoop},
		justified: func(v values) bool { return v["skippable"].text == "yes" },
		undo:      "To go back, reset {partition} again with `--to-offset {offset}`.",
	},
	{
		command: regexp.MustCompile(`--delete-offsets`),
		classes: []diagnose.Class{diagnose.UnownedPartition},
		justified: func(v values) bool {
			subscribers, known := v["subscribers"]
			_, mayReturn := v["expected_by"]
			return known && subscribers.number == 0 && !mayReturn
		},
		undo: restoreOffsets,
	},
	{
		command:   regexp.MustCompile(`(?s)kafka-transactions.*\sabort\s`),
		classes:   []diagnose.Class{diagnose.OpenTransaction},
		justified: func(v values) bool { return v["hangs"].text == "yes" },
		undo:      "An abort can't be undone: the producer has to send these records again.",
	},
	{command: regexp.MustCompile(`--delete-(all-)?internal-topic`), undo: "That can't be undone."},
	{
		// --execute alone deletes no topic, and the tool refuses the other option in a dry run.
		command: regexp.MustCompile(`(?s)kafka-streams-groups.*--reset-offsets.*--dry-run`),
		classes: []diagnose.Class{diagnose.StreamsNotReady},
		undo:    "To delete them for good, replace `--dry-run` with `--execute --delete-all-internal-topics`.",
	},
	{command: regexp.MustCompile(`(?s)kafka-acls.*--add`), undo: "Where `allow.everyone.if.no.acl.found=true`, a resource's first ACL locks everybody else out. To go back, use `--remove`."},
	{
		command: regexp.MustCompile(`(?s)--topic [^:]*--to-earliest`),
		undo:    "This rewinds every partition of the topic. " + restoreOffsets,
	},
	// These rewind from an offset that doesn't exist: there is nothing to go back to.
	{command: regexp.MustCompile(`--to-earliest`), classes: []diagnose.Class{diagnose.StuckPartition, diagnose.CrashLoop, diagnose.OffsetOutOfRange}},
	{command: regexp.MustCompile(`--reset-offsets|--delete-offsets`), undo: restoreOffsets},
}

// findHazard returns the zero value for a harmless command.
func findHazard(class diagnose.Class, command string) hazard {
	for _, h := range hazards {
		if (h.classes == nil || slices.Contains(h.classes, class)) && h.command.MatchString(command) {
			return h
		}
	}
	return hazard{}
}

// Undo says how to go back after a step that skips or deletes data, with values in braces.
// It is empty for other steps.
func (p Playbook) Undo(s StepDef) string { return findHazard(p.Class, s.Command).undo }

func (h hazard) fillUndo(v values) (Rich, error) {
	t, err := parseTemplate(h.undo)
	if err != nil {
		return nil, err
	}
	return t.fill(v)
}
