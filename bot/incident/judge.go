package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// What a diagnosis does to the card.

func (e Diagnosed) apply(m *move) { Examined{Diagnosed: e}.apply(m) }

func (e Examined) apply(m *move) {
	s := &m.state
	d := e.Diagnosis
	if (len(d.Findings) == 0 && !s.Gathers()) || !m.endCheck(e.Seq) {
		return
	}
	defer m.noteTurn(s.readAppearance(), e.EvidenceID)

	advised := s.advisedClass()
	m.lastCheck = lastCheck{s.Kept, s.Present, s.Rival}
	m.requestEditIf(s.Trouble != "")
	s.forget(oneCheck)
	m.checked = true
	m.outageAt = e.OutageAt
	m.outageFrom = e.OutageFrom
	s.EndedBefore = later(s.EndedBefore, e.EndedBefore)
	m.checkWithin(time.Duration(d.NextLookSeconds) * time.Second)

	if !s.Gathers() && !s.isAboutFormerLead(d) {
		m.addBrokerOfInstance(d.Target.Broker)
		m.answerAlerts(d)
		m.noteBrokerFindings(d)

		related := s.relateToAllAlerts(d)
		if m.adoptBrokers(related) {
			e.Traits = Traits{} // they are the group's
		}

		m.judgeDiagnosis(s.putShownCauseFirst(related), e.Traits)
	}

	m.keepOrSplitOthers(e.Others)
	s.Kept = s.Ailed() && !m.shown
	m.noteLatest(d)
	m.followHealth(e)
	m.splitFailedRestart(d)
	m.adoptJoined()
	m.noteAlongside(e.Beginnings)
	m.checkSteps(e)
	m.requestEditIf(advised != s.advisedClass() || (e.Skipped != "" && m.shown)) // the card has another next step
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

// judgeDiagnosis sets aside what belongs to another incident, and judges the rest by the stage.
func (m *move) judgeDiagnosis(d diagnose.Diagnosis, t Traits) {
	s, f := &m.state, d.Primary()
	m.adoptGroup(f)
	x := m.markConsequence(Assess(d, s.leadSubject(), t))

	if s.Diagnosis == nil {
		m.showFirstVerdict(d, x)
		s.FirstAt = m.now
		m.reply(Say{Line: LineVerdict, Now: s.Diagnosis, Late: true})
		return
	}

	if m.leaveCardToBrokers(d, x) {
		return
	}

	ended := s.hasRecovered() || s.isBetweenFlaps()
	independent := s.isIndependent(f) || (x.ByBroker && ended)
	if s.hasClusterCause() && (independent || (!f.Class.Decides() && x.State != diagnose.Unwell)) {
		x = s.clearCause(d, x)
	}

	if x.State != "" && s.awaitsBrokerOfCache(d, t) {
		x.State = diagnose.HealthUnknown
		x.Pending = true
	}

	splits := independent && s.isNews(d, x)
	if splits {
		m.splitAlerts(f)
	}

	switch {
	case independent && !s.Lead.isGroup():
		m.recordStanding(x)
		s.Waking = false
		s.Over = ended
	case splits || s.Lead.isOtherGroupThan(f):
		m.requestEditIf(s.hasUndiagnosedAlert())
		s.Waking = false
	case ended:
		m.judgeAfterEnd(d, x)
	default:
		m.judgeOpen(d, x)
	}
}

// showFirstVerdict puts the first verdict of an occurrence on the card.
func (m *move) showFirstVerdict(d diagnose.Diagnosis, x Standing) {
	if m.state.isOver() && x.showsTrouble(Standing{}) { // it came after the alert's end
		m.reopen(false)
	}
	m.showVerdict(verdict{d, m.recordStanding(x).Urgency})
	m.shown = true
}

// isNews reports whether an independent finding deserves a message of its own: it is trouble
// that the incident doesn't know, or answers an alert that has just fired.
func (s *State) isNews(d diagnose.Diagnosis, x Standing) bool {
	f := d.Primary()
	known := s.LeadStanding()
	late := s.hasOnlyLateAlerts(f)

	switch {
	case isOfGroup(f) && f.Subject != s.Lead.String():
		// A process that is gone sends no requests, so it moves no counter that an alert is on.
		x = Assess(d, groupOf(f), Traits{Streams: true})
		known = Standing{Evicted: later(s.Since, s.Gone)}
	case !s.Lead.isGroup():
		return !late
	case isFetchSessionTrouble(f) && s.hasFiring(Alert.CountsFetchErrors): // the group's health doesn't show that
		return true
	}

	return x.showsTrouble(known) || (s.Waking && !late)
}

func groupOf(f diagnose.Finding) Subject {
	return Subject{SubjectGroup, subjects.Parse(f.Subject).Name}
}

// adoptGroup makes the incident about the group that its verdict found, where the alert is
// about members or lag and names none. A card that shows a group without being about it can't measure it.
func (m *move) adoptGroup(f diagnose.Finding) {
	s := &m.state
	open := !s.Ailed() && (!s.hasCause() || isOfGroup(s.cause()))
	lacksGroup := !s.Lead.isGroup() && slices.Contains([]Kind{KindMembership, KindLag}, s.Kind)

	if open && lacksGroup && isOfGroup(f) && f.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		if s.Lead, s.Standings = groupOf(f), nil; !s.About(s.Lead) {
			s.Subjects = append(s.Subjects, s.Lead)
		}
	}
}

// judgeOpen puts the latest diagnosis on the card, unless that shows only an effect of the card's cause, its remedy, its
// recovery or a gap in the evidence. The urgency is always that of the lead's standing.
func (m *move) judgeOpen(d diagnose.Diagnosis, x Standing) {
	s, was, f, before := &m.state, m.state.cause(), d.Primary(), m.state.LeadStanding()
	if wait := s.findColourWait(x, m.now); wait > 0 {
		m.awaitNextCheck(wait)
		return
	}

	x = m.recordStanding(m.adoptLoss(x))
	leads := x.State == diagnose.Unwell && (!s.explainsAsConsequence(f, before, x) || s.isOutlastedBy(f, x))
	switch {
	case !x.Course.Ailed && was.Class.Decides() && s.findsOnlyTheEnd(f):
		s.Gone = m.now
		m.requestEdit()
	case !x.Course.Ailed && isOfGroup(was) && was.Class.Decides() && x.isObscured(): // it was too early to tell, and now nothing tells
	case !x.Course.Ailed, leads && !m.needsSecondCheck(f, x):
		m.reviseVerdict(verdict{d, x.Urgency})
		m.shown = true
	case leads:
		m.awaitSecondCheck(d, x)
	case x.State != diagnose.Well:
		m.keepCause(d, x)
	case isOwnEviction(was, f, x) && !forgetsLoop(was, f): // it says that the member is back
		m.reviseVerdict(verdict{d, x.Urgency})
		m.shown = x.Course.Stopped.IsZero()
	case x.LacksHungMember(): // the card stays open for that consumer, but the outage is over
		m.reviseUrgency(diagnose.Today)
	}
}

// alertLingers is how long an alert may fire on after its cause has gone: rules look back some
// minutes, and Alertmanager tells an end with its next group interval.
const alertLingers = 15 * time.Minute

// judgeAfterEnd tells a relapse from an alert that is late, or that has another cause.
func (m *move) judgeAfterEnd(d diagnose.Diagnosis, x Standing) {
	s, was, f, known := &m.state, m.state.cause(), d.Primary(), m.state.recallAfterEnd("", m.state.leadSubject())
	trouble := x.showsTrouble(known) || (x.State == "" && was.Subject == f.Subject && isMoreUrgent(was, f))
	waking, flapping, undiagnosed := s.Waking, s.Flapping, s.hasUndiagnosedAlert()
	unanswered := undiagnosed && !s.hasOnlyLateAlerts(f)
	outlived := !s.hasOnlyOwnAlerts() && !flapping && m.now.Sub(s.Gone) >= alertLingers

	switch s.Waking = false; {
	case trouble && (s.Ailed() || waking), unanswered && !(s.Ailed() && x.State == diagnose.Well):
		named := d
		if x.Remedy && !x.HasStopped() { // the last remedy is no cause of new lag
			named = *s.Diagnosis
		}

		m.reopen(true)
		m.showFirstVerdict(named, x)
		if !named.At.Equal(d.At) {
			m.shown = false
			m.isNamed = false
		}

		if f.Urgency != diagnose.NothingToDo && !flapping {
			m.reply(Say{Line: LineRefired, Occurrence: s.Occurrence, Now: s.Diagnosis, Broadcast: m.policy.BroadcastRefired})
		}
	case s.Ailed(), x.ByBroker:
		if former := s.standingOf("", groupOf(was)); !m.recordStanding(x).Course.Ailed && former.Course.Ailed {
			s.Lead = former.Subject // this group led only to see whether it has relapsed
		}
		if s.Over = !flapping; outlived || unanswered { // this card keeps its cause, and the alert gets its own
			m.moveAlerts(func(a Alert) bool { return !a.IsOwn() })
		}

		m.requestEditIf(undiagnosed)
	case trouble, outlived, !s.isOver() && !s.findsOnlyTheEnd(f): // nothing had been measured that could recover
		m.reopen(false)
		fallthrough
	case was.Class == f.Class:
		m.recordStanding(x)
		m.reviseVerdict(verdict{diagnosis: d})
		m.shown = true
	default:
		m.recordStanding(x)
		s.Over = true
	}
}

// hasOnlyLateAlerts reports whether the firing alerts only report the trouble that has just ended, or the restart that
// fixed it.
func (s *State) hasOnlyLateAlerts(f diagnose.Finding) bool {
	was := s.cause()
	justEnded := s.LastLook.Sub(s.Gone) < alertLingers
	switch {
	case isRestart(f) && (was.Class.Is(diagnose.FullCache) || s.countRolled() > 0):
		return !s.hasRecovered() || justEnded
	case !s.Waking:
		return false
	case s.hasOnlyOwnAlerts() && s.Lead.isGroup():
		return true
	}

	otherTrouble := namesTrouble(f) && !isSameTrouble(was, f)
	needsOwnAnswer := func(a Alert) bool { return !a.IsOwn() && (!canExplain(was, a) || a.Rank() == WorstRank) }

	return justEnded && s.Ailed() && !otherTrouble && !s.isOfUnknownGroup(f) && !s.hasFiring(needsOwnAnswer)
}

// namesTrouble reports whether a finding has a cause that isn't measured to be harmless.
func namesTrouble(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Urgency != diagnose.NothingToDo
}
