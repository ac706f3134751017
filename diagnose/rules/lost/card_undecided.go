package lost

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// DescribeUndecided returns one symptom for the losses that no row explains.
func (g *Group) DescribeUndecided() (_ facts.Symptom, found bool) {
	losses := g.Losses.Of(diagnose.Undecided).OldestFirst()
	if len(losses) == 0 {
		return facts.Symptom{}, false
	}

	// A member that may just have closed would hide the possible causes of an eviction.
	weight := func(l *Loss) int {
		return 4*count(l.makesUnhealthy()) + 2*count(!l.mayHaveLeftNormally()) + count(l.isBackOnItsHost())
	}
	oldest := losses[0]
	slices.Reverse(losses)
	l := slices.MaxFunc(losses, func(a, b *Loss) int { return cmp.Compare(weight(a), weight(b)) })

	consumers := losses.Consumers()
	open := l.listCandidates()
	loop := traceRepeats(losses.keep(func(l *Loss) bool { return l.Loops }), func(l *Loss) bool { return l.Loops })

	symptom := facts.Symptom{
		Subject:    facts.OfGroup(g.ID),
		Odd:        losses.headlineUndecided(loop),
		Urgency:    cmp.Or(losses.JudgeUrgency(), diagnose.Today),
		Text:       losses.describeClues(l),
		Now:        consumers.DescribeWhereabouts(l.Name()),
		Scope:      diagnose.Scope{Partitions: losses.Scope().Partitions, Members: l.putFirst(consumers).Scope().Members},
		Citations:  losses.Cite(),
		Candidates: open,
		Decides:    l.describeOpenCheck(open),
		Facts:      append(l.listUndecidedFacts(), diagnose.FactTime("first_at", oldest.Out.To)),
	}

	// Nothing shows that these did harm, or that they were evicted.
	if losses.All(func(l *Loss) bool {
		return !l.makesUnhealthy() && l.mayHaveLeftNormally() && l.previous == nil && l.Sampled && l.Waited == no
	}) && g.CountMembers() != 0 {
		symptom.Urgency = diagnose.CanWait
	}
	if loop.isWithinPeriod() {
		symptom.Facts = append(symptom.Facts, diagnose.FactSeconds("loop_seconds", loop.period))
	}
	if losses.followRecovery() {
		symptom.Facts = append(symptom.Facts, diagnose.FactYes("after_recovery", true))
	}

	// A finding that the group is empty would take this symptom's place, and doesn't explain the eviction.
	if evicted, wasEvicted := g.FindSign(diagnose.SignMembersLost); wasEvicted && g.CountMembers() == 0 && l.makesUnhealthy() {
		symptom.Headline = symptom.Odd

		// The same consumers have just gone again. Until a new host shows a restart, that is the next round of this loop.
		if g.Pending.Any(func(l *Loss) bool { return slices.Contains(losses, l.previous) }) {
			evicted.Urgency = g.Health().Urgency
		}
		if evicted.Urgency.Exceeds(symptom.Urgency) {
			symptom.Urgency = evicted.Urgency
		}
	}

	return symptom, true
}

func (losses Losses) headlineUndecided(loop Loop) string {
	g := losses[0].group

	// A harmless loss may be a scale-down, so no count includes one.
	whom := losses.Count()
	if losses.Any((*Loss).IsHarmless) && (g.CountMembers() > 0 || losses.All((*Loss).IsHarmless) || losses.Any((*Loss).wasRetired)) {
		whom = say.Fitting(len(losses.Consumers()), "a consumer", "consumers")
	}
	mayHaveClosed := losses.All(func(l *Loss) bool { return l.IsHarmless() && l.mayHaveLeftNormally() })

	switch {
	case loop.isWithinPeriod(), len(loop.losses) > 0 && g.expectsEviction():
		return g.Title() + " keeps losing consumers; I can't tell why"
	case mayHaveClosed && losses.All((*Loss).wasRetired):
		return g.Title() + ": " + whom + " left, maybe in a deploy or a scale-down"
	case mayHaveClosed && losses.Any((*Loss).committedUntilItLeft):
		return g.Title() + ": " + whom + " left, maybe in a restart or a scale-down"
	default:
		return g.Title() + " lost " + whom + "; I can't tell why"
	}
}

// describeClues says what little is known of one of some undecided losses.
func (losses Losses) describeClues(l *Loss) string {
	if l.group.mayKeepRestarting {
		return "The same hosts keep leaving without a pause in their commits, as if a probe or an error restarts them."
	}

	which := cmp.Or(when(l == losses[0], "The last one"), "One of them")

	return say.Join(
		when(len(losses.Consumers()) > 1, fmt.Sprintf("%s, %s, dropped out at %s.", which, l.Name(), say.Clock(l.Out.To))),
		when(l.said(PolledLate) && l.contradictsLatePoll(), "A log says that its max.poll.interval.ms ran out, but "+excludePollTimeout(&l.Features)+"."),
		when(l.describeSamples() != "", say.Upper(l.describeSamples())+"."),
		losses.describeOverruledAnswer(),
	)
}

// putFirst moves the consumer that a loss hit to the front, since a finding describes its first.
func (l *Loss) putFirst(consumers Losses) Losses {
	i := slices.IndexFunc(consumers, func(other *Loss) bool { return keyOf(other.Member) == keyOf(l.Member) })
	if i < 0 {
		return consumers
	}

	return slices.Concat(consumers[i:i+1], consumers[:i], consumers[i+1:])
}

// listCandidates orders the open causes for a card, which names the first three.
func (l *Loss) listCandidates() []diagnose.Alternative {
	place := func(cause diagnose.Alternative) int {
		switch {
		case cause.Class == diagnose.RollingDeploy && l.committedUntilItLeft(), cause.Class == diagnose.JoinSyncRace && l.mayHaveMissedSync():
			return 0
		case cause.Class == diagnose.SessionTimeout && (l.isFromLogOnly() || l.AtSession == Due), cause.Class == diagnose.RebalanceTimeout && l.HeldUp > 0:
			return 1
		default:
			return 2
		}
	}

	open := l.ListOpenCauses()
	slices.SortStableFunc(open, func(a, b diagnose.Alternative) int { return cmp.Compare(place(a), place(b)) })

	// A poll timeout is the first answer to the card's question, so it mustn't count among the rarer causes.
	if i := slices.IndexFunc(open, isPollTimeout); i >= maxCauses {
		pollTimeout := open[i]
		open = slices.Insert(slices.Delete(open, i, i+1), maxCauses-1, pollTimeout)
	}

	return open
}

// describeOpenCheck prefers the check that tells an eviction from a deploy.
func (l *Loss) describeOpenCheck(open []diagnose.Alternative) string {
	if len(open) == 0 {
		return "the log of " + l.Name() + " around " + say.Clock(l.Out.To)
	}

	if l.mayHaveLeftNormally() {
		return l.describeCheck(diagnose.RollingDeploy)
	}

	return l.describeCheck(open[0].Class)
}

// followRecovery reports whether some losses are new trouble: they hit another consumer, after those that were evicted for
// a known cause had come back. A brief loss soon after that may be part of the fix.
func (losses Losses) followRecovery() bool {
	var recovered time.Time
	for _, l := range losses[0].group.Losses.keep((*Loss).namesTimer) {
		recovered = timeline.Later(recovered, l.Back.At)
	}

	return !recovered.IsZero() && losses.Any(func(l *Loss) bool {
		isNew := l.Out.To.After(recovered) && l.previous == nil
		return isNew && (l.isMissing() || (l.makesUnhealthy() && l.Out.To.Sub(recovered) > responseTime))
	})
}

// listUndecidedFacts returns the facts that [UndecidedSpecs] declares, by which a playbook asks about the member's log.
func (l *Loss) listUndecidedFacts() []diagnose.Fact {
	var values facts.Values
	l.addIdentity(&values)

	if slices.ContainsFunc(l.ListOpenCauses(), isPollTimeout) {
		values.Text("poll_timeout_open", "yes")

		// After a longer absence, somebody has probably restarted it.
		isBackSoon := l.IsBack() && l.Back.At.Sub(l.Out.To) <= l.Poll.known()
		values.Text("keeps_returning", when(isBackSoon && l.previous != nil && l.previous.IsBack(), "yes"))
	}

	values.Text("came_back", cmp.Or(when(l.isInGroupAgain(), "yes"), "no"))
	Losses{l}.AddTimeouts(&values)
	Losses{l}.addSurvival(&values)
	Losses{l}.addLogFacts(&values)

	return values
}
