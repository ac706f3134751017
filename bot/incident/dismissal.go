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

// DismissalHolds is how long a card that somebody has closed stays quiet although its trouble is still Act now.
const DismissalHolds = time.Hour

// Dismissal is a command that closes a card, whatever is measured.
type Dismissal struct {
	Reason DismissReason `json:"reason"`
	By     string        `json:"by"`
	ByID   string        `json:"by_id,omitempty"`
	// Group is the group that is declared a job, or is ignored.
	Group string `json:"group,omitempty"`
	// Topic is the topic that is ignored. It is set only on a card that is about no other topic.
	Topic string `json:"topic,omitempty"`
	// Retired says that the group is ignored only until it reads again.
	Retired bool `json:"retired,omitempty"`
	// ByRule says that a rule in the configuration ignores the subject, for as long as that rule exists.
	ByRule bool `json:"by_rule,omitempty"`
	// Period is how often a job runs.
	Period time.Duration `json:"period,omitempty"`
	// At and Until are when the dismissal begins and ends. [Policy.Step] sets At, and sets Until to [DismissalHolds]
	// later unless the command names an end.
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
	case m.state.exceedsDismissal(dismissal): // the card stays open for the outage of brokers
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

// exceedsDismissal reports whether a command to close the card names one group, and the card also has trouble that the
// command doesn't cover: another group's, or an outage of brokers that has no other thread.
func (s *State) exceedsDismissal(command Dismissal) bool {
	if command.Group == "" {
		return false
	}

	lead := s.LeadStanding()
	isOnlyThreadOfOutage := s.isBrokerOutage() && lead.IsUrgent() && !lead.ByBroker

	return s.hasOthersAiling(command) || isOnlyThreadOfOutage
}

// reinstateIfWorse reopens a card that somebody has closed, in three cases: the card has trouble that their command
// doesn't cover, the trouble has got worse and wasn't declared ignored, or it is still Act now when the command's time
// is up.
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

	if state.exceedsDismissal(*command) || (isWorse && command.Reason != AsIgnored) || outlastsCommand {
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
