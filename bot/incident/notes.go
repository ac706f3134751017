package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What people know and Kafka doesn't show: a log, and a remark.

// The state keeps only the newest logs and notes. Older notes remain in the timeline.
const maxLogs, maxNotes = 3, 20

// Note is what somebody said in the thread.
type Note struct {
	// Asked says that the note is a question which the bot couldn't answer. Only earlier releases kept those.
	Asked bool      `json:"asked,omitempty"`
	By    string    `json:"by"`
	ByID  string    `json:"by_id,omitempty"`
	At    time.Time `json:"at"`
	Text  string    `json:"text"`
}

// Noted says that somebody made a remark.
type Noted struct{ Note }

func (e Noted) apply(m *move) {
	e.At = m.now
	m.state.Notes = keepLast(m.state.Notes, e.Note, maxNotes)
}

// GivenLog is what is kept of a log that somebody gave as evidence.
type GivenLog struct {
	By    string                `json:"by"`
	ByID  string                `json:"by_id,omitempty"`
	At    time.Time             `json:"at"`
	Lines []diagnose.LogFinding `json:"lines"`
	// Decided is the cause that the log has established. It is empty if the log established none.
	Decided diagnose.Class `json:"decided,omitempty"`
}

// LogGiven is the event that somebody has given the bot a log, such as a consumer's, to use as evidence.
type LogGiven struct {
	Log GivenLog
	// Diagnosis is the diagnosis whose cause the log has decided. It is nil if the log decided none.
	Diagnosis *diagnose.Diagnosis
	// EvidenceID is the id of that diagnosis's stored evidence.
	EvidenceID string
}

// apply handles a log, such as a consumer's, that somebody has given to the bot. It stores the log with the incident.
// If the log has established the cause of the group's trouble, the card shows that cause and the bot says so in the
// thread. The card's colour stays as it is, because only checks measure health.
func (e LogGiven) apply(m *move) {
	state := &m.state

	appearanceBefore := state.readAppearance()
	defer m.noteTurn(appearanceBefore, e.EvidenceID)

	previous := state.Diagnosis
	decided := e.Diagnosis
	decidesForLead := decided != nil && state.Lead.isGroup() && decided.Primary().Subject == state.Lead.String()

	if previous != nil && decidesForLead {
		e.Log.Decided = decided.Primary().Class
		state.Rival = Cause{}
		m.reviseVerdict(verdict{*decided, state.cause().Urgency})

		m.takeReplies(LineChanged) // the reply about the log says that too
		m.reply(Say{Line: LineLogDecided, By: e.Log.By, Was: previous, Now: state.Diagnosis})
	}

	state.Logs = keepLast(state.Logs, e.Log, maxLogs)

	// Lines that decide no cause may still answer the card's question.
	m.checkNow = e.Log.Decided == "" && !state.isOver()
}

// ListGivenLines returns the lines of the logs that people have given to the bot during the incident's present spell of
// trouble. Each check adds those lines to its evidence, so a log has to be given only once.
func (s State) ListGivenLines() (lines []diagnose.LogFinding) {
	for _, l := range s.Logs {
		lines = append(lines, l.Lines...)
	}
	return lines
}

// FindDecidingLog returns the log that a person has given to the bot and that established the cause now on the card, so
// that the bot can say whose log the cause rests on. Of several such logs it takes the newest. It returns false if
// there is none.
func (s State) FindDecidingLog() (GivenLog, bool) {
	for _, l := range slices.Backward(s.Logs) {
		if l.Decided != "" && l.Decided == s.cause().Class {
			return l, true
		}
	}
	return GivenLog{}, false
}

// keepLast returns a copy of a list with x appended, without the oldest entries if there would be more than most.
func keepLast[T any](all []T, x T, most int) []T {
	return slices.Concat(all[max(0, len(all)+1-most):], []T{x})
}
