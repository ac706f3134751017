package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident lasts as long as its trouble. This file ends and repeats it.

const (
	// relapseWithin is how soon trouble must be back to count towards flapping, and how long a flapping subject must stay well.
	relapseWithin = time.Hour
	// ackHoldsFor is how long an acknowledgement holds after the recovery. Whoever fixed it may have gone home since.
	ackHoldsFor = 10 * time.Minute
	// relapsesToFlap is the relapse from which the incident stays open.
	relapsesToFlap = 3
	// flappingEndsAfter is how long unbroken trouble takes to be an outage again, with its mentions.
	flappingEndsAfter = 30 * time.Minute
)

// hasOwnAlertOnUnmeasured reports whether a shipped rule repeated the bot's own judgement of a group
// that can't be measured now. Something was wrong with it, so the alert's end is no recovery.
func (s *State) hasOwnAlertOnUnmeasured() bool {
	return !s.hasRecovered() && slices.ContainsFunc(s.Alerts, func(a Alert) bool {
		return a.IsOwn() && a.Occurrence == s.Occurrence && s.standingOf(a.Cluster, a.Subject).State == diagnose.HealthUnknown
	})
}

// isCutOffFromGroup reports whether the card says that Kafka can't be reached, and its group hasn't been measured since.
// An alert's end says nothing of either.
func (s *State) isCutOffFromGroup() bool {
	isUnmeasured := cmp.Or(s.LeadStanding().State, diagnose.HealthUnknown) == diagnose.HealthUnknown
	return !s.hasRecovered() && s.cause().Class == diagnose.KafkaUnreachable && s.Lead.isGroup() && isUnmeasured
}

// followHealth applies the latest measurements to the incident: it ends flapping, confirms a fix, and ends the
// trouble once every subject that was unwell has recovered.
func (m *move) followHealth(e Examined) {
	s, lead := &m.state, m.state.LeadStanding()
	if s.Flapping && m.now.Sub(cmp.Or(lead.Course.UnwellSince, m.now)) >= flappingEndsAfter {
		s.Flapping = false
		s.Relapses = 0
		s.Calls = 0

		if m.requestEdit(); s.AckedBy != "" { // no mention will come, so the channel has to see it
			m.reply(Say{Line: LineRefired, Occurrence: s.Occurrence, Now: s.Diagnosis, Broadcast: true})
		}
	}

	if lead.Sign.Kind != diagnose.SignUnread && lead.State != diagnose.HealthUnknown {
		s.RetiredBy = "" // it has members again
	}

	recovers := s.IsAiling() && !slices.ContainsFunc(s.listAiled(), m.isStillUnwell) && !s.hasUnchecked()
	if recovers {
		s.Gone = m.now
		s.Flapping = false
		m.endWatcherAlerts()
		m.requestEdit()
	}

	if m.followFix(e); recovers {
		m.replyOverIfInvolved()
	}
}

// isStillUnwell reports whether a subject that was unwell has not yet been well for long enough.
func (m *move) isStillUnwell(x Standing) bool {
	var calm time.Duration
	switch {
	case m.state.Flapping && !x.Retired:
		calm = relapseWithin
	case m.state.mayBeEmptiedByRestart(x), m.state.cause().Class.Is(diagnose.FullCache) && m.state.Fix.isPending():
		calm = diagnose.CachePeriod // a restart empties the cache and its counters, and so looks like a fix
	case m.state.Relapses > 0 && m.state.cause().Class.Is(diagnose.ProcessDied) && x.Course.Period == 0 && !x.Course.Urgent:
		calm = diagnose.EvictionPeriod // only a third crash shows a loop
	}

	return x.LacksHungMember() || !x.hasBeenWellFor(calm, m.now)
}

// isBetweenFlaps reports whether only its flapping keeps the card open.
func (s *State) isBetweenFlaps() bool {
	return s.Flapping && !slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return !x.HasRecovered() })
}

func (m *move) endWatcherAlerts() {
	for a := range m.state.firing() {
		if a.Watcher {
			a.Firing = false
			a.EndsAt = m.now
		}
	}
}

// replyOverIfInvolved replies once, and only to people who were mentioned or have acted.
func (m *move) replyOverIfInvolved() {
	if s := &m.state; !s.ToldOver && (s.isInvolved() || (s.Gathers() && s.Kind != KindEarlier)) {
		s.ToldOver = true
		s.HasEndReply = true
		m.reply(Say{Line: LineResolved, Lasted: m.now.Sub(s.Since), Occurrence: s.Occurrence, Now: s.Diagnosis})
	}
}

// wakeForAlert makes an ended incident fire again without posting: only a diagnosis tells a relapse from a late alert or
// another cause.
func (m *move) wakeForAlert(by Alert) {
	s := &m.state
	if !s.isWokenBy(by) {
		return
	}

	if m.checkNow = true; s.Diagnosis == nil {
		m.reopenUndiagnosed()
		return
	}

	if by.Subject.isGroup() && slices.Contains(s.Subjects, by.Subject) {
		s.Lead = by.Subject
	}

	s.Gone = cmp.Or(s.Gone, s.Ended)
	s.Ended = time.Time{}
	s.Waking = true
	m.enter(Firing)
}

// hasUndiagnosedAlert reports whether a sender's alert has woken the incident, and no diagnosis has answered it.
func (s *State) hasUndiagnosedAlert() bool { return s.Waking && s.isAlerting() }

// reopenUndiagnosed begins a new occurrence that has no verdict yet.
func (m *move) reopenUndiagnosed() {
	m.reopen(true)
	m.reply(Say{Line: LineRefired, Occurrence: m.state.Occurrence, Broadcast: m.policy.BroadcastRefired})
}

// reopen is the one way back from a recovery. It begins a new occurrence, unless the end came before the
// trouble was measured. Only an acknowledgement, a silence or flapping let people's knowledge outlast it.
func (m *move) reopen(anew bool) {
	s := &m.state
	was := m.state
	m.enter(Firing)
	m.requestEdit()
	since := m.now.Sub(cmp.Or(was.Gone, was.Ended, m.now))
	soon := since < relapseWithin

	if !soon || ((was.AckedBy == "" || since >= ackHoldsFor) && !was.Flapping) {
		m.forgetKnown()
	} else if !was.Flapping {
		s.Called = time.Time{}
		s.Calls = 0
	}

	if !anew {
		s.Ended, s.Gone, s.Over, s.ToldOver, s.Known.Outages = time.Time{}, time.Time{}, false, was.ToldOver && !was.isOver(), nil
		s.HasEndReply = s.HasEndReply && s.ToldOver
		return
	}

	s.forget(oneOccurrence)
	s.forget(oneCheck)
	s.Occurrence, s.Since, s.EndedBefore = was.Occurrence+1, m.now, cmp.Or(was.Gone, was.Ended, was.LeadStanding().Course.WellSince)

	if s.Peak, _ = s.findPeakSeverity(); was.Ailed() && soon && !s.Gathers() { // what gathers is back for other subjects
		s.Relapses = was.Relapses + 1
	}

	s.Flapping = s.Relapses >= relapsesToFlap
	if m.checked { // they are of the diagnosis that found the relapse
		s.BrokerFindings = was.BrokerFindings
	}

	for _, x := range was.Standings {
		if !x.Evicted.IsZero() { // none of these counts as new
			s.Standings = append(s.Standings, Standing{Cluster: x.Cluster, Subject: x.Subject, Evicted: x.Evicted})
		}
	}

	for a := range s.firing() {
		a.Occurrence = s.Occurrence
	}
}
