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
)

// A cause that leaves the process alive can evict it again, or whoever inherits its records.
// Between two evictions the group shows a stall, a skew or a rebalance that waits. While the
// loop lasts, those are its phases and no findings of their own.

const (
	// maxEarlier bounds the losses from before the window that are weighed.
	maxEarlier = 50
	// takeOver is how long the next owner of a partition may take for its first commit.
	takeOver = 30 * time.Second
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
	// lasts says that the next eviction is to be expected.
	lasts bool
}

// alignRepeats gives losses that repeat each other one cause, unless their own clues differ. A
// member that inherits a batch never commits, so it leaves few clues. The first loss leaves the
// most, and those before the window the fewest: so it goes forwards, then backwards.
func (s *groupHistory) alignRepeats() {
	all := slices.Concat(s.earlier, s.losses)
	for range 2 {
		for i, l := range all {
			for _, other := range slices.Backward(all[max(0, i-maxEarlier):i]) {
				if (l.repeats(other) || other.repeats(l)) && l.agreesWith(other) {
					l.takeCause(other)
					break
				}
			}
		}
		slices.Reverse(all)
	}
}

// takeCause leaves only those alternatives that explain both losses. A deploy doesn't come twice on a timer.
func (l *loss) takeCause(other *loss) {
	left := slices.DeleteFunc(slices.Clone(other.decision.rest), func(v view) bool { return !l.leavesOpen(v.Class) || v.Class == diagnose.RollingDeploy })
	l.decision.lossCause, l.decision.rest = other.decision.lossCause, left
	l.decision.contested = l.decision.contested && len(left) > 0
}

// repeats says that it is the same client as one lost earlier, or had one of its partitions.
func (l *loss) repeats(before *loss) bool {
	related := before.rejoinedAs(l) || slices.ContainsFunc(before.m.Partitions, l.had)
	return related && l.by.Sub(before.by) > exactWithin && !l.mayBeSurge() && !before.mayBeSurge()
}

// mayBeSurge says that it had nothing to commit, and so only seems silent if a deploy closed it.
func (l *loss) mayBeSurge() bool {
	if !l.leavesOpen(diagnose.RollingDeploy) || l.sentNoHeartbeat() && l.triesAgain() {
		return false
	}
	for _, r := range slices.Backward(l.s.g.History.Records) { // l.m keeps the partitions that it had earlier
		if i := slices.IndexFunc(r.Members, func(m diagnose.RecordMember) bool { return m.ID == l.m.ID }); i >= 0 {
			return len(r.Members[i].Partitions) == 0
		}
	}
	return len(l.m.Partitions) == 0
}

// agreesWith says that no cause fits it better than the recurring one which fits another loss.
// Where nothing points to that cause, it must have been silent for about as long.
func (l *loss) agreesWith(other *loss) bool {
	w := other.decision.lossCause
	if w == nil || !w.recurs || other.decision.view(w.Class).fit < fits && len(other.decision.rest) > 0 {
		return false
	}
	own := l.decision.view(w.Class).fit
	if own == excluded || slices.ContainsFunc(l.decision.views, func(v view) bool { return v.fit > own }) {
		return false
	}
	silent := other.by.Sub(other.lastActive())
	return own >= fits || !l.assignedAt().IsZero() && (l.by.Sub(l.lastActive())-silent).Abs() <= silent/5
}

// dropGhosts forgets members that came and went within the rebalance which lost another: a
// JoinGroup that its client gave up on, or a newcomer that was stopped with the rest.
func (s *groupHistory) dropGhosts() {
	dropped := map[int]bool{}
	for _, l := range s.losses {
		dropped[l.rec] = dropped[l.rec] || len(l.m.Partitions) > 0
	}
	s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool {
		return s.classic() && l.rec > 0 && dropped[l.rec] && len(l.m.Partitions) == 0 && l.assignedAt().IsZero()
	})
}

// findLoop is empty unless members were lost for that cause in the window.
func (s *groupHistory) findLoop(w *lossCause) loop {
	decided := s.decidedFor(w.Class)
	if !w.recurs || len(decided) == 0 || decided[0].logged() {
		return loop{}
	}
	p := loop{cause: w, losses: decided}
	for _, l := range slices.Backward(s.earlier) {
		if l.decision.is(w.Class) && slices.ContainsFunc(p.losses, func(later *loss) bool { return later.repeats(l) }) {
			p.losses = slices.Insert(p.losses, 0, l)
		}
	}
	for i, l := range p.losses {
		if k := slices.IndexFunc(p.losses[i:], func(later *loss) bool { return later.repeats(l) }); k > 0 {
			p.period = max(p.period, p.losses[i+k].by.Sub(l.by))
		}
	}
	for _, x := range health.Partitions(s.g, s.f.At()) {
		if !x.Rests.IsZero() && !p.waitsItsTurn(x.PartitionProgress) && slices.ContainsFunc(p.losses, func(l *loss) bool { return l.had(x.TopicPartition) && x.Rests.Before(l.by) }) {
			p.stuck = append(p.stuck, x.PartitionProgress)
		}
	}
	withinPeriod := p.period > 0 && p.last().away() <= p.period*3/2+takeOver
	p.lasts = withinPeriod && !p.wasMended() || p.isNextDue()
	return p
}

// waitsItsTurn says that the partition's owner has been working off a larger backlog since the last eviction.
func (p loop) waitsItsTurn(x diagnose.PartitionProgress) bool {
	return x.Owner != "" && slices.ContainsFunc(p.last().s.g.Progress.Partitions, func(o diagnose.PartitionProgress) bool {
		return o.Owner == x.Owner && o.Still.After(p.last().by) && o.End-o.Committed > x.End-x.Committed
	})
}

func (p loop) last() *loss { return p.losses[len(p.losses)-1] }

// wasMended says that the group commits again after a restart, or that a batch which outlasted
// its last owner is through. A restart within a rebalance leaves no record.
func (p loop) wasMended() bool {
	l := p.last()
	restarted := l.findLaterDeploy() != nil
	inherited := p.cause.byBatch && p.period > 0 && l.pendingFits()
	return len(p.stuck) == 0 && (restarted || inherited && l.s.commitsSince(l.by.Add(takeOver)) >= 2)
}

// commitsSince counts the group's commit requests after a moment.
func (s *groupHistory) commitsSince(t time.Time) int {
	i, _ := slices.BinarySearchFunc(s.commitTimes, t, time.Time.Compare)
	return len(s.commitTimes) - i
}

// isNextDue says that a consumer is as silent as the last one was before its eviction. One that is
// still a member after that time is stuck for another reason.
func (p loop) isNextDue() bool {
	l := p.last()
	stall, stalled := l.s.f.HealthOf(facts.OfGroup(l.s.g.ID)).Sign(diagnose.SignStalled)
	began, takes := facts.Latest(l.by, stall.Since), l.by.Sub(l.lastActive())
	if n := len(l.s.g.History.Records); n > 0 {
		began = facts.Latest(began, l.s.g.History.Records[n-1].At)
	}
	if p.cause.byBatch {
		takes = cmp.Or(l.pollLimit(), defaultPollLimit) + l.session()
	}
	return (len(p.stuck) > 0 || stalled && p.cause.byBatch) && l.s.f.At().Sub(began) <= takes+exactWithin
}

// hasPhase says that a finding of this class is a phase of the loop.
func (p loop) hasPhase(c diagnose.Class) bool {
	if c == diagnose.OffsetRewound {
		return p.rewoundAtReturn()
	}
	return p.lasts && (c != diagnose.StuckPartition || len(p.stuck) > 0 && p.cause.byBatch)
}

// rewoundAtReturn says that offsets went back as an evicted member rejoined: it committed what it had fetched before.
func (p loop) rewoundAtReturn() bool {
	return slices.ContainsFunc(p.losses, func(l *loss) bool {
		rewind, rewound := l.s.sign(diagnose.SignRewound)
		return rewound && l.back != nil && rewind.Since.Sub(l.back.at).Abs() <= exactWithin && !l.wentBackFurther()
	})
}

// wentBackFurther says that a later commit lies below the offset at which the member was lost, as after a reset.
func (l *loss) wentBackFurther() bool {
	left := map[diagnose.TopicPartition]int64{}
	for _, c := range l.s.g.History.Commits {
		if !c.At.After(l.after) {
			left[c.TopicPartition] = c.Offset
		} else if c.Offset < left[c.TopicPartition] {
			return true
		}
	}
	return slices.ContainsFunc(l.s.g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Jump.At.After(l.after) && p.Jump.To < left[p.TopicPartition]
	})
}

// restartsBatch says that the batch has outlived an owner: one was evicted over it again, or a
// new one has had it for a while.
func (p loop) restartsBatch() bool {
	return p.lasts && len(p.stuck) > 0 && p.cause.byBatch &&
		(p.period > 0 || p.last().away() >= takeOver && p.last().s.current() > 0 && p.findBacklog() == diagnose.Yes)
}

// findBacklog says whether the evicted members were behind at their last poll. An eviction
// leaves a backlog itself, so one member that had kept up decides.
func (p loop) findBacklog() diagnose.Answer {
	answer := diagnose.Unknown
	for _, l := range p.losses {
		if _, a := l.measureBacklog(); a != diagnose.Unknown && answer != diagnose.No {
			answer = a
		}
	}
	return answer
}

// rewriteCard makes the card of a loss that of its loop.
func (p loop) rewriteCard(o *diagnose.Outcome, l *loss) {
	hedged := len(o.Alternatives) > 0
	switch {
	case p.restartsBatch():
		verb := " can't"
		if hedged {
			verb = " probably can't"
		}
		o.Headline, o.Urgency = l.s.title()+verb+l.fill(" finish a batch within max.poll.interval.ms ({poll})"), diagnose.ActNow
		o.Summary, o.Members = p.describeCount()+", and the next one starts the same batch again.", nil
		p.addProgress(o)
	case p.lasts && p.period > 0:
		cause := p.cause.cause(l, len(p.losses))
		if hedged {
			cause = cause.hedge()
		}
		o.Headline, o.Summary = l.s.title()+" keeps losing consumers: "+cause.String(), p.describeCount()+"."
		p.addProgress(o)
	case p.batchesFinish():
		behind, _ := l.s.f.HealthOf(facts.OfGroup(l.s.g.ID)).Sign(diagnose.SignBehind)
		lag, _ := health.FormatLag(l.s.g, l.s.f.At())
		o.Headline = l.s.title() + l.fill(" is catching up; its batches now finish within max.poll.interval.ms ({poll})")
		o.Summary = fmt.Sprintf("%s. A batch now takes %s. Lag is %s and shrinks.",
			p.describeCount(), say.Seconds(time.Duration(behind.HabitSeconds)*time.Second), lag)
	case p.lasts && p.last().away() >= takeOver && l.s.current() > 0:
		p.addProgress(o)
		return
	default:
		return
	}
	o.NamesOpen, o.Hedged = false, hedged
}

// batchesFinish says that restarted consumers work off the backlog that slow batches left.
func (p loop) batchesFinish() bool {
	if len(p.losses) == 0 || p.lasts || !p.cause.byBatch || !p.wasMended() {
		return false
	}
	s := p.last().s
	behind, _ := s.f.HealthOf(facts.OfGroup(s.g.ID)).Sign(diagnose.SignBehind)
	joined := s.losses[len(s.losses)-1].by
	return behind.PerMinute < 0 && behind.HabitSeconds > 0 &&
		slices.ContainsFunc(s.g.Progress.Partitions, func(x diagnose.PartitionProgress) bool {
			return x.TopicPartition == behind.Partition && x.Still.After(joined)
		})
}

func (p loop) describeCount() string {
	n, first := len(p.losses), p.losses[0]
	if n == 1 {
		return "A consumer was evicted at " + say.Clock(first.by)
	}
	// Earlier ones leave the history as it moves on, so a count "since" a time would seem to fall.
	return "Consumers were evicted " + say.Fitting(n-1, "twice", say.Count(n)+" times") + " in the last " + say.Ago(first.away())
}

// addProgress adds a sentence on whether anything is still committed, if offsets were read. A
// partition that it names is cited, and leads the scope.
func (p loop) addProgress(o *diagnose.Outcome) {
	s := p.last().s
	lag, known := health.FormatLag(s.g, s.f.At())
	if !known || !s.g.Progress.Usable() {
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
	s := p.last().s
	latest := slices.MaxFunc(append([]diagnose.PartitionProgress{{}}, s.g.Progress.Partitions...), compareStill)
	stall, stalled := s.f.HealthOf(facts.OfGroup(s.g.ID)).Sign(diagnose.SignStalled)
	switch {
	case latest.Still.IsZero():
		return "I see no commits", named
	case !stalled && s.f.At().Sub(latest.Still) < takeOver && p.last().away() < takeOver: // the next owner has had no time yet
	case len(p.stuck) > 0 && !latest.Still.After(p.last().by) && p.period > 0:
		return "Nothing was committed for " + say.Ago(s.f.At().Sub(latest.Still)), named
	case len(p.stuck) > 0:
		x := slices.MinFunc(p.stuck, compareStill)
		if x.Still.IsZero() {
			return "Nothing was ever committed on " + x.Name(), x.TopicPartition
		}
		return "Nothing was committed on " + x.Name() + " for " + say.Ago(s.f.At().Sub(x.Still)), x.TopicPartition
	case stalled && stall.Partition.Topic != "":
		return "Commits have stopped again, on " + stall.Partition.Name() + " for " + say.Ago(s.f.At().Sub(stall.Since)), stall.Partition
	}
	return "The group still commits", named
}

func compareStill(a, b diagnose.PartitionProgress) int { return a.Still.Compare(b.Still) }

// declarePhases lets a cause explain the group's lag, and the findings about it, while its loop lasts.
func (f *Membership) declarePhases(r *facts.Rule, w *lossCause) {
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
		return cause.Subject == symptom.Subject && (!slices.Contains(phases, symptom.Class) || find(cause).hasPhase(symptom.Class))
	}
	r.LoopSigns = func(c diagnose.Finding) (signs []diagnose.SignKind) {
		p := find(c)
		if p.lasts {
			signs = []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}
		}
		if p.rewoundAtReturn() {
			signs = append(signs, diagnose.SignRewound)
		}
		return signs
	}
}
