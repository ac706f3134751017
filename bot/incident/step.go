package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// New returns the state of an incident that has had no event. The first event
// must be a [Delivered] with a firing alert.
func New(id, cluster string, kind Kind) State {
	return State{ID: id, Cluster: cluster, Kind: kind}
}

// Step applies one event. The state that went in is not changed.
func (p Policy) Step(s State, e Event, now time.Time) (State, []Effect) {
	m := &move{p: p, s: s.clone(), now: now}
	if s.Phase == Closed {
		m.closed(e)
		return m.s, m.out
	}
	m.adoptStored()
	switch e := e.(type) {
	case Delivered:
		m.delivered(e)
	case MovedOut:
		m.movedOut(e)
	case Diagnosed:
		m.examined(Examined{Diagnosed: e})
	case Examined:
		m.examined(e)
	case Retired:
		m.retired(e)
	case WatcherMuted:
		m.watcherMuted(e.Muted)
	case LookFailed:
		m.lookFailed(e)
	case TimerDue:
		m.timer(e)
	case Asked:
		m.asked(e)
	case Acknowledged:
		m.acknowledged(e)
	case Released:
		m.released()
	case Silenced:
		m.silenced(e, !m.s.isAlerting())
	case Corrected:
		m.corrected(e)
	case LookAsked:
		if m.s.Edited = (time.Time{}); !m.s.Looking {
			m.requestDiagnosis()
		}
	case StepDone:
		m.stepDone(e)
	}
	return m.s, m.out
}

// move is one step in the making.
type move struct {
	p   Policy
	s   State
	now time.Time
	out []Effect
	// reworded says that the card's words have changed, newlyUrgent that another subject than the
	// lead has become Act now, untold that its trouble began after the last mention.
	reworded, newlyUrgent, untold bool
}

func (m *move) do(e Effect) { m.out = append(m.out, e) }

// edit asks for one edit however many things changed.
func (m *move) edit() {
	m.s.Edited = m.now
	if !slices.Contains(m.out, Effect(EditRoot{})) && !slices.Contains(m.out, Effect(OpenRoot{})) {
		m.do(EditRoot{})
	}
}

// changes counts what a delivery changed.
type changes struct {
	opened, added, refired, resolved int
	// reopened: an alert came after the end. alerting: one fired before the delivery.
	reopened, alerting bool
	// text: a summary changed. news: somebody said that it still fires.
	text, news bool
	// repeat: the sender only reminds.
	repeat bool
}

func (m *move) delivered(e Delivered) {
	c := changes{repeat: e.Repeat, alerting: m.s.isAlerting()}
	if m.s.Phase == "" {
		c.opened = 1
		m.s.Opened, m.s.Since, m.s.Occurrence = m.now, m.now, 1
	} else if i := slices.IndexFunc(e.Alerts, func(a Placed) bool { return m.s.firesAnew(a.Alert) }); i >= 0 && m.s.over() {
		m.wake(e.Alerts[i].Alert)
		c.reopened = true
	}
	for _, a := range e.Alerts {
		m.alert(a, &c)
	}
	if e.GroupKey != "" && !slices.Contains(m.s.GroupKeys, e.GroupKey) && len(m.s.GroupKeys) < maxKeys {
		m.s.GroupKeys = append(m.s.GroupKeys, e.GroupKey)
	}
	if e.Truncated != m.s.Truncated && e.Truncated > 0 {
		m.s.Truncated, c.text = e.Truncated, true
	}
	m.s.LastNews = m.now
	c.news = true
	m.settle(c)
	m.leftOver(e)
}

func (m *move) find(fingerprint string) int {
	return slices.IndexFunc(m.s.Alerts, func(a Alert) bool { return a.Fingerprint == fingerprint })
}

func (m *move) alert(a Placed, c *changes) {
	i := m.find(a.Fingerprint)
	decide := func(d Decision, r Reason) { m.do(Decided{a.Fingerprint, a.Name, d, r}) }
	switch {
	case i < 0 && !a.Firing:
		decide(Ignored, WhyNeverFired)
	case i < 0 && len(m.s.Alerts) >= maxAlerts:
		m.s.Truncated++
		decide(Dropped, WhyOverLimit)
	case i < 0:
		m.add(a, c)
		if c.opened > 0 {
			decide(Opened, a.Why)
		} else {
			decide(JoinedIt, a.Why)
		}
	default:
		decide(m.known(i, a.Alert, c))
	}
}

func (m *move) add(a Placed, c *changes) {
	c.added++
	in := a.Alert
	in.First, in.LastSeen, in.Occurrence, in.EndsAt = in.Summary, m.now, m.s.Occurrence, time.Time{}
	in.Joined = a.Why == WhyExplained
	if len(m.s.Alerts) >= maxShown && !in.IsOwn() {
		in.Labels, in.Summary, in.First, in.RunbookURL, in.SourceURL, in.Expression = nil, "", "", "", "", ""
		in.ClusterAdvice = ""
	}
	m.s.Alerts = append(m.s.Alerts, in)
	if m.s.Gathers() {
		return
	}
	into := &m.s.Subjects
	if in.Joined {
		into = &m.s.Joined
	}
	if !slices.Contains(*into, in.Subject) {
		*into = append(*into, in.Subject)
	}
}

// settle works out the phase after a change, and what to say about it.
func (m *move) settle(c changes) {
	switch {
	case c.opened > 0:
		m.open()
		return
	case m.s.over():
		return
	case m.mayEnd():
		m.resolve()
		return
	}
	if m.s.Phase == Unknown && c.news {
		m.s.Timers.Close = 0
		m.do(Say{Line: LineNewsAgain})
		m.edit()
	}
	m.s.Phase = Firing
	if firing, done := m.s.Counts(); firing > 0 && done > 0 {
		m.s.Phase = Partly
	}
	if m.s.Hidden && m.s.isAlerting() {
		m.s.Hidden = false
		m.do(OpenRoot{})
	}
	m.severity()
	switch {
	case c.reopened:
		m.requestDiagnosis()
	case c.added+c.refired > 0, c.resolved > 0 && !m.s.isAlerting() && m.s.IsAiling():
		m.lookBy(m.now)
	}
	if c.added+c.refired > 0 && !c.alerting || c.reopened {
		m.nextNews()
	}
	if (c.added+c.refired+c.resolved > 0 || c.text) && !m.s.Waking {
		m.edit()
	}
}

func (m *move) open() {
	if !slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing }) {
		return
	}
	m.s.Phase = Firing
	m.s.Peak, _ = m.peak()
	if m.s.Hidden = !m.s.isAlerting() && !m.s.Gathers(); !m.s.Hidden {
		m.do(OpenRoot{})
	}
	m.requestDiagnosis()
	m.nextNews()
}

func (m *move) peak() (top int, severity string) {
	for _, a := range m.s.Alerts {
		if r := rank(a.Severity); a.Firing && !a.Watcher && r > top {
			top, severity = r, a.Severity
		}
	}
	return top, severity
}

// requestDiagnosis asks for a diagnosis, or for another one after the one under way.
func (m *move) requestDiagnosis() {
	if m.s.Gathers() && m.s.Kind != KindRest {
		return
	}
	if m.s.Looking {
		m.s.Again = true
		return
	}
	m.s.Looking, m.s.Again = true, false
	m.s.LookSeq++
	m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
	t, scan := m.s.Target()
	if t.Group != "" && !m.s.Gathers() {
		m.s.Lead = Subject{SubjectGroup, t.Group}
	}
	m.do(Look{
		Seq:     m.s.LookSeq,
		Request: diagnose.Request{Target: t, Trigger: m.s.trigger(), Scan: scan, Unresolved: m.s.unresolved()},
		First:   m.s.Diagnosis == nil && !m.s.Gathers() || m.s.Waking,
	})
}

// lookBy asks for a look no later than at.
func (m *move) lookBy(at time.Time) {
	if m.s.Gathers() && m.s.Kind != KindRest {
		return
	}
	if m.s.Looking {
		m.s.Again = true
		return
	}
	if at = later(at, m.s.LastLook.Add(m.p.MinGap)); !at.After(m.now) {
		m.requestDiagnosis()
		return
	}
	if m.s.NextLook.IsZero() || at.Before(m.s.NextLook) {
		m.set(TimerLook, at)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (m *move) set(k TimerKind, at time.Time) {
	m.s.Timers.Last++
	n := m.s.Timers.Last
	switch k {
	case TimerLook:
		m.s.Timers.Look, m.s.NextLook = n, at
	case TimerNews:
		m.s.Timers.News = n
	case TimerClose:
		m.s.Timers.Close = n
	case TimerSilence:
		m.s.Timers.Silence = n
	}
	m.do(SetTimer{k, n, at})
}

func (m *move) lookFailed(e LookFailed) {
	if e.Seq <= m.s.SeenSeq {
		return
	}
	m.lookEnded(e.Seq)
	if m.s.Waking && m.s.isAlerting() {
		m.reopen()
	}
	if m.s.Diagnosis == nil && m.s.Trouble == "" && !m.s.Gathers() {
		m.do(Say{Line: LineTrouble, Trouble: e.Trouble, Late: true})
	}
	m.s.Trouble, m.s.Waking = e.Trouble, false
	measured := m.s.Since
	for i, x := range m.s.Standings {
		m.s.Standings[i].Course.Wells, m.s.Standings[i].Pending, measured = 0, false, later(measured, x.At)
	}
	if !m.s.isAlerting() && m.now.Sub(measured) > m.p.Reopen { // such as a cluster that is no longer configured
		m.close()
		return
	}
	m.edit()
	if !m.s.over() && m.mayEnd() {
		m.resolve()
	}
	m.after(0)
}

func (m *move) lookEnded(seq int64) {
	m.s.SeenSeq = seq
	if seq == m.s.LookSeq {
		m.s.Looking = false
	}
	m.s.LastLook = m.now
}

// name keeps the broker id that a diagnosis found for an instance.
func (m *move) name(id *int32) {
	if id == nil || len(m.s.Subjects) != 1 || m.s.Subjects[0].Kind != SubjectInstance {
		return
	}
	if b := Broker(*id); !slices.Contains(m.s.Subjects, b) {
		m.s.Subjects = append(m.s.Subjects, b)
	}
}

// after looks again at once when something happened meanwhile.
func (m *move) after(soon int) {
	switch {
	case m.s.Looking:
	case m.s.Again:
		m.s.Again = false
		m.lookBy(m.now)
	default:
		m.planLook(soon)
	}
}

// planLook sets the next look after one that ended. soon is the diagnosis's
// own wish in seconds, 0 = none.
func (m *move) planLook(soon int) {
	check := m.s.CheckBy()
	if m.s.over() && !m.followUp() && check.IsZero() {
		m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
		return
	}
	at := m.p.nextLook(m.s.Since, m.now)
	if !check.IsZero() && check.Before(at) {
		at = later(check, m.now.Add(m.p.MinGap))
	}
	if again, wanted := m.callAt(); wanted && again.Before(at) {
		at = later(again, m.now.Add(m.p.MinGap))
	}
	for _, wait := range []time.Duration{time.Duration(soon) * time.Second, m.s.healthDue()} {
		if wish := m.now.Add(max(wait, m.p.MinGap)); wait > 0 && wish.Before(at) {
			at = wish
		}
	}
	m.set(TimerLook, at)
}

// healthDue is how soon health has to be measured again, 0 where nothing depends on it.
func (s State) healthDue() time.Duration {
	const ailing, confirming = time.Minute, 20 * time.Second
	switch {
	case s.hasUnchecked():
		return time.Second
	case s.IsAiling() && slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Ailed && x.State == diagnose.Well && !x.HasRecovered() }):
		return confirming
	case s.Ailed() && !s.over(), s.Fix.isPending(), s.LeadStanding().Pending, s.hasUnmeasuredEcho():
		return ailing
	}
	return 0
}
