package logs

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	fullDay = 24 * time.Hour
	// Zones are multiples of zoneStep away from UTC.
	zoneStep = 15 * time.Minute
	// MaxZoneOffset is how far a stamp that names no zone may be from UTC.
	MaxZoneOffset = 14 * time.Hour
	// maxCollectorDelay is how long after a line was written its collector usually stamps it.
	maxCollectorDelay = 2 * time.Minute
	// maxMidnightGap is the longest time between two lines that is taken to hold a midnight.
	maxMidnightGap = 6 * time.Hour
)

// clockOf reads stamps, and completes them with what collectors and other lines showed.
type clockOf struct {
	now time.Time
	// last is the last stamp, and sawDay says that any stamp has named its day.
	last   time.Time
	sawDay bool
	// zoneOffset is what turns the program's local time into UTC, as a collector's stamp last showed.
	zoneOffset time.Duration
	// dayFirst and monthFirst say that a date could be read in that order only.
	dayFirst, monthFirst bool
	// guessed is the first date that could be read both ways, guessedDayFirst how it was.
	guessed         string
	guessedDayFirst bool
}

func (c *clockOf) remember(s stamp) {
	if !s.IsZero() {
		c.last = s.Time
		c.sawDay = c.sawDay || s.hasDate
	}
}

// timeRecord returns the moment of a record whose message begins at or before end.
func (c *clockOf) timeRecord(rec record, end int) time.Time {
	found := c.complete(c.findStamp(rec.text, end), rec.at)

	// A date of another year is one that the message speaks of.
	if rec.at.hasDate && found.Year() != rec.at.Year() {
		found = rec.at
	}

	c.remember(found)
	return found.Time
}

// complete gives a line's own stamp the date and zone that only its collector's has.
func (c *clockOf) complete(own, collector stamp) stamp {
	switch {
	case collector.rank() <= own.rank():
		return own
	case !own.hasDate:
		return collector
	}

	difference := collector.Sub(own.Time)
	offset := difference.Round(zoneStep)
	if offset.Abs() > MaxZoneOffset {
		return own // an old file was collected
	}

	// A late collector says nothing about the zone.
	if delay := difference - offset; delay.Abs() <= maxCollectorDelay {
		c.zoneOffset = offset
	}

	return exactStamp(own.Add(c.zoneOffset))
}

// crossMidnight moves a time without a day to the day before or after, if that brings it near a known moment.
func crossMidnight(t, known time.Time) time.Time {
	for _, moved := range []time.Time{t.Add(fullDay), t.Add(-fullDay)} {
		if !known.IsZero() && moved.Sub(known).Abs() <= maxMidnightGap {
			return moved
		}
	}
	return t
}

// crossNewYear moves a time without a year to the year before or after, if that brings it near a known moment.
func crossNewYear(t, known time.Time) time.Time {
	const maxGap = 60 * fullDay

	for _, moved := range []time.Time{t.AddDate(1, 0, 0), t.AddDate(-1, 0, 0)} {
		if !known.IsZero() && moved.Sub(known).Abs() <= maxGap {
			return moved
		}
	}

	return t
}

// followHours keeps up with a log without dates through its unrecognised lines, so that no midnight is missed.
func (c *clockOf) followHours(raw []byte) {
	if c.sawDay || c.last.IsZero() || !hasClock(raw) {
		return
	}

	from, to := findClock(raw, 0)
	if hour := atoi(string(raw[from : to-len(":00")])); hour != c.last.Hour() {
		c.read(cleaned(raw[:min(len(raw), maxHead)]), to)
	}
}

// endToday moves the findings of a log without dates back by the midnights that would put its end after today.
func (c *clockOf) endToday(findings, outline []diagnose.LogFinding) {
	if c.sawDay || c.now.IsZero() {
		return
	}

	var excess time.Duration
	for _, f := range findings {
		excess = max(excess, f.Last.Truncate(fullDay).Sub(c.now.Truncate(fullDay)))
	}

	moveBack := func(times ...*time.Time) {
		for _, t := range times {
			if !t.IsZero() {
				*t = t.Add(-excess)
			}
		}
	}

	for i := range outline {
		moveBack(&outline[i].First, &outline[i].Last)
	}

	for i := range findings {
		f := &findings[i]
		moveBack(&f.First, &f.Last, &f.Resumed)

		if f.History != nil {
			for j := range f.History.Episodes {
				moveBack(&f.History.Episodes[j].First, &f.History.Episodes[j].Last)
			}
		}
	}
}
