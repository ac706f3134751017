package playbooks

import (
	"cmp"
	"math"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/sizing"
)

// A poll is late because it brought too many records, because a few records took too long, or because a call never
// ended. Smaller batches cure the first and harm nobody. A longer limit cures the second, but prolongs the third, so
// it needs a sign that the work ends by itself.

// pollDelay says why a poll was late. Its values are the branches of the poll-interval playbook.
type pollDelay string

const (
	delayTooMuchWork  pollDelay = "too-much-work"
	delaySlowCall     pollDelay = "slow-call"
	delayBlockedCall  pollDelay = "blocked-call"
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
)

// latePoll is what is known of a poll that exceeded its limit, in seconds and records. Zero is unknown.
type latePoll struct {
	limit, raisedLimit float64
	// loggedBatch is the client's own max.poll.records.
	loggedBatch, defaultBatch float64
	backlog                   float64
	batches                   diagnose.Batches
	// perRecordAtMost comes from the commits before the trouble.
	perRecord, perRecordAtMost float64
	// untilReturn runs from the poll to the member's return, so it may include downtime. measured never does.
	untilReturn, measured float64
	away                  float64

	profile clientlib.Profile
	// ended and restarted are what its log says of the process.
	ended, restarted bool
	// finished says that the process went on after the late poll, and hung that a person saw the opposite.
	finished, hung bool

	cameBack, repeats, urgent, isEmpty bool
	workedBefore, redeployed           bool
	isAway, isSinkTask                 bool
	hasAlternatives                    bool
	ruledOut, fromLogOnly              bool
}

func readLatePoll(facts values, diagnosis diagnose.Diagnosis) latePoll {
	process := facts["process_log"].Text

	poll := latePoll{
		raisedLimit:     facts["raised_poll_limit_seconds"].Number,
		loggedBatch:     facts["logged_batch_records"].Number,
		defaultBatch:    facts["batch_default"].Number,
		backlog:         facts["backlog_records"].Number,
		batches:         diagnose.Batches(facts["batches"].Text),
		perRecord:       facts["per_record_seconds"].Number,
		perRecordAtMost: facts["per_record_at_most_seconds"].Number,
		measured:        facts["longest_poll_seconds"].Number,
		away:            facts["away_seconds"].Number,
		profile:         clientlib.Lookup(libraryOf(facts)),
		ended:           process == "ended",
		restarted:       process == "restarted",
		hung:            facts["call_blocked"].Text == "yes" || facts["unhealthy_dependency"].Text == "yes",
		cameBack:        facts.has("return_seconds") || facts.has("longest_silence_seconds") || facts["came_back"].Text == "yes",
		isAway:          facts.has("away_seconds") || facts["came_back"].Text == "no",
		isSinkTask:      facts.has("connector_task"),
		repeats:         facts.has("loop_seconds") || facts.has("lost_consumers") || facts.has("keeps_returning"),
		urgent:          facts["urgency"].Text == string(diagnose.ActNow),
		isEmpty:         facts.has("members") && facts["members"].Number == 0,
		workedBefore:    facts.has("worked_before"),
		redeployed:      facts.has("deployed_at") && !facts.has("loop_seconds"),
		ruledOut:        facts.has("poll_timeout_not_logged") && !facts.has("poll_timeout_logged"),
		hasAlternatives: facts.has("alternatives"),
		fromLogOnly:     facts["basis"].Text == diagnose.BasisLogs,
	}

	poll.limit = cmp.Or(facts["poll_limit_seconds"].Number, facts["logged_poll_limit_seconds"].Number)

	// Only a poll timeout's own finding has the poll limit as its rebalance timeout.
	if diagnosis.Primary().Class.Timeout() == diagnose.PollInterval {
		poll.limit = cmp.Or(facts["rebalance_timeout_seconds"].Number, poll.limit)
	}

	switch {
	case poll.limit == 0:
	case facts.has("return_seconds"):
		poll.untilReturn = max(poll.limit, measurePollToDrop(facts)) + facts["return_seconds"].Number
	case poll.cameBack:
		poll.untilReturn = max(poll.limit, facts["slowest_batch_seconds"].Number)
	}

	if process == "lived" && facts.has("return_seconds") {
		poll.measured = max(poll.measured, poll.untilReturn)
	}

	// A hung process lives too, so only its return shows that the work ended.
	wentOn := process == "lived" && (poll.cameBack || poll.fromLogOnly)
	poll.finished = poll.ended || wentOn || poll.measured > 0

	return poll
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
	wasBehind := p.batches == diagnose.BatchesFull
	canShrink := p.adviseBatch() > 0
	mayBeOneRecord := p.isOneRecordTooSlow() || (p.hasShortLimit() && p.perRecord == 0)

	switch {
	case p.ruledOut:
		return delayAnotherCause
	case p.batches == diagnose.BatchesFinishing, p.raisedLimit > 0:
		return delayOver
	case p.redeployed && wasBehind && !p.isEmpty:
		return delayChanged
	case p.hung:
		return delayBlockedCall
	case mayBeOneRecord && p.needsMoreTime():
		return delaySlowCall
	case canShrink && (wasBehind || p.perRecord > 0):
		return delayTooMuchWork
	case p.needsMoreTime():
		return delaySlowCall
	case canShrink && p.batches == "" && (p.cameBack || p.fromLogOnly):
		return delayTooMuchWork
	default:
		return delayBlockedCall
	}
}

// needsMoreTime reports whether the work ends by itself, and the limit that it exceeded is known.
func (p latePoll) needsMoreTime() bool {
	switch {
	case p.limit == 0:
		return false
	case p.measured > p.guessLimit() && p.hasWorkedInTime() && !p.repeats: // one long stall is no measure for a limit
		return false
	case p.finished, p.isOneRecordTooSlow() && p.perRecord > 0:
		return true
	case p.hasShortLimit():
		return !p.hasWorkedInTime() || (p.cameBack && (p.repeats || !p.hasAlternatives))
	default:
		// One return may be somebody's restart of a hung consumer.
		return p.cameBack && p.repeats && !p.restarted && p.untilReturn <= 2*p.limit
	}
}

// hangs reports whether the member is still away, and not worth waiting for. Under a short limit it is likelier to have
// exited at its rejected commit.
func (p latePoll) hangs() bool {
	if p.isSinkTask { // a task that has failed needs a restart as well
		return p.isAway
	}
	if !p.isAway || p.cameBack || p.finished || p.hasShortLimit() {
		return false
	}

	// Without its backlog, it may as well be working through a large batch.
	isOverdue := p.batches != "" && p.limit > 0 && p.limit+p.away > p.guessLimit()

	return isOverdue || (p.urgent && p.isEmpty)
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

	return sizing.FitRecords(p.limit, pace)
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
	case keptUp, fullBatchUsedToFit && !p.cameBack:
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

// guessLimit is a first try: twice the limit, rounded down to 10 s, and at least what an ordinary call may take.
func (p latePoll) guessLimit() float64 { return max(ordinaryCallSeconds, math.Floor(2*p.limit/10)*10) }

// adviseLimit returns the longer limit, or 0 where today's isn't known or no client would take the new one.
func (p latePoll) adviseLimit() float64 {
	needed := max(2*p.perRecord, 1.5*p.measured)

	advised := p.guessLimit()
	if needed > advised {
		advised = math.Ceil(needed/60) * 60
	}

	if p.limit == 0 || advised > anyLibrary.Constraints.MaxPollLimit.Seconds() {
		return 0
	}

	return advised
}
