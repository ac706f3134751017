package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// What a diagnosis does to the card.

func (e Diagnosed) apply(m *move) { Examined{Diagnosed: e}.apply(m) }

// apply takes a check's result. judgeDiagnosis decides what the card shows, and the first diagnosis always goes onto it.
// The calls after that follow health, other subjects and the steps that were done.
func (e Examined) apply(m *move) {
	state := &m.state
	diagnosis := e.Diagnosis

	if len(diagnosis.Findings) == 0 && !state.Gathers() {
		return
	}

	isNew := m.endCheck(e.Seq)
	if !isNew {
		return
	}

	appearanceBefore := state.readAppearance()
	defer m.noteTurn(appearanceBefore, e.EvidenceID)

	advisedBefore := state.advisedClass()
	m.lastCheck = lastCheck{kept: state.Kept, present: state.Present, rival: state.Rival}
	m.requestEditIf(state.Trouble != "")
	state.forget(oneCheck)

	m.checked = true
	m.outageAt = e.OutageAt
	m.outageFrom = e.OutageFrom
	state.EndedBefore = later(state.EndedBefore, e.EndedBefore)
	m.checkWithin(time.Duration(diagnosis.NextLookSeconds) * time.Second)

	if !state.Gathers() && !state.isAboutFormerLead(diagnosis) {
		m.addBrokerOfInstance(diagnosis.Target.Broker)
		m.answerAlerts(diagnosis)
		m.noteBrokerFindings(diagnosis)

		related := state.relateToAllAlerts(diagnosis)
		hasAdopted := m.adoptBrokers(related)
		if hasAdopted {
			e.Traits = Traits{} // they describe the group, and the card is now about brokers
		}

		m.judgeDiagnosis(state.putShownCauseFirst(related), e.Traits)
	}

	m.keepOrSplitOthers(e.Others)
	state.Kept = state.Ailed() && !m.shown
	m.noteLatest(diagnosis)

	m.followHealth(e)
	m.splitFailedRestart(diagnosis)
	m.adoptJoined()
	m.noteAlongside(e.Beginnings)
	m.checkSteps(e)

	hasOtherNextStep := advisedBefore != state.advisedClass() || (e.Skipped != "" && m.shown)
	m.requestEditIf(hasOtherNextStep)
}

// isAboutFormerLead reports whether another group has become the lead while this diagnosis ran.
func (s *State) isAboutFormerLead(d diagnose.Diagnosis) bool {
	return s.Diagnosis != nil && areKnownToDiffer(d.Target.Group, s.Lead.Name)
}

// addBrokerOfInstance keeps the broker id that a diagnosis found for an instance.
func (m *move) addBrokerOfInstance(id *int32) {
	if id != nil && len(m.state.Subjects) == 1 && m.state.Subjects[0].Kind == SubjectInstance {
		m.state.Subjects = append(m.state.Subjects, Broker(*id))
	}
}

// judgeDiagnosis splits off what belongs to another incident, and judges the rest by whether the trouble has ended.
func (m *move) judgeDiagnosis(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state
	finding := diagnosis.Primary()

	m.adoptGroup(finding)
	standing := m.markConsequence(Assess(diagnosis, state.leadSubject(), traits))

	if state.Diagnosis == nil {
		m.showFirstVerdict(diagnosis, standing)
		state.FirstAt = m.now
		m.reply(Say{Line: LineVerdict, Now: state.Diagnosis, Late: true}) // dropped if the card still waits in the outbox
		return
	}

	hasLeft := m.leaveCardToBrokers(diagnosis, standing)
	if hasLeft {
		return
	}

	hasEnded := state.hasRecovered() || state.isBetweenFlaps()
	isIndependent := state.isIndependent(finding) || (standing.ByBroker && hasEnded)
	findsNothing := !finding.Class.Decides() && standing.State != diagnose.Unwell

	if state.hasClusterCause() && (isIndependent || findsNothing) {
		standing = state.clearCause(diagnosis, standing)
	}
	if standing.State != "" && state.awaitsBrokerOfCache(diagnosis, traits) {
		standing.markPending()
	}

	splits := isIndependent && state.isNews(diagnosis, standing)
	if splits {
		m.splitAlerts(finding)
	}

	switch {
	case isIndependent && !state.Lead.isGroup():
		m.recordStanding(standing)
		state.Waking = false
		state.Over = hasEnded
	case splits || state.Lead.isOtherGroupThan(finding):
		m.requestEditIf(state.hasUndiagnosedAlert())
		state.Waking = false
	case hasEnded:
		m.judgeAfterEnd(diagnosis, standing)
	default:
		m.judgeOpen(diagnosis, standing)
	}
}

// showFirstVerdict puts the first verdict of an occurrence on the card.
func (m *move) showFirstVerdict(diagnosis diagnose.Diagnosis, standing Standing) {
	if m.state.isOver() && standing.showsTrouble(Standing{}) { // the verdict came after the alert's end
		m.reopen(false)
	}

	standing = m.recordStanding(standing)
	m.showVerdict(verdict{diagnosis, standing.Urgency})
	m.shown = true
}

// isNews reports whether an independent finding deserves a message of its own: it is trouble
// that the incident doesn't know, or answers an alert that has just fired.
func (s *State) isNews(diagnosis diagnose.Diagnosis, standing Standing) bool {
	finding := diagnosis.Primary()
	known := s.LeadStanding()
	areAlertsLate := s.hasOnlyLateAlerts(finding)

	switch {
	case isOfGroup(finding) && finding.Subject != s.Lead.String():
		// A process that is gone sends no requests, so its loss can't be what an alert on errors has counted. Assess
		// ignores such a loss in a Streams application, so the group is assessed as if it were one.
		standing = Assess(diagnosis, groupOf(finding), Traits{Streams: true})
		known = Standing{Evicted: later(s.Since, s.Gone)}
	case !s.Lead.isGroup():
		return !areAlertsLate
	case isFetchSessionTrouble(finding) && s.hasFiring(Alert.CountsFetchErrors): // the group's health doesn't show that
		return true
	}

	return standing.showsTrouble(known) || (s.Waking && !areAlertsLate)
}

func groupOf(f diagnose.Finding) Subject {
	return Subject{SubjectGroup, subjects.Parse(f.Subject).Name}
}

// adoptGroup makes the group that a verdict found the incident's lead, if the alert is about members or lag and names
// no group. A card can measure only a group that it is about.
func (m *move) adoptGroup(finding diagnose.Finding) {
	state := &m.state

	isUndecided := !state.Ailed() && (!state.hasCause() || isOfGroup(state.cause()))
	lacksGroup := !state.Lead.isGroup() && (state.Kind == KindMembership || state.Kind == KindLag)
	isGroupsTrouble := isOfGroup(finding) && finding.Urgency.Exceeds(diagnose.UrgencyUnknown)
	if !isUndecided || !lacksGroup || !isGroupsTrouble {
		return
	}

	state.Lead = groupOf(finding)
	state.Standings = nil

	if !state.About(state.Lead) {
		state.Subjects = append(state.Subjects, state.Lead)
	}
}

// judgeOpen puts the latest diagnosis on an open card, unless it shows only a consequence of the card's cause, its
// remedy, its recovery or a gap in the evidence. The urgency is always that of the lead's standing.
func (m *move) judgeOpen(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	cause := state.cause()
	finding := diagnosis.Primary()
	before := state.LeadStanding()

	if wait := state.findColourWait(standing, m.now); wait > 0 {
		m.awaitNextCheck(wait)
		return
	}

	standing = m.adoptLoss(standing)
	standing = m.recordStanding(standing)

	neverAiled := !standing.Course.Ailed
	hasCause := cause.Class.Decides()
	takesCard := standing.State == diagnose.Unwell &&
		(!state.explainsAsConsequence(finding, before, standing) || state.isOutlastedBy(finding, standing))

	switch {
	case neverAiled && hasCause && state.findsOnlyTheEnd(finding):
		state.Gone = m.now
		m.requestEdit()
	case neverAiled && hasCause && isOfGroup(cause) && standing.isObscured():
		// It was too early to tell, and now the evidence is missing. The card stays as it is.
	case neverAiled, takesCard && !m.needsSecondCheck(finding, standing):
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = true
	case takesCard:
		m.awaitSecondCheck(diagnosis, standing)
	case standing.State != diagnose.Well:
		m.keepCause(diagnosis, standing)
	case isOwnEviction(cause, finding, standing) && !forgetsLoop(cause, finding): // it says that the member is back
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = standing.Course.Stopped.IsZero()
	case standing.LacksHungMember(): // the card stays open for that consumer, but the outage is over
		m.reviseUrgency(diagnose.Today)
	}
}

// alertLingers is how long an alert may fire on after its cause has gone: rules look back some
// minutes, and Alertmanager tells an end with its next group interval.
const alertLingers = 15 * time.Minute

// judgeAfterEnd tells a relapse from an alert that is late, or that has another cause.
func (m *move) judgeAfterEnd(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	cause := state.cause()
	finding := diagnosis.Primary()

	known := state.recallAfterEnd("", state.leadSubject())
	isWorseUnmeasured := standing.State == "" && cause.Subject == finding.Subject && isMoreUrgent(cause, finding)
	hasTrouble := standing.showsTrouble(known) || isWorseUnmeasured
	isMeasuredWell := state.Ailed() && standing.State == diagnose.Well

	wasWoken := state.Waking
	hasNewAlert := state.hasUndiagnosedAlert()
	isAlertUnanswered := hasNewAlert && !state.hasOnlyLateAlerts(finding)
	alertOutlivesCause := !state.hasOnlyOwnAlerts() && !state.Flapping && m.now.Sub(state.Gone) >= alertLingers

	state.Waking = false

	switch {
	case hasTrouble && (state.Ailed() || wasWoken), isAlertUnanswered && !isMeasuredWell:
		m.showRelapse(diagnosis, standing)

	case state.Ailed(), standing.ByBroker: // the recovery holds
		former := state.standingOf("", groupOf(cause))
		standing = m.recordStanding(standing)
		if !standing.Course.Ailed && former.Course.Ailed {
			state.Lead = former.Subject // the other group led only to see whether it has relapsed
		}

		state.Over = !state.Flapping
		if alertOutlivesCause || isAlertUnanswered { // this card keeps its cause, and the alert gets its own
			m.moveAlerts(func(a Alert) bool { return !a.IsOwn() })
		}

		m.requestEditIf(hasNewAlert)

	case hasTrouble, alertOutlivesCause, !state.isOver() && !state.findsOnlyTheEnd(finding):
		m.reopen(false) // no trouble had been measured, so the end was no recovery
		fallthrough

	case cause.Class == finding.Class:
		m.recordStanding(standing)
		m.reviseVerdict(verdict{diagnosis: diagnosis})
		m.shown = true

	default:
		m.recordStanding(standing)
		state.Over = true
	}
}

// showRelapse begins a new occurrence with a diagnosis, and replies unless that is harmless or the card was flapping.
func (m *move) showRelapse(diagnosis diagnose.Diagnosis, standing Standing) {
	state := &m.state
	wasFlapping := state.Flapping

	named := diagnosis
	if standing.Remedy && !standing.HasStopped() { // the last remedy is no cause of new lag
		named = *state.Diagnosis
	}

	m.reopen(true)
	m.showFirstVerdict(named, standing)

	if !named.At.Equal(diagnosis.At) {
		m.shown = false
		m.isNamed = false
	}

	if diagnosis.Primary().Urgency != diagnose.NothingToDo && !wasFlapping {
		m.reply(Say{
			Line:       LineRefired,
			Occurrence: state.Occurrence,
			Now:        state.Diagnosis,
			Broadcast:  m.policy.BroadcastRefired,
		})
	}
}

// hasOnlyLateAlerts reports whether the firing alerts only report the trouble that has just ended, or the restart that
// fixed it.
func (s *State) hasOnlyLateAlerts(finding diagnose.Finding) bool {
	cause := s.cause()
	hasJustEnded := s.LastLook.Sub(s.Gone) < alertLingers

	switch {
	case isRestart(finding) && (cause.Class.Is(diagnose.FullCache) || s.countRolled() > 0):
		return !s.hasRecovered() || hasJustEnded
	case !s.Waking:
		return false
	case s.hasOnlyOwnAlerts() && s.Lead.isGroup():
		return true
	case !hasJustEnded, !s.Ailed():
		return false
	case namesTrouble(finding) && !isSameTrouble(cause, finding), s.isOfUnknownGroup(finding): // other trouble
		return false
	}

	needsOwnAnswer := func(a Alert) bool { return !a.IsOwn() && (!canExplain(cause, a) || a.Rank() == WorstRank) }
	return !s.hasFiring(needsOwnAnswer)
}

// namesTrouble reports whether a finding has a cause that isn't measured to be harmless.
func namesTrouble(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Urgency != diagnose.NothingToDo
}
