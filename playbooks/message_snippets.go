package playbooks

import "strings"

// Snippets returns what to copy for Next: its diff, and its command unless the diff has all of that.
// [Rich.Diff] tells them apart.
func (m Message) Snippets() []Rich { return listSnippets(m.Diff, m.Command) }

// Snippets is like [Message.Snippets].
func (it RunbookItem) Snippets() []Rich { return listSnippets(it.Diff, it.Command) }

func listSnippets(diff, command string) []Rich {
	diff = separateRemarks(diff)

	var snippets []Rich

	if diff != "" {
		snippets = append(snippets, Rich{{Text: diff, Style: Code}})
	}
	if !containsEveryLine(diff, command) {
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
		if _, hasSign := findDiffSign(line); !hasSign {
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
		code, remark, hasRemark := strings.Cut(line, commentMark)
		setting, isAdded := strings.CutPrefix(code, string(lineAdded))

		if hasRemark && isAdded && assignment.MatchString(setting) {
			lines[i] = code + "\n" + commentMark + remark
		}
	}

	return strings.Join(lines, "\n")
}
