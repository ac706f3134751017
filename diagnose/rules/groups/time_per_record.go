package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// pace is how long a member takes for one record.
type pace struct {
	// perRecord is the processing time, 0 = unknown. Then atMost bounds it, where the
	// member committed, and missing says why it is no more than a bound.
	perRecord, atMost time.Duration
	missing           string
}

// measureTimePerRecord derives the processing time from the member's last commits. That needs a backlog: without
// one, commits show the producers' pace.
func (l *loss) measureTimePerRecord() pace {
	if !l.silence.known {
		return pace{missing: "its commits are not known"}
	}

	own := l.history.listCommitRequests(l.member.ID, time.Time{}, l.silence.lastCommit)
	own = own[max(0, len(own)-minCommitRequests-1):]
	from := l.commitAt(own[0])
	to := l.silence.lastCommit
	records := l.history.commits.CountRecords(l.member.ID, from, to)

	if len(own) < minCommitRequests || records == 0 {
		return pace{missing: fmt.Sprintf("it did not commit new records %d times before it fell silent", minCommitRequests)}
	}

	each := to.Sub(from) / time.Duration(records)
	switch {
	case l.mayHaveCommittedInBatch():
		return pace{perRecord: each}
	case !l.history.group.LagReading.Usable():
		return pace{atMost: each, missing: "the group's lag at that time was not read, so its commits may show the producers' pace"}
	case !l.history.hadBacklogIn(from, to, to.Sub(from)/time.Duration(len(own)-1)):
		return pace{atMost: each, missing: "no backlog was seen for long enough, so its commits may only show how fast records arrive"}
	default:
		return pace{perRecord: each}
	}
}

// hadBacklogIn reports whether the group was behind in a span: at least two lag samples, each above what it
// reads in 10 s or in three commit intervals. Later samples don't count, since the stall itself makes lag.
func (s *groupHistory) hadBacklogIn(from, to time.Time, every time.Duration) bool {
	usual := float64(s.commits.CountRecords("", from, to)) / to.Sub(from).Seconds() * max(3*every, 10*time.Second).Seconds()
	lowest, samples := timeline.Of(s.facts, s.group).FindLowestLag(from.Add(-time.Minute), to)
	return samples >= 2 && float64(lowest) >= max(1, usual)
}
