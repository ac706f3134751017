package say

import (
	"cmp"
	"time"
)

// Exactly writes a length of time in the largest unit that needs no rounding, down to minutes.
func Exactly(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d%day == 0:
		return Plural(int(d/day), "day", "days")
	case d%time.Hour == 0:
		return Plural(int(d/time.Hour), "hour", "hours")
	}

	return Plural(int(d/time.Minute), "minute", "minutes")
}

var namedPeriods = map[time.Duration]string{time.Hour: "hourly", 24 * time.Hour: "daily", 7 * 24 * time.Hour: "weekly"}

// Period is "daily", or "every 10 minutes".
func Period(d time.Duration) string { return cmp.Or(namedPeriods[d], "every "+Exactly(d)) }

// Job is "a daily job", or "a job that runs every 10 minutes".
func Job(period time.Duration) string {
	switch name, isNamed := namedPeriods[period]; {
	case period == time.Hour:
		return "an hourly job"
	case isNamed:
		return "a " + name + " job"
	}
	return "a job that runs " + Period(period)
}
