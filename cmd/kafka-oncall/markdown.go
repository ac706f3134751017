package main

import (
	"io"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// writeMarkdown prints a message for a ticket or a postmortem. Everything from
// outside is escaped.
func writeMarkdown(w io.Writer, m playbooks.Message) error {
	p := &printer{w: w}
	p.line("## %s\n\n%s\n\n%s", markdown(plainStyle(m.Title)), markdown(m.Subject), markdown(m.Summary))
	if len(m.Also) > 0 {
		p.line("\n%s", markdown(m.Also))
	}
	if len(m.Next) > 0 {
		p.line("\n**Next:** %s", markdown(m.Next))
	}
	if m.Command != "" {
		p.line("\n%s", codeBlock(m.Command))
	}
	if len(m.Avoid) > 0 {
		p.line("\n%s", markdown(m.Avoid))
	}
	for _, d := range m.Details {
		if len(d.Text) > 0 {
			p.line("\n**%s** %s", d.Title, markdown(d.Text))
			continue
		}
		p.line("\n### %s\n", d.Title)
		for _, l := range d.Lines {
			if c, ok := l.Command(); ok && strings.Contains(c, "\n") { // a code span would join its lines
				p.line("\n%s\n", codeBlock(c))
				continue
			}
			p.line("- %s", markdown(l))
		}
	}
	for _, f := range m.Footer {
		p.line("\n*%s*", markdown(f))
	}
	return p.err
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
