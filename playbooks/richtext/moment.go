package richtext

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Rules and cards write times into their sentences as RFC 3339. As the last step of building a message, each becomes a
// moment: a span of its own, which a renderer can show in the reader's time zone.

// The pieces of a moment's text, as layouts for [time.Time.Format].
const (
	DateLayout   = "2006-01-02 "
	MinuteLayout = "15:04"
	SecondLayout = "15:04:05"
	ZoneLayout   = " MST"
)

// maxAgeWithoutDate is how far from now a time may be to stand without its date.
const maxAgeWithoutDate = 12 * time.Hour

// WithTimes makes every time in the message a moment, to the minute.
func WithTimes(m Message, now time.Time) Message { return FormatTimes(m, now, true) }

// FormatTimes makes every time in the message a moment. Those in lists keep their seconds unless listsToMinute is set.
func FormatTimes(m Message, now time.Time, listsToMinute bool) Message {
	for _, line := range []*Rich{&m.Title, &m.Subject, &m.Before, &m.Also, &m.Next, &m.Avoid} {
		*line = markTimes(*line, now, true)
	}

	m.Summary = JoinLines(markTimesInLines(m.Summary.Lines(), now, true)...)
	m.Outcomes = markTimesInLines(m.Outcomes, now, true)
	m.Footer = markTimesInLines(m.Footer, now, true)

	if len(m.Details) > 0 {
		m.Details = slices.Clone(m.Details) // the caller's message stays as it is
		for i, detail := range m.Details {
			m.Details[i].Text = markTimes(detail.Text, now, true)
			m.Details[i].Lines = markTimesInLines(detail.Lines, now, listsToMinute)
		}
	}

	return m
}

func markTimesInLines(lines []Rich, now time.Time, toMinute bool) []Rich {
	var marked []Rich
	for _, line := range lines {
		marked = append(marked, markTimes(line, now, toMinute))
	}
	return marked
}

// markTimes makes each time in a line a moment. One that is far from now gets its date.
func markTimes(line Rich, now time.Time, toMinute bool) Rich {
	var marked Rich
	for _, span := range line {
		if span.isProse() {
			marked = append(marked, splitAtTimes(span)...)
		} else {
			marked = append(marked, span)
		}
	}

	clockLayout := SecondLayout
	if toMinute && !needsSeconds(marked) {
		clockLayout = MinuteLayout
	}

	for i, span := range marked {
		if span.Time.IsZero() {
			continue
		}

		layout := clockLayout
		if span.showsDate() || now.Sub(span.Time).Abs() > maxAgeWithoutDate {
			layout = DateLayout + layout
		}

		marked[i].Text = span.Time.UTC().Format(layout + ZoneLayout)
	}

	return marked
}

// isProse reports whether a span is ordinary text, in which times may be rewritten.
func (s Span) isProse() bool {
	isReference := s.URL != "" || s.Person != ""
	return s.Time.IsZero() && s.Style != Code && !isReference
}

// showsDate reports whether a moment's text has a date.
func (s Span) showsDate() bool { return strings.Contains(s.Text, "-") }

// DatedSpan returns a moment that keeps its date however recent it is.
func DatedSpan(t time.Time) Span { return Span{Text: t.UTC().Format(DateLayout), Time: t} }

// In writes the moment as a clock in loc shows it.
func (s Span) In(loc *time.Location) string {
	layout := MinuteLayout
	if strings.Count(s.Text, ":") > 1 {
		layout = SecondLayout
	}
	if s.showsDate() {
		layout = DateLayout + layout
	}

	return s.Time.In(loc).Format(layout + ZoneLayout)
}

// Parted splits a text at the times in it, and writes them to the minute. It is for texts that other packages build:
// the messages of this one have their times split already.
func Parted(text string) Rich {
	spans := splitAtTimes(Span{Text: text})
	for i, span := range spans {
		if !span.Time.IsZero() {
			spans[i].Text = span.Time.UTC().Format(MinuteLayout + ZoneLayout)
		}
	}

	return spans
}

// splitAtTimes gives each time in a span's text a span of its own, still without a text.
func splitAtTimes(span Span) Rich {
	var spans Rich
	consumed := 0

	for _, match := range say.Moments(span.Text) {
		start, end := match[0], match[1]
		t, err := time.Parse(time.RFC3339, span.Text[start:end])
		if err != nil {
			continue
		}

		if start > consumed {
			spans = append(spans, Span{Text: span.Text[consumed:start], Style: span.Style})
		}

		spans = append(spans, Span{Time: t})
		consumed = end
	}

	if consumed < len(span.Text) || len(spans) == 0 {
		spans = append(spans, Span{Text: span.Text[consumed:], Style: span.Style})
	}

	return spans
}

// needsSeconds reports whether two different times of a line would read the same without seconds.
func needsSeconds(line Rich) bool {
	byMinute := map[time.Time]time.Time{}
	for _, span := range line {
		if span.Time.IsZero() {
			continue
		}

		minute := span.Time.Truncate(time.Minute)
		if other, ok := byMinute[minute]; ok && !other.Equal(span.Time) {
			return true
		}

		byMinute[minute] = span.Time
	}

	return false
}
