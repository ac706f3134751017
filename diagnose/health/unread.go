package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// abandonedAfter outlasts a long weekend, and is less than the 7 days for which Kafka
	// keeps the offsets of an empty group.
	abandonedAfter = 5 * 24 * time.Hour
	// BriefLife is too short for anybody to depend on a lone consumer.
	BriefLife = 5 * time.Minute
	// commitDue is how long a working consumer leaves a record uncommitted: auto.commit.interval.ms, and a poll.
	commitDue = 6 * time.Second
)

// stop is how a group without members came to leave records unread.
type stop struct {
	// parts are the partitions in which records wait.
	parts []timeline.Partition
	// runs are the times in which the group had members. lastRun is zero without any.
	runs    []timeline.Run
	lastRun timeline.Run
	// failed says that the last run left records that it should have read.
	failed bool

	// firstWait is since when records have waited, zero if that is unknown.
	firstWait time.Time
	// since is the last sign of a reader. After a failed run, or without such a sign, it is firstWait.
	since time.Time
}

// findUnread judges the lag of a group without members.
func (g *group) findUnread() []diagnose.Sign {
	// A reader that doesn't join may still be running, so only its stalled partitions count.
	parts := g.filter(func(p timeline.Partition) bool {
		return p.Lag > 0 && (!g.assignsItself() || p.Stalled())
	})

	if len(parts) == 0 {
		resting := g.filter(timeline.Partition.Resting)
		if len(resting) == 0 {
			return nil
		}

		return []diagnose.Sign{g.newStallSign(diagnose.SignStalled, resting)}
	}

	sign := g.newSign(diagnose.SignUnread, diagnose.ActNow, parts)
	stopped := g.describeStop(parts, sign.Since)

	sign.Since = stopped.since
	sign = g.judgeUnread(sign, stopped)

	mayStillRun := g.assignsItself() && sign.Kind == diagnose.SignUnread
	if mayStillRun && slices.ContainsFunc(g.parts, timeline.Partition.KeepsUp) {
		sign.Partial = true
		sign.Since = cmp.Or(stopped.firstWait, sign.Since) // its last commit was on another partition
	}

	return []diagnose.Sign{sign}
}

func (g *group) describeStop(parts []timeline.Partition, firstWait time.Time) stop {
	entry := g.unreadEntry()

	stopped := stop{parts: parts, runs: g.CompleteRuns(entry), firstWait: firstWait, since: firstWait}
	if len(stopped.runs) > 0 {
		stopped.lastRun = stopped.runs[len(stopped.runs)-1]
	}

	stopped.failed = g.failedIn(stopped.lastRun)

	lastActive := g.findLastActive(stopped.lastRun, entry)
	if !stopped.failed && !lastActive.IsZero() {
		stopped.since = lastActive
	}

	return stopped
}

// judgeUnread decides what it means that a group has left records unread. The sign comes as an outage, and the first
// case that fits decides.
func (g *group) judgeUnread(sign diagnose.Sign, stopped stop) diagnose.Sign {
	idle := g.now.Sub(stopped.since)
	due := g.findOutageTime(sign, stopped)

	pause := g.findJobPause(stopped.lastRun)
	isPausingJob := pause > 0 && !stopped.failed
	isBetweenRuns := isPausingJob && g.now.Before(g.findEndOfPause(stopped.since, pause))

	exceedsMaxLag := g.MaxLag > 0 && (stopped.since.IsZero() || idle > g.MaxLag)

	// With three pauses, a weekly job is overdue before it is abandoned.
	isAbandoned := idle >= max(abandonedAfter, 3*g.role.Pause) && !stopped.failed

	wasBrief := g.wasBrief(stopped)
	missesCheckpoints := g.missesCheckpoints(stopped) && !isBetweenRuns && !isAbandoned

	switch {
	case exceedsMaxLag, g.hasBrokenItsPace(stopped, idle):
		return sign

	case missesCheckpoints:
		// Samples don't show how soon the next checkpoint was due, and a restart delays it.
		return g.deferSign(sign, stopped.since.Add(timeline.OutageWait))

	case g.alerted() && (isBetweenRuns || g.assignsItself()):
		return withUrgency(sign, diagnose.Today)

	case stopped.since.IsZero():
		return sign

	case g.alerted():
		// The alert may have fired before a restart began.
		waitsSince := cmp.Or(stopped.firstWait, stopped.since)
		return g.deferSign(sign, timeline.Earlier(due, waitsSince.Add(timeline.MinStallTimeout)))

	case g.MaxLag > 0, isBetweenRuns:
		sign.Kind = diagnose.SignBetweenRuns
		sign.UsualPauseSeconds = int(pause.Seconds())
		sign.Expected = g.Schedule.Expected.Basis

		return withUrgency(sign, diagnose.NothingToDo)

	case isAbandoned, g.Schedule.Replaced:
		sign.Kind = diagnose.SignAbandoned
		return withUrgency(sign, diagnose.NothingToDo)

	case g.assignsItself() && sign.UsualPauseSeconds == 0:
		// A tool has set the offsets, or the reader's earlier commits were compacted.
		return withUrgency(sign, diagnose.UrgencyUnknown)

	case g.assignsItself():
		// Without a membership, a finished job looks the same.
		return withUrgency(sign, diagnose.Today)

	case wasBrief && !g.kind.ByHand && g.endedInFailure(stopped):
		// That is trouble, but nothing shows that anybody depends on the group yet.
		return g.deferSign(withUrgency(sign, diagnose.Today), due)

	case wasBrief, g.kind.ByHand && !stopped.failed:
		// It was a console consumer, or a new service that gave up.
		return withUrgency(sign, diagnose.UrgencyUnknown)

	case g.hasClosedOnQuietTopics(stopped):
		return g.deferSign(withUrgency(sign, diagnose.Today), due)
	}

	return g.deferSign(sign, due)
}

// findEndOfPause returns when an expected pause becomes an outage. The watcher knows that, unless somebody has named the
// job's period, or only the group's history shows its runs.
func (g *group) findEndOfPause(since time.Time, pause time.Duration) time.Time {
	byPause := since.Add(pause*3/2 + time.Minute)

	switch expected := g.Schedule.Expected; {
	case expected.Due.IsZero(), expected.HasReaders, !g.role.IsScheduled:
		return byPause
	case expected.Seconds == 0:
		return timeline.Later(byPause, expected.Due)
	default:
		return expected.Due
	}
}

// findOutageTime returns the moment from which a stop is an outage.
func (g *group) findOutageTime(sign diagnose.Sign, stopped stop) time.Time {
	due := stopped.since.Add(timeline.MinStallTimeout)
	if stopped.firstWait.IsZero() {
		// The records may have come since the watcher's last sample, as a burst does for which KEDA starts a pod.
		if g.Schedule.StartsOnDemand {
			return timeline.Later(due, g.unreadEntry().Oldest.Add(timeline.MinStallTimeout))
		}

		return due
	}

	// While no record waited, nobody was missed. The total lag, which has no topic, doesn't show that.
	if sign.Partition.Topic != "" {
		membersGone := stopped.since.Add(-g.measureLastSilence())
		due = timeline.Later(stopped.firstWait, membersGone).Add(timeline.MinStallTimeout)
	}

	// The group may have stopped reading long before it emptied.
	if moved := findLastMoved(stopped.parts); moved.Topic != "" {
		stoppedReading := timeline.Later(stopped.firstWait, moved.Still)
		allowed := max(timeline.OutageWait, moved.LongestPause())
		due = timeline.Earlier(due, stoppedReading.Add(allowed))
	}

	return due
}

// findJobPause returns the usual pause between the group's runs, 0 if it is no job. A job that only a few runs have
// shown is none if its last run lost a member: those runs don't show that it always ends so.
func (g *group) findJobPause(lastRun timeline.Run) time.Duration {
	if g.role.IsScheduled {
		return g.role.Pause
	}
	if g.Schedule.StartsOnDemand { // its pauses are the topic's
		return 0
	}

	for _, loss := range g.findLosses() {
		if loss.Since.After(lastRun.From) {
			return 0
		}
	}

	return g.role.Pause
}

// hasBrokenItsPace reports whether a reader that doesn't join has ceased its regular commits while records arrive.
func (g *group) hasBrokenItsPace(stopped stop, idle time.Duration) bool {
	if !g.assignsItself() || g.kind.Standby {
		return false
	}

	return g.MaxLag == 0 && idle < abandonedAfter && slices.ContainsFunc(stopped.parts, g.BrokeItsPace)
}

// missesCheckpoints is like [group.hasBrokenItsPace], by the watcher's samples instead of the offsets topic.
func (g *group) missesCheckpoints(stopped stop) bool {
	if !g.Schedule.CommitsRegularly || !g.assignsItself() || g.kind.Standby || g.MaxLag > 0 {
		return false
	}

	return slices.ContainsFunc(stopped.parts, func(p timeline.Partition) bool { return p.RecentArrival(g.now).PerMinute > 0 })
}

// wasBrief reports whether the group has run once in its life, with one consumer and for a few minutes. A watcher that
// saw it begin decides, and allows an hour, because it also knows whether the group took over from another.
func (g *group) wasBrief(stopped stop) bool {
	watcher := g.f.Evidence.Watcher
	sawItBegin := watcher.Usable() && watcher.Since.Before(stopped.lastRun.From)
	if isBrief := g.Schedule.Brief || g.Schedule.InSeries; isBrief || sawItBegin {
		return isBrief
	}

	ranOnce := len(stopped.runs) == 1 && (g.FromBirth || g.emptiedOnce())
	isKnownSoftware := g.kind.ID != "" && g.kind.ID != diagnose.ReaderConsumer && !g.kind.ByHand

	if g.role.IsScheduled || isKnownSoftware || !ranOnce {
		return false
	}

	mostMembers := g.unreadEntry().MostMembers
	for _, listing := range g.Membership.Listings {
		mostMembers = max(mostMembers, len(listing.IDs))
	}

	return mostMembers <= 1 && stopped.lastRun.To.Sub(stopped.lastRun.From) < BriefLife
}

// DescribeBriefLife says why an empty group whose records wait is no outage, if its short life is the reason. The
// sentence begins with a space.
func DescribeBriefLife(f *facts.Facts, of *diagnose.Group) string {
	sign, _ := f.HealthOf(facts.OfGroup(of.ID)).Sign(diagnose.SignUnread)
	if sign.Urgency != diagnose.Today {
		return ""
	}

	g := newGroup(f, of)
	if !g.wasBrief(g.describeStop(nil, time.Time{})) {
		return ""
	}

	return " This group is new, so I haven't mentioned on-call. Act now if it is in use."
}

// endedInFailure reports whether the last consumer was evicted, or left records that it should have read. An eviction
// from before the window shows in records that had waited without a commit: a consumer that is closed commits first.
func (g *group) endedInFailure(stopped stop) bool {
	if stopped.failed || len(g.findLosses()) > 0 {
		return true
	}

	entry := g.unreadEntry()
	if entry.Left.After(g.f.From()) || entry.Oldest.IsZero() || entry.LastCommit.IsZero() {
		return false
	}

	return entry.Left.Sub(timeline.Later(entry.Oldest, entry.LastCommit)) > commitDue
}

// hasClosedOnQuietTopics reports whether the consumers closed normally, and no record has arrived since.
func (g *group) hasClosedOnQuietTopics(stopped stop) bool {
	if stopped.failed {
		return false
	}

	closed := stopped.since
	if expected := g.Schedule.Expected; expected.Seconds > 0 { // its wait may have begun with these very records
		closed = timeline.Earlier(closed, expected.From.Add(-timeline.MinStallTimeout))
	}

	mayGetRecords := slices.ContainsFunc(stopped.parts, func(p timeline.Partition) bool {
		return p.MayGrow() || p.Arrived.After(closed)
	})

	return !mayGetRecords && len(g.findLosses()) == 0
}

// measureLastSilence is for how long the last members were gone before Kafka noticed: their session timeout, if they
// fell silent.
func (g *group) measureLastSilence() time.Duration {
	const defaultSession = 45 * time.Second

	members := diagnose.LastRecordedMembers(g.Group)
	if len(members) == 0 || len(g.findLosses()) == 0 {
		return 0
	}

	session := time.Duration(members[0].SessionTimeoutMS) * time.Millisecond

	return cmp.Or(session, defaultSession)
}

// emptiedOnce says that an empty group has had a single generation with members.
func (g *group) emptiedOnce() bool {
	last, _ := diagnose.LastRecord(g.Group)
	return last.Generation == 2
}

// failedIn says that a run left a partition stalled, or committed nothing of what waited for it. Such a run teaches
// no schedule.
func (g *group) failedIn(run timeline.Run) bool {
	if run.From.IsZero() {
		return false
	}

	if g.Progress.Since.IsZero() { // only the watcher's sums have a past
		return g.HasRestedThrough(run)
	}

	committedAny := slices.ContainsFunc(g.parts, func(p timeline.Partition) bool { return p.Still.After(run.From) })

	for _, p := range g.parts {
		if !p.RestingSince.Before(run.From) {
			continue
		}

		if p.Stalled() {
			return true
		}

		if !committedAny && !p.RestingSince.IsZero() && !p.LagMayBeMarkers() {
			return true
		}
	}

	return false
}

// findLastActive returns the last sign of a reader. The oldest unread record stands in where there is none: it was
// written while somebody read, or soon after.
func (g *group) findLastActive(lastRun timeline.Run, entry diagnose.UnreadGroup) time.Time {
	active := timeline.Later(lastRun.To, entry.LastCommit)

	record, found := diagnose.LastRecord(g.Group)
	if found && g.History.Usable() && lastRun.To.IsZero() {
		active = timeline.Later(active, record.At)
	}

	for _, p := range g.parts {
		active = timeline.Later(active, p.CommitAt)
	}

	if active.IsZero() {
		return entry.Oldest
	}

	return active
}
