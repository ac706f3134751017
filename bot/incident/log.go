package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Happening is the kind of an entry in an incident's log. The set is closed, and its values are stored.
type Happening string

// The kinds.
const (
	AlertBegan   Happening = "alert_began"
	AlertEnded   Happening = "alert_ended"
	VerdictGiven Happening = "verdict"
	CheckFailed  Happening = "look_failed"
	StepTaken    Happening = "step_done"
	StepChecked  Happening = "step_checked"
	Taken        Happening = "acknowledged"
	GivenBack    Happening = "released"
	PeopleCalled Happening = "people_called"
	ChannelTold  Happening = "channel_told"
	NewsMissed   Happening = "no_news"
	NewsAgain    Happening = "news_again"
	CameBack     Happening = "reopened"
	WasOver      Happening = "ended"
	MadeSilent   Happening = "silenced"
	LoudAgain    Happening = "silence_over"
	Disagreed    Happening = "wrong_verdict"
	WasDismissed Happening = "dismissed"
	Reinstated   Happening = "reinstated"
	WasUnmuted   Happening = "unmuted"
	StepSkipped  Happening = "step_skipped"
	NoteMade     Happening = "note"
	LogTaken     Happening = "log"
	WorkPlanned  Happening = "planned"
	TakenBack    Happening = "answer_withdrawn"
	HandedOver   Happening = "reassigned"
)

// Entry is one row of an incident's log, which history and the postmortem read. As an effect, it asks to be stored.
type Entry struct {
	At   time.Time `json:"at"`
	What Happening `json:"what"`
	By   string    `json:"by,omitempty"`

	// Alert, Severity and Subject describe the alert that began or ended. Moved says that it has gone on in another
	// incident. More counts further alerts without entries of their own, a log's lines, or occurrences.
	Alert    string `json:"alert,omitempty"`
	Severity string `json:"severity,omitempty"`
	Subject  string `json:"subject,omitempty"`
	Moved    bool   `json:"moved,omitempty"`
	More     int    `json:"more,omitempty"`

	Verdict    *Verdict    `json:"verdict,omitempty"`
	Step       *Done       `json:"step,omitempty"`
	Correction *Correction `json:"correction,omitempty"`
	// Silence and Dismissal are the mute that has silenced or closed the card.
	Silence   *Mute `json:"silence,omitempty"`
	Dismissal *Mute `json:"dismissal,omitempty"`
	// Plan is the planned work that covers the card or, for a mention, that the trouble has outlasted.
	Plan *ledger.Plan `json:"plan,omitempty"`
	// Text is why a check failed or people were mentioned, what the channel was told, a note, or the new team.
	Text string `json:"text,omitempty"`
}

func (m *move) log(entry Entry) {
	entry.At = cmp.Or(entry.At, m.now)
	m.addEffect(entry)
}

// logChanges logs what a step has changed by itself, ahead of what people have done in it.
func (m *move) logChanges() {
	before, state := m.before, m.state
	if state.IsList() {
		return
	}

	later := m.effects
	m.effects = nil
	m.logAlerts()

	if before.Occurrence > 0 && state.Occurrence > before.Occurrence {
		m.log(Entry{What: CameBack, More: state.Occurrence})
	}

	if verdict := state.Lead().lastVerdict(); verdict != before.Lead().lastVerdict() && !verdict.At.Before(state.Since) {
		m.log(Entry{What: VerdictGiven, Verdict: &verdict})
	}

	m.effects = append(m.effects, later...)
	for _, effect := range later {
		if say, isReply := effect.(Say); isReply && say.Broadcast && say.Line != LineCall {
			m.log(Entry{What: ChannelTold, Text: string(say.Line)})
		}
	}

	switch {
	case state.Phase == before.Phase:
	case state.Phase == Resolved:
		m.log(Entry{What: WasOver})
	case state.Phase == Unknown:
		m.log(Entry{What: NewsMissed})
	case before.Phase == Unknown && state.Phase != Closed:
		m.log(Entry{What: NewsAgain})
	}
}

// logAlerts logs the alerts that have begun or ended, at their own times.
func (m *move) logAlerts() {
	fired := map[string]bool{}
	for alert := range m.before.alerts() {
		fired[alert.Fingerprint] = fired[alert.Fingerprint] || alert.Firing
	}

	var began, ended []Alert
	for alert := range m.state.alerts() {
		switch {
		case alert.Firing && !fired[alert.Fingerprint]:
			began = append(began, *alert)
		case !alert.Firing && fired[alert.Fingerprint] && alert.LastSeen.Equal(m.now):
			ended = append(ended, *alert)
		}
	}

	m.logWorstAlerts(AlertBegan, began)
	m.logWorstAlerts(AlertEnded, ended)
}

// logWorstAlerts gives the most severe alerts an entry each. The last entry counts the others.
func (m *move) logWorstAlerts(what Happening, alerts []Alert) {
	const most = 10

	slices.SortStableFunc(alerts, func(a, b Alert) int { return b.Rank() - a.Rank() })
	for i, alert := range alerts[:min(len(alerts), most)] {
		entry := Entry{
			At:       cmp.Or(alert.EndsAt, alert.StartsAt),
			What:     what,
			Alert:    alert.Name,
			Severity: alert.Severity,
			Subject:  alert.Subject.String(),
			Moved:    alert.Occurrence == 0,
		}

		if i == most-1 {
			entry.More = len(alerts) - most
		}
		m.log(entry)
	}
}
