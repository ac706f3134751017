package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Event is something that happened to an incident. It only records what it says, and [Policy.Step] derives the rest.
type Event interface{ apply(*move) }

// Step applies an event to an incident, and returns the new state with what the caller has to do. plans are the planned
// work that may cover its cases. The given state isn't changed.
func (p Policy) Step(state State, event Event, plans []ledger.Plan, now time.Time) (State, []Effect) {
	if state.Phase == Closed {
		return state, nil
	}

	m := &move{policy: p, plans: plans, now: now, before: state, state: state}
	m.state.Cases = slices.Clone(state.Cases)
	m.followClock()

	event.apply(m)

	m.expireMutes()
	m.expireSilences()
	m.followPhase()
	m.followPlans()
	m.startCheck()
	m.tellChanges()
	m.decideHolds()
	m.endOutgrownSilence()
	m.followPages()
	m.mentionIfDue()
	m.logChanges()
	m.refreshCard()
	m.setTimer()
	m.trimDiagnoses()

	if m.state.Hidden {
		m.effects = slices.DeleteFunc(m.effects, isShown)
	}
	return m.state, m.effects
}

// move is the working state of one step.
type move struct {
	policy Policy
	plans  []ledger.Plan
	now    time.Time
	// state is a copy of before. Its cases may be changed in place, but the slices inside them are shared.
	before, state State
	effects       []Effect

	// checksNow asks for a check without waiting for [Policy.MinGap]. personAsks says that somebody waits for it.
	checksNow, personAsks bool
	// evidenceID is that of the diagnosis which the event brings.
	evidenceID   string
	planUndoneBy string
}

func (m *move) addEffect(effect Effect) { m.effects = append(m.effects, effect) }

// followClock treats what seems to lie ahead as having just happened, so that a clock that was set back delays nothing.
func (m *move) followClock() {
	state := &m.state
	for _, past := range []*time.Time{&state.Check.Last, &state.Check.PutOff, &state.Mentions.Last, &state.Edited, &state.News.Asked} {
		if past.Sub(m.now) > time.Minute {
			*past = m.now
		}
	}

	for c := range state.each() {
		for _, past := range []*time.Time{&c.Episode.Changed, &c.Episode.Rising, &c.Episode.WellSince} {
			if past.Sub(m.now) > time.Minute {
				*past = m.now
			}
		}
	}
}

func (m *move) decideHolds() {
	for c := range m.state.each() {
		c.Hold = m.findHold(c)
	}
}

// trimDiagnoses keeps only the leading finding for the groups that a card does no more than name. An incident is stored
// whole after each step.
func (m *move) trimDiagnoses() {
	const keptWhole = 20

	trim := func(diagnosis *diagnose.Diagnosis) *diagnose.Diagnosis {
		if diagnosis == nil {
			return nil
		}
		findings := []diagnose.Finding{diagnosis.Primary()}
		return &diagnose.Diagnosis{Schema: diagnosis.Schema, At: diagnosis.At, Target: diagnosis.Target, Findings: findings}
	}

	lead := m.state.Lead()
	for i := keptWhole; i < len(m.state.Cases); i++ {
		if c := &m.state.Cases[i]; c != lead && c.Subject.IsGroup() && c.Last.At.Equal(m.now) {
			c.Episode.Cause, c.Latest = trim(c.Episode.Cause), trim(c.Latest)
		}
	}
}

func (m *move) open() {
	state := &m.state
	state.Phase, state.Opened, state.Since, state.Occurrence, state.Hidden = Firing, m.now, m.now, 1, true
}

func (m *move) remove(key Key) {
	m.state.Cases = slices.DeleteFunc(m.state.Cases, func(c Case) bool { return c.Key == key })
}

// followPhase posts the card once there is something to show, ends the incident once nothing is left, and opens it again
// if something returns.
func (m *move) followPhase() {
	state := &m.state
	isOver := m.isOver()
	isEmpty := len(state.Cases) == 0 && !state.IsList()
	mayBeShown := func(c *Case) bool {
		return c.IsWaiting() || c.isAlerting() || c.IsInTrouble() || c.IsHeldUp() || c.Last.Pending
	}

	switch {
	case state.Phase == Closed:
		return
	case isEmpty && state.Check.IsRunning: // the check's other results may still bring a case
		return
	case isEmpty, m.isExpired(), state.Hidden && !state.IsList() && !state.has(mayBeShown):
		m.close()
		return
	case state.Hidden && (state.isAlerting() || state.IsInTrouble() || state.IsList()):
		state.Hidden = false
		m.effects = slices.Insert(m.effects, 0, Effect(PostCard{}))
	case isOver && state.Ended.IsZero():
		m.end()
	case !isOver && !state.Ended.IsZero() && state.Lead().IsWaiting(): // no diagnosis can tell a relapse from a late alert
		m.beginOccurrence()
	case !isOver && (state.isAlerting() || state.has((*Case).IsOpen)):
		state.Ended = time.Time{}
	}

	if state.IsInTrouble() || !state.isAlerting() || state.News.Last.After(state.News.Missed) {
		state.News.Missed = time.Time{}
	}

	switch firing, resolved := state.Counts(); {
	case !state.Ended.IsZero():
		state.Phase = Resolved
	case !state.News.Missed.IsZero():
		state.Phase = Unknown
	case firing > 0 && resolved > 0:
		state.Phase = Partly
	default:
		state.Phase = Firing
	}
}

// isOver reports whether no alert fires, no case is in trouble, and no check may yet find that one is.
func (m *move) isOver() bool {
	// An incident whose alerts resolve at once stays open for so long to get its first verdict.
	const firstCheckWithin = time.Minute

	state := &m.state
	awaitsVerdict := state.Check.IsRunning && m.now.Sub(state.Since) < firstCheckWithin

	return !state.Hidden && !state.has(func(c *Case) bool {
		if c.IsWaiting() {
			return c.isAlerting() || c.Report != nil || awaitsVerdict || (!c.Due.IsZero() && state.Ended.IsZero())
		}

		// An alert on the bot's own metrics also resolves when the bot loses sight of its group.
		mayBeUnseen := slices.ContainsFunc(c.Alerts, Alert.IsOwn) || c.Cause().Class == diagnose.KafkaUnreachable
		isUnseen := c.Subject.IsGroup() && mayBeUnseen && c.Last.State != diagnose.Healthy
		return c.isAlerting() || c.IsInTrouble() || (c.IsOpen() && (c.Last.Pending || c.IsHeldUp() || isUnseen))
	})
}

func (m *move) end() {
	m.state.Ended = m.now
	for c := range m.state.each() {
		if c.IsOpen() {
			c.Episode.Ended = m.now
		}
	}
}

// beginOccurrence says that trouble is back after all cases had recovered.
func (m *move) beginOccurrence() {
	state := &m.state
	state.Occurrence++
	state.Since, state.Ended = m.now, time.Time{}
	state.Questions, state.Logs, state.Links = nil, nil, nil

	for c := range state.each() {
		c.Alerts = slices.Clone(c.Alerts)
		for i, alert := range c.Alerts {
			if alert.Firing {
				c.Alerts[i].Occurrence = state.Occurrence
			}
		}
	}
}

// findExpiry returns when the thread closes for good, and zero while it doesn't. Checks may also fail for ever, and if
// no alert fires either, nothing else would close it.
func (m *move) findExpiry() time.Time {
	state := &m.state
	quietSince := cmp.Or(state.Ended, state.News.Missed)
	if quietSince.IsZero() && state.Check.Failure != "" && !state.isAlerting() {
		quietSince = timeline.Later(state.Since, state.Lead().Last.At)
	}

	if quietSince.IsZero() {
		return time.Time{}
	}
	return quietSince.Add(m.policy.Reopen)
}

func (m *move) isExpired() bool {
	expiry := m.findExpiry()
	hasNews := m.state.News.Last.Equal(m.now) || m.state.IsInTrouble() && m.state.Check.Failure == ""
	return !expiry.IsZero() && !expiry.After(m.now) && !hasNews
}

func (m *move) close() {
	state := &m.state
	state.Phase, state.ClosedAt = Closed, m.now
	state.Check.IsRunning, state.Check.Next = false, time.Time{}
}

// setTimer asks to be woken when the next thing is due: a check, a question to Alertmanager, the end of a silence, or
// the end of the thread.
func (m *move) setTimer() {
	state := &m.state
	if state.Phase == Closed {
		state.Wake = time.Time{}
		return
	}

	state.Check.Next = m.findNextCheck()
	if ask := m.findNextAsk(); !ask.IsZero() && !ask.After(m.now) {
		m.askSender()
	}

	wake := timeline.EarliestKnown(state.Check.Next, m.findNextAsk(), m.findExpiry())
	for c := range state.each() {
		if silence := c.FindMute(MuteSilence); silence != nil && silence.Until.After(m.now) {
			wake = timeline.EarliestKnown(wake, silence.Until)
		}
	}

	if !wake.IsZero() && !wake.Equal(state.Wake) {
		m.addEffect(SetTimer{wake})
	}
	state.Wake = wake
}

// Tick says that the incident's timer has run out. Steady is the health that the watcher has seen in the leading group
// ever since the last check, if it has seen no change.
type Tick struct{ Steady diagnose.HealthState }

func (e Tick) apply(m *move) {
	state := &m.state
	state.Wake = time.Time{}

	isCheckDue := !state.Check.Next.IsZero() && !state.Check.Next.After(m.now)
	if isCheckDue && e.Steady == state.Lead().Last.State && m.mayPutOffCheck() {
		state.Check.PutOff = m.now
	}
}

// Expired closes an incident that has ended, ahead of its time.
type Expired struct{}

func (Expired) apply(m *move) { m.close() }

// ClusterRemoved says that the configuration no longer has a cluster, so that no check can ever measure a recovery.
type ClusterRemoved struct{ Cluster string }

func (e ClusterRemoved) apply(m *move) {
	if m.state.IsList() {
		m.state.Cases = slices.DeleteFunc(m.state.Cases, func(c Case) bool { return c.Cluster == e.Cluster })
		return
	}

	if !m.state.HasEnded() {
		m.reply(Say{Line: LineClusterRemoved})
	}
	m.close()
}

// OthersTold names the other channels that have heard that this incident holds up their groups, and not yet of its end.
type OthersTold struct{ Channels []string }

func (e OthersTold) apply(m *move) { m.state.ToldChannels = e.Channels }

// Reassigned says that the configuration routes the cases differently. Owner is the thread's from now on.
type Reassigned struct {
	Owner  Owner
	Owners map[Key]Owner
}

func (e Reassigned) apply(m *move) {
	state := &m.state
	if state.HasEnded() && state.Owner.Channel != e.Owner.Channel {
		m.close() // a relapse begins in the new channel
		return
	}

	for c := range state.each() {
		c.routeTo(cmp.Or(e.Owners[c.Key], e.Owner))
	}

	if e.Owner != state.Owner && !state.HasEnded() {
		CalledAnew{}.apply(m)
		m.reply(Say{Line: LineReassigned})
		m.log(Entry{What: HandedOver, Text: e.Owner.Team})
	}
	state.Owner = e.Owner
}

func (c *Case) routeTo(owner Owner) {
	c.Alerts = slices.Clone(c.Alerts)
	for i := range c.Alerts {
		c.Alerts[i].Owner = owner
	}

	if c.Report != nil {
		c.Report = new(*c.Report)
		c.Report.Owner = owner
	}
}
