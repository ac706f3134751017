package render

import (
	"io"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Markdown prints a message for a ticket or a postmortem. Everything from
// outside is escaped.
func Markdown(w io.Writer, m richtext.Message) error {
	p := &Printer{Out: w}
	p.Line("## %s\n\n%s", richtext.Markdown(plainStyle(m.Title)), richtext.Markdown(m.Subject))
	for _, line := range m.Summary.Lines() {
		p.Line("\n%s", richtext.Markdown(line))
	}

	if len(m.Also) > 0 {
		p.Line("\n%s", richtext.Markdown(m.Also))
	}

	if len(m.Before) > 0 {
		p.Line("\n%s", richtext.Markdown(m.Before))
	}
	if len(m.Next) > 0 {
		p.Line("\n**Next:** %s", richtext.Markdown(m.Next))
	}
	for _, snippet := range m.Snippets() {
		p.Line("\n%s", playbooks.MarkdownSnippet(snippet))
	}

	for _, outcome := range m.Outcomes {
		p.Line("\n- %s", richtext.Markdown(outcome))
	}

	if len(m.Avoid) > 0 {
		p.Line("\n%s", richtext.Markdown(m.Avoid))
	}

	for _, d := range m.Details {
		if len(d.Text) > 0 {
			p.Line("\n**%s** %s", d.Title, richtext.Markdown(d.Text))
			continue
		}

		p.Line("\n### %s\n", d.Title)
		for _, l := range d.Lines {
			if c, ok := l.Command(); ok && strings.Contains(c, "\n") { // a code span would join its lines
				p.Line("\n%s\n", playbooks.MarkdownSnippet(l))
				continue
			}
			p.Line("- %s", richtext.Markdown(l))
		}
	}

	for _, f := range m.Footer {
		p.Line("\n*%s*", richtext.Markdown(f))
	}

	return p.Err
}

// plainStyle drops the styles of a heading.
func plainStyle(r richtext.Rich) richtext.Rich { return richtext.T(r.String()) }
