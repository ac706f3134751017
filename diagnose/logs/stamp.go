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
	epochField       = regexp.MustCompile(`(?:(?:^|%\d\||\b(?:ts|time|timestamp)=)["\[]?|"[,;]"?)([12]\d{9}(?:\.\d{1,9}|(?:\d{3}){0,3}))(?:[ ,;|"\]]|$)`)
	firstEpochColumn = regexp.MustCompile(`^"?[12][\d.]{9,19}[ ,;|"]`)
	lastEpochColumn  = regexp.MustCompile(`"[,;]"?[12][\d.]{9,19}"?$`)
	// basicStamp is ISO 8601 without separators.
	basicStamp = regexp.MustCompile(`^\[?(20\d{6})T?(\d{6})`)
	// zoneHours leaves out abbreviations with several meanings, such as CST and IST.
	zoneHours = map[string]int{"UTC": 0, "GMT": 0, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3, "JST": 9, "KST": 9, "EST": -5, "EDT": -4, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7}
)

// findClock returns the bounds of the next H:MM, or -1. A regular expression for all forms
// would cost more than the rest of the reader.
func findClock[T string | []byte](text T, from int) (start, end int) {
	for colon := max(from, 1); colon+2 < len(text); colon++ {
		if text[colon] != ':' || !isDigit(text[colon-1]) {
			continue
		}

		// The minute has exactly two digits.
		end = colon + 3
		if !isDigit(text[colon+1]) || !isDigit(text[colon+2]) {
			continue
		}
		if end < len(text) && isDigit(text[end]) {
			continue
		}

		// The hour has one or two.
		start = colon - 1
		if start > 0 && isDigit(text[start-1]) {
			start--
		}
		if start == 0 || !isDigit(text[start-1]) {
			return start, end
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

// stamp is a moment, and how much of it was written down.
type stamp struct {
	time.Time
	// hasDate says that it names its day and year.
	hasDate, hasZone bool
}

func exactStamp(t time.Time) stamp {
	return stamp{Time: t, hasDate: !t.IsZero(), hasZone: !t.IsZero()}
}

func (s stamp) isExact() bool { return s.hasDate && s.hasZone }

// rank is higher for a more complete stamp.
func (s stamp) rank() int {
	switch {
	case s.IsZero():
		return 0
	case !s.hasDate:
		return 1
	case !s.hasZone:
		return 2
	}

	return 3
}

// read returns the moment of a record whose message begins at or before end, and remembers it.
func (c *clockOf) read(text string, end int) stamp {
	found := c.findStamp(text, end)
	c.remember(found)
	return found
}

// findStamp takes the inner of several stamps, and completes it with the outer one, which is a collector's. Tables
// may have that in a later column.
func (c *clockOf) findStamp(text string, end int) stamp {
	const maxStamps = 8

	if strings.Contains(text, "|") && strings.Contains(text, "%") {
		if librdkafka := parseEpoch(text[:min(len(text), maxHead)]); !librdkafka.IsZero() {
			return exactStamp(librdkafka)
		}
	}

	var found stamp
	for n, next := 0, 0; n < maxStamps; n++ {
		from, to := findClock(text, next)
		isLater := from > end
		if from < 0 || (isLater && found.isExact()) {
			break
		}

		next = to + len(":00")

		before := text[max(0, from-maxDate):from]
		switch {
		case found.hasDate && inSentence.MatchString(before):
			continue
		case !isLater:
			found = c.complete(c.parse(text, from, to), found)
		case laterColumn.MatchString(before):
			found = c.complete(found, c.parse(text, from, to))
		}
	}

	if found.IsZero() {
		return parseDigits(text)
	}

	return c.complete(found, findEpochColumn(text))
}

// parseDigits reads the stamps that have no separators.
func parseDigits(text string) stamp {
	if m := basicStamp.FindStringSubmatch(text); m != nil {
		if t, err := time.Parse("20060102150405", m[1]+m[2]); err == nil {
			return stamp{Time: t, hasDate: true, hasZone: strings.HasPrefix(text[len(m[0]):], "Z")}
		}
	}
	return exactStamp(parseEpoch(text))
}

// findEpochColumn reads Unix time in the first or last column. Elsewhere it may be the time of a Kafka record.
func findEpochColumn(text string) stamp {
	const maxColumn = 24

	column := firstEpochColumn.FindString(text[:min(len(text), maxColumn)])
	if column == "" {
		column = lastEpochColumn.FindString(text[max(0, len(text)-maxColumn):])
	}
	return exactStamp(parseEpoch(column))
}

// maxDate is the length of the longest date with its separators.
const maxDate = 28

// inSentence stands before a time that the message speaks of, such as a token's expiry.
var inSentence = regexp.MustCompile(` (?:at|on|until|since|after|before):? [\d/-]{10}[T ]$`)

// laterColumn stands before a time that has a column or a field of its own.
var laterColumn = regexp.MustCompile(`(?:[,;]"?|\| |(?:time|timestamp|ts)"?[=:] ?"?)(?:[\d/.-]{8,10}[T ]|\w{3} \d+, \d{4} @ )$`)

// parse reads the stamp around the H:MM at text[from:to]. It is zero if that is none.
func (c *clockOf) parse(text string, from, to int) stamp {
	match := afterMinute.FindStringSubmatch(text[to:min(len(text), to+40)])
	var (
		seconds       = match[1]
		fraction      = match[2]
		halfOfDay     = match[3]
		offsetHours   = match[4]
		offsetMinutes = match[5]
		zoneName      = match[6]
		trailingYear  = match[7]
	)

	year, month, day := c.parseDate(text[max(0, from-maxDate):from])
	hasDay := month != 0
	followsNumber := from > 1 && text[from-1] == ':' && isDigit(text[from-2])
	if !hasDay && (seconds == "" || followsNumber) {
		return stamp{} // a port, or part of an address
	}

	hour := atoi(text[from : to-3])
	minute := atoi(text[to-2 : to])
	if halfOfDay != "" && hour <= 12 {
		hour %= 12
		if strings.EqualFold(halfOfDay, "p") {
			hour += 12
		}
	}

	// What the stamp leaves out comes from the last one, or else from today.
	known := cmp.Or(c.last, c.now.UTC())
	if hasDay {
		year = cmp.Or(year, atoi(trailingYear))
	} else {
		month = int(known.Month())
		day = known.Day()
	}

	t := time.Date(cmp.Or(year, known.Year()), time.Month(month), day, hour, minute, atoi(seconds), parseNanos(fraction), time.UTC)
	overflows := t.Day() != day || month > 12 || minute > 59
	hasUnlikelyYear := year != 0 && (year <= 1970 || year > 2200)
	if overflows || hasUnlikelyYear {
		return stamp{}
	}

	hours, isNamedZone := zoneHours[zoneName]
	offset := time.Duration(hours) * time.Hour
	if offsetHours != "" {
		offset, _ = time.ParseDuration(offsetHours + "h0" + offsetMinutes + "m")
	}

	t = t.Add(-offset)

	switch {
	case !hasDay:
		t = crossMidnight(t, known)
	case year == 0:
		t = crossNewYear(t, known)
	}

	c.sawDay = c.sawDay || hasDay

	hasZone := isNamedZone || offsetHours != "" || strings.HasPrefix(text[to+len(match[0]):], "Z")
	return stamp{Time: t, hasDate: year != 0, hasZone: hasZone}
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

	a := atoi(m[1])
	b := atoi(m[3])
	last := atoi(m[4])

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
		c.dayFirst = a > 12
		c.monthFirst = b > 12
		return c.dayFirst
	case c.dayFirst || c.monthFirst:
		return c.dayFirst
	case a == b || strings.Contains(written, "."):
		return true
	}

	dayFirst := strings.Contains(written, "-")
	if c.guessed == "" {
		c.guessed = written
		c.guessedDayFirst = dayFirst
	}

	return dayFirst
}
