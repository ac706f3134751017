package render

import (
	"io"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/report/markdown"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Markdown prints a message for a ticket or a postmortem. Everything from
// outside is escaped.
func Markdown(w io.Writer, m playbooks.Message) error {
	p := &Printer{Out: w}
	p.Line("## %s\n\n%s", markdown.Inline(plainStyle(m.Title)), markdown.Inline(m.Subject))
	for _, line := range m.Summary.Lines() {
		p.Line("\n%s", markdown.Inline(line))
	}

	if len(m.Also) > 0 {
		p.Line("\n%s", markdown.Inline(m.Also))
	}

	if len(m.Before) > 0 {
		p.Line("\n%s", markdown.Inline(m.Before))
	}
	if len(m.Next) > 0 {
		p.Line("\n**Next:** %s", markdown.Inline(m.Next))
	}
	for _, snippet := range m.Snippets() {
		p.Line("\n%s", markdown.Snippet(snippet))
	}

	for _, outcome := range m.Outcomes {
		p.Line("\n- %s", markdown.Inline(outcome))
	}

	if len(m.Avoid) > 0 {
		p.Line("\n%s", markdown.Inline(m.Avoid))
	}

	for _, d := range m.Details {
		if len(d.Text) > 0 {
			p.Line("\n**%s** %s", d.Title, markdown.Inline(d.Text))
			continue
		}

		p.Line("\n### %s\n", d.Title)
		for _, l := range d.Lines {
			if c, ok := l.Command(); ok && strings.Contains(c, "\n") { // a code span would join its lines
				p.Line("\n%s\n", markdown.Snippet(l))
				continue
			}
			p.Line("- %s", markdown.Inline(l))
		}
	}

	for _, f := range m.Footer {
		p.Line("\n*%s*", markdown.Inline(f))
	}

	return p.Err
}

// plainStyle drops the styles of a heading.
func plainStyle(r playbooks.Rich) playbooks.Rich { return playbooks.T(r.String()) }
