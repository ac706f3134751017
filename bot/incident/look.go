package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// When the next check is made. Exported names and the configuration call a check a look.

func (e LookAsked) apply(m *move) {
	m.state.Edited = time.Time{} // so that the result edits the card, even if only figures change
	m.checkNow = !m.state.Looking
	m.personAsks = e.By != ""
}

// checkWithin asks for the incident to be diagnosed again after at most the given wait.
func (m *move) checkWithin(wait time.Duration) {
	m.wantedChecks = append(m.wantedChecks, m.now.Add(wait))
}

// isDiagnosed reports whether the bot checks Kafka for this incident at all. A closed incident gets no checks. Nor does
// a card that only lists unrelated alerts, except the card for the alerts that exceed the limit on Slack threads.
func (s *State) isDiagnosed() bool { return s.Phase != Closed && (!s.Gathers() || s.Kind == KindRest) }

// awaitsVerdict reports whether the card still waits for its first diagnosis. A card that only lists alerts never gets
// one, and doesn't wait.
func (s *State) awaitsVerdict() bool { return s.Diagnosis == nil && !s.Gathers() }

// startCheck asks for a new diagnosis of the incident from fresh Kafka data, if one is wanted and none is running. A
// check that isn't wanted at once also waits until the configured minimum time since the last check has passed.
func (m *move) startCheck() {
	state := &m.state
	state.Again = (state.Again || m.checkNow) && state.isDiagnosed()

	isTooSoon := !m.checkNow && m.now.Sub(state.LastLook) < m.policy.MinGap
	if !state.Again || state.Looking || isTooSoon {
		return
	}

	state.Looking = true
	state.Again = false
	state.Timers.Look = 0
	state.NextLook = time.Time{}
	state.LookSeq++

	target, scan := state.Target()
	if target.Group != "" && !state.Gathers() {
		state.Lead = Subject{SubjectGroup, target.Group}
	} else if state.haveBrokersAiled() { // a group that the brokers' trouble hit may have led meanwhile
		state.Lead = Subject{}
	}

	isFirst := state.awaitsVerdict() || state.Waking
	trigger := state.pickTriggerAlert()

	// The first check must read the metrics anew if it is for an alert or for brokers, because only the very last
	// scrape may show the trouble.
	needsFreshMetrics := isFirst && (trigger != nil || target.Group == "")

	m.addEffect(Look{
		Seq: state.LookSeq,
		Request: diagnose.Request{
			Target:     target,
			Trigger:    trigger,
			Scan:       scan,
			Unresolved: state.findUnresolvedInstance(),
			Routine:    !m.personAsks && !needsFreshMetrics,
		},
		First: isFirst,
	})
}

// endCheck records that the check with the sequence number seq has delivered its result, so that the next check can be
// scheduled. It returns false and changes nothing if the result of this check or of a later one has already arrived.
// The result is then stale.
func (m *move) endCheck(seq int64) bool {
	if seq <= m.state.SeenSeq {
		return false
	}

	m.state.Looking = m.state.Looking && seq != m.state.LookSeq
	m.state.SeenSeq = seq
	m.state.LastLook = m.now
	m.state.NextLook = time.Time{}

	return true
}

// scheduleCheck sets the timer for when the bot next reads Kafka and diagnoses the incident again. It picks the
// earliest time at which anything needs a check, but keeps a minimum gap between checks. A timer that is due sooner
// stays as it is. The timer is cleared if the incident is over and needs no follow-up.
func (m *move) scheduleCheck() {
	state := &m.state
	if state.Looking || !state.isDiagnosed() {
		return
	}

	if state.isOver() && !state.Again && !m.needsFollowUp() {
		state.Timers.Look = 0
		state.NextLook = time.Time{}
		return
	}

	at := timeline.Later(m.now.Add(m.policy.MinGap), m.findEarliestWantedCheck())
	if state.Again {
		at = timeline.Later(state.LastLook.Add(m.policy.MinGap), m.now)
		state.Again = false
	}

	isSooner := !timeline.EarliestKnown(state.NextLook, at).Equal(state.NextLook)
	if isSooner {
		state.NextLook = at
		m.setTimer(TimerLook, at)
	}
}

// findEarliestWantedCheck returns when the incident has to be diagnosed next. That is the earliest of these times: a
// done step is to be judged, a mention is due, health is to be measured again, a group's pause becomes long enough to
// be a stall, checkWithin has asked for a check, the bot has to decide whether to page, or the regular schedule has a
// check.
func (m *move) findEarliestWantedCheck() time.Time {
	state := &m.state

	wanted := []time.Time{
		state.CheckBy(),
		state.Mention.At,
		timeline.Later(state.LastLook, state.PutOff).Add(state.healthInterval()),
		state.LeadStanding().findVerdictDue(),
	}
	wanted = append(wanted, m.wantedChecks...)
	wanted = append(wanted, state.listDecidingChecks()...)
	wanted = slices.DeleteFunc(wanted, func(at time.Time) bool { return !at.After(state.LastLook) })

	wanted = append(wanted, m.policy.nextLook(state.Since, m.now))
	return timeline.EarliestKnown(wanted...)
}

// confirmWithin is how soon the next check comes after one whose result needs a second check to confirm it.
const confirmWithin = 20 * time.Second

// healthInterval returns how soon the next check has to measure the health of the card's groups or brokers. That is 1 s
// for newly reported trouble that no check has measured, and 20 s if a stopped group seems to recover, or more or less
// of it has stopped. It is 1 min while trouble lasts or a result is awaited, and 0 if nothing on the card depends on
// health.
func (s *State) healthInterval() time.Duration {
	switch {
	case s.hasUnchecked():
		return time.Second
	case s.IsAiling() && slices.ContainsFunc(s.listAiled(), Standing.mayBeRecovering),
		slices.ContainsFunc(s.Standings, Standing.isChangingExtent):
		return confirmWithin
	case s.Ailed() && !s.isOver(),
		s.awaitsFix(),
		s.LeadStanding().Pending,
		s.hasBotAlertOnUnmeasured(),
		s.isCutOffFromGroup():
		return time.Minute
	}

	return 0
}

// needsFollowUp reports whether the bot has to check Kafka again although the incident is resolved. The check may have
// to judge a playbook step that somebody did, confirm a fix or a diagnosis that was only provisional, or see whether
// the cause has gone along with the alert.
func (m *move) needsFollowUp() bool {
	state := &m.state

	switch {
	case !state.CheckBy().IsZero():
		return true
	case m.now.Sub(state.Ended) >= m.policy.Confirm:
		return false
	case state.awaitsFix(), state.hasStray():
		return true
	case state.Ailed(), state.Over, state.Diagnosis == nil:
		return false
	}

	isCheckedSinceEnd := state.LastLook.After(state.Ended)
	return !isCheckedSinceEnd || state.cause().Confidence == diagnose.Provisional
}

func (e LookFailed) apply(m *move) {
	state := &m.state

	isNew := m.endCheck(e.Seq)
	if !isNew {
		return
	}

	if state.hasUndiagnosedAlert() {
		m.reopenUndiagnosed()
	}
	if state.awaitsVerdict() && state.Trouble == "" {
		m.reply(Say{Line: LineTrouble, Trouble: e.Trouble, Late: true})
	}

	state.Trouble = e.Trouble
	state.Waking = false
	m.requestEdit()

	lastMeasured := state.Since
	for i := range state.Standings {
		standing := &state.Standings[i]
		standing.Course.Wells = 0
		standing.Pending = false
		lastMeasured = timeline.Later(standing.At, lastMeasured)
	}

	// Checks may fail for good, as on a cluster that is no longer configured. If no alert fires either, nothing else
	// would ever close the incident.
	if !state.isAlerting() && m.now.Sub(lastMeasured) > m.policy.Reopen {
		m.closeIncident()
	}
}
