package groups

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Kafka evicts a member when one of four timers runs out: the session timeout, max.poll.interval.ms, the rebalance
// timeout, or the wait for a SyncGroup. This file works out when each timer was due, and compares the member's drop
// with that deadline. Client libraries differ only in when a timer starts and how long it runs.

// timing says whether a member was dropped before, at or after a timer's deadline.
type timing int

const (
	// timingUnknown: the timer's start or length isn't known, or the drop is dated too roughly.
	timingUnknown timing = iota
	// tooEarly: the timer can't have run out yet.
	tooEarly
	// due: the member went just when the timer ran out. Several timers can be due at once.
	due
	// outlived: the member stayed past the deadline, so something unseen must have renewed the timer, such as a
	// heartbeat.
	outlived
)

// deadline is when a timer runs out. It is a span, because the timer's start is known only roughly. The span is zero
// if the start or the length isn't known at all.
type deadline struct {
	timeline.Span
	timing timing
}

func (d deadline) isDue() bool      { return d.timing == due }
func (d deadline) isTooEarly() bool { return d.timing == tooEarly }
func (d deadline) isOutlived() bool { return d.timing == outlived }

// isMissed reports whether the member was dropped clearly before or clearly after this timeout would have run out, so
// that the timeout isn't what ended its membership.
func (d deadline) isMissed() bool { return d.isTooEarly() || d.isOutlived() }

// newDeadline returns when a timeout would have run out that began at some time within start, and lasts between least
// and most. If the member was dropped within that span, the deadline is marked as due, which means that this timeout
// can be the cause. Otherwise the caller decides whether the drop was too early or too late.
func (l *loss) newDeadline(start timeline.Span, least, most time.Duration) deadline {
	end := deadline{Span: timeline.Span{From: start.From.Add(least), To: start.To.Add(most)}}
	if end.Holds(l.droppedBy) {
		end.timing = due
	}

	return end
}

func spanAround(at time.Time, before, after time.Duration) timeline.Span {
	return timeline.Span{From: at.Add(-before), To: at.Add(after)}
}

// dateLastSignOfLife returns the span in which the member was last known to be alive, which is when its session timer
// last started. That is its last commit, or up to one commit interval later. For a classic member it may also be the
// end of its last rebalance, at which the coordinator renews all sessions.
func (l *loss) dateLastSignOfLife() timeline.Span {
	if l.stall.isSampled {
		return l.stall.start
	}

	var renewed time.Time
	if l.history.isClassic() {
		renewed = l.assignedAt()
	} else if !l.silence.known {
		renewed = l.joined
	}

	if !l.silence.known {
		return spanAround(renewed, 0, 0)
	}

	worked := spanAround(l.silence.lastCommit, 0, l.silence.commitInterval)

	return timeline.Span{From: timeline.Later(worked.From, renewed), To: timeline.Later(worked.To, renewed)}
}

// dateFirstUnreadRecord returns when the first record arrived that the member never committed. A consumer that commits
// only new offsets may have been idle, and not stuck, until then. The result is zero if the time isn't known, or if the
// member commits even without new records, as Java's auto-commit does.
func (l *loss) dateFirstUnreadRecord() time.Time {
	if l.silence.waited != diagnose.Yes || l.commitsRegardless() {
		return time.Time{}
	}

	return l.silence.waitedSince
}

// hadNothingToReadAt reports whether the member is known to have been idle at a moment, because its first unread record
// arrived only later.
func (l *loss) hadNothingToReadAt(at time.Time) bool {
	return l.dateFirstUnreadRecord().After(at.Add(exactWithin))
}

// noticeDelay is how long it usually takes from a timeout until the group record shows the drop. The other members
// learn of the rebalance only at their next heartbeat.
func (l *loss) noticeDelay() time.Duration {
	return min(l.heartbeatInterval(), defaultHeartbeat) + clockSkew
}

// sessionDeadline returns when the member's session would have run out if its heartbeats had stopped together with its
// commits, and whether the member was dropped before, at or after that time.
func (l *loss) sessionDeadline() deadline {
	session := l.sessionTimeout()
	if l.stall.isSampled {
		return l.sampledSessionDeadline(session)
	}

	start := l.dateLastSignOfLife()
	if session == 0 || start.From.IsZero() {
		return deadline{}
	}

	end := l.newDeadline(start, l.silenceSureToExpire()-clockSkew, session+l.noticeDelay())

	// A member that commits seldom, or had nothing to commit, may have stopped at any time.
	interval := l.silence.commitInterval
	isStartSharp := l.hasBusySilence() && interval > 0 && interval < session

	switch {
	case l.droppedBy.Before(start.From.Add(l.minSilenceToExpire())):
		end.timing = tooEarly
	case l.stayedSilentPast(session) && l.droppedAfter.After(end.To):
		end.timing = outlived
	case !isStartSharp:
		end.timing = timingUnknown
	}

	return end
}

// sampledSessionDeadline returns when a session of the given length would have run out, for a member whose commits
// can't be read. The session is taken to start when the watcher's samples show the member's offsets stopping.
func (l *loss) sampledSessionDeadline(session time.Duration) deadline {
	if session == 0 {
		return deadline{}
	}

	return l.newSampledDeadline(l.stall.start, session-l.defaultHeartbeatInterval(), session)
}

// sampledPollDeadline returns when a max.poll.interval.ms of the given length would have put the member out of its
// group. It dates the last poll by the watcher's samples of the member's offsets.
func (l *loss) sampledPollDeadline(limit time.Duration) deadline {
	if limit == 0 || l.crawled() { // a commit from within a batch doesn't show when the member polled
		return deadline{}
	}

	// The batch can't have begun before the last sample without lag. That doesn't hold for librdkafka, whose timer
	// commits records that are still being processed. Its last commit may even follow the poll by a whole interval.
	start := l.stall.start
	if !l.mayCommitByTimer() {
		start.From = timeline.Later(start.From, l.stall.Drained)
	} else if !start.From.IsZero() {
		start.From = start.From.Add(-autoCommitInterval)
	}

	least, most := limit, limit+l.defaultHeartbeatInterval()
	if l.isStatic() {
		least += l.likelySession() - l.defaultHeartbeatInterval()
	}
	if l.isStatic() || l.sentNoLeave() || l.mayStaySilentAtPollLimit() {
		most += l.likelySession()
	}

	return l.newSampledDeadline(start, least, most)
}

// newSampledDeadline tests whether a timeout can explain the member's drop when the bot has only periodic samples of
// its committed offsets, and no exact commit times. The timeout began within start, and lasts between least and most.
// The result says when it would have run out, and whether the member was dropped before, at or after that time. "At"
// and "after" need samples which show the offsets standing still, since nothing else shows that a timeout was running.
func (l *loss) newSampledDeadline(start timeline.Span, least, most time.Duration) deadline {
	var end deadline
	if !start.From.IsZero() && !start.To.IsZero() {
		end.Span = timeline.Span{From: start.From.Add(least), To: start.To.Add(most)}
	}

	switch {
	case !start.From.IsZero() && l.droppedBy.Before(start.From.Add(least)):
		end.timing = tooEarly
	case !l.stall.isEviction() || !l.stall.isUnusual():
	case l.droppedAfter.After(start.To.Add(most)):
		end.timing = outlived
	case !start.From.IsZero():
		end.timing = due
	}

	return end
}

// stayedSilentPast reports whether the member stayed in the group without a commit for clearly longer than the given
// session timeout, although it had records to commit. If its commit interval is unknown, the time must be longer than
// two session timeouts.
func (l *loss) stayedSilentPast(session time.Duration) bool {
	interval := l.silence.commitInterval
	if interval > 0 && !l.missedCommits() {
		return false
	}

	return l.hasBusySilence() && l.silence.shortest > cmp.Or(interval, session)+session+l.heartbeatInterval()
}

// pollDeadline returns when max.poll.interval.ms would have put the member out of its group, and whether the member was
// dropped before, at or after that time. aiokafka doesn't send that limit to Kafka, so the default is assumed for it. A
// drop can match an assumed limit, but is never called too early or too late for it.
func (l *loss) pollDeadline() deadline {
	if l.lacksPollLimit() {
		return deadline{}
	}

	if l.stall.isSampled {
		return l.sampledPollDeadline(l.rebalanceTimeout())
	}
	if l.mayBeAiokafka() {
		return l.defaultPollDeadline()
	}

	limit := l.rebalanceTimeout()
	end := l.matchBatchStart(limit)

	if l.wasStaticDropTooSoon(limit) {
		end.timing = tooEarly

		return end
	}

	// The drop can be called too early or too late only if the last commit dates the last poll. A commit from within a
	// batch doesn't.
	if limit == 0 || end.isDue() || !l.silence.known || l.mayHaveCommittedInBatch() {
		return end
	}

	least, _ := l.measureTimeToPollEviction(limit)
	firstPossiblePoll := timeline.Later(l.silence.lastCommit.Add(-l.commitAfterPoll()), l.dateFirstUnreadRecord().Add(-exactWithin))

	switch {
	case l.droppedBy.Before(firstPossiblePoll.Add(least)):
		end.timing = tooEarly
	case l.droppedAfter.After(end.To) && l.missedCommits() && l.declaredPollLimit() > 0:
		end.timing = outlived
	}

	return end
}

// wasStaticDropTooSoon reports whether a static member was dropped too soon after its last commit for a poll timeout to
// be the cause. limit is its max.poll.interval.ms. When that runs out, a static member only stops its heartbeats, so
// the drop takes a session timeout more. A client that commits in the background may do so after its last poll, for
// which up to one heartbeat interval is allowed.
func (l *loss) wasStaticDropTooSoon(limit time.Duration) bool {
	timeoutsKnown := limit > 0 && l.sessionTimeout() > 0
	if !l.isStatic() || !l.silence.known || !timeoutsKnown || l.mayHaveCommittedInBatch() {
		return false
	}

	return l.silence.longest < limit+l.minSilenceToExpire()-min(l.silence.commitInterval, l.heartbeatInterval())
}

// defaultPollDeadline returns when a member that may use aiokafka would have had a poll timeout, assuming the default
// max.poll.interval.ms of 5 minutes. That library doesn't send its limit to Kafka, and leaves the group when the limit
// runs out. The result is zero for other libraries, and for a member that is known to have sent no LeaveGroup.
func (l *loss) defaultPollDeadline() deadline {
	if !l.mayBeAiokafka() || l.sentNoLeave() {
		return deadline{}
	}

	return l.matchBatchStart(defaultPollLimit)
}

// matchBatchStart returns when a max.poll.interval.ms of the given length would have run out. Kafka doesn't show the
// member's last poll, so it tries each moment at which that poll may have been. It returns the first deadline that
// matches the member's drop, or the latest deadline if none does.
func (l *loss) matchBatchStart(limit time.Duration) deadline {
	if limit == 0 {
		return deadline{}
	}

	least, most := l.measureTimeToPollEviction(limit)

	var last deadline
	for _, start := range l.listBatchStarts() {
		end := l.newDeadline(start, least, most)
		if end.isDue() {
			return end
		}

		if end.To.After(last.To) {
			last = end
		}
	}

	return last
}

// listBatchStarts returns the times at which the member may have polled its last batch: around its last commit, when it
// got its partitions, or when new records arrived.
func (l *loss) listBatchStarts() []timeline.Span {
	var starts []timeline.Span
	var lastPoll time.Time

	switch {
	case l.silence.known && l.mayBeAiokafka(): // aiokafka keeps committing unchanged offsets until it leaves
		lastPoll = l.silence.lastCommit.Add(-l.timeWithoutProgress())
		leeway := l.silence.commitInterval + autoCommitInterval
		starts = append(starts, spanAround(lastPoll, leeway, leeway))

	case l.mayHaveCommittedInBatch():
		starts = l.listStartsBySlowCommits()

	case l.silence.known: // it polled at its last commit, or up to one commit interval later
		lastPoll = l.silence.lastCommit
		interval := cmp.Or(l.silence.commitInterval, l.history.readerKind().CommitInterval)
		starts = append(starts,
			spanAround(lastPoll, pollSlack, l.defaultHeartbeatInterval()),
			spanAround(lastPoll, l.commitAfterPoll(), max(interval, l.defaultHeartbeatInterval())))
		starts = append(starts, l.listStartsBeforeLateCommit()...)

	case l.silence.commit >= 0: // it may have committed since __consumer_offsets was read
		return nil
	}

	// A classic member gets a new batch after each rebalance. A KIP-848 group writes a record for any change, which
	// needn't touch this member's partitions. So there the record counts only if the member never committed.
	assigned := l.assignedAt()
	if assigned.After(lastPoll) && (l.history.isClassic() || lastPoll.IsZero()) && !l.hadNothingToReadAt(assigned) {
		starts = append(starts, spanAround(assigned, pollSlack, autoCommitInterval))
	}

	if arrived := l.dateFirstUnreadRecord(); arrived.After(timeline.Later(lastPoll, l.joined)) {
		starts = append(starts, spanAround(arrived, exactWithin, autoCommitInterval))
	}

	return starts
}

// listStartsBySlowCommits returns the times at which a lost member may last have called poll(), to test whether
// max.poll.interval.ms ran out. It is for a consumer that commits after each slow record, so that any of its commits
// may be the first of the last batch.
//
// Each commit before a slow record gives two times. The poll may have followed that commit at once, or it may have come
// one record earlier, if that commit was for the batch's first record.
func (l *loss) listStartsBySlowCommits() []timeline.Span {
	commits := l.listCommitTimes()
	afterPoll := min(l.commitAfterPoll(), autoCommitInterval+pollSlack)

	var starts []timeline.Span
	for i := 1; i < len(commits); i++ {
		commit := commits[i-1]
		if work := commits[i].Sub(commit); work >= rareCommits {
			starts = append(starts, spanAround(commit, afterPoll, 0), spanAround(commit.Add(-work), afterPoll, 0))
		}
	}

	return starts
}

// listStartsBeforeLateCommit returns a further possible time of the last poll for a member that hung, if its last
// commit came unusually late. For example, an error handler commits the finished records long after the poll, and then
// backs off without polling. The poll then came with the commit before the last.
func (l *loss) listStartsBeforeLateCommit() []timeline.Span {
	commits := l.listCommitTimes()
	if len(commits) < timeline.MinRequests || !l.outlivedSession() {
		return nil
	}

	inTime := commits[:len(commits)-1]
	lastInTime := inTime[len(inTime)-1]
	usual := facts.MedianGap(inTime)

	if l.silence.lastCommit.Sub(lastInTime) <= timeline.UsualPauses*usual {
		return nil
	}

	return []timeline.Span{spanAround(lastInTime, pollSlack, usual)}
}

// commitAfterPoll is how long after its last poll a member may still have committed. Java commits inside poll.
// librdkafka commits by timer, and so once more up to an interval later.
func (l *loss) commitAfterPoll() time.Duration {
	if l.mayCommitByTimer() {
		return pollSlack + cmp.Or(l.silence.commitInterval, autoCommitInterval)
	}

	return pollSlack
}

// measureTimeToPollEviction returns the least and the most time from a member's last poll to its drop for a poll
// timeout. A static member, for example, doesn't leave at its limit. It only stops its heartbeats, so its session
// timeout comes on top.
func (l *loss) measureTimeToPollEviction(limit time.Duration) (least, most time.Duration) {
	least = limit
	most = limit + l.noticeDelay()

	staysSilent := l.isStatic() || l.sentNoLeave()
	if staysSilent {
		least += l.minSilenceToExpire()
	}

	if staysSilent || (l.mayStaySilentAtPollLimit() && !l.sentLeave()) {
		most += l.sessionTimeout()
	}

	return least, most
}

// mayStaySilentAtPollLimit reports whether the member's software may send no LeaveGroup at a poll timeout. Kafka Streams
// 4.1 sends none, unlike 3.9 and 4.4, and nothing shows the version. Nor does librdkafka leave under KIP-848.
func (l *loss) mayStaySilentAtPollLimit() bool {
	mayBeLibrdkafka848 := !l.history.isClassic() && l.mayCommitByTimer()

	return l.reactionToPollTimeout() == clients.PollTimerSilent || mayBeLibrdkafka848 || l.history.readerKind().LeavesSilently
}

// rebalanceDeadline returns when a rebalance would have stopped waiting for the member. The start of the rebalance can
// be dated by a KIP-848 request to revoke partitions, by snapshots, or by the other members' last commit. A deadline
// that matches the drop is preferred.
func (l *loss) rebalanceDeadline() deadline {
	var end deadline
	for _, dated := range [...]deadline{l.revokeDeadline(), l.listedRebalanceDeadline(), l.standstillDeadline()} {
		if !end.isDue() && (dated.isDue() || end.To.IsZero()) {
			end = dated
		}
	}

	if l.rebalanceWasShort() {
		end.timing = tooEarly
	}

	return end
}

// revokeDeadline is when the coordinator would have fenced a KIP-848 member for not giving up partitions: one rebalance
// timeout after it had asked for them. It is zero if no such request was pending at the drop.
func (l *loss) revokeDeadline() deadline {
	member, record := l.findLastKIP848State()
	timeout := l.rebalanceTimeout()
	if record < 0 || member.State != diagnose.MemberUnrevoked || timeout == 0 {
		return deadline{}
	}

	return l.newDeadline(spanAround(member.StateAt, 0, 0), timeout-syncSlack, timeout+syncSlack)
}

// listedRebalanceDeadline is when a rebalance would have stopped waiting for the member, going by snapshots: one
// rebalance timeout after the first snapshot that shows the rebalance. It is zero unless snapshots show the member in
// that rebalance for at least half of the timeout.
func (l *loss) listedRebalanceDeadline() deadline {
	wait := l.wait
	timeout := l.groupRebalanceTimeout()
	sawMostOfIt := wait.at >= 0 && wait.least >= timeout/2
	if timeout == 0 || !sawMostOfIt || l.isStatic() {
		return deadline{}
	}

	// The watcher describes a group at its first look after a change, so the rebalance began shortly before that.
	unseenFor := watcherInterval + clockSkew
	if wait.begun {
		unseenFor = min(unseenFor, wait.most-wait.least)
	}

	start := spanAround(l.droppedBy.Add(-wait.least), unseenFor, 0)

	return l.newDeadline(start, timeout-pollSlack, timeout+syncSlack)
}

// standstillDeadline is when a rebalance would have stopped waiting for the member, going by commits. The other members
// stop committing when a rebalance begins, so the deadline is one rebalance timeout after their last commit.
func (l *loss) standstillDeadline() deadline {
	still := l.standstill
	timeout := l.groupRebalanceTimeout()
	if !still.known || timeout == 0 {
		return deadline{}
	}

	return l.newDeadline(spanAround(still.since, l.lastCommitDelay(), still.commitInterval), timeout, timeout+syncSlack)
}

// joinDeadline is when the coordinator would have given up waiting for the SyncGroup of a classic member that never
// committed. That is one rebalance timeout after the join if the member sends heartbeats meanwhile, and otherwise one
// session timeout after it.
func (l *loss) joinDeadline() deadline {
	if withHeartbeats := l.syncDeadline(l.groupRebalanceTimeout()); withHeartbeats.isDue() {
		return withHeartbeats
	}

	end := l.syncDeadline(l.sessionTimeout())
	if l.leftAfterJoining() {
		end.timing = tooEarly
	}

	return end
}

// syncDeadline is when the given timeout would have run out, counted from the member's join. A member that never sends
// its SyncGroup is dropped then. The result is zero unless the member is of a classic group, and is known never to have
// committed.
func (l *loss) syncDeadline(timeout time.Duration) deadline {
	if !l.history.isClassic() || l.joined.IsZero() || timeout == 0 {
		return deadline{}
	}
	if l.silence.known || !l.commitsVisible() {
		return deadline{}
	}

	// The coordinator's timer is exact, but the drop is dated only to a span. So the deadline is due if the two
	// overlap.
	end := l.newDeadline(spanAround(l.joined, 0, 0), timeout-pollSlack, timeout+syncSlack)
	if !l.droppedAfter.After(end.To) && !l.droppedBy.Before(end.From) {
		end.timing = due
	}

	return end
}
