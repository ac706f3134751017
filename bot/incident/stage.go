package incident

import (
	"slices"
	"time"
)

// Phase is where an incident stands, as it is stored and counted. The zero value has had no event yet.
type Phase string

// The phases.
const (
	Firing   Phase = "firing"
	Partly   Phase = "partly_resolved"
	Resolved Phase = "resolved"
	Unknown  Phase = "unknown"
	Closed   Phase = "closed"
)

// Stage is one of the states in the diagram in docs/slack.md. It is derived, and never stored.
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

// Stage returns where the incident stands.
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

// isOver reports whether the incident is resolved or closed.
func (s *State) isOver() bool { return s.Phase == Resolved || s.Phase == Closed }

// hasRecovered reports whether the trouble is over, although alerts may still fire.
func (s *State) hasRecovered() bool { return s.isOver() || !s.Gone.IsZero() }

// recoveredAt is when measured trouble was over. It is zero while that lasts, and where none was measured.
func (s *State) recoveredAt() time.Time {
	if !s.Ailed() {
		return time.Time{}
	}
	return s.Gone
}

// IsAiling reports whether trouble was measured and is not over: the card is not green then.
func (s State) IsAiling() bool { return s.Ailed() && !s.hasRecovered() }

// enter sets the phase, and the timer that closes a thread which nothing keeps open.
func (m *move) enter(phase Phase) {
	m.state.Phase = phase
	m.state.Timers.Close = 0
	if phase == Resolved || phase == Unknown {
		m.setTimer(TimerClose, m.now.Add(m.policy.Reopen))
	}
}

// settleStage runs after every event, and moves the incident to its next stage if that is due.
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

// postIfConfirmed posts the card once an alert fires or a diagnosis confirms the trouble. If a
// diagnosis doesn't, the incident closes without a message.
func (m *move) postIfConfirmed() {
	state := &m.state

	switch {
	case state.Ailed() && !state.seesOnlyRestart(), state.isAlerting(), state.Gathers():
		state.Hidden = false
		m.effects = slices.Insert(m.effects, 0, Effect(OpenRoot{}))
	case m.checked:
		m.closeIncident()

		// There is no card to edit or to reply to. Only what was split off lives on.
		m.needsEdit = false
		m.checked = false
		m.effects = slices.DeleteFunc(m.effects, func(effect Effect) bool {
			_, isSplit := effect.(Split)
			return !isSplit
		})
	}
}

// firstCheckWithin is how long an alert's end waits for the first verdict.
const firstCheckWithin = time.Minute

// mayEnd reports whether nothing keeps the incident open: no alert, no trouble, no open question.
func (m *move) mayEnd() bool {
	state := &m.state

	switch {
	case state.isAlerting(), state.Waking, state.Hidden, state.IsAiling():
		return false
	case state.hasUnchecked(), state.hasBotAlertOnUnmeasured(), state.isCutOffFromGroup():
		return false
	case state.Ailed() && (state.Again || state.Looking): // its health may be a minute old
		return false
	case state.Kind == KindEarlier:
		return !state.hasFiring(func(Alert) bool { return true })
	case state.Diagnosis == nil && state.Looking && m.now.Sub(state.Since) < firstCheckWithin:
		return false
	}

	isPending := func(x Standing) bool { return x.Pending }
	return state.hasRecovered() || !slices.ContainsFunc(state.Standings, isPending)
}

// resolveIncident ends the incident. It may come back until its thread closes.
func (m *move) resolveIncident() {
	m.state.Ended = m.now
	m.state.Timers.News = 0
	m.endWatcherAlerts()
	m.replyOverIfInvolved()
	m.state.ToldOver = true // an alert that comes late ends it again
	m.enter(Resolved)
	m.checkWithin(time.Minute)
	m.requestEdit()
}

// markUnknown marks an incident whose alerts were neither repeated nor resolved, and about which
// Alertmanager can't be asked.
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
