package logs

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// A healthy client logs nothing for hours. So a silence counts only after steadyIntervals between other lines than
	// those of a join, and if it is silenceFactor times as long as any of them.
	steadyIntervals = 5
	silenceFactor   = 3
	minSilence      = 5 * time.Second
	// maxSilence is less than the distance between two zones, since one log may mix them.
	maxSilence = 29 * time.Minute
	// wakeUpWithin is how soon after a silence the client says what it has missed.
	wakeUpWithin = 10 * time.Second
)

// coverage is what one input shows of how complete it is, and of its silences.
type coverage struct {
	first, last time.Time
	// stamped counts the lines with a time, and known those that a pattern fits.
	stamped, known int
	// joinSteps are the kinds of routine lines that were seen.
	joinSteps []diagnose.LogKind
	// hasLibrdkafkaWarning says that librdkafka's own log arrives here. isOldJava says that the client is older than 2.1.
	hasLibrdkafkaWarning, isOldJava bool

	// clock is the time of day of the last stamp, and intervals are the latest distances between stamps.
	clock     time.Duration
	intervals []time.Duration
	// silence is one that ended sinceSilence ago, or 0.
	silence, sinceSilence time.Duration
}

// readSecondOfDay reads only a line's time of day, which is cheap enough for each line of a large log.
func readSecondOfDay(raw []byte) (_ time.Duration, isStamped bool) {
	head := raw[:min(len(raw), maxHead)]
	if shaped(head, "%0|0000000000") {
		return time.Duration(atoi(string(head[3:13]))) * time.Second % fullDay, true
	}

	from, to := findClock(head, 0)
	if to < 0 || !shaped(raw[to:], ":00") {
		return 0, false
	}

	hour := atoi(string(raw[from : to-3]))
	minute := atoi(string(raw[to-2 : to]))
	second := atoi(string(raw[to+1 : to+3]))

	return time.Duration(hour*3600+minute*60+second) * time.Second, true
}

func (c *coverage) noteStamp(clock time.Duration) {
	interval := (clock - c.clock + fullDay) % fullDay
	c.clock = clock
	c.stamped++

	if c.stamped == 1 || interval == 0 {
		return
	}

	c.sinceSilence += interval
	if c.sinceSilence > wakeUpWithin {
		c.silence = 0
	}

	if len(c.intervals) == steadyIntervals {
		if interval >= max(minSilence, silenceFactor*slices.Max(c.intervals)) && interval <= maxSilence {
			c.silence = interval
			c.sinceSilence = 0
		}

		c.intervals = slices.Delete(c.intervals, 0, 1)
	}

	c.intervals = append(c.intervals, interval)
}

// oldJavaVersion matches the versions that log a poll timeout only at DEBUG, if at all.
var oldJavaVersion = regexp.MustCompile(`^(?:0|1|2\.0)\.`)

func (c *coverage) noteFinding(line diagnose.LogFinding) {
	c.known++
	c.extendTo(line.First)

	switch line.Kind {
	case diagnose.LogCoordinatorFound, diagnose.LogRejoin, diagnose.LogJoined, diagnose.LogSynced:
		c.noteJoinStep(line.Kind)
	case diagnose.LogSoftwareVersion:
		c.isOldJava = oldJavaVersion.MatchString(line.Version)
	case diagnose.LogSessionTimedOut, diagnose.LogNoAnswer:
		c.hasLibrdkafkaWarning = c.hasLibrdkafkaWarning || (line.By == rdkafka && line.Level == levelWarn)
	default:
	}
}

func (c *coverage) noteJoinStep(kind diagnose.LogKind) {
	c.intervals = c.intervals[:0]

	if !slices.Contains(c.joinSteps, kind) {
		c.joinSteps = append(c.joinSteps, kind)
	}
}

func (c *coverage) extendTo(at time.Time) {
	if !at.IsZero() && (c.first.IsZero() || at.Before(c.first)) {
		c.first = at
	}
	if at.After(c.last) {
		c.last = at
	}
}

// isUnfiltered reports whether the input would have a client's warnings. It must have what nobody searches for: several
// steps of a join, and a line that means nothing. librdkafka logs no joins, so there the application's lines show it.
func (c *coverage) isUnfiltered() bool {
	const leastJoinSteps, leastOwnLines = 3, 10

	otherLines := c.stamped - c.known

	switch {
	case c.first.IsZero() || c.isOldJava:
		return false
	case c.hasLibrdkafkaWarning:
		return otherLines >= leastOwnLines
	default:
		return len(c.joinSteps) >= leastJoinSteps && otherLines > 0
	}
}
