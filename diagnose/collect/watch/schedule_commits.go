package watch

import (
	"cmp"
	"math"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// While a group has readers, the records that wait at one sample are followed until they are committed. A sink commits
// them with everything that came after them. The reader of a delay topic commits older ones meanwhile, and leaves
// the younger ones. A sink whose partitions commit at different times shows neither, and needs a max_lag.

// promptCommits is how many commits in a row show that a group doesn't let records wait.
const promptCommits = 3

// commitTracker is what a restart of the bot may forget of a group's commits.
type commitTracker struct {
	wait commitWait
	// keptUp is for how long no record has waited from one sample to the next but one. prompt counts the samples
	// with commits in that time.
	keptUp time.Duration
	prompt int32
	// areFrequent says that the group was seen to commit promptly twice in a row.
	areFrequent bool
}

// commitWait is the wait of the records that one sample has found. It is zero while none are followed.
type commitWait struct {
	since time.Time
	// goal is the sum of offsets at which they are committed, and lag their number.
	goal, lag int64
	// isWhole says that they came after the sample before, under the same members.
	isWhole bool
	// hasMoved says that older records were committed meanwhile.
	hasMoved bool
	// followsWork says that a known group had committed promptly since its last wait.
	followsWork bool
}

func (l *scheduleLearner) resumeCommits(sample scheduleSample) {
	l.commits = commitTracker{areFrequent: l.commits.areFrequent}

	if sample.lag() > 0 && (sample.hasMembers || sample.neverJoins) {
		l.commits.wait = commitWait{since: sample.at, goal: sample.due(), lag: sample.lag()}

		if !l.StalledSince.IsZero() && sample.committed == l.Committed {
			l.commits.wait.since, l.commits.wait.followsWork = l.StalledSince, true
		}
	}
}

func (l *scheduleLearner) followCommits(sample scheduleSample) {
	tracker := &l.commits
	wait := tracker.wait
	isWaiting := !wait.since.IsZero()

	moved := sample.committed > l.last.committed
	isDone := moved && sample.committed >= wait.goal
	hasEnded := isWaiting && (isDone || (moved && wait.followsWork)) // a group that keeps up may catch up bit by bit
	isLate := isWaiting && (!isDone || wait.since.Before(l.last.at))

	// A commit of new members ends no habit, since a stall ends so too. A job may commit only as it closes.
	hasNewMembers := sample.rebalanced && sample.hasMembers
	if hasEnded && isLate && !hasNewMembers && !sample.planned {
		l.endCommitWait(sample)
	}

	isAtWork := moved && sample.committed >= l.last.due()
	isIdle := sample.hasMembers && sample.lag() == 0
	hasWorked := tracker.prompt > 0
	if (isAtWork || isIdle) && !isLate {
		l.keepUp(sample, moved)
	} else {
		tracker.keptUp = 0
		tracker.prompt = 0
	}

	if moved && sample.neverJoins {
		l.Checkpoints = min(l.Checkpoints+1, timeline.RegularCommits)
	}

	tracker.wait.hasMoved = wait.hasMoved || moved
	if !isWaiting || hasEnded || sample.rebalanced {
		tracker.wait = l.beginCommitWait(sample)
		tracker.wait.followsWork = l.Known && (tracker.prompt > 0 || (hasWorked && !isLate))
	}

	l.StalledSince = time.Time{}
	if since := tracker.wait.since; tracker.wait.followsWork && !since.IsZero() && since.Before(sample.at) {
		l.StalledSince, l.Committed = since, sample.committed
	}
}

// beginCommitWait follows the records that wait at a sample, if the group has readers. A lag of one counts if it came
// without a commit: a transaction's marker comes with the records that were just committed.
func (l *scheduleLearner) beginCommitWait(sample scheduleSample) commitWait {
	hasReaders := sample.hasMembers || sample.neverJoins
	hasLoneRecord := sample.end > l.last.end && sample.committed == l.last.committed

	if !hasReaders || (sample.lag() == 0 && !hasLoneRecord) {
		return commitWait{}
	}

	return commitWait{since: sample.at, goal: sample.due(), lag: sample.lag(), isWhole: !sample.rebalanced}
}

// describeCommitWait returns the wait of the records that are followed, or else one that begins now.
func (l *scheduleLearner) describeCommitWait() wait {
	followed := l.commits.wait
	described := wait{kind: ledger.ForCommit, from: cmp.Or(followed.since, l.last.at), isExcused: !l.Known}

	// A sink does nothing between its waits. Else stalls that follow each other would pass for a sink's.
	if followed.followsWork {
		described.worked = math.MaxInt64
	}
	return described
}

// keepUp takes a sample by which the group has committed all that waited at the one before.
func (l *scheduleLearner) keepUp(sample scheduleSample, moved bool) {
	tracker := &l.commits
	interval := sample.at.Sub(l.last.at).Round(10 * time.Second)

	// The minutes in which a job starts, works off its backlog and closes would add up to a service's proof.
	hadReadersThroughout := sample.neverJoins || (l.last.hasMembers && sample.hasMembers)
	hasCaughtUp := l.last.lag() > 2*(sample.end-l.last.end)
	if hadReadersThroughout && !hasCaughtUp {
		tracker.keptUp += interval
	}

	if !moved {
		return
	}

	tracker.prompt++
	tracker.areFrequent = tracker.areFrequent || tracker.prompt > 1

	if tracker.prompt < promptCommits {
		return
	}

	// A wait that was seen only once, before the group was known, was a stall after all.
	l.Delay = 0
	l.forgetHabits(func(habit ledger.Habit) bool {
		hasKeptUpForTwo := time.Duration(tracker.prompt)*interval >= 2*habit.Length
		return habit.Kind == ledger.ForCommit && habit.OutlastsWork && (habit.Times == 1 || hasKeptUpForTwo)
	})
}

func (l *scheduleLearner) endCommitWait(sample scheduleSample) {
	wait := l.commits.wait
	length := sample.at.Sub(wait.since).Round(time.Minute)

	// A commit that leaves most of the records waiting ends a long batch, and no pause.
	hasFlushed := sample.committed-l.last.committed >= l.last.lag()/2

	switch {
	case length < timeline.MinStallTimeout:
	case wait.hasMoved || (!hasFlushed && !wait.followsWork):
		l.learnDelay(sample, length)
	default:
		ended := l.describeCommitWait()
		ended.length, ended.backlog, ended.wasOutage = length, sample.committed-l.last.committed, l.outageAt.After(ended.from)

		l.learn(ended)
		l.Known = l.Known || wait.isWhole
	}
}

// learnDelay learns that a group holds each record, from a wait at whose end its lag is much the same. A delay is
// learned only once, and only of a group that never kept up: else one that slowly falls behind would teach its own lag.
func (l *scheduleLearner) learnDelay(sample scheduleSample, length time.Duration) {
	before := l.commits.wait.lag
	isSteady := max(sample.lag()-before, before-sample.lag()) <= before/4+timeline.FewMarkers

	if isSteady && !l.Known && l.Delay == 0 && length <= timeline.FarBehind {
		l.Delay = length
	}
}
