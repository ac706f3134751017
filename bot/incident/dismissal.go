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

// Dismissal is a person's command to close a card although checks may still find trouble, for example because the group
// is a nightly job or is to be ignored.
type Dismissal struct {
	Reason DismissReason `json:"reason"`
	By     string        `json:"by"`
	ByID   string        `json:"by_id,omitempty"`
	// Group is the consumer group that the command declares to be a job, or tells the bot to ignore. It is empty if the
	// command is for the whole card.
	Group string `json:"group,omitempty"`
	// Topic is the topic that the command tells the bot to ignore. It is set only on a card that is about no other
	// topic.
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

// Dismissed is the event that somebody has closed the card. If the card has several groups and the command names one,
// only that group moves to a closed card of its own, and this card stays open.
type Dismissed struct{ Dismissal }

// Unmuted is the event that somebody has undone the closing of the card. It also ends a silence that exists only in the
// bot, and not in Alertmanager.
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

// hasOthersAiling reports whether the card has had trouble with anything besides the consumer group that a person's
// command names. For example, somebody tells the bot to ignore group A, but group B on the same card has stalled too.
// Closing the whole card would then hide B's trouble.
func (s *State) hasOthersAiling(command Dismissal) bool {
	group := Subject{SubjectGroup, command.Group}
	return slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.Subject != group })
}

// exceedsDismissal reports whether the card must stay open despite a command such as "ignore orders", which names one
// group. It must if another group on the card has been in trouble too, or if the card shows an urgent outage of brokers
// that has no other Slack thread.
func (s *State) exceedsDismissal(command Dismissal) bool {
	if command.Group == "" {
		return false
	}

	lead := s.LeadStanding()
	isOnlyThreadOfOutage := s.isBrokerOutage() && lead.IsUrgent() && !lead.ByBroker

	return s.hasOthersAiling(command) || isOnlyThreadOfOutage
}

// reinstateIfWorse reopens a card that somebody has closed by a command. It does so in three cases. The command named
// one group, and the card has other trouble too. Or the trouble has got worse, and the command wasn't to ignore it. Or
// the command's time is up, and the trouble is still Act now.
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

// liftDismissal reopens a card that somebody had closed by a command. It also drops any acknowledgement, so that the
// people on call are mentioned again if the trouble is urgent.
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
