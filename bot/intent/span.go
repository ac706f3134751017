package intent

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	day = 24 * time.Hour
	// maxSpanWords is the length of "last night between 11 pm and 1 am UTC".
	maxSpanWords = 9
	// leadUp is looked at before a moment at which something happened.
	leadUp = 5 * time.Minute
)

var (
	spanLead = regexp.MustCompile(`^(?:(?:since|for|in|over|during|within|from|at|around|about|like|roughly|after|the|last|past|previous|window) )*`)
	amount   = regexp.MustCompile(`^(?:(.*?) ?)??(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?|months?)( and a half)?(?: ago| back)?$`)
	clock    = regexp.MustCompile(`^(yesterday |\d{4} \d\d \d\d[ t])?(?:at )?(\d{1,2})(?:[:.h](\d\d)(?::\d\d)?)? ?(am|pm|a\.m|p\.m|oclock)? ?([a-z]{1,4})?( yesterday| last night| today| this morning| tonight)?$`)
	// clockRange and amountRange have lost their hyphens: "8-9am" is "8 9am".
	clockRange = regexp.MustCompile(`^(?:(yesterday|last night|today|this morning) )?(between |from |since )?(\d{1,2})([:.h]\d\d)? ?([ap]\.?m)?` +
		` (?:(?:and|to|until|till|til|through) )?(\d{1,2})([:.h]\d\d)? ?([ap]\.?m|oclock)?( [a-z]{3,4})?( yesterday| last night| today| this morning| tonight)?$`)
	amountRange = regexp.MustCompile(`^(?:between )?(\d+)( ?[a-z]+)?(?: ago)? (?:(?:and|to|or|until) )?(\d+)( ?[a-z]+)(?: ago| back)?$`)
	twoEnds     = regexp.MustCompile(`^(yesterday )?(?:between|from) (.+?) (?:and|to|until|till|til|through) (.+?)( yesterday)?$`)
	isAgo       = regexp.MustCompile(` (ago|back)$`)
	unitAgo     = regexp.MustCompile(` [a-z]+ (ago|back)$`)
	rangeWord   = regexp.MustCompile(`\b(and|to|or|until)\b`)
	// hyphenedAmounts is "2-4 days ago". Without its hyphen, 2 might be a partition.
	hyphenedAmounts = regexp.MustCompile(`^(\d+)-(\d+ ?[a-z]+ ago)$`)
	// countCues begin the words after which "from 2 to 3" is no time.
	countCues = strings.Fields("partition broker member consumer replica pod scal went drop fell grew rais")

	units   = map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour, "d": day, "w": 7 * day, "month": 30 * day}
	amounts = map[string]float64{
		"a": 1, "an": 1, "half": .5, "half a": .5, "half an": .5, "a half": .5, "quarter": .25, "quarter of an": .25, "a quarter of an": .25,
		"couple": 2, "couple of": 2, "a couple": 2, "a couple of": 2, "few": 5, "a few": 5, "several": 5, "one and a half": 1.5,
		"fifteen": 15, "twenty": 20, "thirty": 30, "forty": 40, "forty five": 45, "fifty": 50, "sixty": 60, "ninety": 90,
	}
	// daytimes are moments and parts of a day.
	daytimes = map[string]hours{
		"midnight": {0, 0}, "noon": {12, 12}, "lunch": {12, 12}, "this morning": dayParts["morning"], "this afternoon": dayParts["afternoon"], "this evening": dayParts["evening"],
		"tonight": dayParts["night"], "overnight": dayParts["night"], "night": dayParts["night"], "all night": dayParts["night"],
	}
	// zones are hours east of UTC.
	zones = map[string]float64{
		"utc": 0, "gmt": 0, "z": 0, "bst": 1, "cet": 1, "cest": 2, "eet": 2, "eest": 3, "ist": 5.5, "sgt": 8, "jst": 9, "aest": 10,
		"edt": -4, "est": -5, "cdt": -5, "cst": -6, "mdt": -6, "mst": -7, "pdt": -7, "pst": -8,
	}
)

// takeSpan takes the longest phrase that is a span of time.
func (r *reader) takeSpan() {
	for n := maxSpanWords; n > 0; n-- {
		for i := range r.words {
			typed, ok := r.phrase(i, n)
			isBrokerID := strings.HasPrefix(r.at(i-1).low, "broker") && digits(r.at(i).low) == r.at(i).low
			if !ok || isBrokerID {
				continue
			}

			said := hyphenedAmounts.ReplaceAllString(strings.ToLower(typed), "$1 to $2")
			said = strings.NewReplacer("-", " ", "'", "", "’", "").Replace(said)
			if r.parseSpan(said, hasCue(r.at(i-1).low, countCues)); r.Since > 0 {
				if slices.Contains([]string{"before", "until", "till"}, r.at(i-1).low) {
					if r.at(i-1).low == "before" {
						r.length = 0
					}

					r.Since += time.Hour
					r.length += time.Hour
					r.Notes = append(r.Notes, "I begin an hour before that.")
				}

				r.take(i, n, spanWord)
				r.moveToWeekday()

				return
			}
		}
	}

	if i := slices.IndexFunc(r.words, func(w word) bool { return w.low == "since" }); i >= 0 && r.at(i+1).low != "" && r.at(i+1).low != "when" {
		r.Notes = append(r.Notes, "I can't tell since when; say “since 2h” or “since 02:15”.")
	}
}

// parseSpan sets Since, to 0 for what is no span. counts says that bare numbers are none.
func (r *reader) parseSpan(said string, counts bool) {
	lead := spanLead.FindString(said)
	rest := said[len(lead):]
	if start, length := findRange(said, counts); start != "" {
		r.Since = r.parseMoment("since ", start)
		r.length = length
		r.calendar = true
		return
	}

	if r.Since, r.length = r.parseEnds(said); r.Since > 0 {
		r.calendar = r.length > 0
		return
	}

	r.Since, r.length = r.parseTime(lead, rest)
	r.calendar = r.length > 0
	if near, far := parseAmounts(lead, rest); far > 0 && isAgo.MatchString(rest) {
		// Without "between" or "from" it may be one moment, roughly: "it stopped 10-15 minutes ago".
		r.length = far - near
		r.calendar = strings.HasPrefix(said, "between ") || strings.HasPrefix(said, "from ")
	}

	if strings.HasPrefix(lead, "since") || strings.HasPrefix(lead, "after") {
		r.length = 0
	}
}

// parseTime reads a day, an amount or a moment: how long ago it began, and its length if it has one.
func (r *reader) parseTime(lead, said string) (since, length time.Duration) {
	if since, length = r.parseDay(lead, said); since > 0 {
		return (since + time.Minute - 1).Truncate(time.Minute), length
	}
	if said == "tonight" { // whenever it is said, it isn't over
		return r.parseMoment(lead, said), day
	}

	return cmp.Or(parseAmount(lead, said), r.parseMoment(lead, said)), time.Duration(daytimes[said].to-daytimes[said].from) * time.Hour
}

// parseEnds reads a range whose ends are each a time by themselves: "from Monday to yesterday",
// "between 8am and noon". A day at its end is included. An end that is yet to come gives no length.
func (r *reader) parseEnds(said string) (since, length time.Duration) {
	m := twoEnds.FindStringSubmatch(said)
	if m == nil {
		return 0, 0
	}

	parse := func(x *reader, end string) (since, length time.Duration) {
		lead := spanLead.FindString(end)
		if parseAmount(lead, end[len(lead):]) > 0 && !isAgo.MatchString(end) {
			return 0, 0 // "from 5 minutes to 2 hours" is how long something takes
		}
		return x.parseTime(lead, end[len(lead):])
	}

	if unit := unitAgo.FindString(m[3]); slices.Contains(numberWords, m[2]) {
		m[2] += unit // "between two and four days ago"
	}

	first, last := reader{Known: r.Known}, reader{Known: r.Known} // they keep their notes to themselves
	since, _ = parse(&first, m[2])
	end, lasts := parse(&last, m[3])

	if since <= 0 || end <= 0 {
		return 0, 0
	}
	if end > since && isAgo.MatchString(m[2]) {
		since, end = end, since
	}

	if m[1]+m[4] != "" { // both are times of yesterday
		if r.Now.Add(-since).After(r.findMidnight(0).Add(-time.Minute)) {
			since += day
		}
		if end+day < since {
			end += day
		}
	}

	r.Notes = append(r.Notes, first.Notes...)
	return since, max(0, since-end+lasts)
}

// findRange returns "8am" and an hour for "between 8 and 9am", and no start for what is no range of time.
func findRange(said string, counts bool) (start string, length time.Duration) {
	m := clockRange.FindStringSubmatch(said)
	if m == nil {
		return "", 0
	}

	lead := m[2]
	hour := m[3]
	minute := m[4]
	half := m[5]
	endHour := m[6]
	endMinute := m[7]
	endHalf := m[8]
	zone := m[9]
	_, zoned := zones[strings.TrimSpace(zone)]

	if bare := minute+half+endMinute+endHalf+zone == ""; (bare && (lead == "" || counts)) || (zone != "" && !zoned) {
		return "", 0
	}

	from, _ := strconv.Atoi(hour)
	to, _ := strconv.Atoi(endHour)
	if half == "" && from <= 12 && strings.HasSuffix(endHalf, "m") {
		if half = "pm"; strings.HasPrefix(endHalf, "a") != (from%12 > to%12) { // "11 to 1am" begins at 11pm
			half = "am"
		}
	}

	period := day / 2
	if from > 12 || to > 12 || (half != "" && strings.HasSuffix(endHalf, "m")) {
		period = day
	}

	length = (parseClock(to, endMinute, endHalf) - parseClock(from, minute, half) + day) % period
	return strings.TrimSpace(hour + minute + half + zone + cmp.Or(m[10], " "+m[1])), length
}

// parseClock counts from midnight. minute has its separator.
func parseClock(hour int, minute, half string) time.Duration {
	if strings.HasSuffix(half, "m") {
		if hour %= 12; half[0] == 'p' {
			hour += 12
		}
	}
	n, _ := strconv.Atoi(digits(minute))
	return time.Duration(hour*60+n) * time.Minute
}

// parseAmounts reads "2 to 3 hours", in either order. far is 0 for anything else.
func parseAmounts(lead, said string) (near, far time.Duration) {
	m := amountRange.FindStringSubmatch(said)
	if m == nil || (!rangeWord.MatchString(said) && (m[2] != "" || lead == "")) {
		return 0, 0
	}

	unit := m[2]
	if unit == "" || rangeWord.MatchString(unit) {
		unit = m[4]
	}

	a := parseAmount("", m[1]+unit)
	b := parseAmount("", m[3]+m[4])
	if a <= 0 || b <= 0 {
		return 0, 0
	}

	return min(a, b), max(a, b)
}

// parseAmount reads "30m", "1h30m", "2 hrs", "half an hour", "hour" after "last", and the longer of "2 to 3 hours".
func parseAmount(lead, said string) time.Duration {
	if _, far := parseAmounts(lead, said); far > 0 {
		return far
	}
	if d, err := time.ParseDuration(strings.ReplaceAll(said, "h ", "h")); err == nil && !strings.HasSuffix(said, "ms") {
		return d
	}
	if said == digits(said) && (strings.HasSuffix(lead, "last ") || strings.HasSuffix(lead, "past ")) && len(said) == 2 {
		said += "m" // "last 15"
	}

	m := amount.FindStringSubmatch(said)
	if m == nil {
		return 0
	}

	n, err := strconv.ParseFloat(m[1], 64)
	spelled := len(m[2]) > 1 && (m[1] == "" || strings.HasPrefix(said, m[1]+" "))
	switch k := slices.Index(numberWords, m[1]); {
	case err == nil && digits(m[1]) != "" && n < 1e4:
	case !spelled || m[2][0] == 's': // "one sec"
		return 0
	case m[1] == "" && (strings.Contains(lead, "last") || strings.Contains(lead, "past")):
		n = 1
	case k >= 0:
		n = float64(k)
	default:
		n = amounts[m[1]]
	}

	if m[3] != "" && n > 0 {
		n += .5
	}

	return time.Duration(n * float64(cmp.Or(units[strings.TrimSuffix(m[2], "s")], units[m[2][:1]])))
}

// parseMoment reads a time of day as the span since it last was.
func (r *reader) parseMoment(lead, said string) time.Duration {
	at, ok := r.parseTimeOfDay(lead, said)
	if !ok {
		return 0
	}

	now := r.Now.In(at.zone)
	today := time.Date(now.Year(), now.Month(), now.Day(), at.hour, at.minute, 0, 0, at.zone)
	span := (now.Sub(today) + 2*day) % at.period
	r.Notes = append(r.Notes, "I read the time as "+now.Add(-span).Format("15:04 MST")+".")

	lastEvening := at.hour >= 12 && (said == "overnight" || strings.HasSuffix(lead+said, "last night"))
	meansYesterday := lastEvening || strings.Contains(said, "yesterday")
	if meansYesterday && now.Add(-span).Day() == now.Day() {
		span += day
	}

	const dateLayout = "2006 01 02"
	if date, err := time.ParseInLocation(dateLayout, said[:min(len(said), len(dateLayout))], at.zone); err == nil {
		sinceMidnight := time.Duration(at.hour*60+at.minute) * time.Minute
		span = now.Sub(date.Add(sinceMidnight))
	}

	if strings.HasPrefix(lead, "at ") || strings.HasPrefix(lead, "around ") {
		span += leadUp
	}

	roundedUp := (span + time.Minute - 1).Truncate(time.Minute)
	return max(time.Minute, roundedUp)
}

// timeOfDay is a time that somebody typed, without its date.
type timeOfDay struct {
	hour, minute int
	zone         *time.Location
	// period is how often it comes: once a day, or twice if it may be morning or afternoon.
	period time.Duration
}

// parseTimeOfDay reads a part of the day such as "overnight", or a time on the clock.
func (r *reader) parseTimeOfDay(lead, said string) (timeOfDay, bool) {
	at := timeOfDay{zone: r.Now.Location(), period: day}
	if part, named := daytimes[said]; named {
		at.hour = part.from
		return at, true
	}

	match := clock.FindStringSubmatch(said)
	if match == nil {
		return timeOfDay{}, false
	}

	var (
		hour     = match[2]
		minute   = match[3]
		suffix   = match[4] // am, pm or o'clock
		zoneName = match[5]
	)

	// A number is only a time if something says so.
	looksLikeTime := suffix != "" || strings.Contains(said, ":")
	standsLikeTime := strings.HasPrefix(lead, "since") || (lead != "" && zoneName != "")
	if !looksLikeTime && !standsLikeTime {
		return timeOfDay{}, false
	}

	at.hour, _ = strconv.Atoi(hour)
	at.minute, _ = strconv.Atoi(minute)
	if at.hour > 23 || at.minute > 59 {
		return timeOfDay{}, false
	}

	if hoursEast, known := zones[zoneName]; known {
		at.zone = time.FixedZone(strings.ToUpper(zoneName), int(hoursEast*3600))
	} else if zoneName != "" {
		return timeOfDay{}, false
	}

	isBareHour := at.hour <= 12 && hour[0] != '0' && minute == ""

	switch {
	case strings.HasPrefix(suffix, "a"):
		at.hour %= 12
	case strings.HasPrefix(suffix, "p"):
		at.hour = at.hour%12 + 12
	case isBareHour && !strings.Contains(said, "yesterday"):
		at.period = day / 2 // "since 2" is the last two o'clock
	}

	return at, true
}
