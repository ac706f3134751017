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

// Dismissal is a command that closes a card, whatever is measured.
type Dismissal struct {
	Reason DismissReason `json:"reason"`
	By     string        `json:"by"`
	ByID   string        `json:"by_id,omitempty"`
	// Group is the group that is declared a job, or is ignored.
	Group string `json:"group,omitempty"`
	// Topic is the topic that is ignored, on a card that has no other.
	Topic string `json:"topic,omitempty"`
	// Retired says that the group is ignored only until it reads again.
	Retired bool `json:"retired,omitempty"`
	// ByRule says that the configuration ignores it, for as long as it has that rule.
	ByRule bool `json:"by_rule,omitempty"`
	// Period is how often a job runs.
	Period time.Duration `json:"period,omitempty"`
	// At is set by [Policy.Step]. So is Until, to [DismissalHolds] later, unless the command names an end.
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
}

// Dismissed says that somebody closed the card. If the command names one of the card's several groups, that group moves
// to a closed card of its own.
type Dismissed struct{ Dismissal }

// Unmuted says that somebody took back the card's dismissal, and any silence that only the bot keeps.
type Unmuted struct{ By string }

func (e Dismissed) apply(m *move) {
	dismissal := e.Dismissal
	group := Subject{SubjectGroup, e.Group}
	dismissal.At = m.now
	dismissal.Until = cmp.Or(dismissal.Until, m.now.Add(DismissalHolds))

	switch {
	case m.state.isOver():
		return
	case dismissal.Group != "" && m.state.Gathers():
		m.removeSubjects(group)
	case dismissal.Group != "" && (m.state.hasOthersAiling(dismissal) || m.state.Lead != group):
		m.splitSubjects([]Subject{group}, &dismissal)
		m.checkNow = true // the card may show that group's diagnosis
	case m.state.goesBeyond(dismissal): // the card stays, for the brokers
	default:
		m.state.Dismissal = &dismissal
		m.state.Again = true
		m.state.Flapping = false
		m.state.markTroubleKnown(m.now)
	}

	m.reply(Say{Line: LineDismissed, Dismissal: &dismissal})
}

// hasOthersAiling reports whether any subject but the command's group was unwell in this occurrence.
func (s *State) hasOthersAiling(command Dismissal) bool {
	group := Subject{SubjectGroup, command.Group}
	return slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.Subject != group })
}

// goesBeyond reports whether a command names a group, and the card has trouble that isn't that group's: another
// group's, or a brokers' outage that has no other thread.
func (s *State) goesBeyond(command Dismissal) bool {
	if command.Group == "" {
		return false
	}

	lead := s.LeadStanding()
	isOnlyThreadOfOutage := s.isBrokerOutage() && lead.IsUrgent() && !lead.ByBroker

	return s.hasOthersAiling(command) || isOnlyThreadOfOutage
}

// reinstateIfWorse opens a closed card again in three cases: it has trouble that the command isn't about, its trouble has
// got worse and isn't ignored, or it is still Act now when the command's time is up.
func (m *move) reinstateIfWorse() {
	state := &m.state
	command := state.Dismissal

	if command.Group != "" && state.Known.Urgency == "" { // the command was given on another card, for this same trouble
		state.markTroubleKnown(m.now)
	}

	urgency := state.urgency()
	isMoreUrgentNow := urgency.Exceeds(state.Known.Urgency) && urgency.Exceeds(diagnose.UrgencyUnknown)
	isWorse := m.outageGrew || state.hasNewOutage() || isMoreUrgentNow
	outlastsCommand := m.checked && !m.now.Before(command.Until) && len(state.listOutages()) > 0

	if state.goesBeyond(*command) || (isWorse && command.Reason != AsIgnored) || outlastsCommand {
		m.liftDismissal()
		m.reply(Say{Line: LineReinstated, Dismissal: command})
	}
}

// liftDismissal opens the card and makes a mention due, even if somebody had acknowledged it before it was closed.
func (m *move) liftDismissal() {
	m.state.Dismissal = nil
	m.resetMentions()
	m.requestEdit()
}

func (e Unmuted) apply(m *move) {
	state := &m.state
	command := state.Dismissal

	hasLocalSilence := state.silence().Local && !state.silence().Posted
	if hasLocalSilence {
		state.Silence = nil
		state.Timers.Silence = 0
	}

	if command != nil && !state.isOver() { // a card that ended under the command keeps it, or it would claim a recovery
		ackedBy := state.AckedBy
		ackedID := state.AckedID
		m.liftDismissal()

		// Only the command is taken back, so the acknowledgement stays.
		state.AckedBy = ackedBy
		state.AckedID = ackedID
	}

	if hasLocalSilence || command != nil || state.RetiredBy != "" {
		state.RetiredBy = ""
		state.Again = true
		m.reply(Say{Line: LineUnmuted, By: e.By, Dismissal: command})
	}
}
