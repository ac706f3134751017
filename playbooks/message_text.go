package playbooks

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// Small tools for sentences, lines and lists. They know nothing of incidents.

func bold(text string) Rich { return Rich{{Text: text, Style: Bold}} }

// asSentence ends a text with a period, unless it is empty or ends a sentence already.
func asSentence(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return text
	}

	switch text[len(text)-1] {
	case '.', '?', '!':
		return text
	}

	return text + "."
}

// withPeriod ends a line with a period that is never part of code, a link or a time. It may change the line's last
// span in place.
func withPeriod(line Rich) Rich {
	last := &line[len(line)-1]
	if last.Style == Code || last.URL != "" || !last.Time.IsZero() {
		return append(line, Span{Text: "."})
	}

	text := strings.TrimRight(last.Text, " ")
	if !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") {
		last.Text = text + "."
	}

	return line
}

// replacePeriodWithColon changes the end of a line in place, so that something can follow it.
func replacePeriodWithColon(line Rich) {
	last := &line[len(line)-1]
	last.Text = strings.TrimSuffix(last.Text, ".") + ": "
}

// firstSentence returns a copy of the text up to the end of its first sentence.
func firstSentence(text Rich) Rich {
	text = slices.Clone(text)
	for i, span := range text {
		if end := strings.Index(span.Text, ". "); end >= 0 && span.Style == Plain {
			text[i].Text = span.Text[:end+1]
			return text[:i+1]
		}
	}

	return text
}

// joinSentences puts a space between two texts, unless one is empty. The result shares no memory with them.
func joinSentences(first, second Rich) Rich {
	if len(first) == 0 || len(second) == 0 {
		return slices.Concat(first, second)
	}
	return slices.Concat(first, T(" "), second)
}

// linkTo returns a label that leads to the URL, or nothing if that isn't one of the web. A space at the label's start
// stays outside of the link.
func linkTo(url, label string) Rich {
	if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
		return nil
	}

	if text, hasSpace := strings.CutPrefix(label, " "); hasSpace {
		return Rich{{Text: " "}, {Text: text, URL: url}}
	}
	return Rich{{Text: label, URL: url}}
}

// dottedLine builds a line whose parts are separated by " · ". Empty texts and zero times are left out.
type dottedLine struct{ spans Rich }

func (d *dottedLine) addSeparator() {
	if len(d.spans) > 0 {
		d.spans = append(d.spans, Span{Text: " · "})
	}
}

func (d *dottedLine) addText(text string) {
	if text != "" {
		d.addRich(T(text))
	}
}

func (d *dottedLine) addRich(part Rich) {
	d.addSeparator()
	d.spans = append(d.spans, part...)
}

func (d *dottedLine) addTime(label string, t time.Time) {
	if t.IsZero() {
		return
	}

	d.addSeparator()
	if label != "" {
		d.spans = append(d.spans, Span{Text: label})
	}

	d.spans = append(d.spans, Span{Time: t.UTC()})
}

// withCommas writes a [dottedLine] with commas, for use in a sentence.
func withCommas(line Rich) string { return strings.ReplaceAll(line.String(), " · ", ", ") }

// details collects the titled lists and lines of a message. Empty ones are left out.
type details []Detail

func (ds *details) addList(title string, lines []Rich) {
	if len(lines) > 0 {
		*ds = append(*ds, Detail{Title: title, Lines: lines})
	}
}

func (ds *details) addLine(title string, text Rich) {
	if len(text) > 0 {
		*ds = append(*ds, Detail{Title: title, Text: text})
	}
}

// first returns the first n items, or all if there are fewer.
func first[T any](n int, items []T) []T { return items[:min(n, len(items))] }

// without returns a copy of the items that lacks those which drop selects.
func without[T any](items []T, drop func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), drop)
}

// listIfSet returns a list of the one text, or nil if it is empty.
func listIfSet(text string) []string {
	if text == "" {
		return nil
	}
	return []string{text}
}

// containsLine reports whether one of the lines has the same text as line.
func containsLine(lines []Rich, line Rich) bool {
	text := line.String()
	return slices.ContainsFunc(lines, func(other Rich) bool { return other.String() == text })
}

// cutLines keeps at most limit lines, and says how many of total are not shown.
func cutLines(lines []Rich, limit, total int) []Rich {
	shown := min(len(lines), limit)
	hidden := max(total, len(lines)) - shown
	if hidden <= 0 {
		return lines
	}

	return append(lines[:shown:shown], T(fmt.Sprintf("+%s more", say.Count(hidden))))
}

// listNames lists up to limit names and counts the others. One name too many is listed as well.
func listNames(names []string, limit int) string {
	if len(names) > limit+1 {
		return countRest(names, limit)
	}
	return say.List(names)
}

// countRest lists the first n names and counts the others.
func countRest(names []string, n int) string {
	if len(names) > n {
		names = append(names[:n:n], say.Count(len(names)-n)+" more")
	}
	return say.List(names)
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
	for _, name := range first(maxNames, names) {
		shown = append(shown, Clean(name, maxName))
	}

	if more := len(names) - maxNames; more > 0 {
		shown = append(shown, fmt.Sprintf("+%d more", more))
	}

	return strings.Join(shown, ", ")
}
