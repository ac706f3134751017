package richtext

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Small tools for sentences, lines and lists. They know nothing of incidents.

// InBold returns a line of bold text.
func InBold(text string) Rich { return Rich{{Text: text, Style: Bold}} }

// AsSentence ends a text with a period, unless it is empty or ends a sentence already.
func AsSentence(text string) string {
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

// WithPeriod ends a line with a period that is never part of code, a link or a time. It may change the line's last
// span in place.
func WithPeriod(line Rich) Rich {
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

// ReplacePeriodWithColon changes the end of a line in place, so that something can follow it.
func ReplacePeriodWithColon(line Rich) {
	last := &line[len(line)-1]
	last.Text = strings.TrimSuffix(last.Text, ".") + ": "
}

// FirstSentence returns a copy of the text up to the end of its first sentence.
func FirstSentence(text Rich) Rich {
	text = slices.Clone(text)
	for i, span := range text {
		if end := strings.Index(span.Text, ". "); end >= 0 && span.Style == Plain {
			text[i].Text = span.Text[:end+1]
			return text[:i+1]
		}
	}

	return text
}

// JoinSentences puts a space between two texts, unless one is empty. The result shares no memory with them.
func JoinSentences(first, second Rich) Rich {
	if len(first) == 0 || len(second) == 0 {
		return slices.Concat(first, second)
	}
	return slices.Concat(first, T(" "), second)
}

// LinkTo returns a label that leads to the URL, or nothing if that isn't one of the web. A space at the label's start
// stays outside of the link.
func LinkTo(url, label string) Rich {
	if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
		return nil
	}

	if text, hasSpace := strings.CutPrefix(label, " "); hasSpace {
		return Rich{{Text: " "}, {Text: text, URL: url}}
	}
	return Rich{{Text: label, URL: url}}
}

// WithCommas writes a line with commas in place of " · ", for use in a sentence.
func WithCommas(line Rich) string { return strings.ReplaceAll(line.String(), " · ", ", ") }

// First returns the first n items, or all if there are fewer.
func First[T any](n int, items []T) []T { return items[:min(n, len(items))] }

// Without returns a copy of the items that lacks those which drop selects.
func Without[T any](items []T, drop func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), drop)
}

// ListNames lists up to limit names and counts the others. One name too many is listed as well.
func ListNames(names []string, limit int) string {
	if len(names) > limit+1 {
		return CountRest(names, limit)
	}
	return say.List(names)
}

// CountRest lists the first n names and counts the others.
func CountRest(names []string, n int) string {
	if len(names) > n {
		names = append(names[:n:n], say.Count(len(names)-n)+" more")
	}
	return say.List(names)
}

// AppendSpan appends a span, and joins it to the last one of the same style: two code
// spans side by side are not one on every screen.
func AppendSpan(r Rich, s Span) Rich {
	if n := len(r) - 1; n >= 0 && r[n].Style == s.Style && r[n].URL+s.URL == "" && r[n].Time.IsZero() && s.Time.IsZero() {
		r[n].Text += s.Text
		return r
	}
	return append(r, s)
}
