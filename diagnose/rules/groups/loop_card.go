package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// rewriteCard replaces the card of a single loss with that of the loop, if there is one.
func (p loop) rewriteCard(outcome *diagnose.Outcome, l *loss) {
	repeats := p.ongoing && p.period > 0

	switch {
	case p.restartsBatch() && p.findBacklog() == diagnose.Yes:
		p.writeEndlessBatchCard(outcome, l)
	case repeats && l.hasOpenReason():
		p.writeUnknownReasonCard(outcome, l)
	case repeats:
		p.writeKnownCauseCard(outcome, l)
	case p.waitsAgain():
		p.describeNextWait(outcome)
	case p.batchesFinish():
		p.writeCatchingUpCard(outcome, l)
	case p.ongoing && p.lastLoss().timeSinceDrop() >= firstCommitDelay && l.history.countMembers() > 0:
		p.describeNextOwner(outcome, l)
		p.addProgress(outcome)
	}
}

// writeEndlessBatchCard is for a batch that no consumer finishes before it is evicted.
func (p loop) writeEndlessBatchCard(outcome *diagnose.Outcome, l *loss) {
	outcome.NamesOpen = false
	outcome.Hedged = len(outcome.Alternatives) > 0

	verb := " can't"
	if outcome.Hedged {
		verb = " probably can't"
	}

	outcome.Headline = l.history.title() + verb + l.fillPlaceholders(" finish a batch within max.poll.interval.ms ({poll})")
	outcome.Summary = "The same batch gets redelivered."
	if evictions := l.history.sumUpEvictions(); evictions.Count <= 1 && evictions.Restart.At.IsZero() { // no count follows
		outcome.Summary = "A consumer was evicted at " + say.Clock(p.lastLoss().droppedBy) + ", and the same batch gets redelivered."
	}

	outcome.Members = nil
	p.addProgress(outcome)
}

// writeUnknownReasonCard is for sessions that keep running out while nothing shows why.
func (p loop) writeUnknownReasonCard(outcome *diagnose.Outcome, l *loss) {
	outcome.NamesOpen = true
	outcome.Hedged = false

	guess := guessAtReason

	switch {
	case !l.missedHeartbeats() && !slices.ContainsFunc(p.losses, (*loss).missedHeartbeats):
		outcome.Headline = l.history.title() + " keeps losing consumers"
		guess = guessAtCause
	case l.mayHaveOtherTimer(unlikely):
		outcome.Headline = l.history.title() + " keeps losing consumers, probably to the session timeout"
	default:
		outcome.Headline = l.history.title() + " keeps losing consumers to the session timeout"
	}

	causes := l.listOpenCauses(outcome.Alternatives, len(p.losses))
	reasons := listEither(causes, guess)
	if len(causes) > maxCauses { // a loop's card also has a count and the progress to tell
		reasons = joinClauses(guess, keepFirstSubject(causes[:maxCauses]))
	}

	outcome.Summary = reasons
	p.addProgress(outcome)
}

// writeKnownCauseCard is for evictions that keep coming for a cause that the headline can name.
func (p loop) writeKnownCauseCard(outcome *diagnose.Outcome, l *loss) {
	outcome.NamesOpen = false
	outcome.Hedged = len(outcome.Alternatives) > 0

	cause := p.cause.cause(l, len(p.losses))
	if p.cause.endsProcess {
		cause = clause{"they", "crash or are killed"}
	}
	if outcome.Hedged {
		cause = cause.hedge()
	}

	outcome.Headline = l.history.title() + " keeps losing consumers: " + cause.String()
	outcome.Summary = ""
	p.addProgress(outcome)
}

// writeCatchingUpCard is for a loop that has ended, and has left a backlog.
func (p loop) writeCatchingUpCard(outcome *diagnose.Outcome, l *loss) {
	outcome.NamesOpen = false
	outcome.Hedged = len(outcome.Alternatives) > 0

	past := l.history
	behind, _ := past.facts.HealthOf(facts.OfGroup(past.group.ID)).Sign(diagnose.SignBehind)
	batchTime := time.Duration(behind.HabitSeconds) * time.Second
	lag, _ := health.FormatLag(timeline.Of(past.facts, past.group))

	outcome.Headline = past.title() +
		l.fillPlaceholders(" is catching up; its batches now finish within max.poll.interval.ms ({poll})")
	outcome.Summary = fmt.Sprintf("A batch now takes %s. Lag is %s and shrinks.", say.Seconds(batchTime), lag)
}

// describeNextOwner says on the card how the next owner of the records fares. While they are stuck, the usual
// "is back" would read as a recovery.
func (p loop) describeNextOwner(outcome *diagnose.Outcome, l *loss) {
	owner, found := p.findNextOwner()
	if !found || !p.cause.causedByBatch || outcome.NamesOpen {
		return
	}

	if owner.isNew {
		outcome.Summary = "A consumer joined at " + say.Clock(owner.joined) + ", and has had no time to commit."
		return
	}

	outcome.Summary = "The consumer that took over hasn't committed either."
	if !l.history.hasStoppedAsWhole() {
		return
	}

	cause := clause{lossScope(p.losses).formatCount(), p.cause.cause(l, 1).predicate}
	if outcome.Hedged {
		cause = cause.hedge()
	}

	outcome.Headline = l.history.title() + " still commits nothing after " + cause.String()
}

// addProgress adds a sentence on whether anything is still committed, if offsets were read. If the sentence names
// a partition, that one is cited and comes first in the scope.
func (p loop) addProgress(outcome *diagnose.Outcome) {
	past := p.lastLoss().history
	lag, known := health.FormatLag(timeline.Of(past.facts, past.group))
	if !known || !past.group.Progress.Usable() {
		return
	}

	words, named := p.describeCommits()
	outcome.Summary = strings.TrimSpace(outcome.Summary + " " + words + "; lag is " + lag + ".")
	if named.Topic == "" {
		return
	}

	others := slices.DeleteFunc(outcome.Scope.Partitions, func(other diagnose.TopicPartition) bool { return other == named })
	outcome.Scope.Partitions = slices.Insert(others, 0, named)
	outcome.Citations = append(outcome.Citations, past.citePartition(named)...)
}

// hasSampledCommitsAfter reports whether the sum of the group's offsets has just risen, and after a moment.
func (s *groupHistory) hasSampledCommitsAfter(at time.Time) bool {
	now := s.facts.At()
	earlier := history.FindLag(s.group, now.Add(-firstCommitDelay))
	last, isKnown := history.LastLag(s.group)
	isRecent := earlier.At.After(at) && now.Sub(earlier.At) < timeline.MinStallTimeout

	return isKnown && isRecent && last.CommittedTotal > earlier.CommittedTotal
}

// describeCommits says where commits have stopped, and returns the partition if it names one.
func (p loop) describeCommits() (words string, named diagnose.TopicPartition) {
	last := p.lastLoss()
	past := last.history
	now := past.facts.At()
	stall, stalled := past.facts.HealthOf(facts.OfGroup(past.group.ID)).Sign(diagnose.SignStalled)
	lag := timeline.Of(past.facts, past.group).CountUnread()

	var lastMove time.Time
	for _, partition := range past.group.Progress.Partitions {
		if partition.Still.After(lastMove) {
			lastMove = partition.Still
		}
	}

	// Without __consumer_offsets only the partitions that rest are dated, and the others show in the sum.
	if past.group.Progress.Since.IsZero() && past.hasSampledCommitsAfter(lastMove) {
		lastMove = now
	}

	sinceLastMove := now.Sub(lastMove)
	noneMovedInLoop := p.period > 0 && !lastMove.After(p.losses[0].droppedBy)
	nextOwnerHadNoTime := !stalled && sinceLastMove < firstCommitDelay && last.timeSinceDrop() < firstCommitDelay
	noneMovedSinceLoss := !lastMove.After(last.droppedBy) && sinceLastMove >= firstCommitDelay

	switch {
	case past.countMembers() == 0 && !p.restartsBatch():
		return "It has no consumer now", named
	case lastMove.IsZero():
		return "I see no commits", named
	case noneMovedInLoop:
		return "Nothing was committed for " + say.Ago(sinceLastMove), named
	case nextOwnerHadNoTime:
		return "The group still commits", named
	case len(p.stuck) > 0 && p.period > 0 && noneMovedSinceLoss:
		return "Nothing was committed for " + say.Ago(sinceLastMove), named
	case len(p.stuck) > 0:
		longest := slices.MinFunc(p.stuck, compareLastMove)
		if longest.Still.IsZero() {
			return "Nothing was ever committed on " + longest.Name(), longest.TopicPartition
		}

		words = "Nothing was committed on " + longest.Name() + " for " + say.Ago(now.Sub(longest.Still))
		return words, longest.TopicPartition
	case stalled && stall.Partition.Topic != "":
		words = "Commits have stopped again, on " + stall.Partition.Name() + " for " + say.Ago(now.Sub(stall.Since))
		return words, stall.Partition
	case lag > 0 && sinceLastMove >= timeline.MinStallTimeout:
		return "Nothing was committed for " + say.Ago(sinceLastMove), named
	default:
		return "The group still commits", named
	}
}

// compareLastMove orders partitions by when their committed offset last moved.
func compareLastMove(a, b diagnose.PartitionProgress) int { return a.Still.Compare(b.Still) }
