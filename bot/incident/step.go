package incident

import (
	"slices"
	"time"
)

// New returns the empty state of a new incident, which then changes only through events such as an alert or a finished
// check. The first event must be a [Delivered], which is the arrival of alerts, and one of those alerts must be firing.
func New(id, cluster string, kind Kind) State {
	return State{ID: id, Cluster: cluster, Kind: kind}
}

// Step advances an incident by one event, such as an alert's arrival, a check's result or a click in Slack. It returns
// the incident's new state, and the actions that the caller has to carry out, such as editing the card or starting a
// check. The given state is not changed.
func (p Policy) Step(s State, e Event, now time.Time) (State, []Effect) {
	m := p.begin(s, now)
	if s.Phase == Closed {
		m.ignoreAlerts(e)
		return m.state, m.effects
	}

	e.apply(m)
	return m.finish()
}

// move is the working state of one call of [Policy.Step]: a copy of the incident, and the effects collected so far. An
// event's method apply only records what happened. What follows from that, such as mentions, pages and the card's edit,
// is decided afterwards in finish.
type move struct {
	policy  Policy
	state   State
	now     time.Time
	effects []Effect
	// checked says that the event brought a diagnosis. shown says that the card shows that diagnosis, instead of
	// keeping the cause that an earlier one named.
	checked, shown bool
	// isNamed says that the event's diagnosis has become [State.Diagnosis].
	isNamed bool
	// outageGrew says that the check found more of a group stopped than people know of.
	outageGrew bool
	// awaitsCheck says that the card ignores this check's result until the next check agrees.
	awaitsCheck bool
	lastCheck   lastCheck
	// outageAt and outageFrom are when an outage of brokers was last seen and when it began. elsewhere has the faults
	// that other cards are about. All three are copied from the [Examined] event.
	outageAt, outageFrom time.Time
	elsewhere            Elsewhere
	// isRoutine says that the event only brings alerts or a check's result, and is no action of a person.
	isRoutine bool
	// needsEdit says that the card has changed.
	needsEdit bool
	// checkNow asks for a check at once, without waiting for [Policy.MinGap]. wantedChecks are the times at which later
	// checks are wanted.
	checkNow     bool
	wantedChecks []time.Time
	// personAsks says that a person has asked for the check, and waits for its result.
	personAsks bool
}

func (p Policy) begin(s State, now time.Time) *move {
	m := &move{policy: p, state: s.clone(), now: now}
	m.state.upgrade()
	return m
}

// finish runs after every event, such as an alert, a check's result or a click in Slack. It returns the incident's new
// state, and the actions that the caller has to carry out.
//
// In this order, it moves the incident to its next stage, starts a check that is due, updates which trouble people have
// been told of, applies announced maintenance, ends the bot's silences if they would hide a new or worse outage,
// decides for each outage whether to notify people, begins and ends pages, mentions the people on call, edits the card,
// and sets the timer for the next check.
func (m *move) finish() (State, []Effect) {
	if m.state.Phase == "" {
		return m.state, m.effects
	}

	m.settleStage()
	m.startCheck()
	m.reviewKnown()
	m.followPlan()
	m.expireOutgrownSilence()
	m.decideOutages()
	m.followPages()
	m.mentionIfDue()
	m.refreshCard()
	m.scheduleCheck()

	return m.state, m.effects
}

func (m *move) addEffect(e Effect) { m.effects = append(m.effects, e) }

// progressLines are the replies that report how the trouble develops. A card that somebody has closed gets none of
// them.
var progressLines = []Line{LineChanged, LineWorse, LineStep, LineFixed, LineResolved, LineRefired}

// reply asks for a reply in the incident's Slack thread, and for an edit of the card, which shows whatever a reply
// says. If a person has closed the card, replies on how the trouble develops, such as that it got worse or was
// resolved, are left out.
func (m *move) reply(say Say) {
	m.requestEdit()

	isMuted := m.state.Dismissal != nil && slices.Contains(progressLines, say.Line)
	if !isMuted {
		m.addEffect(say)
	}
}

// takeReplies withdraws the Slack thread replies of the given kinds that the present event has queued so far, and
// returns them. It is used when one reply makes another needless. For example, a mention of the people on call replaces
// the reply that the trouble got worse.
func (m *move) takeReplies(lines ...Line) (taken []Say) {
	m.effects = slices.DeleteFunc(m.effects, func(effect Effect) bool {
		say, isReply := effect.(Say)
		if !isReply || !slices.Contains(lines, say.Line) {
			return false
		}

		taken = append(taken, say)
		return true
	})

	return taken
}

// requestEdit marks the card's text as changed, so that its Slack message is edited once the present event has been
// handled. Several calls during one event lead to a single edit.
func (m *move) requestEdit() { m.needsEdit = true }

func (m *move) requestEditIf(changed bool) {
	if changed {
		m.requestEdit()
	}
}

// refreshCard asks for the card to be edited in Slack: at once if its words have changed, and only now and then if just
// figures such as the lag have. The reply with the evidence is edited only when the conclusion changes.
func (m *move) refreshCard() {
	state := &m.state
	if m.needsEdit {
		state.Reworded = m.now
	}

	hasNewFigures := m.checked && !m.awaitsCheck && !state.isOver()
	m.requestEditIf(hasNewFigures && state.areFiguresDue(m.now))
	if !m.needsEdit || m.staysAsItEnded() {
		return
	}

	state.Edited = m.now

	hasNewConclusion := state.updateConclusion()
	if hasNewConclusion {
		m.addEffect(ShowDetails{})
	}

	isBeingPosted := slices.Contains(m.effects, Effect(OpenRoot{}))
	if !isBeingPosted {
		m.addEffect(EditRoot{})
	}
}

// slotOf returns the field with the sequence number of the incident's pending timer of this kind, such as the timer for
// its next check. Setting a timer stores a new number there, so a replaced timer that still fires with an older number
// is ignored.
func (t *Timers) slotOf(k TimerKind) *int64 {
	switch k {
	case TimerLook:
		return &t.Look
	case TimerNews:
		return &t.News
	case TimerClose:
		return &t.Close
	case TimerSilence:
		return &t.Silence
	}

	return new(int64)
}

func (m *move) setTimer(kind TimerKind, at time.Time) {
	m.state.Timers.Last++
	*m.state.Timers.slotOf(kind) = m.state.Timers.Last
	m.addEffect(SetTimer{kind, m.state.Timers.Last, at})
}

var onTimer = map[TimerKind]func(*move){
	TimerLook:    (*move).checkOnSchedule,
	TimerNews:    (*move).askSenderIfDue,
	TimerClose:   (*move).closeIncident,
	TimerSilence: (*move).handleSilenceEnd,
}

func (e TimerDue) apply(m *move) {
	current := m.state.Timers.slotOf(e.Timer)
	if e.Seq == 0 || *current != e.Seq {
		return
	}

	*current = 0
	onTimer[e.Timer](m)
}

func (m *move) checkOnSchedule() {
	m.state.NextLook = time.Time{}
	m.checkNow = true
}
