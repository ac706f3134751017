package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// tellPhase rewords the card about evictions to say what the group is going through now, if that is one of four things:
// no consumer ever finishes the batch, the next rebalance is stuck too, the group is catching up, or the consumer that
// took over the records is stuck too.
func (p loop) tellPhase(outcome *diagnose.Outcome, l *loss) {
	switch {
	case p.neverFinishesBatch():
		p.writeEndlessBatchCard(outcome, l)
	case p.waitsAgain():
		outcome.Now = p.describeNextWait()
	case p.batchesFinish():
		p.writeCatchingUpCard(outcome, l)
	case p.ongoing && p.cause.causedByBatch && p.period == 0:
		outcome.Now = cmp.Or(p.describeNextOwner(), outcome.Now)
	}
}

// neverFinishesBatch reports whether every consumer is evicted before it finishes the same batch. The sign is a
// partition with a backlog whose committed offset hasn't moved since before the first eviction, and no restart has
// helped since. After a single commit the answer stays false, so that the headline doesn't change back and forth with
// each eviction.
func (p loop) neverFinishesBatch() bool {
	if !p.restartsBatch() || p.findBacklog() != diagnose.Yes {
		return false
	}

	evictions := p.lastLoss().history.sumUpEvictions()
	first := cmp.Or(evictions.First, p.losses[0].droppedBy)
	if evictions.Restart.Relapses > 0 { // the restart may have brought smaller batches
		first = p.lastLoss().droppedBy
	}

	stoodThroughout := func(partition diagnose.PartitionProgress) bool { return partition.Still.Before(first) }

	return !evictions.Restart.IsCalm && slices.ContainsFunc(p.stuck, stoodThroughout)
}

// writeEndlessBatchCard words the card of a group in which every consumer is evicted before it finishes the same batch.
func (p loop) writeEndlessBatchCard(outcome *diagnose.Outcome, l *loss) {
	outcome.Headline = l.history.title() + l.fillPlaceholders(" can't finish a batch within max.poll.interval.ms ({poll})")
	outcome.Inferred = append(outcome.Inferred, "can't finish")
	outcome.Members = nil
	outcome.Now = "The same batch gets redelivered."
	outcome.SoFar = ""

	if len(p.stuck) < len(l.history.group.Progress.Partitions) && !l.history.hasStoppedAsWhole() {
		outcome.Now = "The same batch of " + slices.MinFunc(p.stuck, compareLastMove).Name() + " gets redelivered."
	}

	if outcome.NamesOpen { // the batch speaks for the poll timeout, so the other causes go to the thread
		outcome.NamesOpen = false
		outcome.Summary = ""
	}

	if evictions := l.history.sumUpEvictions(); evictions.Count <= 1 && evictions.Restart.At.IsZero() { // the card shows no count
		outcome.SoFar = "A consumer was evicted at " + say.Clock(p.lastLoss().droppedBy) + "."
	}
}

// writeCatchingUpCard words the card of a group whose evictions have ended, and which is working off its backlog.
func (p loop) writeCatchingUpCard(outcome *diagnose.Outcome, l *loss) {
	past := l.history
	behind, _ := past.facts.HealthOf(facts.OfGroup(past.group.ID)).Sign(diagnose.SignBehind)
	batchTime := time.Duration(behind.UsualPauseSeconds) * time.Second

	outcome.Headline = past.title() +
		l.fillPlaceholders(" is catching up; its batches now finish within max.poll.interval.ms ({poll})")
	outcome.Now = fmt.Sprintf("A batch now takes %s.", say.Seconds(batchTime))
	outcome.NamesOpen = false
	outcome.Summary = ""
}

// describeNextOwner returns the card's sentence on the consumer that took over an evicted member's partitions while
// they are still stuck, such as "The consumer that took over hasn't committed either." The usual "the consumer is back"
// would read like a recovery then. The result is empty if nothing is stuck, or if the eviction is too recent to expect
// a commit.
func (p loop) describeNextOwner() string {
	owner, found := p.findNextOwner()

	switch {
	case !found || p.lastLoss().timeSinceDrop() < firstCommitDelay:
		return ""
	case owner.isNew:
		return "A consumer joined at " + say.Clock(owner.joined) + ", and has had no time to commit."
	}

	return "The consumer that took over hasn't committed either."
}

// citeStuckPartition adds evidence to a finding about repeated evictions: the partition whose committed offset has
// stood still for longest. It also puts that partition first among the finding's partitions, because the playbook's
// steps are about the first one.
func (p loop) citeStuckPartition(outcome *diagnose.Outcome) {
	if !p.ongoing || len(p.stuck) == 0 {
		return
	}

	past := p.lastLoss().history
	if past.hasStoppedAsWhole() {
		return
	}

	longest := slices.MinFunc(p.stuck, compareLastMove).TopicPartition
	others := slices.DeleteFunc(outcome.Scope.Partitions, func(other diagnose.TopicPartition) bool { return other == longest })

	outcome.Scope.Partitions = slices.Insert(others, 0, longest)
	outcome.Citations = append(outcome.Citations, past.citePartition(longest)...)
}

func compareLastMove(a, b diagnose.PartitionProgress) int { return a.Still.Compare(b.Still) }
