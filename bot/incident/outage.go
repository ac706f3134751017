package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// What a group's trouble owes to an outage of the brokers.

// reconnectWithin is how long groups may take to read again after an outage of brokers.
const reconnectWithin = 3 * time.Minute

// FindOutage returns when an outage of brokers that has a thread in an incident's channel was last measured
// to be Act now. That thread may be the incident's own, for the groups that have joined it.
func (b *Index) FindOutage(of State) (last time.Time) {
	s := b.findLastOutage(of)
	return s.LeadStanding().Course.OutageAt
}

// FindOutageStart returns when that outage began, zero if nothing dates it.
func (b *Index) FindOutageStart(of State) time.Time {
	s := b.findLastOutage(of)
	return s.findOutageStart()
}

func (b *Index) findLastOutage(of State) (last State) {
	for _, s := range b.byID {
		told := s.hasShown(func(c diagnose.Class) bool { return c.Is(diagnose.CutsOffClients) })
		isLater := told && s.LeadStanding().Course.OutageAt.After(last.LeadStanding().Course.OutageAt)
		if isLater && s.isWithinReach(of.Cluster, of.firstAlert()) && (s.ID != of.ID || !s.Lead.isGroup()) {
			last = s
		}
	}

	return last
}

// findOutageStart returns when the brokers left that the card's first outage of this occurrence was about. Its alerts
// come minutes later.
func (s *State) findOutageStart() time.Time {
	for _, v := range s.History {
		if !v.At.Before(s.Since) && !v.Left.IsZero() {
			return v.Left
		}
	}
	return time.Time{}
}

// readDeparture returns when the brokers of an outage left, zero for any other finding.
func readDeparture(f diagnose.Finding) time.Time {
	if !f.Class.Is(diagnose.CutsOffClients) {
		return time.Time{}
	}
	return journal.ReadTime(f, "since")
}

// seesOnlyRestart reports whether a group's verdict is a broker that may just be restarting. The watcher reports that
// broker by itself once it has stayed away.
func (s *State) seesOnlyRestart() bool {
	f := s.cause()
	return s.Lead.isGroup() && f.Class == diagnose.BrokerDown && f.Confidence == diagnose.Provisional
}

func (s *State) isBrokerOutage() bool { return s.cause().Class.Is(diagnose.CutsOffClients) }

// followsOutage reports whether the brokers' outage accounts for how a group stands: its diagnosis says so, or
// the brokers are back, and it had stopped or lost members meanwhile for no cause of its own, and not while they are known to have served.
func (m *move) followsOutage(x Standing) bool {
	recent, began := m.now.Sub(m.outageAt) < reconnectWithin, later(x.Sign.Since, x.Evicted)
	meanwhile := !began.IsZero() && !x.Sign.BrokersServed && began.Before(m.outageAt.Add(togetherWithin)) && !x.beganBefore(m.outageFrom) && !x.beganApartFrom(m.outageFrom)
	afterwards := meanwhile && !x.BrokersDown && x.lacksOwnCause() && (recent || x.State == diagnose.Well)
	blamesBrokers := x.Class.Is(diagnose.CutsOffClients) || x.Class == diagnose.CoordinatorTrouble
	return x.Subject.isGroup() && ((recent && blamesBrokers) || afterwards)
}

// beganApartFrom reports whether the brokers served a group all through an outage, and its trouble came minutes later.
// What it writes to may have been hit, but that shows at once.
func (s Standing) beganApartFrom(outage time.Time) bool {
	served := s.Traits.ServedSince
	return !served.IsZero() && served.Before(outage) && cmp.Or(s.Sign.Since, s.Evicted).Sub(outage) > reconnectWithin
}

// beganBefore reports whether a group's trouble is older than an outage. A stall is dated by the last commit, which
// precedes any outage by up to half of the group's patience.
func (s Standing) beganBefore(outage time.Time) bool {
	if (s.Sign.Kind == diagnose.SignUnread && !s.Evicted.IsZero()) || s.Sign.Since.IsZero() {
		return s.Evicted.Before(outage)
	}
	patience := timeline.Partition{Pause: time.Duration(s.Sign.HabitSeconds) * time.Second}.Patience()
	return s.Sign.Since.Add(patience / 2).Before(outage)
}

// adoptLoss makes a loss during an outage of brokers the trouble of a card that has no other and wasn't merged into theirs.
// The card shows that loss, and only measured trouble keeps its cause through a remedy.
func (m *move) adoptLoss(x Standing) Standing {
	if i := m.state.findStanding(x.Cluster, x.Subject); i >= 0 && x.ByBroker && x.State == diagnose.Well && !m.state.Ailed() {
		x.ByBroker = false
		m.state.Standings[i].Evicted = time.Time{}
	}
	return x
}

// leaveCardToBrokers gives the leading group a card of its own, where its card has become that of a broker's outage and
// its trouble turns out to be no effect of that. It reports whether it has.
func (m *move) leaveCardToBrokers(d diagnose.Diagnosis, x Standing) bool {
	s, group, f := &m.state, m.state.Lead, d.Primary()
	outage, goesOn := leadWithCause(d, s.cause())
	isOwnTrouble := f.Subject == group.String() && namesCause(f) && !f.Class.Is(diagnose.CutsOffClients) && x.showsTrouble(Standing{})
	i := slices.IndexFunc(s.Alerts, func(a Alert) bool { return a.Firing && a.Kind == KindBroker })

	if i < 0 || !group.isGroup() || !s.isBrokerOutage() || !goesOn || !isOwnTrouble {
		return false
	}

	brokers := s.Alerts[i].Subject
	m.splitSubjects([]Subject{group}, nil)
	s.Lead = brokers
	s.Kind = KindBroker
	m.shown = true
	m.checkNow = true
	m.recordStanding(Assess(outage, s.leadSubject(), x.Traits)) // the group's was the only measurement that kept the card open

	for a := range s.firing() {
		a.Joined = a.Joined && a.Subject != brokers
	}

	return true
}
