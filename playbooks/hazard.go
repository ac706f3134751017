package playbooks

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// hazard is a kind of command that changes a setting, or skips, replays or deletes data.
// It is recognised by the command and not declared in the playbook, so that it holds for overlays too.
type hazard struct {
	command *regexp.Regexp
	// classes limits it to their playbooks; nil means all.
	classes []diagnose.Class
	// justified says that the evidence excludes the harmless look-alikes; nil means always.
	justified func(values) bool
	// dropsRecords says that the command can drop unread records, and that no evidence justifies it. No card prints it.
	dropsRecords bool
	// figures are templates of what comes first, the present value and the effect. Each is left out where a number is unknown.
	figures []string
	// undo is a template that says how to go back.
	undo string
	// undoInGeneral says it without an incident, where undo has values or speaks of the command.
	undoInGeneral string
}

const (
	restoreOffsets = "To go back, note the offsets first (`--describe`); `--reset-offsets --to-offset` restores each."
	restoreTopic   = "This rewinds every partition of the topic. " + restoreOffsets
	restoreSetting = "To go back, set the value that `--describe` shows now."
	withheldDrop   = "No command is shown: it can drop records that the group hasn't read."
	noteSetting    = "Note the present value first, so that you can go back."
)

var (
	wholeTopicRewind = regexp.MustCompile(`(?s)--(?:input-)?topic [^:]*--to-earliest`)
	aclGrant         = regexp.MustCompile(`(?s)kafka-acls.*--add`)
	// droppingCommand finds what moves offsets to a position that may lie ahead, deletes offsets, topics or records, aborts
	// a transaction or elects a leader that lacks records.
	droppingCommand = regexp.MustCompile(`(?s)--reset-offsets.*--(?:to-(?:latest|datetime|offset)|by-duration|shift-by[ =][^-])|` +
		`--(?:to-(?:latest|datetime|offset)|by-duration|shift-by[ =][^-]).*--reset-offsets|` +
		`--delete-(?:offsets|(?:all-)?internal-topic)|kafka-(?:topics|[a-z]+-groups)\b.*\s--delete(?:\s|$)|` +
		`kafka-(?:delete-records|streams-application-reset)|kafka-transactions.*\sabort\s|--election-type[ =](?i:unclean)`)
)

// isLogUnread says that the group has read none of the records that are there now.
func isLogUnread(v values) bool {
	_, deleted := v["log_start"]
	return deleted || v["recreated"].Text == "yes"
}

// isSkippable says that a log repeatedly blames the content of the record at the committed offset. In a diagnosis that an
// earlier release has stored, skippable rests on the brokers alone, and the count is missing.
func isSkippable(v values) bool { return v["skippable"].Text == "yes" && v.has("malformed_count") }

// hazards are tried in order; the first that matches counts.
var hazards = []hazard{
	{
		command:   regexp.MustCompile(`--to-offset|--shift-by[ =]1\b`),
		classes:   []diagnose.Class{diagnose.StuckPartition, diagnose.CrashLoop, diagnose.PollInterval, diagnose.PollIntervalStatic},
		justified: isSkippable,
		figures:   []string{"First keep a copy of the record, and stop all consumers of {group} until the reset is done. Then start them again."},
		undo:      "To go back, reset {partition} again with `--to-offset {offset}`.",

		undoInGeneral: "To go back, reset the partition to its former offset.",
	},
	{command: droppingCommand, dropsRecords: true},
	{command: aclGrant, undo: "Where `allow.everyone.if.no.acl.found=true`, a resource's first ACL locks everybody else out. To go back, use `--remove`."},
	{command: wholeTopicRewind, classes: []diagnose.Class{diagnose.OffsetOutOfRange}, justified: isLogUnread, undo: restoreTopic},
	{command: wholeTopicRewind, undo: restoreTopic},
	// These move from an offset that doesn't exist, and the tool resets to none outside the log.
	{
		command: regexp.MustCompile(`--to-earliest`), classes: []diagnose.Class{diagnose.OffsetOutOfRange}, justified: isLogUnread,
		undo: "The group then reads {to_read} records. That can't be undone.", undoInGeneral: "The group then reads all records that are left. That can't be undone.",
	},
	{command: regexp.MustCompile(`--to-earliest`), classes: []diagnose.Class{diagnose.StuckPartition, diagnose.CrashLoop}, undoInGeneral: "That can't be undone."},
	{command: regexp.MustCompile(`--reset-offsets`), undo: restoreOffsets},
	{command: regexp.MustCompile(`--add-config errors\.deadletterqueue\.topic\.name=`), undo: "To go back, use `--delete-config errors.deadletterqueue.topic.name`."},
	{
		// On any other entity than the one that has it, a quota is a new limit.
		command:   regexp.MustCompile(`(?s)--entity-type clients.*--add-config`),
		classes:   []diagnose.Class{diagnose.ThrottledClient},
		justified: func(v values) bool { return v["own_quota"].Text == "yes" },
		undo:      restoreSetting, undoInGeneral: noteSetting,
	},
	{command: regexp.MustCompile(`--add-config`), undo: restoreSetting, undoInGeneral: noteSetting},
	{command: regexp.MustCompile(`(?s)kafka-topics.*--create`), undo: "Partitions can't be removed later. To go back, delete the topic."},
}

var (
	offsetReset = regexp.MustCompile(`(?s)kafka-(?:consumer-groups.*--reset-offsets|streams-groups.*--input-topic.*--reset-offsets)`)
	addedConfig = regexp.MustCompile(`--add-config ([\w.]+)=(\S+)`)
	raisingVerb = regexp.MustCompile(`(?i)\b(?:raise|double|increase)\b`)
)

// presentValues says which fact tells a setting's present value, and by which factor.
var presentValues = map[string]struct {
	fact   string
	factor float64
}{
	"consumer_byte_rate":            {"quota", 1},
	"num.io.threads":                {"threads", 1},
	"retention.ms":                  {"longer", 0.5},
	"retention.bytes":               {"more", 0.5},
	"consumer.session.timeout.ms":   {"session_timeout_seconds", 1000},
	"streams.session.timeout.ms":    {"session_timeout_seconds", 1000},
	"share.record.lock.duration.ms": {"lock_seconds", 1000},
}

// checkSetting holds a filled-in command against the setting's present value. It returns the
// way back, or else why the command is withheld. Built-in steps only ever raise; a user's may
// lower on purpose, unless its title says otherwise.
func (st step) checkSetting(command string, v values, overlay bool) (undo, withheld string) {
	m := addedConfig.FindStringSubmatch(command)
	if m == nil {
		return restoreSetting, ""
	}

	source := presentValues[m[1]]
	x, known := v[source.fact]
	present := number(diagnose.UnitCount, math.Round(x.Number*source.factor))
	wanted, err := strconv.ParseFloat(m[2], 64)
	setting := "`" + m[1] + "=" + present.Raw() + "`"

	switch {
	case !known && overlay:
		return restoreSetting, ""
	case !known:
		return "", "No command is shown: the present value is unknown."
	case err == nil && wanted >= 0 && wanted <= present.Number && (!overlay || raisingVerb.MatchString(st.title.skeleton())):
		return "", "No command is shown: " + setting + " is high enough."
	}

	return "To go back, set " + setting + ".", ""
}

// findHazard returns the zero value for a harmless command.
func findHazard(class diagnose.Class, command string) hazard {
	for _, h := range hazards {
		if (h.classes == nil || slices.Contains(h.classes, class)) && h.command.MatchString(command) {
			if !h.dropsRecords && offsetReset.MatchString(command) && strings.Contains(command, "--dry-run") {
				h.undo, h.undoInGeneral = strings.TrimSpace("This is a dry run; to apply it, use `--execute` instead. "+h.undo), cmp.Or(h.undoInGeneral, h.undo)
			}
			return h
		}
	}

	return hazard{}
}

// fillNote words the effect and the way back.
func (h hazard) fillNote(v values) (richtext.Rich, error) {
	var note richtext.Rich
	for _, text := range h.figures {
		if figure, err := fillText(text, v); err == nil {
			note = richtext.JoinSentences(note, figure)
		}
	}

	undo, err := fillText(h.undo, v)
	return richtext.JoinSentences(note, undo), err
}

func fillText(text string, v values) (richtext.Rich, error) {
	t, err := parseTemplate(text)
	if err != nil {
		return nil, err
	}
	return t.fill(v)
}
