package judge

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// What the bot says of lag, rates and commits.

var lagClaims = []claim{
	newClaim(`(?:[Ll]ag is|a lag of|with lag|Now: lag|[Ll]ag is down from [\d,]+ to|Lag rose from [\d,]+ to) {N}`, func(s statement) bool { return s.hasLag(s.number(1), s.now) }),
	newClaim(`[Ll]ag (?:is )?(?:at least )?[\d,]+ \({D} behind\)`, statement.hasWait),
	newClaim(`is catching up`, func(s statement) bool {
		return holdsOnce(s.now, func(at time.Duration) bool {
			return countLag(s.group.Partitions, at) < countLag(s.group.Partitions, at-time.Minute) || s.group.MeasureWait(at) < recoveredWait
		})
	}),
	newClaim(`is falling behind`, statement.hasGrownLately),
	newClaim(`^\| {P} \| {N} \|`, func(s statement) bool {
		return holdsOnce(s.now, func(at time.Duration) bool {
			return isAbout(s.number(2), float64(countLag(s.partition(1), at)), 0.05, 2)
		})
	}),
	newClaim(`(?:Lag reached|Lag is down from) {N}`, func(s statement) bool {
		return s.number(1) <= 1.05*float64(findPeakLag(s.group, s.trouble))+2
	}),
	newClaim(`last check it was still catching up on {N}`, func(s statement) bool { return s.hasLag(s.number(1), s.trouble) }),
	newClaim(`[Ll]ag is [\d,]+(?: \([^)]*\))? and growing`, statement.hasGrownLately),
	newClaim(`writes rose from [\d.,]+ to {N}`, func(s statement) bool { return s.hasRate(s.number(1), s.now, s.countWritten) }),
	newClaim(`{N} are written`, func(s statement) bool { return s.hasRate(s.number(1), s.now, s.countWritten) }),
	newClaim(`reads fell from [\d.,]+ to {N}`, func(s statement) bool { return s.hasReads(s.number(1), s.now) }),
	newClaim(`{N} are read`, func(s statement) bool { return s.hasReads(s.number(1), s.now) }),
	newClaim(`At about {T} writes rose from {N}`, func(s statement) bool { return s.hasRate(s.number(2), s.before(1), s.countWritten) }),
	newClaim(`[Aa]t about {T} (?:writes rose .*, and )?reads fell from {N}`, func(s statement) bool { return s.hasReads(s.number(2), s.before(1)) }),
}

var readingClaims = []claim{
	newClaim(`No commit since {T}`, func(s statement) bool { return s.hasNoCommit(s.group.Partitions, s.time(1)) }),
	newClaim(`No commit on {P}.* since {T}`, func(s statement) bool { return s.hasNoCommit(s.partition(1), s.time(2)) }),
	newClaim(`No commit (?:there|on \d+ partitions?) since {T}`, func(s statement) bool {
		return s.anyPartition(func(p []truth.Partition) bool { return s.hasNoCommit(p, s.time(1)) })
	}),
	newClaim(`consumers? ha(?:s|ve) stopped committing|has stopped committing on`, func(s statement) bool {
		return s.anyPartition(func(p []truth.Partition) bool { return s.hasNoCommit(p, s.now.To-2*rounding) })
	}),
	newClaim(`{P}: committed offset [\d,]+, unchanged since {T}`, func(s statement) bool { return s.hasNoCommit(s.partition(1), s.time(2)) }),
	newClaim(`no consumer commits|all consumers have stopped committing|Group \S+ has stopped committing —`, func(s statement) bool {
		return holdsOnce(s.now, func(at time.Duration) bool {
			return countCommitted(s.group.Partitions, truth.Span{From: at - time.Minute, To: at}) == 0
		})
	}),
	// This claims more than commits show.
	newClaim(`(?:been|is) stuck on {P}`, func(s statement) bool {
		return holdsOnce(s.now, func(at time.Duration) bool {
			return countRead(s.partition(1), truth.Span{From: at - time.Minute, To: at}) == 0
		})
	}),
	newClaim(`commits again|\bCommitting\b`, func(s statement) bool {
		return countCommitted(s.group.Partitions, truth.Span{From: s.now.From - hindsight, To: s.now.To}) > 0 || s.hasLag(0, s.now)
	}),
	newClaim(`(?:others|group) keeps? up`, func(s statement) bool {
		return holdsOnce(s.now, func(at time.Duration) bool { return s.group.MeasureWait(at) < outageWait })
	}),
}

var partitionName = newPattern(`\.v\d+-(\d+)`)

func (s statement) partition(i int) []truth.Partition {
	n := min(int(s.number(i)), len(s.group.Partitions)-1)
	return s.group.Partitions[n : n+1]
}

func (s statement) anyPartition(isSo func([]truth.Partition) bool) bool {
	return slices.ContainsFunc(s.group.Partitions, func(p truth.Partition) bool { return isSo([]truth.Partition{p}) })
}

func countLag(partitions []truth.Partition, at time.Duration) (lag int64) {
	for _, p := range partitions {
		lag += p.Written.At(at) - p.Committed.At(at)
	}
	return lag
}

func countCommitted(partitions []truth.Partition, s truth.Span) (n int64) {
	for _, p := range partitions {
		n += p.Committed.Count(s)
	}
	return n
}

func (s statement) countWritten(over truth.Span) (n int64) {
	for _, p := range s.group.Partitions {
		n += p.Written.Count(over)
	}
	return n
}

func findPeakLag(g *truth.Group, s truth.Span) (peak int64) {
	for at := s.From; at <= s.To; at += time.Second {
		peak = max(peak, countLag(g.Partitions, at))
	}
	return peak
}

// hasLag takes a figure from between two seconds in a row, as the bot may read after a commit and before the next write.
// In a sentence that names a partition, it may be that one's.
func (s statement) hasLag(said float64, when truth.Span) bool {
	fits := func(partitions []truth.Partition) bool {
		return holdsOnce(when, func(at time.Duration) bool {
			lag := float64(countLag(partitions, at))
			least := lag - float64(countCommitted(partitions, truth.Span{From: at, To: at + time.Second}))
			return isAbout(said, lag, 0.05, 2) || least <= said && said <= max(lag, float64(countLag(partitions, at+time.Second)))
		})
	}
	if named := partitionName.FindStringSubmatch(s.sentence); named != nil {
		if n, _ := strconv.Atoi(named[1]); n < len(s.group.Partitions) && fits(s.group.Partitions[n:n+1]) {
			return true
		}
	}
	return fits(s.group.Partitions)
}

// hasGrownLately reports whether lag has, which with bursts shows only over more than one of them.
func (s statement) hasGrownLately() bool {
	peak := findPeakLag(s.group, s.now)
	return holdsOnce(truth.Span{From: s.now.From - quarterHour, To: s.now.From}, func(at time.Duration) bool {
		return countLag(s.group.Partitions, at) < peak
	})
}

// hasWait compares a duration with the age of the oldest uncommitted record, which the bot works out from samples.
func (s statement) hasWait() bool {
	return holdsOnce(s.now, func(at time.Duration) bool {
		var age time.Duration
		for _, p := range s.group.Partitions {
			age = max(age, p.MeasureAge(p.Committed.At(at), at))
		}
		return isAbout(s.duration(1).Seconds(), age.Seconds(), 0.25, rounding.Seconds())
	})
}

// hasRate reports whether a rate is within a quarter of that of any 1 to 10 minutes that end in a span.
func (s statement) hasRate(perSecond float64, ending truth.Span, count func(truth.Span) int64) bool {
	for to := ending.To; to >= ending.From; to -= 10 * time.Second {
		for over := time.Minute; over <= 10*time.Minute; over += 30 * time.Second {
			if isAbout(perSecond*over.Seconds(), float64(count(truth.Span{From: to - over, To: to})), 0.25, 1) {
				return true
			}
		}
	}
	return false
}

// hasReads takes the rate of commits for that of reads.
func (s statement) hasReads(perSecond float64, ending truth.Span) bool {
	return s.hasRate(perSecond, ending, func(over truth.Span) int64 { return countRead(s.group.Partitions, over) }) ||
		s.hasRate(perSecond, ending, func(over truth.Span) int64 { return countCommitted(s.group.Partitions, over) })
}

// before is when a rate ends that was measured up to about a time.
func (s statement) before(i int) truth.Span {
	return truth.Span{From: s.time(i) - 2*rounding, To: s.time(i) + rounding}
}

// hasNoCommit reports whether no offset moved from about a time until the statement's check.
func (s statement) hasNoCommit(partitions []truth.Partition, since time.Duration) bool {
	return countCommitted(partitions, truth.Span{From: min(since+rounding, s.now.From), To: s.now.From}) == 0
}
