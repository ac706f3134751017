package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Each trouble belongs to one open card. This file finds that card for what a check sees beside its own.

// Elsewhere is what a check has to know of its cluster's other cards: see [Index.FindElsewhere].
type Elsewhere struct {
	// Keys are the troubles that those cards hold.
	Keys []Key
	// ofOtherOwners are those of them on other owners' cards of brokers, which this card can never join.
	ofOtherOwners []Key
	// HasEarlier says that trouble of brokers is listed as older than the watch. Only the watcher can tell which.
	HasEarlier bool
	// OpensThreads says that trouble may get a card without an alert. The caller sets it.
	OpensThreads bool
	// BrokersHaveOtherOwner says that this card can't reach the brokers' owner. The caller sets it.
	BrokersHaveOtherOwner bool
}

// has reports whether a finding's trouble is left to another card.
func (e Elsewhere) has(finding diagnose.Finding) bool {
	mayBeEarlier := e.HasEarlier && finding.Urgency == diagnose.Today
	return isTrouble(finding) && (mayBeEarlier || hasKey(finding, e.Keys...))
}

// FindElsewhere returns what the other open cards of an incident's cluster hold, in whichever channel.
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

// placeStrays finds a card for the troubles among the findings that aren't this card's. A trouble leaves with the
// alerts that only it explains. Without any, it has to last first. The result lists those that stay here as guests.
func (m *move) placeStrays(diagnosis diagnose.Diagnosis, own, others []int) (guests []int) {
	for _, i := range others {
		finding := diagnosis.Findings[i]
		deservesCard := m.state.isToPlace(finding)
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

// isToPlace reports whether this card has to see to it that a finding is on some card. Groups, topics and connectors
// are left to the watcher, and so is all that their cards see of brokers.
func (s *State) isToPlace(finding diagnose.Finding) bool {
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

// The watcher waits as long before it reports trouble of brokers.
const (
	// strayPatience outlasts what follows any restart.
	strayPatience = 2 * time.Minute
	// failoverPatience outlasts the election of new leaders.
	failoverPatience = 30 * time.Second
)

// findPatience returns how long a trouble must last to get a card without an alert.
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

// timeStray notes a trouble that no card holds, and returns how much longer it has to last.
func (m *move) timeStray(finding diagnose.Finding) time.Duration {
	since := m.now
	m.noteTroubles(finding, func(t *Trouble) {
		t.Stray = true
		since = moment.EarliestKnown(since, t.Since)
	})

	return since.Add(findPatience(finding)).Sub(m.now)
}

func (s *State) forgetStray(finding diagnose.Finding) {
	s.Troubles = slices.DeleteFunc(s.Troubles, func(t Trouble) bool { return t.Stray && hasKey(finding, t.Key) })
}

// hasStray reports whether a trouble waits for its card, so that the checks have to go on.
func (s *State) hasStray() bool {
	return slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Stray })
}

// selectAlertsOf returns a test for the alerts that a stray finding explains, and the card's own trouble doesn't.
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

	// The watcher's report names no measure, and is of this card's trouble unless that is too mild to be reported.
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

// moveAlertsOf gives the firing alerts that fit to a new incident about a finding, and reports whether there were any.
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

// mustHost reports whether a trouble can get no card but this one. A card that has ended hosts only an outage, and
// only if it had no trouble of its own.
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

// mayOpenThread reports whether the watcher would open a thread for a finding.
func (m *move) mayOpenThread(finding diagnose.Finding) bool {
	isSilenced := m.state.hasFiring(func(a Alert) bool { return a.Watcher && a.AtSender == SenderSilences })
	return m.elsewhere.OpensThreads && !isSilenced && finding.Urgency.Exceeds(diagnose.CanWait)
}

// openCardFor asks for a finding's own card. Where that needs an alert, it gets those that have outlasted this card's
// trouble.
func (m *move) openCardFor(finding diagnose.Finding) {
	if m.mayOpenThread(finding) {
		m.addEffect(TroubleFound{Key: listKeys(finding)[0], Headline: finding.Headline, Urgency: finding.Urgency})
		return
	}

	m.moveAlertsOf(finding, func(Alert) bool { return true })
}

// dropEndedOutages ends the critical pages of a card that has a guest, once all that was Act now on it is over. The
// other trouble may keep the card open for days, and a further outage has to notify again.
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

// mayGetGuest reports whether a trouble will stay on this card if it lasts, so that the card can't end yet.
func (m *move) mayGetGuest() bool { return m.state.hasStray() && !m.elsewhere.OpensThreads }
