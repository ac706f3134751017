package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// DismissReason is why somebody closed a card. The set is closed.
type DismissReason string

// The reasons.
const (
	AsResolved     DismissReason = "resolved"
	AsNothingWrong DismissReason = "nothing_wrong"
	AsJob          DismissReason = "job"
	AsIgnored      DismissReason = "ignored"
)

// DismissalHolds is how long a closed card keeps quiet about trouble that is still Act now.
const DismissalHolds = time.Hour

// Dismissal is an order that closes a card, whatever is measured.
type Dismissal struct {
	Reason DismissReason `json:"reason"`
	By     string        `json:"by"`
	ByID   string        `json:"by_id,omitempty"`
	// Group is the one that is a job, or is ignored.
	Group string `json:"group,omitempty"`
	// Topic is the one that is ignored, on a card that has no other.
	Topic string `json:"topic,omitempty"`
	// Retired says that the group is ignored only until it reads again.
	Retired bool `json:"retired,omitempty"`
	// ByRule says that the configuration ignores it, for as long as it has that rule.
	ByRule bool `json:"by_rule,omitempty"`
	// Period is how often a job runs.
	Period time.Duration `json:"period,omitempty"`
	// At is set by [Policy.Step]. So is Until, to [DismissalHolds] later, unless the order names an end.
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
}

// Dismissed says that somebody closed the card. On a card of several groups, one that names a group moves that to a closed card of its own.
type Dismissed struct{ Dismissal }

// Unmuted says that somebody took back the card's dismissal, and any silence that only the bot keeps.
type Unmuted struct{ By string }

func (e Dismissed) apply(m *move) {
	d := e.Dismissal
	group := Subject{SubjectGroup, e.Group}
	d.At = m.now
	d.Until = cmp.Or(d.Until, m.now.Add(DismissalHolds))

	switch {
	case m.state.isOver():
		return
	case d.Group != "" && m.state.Gathers():
		m.removeSubjects(group)
	case d.Group != "" && (m.state.hasOthersAiling(d) || m.state.Lead != group):
		m.splitSubjects([]Subject{group}, &d)
		m.checkNow = true // the card may show that group's diagnosis
	case m.state.goesBeyond(d): // the card stays, for the brokers
	default:
		m.state.Dismissal = &d
		m.state.Again = true
		m.state.Flapping = false
		m.state.markTroubleKnown(m.now)
	}

	m.reply(Say{Line: LineDismissed, Dismissal: &d})
}

func (s *State) hasOthersAiling(d Dismissal) bool {
	return slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.Subject != Subject{SubjectGroup, d.Group} })
}

// goesBeyond reports whether an order names a group, and the card has trouble that isn't that group's: another
// group's, or a brokers' outage that has no other thread.
func (s *State) goesBeyond(d Dismissal) bool {
	lead := s.LeadStanding()
	return d.Group != "" && (s.hasOthersAiling(d) || (s.isBrokerOutage() && lead.IsUrgent() && !lead.ByBroker))
}

// reinstateIfWorse opens a closed card again: if it goes beyond the order, if its trouble has got worse,
// unless its group is ignored, or if it is Act now when the order's time is up.
func (m *move) reinstateIfWorse() {
	s := &m.state
	d := m.state.Dismissal
	if d.Group != "" && s.Known.Urgency == "" { // it came from another card, where the order was for this trouble
		m.state.markTroubleKnown(m.now)
	}

	worse := m.outageGrew || s.hasNewOutage() || (s.urgency().Exceeds(s.Known.Urgency) && s.urgency().Exceeds(diagnose.UrgencyUnknown))
	if s.goesBeyond(*d) || (worse && d.Reason != AsIgnored) || (m.checked && !m.now.Before(d.Until) && len(s.listOutages()) > 0) {
		m.liftDismissal()
		m.reply(Say{Line: LineReinstated, Dismissal: d})
	}
}

// liftDismissal makes a mention due, whoever had acknowledged the card before it was closed.
func (m *move) liftDismissal() {
	m.state.Dismissal = nil
	m.resetMentions()
	m.requestEdit()
}

func (e Unmuted) apply(m *move) {
	s := &m.state
	d := m.state.Dismissal
	local := s.silence().Local && !s.silence().Posted

	if local {
		s.Silence = nil
		s.Timers.Silence = 0
	}

	if d != nil && !s.isOver() { // without the order, a card that ended by it would claim a recovery
		by := s.AckedBy
		id := s.AckedID
		m.liftDismissal()
		s.AckedBy, s.AckedID = by, id // only the order is taken back
	}

	if local || d != nil || s.RetiredBy != "" {
		s.RetiredBy = ""
		s.Again = true
		m.reply(Say{Line: LineUnmuted, By: e.By, Dismissal: d})
	}
}
