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
		return m.s, m.out
	}
	e.apply(m)
	return m.finish()
}

// move holds the state and the effects while one event is applied. An event only records what it
// says; what follows from that is decided once, in finish.
type move struct {
	p   Policy
	s   State
	now time.Time
	out []Effect
	// checked says that a diagnosis came in, shown that it is all on the card.
	checked, shown bool
	// isNamed says that it has become the incident's Diagnosis.
	isNamed bool
	// grew says that it found a group's outage greater than people know it.
	grew bool
	// awaitsCheck says that it doesn't count until the next one agrees.
	awaitsCheck bool
	lastCheck   lastCheck
	// outageAt and outageFrom are those of [Examined].
	outageAt, outageFrom time.Time
	// edit says that the card has changed.
	edit bool
	// lookNow asks for a diagnosis without the usual gap, and lookBy holds the wishes for a later one.
	lookNow bool
	lookBy  []time.Time
}

func (p Policy) begin(s State, now time.Time) *move {
	m := &move{p: p, s: s.clone(), now: now}
	m.s.upgrade()
	return m
}

// finish derives the stage, the decision on each outage, the pages, the mention, the card and the next diagnosis, in this order.
func (m *move) finish() (State, []Effect) {
	if m.s.Phase == "" {
		return m.s, m.out
	}

	m.settle()
	m.startLook()
	m.reviewKnown()
	m.followPlan()
	m.expireOutgrownSilence()
	m.decideOutages()
	m.followPages()
	m.mentionIfDue()
	m.refreshCard()
	m.planLook()

	return m.s, m.out
}

func (m *move) addEffect(e Effect) { m.out = append(m.out, e) }

// ofTheDiagnosis are the replies that tell how the trouble goes. A closed card gets none of them.
var ofTheDiagnosis = []Line{LineChanged, LineWorse, LineStep, LineFixed, LineResolved, LineRefired}

// say adds a reply. The card shows whatever one says.
func (m *move) say(s Say) {
	if m.edit = true; m.s.Dismissal == nil || !slices.Contains(ofTheDiagnosis, s.Line) {
		m.addEffect(s)
	}
}

// reword notes that the words of the card have changed.
func (m *move) reword() { m.edit = true }

// rewordIf is reword where something has changed.
func (m *move) rewordIf(changed bool) {
	if changed {
		m.reword()
	}
}

// figuresEvery is the least time between two edits that change only figures.
const figuresEvery = time.Minute

// refreshCard edits the card: at once if words changed, and once a minute for figures alone. The evidence
// in the thread stays as it is until the conclusion changes.
func (m *move) refreshCard() {
	m.rewordIf(m.checked && !m.awaitsCheck && !m.s.isOver() && m.now.Sub(m.s.Edited) >= figuresEvery)
	if !m.edit {
		return
	}

	if m.s.Edited = m.now; m.s.concludeAnew() {
		m.addEffect(ShowDetails{})
	}
	if !slices.Contains(m.out, Effect(OpenRoot{})) {
		m.addEffect(EditRoot{})
	}
}

// of returns the place of a timer's number.
func (t *Timers) of(k TimerKind) *int64 {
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
	m.s.Timers.Last++
	*m.s.Timers.of(k) = m.s.Timers.Last
	m.addEffect(SetTimer{k, m.s.Timers.Last, at})
}

var onTimer = map[TimerKind]func(*move){
	TimerLook:    func(m *move) { m.s.NextLook, m.lookNow = time.Time{}, true },
	TimerNews:    (*move).askSenderIfDue,
	TimerClose:   (*move).closeIncident,
	TimerSilence: (*move).checkAfterSilence,
}

func (e TimerDue) apply(m *move) {
	if current := m.s.Timers.of(e.Timer); *current == e.Seq && e.Seq != 0 {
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
