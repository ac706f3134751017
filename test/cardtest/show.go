package cardtest

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Show writes a message the way a person reads it, styles marked.
func Show(m richtext.Message) string {
	var b strings.Builder
	line := func(r richtext.Rich, prefix string) {
		if len(r) > 0 {
			fmt.Fprintf(&b, "%s%s\n", prefix, ShowLine(r))
		}
	}
	fmt.Fprintf(&b, "TEXT %s\n\n", m.Text)
	line(m.Title, "# ")
	line(m.Subject, "  ")
	line(m.Summary, "")
	line(m.Also, "")
	line(m.Next, "NEXT ")
	for _, snippet := range m.Snippets() {
		if diff, isDiff := snippet.Diff(); isDiff {
			fmt.Fprintf(&b, "     %s\n", strings.ReplaceAll(diff, "\n", "\n     "))
			continue
		}

		fmt.Fprintf(&b, "     $ %s\n", snippet)
	}
	for _, outcome := range m.Outcomes {
		line(outcome, "     - ")
	}
	line(m.Avoid, "! ")
	for _, d := range m.Details {
		fmt.Fprintf(&b, "%s\n", strings.TrimSpace(d.Title+" "+ShowLine(d.Text)))
		for _, l := range d.Lines {
			line(l, "  - ")
		}
		for _, l := range TableLines(d.Table) {
			fmt.Fprintf(&b, "  | %s\n", l)
		}
	}
	for _, f := range m.Footer {
		line(f, "… ")
	}
	for _, x := range m.Buttons {
		fmt.Fprintf(&b, "[%s] ", x.Label)
	}
	return strings.TrimRight(b.String(), " \n") + "\n"
}

// TableLines are the header and the rows of a table.
func TableLines(t *richtext.Table) []string {
	if t == nil {
		return nil
	}
	out := []string{strings.Join(t.Columns, " | ")}
	for _, r := range t.Rows {
		var cells []string
		for _, c := range r {
			cells = append(cells, c.Text)
		}
		out = append(out, strings.Join(cells, " | "))
	}
	return out
}

// ShowLine writes a line with its styles, links and times marked.
func ShowLine(r richtext.Rich) string {
	var b strings.Builder
	for _, s := range r {
		t := s.Text
		switch s.Style {
		case richtext.Bold:
			t = "*" + t + "*"
		case richtext.Code:
			t = "`" + t + "`"
		case richtext.Plain:
		}
		if s.URL != "" {
			t = "[" + t + "](" + s.URL + ")"
		}
		if !s.Time.IsZero() {
			t = "<" + t + ">"
		}
		b.WriteString(t)
	}
	return b.String()
}
