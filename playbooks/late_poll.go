package playbooks

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// The reason that the rules found for a late poll chooses its steps. Without one, the playbook asks what the consumer did.
// Slow work has two fixes. Smaller batches harm nobody. A longer limit prolongs a hang, so it needs a sign that the work
// ended. A return alone is none, because a liveness probe brings hung consumers back too.

// pollDelay says why a poll was late. Its values are the branches of the poll-interval playbook.
type pollDelay string

const (
	delayTooMuchWork  pollDelay = "too-much-work"
	delaySlowCall     pollDelay = "slow-call"
	delayBlockedCall  pollDelay = "blocked-call"
	delaySameOffset   pollDelay = "same-offset"
	delayBadRecord    pollDelay = "bad-record"
	delayRelease      pollDelay = "release"
	delayNoWork       pollDelay = "no-work"
	delayNotPolling   pollDelay = "not-polling"
	delayBusyWorker   pollDelay = "busy-worker"
	delayAnotherCause pollDelay = "another-cause"
	delayChanged      pollDelay = "changed"
	delayOver         pollDelay = "over"
)

const (
	// ordinaryCallSeconds is what a healthy call with its retries may take. To exceed half of it is no sign of a hang.
	ordinaryCallSeconds = 60
	// guessedBatch costs little throughput: where 500 records exceed 5 minutes, ten take 6 s between two commits.
	guessedBatch = 10
	// usualBatch is Java's default. It stands in where a library doesn't bound its batches.
	usualBatch = 500
	// defaultPollLimit is that of every library which has one, in seconds. It stands in for a limit that isn't known.
	defaultPollLimit = 300.0
	// longestUsualPoll is more seconds than a consumer is usually given for a poll.
	longestUsualPoll = 3600
)

// latePoll is what is known of a poll that exceeded its limit, in seconds and records. Zero is unknown.
type latePoll struct {
	reason eviction.PollReason

	limit, raisedLimit float64
	// readLimit is limit, unless the rules only inferred that from the time of the drop.
	readLimit float64
	// loggedBatch is the client's own max.poll.records.
	loggedBatch, defaultBatch float64
	backlog                   float64
	batches                   diagnose.Batches
	// perRecordAtMost comes from the commits before the trouble.
	perRecord, perRecordAtMost float64
	// measured is how long the late poll took. It never includes downtime.
	measured float64
	away     float64

	profile clients.Profile
	// finished says that the work of the late poll has ended. hung says that a person saw the opposite, or that a
	// database or service is down.
	finished, hung bool
	// stoppedPolling says that a person saw the application neither hang nor work.
	stoppedPolling bool
	// hasOwnPollLoop is false for Connect and Streams, which call poll() themselves.
	hasOwnPollLoop bool
	// mayAllBeWaiting says that the consumers stopped together, and that nobody has seen a call hang.
	mayAllBeWaiting bool
	// leavesSameOffset says that several evictions have left one partition at the same record.
	leavesSameOffset bool
	// mayHaveMissedSync says that nothing shows that the member ever finished joining.
	mayHaveMissedSync bool
	// exited says that the process's log ends with a fatal error. That may be the kill that ended a hang.
	exited bool

	// happenedBefore says that the server remembers earlier poll timeouts, and finishedBefore that their work ended.
	happenedBefore, finishedBefore bool

	cameBack, repeats, urgent, isEmpty bool
	workedBefore, redeployed           bool
	isAway, isSinkTask, isWorker       bool
	hasAlternatives, mayRestart        bool
	ruledOut, fromLogOnly              bool
}

func readLatePoll(facts values, diagnosis diagnose.Diagnosis) latePoll {
	process := facts["process_log"].Text
	isDependencyDown := facts["unhealthy_dependency"].Text == "yes" || facts.has("dependency_errors")

	poll := latePoll{
		reason:           eviction.PollReason(facts["reason"].Text),
		raisedLimit:      facts["raised_poll_limit_seconds"].Number,
		loggedBatch:      facts["logged_batch_records"].Number,
		defaultBatch:     facts["batch_default"].Number,
		backlog:          facts["backlog_records"].Number,
		batches:          diagnose.Batches(facts["batches"].Text),
		perRecord:        facts["per_record_seconds"].Number,
		perRecordAtMost:  facts["per_record_at_most_seconds"].Number,
		measured:         facts["longest_poll_seconds"].Number,
		away:             facts["away_seconds"].Number,
		profile:          clients.ProfileOf(libraryOf(facts)),
		exited:           process == "ended",
		hung:             facts["call_blocked"].Text == "yes" || isDependencyDown,
		stoppedPolling:   facts.has(notPollingFact),
		hasOwnPollLoop:   facts["poll_loop"].Text != "framework",
		mayAllBeWaiting:  facts["reason"].Text == string(eviction.ReasonSharedService) && facts.findHangAnswer() != diagnose.Yes,
		leavesSameOffset: facts.has("offset"),
		cameBack:         facts.has("return_seconds") || facts.has("longest_silence_seconds") || facts["came_back"].Text == "yes",
		isAway:           facts.has("away_seconds") || facts["came_back"].Text == "no",
		isSinkTask:       facts.has("connector_task"),
		isWorker:         facts["framework"].Text == "connect-worker",
		mayRestart:       !slices.Contains(facts.readerKind().Never, diagnose.RemedyRestartConsumer),
		repeats:          facts.has("loop_seconds") || facts.has("lost_consumers") || facts.has("keeps_returning"),
		happenedBefore:   facts.has(eviction.FactTimes),
		finishedBefore:   facts.has(eviction.FactLivedBefore),
		urgent:           facts["urgency"].Text == string(diagnose.ActNow),
		isEmpty:          facts.has("members") && facts["members"].Number == 0,
		workedBefore:     facts.has("worked_before"),
		redeployed:       facts.has("deployed_at") && !facts.has("loop_seconds") && !facts.has(eviction.FactOver),
		ruledOut:         facts.has("poll_timeout_not_logged") && !facts.has("poll_timeout_logged"),
		hasAlternatives:  facts.has("alternatives"),
		fromLogOnly:      facts["basis"].Text == diagnose.BasisLogs,
	}

	poll.mayHaveMissedSync = mayHaveMissedSync(diagnosis.Primary(), facts)
	poll.limit = cmp.Or(facts["poll_limit_seconds"].Number, facts["logged_poll_limit_seconds"].Number)

	// Only a poll timeout's own finding has the poll limit as its rebalance timeout.
	if diagnosis.Primary().Class.Timeout() == diagnose.PollInterval {
		poll.limit = cmp.Or(facts["rebalance_timeout_seconds"].Number, poll.limit)
	}

	poll.readLimit = facts["logged_poll_limit_seconds"].Number
	if poll.profile.MaySendPollLimit() {
		poll.readLimit = poll.limit
	}

	lived := process == "lived" || (process == "" && facts["same_process"].Text == "yes")
	if lived && facts.has("return_seconds") {
		poll.measured = max(poll.measured, poll.measureUntilReturn(facts))
	}

	// A hung process lives too, so only its return shows that the work ended.
	wentOn := lived && (poll.cameBack || poll.fromLogOnly)
	poll.finished = wentOn || poll.measured > 0 || facts.has("late_work_ended")

	return poll
}

// measureUntilReturn returns the time from the last poll to the member's return.
func (p latePoll) measureUntilReturn(facts values) float64 {
	if p.limit == 0 { // nothing dates that poll but the last commit, which a timer may have sent much later
		sinceCommit := facts["slowest_batch_seconds"].Number
		if sinceCommit < defaultPollLimit {
			return 0
		}

		return sinceCommit
	}

	return max(p.limit, measurePollToDrop(facts)) + facts["return_seconds"].Number
}

// measurePollToDrop exceeds the limit by a session for a member that sends no LeaveGroup.
func measurePollToDrop(facts values) float64 {
	polled, polledErr := time.Parse(time.RFC3339, facts["polled_at"].Text)
	dropped, droppedErr := time.Parse(time.RFC3339, facts["dropped_at"].Text)

	if polledErr != nil || droppedErr != nil {
		return 0
	}

	return dropped.Sub(polled).Seconds()
}

func (p latePoll) findDelay() pollDelay {
	mayBeFixedByDeploy := p.batches == diagnose.BatchesFull || p.reason == eviction.ReasonRelease

	switch {
	case p.ruledOut:
		return delayAnotherCause
	case p.isWorker:
		return delayBusyWorker
	case p.reason == eviction.ReasonBadRecord: // neither a restart nor a longer limit gets past that record
		return delayBadRecord
	case p.batches == diagnose.BatchesFinishing, p.raisedLimit > 0:
		return delayOver
	case p.redeployed && mayBeFixedByDeploy && !p.isEmpty:
		return delayChanged
	case p.reason == eviction.ReasonRelease:
		return delayRelease
	case p.stoppedPolling:
		return delayNotPolling
	case p.reason == eviction.ReasonNoWork:
		return delayNoWork
	case p.hung:
		return delayBlockedCall
	case p.showsSlowWork():
		return p.chooseFix()
	default:
		return p.chooseQuestion()
	}
}

// chooseQuestion returns a branch that asks what the consumer does before it changes a setting.
func (p latePoll) chooseQuestion() pollDelay {
	if p.leavesSameOffset {
		return delaySameOffset
	}

	return delayBlockedCall
}

// showsSlowWork reports whether a setting may be advised without a question.
func (p latePoll) showsSlowWork() bool {
	switch p.reason { // the others have steps of their own
	case eviction.ReasonSlowWork, eviction.ReasonBacklog:
		return true
	case eviction.ReasonSharedService:
		// An application that stops polling while its queue is full stops all its consumers too, and builds a backlog.
		return !p.hasOwnPollLoop || !p.mayAllBeWaiting || p.finished || p.isBatchMeasured()
	default:
		// One eviction gives no reason, but its commits or its log may have timed the work. A log alone can show no
		// backlog, so the question follows the harmless fix there.
		return p.perRecord > 0 || p.mayHaveMoreTime() || p.fromLogOnly
	}
}

// chooseFix picks smaller batches or more time for slow work, and the question if neither would help.
func (p latePoll) chooseFix() pollDelay {
	// A log alone shows no backlog, which is the usual reason, and smaller batches harm nobody.
	isLargeBatch := p.batches == diagnose.BatchesFull || p.perRecord > 0 || (p.fromLogOnly && !p.finished)
	canShrink := isLargeBatch && p.adviseBatch() > 0

	switch {
	case p.mayHaveMoreTime() && (p.mayBeOneRecord() || !canShrink):
		return delaySlowCall
	case canShrink, p.mayCollectBacklog():
		return delayTooMuchWork
	default:
		return p.chooseQuestion()
	}
}

// mayCollectBacklog reports whether the application's own code may have made a large batch of a backlog. librdkafka has
// no setting for the size of a batch, so there is no number to lower, but the code can still take fewer messages.
func (p latePoll) mayCollectBacklog() bool {
	return p.reason == eviction.ReasonBacklog && !hasBatchSetting(p.profile) && !p.isBatchMeasured()
}

// mayBeOneRecord reports whether even a batch of one record may exceed the limit.
func (p latePoll) mayBeOneRecord() bool {
	keptUp := p.batches == diagnose.BatchesSmall

	return keptUp || !p.hasWorkedInTime() || (p.hasShortLimit() && p.perRecord == 0)
}

// mayHaveMoreTime reports whether a longer limit can be offered without first asking whether the consumer hung.
func (p latePoll) mayHaveMoreTime() bool {
	return p.isWorkSeenToEnd() || p.mayHaveTooShortLimit()
}

// isWorkSeenToEnd reports whether the late work has ended by itself, this time or at an earlier eviction.
func (p latePoll) isWorkSeenToEnd() bool {
	if p.reason == eviction.ReasonSlowWork {
		return true
	}

	hasCommittedSlowRecords := p.isOneRecordTooSlow() && p.perRecord > 0
	isLikeEarlierEviction := p.finishedBefore && !p.exited && !p.hangs()

	return !p.isOneLongStall() && (p.finished || hasCommittedSlowRecords || isLikeEarlierEviction)
}

// mayHaveTooShortLimit reports whether a healthy call may have exceeded the limit, such as one of 10 s. With the longer
// limit, a hang would cost only a minute.
func (p latePoll) mayHaveTooShortLimit() bool {
	if !p.hasShortLimit() || p.isOneLongStall() {
		return false
	}

	isSurelyPollTimeout := p.repeats || p.happenedBefore || !p.hasAlternatives
	mayHaveMissedSync := p.mayHaveMissedSync && !isSurelyPollTimeout

	return (!p.hasWorkedInTime() && !mayHaveMissedSync) || (p.cameBack && isSurelyPollTimeout)
}

// isOneLongStall reports whether the measured poll is an exception, and so no measure for a limit. A log alone doesn't
// show whether other polls were in time.
func (p latePoll) isOneLongStall() bool {
	isUnusual := p.hasWorkedInTime() || (p.fromLogOnly && p.measured > longestUsualPoll)

	return p.measured > p.guessLimit() && isUnusual && !p.repeats && !p.happenedBefore
}

// hangs reports whether the member is still away, and not worth waiting for. Under a short limit it is likelier to have
// exited at its rejected commit.
func (p latePoll) hangs() bool {
	// Without its backlog, it may as well be working through a large batch.
	isBacklogKnown := p.batches != ""

	if p.isSinkTask { // a task that has failed needs a restart as well
		return p.isAway && (isBacklogKnown || p.hung)
	}
	if !p.isAway || p.cameBack || p.finished || p.exited || p.hasShortLimit() || p.mayAllBeWaiting {
		return false
	}

	isOverdue := isBacklogKnown && p.limit > 0 && p.limit+p.away > p.guessLimit()

	return isOverdue || (p.hung && p.urgent && p.isEmpty)
}

func (p latePoll) hasShortLimit() bool { return p.limit > 0 && p.limit <= ordinaryCallSeconds/2 }

// hasWorkedInTime reports whether the member's commits have shown records that fit the limit.
func (p latePoll) hasWorkedInTime() bool {
	return p.countRecordsThatFit() >= 1 || (p.workedBefore && !p.isOneRecordTooSlow())
}

// countRecordsThatFit goes by the pace of the member's commits. It is 0 without one.
func (p latePoll) countRecordsThatFit() float64 {
	pace := cmp.Or(p.perRecord, p.perRecordAtMost)
	if pace == 0 {
		return 0
	}

	return kafkaconfig.FitRecords(p.limit, pace)
}

func (p latePoll) isOneRecordTooSlow() bool {
	return p.limit > 0 && cmp.Or(p.perRecord, p.perRecordAtMost) > 0 && p.countRecordsThatFit() < 1
}

func (p latePoll) batchSetting() float64 { return cmp.Or(p.loggedBatch, p.defaultBatch) }

// adviseBatch returns the records to take in one poll, or 0 where fewer wouldn't help.
func (p latePoll) adviseBatch() float64 {
	present := cmp.Or(p.batchSetting(), usualBatch)

	advised := p.guessBatch(present)
	if p.isBatchMeasured() {
		advised = max(1, p.countRecordsThatFit())
	}

	if advised >= present {
		return 0
	}

	return advised
}

func (p latePoll) isBatchMeasured() bool { return p.perRecord > 0 && p.limit > 0 }

// guessBatch errs on the small side, since too large a batch costs another eviction and another deploy.
func (p latePoll) guessBatch(present float64) float64 {
	keptUp := p.batches == diagnose.BatchesSmall
	fullBatchUsedToFit := p.countRecordsThatFit() >= present

	switch {
	case !hasBatchSetting(p.profile): // its poll usually returns one message
		return 0
	case keptUp && p.repeats && p.urgent: // each owner inherits a backlog of such records
		return 1
	case (keptUp || p.hasShortLimit()) && !p.hasWorkedInTime(), p.isOneRecordTooSlow():
		return 1
	case fullBatchUsedToFit && !p.cameBack:
		return 0
	}

	// A poll brings what one fetch had, which may be only part of the backlog. Aim at a quarter of the limit.
	fits := min(present, cmp.Or(p.backlog/2, present)) / 4
	if p.measured > 0 && p.limit > 0 {
		fits *= p.limit / p.measured
	}

	ceiling := guessedBatch * max(1, present/usualBatch)

	return roundDownTo125(min(fits, ceiling))
}

// roundDownTo125 returns the largest of 1, 2, 5, 10, 20, 50… that doesn't exceed n, and at least 1.
func roundDownTo125(n float64) float64 {
	rounded := 1.0

	for decade := 1.0; decade <= n; decade *= 10 {
		for _, digit := range []float64{1, 2, 5} {
			if digit*decade <= n {
				rounded = digit * decade
			}
		}
	}

	return rounded
}

// guessLimit is twice the limit, rounded down to 10 s, and at least what an ordinary call may take.
func (p latePoll) guessLimit() float64 {
	present := cmp.Or(p.limit, defaultPollLimit)

	return max(ordinaryCallSeconds, math.Floor(2*present/10)*10)
}

// isLimitUnknown reports whether neither the limit nor a poll beyond it was measured. Any number might then lower it.
func (p latePoll) isLimitUnknown() bool { return p.limit == 0 && p.measured == 0 }

// adviseLimit returns the longer limit, or 0 where today's is unknown or no client would take it.
func (p latePoll) adviseLimit() float64 {
	if p.isLimitUnknown() {
		return 0
	}

	needed := max(2*p.perRecord, 1.5*p.measured)

	advised := p.guessLimit()
	if p.limit == 0 { // the default may not be this client's, so only the measured poll counts
		advised = ordinaryCallSeconds
	}
	if needed > advised {
		advised = math.Ceil(needed/60) * 60
	}

	if advised > anyLibrary.Constraints.MaxPollLimit.Seconds() {
		return 0
	}

	return advised
}
