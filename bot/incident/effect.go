package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The cause is what explains the beginning. This file tells what merely follows: from the cause, from
// the restart that is to fix it, or from an outage of the brokers.

// isConsequence reports whether the leading finding only follows from a restart, or from an outage of brokers.
func (s Standing) isConsequence() bool { return s.Remedy || s.ByBroker }

// restartAfter is how soon after its trouble began somebody may restart a consumer.
const restartAfter = time.Minute

// isRemedy reports whether a group's diagnosis leads with a loss that a restart brings, of a consumer that
// didn't fall silent as the trouble began. One that begins a new outage is a cause, and one like the cause is more of it.
func (m *move) isRemedy(x Standing, c Course) bool {
	cause := m.state.cause().Class
	fits := x.Class.Is(diagnose.FollowsRestart) && !((x.Repeats || x.Class.Is(diagnose.Recurs)) && x.isLooping())
	likeCause := x.Class == cause || areBoth(x.Class, cause, diagnose.ProcessDied)
	apart := c.Ailed && !x.Lost.IsZero() && (x.Lost.Sub(c.Began)-x.Traits.sessionTimeout()).Abs() > restartAfter
	return fits && !likeCause && apart && m.expectsRestart(x) && (!x.HasStopped() || c.Halt.isActive())
}

// expectsRestart reports whether somebody may still be deploying the fix. After the recovery that takes
// somebody who has answered the card, or a successor for the lost consumer.
func (m *move) expectsRestart(x Standing) bool {
	since := m.now.Sub(cmp.Or(m.state.Gone, m.now))
	return !m.state.hasRecovered() || (m.state.isInvolved() && since < relapseWithin) || (x.Class == diagnose.ProcessReplaced && since < alertLingers)
}

// accountsForLoop reports whether what looks like a loop is only an outage and its remedy: Kafka shows the kill of a hung
// consumer as one more eviction. A loop is real once the group has read between two evictions and a process survived.
func (c Course) accountsForLoop(x Standing) bool {
	duringOutage := c.Halt.isActive() || !x.Evicted.After(c.Resumed)
	return x.isLooping() && duringOutage && !x.mayHaveStopped() && cmp.Or(c.Trigger, c.StoppedBy).Timeout() == x.Class.Trigger() &&
		(x.Evicted.Sub(c.Rested) >= x.Period || c.StoppedBy.Is(diagnose.ProcessDied))
}

// markConsequence marks a measurement whose leading finding is no trouble of the group's own, and leaves
// its state to measured health.
func (m *move) markConsequence(x Standing) Standing {
	c := m.state.standingOf(x.Cluster, x.Subject).Course
	x.Traits.Excused = x.Traits.Excused || (m.state.Dismissal != nil && m.state.Dismissal.Reason == AsJob)
	x.ByBroker, x.Remedy = m.followsOutage(x), m.isRemedy(x, c)

	if c.accountsForLoop(x) {
		x.Remedy = true
		x.Period = 0
	}

	// Losses that age out of sight can make a loop's period seem longer. Only a new eviction shows that it goes on.
	if m.state.hasRecovered() && x.isLooping() && x.Sign.Kind == "" && !x.hasEvictionSince(m.state.recallAfterEnd(x.Cluster, x.Subject)) {
		x.State = diagnose.Well
		x.Period = 0
	}

	switch {
	case x.Subject.isGroup() && x.State == diagnose.Well && x.BrokersDown && m.state.isBrokerOutage(): // one group's recovery doesn't end that
		x.State = diagnose.HealthUnknown
		x.Pending = true
	case x.ByBroker && x.State != diagnose.Well:
		x.State = diagnose.HealthUnknown
		x.Pending = true
		x.Urgency = diagnose.UrgencyUnknown
		x.Sign = diagnose.Sign{}
	case !x.Remedy, x.State != diagnose.Unwell, x.Sign.State == diagnose.Unwell, x.isLooping():
	case x.Sign.State == diagnose.HealthUnknown:
		x.State = diagnose.HealthUnknown
		x.Pending = true
	default:
		x.State = diagnose.Well
		x.Urgency = diagnose.Today
	}

	return x
}

// recallAfterEnd returns a subject's last standing, with every loss from before the recovery as known: an old one may only
// now be taken for an eviction.
func (s *State) recallAfterEnd(cluster string, sub Subject) Standing {
	known := s.standingOf(cluster, sub)
	known.Evicted = later(known.Evicted, s.recoveredAt().Add(-time.Minute))
	return known
}

// explainsAsConsequence reports whether the card's cause stays, although the diagnosis of its unwell group leads with f.
func (s *State) explainsAsConsequence(f diagnose.Finding, before, x Standing) bool {
	was := s.cause()
	switch {
	case x.Remedy:
		return true
	case !s.Lead.isGroup(), !namesCause(was), was.Class == f.Class:
		return false
	case f.Class.Is(diagnose.CutsOffClients):
		return isOfGroup(was)
	case s.Lead.isOtherGroupThan(was):
		return false
	case !before.Course.Ailed && was.Urgency == diagnose.CanWait && was.Class.Is(diagnose.TellsLosses):
		return false // a loss that did no harm explains none
	case s.isAboutEarlierLosses(f, x), !f.Class.Decides() && x.Sign.Kind == diagnose.SignBehind && was.Class.Is(diagnose.Lags):
		return true // not knowing takes nothing from the card
	case f.Class.Decides() && s.beganAfterImprovement(x):
		return false
	case f.Class == diagnose.LagStableGroup && was.Class.Is(diagnose.Hangs) && x.Sign.Kind == diagnose.SignBehind && x.Traits.Overdue:
		return false // what looked like a hang was a slow batch
	case areBoth(was.Class, f.Class, diagnose.Hangs) && f.Class.Decides():
		return false // more or fewer of a consumer's partitions stand
	case f.Class.Is(diagnose.Symptom):
		return was.Class.Empties() || (!before.Course.Stopped.IsZero() && !areBoth(was.Class, f.Class, diagnose.Lags)) || !f.Class.Decides()
	}

	// While the brokers are away, a diagnosis weighs a loss against their outage itself.
	mayBeItsLoss := was.Class.Is(diagnose.KillsMembers) || (was.Class.Is(diagnose.CutsOffClients) && !x.BrokersDown)
	return f.Class.Is(diagnose.TellsLosses) && f.Confidence != diagnose.Confirmed && mayBeItsLoss && !correctsGuess(was, f)
}

// correctsGuess reports whether consumers that seemed to crash have turned out to overrun their poll limit. A crash
// ends a session, but can't keep a member for that long.
func correctsGuess(was, f diagnose.Finding) bool {
	isGuess := was.Class == diagnose.CrashLoop && was.Confidence != diagnose.Confirmed
	return isGuess && f.Class.Trigger() == diagnose.PollInterval && !mayBe(f, diagnose.CrashLoop)
}

// beganAfterImprovement reports whether a group was measured healthy after the card's cause last showed, and has
// stopped or begun to lose members only since.
func (s *State) beganAfterImprovement(x Standing) bool {
	was := s.cause()
	improved := x.Course.Improved
	began := x.Evicted
	if x.HasStopped() {
		began = x.Sign.Since
	}
	return began.After(improved) && improved.After(later(s.findNamedAt(), later(was.At, was.Dropout().At))) && (x.HasStopped() || x.isLooping())
}

// isAboutEarlierLosses reports whether a finding is about losses that came before the card's cause took over from them.
func (s *State) isAboutEarlierLosses(f diagnose.Finding, x Standing) bool {
	isLeftBehind := s.hasShown(func(c diagnose.Class) bool { return c.IsSameCause(f.Class) && c.Is(diagnose.TellsLosses) })
	return f.Class.Is(diagnose.TellsLosses) && !s.cause().Class.Is(diagnose.TellsLosses) && isLeftBehind && x.Evicted.Before(s.findNamedAt())
}

// isOwnEviction reports whether the diagnosis of a group that is well names the eviction that its card is about, or
// that its hang led to.
func isOwnEviction(was, f diagnose.Finding, x Standing) bool {
	same := (x.Course.Stopped.IsZero() && !was.Class.Is(diagnose.Lags)) || was.Class == f.Class || (was.Class == diagnose.SlowBatch && was.Class.IsSameCause(f.Class))
	return f.Family == diagnose.FamilyEvictionTrigger && was.Subject == f.Subject && (same || correctsGuess(was, f)) && !x.isConsequence()
}

// catchUpWindow is how long after a stop lag is still put down to that stop: rates are measured over this span.
const catchUpWindow = 5 * time.Minute

// CatchUpBy is when the rates of a group that is behind will no longer include its stop. It is zero once they don't.
func (s Standing) CatchUpBy() time.Time {
	by := s.Course.LastStopped.Add(catchUpWindow)
	if s.State != diagnose.Unwell || s.Sign.Kind != diagnose.SignBehind || s.isLooping() || !s.At.Before(by) {
		return time.Time{}
	}
	return by
}

// needsOwnSteps reports whether an effect has become trouble that the cause's steps don't fix.
func needsOwnSteps(was, f diagnose.Finding, x Standing) bool {
	outdated := x.Course.Restarted || !was.Class.Empties() || f.Class.Is(diagnose.CutsOffClients) || x.hasOutlivedDeaths(was)
	hadTimeToCatchUp := x.At.Sub(later(x.Course.LastStopped, x.Evicted)) >= catchUpWindow
	lasts := (x.HasStopped() && outdated) || (hadTimeToCatchUp && (outdated || x.Sign.Kind == diagnose.SignBehind))
	isOther := f.Class.Decides() && !was.Class.IsSameCause(f.Class) && (!f.Class.Is(diagnose.TellsLosses) || x.Remedy)
	return x.State == diagnose.Unwell && !x.isLooping() && lasts && isOther && (!x.Remedy || x.Sign.Kind == diagnose.SignUnread)
}

// hasOutlivedDeaths reports whether a group whose processes died has stalled under consumers that stay alive.
func (s Standing) hasOutlivedDeaths(was diagnose.Finding) bool {
	haveDied := was.Class == diagnose.CrashLoop || was.Class.Is(diagnose.ProcessDied)
	return haveDied && s.Sign.Kind == diagnose.SignStalled && s.At.Sub(later(s.Evicted, was.At)) >= calmAfterEviction+s.Traits.sessionTimeout()
}

// isOutlastedBy reports whether such trouble is a new cause. A restart is none, and neither is an outage of the brokers.
func (s *State) isOutlastedBy(f diagnose.Finding, x Standing) bool {
	return needsOwnSteps(s.cause(), f, x) && !x.isConsequence() && isOfGroup(f) && !f.Class.Is(diagnose.CutsOffClients)
}

// Advised is the diagnosis whose steps the card shows, nil before the first verdict.
func (s State) Advised() *diagnose.Diagnosis { return cmp.Or(s.Present, s.Diagnosis) }

func (s *State) advisedClass() diagnose.Class {
	return cmp.Or(s.Advised(), &diagnose.Diagnosis{}).Primary().Class
}

// IsCatchingUp reports whether the group reads again after an outage, so that the steps to end that are
// done with. Those against an eviction keep it from coming back.
func (s State) IsCatchingUp() bool {
	c := s.LeadStanding().Course
	return s.Kept && s.Present == nil && !c.Resumed.IsZero() && !c.Halt.isActive() && s.cause().Family != diagnose.FamilyEvictionTrigger
}

// Knows reports whether the card has accounted for what a diagnosis of one of its groups leads with: the
// remedy of its trouble, or a member that was lost before it was well again.
func (s State) Knows(d diagnose.Diagnosis, now time.Time) bool {
	m := move{state: s, now: now}
	group := Subject{SubjectGroup, d.Target.Group}
	known := s.standingOf("", group)
	x := m.markConsequence(Assess(d, group, known.Traits))
	return known.Course.Ailed && ((x.State == diagnose.Well && !x.showsTrouble(known)) || (x.Remedy && s.IsAiling()))
}

// HasEvidenceForChanges reports whether the latest diagnosis bears out the steps that change something. Those against
// an eviction rest on that past event.
func (s State) HasEvidenceForChanges() bool {
	wasCurrentUntilBlind := s.IsBlind() && s.Latest == nil
	return !s.Kept || s.Present != nil || wasCurrentUntilBlind || s.cause().Class.Is(diagnose.TellsLosses) || !s.Lead.isGroup()
}
