package render

import (
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/colorprofile"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Runbook prints a runbook for a person at a terminal.
func Runbook(out io.Writer, env []string, r playbooks.Runbook) error {
	p := &Printer{Out: colorprofile.NewWriter(out, env), Width: WidthOf(out), keepBackticks: true}
	w := Terminal{Zone: time.UTC, live: IsTerminal(out) && hyperlinks(env)}
	p.Line("%s · %s", Bold(r.Title), r.Class)
	p.Wrapped("", w.Text(r.Meaning)+" "+w.Text(r.Impact))

	for _, s := range r.Sections {
		p.Line("")
		p.Wrapped("", Bold(w.Text(s.Heading)+":"))
		for _, item := range s.Items {
			prefix := "  • "
			if item.Number > 0 {
				prefix = "  " + strconv.Itoa(item.Number) + ". "
			}

			indent := strings.Repeat(" ", len([]rune(prefix)))
			p.Wrapped(prefix, w.Text(item.Line()))
			p.printSnippets(indent, item.Snippets()...)
			p.Wrapped(indent, w.Text(item.Avoid))
		}
	}

	p.Line("")
	p.Wrapped("", w.Text(r.Note))
	if r.Shortened {
		p.Line("Special cases and prevention: -v. Another client: --library.")
	}

	return p.Err
}

// Answer prints a message that has no diagnosis: a lookup, or what a term means. Its lists are never cut.
func Answer(out io.Writer, env []string, zone *time.Location, m richtext.Message) error {
	p := &Printer{Out: colorprofile.NewWriter(out, env), Width: WidthOf(out), keepBackticks: true}
	w := Terminal{Zone: zone, live: IsTerminal(out) && hyperlinks(env)}
	p.Line("%s", Bold(w.Text(m.Title)))
	p.Wrapped("", w.Text(m.Summary))

	for _, d := range m.Details {
		p.Line("\n%s", Bold(d.Title))
		for _, line := range d.Lines {
			p.Wrapped("  • ", w.Text(line))
		}
	}

	return p.Err
}
