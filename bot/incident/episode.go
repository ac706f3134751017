package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident lasts as long as its trouble. This file has the recovery, and the relapse that may follow it.

const (
	// relapseWithin is how soon after a recovery the trouble must be back to count towards flapping. It is also how
	// long a flapping subject must stay healthy before its incident ends.
	relapseWithin = time.Hour
	// ackHoldsFor is how long after the recovery an acknowledgement still keeps a relapse from mentioning people. After
	// that, whoever fixed the trouble may have gone home.
	ackHoldsFor = 10 * time.Minute
)

// hasBotAlertOnUnmeasured reports whether the incident has an alert that only repeats the bot's own metric on a group,
// while the bot can't measure that group. Such an alert also resolves when the bot merely loses sight of the group, as
// when Kafka is unreachable. So its end must not end the incident.
func (s *State) hasBotAlertOnUnmeasured() bool {
	isOnUnmeasured := func(alert Alert) bool {
		if !alert.IsOwn() || alert.Occurrence != s.Occurrence {
			return false
		}
		return s.standingOf(alert.Cluster, alert.Subject).State == diagnose.HealthUnknown
	}

	return !s.hasRecovered() && slices.ContainsFunc(s.Alerts, isOnUnmeasured)
}

// isCutOffFromGroup reports whether a group's card says that Kafka can't be reached, and the group hasn't been measured
// since. The card then stays open even if its alert resolves, which proves neither that Kafka is back nor that the
// group is well.
func (s *State) isCutOffFromGroup() bool {
	if s.hasRecovered() || s.cause().Class != diagnose.KafkaUnreachable || !s.Lead.isGroup() {
		return false
	}

	health := s.LeadStanding().State
	return health == "" || health == diagnose.HealthUnknown
}

// followHealth runs after each check, and declares the trouble over once every group, broker or topic that was unwell
// has recovered. It then ends the alerts that the bot raised itself, and asks for the card to be edited. It also
// decides whether the trouble still counts as coming and going (flapping), and whether a raised setting or a redeploy
// has been shown to work.
func (m *move) followHealth(e Examined) {
	state := &m.state
	lead := state.LeadStanding()

	m.reviewFlapping()

	if lead.Sign.Kind != diagnose.SignUnread && lead.State != diagnose.HealthUnknown {
		state.RetiredBy = "" // the group has members again
	}

	recovers := state.IsAiling() && !slices.ContainsFunc(state.listAiled(), m.isStillUnwell) && !state.hasUnchecked()
	recovers = recovers && !m.mayGetGuest()
	if recovers {
		state.Gone = m.now
		state.Flapping = false
		state.noteMissingAtEnd()
		m.endWatcherAlerts()
		m.requestEdit()
	}

	m.noteLull()

	// A reply that the fix has worked also says that the trouble is over. So the fix is followed first, and the plain
	// reply about the end is posted only if there was no such reply.
	m.followFix(e)
	if recovers {
		m.replyOverIfInvolved()
	}
}

// isStillUnwell reports whether a subject that was in trouble still keeps the card open. Normally two healthy checks
// are enough. More time is needed where the trouble is likely to return: on a flapping card, after a second crash, or
// after a restart has emptied a full fetch session cache. A hung consumer that is still away keeps the card open too.
func (m *move) isStillUnwell(standing Standing) bool {
	state := &m.state
	cause := state.cause().Class
	hasCrashedAgain := state.Relapses > 0 && cause.Is(diagnose.ProcessDied)

	var needed time.Duration
	switch {
	case state.Flapping && !standing.Retired:
		needed = relapseWithin
	case state.mayBeEmptiedByRestart(standing), cause.Is(diagnose.FullCache) && state.Fix.isPending():
		needed = diagnose.CachePeriod // a restart empties the cache and its counters, and so looks like a fix
	case hasCrashedAgain && standing.Course.Period == 0 && !standing.Course.Urgent:
		needed = diagnose.EvictionPeriod // only a third crash shows a loop
	}

	return standing.LacksHungMember() || !standing.hasBeenWellFor(needed, m.now)
}

// hasEnded reports whether trouble that a check finds now would be a relapse. That is so once the incident's trouble is
// over, and also while trouble that keeps coming and going (flapping) is away.
func (s *State) hasEnded() bool { return s.hasRecovered() || s.IsBetweenFlaps() }

func (m *move) endWatcherAlerts() {
	for alert := range m.state.firing() {
		if alert.Watcher {
			alert.Firing = false
			alert.EndsAt = m.now
		}
	}
}

// replyOverIfInvolved posts a reply in the card's Slack thread that the trouble is over, at most once. It does so only
// if people were mentioned or have acted on the card, as by acknowledging it. Most cards that merely list unrelated
// alerts get the reply in any case.
func (m *move) replyOverIfInvolved() {
	state := &m.state
	isAwaited := state.isInvolved() || (state.Gathers() && state.Kind != KindEarlier)
	if state.ToldOver || !isAwaited {
		return
	}

	state.ToldOver = true
	state.HasEndReply = true
	m.reply(Say{Line: LineResolved, Lasted: m.now.Sub(state.Since), Occurrence: state.Occurrence, Now: state.Diagnosis})
}

// wakeForAlert handles an alert that fires after the incident has ended. It sets the incident firing and starts a
// check, but posts nothing yet: only the diagnosis can tell a relapse from a late alert or from another cause.
func (m *move) wakeForAlert(alert Alert) {
	state := &m.state
	if !state.isWokenBy(alert) {
		return
	}

	m.checkNow = true
	if state.Diagnosis == nil {
		m.reopenUndiagnosed()
		return
	}

	if alert.Subject.isGroup() && slices.Contains(state.Subjects, alert.Subject) {
		state.Lead = alert.Subject
	}

	state.Gone = cmp.Or(state.Gone, state.Ended)
	state.Ended = time.Time{}
	state.Waking = true
	state.Woken = m.now
	m.enter(Firing)
}

// hasUndiagnosedAlert reports whether an alert from Alertmanager or Grafana has fired after the incident's end, and no
// check has yet told whether the trouble is back.
func (s *State) hasUndiagnosedAlert() bool { return s.Waking && s.isAlerting() }

// reopenUndiagnosed reopens an ended incident whose alert fires again, when no diagnosis can tell whether the trouble
// is really back, as after a failed check. It counts the alert as a relapse, and replies in the Slack thread that the
// alert fires again.
func (m *move) reopenUndiagnosed() {
	m.reopen(true)
	m.reply(Say{Line: LineRefired, Occurrence: m.state.Occurrence, Broadcast: m.policy.BroadcastRefired})
}

// reopen opens an incident again after its end.
//
// With isRelapse, the trouble was gone and has come back, so [State.Occurrence] rises. Without it, the trouble never
// went away: the alert had merely resolved before a check measured it. The people on call are mentioned anew, unless
// the card was acknowledged and recovered only minutes ago, is silenced, or is flapping.
func (m *move) reopen(isRelapse bool) {
	state := &m.state
	previous := m.state

	if isRelapse || state.Phase != Unknown { // a verdict doesn't tell whether the alert still fires
		m.enter(Firing)
	}
	m.requestEdit()

	sinceRecovery := m.now.Sub(cmp.Or(previous.Gone, previous.Ended, m.now))
	isQuick := sinceRecovery < relapseWithin
	isStillAcked := previous.AckedBy != "" && sinceRecovery < ackHoldsFor

	switch {
	case isQuick && previous.Flapping: // the mentions go on as they were
	case isQuick && isStillAcked:
		state.Called = time.Time{}
		state.Calls = 0
	default:
		m.forgetKnown()
	}

	if isRelapse {
		m.beginOccurrence(&previous, isQuick)
		return
	}

	state.Ended = time.Time{}
	state.Gone = time.Time{}
	state.Woken = time.Time{}
	state.Over = false
	state.ToldOver = previous.ToldOver && !previous.isOver()
	state.HasEndReply = state.HasEndReply && state.ToldOver
	state.Known.Outages = nil
}

// beginOccurrence resets the incident's state when its trouble comes back after a recovery, such as a group that stalls
// again. From previous, the state before the relapse, it keeps the count of quick relapses, which shows when trouble
// keeps coming and going. It also keeps the time of each group's last eviction, so that an old eviction doesn't count
// as new.
func (m *move) beginOccurrence(previous *State, isQuickRelapse bool) {
	state := &m.state
	state.forget(oneOccurrence)
	state.forget(oneCheck)

	state.Occurrence = previous.Occurrence + 1
	state.Since = m.now
	state.EndedBefore = cmp.Or(previous.Gone, previous.Ended, previous.LeadStanding().Course.WellSince, previous.Lull)
	state.Peak, _ = state.findPeakSeverity()

	if previous.Ailed() && isQuickRelapse && !state.Gathers() { // a gathering incident comes back for other subjects
		state.Relapses = previous.Relapses + 1
		state.Flaps = previous.Flaps
	}
	state.Flapping = state.Relapses >= relapsesToFlap

	if m.checked { // these findings are from the diagnosis that found the relapse
		state.BrokerFindings = previous.BrokerFindings
	}

	// Earlier evictions are kept, so that none of them counts as new.
	for _, old := range previous.Standings {
		if !old.Evicted.IsZero() {
			kept := Standing{Cluster: old.Cluster, Subject: old.Subject, Evicted: old.Evicted}
			state.Standings = append(state.Standings, kept)
		}
	}

	for alert := range state.firing() {
		alert.Occurrence = state.Occurrence
	}
}
