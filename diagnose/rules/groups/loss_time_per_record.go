package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// pace is how long a member takes to process one record.
type pace struct {
	// perRecord is the processing time, 0 if it is unknown.
	perRecord time.Duration
	// atMost is an upper bound from the member's commits, where perRecord is unknown.
	atMost time.Duration
}

// measureTimePerRecord estimates how long the member took to process one record, from how fast its last commits
// advanced. That needs a backlog, since without one the commits only show how fast producers write. The result is then
// only an upper bound.
func (l *loss) measureTimePerRecord() pace {
	if !l.silence.known {
		return pace{}
	}

	work := l.history.commits.MeasureLastWork(l.member.ID, l.droppedBy)
	if work.Requests < timeline.MinRequests || work.Records == 0 {
		return pace{}
	}

	perRecord := work.Length() / time.Duration(work.Records)

	showsOwnPace := l.mayHaveCommittedInBatch() || (l.history.group.LagReading.Usable() && l.history.hadBacklogIn(work))
	if !showsOwnPace {
		return pace{atMost: perRecord}
	}

	return pace{perRecord: perRecord}
}

// hadBacklogIn reports whether the group had a backlog during the given span of a member's last commits. Only then do
// those commits show how fast the member can work. It takes at least two lag samples, all above what the group reads in
// 10 s or in three commit intervals. Samples from after the span don't count, since the member's stall itself creates
// lag.
func (s *groupHistory) hadBacklogIn(work timeline.LastWork) bool {
	commitInterval := work.Length() / time.Duration(work.Requests-1)
	perSecond := float64(work.GroupRecords) / work.Length().Seconds()
	usualLag := perSecond * max(3*commitInterval, 10*time.Second).Seconds()
	lowestLag, samples := timeline.Of(s.facts, s.group).FindLowestLag(work.From.Add(-time.Minute), work.To)

	return samples >= 2 && float64(lowestLag) >= max(1, usualLag)
}
