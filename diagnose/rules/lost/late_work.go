package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Work is what shows why a member's poll was late.
type Work struct {
	// Backlog is how many records were unread when it stopped, and Behind whether that is more than usual.
	Backlog float64
	Behind  diagnose.Answer
	// WasIdle says that no record was written for it since before its last poll.
	WasIdle bool
	// FailsOnRecord says that a log has the error of an unread record of its partition Stuck, at FailingOffset.
	FailsOnRecord bool
	Stuck         diagnose.PartitionProgress
	FailingOffset int64
	// ReleasedAt is when a deploy began after which the group, which had kept up, has committed nothing.
	ReleasedAt time.Time
	// StoppedTogether says that all members stopped within a minute, and that none has gone on.
	StoppedTogether bool
	// DependencyErrors counts the failed calls that it logged during the late poll.
	DependencyErrors int
	// HasEnded says that its log shows the end of the late work, and Overrun how long after the poll timeout that came.
	HasEnded bool
	Overrun  time.Duration
	// TimesEnded counts the evictions of its series after which the same process came back.
	TimesEnded int
}

// readLateWork measures that for the members that had a poll timeout, or whose log has one.
func (g *Group) readLateWork() {
	stoppedAt := g.findCommonStop()

	for _, l := range g.all {
		if l.Row.Cause != diagnose.PollInterval && len(l.Log.lines) == 0 {
			continue
		}

		work := &l.Work
		work.HasEnded, work.Overrun = l.readLoggedWork()
		work.DependencyErrors = l.findDependencyErrors().Count

		if l.repeated != nil {
			work.TimesEnded = l.repeated.Work.TimesEnded
		}
		if work.HasEnded || (l.IsBack() && l.lived()) {
			work.TimesEnded++
		}
		if !l.isListed() {
			continue
		}

		if !l.Sampled {
			work.Backlog, work.Behind = g.measureBacklog(l)
		}

		work.WasIdle = g.hadNothingToRead(l)
		work.ReleasedAt = g.findRelease(l)
		work.StoppedTogether = !stoppedAt.IsZero() && stoppedAt.Before(l.Out.From)

		for _, partition := range g.listProgress(l.Member.Partitions) {
			record, _ := g.cluster.FindFailingRecord(g.ID, partition)
			isStuck := partition.Waiting() > 0 && partition.Still.Before(l.Out.To)
			stoppedFirst := !work.FailsOnRecord || findWaitStart(partition).Before(findWaitStart(work.Stuck))

			if blocksConsumer(record, partition) && isStuck && stoppedFirst {
				work.FailsOnRecord, work.Stuck, work.FailingOffset = true, partition, record.Offset
			}
		}
	}
}

// blocksConsumer reports whether a logged record keeps its consumer from getting on. After a single error about a later
// record of its batch, the consumer may have skipped that one. An application's own error counts once it repeats.
func blocksConsumer(record facts.FailingRecord, partition diagnose.PartitionProgress) bool {
	if record.Count > 1 {
		return showsFailure(record) || record.Kind == diagnose.LogOtherError
	}

	return showsFailure(record) && record.Offset == max(partition.Committed, partition.Start)
}

// findWaitStart returns since when a record of a partition has waited. The last commit is older if no record came for a
// while, as in the other partitions of a consumer that a bad record has stopped.
func findWaitStart(partition diagnose.PartitionProgress) time.Time {
	if partition.Misdated {
		return partition.Still
	}

	return timeline.Later(partition.Still, partition.Oldest)
}

// findDependencyErrors returns repeated errors of a database or service during a logged late poll.
func (l *Loss) findDependencyErrors() diagnose.LogFinding {
	for _, line := range l.Log.own.of(diagnose.LogDownstreamTrouble) {
		wasThen := l.Out.To.IsZero() || line.MayBeWithin(l.Out.To.Add(-l.Poll.Duration), l.Out.To)
		if l.hasPollTimeoutLine() && line.Count > 1 && wasThen {
			return line
		}
	}

	return diagnose.LogFinding{}
}

// hadNothingToRead reports whether all the member's partitions were read to their end before its last poll, and got no
// record until the drop. An offset that a timer committed during the work proves no such thing, so the ends must show it.
func (g *Group) hadNothingToRead(l *Loss) bool {
	partitions := g.listProgress(l.Member.Partitions)
	before := l.polledAt().Add(-sameMoment)

	return l.Waited != yes && l.Work.Behind != yes && len(partitions) > 0 && !slices.ContainsFunc(partitions, func(partition diagnose.PartitionProgress) bool {
		committed, isKnown := g.findOffsetAt(partition, before)
		end := slices.IndexFunc(listEnds(partition, g.now()), func(end diagnose.Sample) bool { return !end.T.Before(l.Out.To) })

		return !isKnown || end < 0 || listEnds(partition, g.now())[end].V > float64(committed)
	})
}

// findRelease returns when the deploy began that the group hasn't committed since. The members that it stopped must have
// worked until then, and nobody may have made it in answer to trouble.
func (g *Group) findRelease(l *Loss) time.Time {
	if g.release == nil {
		g.release = new(g.findLastDeploy())
	}
	if l.Joined.To.Before(g.release.Add(-successorLead)) {
		return time.Time{}
	}

	return *g.release
}

func (g *Group) findLastDeploy() time.Time {
	first := slices.IndexFunc(g.all, func(l *Loss) bool { return l.Row.Cause == diagnose.PollInterval })
	closed := g.all[:max(0, first)].keep(func(l *Loss) bool { return !l.findClose().IsZero() })
	if len(closed) == 0 || closed.Any(func(l *Loss) bool { return l.Restart != "" || l.closedForRestart }) {
		return time.Time{}
	}

	// A group that was stopped for a while starts into a backlog, which no rollback removes.
	closedAt := closed.Last().findClose()
	isReplacedAtOnce := closed.Last().hasSuccessor() || g.hasJoinIn(widen(exactly(closedAt), startUp, startUp))
	hasMovedSince := func(partition diagnose.PartitionProgress) bool {
		return partition.Still.IsZero() || partition.Still.After(closedAt.Add(sameMoment))
	}

	if !isReplacedAtOnce || g.all[first].Work.Behind == yes || !g.Progress.Usable() || slices.ContainsFunc(g.Progress.Partitions, hasMovedSince) {
		return time.Time{}
	}

	return closedAt
}

// findClose returns when somebody stopped a member that was at work, or zero. In a rolling deploy, Kafka records the stop
// only when the rebalance ends, which the new version holds up. The member's last commit then dates the stop.
func (l *Loss) findClose() time.Time {
	if l.LastCommit.IsZero() || l.lived() {
		return time.Time{}
	}
	if l.workedUntilItLeft() {
		return l.Out.To
	}

	sawNewHost := l.group.hasNewHost(l.Departure, widen(exactly(l.LastCommit), startUp, sameMoment))
	if sawNewHost && !l.HostGoesOn && l.wentBeforePollLimit() {
		return l.LastCommit
	}

	return time.Time{}
}

// hasJoinIn reports whether any member joined in a span. A new pod may have another host and another client id.
func (g *Group) hasJoinIn(span timeline.Span) bool {
	for i := 1; i < len(g.Listings); i++ {
		if len(g.Joins[i]) > 0 && span.Holds(g.Listings[i].From) {
			return true
		}
	}

	return false
}

// findCommonStop returns when the last of several members stopped committing, if all did within a minute and none has
// gone on. They then probably wait for the same database or service, whatever backlog one of them had.
func (g *Group) findCommonStop() time.Time {
	first := slices.IndexFunc(g.Losses, func(l *Loss) bool { return l.Row.Cause == diagnose.PollInterval && l.isListed() })
	if first < 0 {
		return time.Time{}
	}

	settled := g.Losses[first].last
	for settled > 0 && !g.Listings[settled].IsSettled() {
		settled--
	}

	var stops []time.Time
	for _, member := range g.Listings[settled].Members {
		var lastCommit time.Time
		hasLag := false

		for _, partition := range g.listProgress(member.Partitions) {
			if partition.Still.IsZero() {
				return time.Time{}
			}

			// An offset that was at rest when it was first seen is dated only by its first unread record.
			isDated := !partition.StillLonger || partition.Still.Sub(partition.Oldest) <= time.Minute
			hasLag = hasLag || (partition.Waiting() > 0 && partition.Committed >= 0 && isDated)
			lastCommit = timeline.Later(lastCommit, partition.Still)
		}

		if hasLag {
			stops = append(stops, lastCommit)
		} else if len(member.Partitions) > 0 {
			return time.Time{}
		}
	}

	slices.SortFunc(stops, time.Time.Compare)
	if len(stops) < 2 || stops[len(stops)-1].Sub(stops[0]) > time.Minute {
		return time.Time{}
	}

	return stops[len(stops)-1]
}

// measureTimePerRecord estimates a record's time by the member's last commits. Without a backlog those only show how
// fast producers write, and so give an upper bound.
func (l *Loss) measureTimePerRecord() (took time.Duration, isOwnPace bool) {
	work := l.group.commits.MeasureLastWork(l.Member.ID, l.Out.To)
	if work.Requests < timeline.MinRequests || work.Records == 0 || work.Length() <= 0 {
		return 0, false
	}

	// Lag from after the commits doesn't count, since the stall itself makes some.
	interval := work.Length() / time.Duration(work.Requests-1)
	usualLag := float64(work.GroupRecords) / work.Length().Seconds() * max(timeline.UsualPauses*interval, WatchInterval).Seconds()
	lowestLag, samples := l.group.Timeline.FindLowestLag(work.From.Add(-time.Minute), work.To)
	hadBacklog := l.group.LagReading.Usable() && samples >= 2 && float64(lowestLag) >= max(1, usualLag)

	return work.Length() / time.Duration(work.Records), l.Crawled || hadBacklog
}
