package main

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// spanFlag is a duration flag that also takes the spellings of cards, such as "30 min".
type spanFlag time.Duration

func (*spanFlag) Type() string { return "duration" }

func (f *spanFlag) String() string {
	if *f == 0 {
		return "0" // pflag's help leaves this default out
	}
	return time.Duration(*f).String()
}

func (f *spanFlag) Set(s string) error {
	d, err := diagnose.ParseSpan(s)
	if err != nil {
		return fmt.Errorf("it %w", err)
	}
	*f = spanFlag(d)
	return nil
}

var errNoTime = errors.New(`wants RFC 3339, "2006-01-02 15:04" with a zone or in UTC, or unix seconds or milliseconds`)

// pastedTime splits a time into date, clock, AM or PM, and zone.
var pastedTime = regexp.MustCompile(`^(?:(.+?)(?:T|,? (?:@ )?))?(\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)? ?([AP]M)? ?(.*)$`)

// dateLayouts leave out 01/02/2006, which is January for some and February for others.
var dateLayouts = []string{"2006-01-02", "2006/01/02", "Jan 2, 2006", "Jan 2 2006", "2 Jan 2006", "2-Jan-2006", "Mon, 2 Jan 2006", "2.1.2006", "Mon 2 Jan", "Jan 2", "Mon Jan 2 2006", "January 2, 2006"}

// yearLast is how date(1) and java.util.Date print a time.
var yearLast = regexp.MustCompile(`^([A-Z]{3} [A-Z]{3} \d\d?) (.+) (\d{4})$`)

// parseMoment reads a time as this program, logs and dashboards print it. Without a zone
// it is UTC; without a date or year it is the last such time before now.
func parseMoment(s string, now time.Time) (time.Time, error) {
	s = strings.ToUpper(strings.Join(strings.Fields(strings.Trim(s, "[]\"' \t\r\n")), " "))
	if n, err := strconv.ParseFloat(s, 64); err == nil {
		for _, perSecond := range []float64{1, 1e3, 1e6, 1e9} {
			if n > 1e9*perSecond && n < 1e11*perSecond {
				return time.UnixMilli(int64(n * (1e3 / perSecond))), nil
			}
		}
	}

	m := pastedTime.FindStringSubmatch(yearLast.ReplaceAllString(s, "$1 $3 $2"))
	if m == nil {
		return time.Time{}, errNoTime
	}

	zone, err := parseZone(m[5])
	if err != nil {
		return time.Time{}, err
	}

	date := cmp.Or(m[1], now.In(zone).Format(time.DateOnly))
	clock := m[2] + cmp.Or(m[3], ":00") + m[4]
	clockLayout := time.TimeOnly

	if m[4] != "" {
		clockLayout = "3:04:05PM"
	}

	for _, layout := range dateLayouts {
		t, err := time.ParseInLocation(layout+" "+clockLayout, date+" "+clock, zone)
		switch {
		case err != nil:
			continue
		case m[1] == "" && t.After(now):
			t = t.AddDate(0, 0, -1)
		case t.Year() == 0:
			if t = t.AddDate(now.In(zone).Year(), 0, 0); t.After(now) {
				t = t.AddDate(-1, 0, 0)
			}
		}

		return t, nil
	}

	return time.Time{}, errNoTime
}

// zoneHours are common abbreviations; CST, IST and BST each name several zones. Package
// time would read every one that isn't the machine's own as UTC.
var zoneHours = map[string]int{
	"": 0, "Z": 0, "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"SGT": 8, "HKT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13,
	"BRT": -3, "EDT": -4, "EST": -5, "CDT": -5, "MDT": -6, "MST": -7, "PDT": -7, "PST": -8,
}

// zoneOffset may be followed by a name, as Go and Java print it.
var zoneOffset = regexp.MustCompile(`^(?:UTC|GMT)?([+-])([01]?\d|2[0-4])(?::?([0-5]\d))?(?: [A-Z]+|\[[\w/]+)?$`)

func parseZone(s string) (*time.Location, error) {
	if hours, ok := zoneHours[s]; ok {
		return time.FixedZone(s, hours*3600), nil
	}

	m := zoneOffset.FindStringSubmatch(s)
	if m == nil {
		return nil, fmt.Errorf("the zone %q is unknown or ambiguous; write its offset, such as +05:30", s)
	}

	offset, err := time.ParseDuration(m[1] + m[2] + "h" + cmp.Or(m[3], "0") + "m")
	return time.FixedZone(s, int(offset.Seconds())), err
}
