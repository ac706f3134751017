package markdown

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Runbook writes a whole runbook.
func Runbook(r playbooks.Runbook) string {
	text := fmt.Sprintf("# %s\n\n`%s`\n\n%s\n\n%s\n", r.Title, r.Class, Inline(r.Meaning), Inline(r.Impact))
	for _, s := range r.Sections {
		text += RunbookSection(s)
	}
	return text + "\n" + Inline(r.Note) + "\n"
}

// RunbookSection writes a section below a heading of the second level.
func RunbookSection(s playbooks.RunbookSection) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n## %s\n", Inline(s.Heading))
	for _, item := range s.Items {
		writeItem(&b, item, len(s.Items) > 1)
	}
	return b.String()
}

func writeItem(b *strings.Builder, item playbooks.RunbookItem, inList bool) {
	prefix := ""
	if item.Number > 0 {
		prefix = fmt.Sprintf("%d. ", item.Number)
	} else if inList {
		prefix = "- "
	}

	text := Inline(item.Text)
	if len(item.Title) > 0 {
		// One pair of marks around the whole title: a pair that ends with a space isn't read as bold.
		title := "**" + strings.TrimSuffix(Inline(unbold(item.Title)), ".") + ".**"
		if item.Touches != "" {
			title += " *This " + item.Touches + ".*"
		}
		text = strings.TrimSpace(title + " " + text)
	}

	if len(item.Question) > 0 {
		text += " " + Inline(item.Question)
	}

	paragraphs := []string{strings.TrimSpace(text)}
	for _, snippet := range item.Snippets() {
		paragraphs = append(paragraphs, Snippet(snippet))
	}

	if len(item.Avoid) > 0 {
		paragraphs = append(paragraphs, "> "+Inline(item.Avoid))
	}

	b.WriteString("\n")
	for line := range strings.Lines(strings.Join(paragraphs, "\n\n") + "\n") {
		if line != "\n" {
			b.WriteString(prefix)
		}
		b.WriteString(line)
		prefix = strings.Repeat(" ", len(prefix))
	}
}

// Snippet writes a command or a diff as a block.
func Snippet(snippet playbooks.Rich) string {
	block := CodeBlock(snippet.String())
	if _, isDiff := snippet.Diff(); isDiff {
		return strings.Replace(block, "\n", "diff\n", 1)
	}

	return block
}

func unbold(r playbooks.Rich) (plain playbooks.Rich) {
	for _, s := range r {
		if s.Style == playbooks.Bold {
			s.Style = playbooks.Plain
		}
		plain = append(plain, s)
	}
	return plain
}
