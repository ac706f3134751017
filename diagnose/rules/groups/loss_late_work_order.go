package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// One log may use two clocks: librdkafka stamps its lines with Unix time, while the application's own lines have local
// time.

// logMoment is when a single log line was written: by its timestamp, and by its position in the logs that were given.
type logMoment struct {
	at      time.Time
	hasZone bool
	givenAt time.Time
	line    int64
}

func firstMomentOf(lines diagnose.LogFinding) logMoment {
	return logMoment{at: lines.First, hasZone: lines.HasExactStamp(), givenAt: lines.GivenAt, line: lines.Line}
}

func lastMomentOf(lines diagnose.LogFinding) logMoment {
	moment := firstMomentOf(lines)
	moment.at = lines.Last
	moment.line = max(lines.Line, lines.LastLine)

	return moment
}

func (m logMoment) sharesClockWith(other logMoment) bool {
	return !m.at.IsZero() && !other.at.IsZero() && m.hasZone == other.hasZone
}

// compare orders two lines by their timestamps if both come from the same clock. Otherwise it orders them by their
// position in the logs.
func (m logMoment) compare(other logMoment) int {
	byPlace := cmp.Or(m.givenAt.Compare(other.givenAt), cmp.Compare(m.line, other.line))
	if !m.sharesClockWith(other) {
		return byPlace
	}

	return cmp.Or(m.at.Compare(other.at), byPlace)
}

func (m logMoment) isAfter(other logMoment) bool { return m.compare(other) > 0 }

// measureSince returns the time since an earlier line, or 0 if either has no timestamp. If the stamps may be in
// different time zones, it returns the shortest time that fits: stamps that are 2 h 5 min apart give 5 min.
func (m logMoment) measureSince(earlier logMoment) time.Duration {
	const zoneStep = 30 * time.Minute

	if m.at.IsZero() || earlier.at.IsZero() {
		return 0
	}

	elapsed := m.at.Sub(earlier.at)
	isInOneZone := elapsed >= 0 && elapsed < time.Hour // no other zone is less than an hour from UTC
	if m.sharesClockWith(earlier) || isInOneZone {
		return elapsed
	}

	return (elapsed%zoneStep + zoneStep) % zoneStep
}

// findMomentAfter returns when a repeated log line first appeared after the given moment. A LogFinding sums up all
// repetitions of a line, and keeps the times of only some. If it hasn't kept the wanted one, the result has no time,
// and its position in the log is that of the last repetition.
func findMomentAfter(lines diagnose.LogFinding, since logMoment) (_ logMoment, found bool) {
	first := firstMomentOf(lines)
	last := lastMomentOf(lines)

	switch {
	case first.isAfter(since):
		return first, true
	case !last.isAfter(since):
		return logMoment{}, false
	case lines.Count == 2:
		return last, true
	}

	episodes := lines.ListEpisodes()
	i := slices.IndexFunc(episodes, func(episode diagnose.LogEpisode) bool { return episode.Last.After(since.at) })

	next := last
	next.at = time.Time{}

	if last.sharesClockWith(since) && i >= 0 && episodes[i].First.After(since.at) {
		next.at = episodes[i].First
	}

	return next, true
}
