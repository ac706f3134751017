package matrix

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Change is what the lab does for a step.
type Change struct {
	// Settings are a member's arguments, and Code is its environment.
	Settings []string `json:"settings"`
	Code     []string `json:"code,omitempty"`
	// Command is run by a shell.
	Command  string `json:"command,omitempty"`
	Restarts bool   `json:"restarts,omitempty"`
	// Translated says that the client's name of some setting wasn't printed, not even in a comment.
	Translated bool `json:"translated,omitempty"`
}

func (c Change) isEmpty() bool { return c.Command == "" && !c.Restarts }

func (c Change) describe() string {
	parts := slices.Clone(c.Settings)
	for _, edit := range c.Code {
		parts = append(parts, "a change to the code ("+edit+")")
	}

	switch {
	case c.Translated:
		return strings.Join(parts, ", ") + " (TRANSLATED from Java's names)"
	case len(parts) > 0:
		return strings.Join(parts, ", ")
	case c.Command != "":
		return c.Command
	case c.Restarts:
		return "a restart"
	}
	return "nothing"
}

var (
	// labCommand matches the commands that change only one group of the lab, or its connector.
	labCommand = regexp.MustCompile(`^kafka-configs\.sh --bootstrap-server "\$BOOTSTRAP" --alter --entity-type groups |` +
		`^curl -sS -X POST "\$CONNECT"/connectors/`)
	saysRestart = regexp.MustCompile(`(?i)\b(re)?start\b|^Bring .* back`)
)

// readChange takes only what the card shows of a step. It is empty for one that leaves the work to its reader.
func readChange(step richtext.StepView, kind PairKind) Change {
	if labCommand.MatchString(step.Command) {
		return Change{Command: step.Command}
	}

	lines := listAddedLines(step.Diff, kind.Library)
	if step.Diff == "" {
		lines = strings.Split(step.Command, "\n")
	}

	printed := readSettings(lines)
	change := Change{Settings: translateSettings(printed, kind.Library), Code: readCode(step, kind)}
	change.Translated = slices.ContainsFunc(change.Settings, func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		return !strings.Contains(step.Diff+step.Command, name)
	})

	isRestart := step.Safety == richtext.Restart && saysRestart.MatchString(step.Title)
	change.Restarts = isRestart || len(change.Settings) > 0 || len(change.Code) > 0
	return change
}

// translateSettings does what a reader must do with a card that doesn't know the library. It adds no setting.
func translateSettings(printed []string, library Library) []string {
	javas, own := findSpelling(Java), findSpelling(library)
	names := map[string]string{javas.session: own.session, javas.limit: own.limit, "heartbeat.interval.ms": own.heartbeat}

	settings := slices.Clone(printed)
	for i, setting := range printed {
		name, value, _ := strings.Cut(setting, "=")

		switch {
		case library == KafkaPython, library == Aiokafka:
			settings[i] = strings.ReplaceAll(name, ".", "_") + "=" + value
		case library.RunsOnJVM(), names[name] == "":
		case own.takesDurations:
			settings[i] = names[name] + "=" + value + "ms"
		default:
			settings[i] = names[name] + "=" + value
		}
	}
	return settings
}

var trailingComment = regexp.MustCompile(`\s+(#|//) .*`)

// listAddedLines leaves out a line whose comment says that it is not for this library.
func listAddedLines(diff string, library Library) []string {
	var added []string
	for line := range strings.SplitSeq(diff, "\n") {
		text, isAdded := strings.CutPrefix(line, "+ ")
		if isAdded && !strings.Contains(text, "not for "+string(library)) {
			added = append(added, trailingComment.ReplaceAllString(text, ""))
		}
	}
	return added
}

// assignment matches a setting in the syntax of each library: name=value, name: 5,
// Name = 5 * time.Second and kgo.Name(5 * time.Millisecond).
var assignment = regexp.MustCompile(`^(?:([\w.-]+) ?[=:] ?|kgo\.(\w+)\()([\w.-]+)(?: ?\* ?time\.(\w+))?\)?,?$`)

var durationUnits = map[string]string{"Millisecond": "ms", "Second": "s", "Minute": "m"}

// readSettings corrects nothing: a member ends on a wrong name.
func readSettings(lines []string) []string {
	var settings []string
	for _, line := range lines {
		if match := assignment.FindStringSubmatch(line); match != nil {
			name := strings.TrimPrefix(match[1]+match[2], "ReaderConfig.")
			settings = append(settings, name+"="+match[3]+durationUnits[match[4]])
		}
	}
	return settings
}
