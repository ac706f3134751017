package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// A card's cause is what explains the beginning of its trouble. This file recognises findings that are only
// consequences: of that cause, of the restart that is to fix it (the remedy), or of an outage of the brokers.

// isConsequence reports whether the leading finding only follows from a restart, or from an outage of brokers.
func (s Standing) isConsequence() bool { return s.Remedy || s.ByBroker }

// restartAfter is how soon after its trouble began somebody may restart a consumer.
const restartAfter = time.Minute

// isRemedy reports whether a group's leading finding is a restart that followed its trouble. One that begins a new outage
// is a cause instead.
func (s Standing) isRemedy(course Course) bool {
	beginsOutage := s.HasStopped() && !course.Halt.isActive()

	return s.Class == diagnose.RollingDeploy && course.Ailed && !beginsOutage
}

// isHang reports whether a class is about a consumer that runs and doesn't get on, in a batch or in a rebalance.
func isHang(class diagnose.Class) bool {
	trigger := class.Trigger()
	missesRebalance := trigger == diagnose.JoinSyncRace || class == diagnose.RebalanceTimeout

	return class.Is(diagnose.Hangs) || trigger == diagnose.PollInterval || missesRebalance
}

// markConsequence sets Remedy or ByBroker on a measurement whose leading finding is no trouble of the group's own. Its
// state then follows measured health alone.
func (m *move) markConsequence(standing Standing) Standing {
	state := &m.state
	course := state.standingOf(standing.Cluster, standing.Subject).Course

	isDeclaredJob := state.Dismissal != nil && state.Dismissal.Reason == AsJob
	if isDeclaredJob || state.isJobsPause(standing, course) {
		standing.Traits.Excused = true
	}

	standing.ByBroker = m.followsOutage(standing)
	standing.Remedy = standing.isRemedy(course)

	// Losses that age out of sight can make a loop's period seem longer. Only a new eviction shows that it goes on.
	showsOnlyLoop := standing.isLooping() && standing.Sign.Kind == ""
	if state.hasRecovered() && showsOnlyLoop {
		known := state.recallAfterEnd(standing.Cluster, standing.Subject)
		if !standing.hasEvictionSince(known) {
			standing.State = diagnose.Well
			standing.Period = 0
		}
	}

	isWellGroup := standing.Subject.isGroup() && standing.State == diagnose.Well
	isUnwellByRestart := standing.Remedy && standing.State == diagnose.Unwell

	switch {
	case isWellGroup && standing.BrokersDown && state.isBrokerOutage(): // one group's recovery doesn't end the outage
		standing.markPending()
	case standing.ByBroker && standing.State != diagnose.Well:
		standing.markPending()
		standing.Urgency = diagnose.UrgencyUnknown
		standing.Sign = diagnose.Sign{}
	case !isUnwellByRestart, standing.Sign.State == diagnose.Unwell, standing.isLooping(): // its state is right
	case standing.Sign.State == diagnose.HealthUnknown:
		standing.markPending()
	default:
		standing.State = diagnose.Well
		standing.Urgency = diagnose.Today
	}

	return standing
}

// recallAfterEnd returns a subject's last standing, in which every loss from before the recovery counts as known. A
// diagnosis may only now take an old loss for an eviction.
func (s *State) recallAfterEnd(cluster string, sub Subject) Standing {
	known := s.standingOf(cluster, sub)
	known.Evicted = moment.Later(s.recoveredAt().Add(-time.Minute), known.Evicted)
	return known
}

// explainsAsConsequence reports whether the card keeps its cause, although the diagnosis of its unwell group leads with
// another finding. before is the group's standing at the previous check.
func (s *State) explainsAsConsequence(finding diagnose.Finding, before, standing Standing) bool {
	cause := s.cause()
	isBehind := standing.Sign.Kind == diagnose.SignBehind
	wasHarmless := !before.Course.Ailed && cause.Urgency == diagnose.CanWait
	isSingleLoss := finding.Class.Is(diagnose.FollowsRestart) && !standing.isLooping()
	isOverdueLag := finding.Class == diagnose.LagStableGroup && isBehind && standing.Traits.Overdue

	switch {
	case standing.Remedy:
		return true
	case !s.Lead.isGroup(), !namesCause(cause), cause.Class == finding.Class:
		return false
	case finding.Class.Is(diagnose.CutsOffClients):
		return isOfGroup(cause)
	case s.Lead.isOtherGroupThan(cause):
		return false
	case wasHarmless && cause.Class.Is(diagnose.TellsLosses):
		return false // a loss that did no harm doesn't explain later harm
	case s.isAboutEarlierLosses(finding, standing), isNextStall(cause, finding, standing):
		return true
	case isSingleLoss && isBehind && cause.Class.Is(diagnose.Lags):
		return true // the lag was there first, and the card tells the loss beside it
	case !finding.Class.Decides() && isBehind && cause.Class.Is(diagnose.Lags):
		return true // a check that can't tell why the group lags doesn't take the known reason away
	case finding.Class.Decides() && s.beganAfterImprovement(standing):
		return false
	case standing.Sign.Kind == diagnose.SignRepeatedStalls && cause.Class.Is(diagnose.Hangs):
		return false // the hang is over, and what is left to do is about its return
	case isOverdueLag && cause.Class.Is(diagnose.Hangs):
		return false // what looked like a hang was a slow batch
	case areBoth(cause.Class, finding.Class, diagnose.Hangs) && finding.Class.Decides():
		return false // the hang now stops more or fewer of a consumer's partitions
	case finding.Class.Is(diagnose.Symptom):
		followsStop := !before.Course.Stopped.IsZero() && !areBoth(cause.Class, finding.Class, diagnose.Lags)
		return cause.Class.Empties() || followsStop || !finding.Class.Decides()
	}

	isUnconfirmedLoss := finding.Class.Is(diagnose.TellsLosses) && finding.Confidence != diagnose.Confirmed

	// While the brokers are away, the diagnosis itself weighs a loss against their outage.
	followsBrokers := cause.Class.Is(diagnose.CutsOffClients) && !standing.BrokersDown
	mayCauseLoss := cause.Class.Is(diagnose.KillsMembers) || followsBrokers

	return isUnconfirmedLoss && mayCauseLoss && !correctsGuess(cause, finding) && !s.outlivesGuess(finding)
}

// correctsGuess reports whether consumers that seemed to crash have turned out to overrun their poll limit. A crash
// ends a session, but can't keep a member for that long.
func correctsGuess(cause, finding diagnose.Finding) bool {
	isGuess := cause.Class == diagnose.CrashLoop && cause.Confidence != diagnose.Confirmed
	return isGuess && finding.Class.Trigger() == diagnose.PollInterval && !mayBe(finding, diagnose.CrashLoop)
}

// outlivesGuess reports whether evictions go on for a named reason, while checks no longer find the unconfirmed crash
// loop that the card shows.
func (s *State) outlivesGuess(finding diagnose.Finding) bool {
	cause := s.cause()
	isGuess := cause.Class == diagnose.CrashLoop && cause.Confidence != diagnose.Confirmed
	repeats := finding.Dropout().Period > 0 || countLosses(finding) > 1

	return isGuess && finding.Class.Is(diagnose.Recurs) && repeats && finding.Dropout().At.After(s.Diagnosis.At)
}

// beganAfterImprovement reports whether a group was measured healthy after the card's cause last showed, and has
// stopped or begun to lose members only since.
func (s *State) beganAfterImprovement(standing Standing) bool {
	var began time.Time
	switch {
	case standing.HasStopped():
		began = standing.Sign.Since
	case standing.isLooping():
		began = standing.Evicted
	default:
		return false
	}

	cause := s.cause()
	causeLastShowed := moment.Later(moment.Later(cause.Dropout().At, cause.At), s.findNamedAt())
	improved := standing.Course.Improved

	return improved.After(causeLastShowed) && began.After(improved)
}

// isAboutEarlierLosses reports whether a finding is about losses that the card showed before its present cause.
func (s *State) isAboutEarlierLosses(finding diagnose.Finding, standing Standing) bool {
	if !finding.Class.Is(diagnose.TellsLosses) || s.cause().Class.Is(diagnose.TellsLosses) {
		return false
	}

	isSameLoss := func(c diagnose.Class) bool { return c.IsSameCause(finding.Class) && c.Is(diagnose.TellsLosses) }
	return s.hasShown(isSameLoss) && standing.Evicted.Before(s.findNamedAt())
}

// isSymptomOf reports whether the card shows only a symptom, or an open question, of the eviction that a finding tells.
// That eviction takes the card at once, however the group is doing: it may read for a moment between two stalls.
func (s *State) isSymptomOf(finding diagnose.Finding, standing Standing) bool {
	cause := s.cause()
	endsHangUnexplained := cause.Class == diagnose.SlowBatch && eviction.IsUnexplained(finding) && !standing.Evicted.IsZero()
	isEviction := finding.Family == diagnose.FamilyEvictionTrigger || endsHangUnexplained
	endsHang := cause.Class.Is(diagnose.Hangs) && isHang(finding.Class) // however well the group has taken that
	isHarmfulEviction := isEviction && (finding.Urgency != diagnose.CanWait || endsHang)

	switch {
	case !isHarmfulEviction, finding.Subject != cause.Subject, standing.isConsequence():
		return false
	case cause.Class.Is(diagnose.Lags): // a consumer may also die beside lag, or be restarted for it
		return isHang(finding.Class) && standing.Lost.After(s.findNamedAt())
	case cause.Class.Is(diagnose.Symptom | diagnose.Hangs):
		precedesStop := standing.Lost.Before(standing.Course.Stopped.Add(-togetherWithin))
		return !precedesStop && !s.isAboutEarlierLosses(finding, standing)
	}

	return false
}

// isNextStall reports whether a finding is the stall with which a card's eviction begins again. After a redeploy it may
// have another cause.
func isNextStall(cause, finding diagnose.Finding, standing Standing) bool {
	endedStall := cause.Family == diagnose.FamilyEvictionTrigger && isHang(cause.Class)
	return endedStall && finding.Class == diagnose.SlowBatch && !standing.Mended.After(cause.Dropout().At)
}

// isOwnEviction reports whether the diagnosis of a group that is well tells the eviction that its card is about.
func isOwnEviction(cause, finding diagnose.Finding, standing Standing) bool {
	isStillUnexplained := eviction.IsUnexplained(finding) && cause.Class == diagnose.Undecided && !standing.Evicted.IsZero()
	isEvictionOfGroup := (finding.Family == diagnose.FamilyEvictionTrigger || isStillUnexplained) && cause.Subject == finding.Subject
	if !isEvictionOfGroup || standing.isConsequence() {
		return false
	}

	switch {
	case standing.Course.Stopped.IsZero() && !cause.Class.Is(diagnose.Lags):
		return true
	case cause.Class == finding.Class:
		return true
	}

	return correctsGuess(cause, finding)
}

// catchUpWindow is how long after a stop lag is still put down to that stop: rates are measured over this span.
const catchUpWindow = 5 * time.Minute

// CatchUpBy is when the rates of a group that is behind will no longer include its stop. It is zero once they don't.
func (s Standing) CatchUpBy() time.Time {
	isOnlyBehind := s.State == diagnose.Unwell && s.Sign.Kind == diagnose.SignBehind && !s.isLooping()
	deadline := s.Course.LastStopped.Add(catchUpWindow)

	if !isOnlyBehind || !s.At.Before(deadline) {
		return time.Time{}
	}
	return deadline
}

// needsOwnSteps reports whether a consequence has become trouble that the steps of the card's cause don't fix.
func needsOwnSteps(cause, finding diagnose.Finding, standing Standing) bool {
	staysEmpty := finding.Class == diagnose.GroupWithoutMembers && finding.Confidence == diagnose.Confirmed

	switch {
	case staysEmpty && standing.wasEmptiedAfter(cause):
		return true
	case standing.State != diagnose.Unwell, standing.isLooping():
		return false
	case !finding.Class.Decides(), cause.Class.IsSameCause(finding.Class), isNextStall(cause, finding, standing):
		return false
	case standing.Remedy && standing.Sign.Kind != diagnose.SignUnread: // a restart matters only if it left no consumer
		return false
	case !standing.Remedy && finding.Class.Is(diagnose.TellsLosses):
		return false
	}

	areStepsOutdated := standing.Course.Restarted ||
		!cause.Class.Empties() ||
		finding.Class.Is(diagnose.CutsOffClients) ||
		standing.hasOutlivedDeaths(cause)
	if standing.HasStopped() && areStepsOutdated {
		return true
	}

	lastSetback := moment.Later(standing.Evicted, standing.Course.LastStopped)
	hadTimeToCatchUp := standing.At.Sub(lastSetback) >= catchUpWindow

	return hadTimeToCatchUp && (areStepsOutdated || standing.Sign.Kind == diagnose.SignBehind)
}

// hasOutlivedDeaths reports whether a group whose processes died has stalled under consumers that stay alive.
func (s Standing) hasOutlivedDeaths(cause diagnose.Finding) bool {
	haveDied := cause.Class == diagnose.CrashLoop || cause.Class.Is(diagnose.ProcessDied)
	lastDeath := moment.Later(cause.At, s.Evicted)
	staysAlive := s.At.Sub(lastDeath) >= calmAfterEviction+s.Traits.sessionTimeout()

	return haveDied && s.Sign.Kind == diagnose.SignStalled && staysAlive
}

// isOutlastedBy reports whether a consequence that needs its own steps becomes the card's new cause. A restart never
// does, and neither does an outage of the brokers.
func (s *State) isOutlastedBy(finding diagnose.Finding, standing Standing) bool {
	isGroupsOwn := !standing.isConsequence() && isOfGroup(finding) && !finding.Class.Is(diagnose.CutsOffClients)
	return isGroupsOwn && needsOwnSteps(s.cause(), finding, standing)
}

// Advised is the diagnosis whose steps the card shows, nil before the first verdict.
func (s State) Advised() *diagnose.Diagnosis { return cmp.Or(s.Present, s.Diagnosis) }

func (s *State) advisedClass() diagnose.Class {
	return cmp.Or(s.Advised(), &diagnose.Diagnosis{}).Primary().Class
}

// IsCatchingUp reports whether the group reads again after an outage, so that the steps to end the outage are no longer
// needed. It is false after an eviction, a near miss or a row of stalls, whose steps are about the next one.
func (s State) IsCatchingUp() bool {
	course := s.LeadStanding().Course
	showsEarlierCause := s.Kept && s.Present == nil
	readsAgain := !course.Resumed.IsZero() && !course.Halt.isActive()
	cause := s.cause()
	isAboutEviction := eviction.IsTold(cause) || cause.Class == diagnose.NearEviction
	isAboutNextStall := cause.Class == diagnose.Anomaly && s.IsBetweenFlaps()

	return showsEarlierCause && readsAgain && !isAboutEviction && !isAboutNextStall
}

// Knows reports whether the card already accounts for the leading finding in a diagnosis of one of its groups. That is
// so for the remedy of its trouble, and for a member that was lost before the group was well again.
func (s State) Knows(d diagnose.Diagnosis, now time.Time) bool {
	group := Subject{SubjectGroup, d.Target.Group}
	known := s.standingOf("", group)

	m := move{state: s, now: now}
	standing := m.markConsequence(Assess(d, group, known.Traits))

	showsNothingNew := standing.State == diagnose.Well && !standing.showsTrouble(known)
	showsRemedy := standing.Remedy && s.IsAiling()

	return known.Course.Ailed && (showsNothingNew || showsRemedy)
}

// HasEvidenceForChanges reports whether the latest diagnosis supports the steps that change something. Steps against an
// eviction or a near miss need no such support, as they rest on that past event.
func (s State) HasEvidenceForChanges() bool {
	wasCurrentUntilBlind := s.IsBlind() && s.Latest == nil
	isCurrent := !s.Kept || s.Present != nil || wasCurrentUntilBlind
	cause := s.cause()
	isPastEvent := cause.Class.Is(diagnose.TellsLosses) || cause.Class == diagnose.NearEviction || eviction.IsUnexplained(cause)

	return isCurrent || isPastEvent || !s.Lead.isGroup()
}
