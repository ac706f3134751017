package richtext

import (
	"regexp"
	"strings"
)

// CommentMark stands between a setting and a remark on it.
const CommentMark = "  # "

// ChangingCommand finds a command that changes something in Kafka.
var ChangingCommand = regexp.MustCompile(`\bkafka-(?:(?:delete-records|leader-election)\b|[a-z-]+(?:\.sh)?\s(?s:.*)(?:--(?:alter|create|delete|add|remove|execute)\b|\sabort\s))`)

// Snippets returns what to copy for Next: its diff, and its command unless the diff has all of that.
// [Rich.Diff] tells them apart.
func (m Message) Snippets() []Rich { return ListSnippets(m.Diff, m.Command) }

// ListSnippets returns a diff, and the command unless the diff has all of that.
func ListSnippets(diff, command string) []Rich {
	diff = separateRemarks(diff)

	var snippets []Rich

	if diff != "" {
		snippets = append(snippets, Rich{{Text: diff, Style: Code}})
	}
	if !ContainsEveryLine(diff, command) {
		snippets = append(snippets, Rich{{Text: command, Style: Code}})
	}

	return snippets
}

// Diff returns the diff that a line consists of. A renderer shows it as a block, without a shell's prompt.
func (r Rich) Diff() (string, bool) {
	text, isCode := r.Command()
	if !isCode {
		return "", false
	}

	for line := range strings.Lines(text) {
		if _, hasSign := FindDiffSign(line); !hasSign {
			return "", false
		}
	}

	return text, true
}

// separateRemarks gives the remark on an added setting a line of its own. In a properties file, it would become part
// of the value.
func separateRemarks(diff string) string {
	lines := strings.Split(diff, "\n")

	for i, line := range lines {
		code, remark, hasRemark := strings.Cut(line, CommentMark)
		setting, isAdded := strings.CutPrefix(code, string(LineAdded))

		if hasRemark && isAdded && Assignment.MatchString(setting) {
			lines[i] = code + "\n" + CommentMark + remark
		}
	}

	return strings.Join(lines, "\n")
}

// Command returns the command that a line consists of. A renderer shows it unchanged or not at all.
func (r Rich) Command() (string, bool) {
	if len(r) != 1 || r[0].Style != Code || r[0].URL != "" || !strings.ContainsAny(r[0].Text, " \n") {
		return "", false
	}
	return r[0].Text, true
}

// DiffSign begins a line of a diff.
type DiffSign string

// The signs.
const (
	LineAdded   DiffSign = "+ "
	LineRemoved DiffSign = "- "
	LineKept    DiffSign = "  "
)

// FindDiffSign returns how a line begins, and whether a diff's line can begin so.
func FindDiffSign(line string) (DiffSign, bool) {
	sign := DiffSign(line[:min(len(line), len(LineAdded))])

	return sign, sign == LineAdded || sign == LineRemoved || sign == LineKept
}

// ContainsEveryLine reports whether a sentence has all of a command of several lines, such as two settings.
func ContainsEveryLine(sentence, command string) bool {
	for line := range strings.SplitSeq(command, "\n") {
		if !strings.Contains(sentence, line) {
			return false
		}
	}

	return true
}

// Assignment is a command that is a line for a configuration file.
var Assignment = regexp.MustCompile(`^([a-z][\w.]*)=(\S+)$`)
