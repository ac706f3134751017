package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A card's cause is what explains the beginning of its trouble. This file recognises findings that are only
// consequences: of that cause, of the restart that is to fix it (the remedy), or of an outage of the brokers.

// isConsequence reports whether the diagnosis's top finding is only a side effect, and no new trouble of the group. For
// example, members left because somebody restarted the consumers to fix them, or because the brokers were down.
func (s Standing) isConsequence() bool { return s.Remedy || s.ByBroker }

// restartAfter is the least time that a person or a supervisor is assumed to need to restart a consumer in trouble.
const restartAfter = time.Minute

// isRemedy reports whether the deploy that a diagnosis has found is somebody's attempt to fix the group. That is so if
// the group was in trouble before, which course tells. A deploy that stops a group which was consuming is a new cause
// instead.
func (s Standing) isRemedy(course Course) bool {
	beginsOutage := s.HasStopped() && !course.Halt.isActive()

	return s.Class == diagnose.RollingDeploy && course.Ailed && !beginsOutage
}

// isHang reports whether a class is about a consumer whose process is alive but stuck, in a batch or in a rebalance.
func isHang(class diagnose.Class) bool {
	trigger := class.Trigger()
	missesRebalance := trigger == diagnose.JoinSyncRace || class == diagnose.RebalanceTimeout

	return class.Is(diagnose.Hangs) || trigger == diagnose.PollInterval || missesRebalance
}

// markConsequence returns a group's new measurement of health, corrected for side effects that aren't the group's own
// trouble. It marks the measurement if the diagnosis only found the restart with which somebody tries to fix the group,
// or only the effects of an outage of brokers.
//
// A group that an outage holds up then counts as unknown instead of unwell. A restarted group counts as unwell only if
// its offsets show trouble, or its members keep being evicted.
func (m *move) markConsequence(standing Standing) Standing {
	state := &m.state
	course := state.standingOf(standing.Cluster, standing.Subject).Course

	isDeclaredJob := state.Dismissal != nil && state.Dismissal.Reason == AsJob
	if isDeclaredJob || state.isJobsPause(standing, course) {
		standing.Traits.Excused = true
	}

	standing.ByBroker = m.followsOutage(standing)
	standing.Remedy = standing.isRemedy(course)

	// As old evictions drop out of the evidence, a loop's period can seem longer, as if another eviction were still
	// due. After the recovery, only a new eviction shows that the loop goes on.
	showsOnlyLoop := standing.isLooping() && standing.Sign.Kind == ""
	if state.hasRecovered() && showsOnlyLoop {
		known := state.recallAfterEnd(standing.Cluster, standing.Subject)
		if !standing.hasEvictionSince(known) {
			standing.State = diagnose.Healthy
			standing.Period = 0
		}
	}

	isWellGroup := standing.Subject.isGroup() && standing.State == diagnose.Healthy
	isUnwellByRestart := standing.Remedy && standing.State == diagnose.Unhealthy

	switch {
	case isWellGroup && standing.BrokersDown && state.isBrokerOutage(): // one group's recovery doesn't end the outage
		standing.markPending()
	case standing.ByBroker && standing.State != diagnose.Healthy:
		standing.markPending()
		standing.Urgency = diagnose.UrgencyUnknown
		standing.Sign = diagnose.Sign{}
	case !isUnwellByRestart, standing.Sign.State == diagnose.Unhealthy, standing.isLooping(): // keep the state
	case standing.Sign.State == diagnose.HealthUnknown:
		standing.markPending()
	default:
		standing.State = diagnose.Healthy
		standing.Urgency = diagnose.Today
	}

	return standing
}

// recallAfterEnd returns the last stored health of a group or other subject whose trouble is over. A later check is
// compared with the result to detect a relapse, such as a newer eviction. The time of the last eviction in the result
// is moved up to at least a minute before the recovery. Otherwise a member that left long ago would look like a new
// eviction, if a diagnosis only now decides that it was evicted.
func (s *State) recallAfterEnd(cluster string, sub Subject) Standing {
	known := s.standingOf(cluster, sub)
	known.Evicted = timeline.Later(s.recoveredAt().Add(-time.Minute), known.Evicted)
	return known
}

// explainsAsConsequence reports whether the top finding of a new diagnosis is only an effect of the cause that the card
// already shows, so that the card keeps that cause. An example is a group that is empty after its last consumer was
// evicted. before and standing are the group's measurements at the previous check and at this one.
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
	case eviction.ReadPattern(finding) == diagnose.PatternGrowth && isOfGroup(cause):
		return false // a process abandons its consumers, which is why they stalled or were evicted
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

	// An outage of brokers on the card explains a lost member only once the brokers are back. While they are away, the
	// rules have already weighed the loss against the outage.
	followsBrokers := cause.Class.Is(diagnose.CutsOffClients) && !standing.BrokersDown
	mayCauseLoss := cause.Class.Is(diagnose.KillsMembers) || followsBrokers

	return isUnconfirmedLoss && mayCauseLoss && !correctsGuess(cause, finding) && !s.outlivesGuess(finding)
}

// correctsGuess reports whether the card shows an unconfirmed crash loop, and a new finding shows that the consumers
// exceed max.poll.interval.ms instead. A crashed consumer is evicted at its session timeout, and can't stay a member
// until the poll limit.
func correctsGuess(cause, finding diagnose.Finding) bool {
	isGuess := cause.Class == diagnose.CrashLoop && cause.Confidence != diagnose.Confirmed
	return isGuess && finding.Class.Trigger() == diagnose.PollInterval && !mayBe(finding, diagnose.CrashLoop)
}

// outlivesGuess reports whether a new finding should replace the card's unconfirmed guess that the consumers are in a
// crash loop. It should if it names a cause of repeated evictions, and the last of them came after the guess.
func (s *State) outlivesGuess(finding diagnose.Finding) bool {
	cause := s.cause()
	isGuess := cause.Class == diagnose.CrashLoop && cause.Confidence != diagnose.Confirmed
	repeats := finding.Dropout().Period > 0 || countLosses(finding) > 1

	return isGuess && finding.Class.Is(diagnose.Recurs) && repeats && finding.Dropout().At.After(s.Diagnosis.At)
}

// beganAfterImprovement reports whether a group's present stop, or its repeated evictions, are new trouble that the
// cause on the card doesn't explain. That is so if things happened in this order: the card's cause was last seen, a
// check found the group healthy, and then the present trouble began.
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
	causeLastShowed := timeline.Later(timeline.Later(cause.Dropout().At, cause.At), s.findNamedAt())
	improved := standing.Course.Improved

	return improved.After(causeLastShowed) && began.After(improved)
}

// isAboutEarlierLosses reports whether a finding is about old evictions that the card has already shown and moved on
// from. For example, the card showed an eviction and now shows a stuck partition, while diagnoses still see the
// eviction in their evidence. Such a finding must not become the headline again.
func (s *State) isAboutEarlierLosses(finding diagnose.Finding, standing Standing) bool {
	if !finding.Class.Is(diagnose.TellsLosses) || s.cause().Class.Is(diagnose.TellsLosses) {
		return false
	}

	isSameLoss := func(c diagnose.Class) bool { return c.IsSameCause(finding.Class) && c.Is(diagnose.TellsLosses) }
	return s.hasShown(isSameLoss) && standing.Evicted.Before(s.findNamedAt())
}

// isSymptomOf reports whether the card shows only a symptom, such as a stall, and a new finding names the eviction
// behind that symptom. The eviction then becomes the card's cause at once, even if the group looks well: it may be
// reading for a moment between two stalls.
func (s *State) isSymptomOf(finding diagnose.Finding, standing Standing) bool {
	cause := s.cause()
	endsHangUnexplained := cause.Class == diagnose.SlowBatch && eviction.IsUnexplained(finding) && !standing.Evicted.IsZero()
	isEviction := finding.Family == diagnose.FamilyEvictionTrigger || endsHangUnexplained
	endsHang := cause.Class.Is(diagnose.Hangs) && isHang(finding.Class) // counts even if the eviction did no harm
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

// isNextStall reports whether the card shows the eviction of a consumer that hung, and a new finding is the stall that
// leads to the next such eviction. It is false after a redeploy, when a stall may have another cause.
func isNextStall(cause, finding diagnose.Finding, standing Standing) bool {
	endedStall := cause.Family == diagnose.FamilyEvictionTrigger && isHang(cause.Class)
	return endedStall && finding.Class == diagnose.SlowBatch && !standing.Mended.After(cause.Dropout().At)
}

// isOwnEviction reports whether a new finding describes the same eviction as the card's cause, for a group that is
// healthy again. The finding may then replace the card's text, for example to add that the consumer is back. It is
// false if the member left only because of a restart that was to fix the group, or an outage of brokers.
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

// catchUpWindow is how long after a stop a group's lag is still put down to that stop. Diagnoses measure read and write
// rates over this span, so until then the rates include the stop.
const catchUpWindow = 5 * time.Minute

// CatchUpBy returns when the bot can tell whether a group that reads again after a stop is catching up. Until then, the
// measured rates still include the stop. It is zero after that time, and for a group that isn't merely behind.
func (s Standing) CatchUpBy() time.Time {
	isOnlyBehind := s.State == diagnose.Unhealthy && s.Sign.Kind == diagnose.SignBehind && !s.isLooping()
	deadline := s.Course.LastStopped.Add(catchUpWindow)

	if !isOnlyBehind || !s.At.Before(deadline) {
		return time.Time{}
	}
	return deadline
}

// needsOwnSteps reports whether a finding that follows from the card's cause has become trouble which the steps for
// that cause don't fix. Examples are a group that a restart has left without consumers, and lag that stays long after
// an eviction.
func needsOwnSteps(cause, finding diagnose.Finding, standing Standing) bool {
	staysEmpty := finding.Class == diagnose.GroupWithoutMembers && finding.Confidence == diagnose.Confirmed

	switch {
	case staysEmpty && standing.wasEmptiedAfter(cause):
		return true
	case standing.State != diagnose.Unhealthy, standing.isLooping():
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

	lastSetback := timeline.Later(standing.Evicted, standing.Course.LastStopped)
	hadTimeToCatchUp := standing.At.Sub(lastSetback) >= catchUpWindow

	return hadTimeToCatchUp && (areStepsOutdated || standing.Sign.Kind == diagnose.SignBehind)
}

// hasOutlivedDeaths reports whether the card blames consumer processes that died, but the group now stalls although no
// consumer has died for some minutes.
func (s Standing) hasOutlivedDeaths(cause diagnose.Finding) bool {
	haveDied := cause.Class == diagnose.CrashLoop || cause.Class.Is(diagnose.ProcessDied)
	lastDeath := timeline.Later(cause.At, s.Evicted)
	staysAlive := s.At.Sub(lastDeath) >= calmAfterEviction+s.Traits.sessionTimeout()

	return haveDied && s.Sign.Kind == diagnose.SignStalled && staysAlive
}

// isOutlastedBy reports whether a finding that began as a side effect of the card's cause has lasted so long that it
// replaces that cause. An example is lag that doesn't go away long after an eviction. A restart that is to fix the
// group never replaces the cause, and neither does an outage of brokers.
func (s *State) isOutlastedBy(finding diagnose.Finding, standing Standing) bool {
	isGroupsOwn := !standing.isConsequence() && isOfGroup(finding) && !finding.Class.Is(diagnose.CutsOffClients)
	return isGroupsOwn && needsOwnSteps(s.cause(), finding, standing)
}

// Advised returns the diagnosis whose playbook steps the card shows, or nil if the card has no diagnosis yet. Normally
// that is the diagnosis which named the cause in the headline. If the steps for that cause no longer help, as when a
// restart after an eviction has left the group without consumers, it is the latest diagnosis instead.
func (s State) Advised() *diagnose.Diagnosis { return cmp.Or(s.Present, s.Diagnosis) }

func (s *State) advisedClass() diagnose.Class {
	return cmp.Or(s.Advised(), &diagnose.Diagnosis{}).Primary().Class
}

// IsCatchingUp reports whether the card's group consumes again after a stop, so that the playbook's steps to end the
// stop are no longer needed. It is false after an eviction, a near eviction or repeated stalls, because the steps for
// those are meant to prevent the next one.
func (s State) IsCatchingUp() bool {
	course := s.LeadStanding().Course
	showsEarlierCause := s.Kept && s.Present == nil
	readsAgain := !course.Resumed.IsZero() && !course.Halt.isActive()
	cause := s.cause()
	isAboutEviction := eviction.IsTold(cause) || cause.Class == diagnose.NearEviction
	isAboutNextStall := cause.Class == diagnose.Anomaly && s.IsBetweenFlaps()

	return showsEarlierCause && readsAgain && !isAboutEviction && !isAboutNextStall
}

// Knows reports whether a diagnosis of a consumer group that was in trouble on this card adds no trouble to what the
// card has shown, so that a later alert on the group needs no card of its own. That is so if the group is healthy and
// has had no new eviction. While the card is open, it is also so if the diagnosis only finds the restart with which
// somebody tries to fix the group.
func (s State) Knows(d diagnose.Diagnosis, now time.Time) bool {
	group := Subject{SubjectGroup, d.Target.Group}
	known := s.standingOf("", group)

	m := move{state: s, now: now}
	standing := m.markConsequence(Assess(d, group, known.Traits))

	showsNothingNew := standing.State == diagnose.Healthy && !standing.showsTrouble(known)
	showsRemedy := standing.Remedy && s.IsAiling()

	return known.Course.Ailed && (showsNothingNew || showsRemedy)
}

// HasEvidenceForChanges reports whether the card may advise playbook steps that change something, such as a setting. It
// is false on a group's card whose steps are for a cause that the latest diagnosis no longer shows. Steps against an
// eviction or a near eviction are always allowed, because they rest on an event that has happened.
func (s State) HasEvidenceForChanges() bool {
	wasCurrentUntilBlind := s.IsBlind() && s.Latest == nil
	isCurrent := !s.Kept || s.Present != nil || wasCurrentUntilBlind
	cause := s.cause()
	isPastEvent := cause.Class.Is(diagnose.TellsLosses) || cause.Class == diagnose.NearEviction || eviction.IsUnexplained(cause)

	return isCurrent || isPastEvent || !s.Lead.isGroup()
}
