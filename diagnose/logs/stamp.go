package logs

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const monthNames = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec"

var (
	// These three stand before a time of day.
	numericDate = regexp.MustCompile(`(?:^|\D)(\d{4}|\d\d?)([-/.年])(\d\d?)[-/.月](\d{4}|\d\d?)日?(?:[T_:-]|[ ,;@|"-]+)$`)
	namedDate   = regexp.MustCompile(`(?i)\b(?:(\d\d?)[-/ ](` + monthNames + `)[a-z]*[-/ ,]+(\d{4})|(` + monthNames + `)[a-z]*\.? +(\d\d?)(?:st|nd|rd|th)?(?:,? (\d{4}))?)(?::|[ ,@]+|,? at )$`)
	compactDate = regexp.MustCompile(`\b(?:[IWEF]|[IWEF]?(20\d\d))(\d\d)(\d\d)[ T-]$`) // glog
	// afterMinute are seconds, fraction, half of the day, zone, and the year of date(1).
	afterMinute = regexp.MustCompile(`^(?::(\d\d)(?:[.,:](\d{1,9}))?)?(?:[ \x{202f}]?([AaPp])[Mm]\b)?(?: ?(?:GMT|UTC)?([+-][01]\d)(?::?([0134][05]))?\b| ([A-Z]{3,4})\b)?(?: (20\d\d)\b)?`)
	// epochField is Unix time as librdkafka writes it, as the first or last column, or in logfmt.
	epochField = regexp.MustCompile(`(?:(?:^|%\d\||\b(?:ts|time|timestamp)=)["\[]?|"[,;]"?)([12]\d{9}(?:\.\d{1,9}|(?:\d{3}){0,3}))(?:[ ,;|"\]]|$)`)
	// basicStamp is ISO 8601 without separators.
	basicStamp = regexp.MustCompile(`^\[?(20\d{6})T?(\d{6})`)
	// zoneHours leaves out abbreviations with several meanings, such as CST and IST.
	zoneHours = map[string]int{"CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3, "JST": 9, "KST": 9, "EST": -5, "EDT": -4, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7}
)

// findClock returns the bounds of the next H:MM, or -1. A regular expression for all forms
// would cost more than the rest of the reader.
func findClock[T string | []byte](text T, from int) (start, end int) {
	for i := max(from, 1); i+2 < len(text); i++ {
		if text[i] != ':' || !isDigit(text[i-1]) || !isDigit(text[i+1]) || !isDigit(text[i+2]) || i+3 < len(text) && isDigit(text[i+3]) {
			continue
		}
		if start = i - 1; start > 0 && isDigit(text[start-1]) {
			start--
		}
		if start == 0 || !isDigit(text[start-1]) {
			return start, i + 3
		}
	}
	return -1, -1
}

// hasClock says that a time of day with seconds stands near the start of a line.
func hasClock(line []byte) bool {
	_, end := findClock(line[:min(len(line), maxHead)], 0)
	return end > 0 && shaped(line[end:], ":00")
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// atoi reads digits that a pattern has matched; none are 0.
func atoi(digits string) int {
	if digits == "" {
		return 0
	}
	n, _ := strconv.Atoi(digits)
	return n
}

// parseEpoch reads Unix time in seconds or any finer unit.
func parseEpoch(text string) time.Time {
	m := epochField.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}
	}
	seconds, _ := strconv.ParseInt(m[1][:10], 10, 64)
	return time.Unix(seconds, int64(parseNanos(strings.TrimPrefix(m[1][10:], ".")))).UTC()
}

func parseNanos(fraction string) int { return atoi((fraction + "000000000")[:9]) }

// clockOf reads stamps, and completes them with what earlier ones showed.
type clockOf struct {
	now time.Time
	// day is the last stamp with a date.
	day time.Time
	// dayFirst and monthFirst say that a date could be read in that order only.
	dayFirst, monthFirst bool
	// guessed is the first date that could be read both ways, guessedDayFirst how it was.
	guessed         string
	guessedDayFirst bool
}

// at is the moment of a record whose message begins at or before end: the inner of several
// stamps, since the outer one is a collector's. Tables may have it in a later column.
func (c *clockOf) at(text string, end int) time.Time {
	const maxStamps = 8
	var full, partial time.Time
	if i := strings.IndexByte(text, '|'); i >= 0 && strings.Contains(text, "%") {
		if full = parseEpoch(text[:min(len(text), maxHead)]); !full.IsZero() {
			c.day = full
			return full
		}
	}
	for n, next := 0, 0; n < maxStamps; n++ {
		from, to := findClock(text, next)
		if from < 0 || from > end && !cmp.Or(full, partial).IsZero() {
			break
		}
		next = to + len(":00")
		before := text[max(0, from-maxDate):from]
		if from > end && !laterColumn.MatchString(before) || !full.IsZero() && inSentence.MatchString(before) {
			continue
		}
		if t, dated := c.parse(text, from, to); dated {
			full, c.day = t, t
		} else if !t.IsZero() {
			partial = t
		}
	}
	if t := cmp.Or(full, partial); !t.IsZero() {
		return t
	}
	if m := basicStamp.FindStringSubmatch(text); m != nil {
		if t, err := time.Parse("20060102150405", m[1]+m[2]); err == nil {
			return t
		}
	}
	return parseEpoch(text)
}

// maxDate is the length of the longest date with its separators.
const maxDate = 28

// inSentence stands before a time that the message speaks of, such as a token's expiry.
var inSentence = regexp.MustCompile(` (?:at|on|until|since|after|before):? [\d/-]{10}[T ]$`)

var laterColumn = regexp.MustCompile(`(?:[,;]"?|\| |(?:time|timestamp|ts)"?[=:] ?"?)(?:[\d/.-]{8,10}[T ]|\w{3} \d+, \d{4} @ )$`)

// parse reads the stamp around the H:MM at text[from:to]. dated says that it names its year.
func (c *clockOf) parse(text string, from, to int) (t time.Time, dated bool) {
	m := afterMinute.FindStringSubmatch(text[to:min(len(text), to+40)])
	year, month, day := c.parseDate(text[max(0, from-maxDate):from])
	if month == 0 && (m[1] == "" || from > 1 && text[from-1] == ':' && isDigit(text[from-2])) {
		return time.Time{}, false // a port, or part of an address
	}
	hour, minute, second := atoi(text[from:to-3]), atoi(text[to-2:to]), atoi(m[1])
	if m[3] != "" && hour <= 12 {
		if hour %= 12; strings.EqualFold(m[3], "p") {
			hour += 12
		}
	}
	known := cmp.Or(c.day, c.now.UTC())
	if month == 0 {
		month, day = int(known.Month()), known.Day()
	} else {
		year = cmp.Or(year, atoi(m[7]))
	}
	t = time.Date(cmp.Or(year, known.Year()), time.Month(month), day, hour, minute, second, parseNanos(m[2]), time.UTC)
	if t.Day() != day || month > 12 || minute > 59 || year != 0 && (year <= 1970 || year > 2200) {
		return time.Time{}, false
	}
	offset := time.Duration(zoneHours[m[6]]) * time.Hour
	if m[4] != "" {
		offset, _ = time.ParseDuration(m[4] + "h0" + m[5] + "m")
	}
	return t.Add(-offset), year != 0
}

// parseDate reads the date that a text ends with. What it doesn't name is 0.
func (c *clockOf) parseDate(s string) (year, month, day int) {
	if iso := s[max(0, len(s)-11):]; shaped([]byte(iso), "0000-00-00") {
		return atoi(iso[:4]), atoi(iso[5:7]), atoi(iso[8:10])
	}
	if m := namedDate.FindStringSubmatch(s); m != nil {
		return atoi(m[3] + m[6]), strings.Index(monthNames, strings.ToLower(m[2]+m[4]))/4 + 1, atoi(m[1] + m[5])
	}
	if m := compactDate.FindStringSubmatch(s); m != nil {
		return atoi(m[1]), atoi(m[2]), atoi(m[3])
	}
	m := numericDate.FindStringSubmatch(s)
	if m == nil {
		return 0, 0, 0
	}
	a, b, last := atoi(m[1]), atoi(m[3]), atoi(m[4])
	switch written := m[1] + m[2] + m[3] + m[2] + m[4]; {
	case len(m[1]) == 4:
		return a, b, last
	case len(written) == len("yy/mm/dd") && len(m[4]) == 2 && m[2] != "." && a > 12 && last <= 31: // Spark, Hadoop
		return 2000 + a, b, last
	case c.isDayFirst(written, a, b):
		return 2000 + last%100, b, a
	default:
		return 2000 + last%100, a, b
	}
}

// isDayFirst orders day and month by this date, else by an earlier one, else by custom.
func (c *clockOf) isDayFirst(written string, a, b int) bool {
	switch {
	case a > 12 || b > 12:
		c.dayFirst, c.monthFirst = a > 12, b > 12
		return c.dayFirst
	case c.dayFirst || c.monthFirst:
		return c.dayFirst
	case a == b || strings.Contains(written, "."):
		return true
	}
	dayFirst := strings.Contains(written, "-")
	if c.guessed == "" {
		c.guessed, c.guessedDayFirst = written, dayFirst
	}
	return dayFirst
}
