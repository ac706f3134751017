package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// When brokers go down, consumer groups stall or lose members. This file decides whether a group's trouble is only such
// an effect, so that people are notified of the brokers and not of each group.

// reconnectWithin is how long groups may take to read again after an outage of brokers.
const reconnectWithin = 3 * time.Minute

// FindOutage returns when a check last found an urgent outage of brokers, on any card in the same cluster and Slack
// channel as the given incident. It is zero if there was none. The incident's own card counts too if it is about
// brokers, because groups that the outage has stopped may have joined that card.
func (b *Index) FindOutage(of State) (last time.Time) {
	s := b.findLastOutage(of)
	return s.LeadStanding().Course.OutageAt
}

// FindOutageStart returns when the brokers went offline, in the latest broker outage that a card in the given
// incident's cluster and Slack channel has shown. That is the outage that [Index.FindOutage] finds, and a group's
// trouble around that time may be put down to it. The result is zero if there was no outage, or its start is unknown.
func (b *Index) FindOutageStart(of State) time.Time {
	s := b.findLastOutage(of)
	return s.findOutageStart()
}

// findLastOutage returns the incident in which a check most recently found an urgent outage of brokers. It looks only
// at incidents with the same cluster, Slack channel and team as the given one, and skips the given one if that is about
// a consumer group. It returns the zero State if there was no such outage.
func (b *Index) findLastOutage(of State) (last State) {
	cutsOffClients := func(c diagnose.Class) bool { return c.Is(diagnose.CutsOffClients) }

	for _, candidate := range b.byID {
		isOwnCardOfGroup := candidate.ID == of.ID && candidate.Lead.isGroup()
		if isOwnCardOfGroup || !candidate.hasShown(cutsOffClients) {
			continue
		}

		isLater := candidate.LeadStanding().Course.OutageAt.After(last.LeadStanding().Course.OutageAt)
		if isLater && candidate.isWithinReach(of.Cluster, of.firstAlert()) {
			last = candidate
		}
	}

	return last
}

// findOutageStart returns when the brokers went offline, in the card's first outage of this occurrence. The alerts
// can't date the outage, because they come minutes later.
func (s *State) findOutageStart() time.Time {
	for _, v := range s.History {
		if !v.At.Before(s.Since) && !v.Left.IsZero() {
			return v.Left
		}
	}
	return time.Time{}
}

// readDeparture returns when the brokers went offline, for a finding about an outage of brokers. For any other finding
// it returns the zero time.
func readDeparture(finding diagnose.Finding) time.Time {
	if !finding.Class.Is(diagnose.CutsOffClients) {
		return time.Time{}
	}
	return changelog.ReadTime(finding, "since")
}

// seesOnlyRestart reports whether a group's card blames an offline broker that has been away so briefly that it may
// just be restarting. That is no reason to post the card. If the broker stays away, the watcher reports it separately.
func (s *State) seesOnlyRestart() bool {
	f := s.cause()
	return s.Lead.isGroup() && f.Class == diagnose.BrokerDown && f.Confidence == diagnose.Provisional
}

func (s *State) isBrokerOutage() bool { return s.cause().Class.Is(diagnose.CutsOffClients) }

// followsOutage reports whether an outage of brokers accounts for a group's trouble. Either the group's diagnosis
// blames the brokers. Or the brokers are back, and the group stopped or lost members during their outage without a
// cause of its own.
func (m *move) followsOutage(standing Standing) bool {
	if !standing.Subject.isGroup() {
		return false
	}

	isRecent := m.now.Sub(m.outageAt) < reconnectWithin
	blamesBrokers := standing.Class.Is(diagnose.CutsOffClients) || standing.Class == diagnose.CoordinatorTrouble
	if isRecent && blamesBrokers {
		return true
	}

	if standing.BrokersDown || !standing.lacksOwnCause() || !m.beganDuringOutage(standing) {
		return false
	}

	return isRecent || standing.State == diagnose.Healthy
}

// beganDuringOutage reports whether a consumer group stalled or had an eviction while brokers were down, or up to 90 s
// afterwards, so that the brokers' outage may be the cause. It is false if the remaining brokers are known to have
// served the group at that time.
func (m *move) beganDuringOutage(standing Standing) bool {
	began := timeline.Later(standing.Evicted, standing.Sign.Since)

	switch {
	case began.IsZero(), standing.Sign.BrokersServed:
		return false
	case standing.beganBefore(m.outageFrom), standing.beganApartFrom(m.outageFrom):
		return false
	}

	return began.Before(m.outageAt.Add(togetherWithin))
}

// beganApartFrom reports whether a group's trouble is independent of an outage of brokers: the group was served all
// through the outage, and its trouble came minutes after the outage began. The outage might have hit a topic that the
// group writes to, but the group would then have stalled at once.
func (s Standing) beganApartFrom(outage time.Time) bool {
	served := s.Traits.ServedSince
	if served.IsZero() {
		return false
	}

	// The watcher may have missed the start of the outage. It is then enough that it saw the group read for a while
	// before the group stalled.
	hasReadOn := s.Sign.Kind == diagnose.SignStalled && s.Sign.Since.Sub(served) > togetherWithin
	wasSpared := served.Before(outage) || hasReadOn

	return wasSpared && cmp.Or(s.Sign.Since, s.Evicted).Sub(outage) > reconnectWithin
}

// beganBefore reports whether a group's trouble is older than an outage of brokers. A stall is dated by the group's
// last commit, which always comes a little before the outage that stops the group. So the commit must be older than the
// outage by more than half of the group's stall timeout.
func (s Standing) beganBefore(outage time.Time) bool {
	if (s.Sign.Kind == diagnose.SignUnread && !s.Evicted.IsZero()) || s.Sign.Since.IsZero() {
		return s.Evicted.Before(outage)
	}
	stallTimeout := timeline.Partition{Pause: time.Duration(s.Sign.UsualPauseSeconds) * time.Second}.StallTimeout()
	return s.Sign.Since.Add(stallTimeout / 2).Before(outage)
}

// adoptLoss handles a group that lost a member while brokers were down, and is healthy again. Such a loss normally
// counts as an effect of the outage. But if the group has a card that has seen no other trouble, the returned
// measurement (standing) counts the loss as the group's own trouble.
//
// A card keeps its headline against later findings only if its group has had trouble of its own. So without this, the
// next restart of the consumers would replace the loss in the headline.
func (m *move) adoptLoss(standing Standing) Standing {
	isPastLoss := standing.ByBroker && standing.State == diagnose.Healthy
	if !isPastLoss || m.state.Ailed() {
		return standing
	}

	if i := m.state.findStanding(standing.Cluster, standing.Subject); i >= 0 {
		standing.ByBroker = false
		m.state.Standings[i].Evicted = time.Time{}
	}

	return standing
}

// leaveCardToBrokers moves the card's main group to a new card, and reports whether it did.
//
// A card that began with a group may have come to show an outage of brokers, and the brokers' alerts may have joined
// it. If the group then turns out to have a fault of its own, the two need separate cards. The group leaves, and this
// card stays about the brokers.
func (m *move) leaveCardToBrokers(diagnosis diagnose.Diagnosis, standing Standing) bool {
	state := &m.state
	group := state.Lead
	if !group.isGroup() || !state.isBrokerOutage() {
		return false
	}

	finding := diagnosis.Primary()
	blamesGroup := finding.Subject == group.String() && namesCause(finding) && !finding.Class.Is(diagnose.CutsOffClients)
	if !blamesGroup || !standing.showsTrouble(Standing{}) {
		return false
	}

	outage, goesOn := leadWithCause(diagnosis, state.cause())
	i := slices.IndexFunc(state.Alerts, func(a Alert) bool { return a.Firing && a.Kind == KindBroker })
	if i < 0 || !goesOn {
		return false
	}

	brokers := state.Alerts[i].Subject
	m.splitSubjects([]Subject{group}, nil)

	state.Lead = brokers
	state.Kind = KindBroker
	m.shown = true
	m.checkNow = true

	// Only the group's standing had kept the card open, so the brokers need one now.
	m.recordStanding(Assess(outage, state.leadSubject(), standing.Traits))

	for alert := range state.firing() {
		if alert.Subject == brokers {
			alert.Joined = false
		}
	}

	return true
}
