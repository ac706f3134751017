package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A backlog points to a large batch, and its absence to a slow call. Only the backlog from before a partition stopped
// counts, since any stopped partition builds up lag, and its next owner inherits that.

// smallBatch is so few records that a lower max.poll.records wouldn't help.
const smallBatch = 20

// measureBacklog returns how many records were unread when the member's partitions stopped, and whether that is more than
// usually arrives between two of its commits.
func (g *Group) measureBacklog(l *Loss) (unread float64, behind diagnose.Answer) {
	if !g.commits.HasLastOffsets(l.Member.ID, l.Out.To) || (!l.Poll.Known && l.AtPoll != Due) {
		return 0, diagnose.Unknown
	}

	pause := cmp.Or(facts.MedianGap(g.commits.ListRequestTimes(l.Member.ID, l.Out.To)), g.reader.CommitInterval)
	usual, measured, dated := float64(smallBatch), 0, 0

	for _, partition := range g.listProgress(l.Member.Partitions) {
		committed, isKnown := g.findOffsetAt(partition, l.Out.To)
		if !isKnown || (partition.Misdated && !partition.EndsObserved) {
			continue
		}

		stopped, isDated := g.findStop(l, partition, committed)
		ends := slices.DeleteFunc(listEnds(partition, g.now()), func(end diagnose.Sample) bool { return !end.T.After(stopped) })
		perSecond, isKnown := findUsualRate(ends)
		if !isKnown {
			continue
		}

		writtenSince := perSecond * ends[0].T.Sub(stopped).Seconds()
		unread += max(0, ends[0].V-writtenSince-float64(committed))
		usual += writtenSince/10 + perSecond*pause.Seconds()

		if measured++; isDated {
			dated++
		}
	}

	switch {
	case measured > 0 && unread > 2*usual:
		return unread, yes
	case measured > 0 && unread <= usual && dated == len(l.Member.Partitions):
		return unread, no
	default:
		return unread, diagnose.Unknown
	}
}

// findStop returns when a partition stopped: at the member's last poll, unless an earlier owner had hung on it. isDated is
// false if no record covers that time, so that the partition may have had no owner.
func (g *Group) findStop(l *Loss, partition diagnose.PartitionProgress, committed int64) (at time.Time, isDated bool) {
	lastMove, isExact := g.commits.FindLastProgress(partition, l.Out.To)

	waitingSince := lastMove
	hasOldest := !partition.Oldest.IsZero() && partition.Oldest.Before(l.Out.To) && !partition.Misdated
	if hasOldest && (!isExact || partition.Oldest.Sub(lastMove) > firstCommitDelay) {
		waitingSince = partition.Oldest
	}
	for _, end := range listEnds(partition, g.now()) {
		if end.V <= float64(committed) {
			waitingSince = timeline.Later(waitingSince, end.T)
		}
	}

	// A dead process stays a member for its session, so only an owner that stayed for longer has hung.
	hungAfter := l.Session.Duration + firstCommitDelay
	firstRecord := g.Membership.ListingOf(0).At()
	if waitingSince.Before(timeline.Earlier(g.History.CompleteFrom, firstRecord.Add(-hungAfter))) {
		return waitingSince, false
	}

	tenures := g.Timeline.ListTenures(partition.TopicPartition, l.Out.To)
	if lastMove.After(g.History.CompleteFrom) { // whoever committed before the oldest record owned it until then
		tenures = slices.Insert(tenures, 0, timeline.Tenure{From: g.History.CompleteFrom, Until: firstRecord})
	}

	for _, tenure := range tenures {
		if stopped := timeline.Later(waitingSince, tenure.From); tenure.Owner != l.Member.ID && tenure.Until.Sub(stopped) > hungAfter {
			return timeline.Earlier(stopped, l.polledAt()), true
		}
	}

	return l.polledAt(), true
}

// listEnds returns the samples of a partition's end offset, with the present one.
func listEnds(partition diagnose.PartitionProgress, now time.Time) []diagnose.Sample {
	return append(slices.Clone(partition.Ends), diagnose.Sample{T: now, V: float64(partition.End)})
}

// findUsualRate returns the median records per second, which ignores both a burst and a slow minute.
func findUsualRate(ends []diagnose.Sample) (perSecond float64, isKnown bool) {
	var rates []float64
	for i := 1; i < len(ends); i++ {
		if span := ends[i].T.Sub(ends[i-1].T); span >= firstCommitDelay {
			rates = append(rates, (ends[i].V-ends[i-1].V)/span.Seconds())
		}
	}
	if len(rates) == 0 {
		return 0, false
	}

	slices.Sort(rates)
	return rates[(len(rates)-1)/2], true
}

// findOffsetAt returns what the group had committed for a partition at a past moment.
func (g *Group) findOffsetAt(partition diagnose.PartitionProgress, at time.Time) (offset int64, isKnown bool) {
	if partition.Committed >= 0 && !partition.Still.IsZero() && partition.Still.Before(at) {
		return partition.Committed, true
	}

	offset, isKnown = g.commits.FindOffset(partition.TopicPartition, at)
	return max(0, offset), isKnown
}
