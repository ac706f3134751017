package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What people know and Kafka doesn't show: a remark, a log, and what the cause really was. The state keeps the newest
// of each, and the incident's log keeps them all.
const maxNotes, maxLogs, maxCorrections = 20, 3, 20

// Note is what somebody said in the thread.
type Note struct {
	By   string    `json:"by"`
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at"`
	Text string    `json:"text"`
	// Asked says that the note is a question which the bot couldn't answer.
	Asked bool `json:"asked,omitempty"`
}

// Noted says that somebody made a remark.
type Noted struct{ Note }

func (e Noted) apply(m *move) {
	e.At = m.now
	m.state.Notes = keepLast(m.state.Notes, e.Note, maxNotes)
	m.log(Entry{What: NoteMade, By: e.By, Text: e.Text})
}

// GivenLog is what is kept of a log that somebody gave as evidence.
type GivenLog struct {
	By    string                `json:"by"`
	ByID  string                `json:"by_id,omitempty"`
	At    time.Time             `json:"at"`
	Lines []diagnose.LogFinding `json:"lines"`
	// Decided is the cause that the log has established, if any.
	Decided diagnose.Class `json:"decided,omitempty"`
}

// LogGiven says that somebody has given a log. Diagnosis is set if the log has decided a cause.
type LogGiven struct {
	Log        GivenLog
	Diagnosis  *diagnose.Diagnosis
	EvidenceID string
}

// apply lets a log change the cause, but never the level: only a check measures health.
func (e LogGiven) apply(m *move) {
	lead := m.state.Lead()
	previous := lead.Episode.Cause

	if e.Diagnosis != nil && previous != nil && lead.Subject.IsGroup() && subjectOf(e.Diagnosis.Primary()) == lead.Subject {
		e.Log.Decided = e.Diagnosis.Primary().Class
		lead.Episode.Rival = Cause{}
		lead.name(e.Diagnosis, m.now)
		lead.Latest, lead.Last.Class = nil, e.Log.Decided

		m.evidenceID = e.EvidenceID
		m.reply(Say{Line: LineLogDecided, By: e.Log.By, Was: previous})
	}

	m.state.Logs = keepLast(m.state.Logs, e.Log, maxLogs)
	m.log(Entry{What: LogTaken, By: e.Log.By, More: len(e.Log.Lines)})

	// Lines that decide no cause may still answer the card's question.
	m.checksNow = e.Log.Decided == "" && !m.state.HasEnded()
}

// ListGivenLines returns the lines of this occurrence's logs. Each check adds them to its evidence.
func (s State) ListGivenLines() (lines []diagnose.LogFinding) {
	for _, log := range s.Logs {
		lines = append(lines, log.Lines...)
	}
	return lines
}

// FindDecidingLog returns the newest log that has established the card's cause.
func (s State) FindDecidingLog() (GivenLog, bool) {
	for _, log := range slices.Backward(s.Logs) {
		if log.Decided != "" && log.Decided == s.Cause().Class {
			return log, true
		}
	}
	return GivenLog{}, false
}

// Correction is what somebody says the cause really was.
type Correction struct {
	By string    `json:"by"`
	At time.Time `json:"at"`
	// Shown is the class that was wrong. Really is the true one, and empty if no class describes the cause.
	Shown  diagnose.Class `json:"shown"`
	Really diagnose.Class `json:"really,omitempty"`
	Words  string         `json:"words,omitempty"`
}

// Corrected says that somebody disagrees with the verdict.
type Corrected struct{ Correction }

func (e Corrected) apply(m *move) {
	if len(m.state.Corrections) >= maxCorrections {
		return
	}

	e.At = m.now
	m.state.Corrections = append(slices.Clip(m.state.Corrections), e.Correction)
	m.log(Entry{What: Disagreed, By: e.By, Correction: &e.Correction})
	m.reply(Say{Line: LineCorrected, Correction: &e.Correction})
}
