package incident

import (
	"slices"
	"time"
)

// Phase says whether an incident is firing, partly resolved, resolved, without news of its alerts, or closed for good.
// It is stored, and metrics count incidents by it. It is empty before the first event.
type Phase string

// The phases.
const (
	Firing   Phase = "firing"
	Partly   Phase = "partly_resolved"
	Resolved Phase = "resolved"
	Unknown  Phase = "unknown"
	Closed   Phase = "closed"
)

// Stage is where an incident is in its life, as people see it in Slack: from not yet posted, through open and over, to
// closed. It is worked out from [Phase] and other fields of [State], and never stored.
type Stage string

// The stages.
const (
	// StageChecking: only the watcher has reported it, and nothing is posted.
	StageChecking Stage = "checking"
	// StageOpen: the card is posted, and shows its urgency.
	StageOpen Stage = "open"
	// StageDismissed: somebody closed the card, and the trouble isn't known to be over.
	StageDismissed Stage = "dismissed"
	// StageSeemsOver: the trouble is over, and an alert still fires.
	StageSeemsOver Stage = "seems_over"
	StageOver      Stage = "over"
	// StageNoNews: nobody can say whether its alerts still fire.
	StageNoNews Stage = "no_news"
	// StageClosed is final.
	StageClosed Stage = "closed"
)

var stageOfPhase = map[Phase]Stage{Resolved: StageOver, Unknown: StageNoNews, Closed: StageClosed}

// Stage returns where the incident is in its life, as people see it in Slack. Its card is not yet posted, open, or
// dismissed by a person. Or the trouble seems over while an alert still fires, or is over, or nobody can say whether
// the alerts still fire. The last stage is closed, which is final.
func (s State) Stage() Stage {
	if stage, found := stageOfPhase[s.Phase]; found {
		return stage
	}

	switch {
	case s.Hidden:
		return StageChecking
	case !s.Gone.IsZero():
		return StageSeemsOver
	case s.Dismissal != nil:
		return StageDismissed
	}

	return StageOpen
}

func (s *State) isOver() bool { return s.Phase == Resolved || s.Phase == Closed }

// hasRecovered reports whether checks have found the incident's trouble in Kafka to be over, or the incident is
// resolved or closed. Its alerts may still fire, because they often resolve some minutes after the recovery.
func (s *State) hasRecovered() bool { return s.isOver() || !s.Gone.IsZero() }

// recoveredAt returns when checks found the trouble to be over. It is zero while the trouble lasts, and if no check
// ever measured any.
func (s *State) recoveredAt() time.Time {
	if !s.Ailed() {
		return time.Time{}
	}
	return s.Gone
}

// IsAiling reports whether the bot's checks of Kafka have found something on the card unwell, such as a group that has
// stopped consuming, and haven't seen it recover yet. A firing alert alone doesn't make it true.
func (s State) IsAiling() bool { return s.Ailed() && !s.hasRecovered() }

// enter sets [State.Phase]. If the incident is now resolved, or nothing is known of its alerts any more, enter also
// starts a timer. After [Policy.Reopen], that timer closes the incident for good, so that later trouble gets a new
// thread.
func (m *move) enter(phase Phase) {
	m.state.Phase = phase
	m.state.Timers.Close = 0
	if phase == Resolved || phase == Unknown {
		m.setTimer(TimerClose, m.now.Add(m.policy.Reopen))
	}
}

// settleStage runs after every event, such as an alert, a finished check or a pressed button, and updates the
// incident's status. It posts a card that was waiting for confirmation, reopens a card that somebody closed if the
// trouble has got worse, and resolves the incident once its alerts and its trouble have ended. Otherwise an open
// incident is marked as firing, or as partly resolved if only some of its alerts have ended.
func (m *move) settleStage() {
	switch m.state.Stage() {
	case StageChecking:
		m.postIfConfirmed()
	case StageDismissed:
		m.reinstateIfWorse()
	case StageNoNews:
		if m.state.IsAiling() { // measured trouble counts, even without news of the alert
			m.enter(Firing)
			m.requestEdit()
		}
	case StageOver, StageClosed:
		return
	case StageOpen, StageSeemsOver:
	}

	switch firing, ended := m.state.Counts(); {
	case m.mayEnd():
		m.resolveIncident()
	case m.state.Phase == Unknown, m.state.Phase == Closed:
	case min(firing, ended) > 0:
		m.enter(Partly)
	default:
		m.enter(Firing)
	}
}

// postIfConfirmed handles an incident that has no Slack message yet. It posts the card once an alert fires, or a
// diagnosis confirms the trouble. If a check has finished without confirming it, the incident closes and nothing is
// ever posted.
func (m *move) postIfConfirmed() {
	state := &m.state

	switch {
	case state.Ailed() && !state.seesOnlyRestart(), state.isAlerting(), state.Gathers():
		state.Hidden = false
		m.effects = slices.Insert(m.effects, 0, Effect(OpenRoot{}))
	case m.checked:
		m.closeIncident()

		// The incident was never posted, so there is no card to edit or to reply to. Only the effects that move alerts
		// to other incidents remain.
		m.needsEdit = false
		m.checked = false
		m.effects = slices.DeleteFunc(m.effects, func(effect Effect) bool {
			_, isSplit := effect.(Split)
			return !isSplit
		})
	}
}

// firstCheckWithin is how long an incident stays open for its first verdict, if its alerts resolve before that verdict
// has come.
const firstCheckWithin = time.Minute

// mayEnd reports whether the incident can be marked as resolved in Slack. That needs three things: no alert fires, the
// checks find no group or broker on the card still in trouble, and no check is running or awaited that could still find
// trouble.
func (m *move) mayEnd() bool {
	state := &m.state

	switch {
	case state.isAlerting(), state.Waking, state.Hidden, state.IsAiling():
		return false
	case state.hasUnchecked(), state.hasBotAlertOnUnmeasured(), state.isCutOffFromGroup():
		return false
	case state.Ailed() && (state.Again || state.Looking): // wait for the check: the last one may be a minute old
		return false
	case state.Kind == KindEarlier:
		return !state.hasFiring(func(Alert) bool { return true })
	case state.Diagnosis == nil && state.Looking && m.now.Sub(state.Since) < firstCheckWithin:
		return false
	}

	isPending := func(x Standing) bool { return x.Pending }
	return state.hasRecovered() || !slices.ContainsFunc(state.Standings, isPending)
}

// resolveIncident marks the incident as resolved, once no alert fires and no measured trouble goes on. It asks for an
// edit of the card and for one more check within a minute. If people were involved, a reply in the Slack thread tells
// them that the trouble is over. The incident can still reopen until its thread closes.
func (m *move) resolveIncident() {
	m.state.Ended = m.now
	m.state.Timers.News = 0
	m.endWatcherAlerts()
	m.replyOverIfInvolved()
	m.state.ToldOver = true // a late alert must not bring a second reply about the end
	m.enter(Resolved)
	m.checkWithin(time.Minute)
	m.requestEdit()
}

// markUnknown sets the incident's phase to Unknown, and says once in the Slack thread that there is no news. It is used
// when the incident's alerts have been neither repeated nor resolved in time, and Alertmanager can't be asked whether
// they still fire.
func (m *move) markUnknown() {
	if m.state.Phase != Unknown {
		m.reply(Say{Line: LineUnknown, Lasted: m.now.Sub(m.state.LastNews)})
		m.enter(Unknown)
	}
}

func (m *move) closeIncident() {
	m.enter(Closed)
	m.state.ClosedAt = m.now
	m.state.Looking = false
	m.state.Again = false
	m.state.NextLook = time.Time{}
	m.state.Timers = Timers{Last: m.state.Timers.Last}
	m.requestEdit()
}
