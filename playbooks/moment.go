package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/internal/say"

	"strings"
	"time"
)

// maxAgeWithoutDate is how old a time may be to stand without its date.
const maxAgeWithoutDate = 12 * time.Hour

// now is when the view was made, as far as it tells.
func (v View) now() time.Time {
	switch {
	case !v.LastLook.IsZero():
		return v.LastLook
	case v.Diagnosis != nil && !v.Diagnosis.At.IsZero():
		return v.Diagnosis.At
	}
	return v.Since
}

// withTimes makes every time in the message a moment that a renderer shows in the reader's
// zone, to the minute.
func (m Message) withTimes(now time.Time) Message { return m.formatTimes(now, true) }

// formatTimes is like at; minutes says whether those in lists lack seconds, too.
func (m Message) formatTimes(now time.Time, minutes bool) Message {
	for _, r := range []*Rich{&m.Title, &m.Subject, &m.Summary, &m.Before, &m.Also, &m.Next, &m.Avoid} {
		*r = markTimes(*r, now, true)
	}

	m.Footer = markTimesInLines(m.Footer, now, true)
	details := make([]Detail, 0, len(m.Details))
	for _, d := range m.Details {
		d.Text, d.Lines = markTimes(d.Text, now, true), markTimesInLines(d.Lines, now, minutes)
		details = append(details, d)
	}

	if len(details) > 0 {
		m.Details = details
	}

	return m
}

func markTimesInLines(lines []Rich, now time.Time, minutes bool) []Rich {
	var out []Rich
	for _, r := range lines {
		out = append(out, markTimes(r, now, minutes))
	}
	return out
}

// markTimes parts the times from the sentences that rules wrote them into, and gives
// each the form that its distance from now asks for.
func markTimes(r Rich, now time.Time, minutes bool) Rich {
	var out Rich
	for _, s := range r {
		if !s.Time.IsZero() || s.Style == Code || s.URL != "" || s.Person != "" {
			out = append(out, s)
			continue
		}
		out = append(out, splitAtTimes(s)...)
	}

	minutes = minutes && !needsSeconds(out)
	for i, s := range out {
		if s.Time.IsZero() {
			continue
		}

		form := secondLayout
		if minutes {
			form = minuteLayout
		}

		if strings.Contains(s.Text, "-") || now.Sub(s.Time).Abs() > maxAgeWithoutDate {
			form = dateLayout + form
		}

		out[i].Text = s.Time.UTC().Format(form + zoneLayout)
	}

	return out
}

// The forms of a moment's text.
const (
	dateLayout   = "2006-01-02 "
	minuteLayout = "15:04"
	secondLayout = "15:04:05"
	zoneLayout   = " MST"
)

// In writes the moment as a clock in loc shows it.
func (s Span) In(loc *time.Location) string {
	form := minuteLayout
	if strings.Count(s.Text, ":") > 1 {
		form = secondLayout
	}

	if strings.Contains(s.Text, "-") {
		form = dateLayout + form
	}

	return s.Time.In(loc).Format(form + zoneLayout)
}

// Parted splits a text at the times in it, for a text that has no other place to be
// worked out in.
func Parted(text string) Rich {
	r := splitAtTimes(Span{Text: text})
	for i := range r {
		if !r[i].Time.IsZero() {
			r[i].Text = r[i].Time.UTC().Format(minuteLayout + zoneLayout)
		}
	}
	return r
}

func splitAtTimes(s Span) Rich {
	var out Rich
	from := 0
	for _, at := range say.Moments(s.Text) {
		t, err := time.Parse(time.RFC3339, s.Text[at[0]:at[1]])
		if err != nil {
			continue
		}

		if at[0] > from {
			out = append(out, Span{Text: s.Text[from:at[0]], Style: s.Style})
		}

		out = append(out, Span{Time: t})
		from = at[1]
	}

	if from < len(s.Text) || len(out) == 0 {
		out = append(out, Span{Text: s.Text[from:], Style: s.Style})
	}

	return out
}

// needsSeconds says that two times of a line would read the same without seconds.
func needsSeconds(r Rich) bool {
	seen := map[time.Time]time.Time{}
	for _, s := range r {
		if s.Time.IsZero() {
			continue
		}

		minute := s.Time.Truncate(time.Minute)
		if other, ok := seen[minute]; ok && !other.Equal(s.Time) {
			return true
		}

		seen[minute] = s.Time
	}

	return false
}
