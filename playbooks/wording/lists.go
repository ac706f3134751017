package wording

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// dottedLine builds a line whose parts are separated by " · ". Empty texts and zero times are left out.
type dottedLine struct{ spans richtext.Rich }

func (d *dottedLine) addSeparator() {
	if len(d.spans) > 0 {
		d.spans = append(d.spans, richtext.Span{Text: " · "})
	}
}

func (d *dottedLine) addText(text string) {
	if text != "" {
		d.addRich(richtext.T(text))
	}
}

func (d *dottedLine) addRich(part richtext.Rich) {
	d.addSeparator()
	d.spans = append(d.spans, part...)
}

func (d *dottedLine) addTime(label string, t time.Time) {
	if t.IsZero() {
		return
	}

	d.addSeparator()
	if label != "" {
		d.spans = append(d.spans, richtext.Span{Text: label})
	}

	d.spans = append(d.spans, richtext.Span{Time: t.UTC()})
}

// details collects the titled lists and lines of a message. Empty ones are left out.
type details []richtext.Detail

func (ds *details) addList(title string, lines []richtext.Rich) {
	if len(lines) > 0 {
		*ds = append(*ds, richtext.Detail{Title: title, Lines: lines})
	}
}

func (ds *details) addLine(title string, text richtext.Rich) {
	if len(text) > 0 {
		*ds = append(*ds, richtext.Detail{Title: title, Text: text})
	}
}

// listIfSet returns a list of the one text, or nil if it is empty.
func listIfSet(text string) []string {
	if text == "" {
		return nil
	}
	return []string{text}
}

// containsLine reports whether one of the lines has the same text as line.
func containsLine(lines []richtext.Rich, line richtext.Rich) bool {
	text := line.String()
	return slices.ContainsFunc(lines, func(other richtext.Rich) bool { return other.String() == text })
}

// cutLines keeps at most limit lines, and says how many of total are not shown.
func cutLines(lines []richtext.Rich, limit, total int) []richtext.Rich {
	shown := min(len(lines), limit)
	hidden := max(total, len(lines)) - shown
	if hidden <= 0 {
		return lines
	}

	return append(lines[:shown:shown], richtext.T(fmt.Sprintf("+%s more", say.Count(hidden))))
}

// joinNames joins up to limit names with commas, and counts the others.
func joinNames(names []string, limit int) string {
	if more := len(names) - limit; more > 0 {
		return strings.Join(names[:limit], ", ") + " and " + say.Count(more) + " more"
	}
	return strings.Join(names, ", ")
}

// joinCleanNames cleans up to maxNames names that come from outside, joins them with commas, and counts the others.
func joinCleanNames(names []string) string {
	var shown []string
	for _, name := range richtext.First(maxNames, names) {
		shown = append(shown, richtext.Clean(name, richtext.MaxName))
	}

	if more := len(names) - maxNames; more > 0 {
		shown = append(shown, fmt.Sprintf("+%d more", more))
	}

	return strings.Join(shown, ", ")
}
