package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// A poll that takes too long had a batch that is too large, or a call that blocked. The backlog tells which, but
// only the one at the beginning: a standstill builds its own, and hands it on to whoever takes the partition next.

// smallBatch is the number of records that no max.poll.records would cut in time.
const smallBatch = 20

// findBacklog says whether the evicted members were behind when they stopped. An eviction
// leaves a backlog itself, so one member that had kept up decides.
func (p loop) findBacklog() diagnose.Answer {
	answer := diagnose.Unknown
	for _, l := range p.losses {
		if _, a := l.measureBacklog(); a != diagnose.Unknown && answer != diagnose.No {
			answer = a
		}
	}
	return answer
}

// measureBacklog says how much was unread when the member's partitions stopped, and whether that is more than arrives
// between two commits at its usual pace. Its longest pause may be a slow batch already.
func (l *loss) measureBacklog() (unread float64, behind diagnose.Answer) {
	usual := float64(smallBatch)
	measured := 0
	dated := 0
	pause := min(l.silence.commitInterval, facts.MedianGap(l.listCommitTimes(l.member.ID)))

	for _, p := range l.history.group.Progress.Partitions {
		committed, known := l.history.findOffsetAt(p, l.droppedBy)
		if !l.heldPartition(p.TopicPartition) || !known || (p.Misdated && !p.EndsObserved) {
			continue
		}

		stopped := l.findStop(p, committed)
		end, known := estimateEnd(p, stopped.at, l.history.facts.At())
		if !known {
			continue
		}

		unread = unread + max(0, end.offset-float64(committed))
		usual = usual + end.margin + end.perSecond*pause.Seconds()
		measured = measured + 1

		if !stopped.unseen {
			dated++
		}
	}

	switch {
	case l.pollLimit() == 0 || measured == 0:
		return 0, diagnose.Unknown
	case unread > 2*usual:
		return unread, diagnose.Yes
	case unread <= usual && dated == len(l.member.Partitions):
		return unread, diagnose.No
	}

	return unread, diagnose.Unknown
}

// stop is how a partition came to stand still, as far as its owners and offsets show.
type stop struct {
	at time.Time
	// midway says that an owner before the lost one hung there in the middle of its work.
	midway bool
	// unseen says that it was before the records begin, so that the partition may have had no owner.
	unseen bool
}

// findStop dates the standstill in which the member was lost: by the first owner that hung in it, or else by
// the member's own last poll.
func (l *loss) findStop(p diagnose.PartitionProgress, committed int64) stop {
	moved, exact := l.history.commits.FindLastProgress(p, l.droppedBy)
	waiting := moved
	if !p.Oldest.IsZero() && p.Oldest.Before(l.droppedBy) && !p.Misdated && (!exact || p.Oldest.Sub(moved) > firstCommitDelay) {
		waiting = p.Oldest
	}

	for _, e := range append(slices.Clone(p.Ends), diagnose.Sample{T: l.history.facts.At(), V: float64(p.End)}) {
		if e.V <= float64(committed) {
			waiting = facts.Latest(waiting, e.T)
		}
	}

	h := l.history.group.History
	if !l.history.hasRecords() {
		return stop{at: l.polledAt()}
	}

	deadFor := l.sessionTimeout() + firstCommitDelay // a dead process stays a member for its session timeout
	if waiting.Before(facts.Earliest(h.CompleteFrom, l.history.firstRecordAt().Add(-deadFor))) {
		return stop{at: waiting, unseen: true}
	}

	tenures := l.history.membership.ListTenures(p.TopicPartition, l.droppedBy)
	if moved.After(h.CompleteFrom) { // whoever committed before the first record stayed until then
		tenures = slices.Insert(tenures, 0, timeline.Tenure{From: h.CompleteFrom, Until: l.history.firstRecordAt()})
	}

	for _, t := range tenures {
		if since := facts.Latest(waiting, t.From); t.Owner != l.member.ID && t.Until.Sub(since) > deadFor {
			return stop{at: facts.Earliest(since, l.polledAt()), midway: moved.Sub(t.From) > firstCommitDelay}
		}
	}

	return stop{at: l.polledAt()}
}

// inheritedHang reports whether an owner before it had stopped in the middle of its work, on records that it got next.
func (l *loss) inheritedHang() bool {
	return slices.ContainsFunc(l.history.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		committed, known := l.history.findOffsetAt(p, l.droppedBy)
		return known && l.heldPartition(p.TopicPartition) && l.findStop(p, committed).midway
	})
}

// estimatedEnd is where a log ended at some moment, give or take a margin, and how fast it usually grows.
type estimatedEnd struct{ offset, margin, perSecond float64 }

// estimateEnd works out from later end offsets where a log ended at a moment. A burst between that moment and the
// next sample counts as there already.
func estimateEnd(p diagnose.PartitionProgress, at, now time.Time) (estimatedEnd, bool) {
	ends := slices.DeleteFunc(append(slices.Clone(p.Ends), diagnose.Sample{T: now, V: float64(p.End)}), func(e diagnose.Sample) bool { return !e.T.After(at) })
	var rates []float64
	for i := 1; i < len(ends); i++ {
		if span := ends[i].T.Sub(ends[i-1].T); span >= firstCommitDelay {
			rates = append(rates, (ends[i].V-ends[i-1].V)/span.Seconds())
		}
	}

	if len(rates) == 0 {
		return estimatedEnd{}, false
	}

	slices.Sort(rates)
	perSecond := rates[(len(rates)-1)/2] // neither a later burst nor a slow minute is usual
	since := perSecond * ends[0].T.Sub(at).Seconds()

	return estimatedEnd{ends[0].V - since, since / 10, perSecond}, true
}

// findOffsetAt returns a partition's committed offset at a moment.
func (s *groupHistory) findOffsetAt(p diagnose.PartitionProgress, at time.Time) (offset int64, known bool) {
	if p.Committed >= 0 && !p.Still.IsZero() && p.Still.Before(at) {
		return p.Committed, true
	}
	last, known := history.FindCommit(s.group, p.TopicPartition, at.Add(-time.Nanosecond))
	return max(0, last.Offset), known
}
