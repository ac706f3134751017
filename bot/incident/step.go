package incident

import (
	"slices"
	"time"
)

// New returns the state of an incident that has had no event. The first event
// must be a [Delivered] with a firing alert.
func New(id, cluster string, kind Kind) State {
	return State{ID: id, Cluster: cluster, Kind: kind}
}

// Step applies one event. The state that went in is not changed.
func (p Policy) Step(s State, e Event, now time.Time) (State, []Effect) {
	m := p.begin(s, now)
	if s.Phase == Closed {
		m.ignoreAlerts(e)
		return m.state, m.effects
	}
	e.apply(m)
	return m.finish()
}

// move holds the state and the effects while one event is applied. An event only records what it
// says; what follows from that is decided once, in finish.
type move struct {
	policy  Policy
	state   State
	now     time.Time
	effects []Effect
	// checked says that a diagnosis came in, shown that it is all on the card.
	checked, shown bool
	// isNamed says that it has become the incident's Diagnosis.
	isNamed bool
	// outageGrew says that it found a group's outage greater than people know it.
	outageGrew bool
	// awaitsCheck says that it doesn't count until the next one agrees.
	awaitsCheck bool
	lastCheck   lastCheck
	// outageAt and outageFrom are those of [Examined].
	outageAt, outageFrom time.Time
	// needsEdit says that the card has changed.
	needsEdit bool
	// checkNow asks for a diagnosis without the usual gap, and wantedChecks holds the wishes for a later one.
	checkNow     bool
	wantedChecks []time.Time
}

func (p Policy) begin(s State, now time.Time) *move {
	m := &move{policy: p, state: s.clone(), now: now}
	m.state.upgrade()
	return m
}

// finish derives the stage, the decision on each outage, the pages, the mention, the card and the next diagnosis, in this order.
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

// progressLines are the replies that tell how the trouble goes. A closed card gets none of them.
var progressLines = []Line{LineChanged, LineWorse, LineStep, LineFixed, LineResolved, LineRefired}

// reply adds a reply. The card shows whatever one says.
func (m *move) reply(s Say) {
	if m.needsEdit = true; m.state.Dismissal == nil || !slices.Contains(progressLines, s.Line) {
		m.addEffect(s)
	}
}

// requestEdit notes that the words of the card have changed.
func (m *move) requestEdit() { m.needsEdit = true }

// requestEditIf is reword where something has changed.
func (m *move) requestEditIf(changed bool) {
	if changed {
		m.requestEdit()
	}
}

// figuresEvery is the least time between two edits that change only figures.
const figuresEvery = time.Minute

// refreshCard edits the card: at once if words changed, and once a minute for figures alone. The evidence
// in the thread stays as it is until the conclusion changes.
func (m *move) refreshCard() {
	m.requestEditIf(m.checked && !m.awaitsCheck && !m.state.isOver() && m.now.Sub(m.state.Edited) >= figuresEvery)
	if !m.needsEdit {
		return
	}

	if m.state.Edited = m.now; m.state.updateConclusion() {
		m.addEffect(ShowDetails{})
	}
	if !slices.Contains(m.effects, Effect(OpenRoot{})) {
		m.addEffect(EditRoot{})
	}
}

// slotOf returns the place of a timer's number.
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

func (m *move) setTimer(k TimerKind, at time.Time) {
	m.state.Timers.Last++
	*m.state.Timers.slotOf(k) = m.state.Timers.Last
	m.addEffect(SetTimer{k, m.state.Timers.Last, at})
}

var onTimer = map[TimerKind]func(*move){
	TimerLook:    func(m *move) { m.state.NextLook, m.checkNow = time.Time{}, true },
	TimerNews:    (*move).askSenderIfDue,
	TimerClose:   (*move).closeIncident,
	TimerSilence: (*move).checkAfterSilence,
}

func (e TimerDue) apply(m *move) {
	if current := m.state.Timers.slotOf(e.Timer); *current == e.Seq && e.Seq != 0 {
		*current = 0
		onTimer[e.Timer](m)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// earliest returns the first of the times that aren't zero, and zero without one.
func earliest(all ...time.Time) (first time.Time) {
	for _, t := range all {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}
