package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A check of brokers may come across trouble that isn't its card's, such as a full disk during a rolling restart. Such
// a trouble is a stray. This file sees to it that each stray ends up on exactly one open card.

// Elsewhere is what a check has to know of its cluster's other cards: see [Index.FindElsewhere].
type Elsewhere struct {
	// Keys are the troubles that the cluster's other open cards are about.
	Keys []Key
	// ofOtherOwners are those Keys whose cards are about brokers, and belong to another team or Slack channel. This
	// card can never be merged into those cards.
	ofOtherOwners []Key
	// HasEarlier says that the brokers were already in trouble when the bot's watcher started, and are on the card that
	// lists such subjects. That list doesn't name the fault, so any finding with the urgency Today is assumed to be on
	// it.
	HasEarlier bool
	// OpensThreads says that trouble may get a card without an alert. The caller sets it.
	OpensThreads bool
	// BrokersHaveOtherOwner says that alerts on the brokers are routed to another team or Slack channel than this card.
	// The caller sets it.
	BrokersHaveOtherOwner bool
}

// has reports whether the fault in a finding, such as a full disk, is already on another open card of the cluster, and
// so needs no new card. One card lists brokers that were in trouble before the bot started, without naming their
// faults. While that card exists, any fault with the urgency Today is assumed to be on it.
func (e Elsewhere) has(finding diagnose.Finding) bool {
	mayBeEarlier := e.HasEarlier && finding.Urgency == diagnose.Today
	return isTrouble(finding) && (mayBeEarlier || hasKey(finding, e.Keys...))
}

// FindElsewhere returns the troubles that the other open cards of an incident's cluster are about, whichever Slack
// channel those cards are in.
func (b *Index) FindElsewhere(of State) (elsewhere Elsewhere) {
	for _, other := range b.byID {
		if other.ID == of.ID || other.hasRecovered() {
			continue
		}

		if other.Cluster == of.Cluster && other.Ailed() {
			isOfOtherOwner := !other.Lead.isGroup() && !other.Hidden && !other.sharesChannel(of.firstAlert())

			for _, trouble := range other.listHeld() {
				elsewhere.Keys = append(elsewhere.Keys, trouble.Key)
				if isOfOtherOwner {
					elsewhere.ofOtherOwners = append(elsewhere.ofOtherOwners, trouble.Key)
				}
			}
		}

		for alert := range other.firing() {
			switch {
			case cmp.Or(alert.Cluster, other.Cluster) != of.Cluster, other.Diagnosis != nil:
			case alert.Trouble != Key{}:
				elsewhere.Keys = append(elsewhere.Keys, alert.Trouble)
			case other.Kind == KindEarlier && (alert.Subject.Kind == SubjectCluster || alert.Subject.Kind == SubjectBroker):
				elsewhere.HasEarlier = true
			}
		}
	}

	return elsewhere
}

// placeStrays finds a card for each fault that a check has found and that doesn't belong on this card, such as a full
// disk during a rolling restart. own has the indexes of this card's findings, and others those of the rest.
//
// If only such a fault explains some firing alerts, they move to a new card at once. A fault without an alert has to
// last for a while first. If it may not open a card of its own, it is shown on this card after all, and its finding's
// index is returned in guests.
func (m *move) placeStrays(diagnosis diagnose.Diagnosis, own, others []int) (guests []int) {
	for _, i := range others {
		finding := diagnosis.Findings[i]
		deservesCard := m.state.mustFindCardFor(finding)
		leads := i == 0 && isTrouble(finding) && !isOfGroup(finding)
		if !deservesCard && !leads {
			continue
		}

		wait := m.timeStray(finding)
		mayBeBlip := isUnreachable(finding) && wait > 0 && !m.state.Waking
		hasLeft := !mayBeBlip && m.moveAlertsOf(finding, m.state.selectAlertsOf(finding, diagnosis, own))

		switch {
		case hasLeft, !deservesCard, m.elsewhere.has(finding):
			m.state.forgetStray(finding)
		case wait > 0:
			m.checkWithin(wait)
		case m.mustHost(finding):
			guests = append(guests, i)
			m.noteTroubles(finding, func(t *Trouble) { t.Stray, t.Guest = false, true })
		default:
			m.openCardFor(finding)
			m.state.forgetStray(finding)
		}
	}

	return guests
}

// mustFindCardFor reports whether this card has to make sure that a finding appears on some card. Only a card about
// brokers does that, and only for trouble of brokers. The watcher reports all other trouble by itself.
func (s *State) mustFindCardFor(finding diagnose.Finding) bool {
	cause := s.cause()
	if !isOfBrokersOrCluster(finding) || !isOfBrokersOrCluster(cause) || !finding.Class.Decides() {
		return false
	}

	_, isUnmeasured := finding.Fact("counted_only")
	isOverflowing := isStillFullCache(finding) && overflows(finding.Class) && isTrouble(finding) && !isUnmeasured
	tellsOfCaches := (isRestart(cause) || isAboutFetchSessions(cause)) && !s.hasRecovered()

	return finding.Urgency.Exceeds(diagnose.CanWait) || (isOverflowing && tellsOfCaches)
}

func isOfBrokersOrCluster(finding diagnose.Finding) bool {
	kind := listSubjects(finding)[0].Kind
	return kind == SubjectBroker || kind == SubjectCluster
}

// How long trouble of brokers must last to get a card without an alert. The watcher waits just as long before it
// reports such trouble.
const (
	// strayPatience is longer than the brief trouble that follows any restart of a broker.
	strayPatience = 2 * time.Minute
	// failoverPatience is for partitions that are offline or reject writes. It is longer than electing new leaders
	// takes.
	failoverPatience = 30 * time.Second
)

// findPatience returns how long a fault that a check came across, and for which no alert fires, must last before it
// gets a card of its own. The wait is 2 min, to outlast the brief trouble after a broker's restart, or 30 s if
// partitions are offline or reject writes. There is no wait for trouble with a disk or a fetch session cache, or for a
// broker that is confirmed to be down.
func findPatience(finding diagnose.Finding) time.Duration {
	kind := kindOf(finding)
	hasOutlastedRestart := finding.Class == diagnose.BrokerDown && finding.Confidence != diagnose.Provisional

	switch {
	case hasOutlastedRestart, kind == troubleDisk, kind == troubleCache:
		return 0
	case finding.Impact != nil && finding.Impact.Offline+finding.Impact.UnderMinISR > 0:
		return failoverPatience
	}

	return strayPatience
}

// timeStray handles a fault that a check of brokers came across and that no card is about, such as a full disk during a
// rolling restart. It notes the fault on this incident, and returns how much longer the fault has to last to get a card
// of its own without an alert. The result is 0 or less if it has lasted long enough.
func (m *move) timeStray(finding diagnose.Finding) time.Duration {
	since := m.now
	m.noteTroubles(finding, func(t *Trouble) {
		t.Stray = true
		since = timeline.EarliestKnown(since, t.Since)
	})

	return since.Add(findPatience(finding)).Sub(m.now)
}

func (s *State) forgetStray(finding diagnose.Finding) {
	s.Troubles = slices.DeleteFunc(s.Troubles, func(t Trouble) bool { return t.Stray && hasKey(finding, t.Key) })
}

// hasStray reports whether a check has found an unrelated fault that hasn't lasted long enough yet to get a card of its
// own. This incident's checks then have to go on, to see whether the fault lasts.
func (s *State) hasStray() bool {
	return slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Stray })
}

// selectAlertsOf returns a function that tells which of this card's alerts should move to a new card for stray, a
// finding that doesn't belong on this one. Those are the alerts that stray explains, and that this card's own findings
// (at the indexes in own) don't.
func (s *State) selectAlertsOf(stray diagnose.Finding, diagnosis diagnose.Diagnosis, own []int) func(Alert) bool {
	trigger, _ := s.findAlertToRead()

	var ongoing []diagnose.Finding
	for _, i := range own {
		if isTrouble(diagnosis.Findings[i]) {
			ongoing = append(ongoing, diagnosis.Findings[i])
		}
	}

	if slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Sight == sightUnseen }) {
		ongoing = append(ongoing, s.cause())
	}

	// The watcher's report doesn't say what was measured, so any finding could explain it. It stays on this card,
	// unless the card's trouble is so mild that the watcher can't have meant it.
	keepsReports := !s.Waking && (s.firstAlert().Watcher || s.cause().Urgency.Exceeds(diagnose.CanWait))

	return func(alert Alert) bool {
		measured := alert.findMeasure()
		explains := func(f diagnose.Finding) bool { return mayExplain(f, alert, measured) }

		switch {
		case slices.ContainsFunc(ongoing, explains), alert.Watcher && keepsReports:
			return false
		case stray.Unrelated && (alert.Resembles(trigger) || alert.Kind != KindBroker):
			return false
		}

		return explains(stray) || (len(own) == 0 && !stray.Unrelated && canExplain(stray, alert))
	}
}

// moveAlertsOf takes the firing alerts for which fits is true off this card, and asks for a new incident with those
// alerts. It is for a finding that doesn't belong on this card, such as an unrelated full disk. It reports whether any
// alert was moved.
func (m *move) moveAlertsOf(finding diagnose.Finding, fits func(Alert) bool) bool {
	moved := m.takeAlerts(fits)
	if len(moved) == 0 {
		return false
	}

	for i := range moved {
		moved[i].Trouble = listKeys(finding)[0]
	}

	m.addEffect(Split{Alerts: moved})
	return true
}

// mustHost reports whether an unrelated fault has to be shown on this card, because the bot may not open a Slack thread
// for it without an alert. A card that has ended takes such a fault only if the fault is Act now, and the card's own
// checks never measured trouble.
func (m *move) mustHost(finding diagnose.Finding) bool {
	state := &m.state

	switch {
	case m.mayOpenThread(finding):
		return false
	case state.Ailed():
		return !state.hasRecovered()
	}

	return !state.isOver() || finding.Urgency == diagnose.ActNow
}

// mayOpenThread reports whether a finding may get its own Slack thread although no alert fires for it. The rules are
// those for trouble that the bot's background monitoring finds: such threads must be switched on, no Alertmanager
// silence may match, and the finding must be more urgent than "Can wait".
func (m *move) mayOpenThread(finding diagnose.Finding) bool {
	isSilenced := m.state.hasFiring(func(a Alert) bool { return a.Watcher && a.AtSender == SenderSilences })
	return m.elsewhere.OpensThreads && !isSilenced && finding.Urgency.Exceeds(diagnose.CanWait)
}

// openCardFor opens a new card for a fault that doesn't belong on this one. If the bot may not open a card without an
// alert, it moves this card's firing alerts to the new card instead.
func (m *move) openCardFor(finding diagnose.Finding) {
	if m.mayOpenThread(finding) {
		m.addEffect(TroubleFound{Key: listKeys(finding)[0], Headline: finding.Headline, Urgency: finding.Urgency})
		return
	}

	m.moveAlertsOf(finding, func(Alert) bool { return true })
}

// dropEndedOutages lets a second outage of brokers alarm people although the card of the first is still open. That card
// may stay open for days if it also shows an unrelated fault that could get no card of its own. So once all the faults
// of the highest urgency (Act now) are over, the function resolves the critical pages for the brokers, and forgets that
// people were told of the outage. A further outage then mentions and pages them again.
func (m *move) dropEndedOutages() {
	state := &m.state
	held := state.listHeld()

	hasGuest := slices.ContainsFunc(held, func(t Trouble) bool { return t.Guest })
	hadOutage := slices.ContainsFunc(held, func(t Trouble) bool { return t.Urgent })
	mayGoOn := slices.ContainsFunc(held, func(t Trouble) bool {
		return t.Urgent && (t.Sight != sightAbsent || m.now.Sub(t.Since) < shortestRecovery)
	})
	if !hasGuest || !hadOutage || mayGoOn || state.LeadStanding().IsUrgent() {
		return
	}

	for i, page := range state.Pages {
		if page.Ended.IsZero() && page.Severity == PageCritical && page.Subject.Wide() {
			m.endPage(&state.Pages[i])
		}
	}

	state.Known.Outages = slices.DeleteFunc(state.Known.Outages, func(name string) bool { return !isGroup(name) })
}

// mayGetGuest reports whether the card must stay open because it may have to show a second fault. That is so if a check
// has just found an unrelated fault, such as a full disk, and the bot isn't allowed to open a Slack thread without an
// alert. If that fault lasts, only this card can show it.
func (m *move) mayGetGuest() bool { return m.state.hasStray() && !m.elsewhere.OpensThreads }
