package render

import (
	"io"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Markdown prints a message for a ticket or a postmortem. Everything from
// outside is escaped.
func Markdown(w io.Writer, m playbooks.Message) error {
	p := &Printer{Out: w}
	p.Line("## %s\n\n%s\n\n%s", markdown(plainStyle(m.Title)), markdown(m.Subject), markdown(m.Summary))
	if len(m.Also) > 0 {
		p.Line("\n%s", markdown(m.Also))
	}
	if len(m.Next) > 0 {
		p.Line("\n**Next:** %s", markdown(m.Next))
	}
	if m.Command != "" {
		p.Line("\n%s", codeBlock(m.Command))
	}
	if len(m.Avoid) > 0 {
		p.Line("\n%s", markdown(m.Avoid))
	}
	for _, d := range m.Details {
		if len(d.Text) > 0 {
			p.Line("\n**%s** %s", d.Title, markdown(d.Text))
			continue
		}
		p.Line("\n### %s\n", d.Title)
		for _, l := range d.Lines {
			if c, ok := l.Command(); ok && strings.Contains(c, "\n") { // a code span would join its lines
				p.Line("\n%s\n", codeBlock(c))
				continue
			}
			p.Line("- %s", markdown(l))
		}
	}
	for _, f := range m.Footer {
		p.Line("\n*%s*", markdown(f))
	}
	return p.Err
}

// plainStyle drops the styles of a heading.
func plainStyle(r playbooks.Rich) playbooks.Rich { return playbooks.T(r.String()) }

func markdown(r playbooks.Rich) string {
	var b strings.Builder
	for _, s := range r {
		text := escapeMarkdown(s.Text)
		switch s.Style {
		case playbooks.Code:
			text = codeSpan(s.Text)
		case playbooks.Bold:
			text = "**" + text + "**"
		case playbooks.Plain:
		}
		if strings.HasPrefix(s.URL, "https://") || strings.HasPrefix(s.URL, "http://") {
			text = "[" + text + "](" + escapeURL(s.URL) + ")"
		}
		b.WriteString(text)
	}
	return b.String()
}

var markdownEscapes = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "|", `\|`, "#", `\#`, "~", `\~`, "@", "&#64;",
)

func escapeMarkdown(s string) string { return markdownEscapes.Replace(s) }

func codeBlock(s string) string {
	fence := "```"
	for strings.Contains(s, fence) {
		fence += "`"
	}
	return fence + "\n" + s + "\n" + fence
}

// codeSpan fences a text with more backticks than it has in a row.
func codeSpan(s string) string {
	fence := "`"
	for strings.Contains(s, fence) {
		fence += "`"
	}
	if len(fence) > 1 {
		return fence + " " + s + " " + fence
	}
	return fence + s + fence
}

func escapeURL(s string) string {
	return strings.NewReplacer("(", "%28", ")", "%29", " ", "%20", "<", "%3C", ">", "%3E").Replace(playbooks.Clean(s, 4000))
}
