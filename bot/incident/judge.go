package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// This file decides what the result of a check does to the incident's card in Slack. It answers three questions in
// turn:
//
//  1. Which of the findings belong on this card? See troubles.go for brokers, and others.go for groups.
//  2. Which cards get the other findings? See strays.go.
//  3. What does the card show now? See judgeOpen, or relapse.go once the card has ended.

func (e Diagnosed) apply(m *move) { Examined{Diagnosed: e}.apply(m) }

// apply updates the incident with the result of a check. It first decides which cause the card shows. It then decides
// whether the card's other groups still belong on it, whether the trouble is over, and whether the playbook steps that
// people have done have helped.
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
	m.isRoutine = true
	m.elsewhere = e.Elsewhere
	m.outageAt = e.OutageAt
	m.outageFrom = e.OutageFrom
	state.EndedBefore = timeline.Later(e.EndedBefore, state.EndedBefore)
	m.checkWithin(time.Duration(diagnosis.NextCheckSeconds) * time.Second)

	if !state.Gathers() && !state.isAboutFormerLead(diagnosis) {
		m.takeDiagnosis(diagnosis, e.Traits)
	}

	m.keepOrSplitOthers(e.Others)
	state.Kept = state.Ailed() && !m.shown
	m.noteLatest(diagnosis)

	m.followHealth(e)
	m.noteBrokerElsewhere()
	m.dropEndedOutages()
	m.adoptJoined()
	m.noteAlongside(e.Beginnings)
	m.checkSteps(e)
	m.noteQuestion(e.Question)

	hasOtherNextStep := advisedBefore != state.advisedClass() || (e.Skipped != "" && m.shown)
	m.requestEditIf(hasOtherNextStep)
}

// takeDiagnosis applies the result of a check to the incident. It notes which of the firing alerts the diagnosis
// explains, and then decides which cause the card shows. traits are what the check has measured, such as the group's
// offsets and the offline brokers.
func (m *move) takeDiagnosis(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state
	hadEnded := state.hasRecovered()
	toldOfBrokers := state.BrokerFindings

	m.addBrokerOfInstance(diagnosis.Target.Broker)
	m.answerAlerts(diagnosis)
	m.noteBrokerFindings(diagnosis)

	traits.Returning = slices.Concat(traits.Returning, state.LeadStanding().Traits.Offline)

	related := state.relateToAllAlerts(diagnosis)
	hasAdopted := m.adoptBrokers(related)
	if hasAdopted {
		traits = Traits{} // they describe the group, and the card is now about brokers
	}

	m.judgeDiagnosis(related, traits)
	m.followSlots(diagnosis, traits)

	if hadEnded && state.hasRecovered() { // an ended card keeps showing the caches as they were
		state.BrokerFindings = toldOfBrokers
	} else {
		m.leaveCachesToTheirCards()
	}
}

// judgeDiagnosis takes the diagnosis of a check that has just finished, and decides which cause and state of health the
// card in Slack shows from now on. It picks one of three ways to do so: for the card's first diagnosis, for a card
// about a fault of brokers, topics or connectors, and for a card about a consumer group or without a cause.
func (m *move) judgeDiagnosis(diagnosis diagnose.Diagnosis, traits Traits) {
	m.adoptGroup(diagnosis.Primary())
	m.handOverOutage(diagnosis)
	diagnosis = m.leaveOutOfflineBroker(diagnosis, traits)

	switch {
	case m.state.Diagnosis == nil:
		m.judgeFirst(diagnosis, traits)
	case m.state.hasClusterCause():
		m.judgeTroubles(diagnosis, traits)
	default:
		m.judgeLead(diagnosis, traits)
	}
}

// judgeFirst puts the first diagnosis on the card. The headline is normally the diagnosis's top finding. But if the
// card was opened for a fault that another card's check had found, such as a full disk, the finding about that fault
// comes first.
func (m *move) judgeFirst(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state

	isWanted := func(f diagnose.Finding) bool { return isTrouble(f) && hasKey(f, state.firstAlert().Trouble) }
	diagnosis = withLead(diagnosis, slices.IndexFunc(diagnosis.Findings, isWanted))
	m.nameCause(verdict{diagnosis: diagnosis})

	// Findings that aren't this card's get no cards of their own before the second check, because this card may yet be
	// merged into another.
	var own []int
	if state.hasClusterCause() {
		own, _ = m.sortFindings(diagnosis)
		m.followTroubles(diagnosis, traits, own)
	}

	shown := leadWithOwn(diagnosis, own)
	m.showFirstVerdict(shown, m.assessLead(shown, traits).raiseToWorst(diagnosis, own))
	state.FirstAt = m.now
	m.reply(Say{Line: LineVerdict, Now: state.Diagnosis, Late: true}) // dropped if the card still waits in the outbox
}

// judgeTroubles updates a card about brokers, topics or connectors after a check. Such a check may find several faults
// at once. The card shows the top finding among those that belong to it, and unrelated faults, such as a full disk
// during a rolling restart, are given to other cards.
func (m *move) judgeTroubles(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state

	own, others := m.sortFindings(diagnosis)
	m.followTroubles(diagnosis, traits, own)

	guests := m.placeStrays(diagnosis, own, others)
	own = slices.Sorted(slices.Values(slices.Concat(own, guests)))
	m.returnToCache()

	ranked := diagnosis
	diagnosis = leadWithOwn(ranked, state.keepToShownCache(ranked, own))
	standing := state.assessTroubles(diagnosis, traits, len(own) > 0).raiseToWorst(ranked, own)

	finding := diagnosis.Primary()
	findsNothing := !finding.Class.Decides() && !isOfGroup(finding)
	if len(own) > 0 || findsNothing {
		m.judgeOwn(diagnosis, standing)
		return
	}

	// The leading finding isn't this card's. placeStrays has left it alone if it is a group's trouble or harmless. It
	// may still be why an alert fires, and that alert then gets its own card.
	isExpected := state.coversRestart(finding, m.now) || state.isBystander(finding)
	isPlaced := isExpected || (isTrouble(finding) && !isOfGroup(finding))
	if (state.Waking || !isPlaced) && state.deservesOwnCard(diagnosis, standing) {
		m.splitAlerts(finding)
	}

	m.recordOnly(standing)
}

// judgeLead updates the card of a consumer group, or a card that has no cause yet, after a check. If the top finding is
// about different trouble than the card, such as another group's, the alerts that this finding explains move to a new
// card.
func (m *move) judgeLead(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state
	finding := diagnosis.Primary()
	standing := m.takeStallsAsFlaps(m.assessLead(diagnosis, traits))

	hasLeft := m.leaveCardToBrokers(diagnosis, standing)
	if hasLeft {
		return
	}

	isOther := state.isOtherTrouble(finding) || (standing.ByBroker && state.hasEnded())
	needsOwnCard := isOther && state.deservesOwnCard(diagnosis, standing)
	if needsOwnCard {
		m.splitAlerts(finding)
	}

	switch {
	case isOther && !state.Lead.isGroup():
		m.recordOnly(standing)
	case needsOwnCard, state.Lead.isOtherGroupThan(finding):
		state.Waking = false
	default:
		m.judgeOwn(diagnosis, standing)
	}
}

func (m *move) assessLead(diagnosis diagnose.Diagnosis, traits Traits) Standing {
	return m.markConsequence(Assess(diagnosis, m.state.leadSubject(), traits))
}

// recordOnly stores whether a check found the card's group or cluster healthy, without changing the card's headline. It
// is used when the diagnosis's top finding is about a separate fault, which belongs on another card.
func (m *move) recordOnly(standing Standing) {
	m.state.Over = m.state.hasEnded()
	m.state.Waking = false
	m.recordStanding(standing)
}

// judgeOwn updates the card after a check whose diagnosis is about this card's trouble, and not about a separate fault.
// An open card may change the cause or the urgency that it shows. A card that has ended may reopen, if the diagnosis
// shows that the trouble is back.
func (m *move) judgeOwn(diagnosis diagnose.Diagnosis, standing Standing) {
	if m.state.hasEnded() {
		m.judgeAfterEnd(diagnosis, standing)
	} else {
		m.judgeOpen(diagnosis, standing)
	}
}

// showFirstVerdict puts the first diagnosis of a new spell of trouble on the card, and stores the health that the check
// measured. The alert may have resolved while the check was running. If the check found trouble all the same, the
// incident is reopened.
func (m *move) showFirstVerdict(diagnosis diagnose.Diagnosis, standing Standing) {
	if m.state.isOver() && standing.showsTrouble(Standing{}) { // the verdict came after the alert's end
		m.reopen(false)
	}

	standing = m.recordStanding(standing)
	m.showVerdict(verdict{diagnosis, standing.Urgency})
	m.shown = true
}

// judgeOpen decides whether an open card shows the latest diagnosis or keeps its cause.
//
// The card keeps its cause if the diagnosis only shows what followed: a group that is empty after an eviction, the
// restart that is to fix it, its recovery, or a gap in the evidence. Either way, the card's urgency follows the health
// that this check has measured.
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
	takesCard := standing.State == diagnose.Unhealthy &&
		(!state.explainsAsConsequence(finding, before, standing) || state.isOutlastedBy(finding, standing))

	switch {
	case standing.Sign.Kind == diagnose.SignRepeatedStalls && standing.State == diagnose.Healthy:
		m.beginLullBetweenStalls(diagnosis, standing)
	case neverAiled && hasCause && state.findsOnlyTheEnd(finding):
		state.Gone = m.now
		m.requestEdit()
	case neverAiled && hasCause && isOfGroup(cause) && standing.isObscured():
		// The earlier checks were too early to tell whether the group is unwell, and this one lacks the evidence. The
		// card stays as it is.
	case followsAnswer(cause, finding, before, standing): // whoever answered sees the card change, and needs no reply
		m.showVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = standing.State == diagnose.Unhealthy || standing.Course.Stopped.IsZero()
	case !neverAiled && state.isSymptomOf(finding, standing):
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = standing.State == diagnose.Unhealthy || standing.Course.Stopped.IsZero()
	case neverAiled, takesCard && !m.needsSecondCheck(finding, standing):
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = true
	case takesCard:
		m.awaitSecondCheck(diagnosis, standing)
	case standing.State != diagnose.Healthy:
		m.keepCause(diagnosis, standing)
	case isOwnEviction(cause, finding, standing) && !forgetsLoop(cause, finding): // it may add that the member is back
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = standing.Course.Stopped.IsZero()
	case isEndOfLongPoll(cause, finding):
		m.reviseVerdict(verdict{diagnosis, standing.Urgency})
		m.shown = true
	case standing.LacksHungMember(): // the card stays open for that consumer, but the outage is over
		m.reviseUrgency(diagnose.Today)
	}
}

// isEndOfLongPoll reports whether the card shows a consumer that hangs in a batch, and the new finding says that this
// batch has finished, shortly before max.poll.interval.ms would have evicted the consumer.
func isEndOfLongPoll(cause, finding diagnose.Finding) bool {
	return cause.Class == diagnose.SlowBatch && finding.Class == diagnose.NearEviction && finding.Subject == cause.Subject
}
