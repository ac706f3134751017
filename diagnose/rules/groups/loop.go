package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// A cause that leaves the process alive can evict it again, or whoever inherits its records.
// Between two evictions the group shows a stall, a skew or a rebalance that waits. While the
// loop lasts, those are its phases and no findings of their own.

const (
	// maxEarlier bounds the losses from before the window that are weighed.
	maxEarlier = 50
	// minDeaths is how many processes in a row make a loop by their deaths. A deploy and its rollback may kill two.
	minDeaths = 3
	// firstCommitDelay is how long the next owner of a partition may take for its first commit.
	firstCommitDelay = 30 * time.Second
)

// loop is a group's evictions for one cause.
type loop struct {
	cause *lossCause
	// losses begin before the window where the records reach that far; oldest first.
	losses []*loss
	// period is the longest time from an eviction to the next that repeats it, 0 if none does.
	period time.Duration
	// stuck are the evicted members' partitions that have lag and haven't moved since.
	stuck []diagnose.PartitionProgress
	// ongoing says that the next eviction is to be expected.
	ongoing bool
}

// alignRepeatedLosses gives repeated evictions one cause, unless their own clues differ. A member that inherits
// a slow batch never commits and leaves few clues, so causes are passed on forwards in time, then backwards.
func (s *groupHistory) alignRepeatedLosses() {
	all := slices.Concat(s.earlier, s.losses)
	for range 2 {
		for i, l := range all {
			for _, other := range slices.Backward(all[max(0, i-maxEarlier):i]) {
				if l.canShareCauseOf(other) && (l.repeatsLoss(other) || other.repeatsLoss(l)) { // the cheap test first
					l.adoptCauseOf(other)
					break
				}
			}
		}

		slices.Reverse(all)
	}
}

// adoptCauseOf takes another loss's cause, and keeps the alternatives that explain both. A deploy is none: it
// doesn't repeat on a timer.
func (l *loss) adoptCauseOf(other *loss) {
	left := slices.DeleteFunc(slices.Clone(other.decision.alternatives), func(v assessment) bool { return !l.mayBeCausedBy(v.Class) || v.Class == diagnose.RollingDeploy })
	l.decision.lossCause = other.decision.lossCause
	l.decision.alternatives = left
	l.decision.contested = l.decision.contested && len(left) > 0
}

// repeatsLoss reports whether this is a later loss to which the earlier one's cause can have passed. Members whose
// sessions expire at the same moment have a common cause, which one that went alone didn't have.
func (l *loss) repeatsLoss(before *loss) bool {
	if l.droppedBy.Sub(before.droppedBy) <= exactWithin || (l.together > 1 && before.together == 1 && l.wasSilentForSession()) {
		return false
	}
	return before.passesOnTo(l.member, l.lastProgress(), l.droppedBy) && !l.mayBeSpareInDeploy() && !before.mayBeSpareInDeploy()
}

// passesOnTo reports whether the cause of this loss can be what stopped a member later: that is the same client, or
// has one of the same partitions. If this one is still gone by then, its records must have stopped their next owner at once.
func (l *loss) passesOnTo(next diagnose.RecordMember, stopped, by time.Time) bool {
	if l.rejoin != nil && l.rejoin.id == next.ID {
		return true
	}

	handedOver := l.droppedBy
	if l.record >= 0 {
		handedOver = l.dropRecord().At()
	}

	isBack := l.rejoin != nil && l.rejoin.at.Before(by)
	return slices.ContainsFunc(next.Partitions, l.heldPartition) && (isBack || stopped.Sub(handedOver) <= firstCommitDelay)
}

// lastProgress is when the member last committed a new offset, zero if it never did.
func (l *loss) lastProgress() time.Time {
	if !l.silence.known {
		return time.Time{}
	}
	return l.silence.lastCommit.Add(-l.timeWithoutProgress())
}

// passesOnToStall is passesOnTo for whoever owns a stalled partition now.
func (l *loss) passesOnToStall(stall diagnose.Sign) bool {
	if stall.Partition.Topic == "" {
		return true
	}

	var owner diagnose.RecordMember
	if all := l.history.listings; len(all) > 0 {
		for _, m := range all[len(all)-1].Members {
			if slices.Contains(m.Partitions, stall.Partition) {
				owner = m
			}
		}
	}

	return owner.ID == "" || l.passesOnTo(owner, stall.Since, l.history.facts.At())
}

// mayBeSpareInDeploy reports whether the member may be an extra one that a deploy closed: it had no partitions,
// so its silence means nothing.
func (l *loss) mayBeSpareInDeploy() bool {
	if !l.mayBeCausedBy(diagnose.RollingDeploy) || (l.sentNoHeartbeat() && l.keepsRejoining()) {
		return false
	}

	// l.member keeps the partitions that it had earlier.
	if last, found := l.history.membership.FindLastRecorded(l.member.ID); found {
		return len(last.Partitions) == 0
	}

	return len(l.member.Partitions) == 0
}

// canShareCauseOf reports whether the other loss has a recurring cause, and no cause fits this one better.
// Without a clue for that cause, both must have been silent about as long.
func (l *loss) canShareCauseOf(other *loss) bool {
	w := other.decision.lossCause
	if w == nil || !w.recurs || (other.decision.assessmentOf(w.Class).fit < fits && len(other.decision.alternatives) > 0) {
		return false
	}

	own := l.decision.assessmentOf(w.Class).fit
	if own == excluded || slices.ContainsFunc(l.decision.assessments, func(v assessment) bool { return v.fit > own }) {
		return false
	}

	silent := other.droppedBy.Sub(other.lastActive())
	return own >= fits || (!l.assignedAt().IsZero() && (l.droppedBy.Sub(l.lastActive())-silent).Abs() <= silent/5)
}

// dropTransientMembers forgets members that came and went within the rebalance which lost another: a
// JoinGroup that its client gave up on, or a newcomer that was stopped with the rest.
func (s *groupHistory) dropTransientMembers() {
	dropped := map[int]bool{}
	for _, l := range s.losses {
		dropped[l.record] = dropped[l.record] || len(l.member.Partitions) > 0
	}
	s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool {
		return s.isClassic() && l.record > 0 && dropped[l.record] && len(l.member.Partitions) == 0 && l.assignedAt().IsZero()
	})
}

// findLoop returns the group's evictions for a recurring cause, and whether they go on. It is empty without one
// in the window.
func (s *groupHistory) findLoop(w *lossCause) loop {
	decided := s.listEvictions(w.Class)
	if (!w.recurs && !w.restarts) || lossScope(decided).areHarmless() || decided[0].isFromLogOnly() {
		return loop{}
	}

	if w.restarts {
		return s.findRestartLoop(w)
	}

	p := loop{cause: w, losses: decided}
	for _, l := range slices.Backward(s.earlier) {
		if l.decision.is(w.Class) && !l.didNoHarm() && slices.ContainsFunc(p.losses, func(later *loss) bool { return later.repeatsLoss(l) }) {
			p.losses = slices.Insert(p.losses, 0, l)
		}
	}

	for i, l := range p.losses {
		if k := slices.IndexFunc(p.losses[i:], func(later *loss) bool { return later.repeatsLoss(l) }); k > 0 {
			p.period = max(p.period, p.losses[i+k].droppedBy.Sub(l.droppedBy))
		}
	}

	for _, x := range timeline.Of(s.facts, s.group).Partitions {
		if !x.Rests.IsZero() && !p.isQueued(x) && slices.ContainsFunc(p.losses, func(l *loss) bool { return l.heldPartition(x.TopicPartition) && x.Rests.Before(l.droppedBy) }) {
			p.stuck = append(p.stuck, x.PartitionProgress)
		}
	}

	p.ongoing = (p.isWithinPeriod() && !p.hasRecovered()) || p.expectsNextEviction()
	return p
}

// findRestartLoop returns the deaths of processes that followed each other, empty unless a line of minDeaths of them
// reaches into the window. A restart delay that backs off changes how they look, so both such causes count.
// One that hung first may have been killed for that: it doesn't count, but the line goes on through it.
func (s *groupHistory) findRestartLoop(w *lossCause) loop {
	died := slices.DeleteFunc(slices.Concat(s.earlier, s.losses), func(l *loss) bool {
		return l.decision.lossCause == nil || !l.decision.lossCause.restarts || l.didNoHarm()
	})
	p := loop{cause: w}
	inLoop := make([]bool, len(died))

	for last := len(died) - 1; last >= 0 && !died[last].droppedBy.Before(s.facts.From()); last-- {
		if inLoop[last] || !died[last].decision.is(w.Class) || died[last].outlivedSession() {
			continue
		}

		line := []int{last} // newest first
		for i := last - 1; i >= 0; i-- {
			if died[i].rejoinedAs(died[line[len(line)-1]]) {
				line = append(line, i)
			}
		}

		sudden := slices.DeleteFunc(slices.Clone(line), func(i int) bool { return died[i].outlivedSession() })
		for i := 1; i < len(line) && len(sudden) >= minDeaths && line[i] >= slices.Min(sudden); i++ {
			if i < minDeaths { // an older pause says nothing of the next death
				p.period = max(p.period, died[line[i-1]].droppedBy.Sub(died[line[i]].droppedBy))
			}
			inLoop[last], inLoop[line[i]] = true, true
		}
	}

	for i, l := range died {
		if inLoop[i] {
			p.losses = append(p.losses, l)
		}
	}

	p.ongoing = p.isWithinPeriod() && !p.hasRecovered()
	return p
}

// isWithinPeriod reports whether the next eviction isn't overdue.
func (p loop) isWithinPeriod() bool {
	return p.period > 0 && p.lastLoss().timeSinceDrop() <= p.period*3/2+firstCommitDelay
}

// isQueued reports whether the partition only waits because its owner has been working off another backlog
// since the last eviction: a larger one, or in batches that finish.
func (p loop) isQueued(x timeline.Partition) bool {
	return x.Owner != "" && slices.ContainsFunc(p.lastLoss().history.group.Progress.Partitions, func(o diagnose.PartitionProgress) bool {
		return o.Owner == x.Owner && o.Still.After(p.lastLoss().droppedBy) && (o.End-o.Committed > x.End-x.Committed || (x.Queued && x.Pause > firstCommitDelay))
	})
}

func (p loop) lastLoss() *loss { return p.losses[len(p.losses)-1] }

// hasRecovered reports whether no partition is stuck, and either the group was restarted after the last eviction
// or a new owner got through the batch.
func (p loop) hasRecovered() bool {
	l := p.lastLoss()
	restarted := l.findLaterDeploy() != nil
	inherited := p.cause.byBatch && p.period > 0 && l.expiredAtRebalanceTimeout()
	return len(p.stuck) == 0 && (restarted || (inherited && l.history.countCommitsSince(l.droppedBy.Add(firstCommitDelay)) >= 2))
}

// countCommitsSince counts the group's commit requests after a moment.
func (s *groupHistory) countCommitsSince(t time.Time) int {
	i, _ := slices.BinarySearchFunc(s.commitTimes, t, time.Time.Compare)
	return len(s.commitTimes) - i
}

// expectsNextEviction reports whether a partition is stuck again, and not yet for longer than the last eviction
// took. After that time it is stuck for another reason.
func (p loop) expectsNextEviction() bool {
	l := p.lastLoss()
	stall, stalled := l.history.facts.HealthOf(facts.OfGroup(l.history.group.ID)).Sign(diagnose.SignStalled)
	began := facts.Latest(l.droppedBy, stall.Since)
	takes := l.droppedBy.Sub(l.lastActive())

	if last, found := history.LastRecord(l.history.group); found {
		began = facts.Latest(began, last.At)
	}
	if p.cause.byBatch {
		takes = cmp.Or(l.pollLimit(), defaultPollLimit) + l.sessionTimeout()
	}

	stallsAgain := stalled && p.cause.byBatch && (p.period > 0 || l.passesOnToStall(stall))
	return (len(p.stuck) > 0 || stallsAgain) && l.history.facts.At().Sub(began) <= takes+exactWithin
}

// explainsClass reports whether a finding of that class is an effect of the loop.
func (p loop) explainsClass(c diagnose.Class) bool {
	if c == diagnose.OffsetRewound {
		return p.rewoundAtReturn()
	}
	return p.ongoing && (c != diagnose.StuckPartition || (len(p.stuck) > 0 && p.cause.byBatch))
}

// rewoundAtReturn reports whether offsets went back just when an evicted member rejoined, because it committed
// what it had fetched before.
func (p loop) rewoundAtReturn() bool {
	return slices.ContainsFunc(p.losses, func(l *loss) bool {
		rewind, rewound := l.history.findSign(diagnose.SignRewound)
		return rewound && l.rejoin != nil && rewind.Since.Sub(l.rejoin.at).Abs() <= exactWithin && !l.rewoundPastLoss()
	})
}

// rewoundPastLoss says that a later commit lies below the offset at which the member was lost, as after a reset.
func (l *loss) rewoundPastLoss() bool {
	return timeline.Of(l.history.facts, l.history.group).WasRewoundPast(l.droppedAfter)
}

// restartsBatch reports whether the same slow batch stops its next owner too: that one was evicted as well, or
// has had it for a while without a commit.
func (p loop) restartsBatch() bool {
	return p.ongoing && len(p.stuck) > 0 && p.cause.byBatch &&
		(p.period > 0 || (p.lastLoss().timeSinceDrop() >= firstCommitDelay && p.lastLoss().history.countMembers() > 0 && p.findBacklog() == diagnose.Yes))
}

// nextOwner is the member that holds an evicted one's stuck records now.
type nextOwner struct {
	diagnose.RecordMember
	// joined is when it was first listed.
	joined time.Time
	// isNew says that it has had no time for a commit, so it isn't known to be stuck.
	isNew bool
}

// findNextOwner returns the owner of a partition that is stuck, or has stalled again. One that is stuck goes before one that is new.
func (p loop) findNextOwner() (owner nextOwner, found bool) {
	if !p.ongoing {
		return owner, false
	}

	s := p.lastLoss().history
	if len(s.listings) == 0 || (p.lastLoss().timeSinceDrop() < firstCommitDelay && !s.hasStoppedAsWhole()) {
		return owner, false
	}

	stall, stalled := s.findSign(diagnose.SignStalled)
	again := slices.DeleteFunc(slices.Clone(s.group.Progress.Partitions), func(x diagnose.PartitionProgress) bool { return !stalled || x.TopicPartition != stall.Partition })
	for _, x := range slices.Concat(p.stuck, again) {
		if m, listed := s.listings[len(s.listings)-1].Find(x.Owner); listed && (!found || owner.isNew) {
			joined := s.listings[slices.IndexFunc(s.listings, func(l listing) bool { return l.Has(x.Owner) })].From
			owner = nextOwner{m, joined, s.facts.At().Sub(joined) < firstCommitDelay}
			found = true
		}
	}

	return owner, found
}

// tellNextOwner says how the records' next owner fares. While they are stuck, "is back" would read as a recovery.
func (p loop) tellNextOwner(o *diagnose.Outcome, l *loss) {
	owner, found := p.findNextOwner()
	switch {
	case !found, !p.cause.byBatch, o.NamesOpen:
	case owner.isNew:
		o.Summary = "A consumer joined at " + say.Clock(owner.joined) + ", and has had no time to commit."
	default:
		o.Summary = "The consumer that took over hasn't committed either."
		if l.history.hasStoppedAsWhole() {
			cause := clause{lossScope(p.losses).formatCount(), p.cause.cause(l, 1).predicate}
			if o.Hedged {
				cause = cause.hedge()
			}
			o.Headline = l.history.title() + " still commits nothing after " + cause.String()
		}
	}
}

// rewriteCard replaces the card of a single loss with that of the loop, if there is one.
func (p loop) rewriteCard(o *diagnose.Outcome, l *loss) {
	hedged := len(o.Alternatives) > 0
	if p.restartsBatch() {
		o.Urgency = diagnose.ActNow
	}

	switch {
	case p.restartsBatch() && p.findBacklog() == diagnose.Yes:
		verb := " can't"
		if hedged {
			verb = " probably can't"
		}

		o.Headline = l.history.title() + verb + l.fillPlaceholders(" finish a batch within max.poll.interval.ms ({poll})")
		o.Summary = p.describeCount() + ", and the next one starts the same batch again."
		o.Members = nil
		p.addProgress(o)
	case p.ongoing && p.period > 0 && l.hasOpenReason():
		o.Headline = l.history.title() + " keeps losing consumers to the session timeout"
		if !l.missedHeartbeats() {
			o.Headline = l.history.title() + " keeps losing consumers"
		} else if l.mayHaveOtherTimer(unlikely) {
			o.Headline = l.history.title() + " keeps losing consumers, probably to the session timeout"
		}

		causes := l.listOpenCauses(o.Alternatives, len(p.losses))
		reasons := listEither(causes)
		if len(causes) > maxCauses { // a loop's card also has a count and the progress to tell
			reasons = listLikeliest(keepFirstSubject(causes[:maxCauses]))
		}

		o.Summary = p.describeCount() + ". " + reasons
		p.addProgress(o)
		o.NamesOpen = true
		o.Hedged = false

		return
	case p.ongoing && p.period > 0:
		cause := p.cause.cause(l, len(p.losses))
		if p.cause.restarts {
			cause = clause{"they", "crash or are killed"}
		}

		if hedged {
			cause = cause.hedge()
		}

		o.Headline, o.Summary = l.history.title()+" keeps losing consumers: "+cause.String(), p.describeCount()+"."
		p.addProgress(o)
	case p.batchesFinish():
		behind, _ := l.history.facts.HealthOf(facts.OfGroup(l.history.group.ID)).Sign(diagnose.SignBehind)
		lag, _ := health.FormatLag(timeline.Of(l.history.facts, l.history.group))
		o.Headline = l.history.title() + l.fillPlaceholders(" is catching up; its batches now finish within max.poll.interval.ms ({poll})")
		o.Summary = fmt.Sprintf("%s. A batch now takes %s. Lag is %s and shrinks.",
			p.describeCount(), say.Seconds(time.Duration(behind.HabitSeconds)*time.Second), lag)
	case p.ongoing && p.lastLoss().timeSinceDrop() >= firstCommitDelay && l.history.countMembers() > 0:
		p.tellNextOwner(o, l)
		p.addProgress(o)
		return
	default:
		return
	}

	o.NamesOpen = false
	o.Hedged = hedged
}

// batchesFinish reports whether restarted consumers now finish their batches, and lag shrinks.
func (p loop) batchesFinish() bool {
	if len(p.losses) == 0 || p.ongoing || !p.cause.byBatch || !p.hasRecovered() {
		return false
	}

	s := p.lastLoss().history
	behind, _ := s.facts.HealthOf(facts.OfGroup(s.group.ID)).Sign(diagnose.SignBehind)
	joined := s.losses[len(s.losses)-1].droppedBy

	return behind.PerMinute < 0 && behind.HabitSeconds > 0 &&
		slices.ContainsFunc(s.group.Progress.Partitions, func(x diagnose.PartitionProgress) bool {
			return x.TopicPartition == behind.Partition && x.Still.After(joined)
		})
}

func (p loop) describeCount() string {
	n := len(p.losses)
	first := p.losses[0]
	if n == 1 {
		return "A consumer was evicted at " + say.Clock(first.droppedBy)
	}
	return "Consumers were evicted " + formatTimes(n) + " in the last " + say.Ago(first.timeSinceDrop())
}

// formatTimes counts no further than two. In a longer loop, a deploy's or a scale-down's departures pass for its losses.
func formatTimes(losses int) string {
	if losses == 2 {
		return "twice"
	}
	return "several times"
}

// addProgress adds a sentence on whether anything is still committed, if offsets were read. A
// partition that it names is cited, and leads the scope.
func (p loop) addProgress(o *diagnose.Outcome) {
	s := p.lastLoss().history
	lag, known := health.FormatLag(timeline.Of(s.facts, s.group))
	if !known || !s.group.Progress.Usable() {
		return
	}

	words, named := p.describeCommits()
	o.Summary += " " + words + "; lag is " + lag + "."
	if named.Topic != "" {
		others := slices.DeleteFunc(o.Scope.Partitions, func(x diagnose.TopicPartition) bool { return x == named })
		o.Scope.Partitions, o.Citations = slices.Insert(others, 0, named), append(o.Citations, s.citePartition(named)...)
	}
}

// describeCommits says where commits have stopped, and returns the partition if it names one.
func (p loop) describeCommits() (words string, named diagnose.TopicPartition) {
	s := p.lastLoss().history
	latest := slices.MaxFunc(append([]diagnose.PartitionProgress{{}}, s.group.Progress.Partitions...), compareLastMove)
	stall, stalled := s.facts.HealthOf(facts.OfGroup(s.group.ID)).Sign(diagnose.SignStalled)
	lag, _ := timeline.Of(s.facts, s.group).CountLag()

	switch {
	case s.countMembers() == 0 && !p.restartsBatch():
		return "It has no consumer now", named
	case latest.Still.IsZero():
		return "I see no commits", named
	case !stalled && s.facts.At().Sub(latest.Still) < firstCommitDelay && p.lastLoss().timeSinceDrop() < firstCommitDelay: // the next owner has had no time yet
	case len(p.stuck) > 0 && !latest.Still.After(p.lastLoss().droppedBy) && p.period > 0 && s.facts.At().Sub(latest.Still) >= firstCommitDelay:
		return "Nothing was committed for " + say.Ago(s.facts.At().Sub(latest.Still)), named
	case len(p.stuck) > 0:
		x := slices.MinFunc(p.stuck, compareLastMove)
		if x.Still.IsZero() {
			return "Nothing was ever committed on " + x.Name(), x.TopicPartition
		}
		return "Nothing was committed on " + x.Name() + " for " + say.Ago(s.facts.At().Sub(x.Still)), x.TopicPartition
	case stalled && stall.Partition.Topic != "":
		return "Commits have stopped again, on " + stall.Partition.Name() + " for " + say.Ago(s.facts.At().Sub(stall.Since)), stall.Partition
	case lag > 0 && s.facts.At().Sub(latest.Still) >= timeline.MinPatience:
		return "Nothing was committed for " + say.Ago(s.facts.At().Sub(latest.Still)), named
	}

	return "The group still commits", named
}

// compareLastMove orders partitions by when their committed offset last moved.
func compareLastMove(a, b diagnose.PartitionProgress) int { return a.Still.Compare(b.Still) }

// declareLoopEffects lets a recurring cause explain the group's stalls, lag and rewinds while its loop goes on.
func (f *Membership) declareLoopEffects(r *facts.Rule, w *lossCause) {
	phases := []diagnose.Class{diagnose.SlowBatch, diagnose.StuckPartition, diagnose.HotPartition, diagnose.OffsetRewound}
	loops := map[string]loop{} // ranking asks for every sign and every other finding
	find := func(c diagnose.Finding) loop {
		if _, known := loops[c.Subject]; !known {
			loops[c.Subject] = f.History(f.SubjectGroup(c.Subject)).findLoop(w)
		}
		return loops[c.Subject]
	}

	r.Explains = slices.Concat(r.Explains, phases)
	r.Covers = func(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
		return cause.Subject == symptom.Subject && (!slices.Contains(phases, symptom.Class) || find(cause).explainsClass(symptom.Class))
	}
	r.LoopSigns = func(c diagnose.Finding) (signs []diagnose.SignKind) {
		p := find(c)
		if p.ongoing {
			signs = []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}
		}

		if p.rewoundAtReturn() {
			signs = append(signs, diagnose.SignRewound)
		}

		return signs
	}
}
