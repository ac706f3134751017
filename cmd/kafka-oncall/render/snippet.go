package render

import (
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// diffStyles colour the lines of a diff by their sign.
var diffStyles = map[byte]lipgloss.Style{
	'-': lipgloss.NewStyle().Foreground(lipgloss.Red),
	'+': lipgloss.NewStyle().Foreground(lipgloss.Green),
}

// printSnippets prints diffs and commands unwrapped, so that they can be copied.
func (p *Printer) printSnippets(indent string, snippets ...richtext.Rich) {
	for _, snippet := range snippets {
		diff, isDiff := snippet.Diff()
		if !isDiff {
			p.Line("%s$ %s", indent, snippet)
			continue
		}

		for line := range strings.Lines(diff) {
			p.Line("%s%s", indent, diffStyles[line[0]].Render(strings.TrimSuffix(line, "\n")))
		}
	}
}
