package richtext

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Unit adds questions to diagnose.Unit.
type Unit diagnose.Unit

// IsText reports whether values of the unit have a text and no number.
func (u Unit) IsText() bool {
	return u == Unit(diagnose.UnitText) || u == Unit(diagnose.UnitTime) || u == Unit(diagnose.UnitLink)
}

// Value is one fact ready to be shown or computed with.
type Value struct {
	Unit   Unit
	Number float64
	// Exact is the number before rounding; equal to Number for facts.
	Exact float64
	// Text is cleaned for display; commands need the original.
	Text, Original string
	// Calculation is the arithmetic behind a typed fact, if it has any.
	Calculation string
}

// Span shows a value: plain digits inside code, for reading elsewhere.
func (x Value) Span(style Style, exact bool) Span {
	s := Span{Style: style, Text: x.Human(exact)}
	if style == Code {
		s.Text = x.Raw()
	}

	if x.Unit == Unit(diagnose.UnitTime) {
		if t, err := time.Parse(time.RFC3339Nano, x.Text); err == nil {
			s.Time, s.Text = t, clock(t)
		}
	}

	if x.Unit == Unit(diagnose.UnitLink) {
		s.Text = linkText(x.Text)
		s.URL = x.Text
	}

	return s
}

// Raw writes a number as one types it into a configuration.
func (x Value) Raw() string {
	if x.Unit.IsText() {
		return x.Text
	}
	return strconv.FormatFloat(x.Number, 'f', -1, 64)
}

// Human writes a value for reading, with its unit. If exact is set, that is the number before rounding.
func (x Value) Human(exact bool) string {
	n := x.Number
	if exact {
		n = x.Exact
	}

	switch diagnose.Unit(x.Unit) {
	case diagnose.UnitText, diagnose.UnitTime, diagnose.UnitLink:
		return x.Text
	case diagnose.UnitSeconds:
		return Seconds(n)
	case diagnose.UnitMillis:
		return Seconds(n / 1000)
	case diagnose.UnitBytes:
		return say.Bytes(n)
	case diagnose.UnitPercent:
		return FormatNumber(n) + " %"
	default:
		return FormatNumber(n)
	}
}

// FormatNumber writes a number for reading: 1,310, 42.5, 0.64.
func FormatNumber(n float64) string {
	if math.IsNaN(n) || math.IsInf(n, 0) {
		return "unknown"
	}

	places := 2
	switch a := math.Abs(n); {
	case a >= 100:
		places = 0
	case a >= 10:
		places = 1
	}

	s := strconv.FormatFloat(n, 'f', places, 64)
	if strings.Contains(s, ".") {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}

	return grouped(s)
}

// Count writes "1 group" or "1,310 groups".
func Count(n int, noun string) string {
	return say.Plural(n, noun, noun+"s")
}

// grouped puts a comma between thousands.
func grouped(s string) string {
	whole, frac, dot := strings.Cut(s, ".")
	sign := ""
	if strings.HasPrefix(whole, "-") {
		sign = "-"
		whole = whole[1:]
	}

	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}

	if dot {
		return sign + whole + "." + frac
	}

	return sign + whole
}

// Seconds writes a duration the way one says it: 640 ms, 8.1 s, 2 min 10 s, 3 h 5 min.
func Seconds(n float64) string {
	switch {
	case math.IsNaN(n) || math.IsInf(n, 0):
		return "unknown"
	case n < 0:
		return "-" + Seconds(-n)
	case n == 0:
		return "0 s"
	case n < 1:
		return FormatNumber(n*1000) + " ms"
	case n < 59.95:
		return strconv.FormatFloat(math.Round(n*10)/10, 'f', -1, 64) + " s"
	}

	t := int64(math.Round(n))
	switch {
	case t < 3600:
		return pair(t/60, "min", t%60, "s")
	case t < 48*3600:
		return pair(t/3600, "h", t%3600/60, "min")
	default:
		return pair(t/86400, "d", t%86400/3600, "h")
	}
}

func pair(a int64, au string, b int64, bu string) string {
	if b == 0 {
		return fmt.Sprintf("%d %s", a, au)
	}
	return fmt.Sprintf("%d %s %d %s", a, au, b, bu)
}

// clock writes a moment for a reader whose time zone is not known.
func clock(t time.Time) string { return t.UTC().Format("15:04:05") + " UTC" }
