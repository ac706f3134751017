package playbooks

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// RunbookMarkdown writes a whole runbook.
func RunbookMarkdown(r Runbook) string {
	text := fmt.Sprintf("# %s\n\n`%s`\n\n%s\n\n%s\n", r.Title, r.Class, richtext.Markdown(r.Meaning), richtext.Markdown(r.Impact))
	for _, s := range r.Sections {
		text += RunbookSectionMarkdown(s)
	}
	return text + "\n" + richtext.Markdown(r.Note) + "\n"
}

// RunbookSectionMarkdown writes a section below a heading of the second level.
func RunbookSectionMarkdown(s RunbookSection) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n## %s\n", richtext.Markdown(s.Heading))
	for _, item := range s.Items {
		writeItem(&b, item, len(s.Items) > 1)
	}
	return b.String()
}

func writeItem(b *strings.Builder, item RunbookItem, inList bool) {
	prefix := ""
	if item.Number > 0 {
		prefix = fmt.Sprintf("%d. ", item.Number)
	} else if inList {
		prefix = "- "
	}

	text := richtext.Markdown(item.Text)
	if len(item.Title) > 0 {
		// One pair of marks around the whole title: a pair that ends with a space isn't read as bold.
		title := "**" + strings.TrimSuffix(richtext.Markdown(unbold(item.Title)), ".") + ".**"
		if item.Touches != "" {
			title += " *This " + item.Touches + ".*"
		}
		text = strings.TrimSpace(title + " " + text)
	}

	if len(item.Question) > 0 {
		text += " " + richtext.Markdown(item.Question)
	}

	paragraphs := []string{strings.TrimSpace(text)}
	for _, snippet := range item.Snippets() {
		paragraphs = append(paragraphs, MarkdownSnippet(snippet))
	}

	if len(item.Avoid) > 0 {
		paragraphs = append(paragraphs, "> "+richtext.Markdown(item.Avoid))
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

// MarkdownSnippet writes a command or a diff as a block.
func MarkdownSnippet(snippet richtext.Rich) string {
	block := richtext.MarkdownCodeBlock(snippet.String())
	if _, isDiff := snippet.Diff(); isDiff {
		return strings.Replace(block, "\n", "diff\n", 1)
	}

	return block
}

func unbold(r richtext.Rich) (plain richtext.Rich) {
	for _, s := range r {
		if s.Style == richtext.Bold {
			s.Style = richtext.Plain
		}
		plain = append(plain, s)
	}
	return plain
}
