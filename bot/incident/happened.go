package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// The timeline's entries come from comparing an incident before and after an event. So the code that decides things
// never has to remember to write them down.

// Happening is what kind of thing happened. The set is closed.
type Happening string

// The kinds.
const (
	AlertBegan   Happening = "alert_began"
	AlertEnded   Happening = "alert_ended"
	VerdictGiven Happening = "verdict"
	LookMissed   Happening = "look_failed"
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

// Entry is one thing that happened to an incident.
type Entry struct {
	At   time.Time `json:"at"`
	What Happening `json:"what"`
	// By is who did it, in the words that the card uses.
	By string `json:"by,omitempty"`
	// Alert, Severity and Subject describe the alert that began or ended. More counts the further alerts that did so at
	// the same time, and that have no entries of their own.
	Alert    string `json:"alert,omitempty"`
	Severity string `json:"severity,omitempty"`
	Subject  string `json:"subject,omitempty"`
	More     int    `json:"more,omitempty"`
	// Moved says that the alert hasn't resolved, but has moved to another incident.
	Moved bool `json:"moved,omitempty"`
	// Verdict is the card's new verdict. Step is the playbook step that was done or judged.
	Verdict *Verdict `json:"verdict,omitempty"`
	Step    *Done    `json:"step,omitempty"`
	// Silence and Correction are what somebody did about the alerts or the verdict.
	Silence    *Silence    `json:"silence,omitempty"`
	Correction *Correction `json:"correction,omitempty"`
	Dismissal  *Dismissal  `json:"dismissal,omitempty"`
	// Plan is the planned work that covers the card. In an entry about a mention, it is the plan that has ended while
	// the trouble went on.
	Plan *ledger.Plan `json:"plan,omitempty"`
	// Text is why a check failed or people were mentioned, what the channel was told, a note, or the new team.
	Text string `json:"text,omitempty"`
}

// maxListed is how many alerts that began, or ended, at once are listed one by one.
const maxListed = 10

// Happened returns the entries that one event adds to the incident's timeline. was and now are the incident before and
// after the event, and effects are what [Policy.Step] returned for it. e is nil if the change came from
// [Policy.Absorb].
func Happened(was, now State, e Event, effects []Effect, at time.Time) []Entry {
	entries := listChangedAlerts(was, now, at)
	add := func(entry Entry) {
		entry.At = cmp.Or(entry.At, at)
		entries = append(entries, entry)
	}

	if was.Phase != "" && now.Occurrence > was.Occurrence {
		add(Entry{What: CameBack, More: now.Occurrence})
	}

	if taken, ok := e.(Acknowledged); ok && was.AckedBy == "" {
		add(Entry{What: Taken, By: taken.By})
	}
	if released, ok := e.(Released); ok && was.AckedBy != "" {
		add(Entry{What: GivenBack, By: cmp.Or(released.By, was.AckedBy)})
	}
	if entry, found := findInputEntry(was, now, e); found {
		add(entry)
	}

	for i, step := range now.Done {
		switch {
		case i >= len(was.Done):
			add(Entry{What: StepTaken, By: step.By, Step: &step})
		case step.WithdrawnBy != was.Done[i].WithdrawnBy:
			add(Entry{What: TakenBack, By: step.WithdrawnBy, Step: &step})
		case !step.Judged.Equal(was.Done[i].Judged):
			add(Entry{What: StepChecked, By: step.By, Step: &step})
		}
	}

	if latest := now.lastVerdict(); latest != was.lastVerdict() {
		add(Entry{What: VerdictGiven, Verdict: &latest})
	}
	if now.Trouble != "" && now.Trouble != was.Trouble {
		add(Entry{What: LookMissed, Text: now.Trouble})
	}

	for _, effect := range effects {
		reply, _ := effect.(Say)
		if makeEntry, found := entryOfLine[reply.Line]; found {
			add(makeEntry(reply))
		} else if reply.Broadcast {
			add(Entry{What: ChannelTold, Text: string(reply.Line)})
		}
	}

	switch {
	case was.Phase == now.Phase:
	case was.Waking && was.Occurrence == now.Occurrence: // the alert that woke it was no relapse
	case now.Phase == Resolved:
		add(Entry{What: WasOver})
	case now.Phase == Unknown:
		add(Entry{What: NewsMissed})
	case was.Phase == Unknown && now.Phase != Closed:
		add(Entry{What: NewsAgain})
	}

	return entries
}

// findInputEntry returns the entry for the incident's history if the event e is a person adding a note, pasting a log
// or skipping a playbook step. was and now are the incident before and after e. The result is false for any other
// event, and if the incident ignored the input, as a closed incident ignores a note.
func findInputEntry(was, now State, e Event) (Entry, bool) {
	switch e := e.(type) {
	case Noted:
		return Entry{What: NoteMade, By: e.By, Text: e.Text}, now.Phase != Closed
	case LogGiven:
		return Entry{What: LogTaken, By: e.Log.By, More: len(e.Log.Lines)}, now.Phase != Closed
	case StepDone:
		if e.Skipped && len(now.DoneSteps()) > len(was.DoneSteps()) {
			return Entry{What: StepSkipped, By: e.By, Step: &now.Skipped[len(now.Skipped)-1]}, true
		}
	}

	return Entry{}, false
}

// entryOfLine has, for each kind of reply that the timeline lists, the function that makes its entry.
var entryOfLine = map[Line]func(Say) Entry{
	LineCall:       func(s Say) Entry { return Entry{What: PeopleCalled, Text: string(s.Reason), Plan: s.Plan} },
	LinePlanned:    func(s Say) Entry { return Entry{At: s.Plan.At, What: WorkPlanned, By: s.Plan.By, Plan: s.Plan} },
	LineSilenced:   func(s Say) Entry { return Entry{What: MadeSilent, By: s.Silence.By, Silence: s.Silence} },
	LineRetired:    func(s Say) Entry { return Entry{What: MadeSilent, By: s.By, Silence: &Silence{By: s.By}} },
	LineOutgrown:   func(Say) Entry { return Entry{What: LoudAgain, Text: string(LineLoud)} },
	LineLoud:       func(s Say) Entry { return Entry{What: LoudAgain, Text: string(s.Line)} },
	LineBlind:      func(s Say) Entry { return Entry{What: LoudAgain, Text: string(s.Line)} },
	LineCorrected:  func(s Say) Entry { return Entry{What: Disagreed, By: s.Correction.By, Correction: s.Correction} },
	LineDismissed:  func(s Say) Entry { return Entry{What: WasDismissed, By: s.Dismissal.By, Dismissal: s.Dismissal} },
	LineReinstated: func(s Say) Entry { return Entry{What: Reinstated, Dismissal: s.Dismissal} },
	LineReassigned: func(s Say) Entry { return Entry{What: HandedOver, Text: s.Owner.Team} },
	LineUnmuted:    func(s Say) Entry { return Entry{What: WasUnmuted, By: s.By} },
}

// listChangedAlerts compares an incident before an event (was) and after it (now), and returns entries for the
// incident's history about the alerts that began or stopped firing. The entries are dated by the alerts' own start or
// end. Alerts that the bot's own watcher raised are left out.
func listChangedAlerts(was, now State, at time.Time) []Entry {
	fired := map[string]bool{}
	for _, a := range was.Alerts {
		fired[a.Fingerprint] = a.Firing
	}

	var began, ended []Alert
	for _, alert := range now.Alerts {
		switch {
		case alert.Watcher, alert.Firing == fired[alert.Fingerprint]:
		case alert.Firing:
			began = append(began, alert)
		default:
			ended = append(ended, alert)
		}
	}

	out := listAlertEntries(AlertBegan, began, func(a Alert) time.Time { return a.StartsAt }, at)
	return append(out, listAlertEntries(AlertEnded, ended, func(a Alert) time.Time { return a.EndsAt }, at)...)
}

// listAlertEntries makes the entries in an incident's timeline for alerts that began, or ended, at once. Each of the
// ten (maxListed) most severe alerts gets an entry, and the last entry says how many more there were. when returns an
// alert's time, and at is used if that time is zero.
func listAlertEntries(what Happening, alerts []Alert, when func(Alert) time.Time, at time.Time) []Entry {
	slices.SortStableFunc(alerts, func(a, b Alert) int { return b.Rank() - a.Rank() })

	var entries []Entry
	for _, alert := range alerts[:min(len(alerts), maxListed)] {
		entries = append(entries, Entry{
			At:       cmp.Or(when(alert), at),
			What:     what,
			Alert:    alert.Name,
			Severity: alert.Severity,
			Subject:  alert.Subject.String(),
			Moved:    alert.Occurrence == 0,
		})
	}

	if more := len(alerts) - maxListed; more > 0 {
		entries[maxListed-1].More = more
	}

	return entries
}
