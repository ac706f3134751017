package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// A check of brokers may come across trouble that isn't its card's, such as a full disk during a rolling restart. Such
// a trouble is a stray. This file sees to it that each stray ends up on exactly one open card.

// Elsewhere is what a check has to know of its cluster's other cards: see [Index.FindElsewhere].
type Elsewhere struct {
	// Keys are the troubles that the cluster's other open cards are about.
	Keys []Key
	// ofOtherOwners are the Keys that are on brokers' cards of another team or channel. This card can never be merged
	// into those cards.
	ofOtherOwners []Key
	// HasEarlier says that a card lists trouble of brokers that was there before the watcher started. That card doesn't
	// say which trouble, so any finding with the urgency Today may be on it already.
	HasEarlier bool
	// OpensThreads says that trouble may get a card without an alert. The caller sets it.
	OpensThreads bool
	// BrokersHaveOtherOwner says that the brokers belong to another team or channel, which won't see this card. The
	// caller sets it.
	BrokersHaveOtherOwner bool
}

// has reports whether a finding's trouble is on another card already, or may be.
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

// placeStrays finds a card for each trouble that a check has found and that isn't this card's. own and others are
// indexes of findings.
//
// If firing alerts are explained by such a trouble alone, they move to a new card at once. A trouble without an alert
// has to last for a while first. A trouble that can get no card of its own stays here as a guest, and the result has
// the indexes of those findings.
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

// timeStray records a trouble that no card is about yet, and returns how much longer it has to last to get a card.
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

// hasStray reports whether a check has come across a trouble that hasn't lasted long enough to get its own card yet.
// The checks then have to go on.
func (s *State) hasStray() bool {
	return slices.ContainsFunc(s.Troubles, func(t Trouble) bool { return t.Stray })
}

// selectAlertsOf returns a test for the alerts that should move to the new card of a stray, which is a finding that
// isn't this card's. Those are the alerts that the stray explains and the card's own trouble doesn't.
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

// moveAlertsOf moves the firing alerts that pass the test fits to a new incident about a finding, and reports whether
// there were any.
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

// mustHost reports whether a trouble has to be shown on this card as a guest, because it may not open a thread of its
// own. A card that has ended takes in only a trouble that is Act now, and only if the card never had measured trouble
// of its own.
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

// mayOpenThread reports whether a finding may get a thread although no alert fires for it. As for the watcher's
// reports, that must be switched on, no silence may match, and the finding must be worse than Can wait.
func (m *move) mayOpenThread(finding diagnose.Finding) bool {
	isSilenced := m.state.hasFiring(func(a Alert) bool { return a.Watcher && a.AtSender == SenderSilences })
	return m.elsewhere.OpensThreads && !isSilenced && finding.Urgency.Exceeds(diagnose.CanWait)
}

// openCardFor opens a new card for a finding. If a card may not be opened without an alert, the new card gets the
// alerts that still fire on this one.
func (m *move) openCardFor(finding diagnose.Finding) {
	if m.mayOpenThread(finding) {
		m.addEffect(TroubleFound{Key: listKeys(finding)[0], Headline: finding.Headline, Urgency: finding.Urgency})
		return
	}

	m.moveAlertsOf(finding, func(Alert) bool { return true })
}

// dropEndedOutages ends the critical pages for brokers once everything that was Act now is over, on a card that also
// hosts other trouble as a guest. That trouble may keep the card open for days, and a further outage in that time has
// to mention and page people again.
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

// mayGetGuest reports whether a check has come across a trouble that can't get a thread of its own. If that trouble
// lasts, this card will have to show it, so the card can't end yet.
func (m *move) mayGetGuest() bool { return m.state.hasStray() && !m.elsewhere.OpensThreads }
