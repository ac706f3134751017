package say

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Lower starts a headline inside a sentence. Names and "I" stay as they are.
func Lower(s string) string {
	if first, _, _ := strings.Cut(s, " "); first == "I" || first == "Kafka" || first == "Streams" || (strings.ContainsAny(first, "'’") && first[0] == 'I') {
		return s
	}

	if className.MatchString(s) {
		return s
	}

	r := []rune(s)
	if len(r) > 1 && unicode.IsUpper(r[0]) && (unicode.IsLower(r[1]) || r[1] == ' ') {
		r[0] = unicode.ToLower(r[0])
	}

	return string(r)
}

// className begins a text such as "KeyError, since 02:14".
var className = regexp.MustCompile(`^[A-Z][a-z]+[A-Z]`)

// Seconds writes a duration as people compare timeouts: in seconds up to ten
// minutes, with one decimal where it matters.
func Seconds(d time.Duration) string {
	switch tenth := d.Round(100 * time.Millisecond); {
	case tenth < 20*time.Second && tenth%time.Second != 0:
		return fmt.Sprintf("%.1f s", tenth.Seconds())
	case d < 10*time.Minute:
		return fmt.Sprintf("%d s", int(d.Round(time.Second)/time.Second))
	default:
		return Span(d)
	}
}

// List writes "brokers, partitions and disks".
func List(words []string) string {
	if n := len(words); n > 1 {
		return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
	}
	return strings.Join(words, "")
}

// Some names the first two of all: payments-2, payments-5 and 2 more. names may be all of
// them, or the first.
func Some(names []string, all int) string {
	if all != 3 || len(names) != 3 { // a third name is as short as "1 more"
		names = names[:min(2, len(names))]
	}
	if more := all - len(names); more > 0 {
		return strings.Join(names, ", ") + " and " + Count(more) + " more"
	}
	return List(names)
}

// Upper starts a sentence, unless it starts with a name such as
// time-between-poll-max.
func Upper(s string) string {
	r := []rune(s)
	first, _, _ := strings.Cut(s, " ")
	if len(r) > 0 && !strings.ContainsAny(first, "-_.()[]") {
		r[0] = unicode.ToUpper(r[0])
	}
	return string(r)
}

// Sentence closes a sentence that is not closed yet.
func Sentence(s string) string {
	if strings.HasSuffix(s, "?") {
		return s
	}
	return strings.TrimSuffix(s, ".") + "."
}

// Join puts sentences one after the other, and leaves out the empty ones.
func Join(sentences ...string) string {
	var kept []string
	for _, sentence := range sentences {
		if sentence = strings.TrimSpace(sentence); sentence != "" {
			kept = append(kept, sentence)
		}
	}

	return strings.Join(kept, " ")
}

// Words: numbers carry units, thousands are grouped, times stand as [Moments] finds
// them again, so that each reader gets them in their own zone.

// Rate writes a rate with two digits below 10, and whole from there on: 0.48, 5, 1,310.
func Rate(n float64) string {
	if n >= 9.95 || n == 0 {
		return Count(math.Round(n))
	}
	return fmt.Sprintf("%.2g", n)
}

// Count writes a number with grouped thousands: 1,310.
func Count[T ~int | ~int32 | ~int64 | ~float64](n T) string {
	s := strconv.FormatInt(int64(n), 10)
	sign := ""
	if strings.HasPrefix(s, "-") {
		sign = "-"
		s = s[1:]
	}

	var parts []string
	for len(s) > 3 {
		parts = append([]string{s[len(s)-3:]}, parts...)
		s = s[:len(s)-3]
	}

	return sign + strings.Join(append([]string{s}, parts...), ",")
}

// Times says how often something has repeated: "twice", "3 times".
func Times(n int) string {
	if n == 2 {
		return "twice"
	}
	return Count(n) + " times"
}

// Plural writes "1 client" or "20 clients".
func Plural[T ~int | ~int32 | ~int64 | ~float64](n T, one, many string) string {
	if int64(n) == 1 {
		return "1 " + one
	}
	return Count(n) + " " + many
}

// Fitting chooses the words for one or for several.
func Fitting(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Span writes a duration the way people say it: 45 s, 12 min, 3 h, 2 d.
func Span(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", int(d.Round(time.Second)/time.Second))
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", int(d/time.Minute))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d/time.Hour))
	default:
		return fmt.Sprintf("%d d", int(d/(24*time.Hour)))
	}
}

// WholeSpan is Span with the hours and minutes that it drops: "2 h 25 min".
func WholeSpan(d time.Duration) string {
	words := Span(d)
	if hours := int(d.Hours()) % 24; d >= 48*time.Hour && hours > 0 {
		words += fmt.Sprintf(" %d h", hours)
	}

	if minutes := int(d.Minutes()) % 60; d >= 2*time.Hour && minutes > 0 {
		words += fmt.Sprintf(" %d min", minutes)
	}

	return words
}

// Ago writes how long ago something was: "40 seconds", "9 minutes", "3 hours".
func Ago(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return Plural(int(d/time.Second), "second", "seconds")
	case d < 2*time.Hour:
		return Plural(int(d/time.Minute), "minute", "minutes")
	case d < 48*time.Hour:
		return Plural(int(d/time.Hour), "hour", "hours")
	default:
		return Plural(int(d/(24*time.Hour)), "day", "days")
	}
}

// Clock writes a time into a sentence: 2026-12-17T05:30:30Z.
func Clock(t time.Time) string { return t.UTC().Format(time.RFC3339) }

var written = regexp.MustCompile(`\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)

// Moments finds the times that a rule wrote into a sentence. Each pair holds where
// one starts and ends. Nothing else in a sentence is for programs.
func Moments(sentence string) [][]int { return written.FindAllStringIndex(sentence, -1) }

// Percent writes a share as a whole percentage.
func Percent(share float64) string { return fmt.Sprintf("%.0f %%", share*100) }

// Bytes writes an amount of memory the way people say it: 51.2 MB.
func Bytes(n float64) string {
	units := []string{"bytes", "kB", "MB", "GB", "TB"}
	i := 0
	for n >= 999.5 && i < len(units)-1 { // what rounds to 1,000 is one of the next
		n /= 1000
		i++
	}
	return strconv.FormatFloat(n, 'g', 3, 64) + " " + units[i]
}
