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
		m.ignoreAlerts(e)
		return m.s, m.out
	}
	m.adoptStored()
	switch e := e.(type) {
	case Delivered:
		m.applyDelivery(e)
	case MovedOut:
		m.removeAlert(e)
	case Diagnosed:
		m.applyDiagnosis(Examined{Diagnosed: e})
	case Examined:
		m.applyDiagnosis(e)
	case Retired:
		m.retireGroup(e)
	case WatcherMuted:
		m.syncWatcherSilence(e.Muted)
	case LookFailed:
		m.applyFailedLook(e)
	case TimerDue:
		m.fireTimer(e)
	case Asked:
		m.applySenderAnswer(e)
	case Acknowledged:
		m.acknowledge(e)
	case Released:
		m.releaseAcknowledgement()
	case Silenced:
		m.beginSilence(e, !m.s.isAlerting())
	case Corrected:
		m.recordCorrection(e)
	case LookAsked:
		if m.s.Edited = (time.Time{}); !m.s.Looking {
			m.requestDiagnosis()
		}
	case StepDone:
		m.recordStep(e)
	}
	return m.s, m.out
}

// move holds the state and the effects while one event is applied.
type move struct {
	p   Policy
	s   State
	now time.Time
	out []Effect
	// reworded says that the card's words have changed, newlyUrgent that another subject than the
	// lead has become Act now, untold that its trouble began after the last mention.
	reworded, newlyUrgent, untold bool
}

func (m *move) addEffect(e Effect) { m.out = append(m.out, e) }

// editCard asks for one edit of the card, however many things changed.
func (m *move) editCard() {
	m.s.Edited = m.now
	if !slices.Contains(m.out, Effect(EditRoot{})) && !slices.Contains(m.out, Effect(OpenRoot{})) {
		m.addEffect(EditRoot{})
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

func (m *move) applyDelivery(e Delivered) {
	c := changes{repeat: e.Repeat, alerting: m.s.isAlerting()}
	if m.s.Phase == "" {
		c.opened = 1
		m.s.Opened, m.s.Since, m.s.Occurrence = m.now, m.now, 1
	} else if i := slices.IndexFunc(e.Alerts, func(a Placed) bool { return m.s.firesAnew(a.Alert) }); i >= 0 && m.s.isOver() {
		m.wakeForAlert(e.Alerts[i].Alert)
		c.reopened = true
	}
	for _, a := range e.Alerts {
		m.applyAlert(a, &c)
	}
	m.addGroupKey(e.GroupKey)
	if e.Truncated != m.s.Truncated && e.Truncated > 0 {
		m.s.Truncated, c.text = e.Truncated, true
	}
	m.s.LastNews = m.now
	c.news = true
	m.settlePhase(c)
	m.askAboutRemainingAlerts(e)
}

func (m *move) addGroupKey(key string) {
	if key != "" && !slices.Contains(m.s.GroupKeys, key) && len(m.s.GroupKeys) < maxKeys {
		m.s.GroupKeys = append(m.s.GroupKeys, key)
	}
}

func (m *move) findAlert(fingerprint string) int {
	return slices.IndexFunc(m.s.Alerts, func(a Alert) bool { return a.Fingerprint == fingerprint })
}

func (m *move) applyAlert(a Placed, c *changes) {
	i := m.findAlert(a.Fingerprint)
	decide := func(d Decision, r Reason) { m.addEffect(Decided{a.Fingerprint, a.Name, d, r}) }
	switch {
	case i < 0 && !a.Firing:
		decide(Ignored, WhyNeverFired)
	case i < 0 && len(m.s.Alerts) >= maxAlerts:
		m.s.Truncated++
		decide(Dropped, WhyOverLimit)
	case i < 0:
		m.addAlert(a, c)
		if c.opened > 0 {
			decide(Opened, a.Why)
		} else {
			decide(JoinedIt, a.Why)
		}
	default:
		decide(m.updateAlert(i, a.Alert, c))
	}
}

func (m *move) addAlert(a Placed, c *changes) {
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

// settlePhase sets the phase after alerts have changed, and asks for the edit and the diagnosis that follow from it.
func (m *move) settlePhase(c changes) {
	switch {
	case c.opened > 0:
		m.openIncident()
		return
	case m.s.isOver():
		return
	case m.mayEnd():
		m.resolveIncident()
		return
	}
	if m.s.Phase == Unknown && c.news {
		m.s.Timers.Close = 0
		m.addEffect(Say{Line: LineNewsAgain})
		m.editCard()
	}
	m.s.Phase = Firing
	if firing, done := m.s.Counts(); firing > 0 && done > 0 {
		m.s.Phase = Partly
	}
	if m.s.Hidden && m.s.isAlerting() {
		m.s.Hidden = false
		m.addEffect(OpenRoot{})
	}
	m.announceHigherSeverity()
	switch {
	case c.reopened:
		m.requestDiagnosis()
	case c.added+c.refired > 0, c.resolved > 0 && !m.s.isAlerting() && m.s.IsAiling():
		m.lookBy(m.now)
	}
	if c.added+c.refired > 0 && !c.alerting || c.reopened {
		m.scheduleSenderCheck()
	}
	if (c.added+c.refired+c.resolved > 0 || c.text) && !m.s.Waking {
		m.editCard()
	}
}

func (m *move) openIncident() {
	if !slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Firing }) {
		return
	}
	m.s.Phase = Firing
	m.s.Peak, _ = m.findPeakSeverity()
	if m.s.Hidden = !m.s.isAlerting() && !m.s.Gathers(); !m.s.Hidden {
		m.addEffect(OpenRoot{})
	}
	m.requestDiagnosis()
	m.scheduleSenderCheck()
}

func (m *move) findPeakSeverity() (top int, severity string) {
	for _, a := range m.s.Alerts {
		if r := rankSeverity(a.Severity); a.Firing && !a.Watcher && r > top {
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
	m.addEffect(Look{
		Seq:     m.s.LookSeq,
		Request: diagnose.Request{Target: t, Trigger: m.s.pickTriggerAlert(), Scan: scan, Unresolved: m.s.findUnresolvedInstance()},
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
		m.setTimer(TimerLook, at)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (m *move) setTimer(k TimerKind, at time.Time) {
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
	m.addEffect(SetTimer{k, n, at})
}

func (m *move) applyFailedLook(e LookFailed) {
	if e.Seq <= m.s.SeenSeq {
		return
	}
	m.endLook(e.Seq)
	if m.s.Waking && m.s.isAlerting() {
		m.reopenUndiagnosed()
	}
	if m.s.Diagnosis == nil && m.s.Trouble == "" && !m.s.Gathers() {
		m.addEffect(Say{Line: LineTrouble, Trouble: e.Trouble, Late: true})
	}
	m.s.Trouble, m.s.Waking = e.Trouble, false
	measured := m.s.Since
	for i, x := range m.s.Standings {
		m.s.Standings[i].Course.Wells, m.s.Standings[i].Pending, measured = 0, false, later(measured, x.At)
	}
	if !m.s.isAlerting() && m.now.Sub(measured) > m.p.Reopen { // such as a cluster that is no longer configured
		m.closeIncident()
		return
	}
	m.editCard()
	if !m.s.isOver() && m.mayEnd() {
		m.resolveIncident()
	}
	m.scheduleNextLook(0)
}

func (m *move) endLook(seq int64) {
	m.s.SeenSeq = seq
	if seq == m.s.LookSeq {
		m.s.Looking = false
	}
	m.s.LastLook = m.now
}

// addBrokerOfInstance keeps the broker id that a diagnosis found for an instance.
func (m *move) addBrokerOfInstance(id *int32) {
	if id == nil || len(m.s.Subjects) != 1 || m.s.Subjects[0].Kind != SubjectInstance {
		return
	}
	if b := Broker(*id); !slices.Contains(m.s.Subjects, b) {
		m.s.Subjects = append(m.s.Subjects, b)
	}
}

// scheduleNextLook schedules the next diagnosis: at once if one was asked for while the last ran.
func (m *move) scheduleNextLook(soon int) {
	switch {
	case m.s.Looking:
	case m.s.Again:
		m.s.Again = false
		m.lookBy(m.now)
	default:
		m.planLook(soon)
	}
}

// planLook sets the timer for the next diagnosis to the earliest of the schedule, a step's check, a mention, the next
// health check, and soon: the seconds that the last diagnosis asked for, 0 = none.
func (m *move) planLook(soon int) {
	check := m.s.CheckBy()
	if m.s.isOver() && !m.needsFollowUp() && check.IsZero() {
		m.s.Timers.Look, m.s.NextLook = 0, time.Time{}
		return
	}
	at := m.p.nextLook(m.s.Since, m.now)
	if !check.IsZero() && check.Before(at) {
		at = later(check, m.now.Add(m.p.MinGap))
	}
	if again, wanted := m.findNextMention(); wanted && again.Before(at) {
		at = later(again, m.now.Add(m.p.MinGap))
	}
	for _, wait := range []time.Duration{time.Duration(soon) * time.Second, m.s.healthDue()} {
		if wish := m.now.Add(max(wait, m.p.MinGap)); wait > 0 && wish.Before(at) {
			at = wish
		}
	}
	m.setTimer(TimerLook, at)
}

// healthDue is how soon health has to be measured again, 0 where nothing depends on it.
func (s State) healthDue() time.Duration {
	const ailing, confirming = time.Minute, 20 * time.Second
	switch {
	case s.hasUnchecked():
		return time.Second
	case s.IsAiling() && slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Ailed && x.State == diagnose.Well && !x.HasRecovered() }):
		return confirming
	case s.Ailed() && !s.isOver(), s.Fix.isPending(), s.LeadStanding().Pending, s.hasOwnAlertOnUnmeasured():
		return ailing
	}
	return 0
}
