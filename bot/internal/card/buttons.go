package card

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// listCardButtons has the step's buttons in one row, and the ways to answer the card in the next. They carry an id
// and, for a step, its number: an old button does not skip a step.
func (w *Writer) listCardButtons(st incident.State, v playbooks.View, own []playbooks.Button) []playbooks.Button {
	var step, answer []playbooks.Button
	for _, b := range own {
		switch b.Value = st.ID + "." + strconv.Itoa(len(st.DoneSteps())); {
		case b.Action == playbooks.ActionDone && v.Step != nil:
			b.Value += "." + v.Step.ID // a card may be a minute behind its diagnosis
			step = append(step, b, playbooks.Button{Action: playbooks.ActionSkip, Label: "Skip", Value: b.Value, Describe: "Pass over this step, and show the next one"})
		case b.Action == playbooks.ActionDone, b.Action == playbooks.ActionLookAgain:
			step = append(step, b)
		default:
			answer = append(answer, b)
		}
	}
	if w.HasForms && len(answer) > 0 && st.Diagnosis != nil && st.Dismissal == nil {
		if wantsLog(st) && (inspect.IsOpen(st) || slices.ContainsFunc(step, func(b playbooks.Button) bool { return b.Action == playbooks.ActionDone })) {
			step = append(step, playbooks.Button{Action: playbooks.ActionPasteLog, Label: "Paste log…", Value: st.ID, Describe: "Give log lines as evidence"})
		}
		answer = slices.Insert(answer, len(answer)-1, w.listMutingButtons(st)...) // More stays last
	}
	if len(step)+len(answer) > 4 && len(answer) > 0 {
		answer[0].NewRow = true
	}
	return append(step, answer...)
}

func (w *Writer) listMutingButtons(st incident.State) (out []playbooks.Button) {
	if !inspect.IsOpen(st) || st.Ailed() && !st.IsAiling() {
		return nil
	}
	if w.CanSilence(st) {
		out = append(out, newSilenceButton(st))
	}
	return append(out, NewExpectedButton(st.ID))
}

// wantsLog reports whether a consumer's or a coordinator's log could decide what a group's card leaves open.
func wantsLog(st incident.State) bool {
	f := st.Diagnosis.Primary()
	isOpenCause := f.Class.Is(diagnose.TellsLosses) && f.Confidence != diagnose.Confirmed || f.Class == diagnose.GroupWithoutMembers || !f.Class.Decides()
	target, _ := st.Target()
	group, isOfGroup := subjects.GroupName(f.Subject)
	return isOfGroup && group == target.Group && isOpenCause
}

// describeWhatPeopleTold returns the card's small print on a skipped step, a log and planned work.
func describeWhatPeopleTold(st incident.State) (line playbooks.Rich) {
	add := func(r ...playbooks.Span) {
		if len(line) > 0 {
			line = append(line, playbooks.Span{Text: " · "})
		}
		line = append(line, r...)
	}
	if l, found := st.FindDecidingLog(); found {
		add(playbooks.Span{Text: "the cause rests on the log that "}, playbooks.Somebody(l.By, l.ByID), playbooks.Span{Text: " gave"})
	}
	if n := len(st.Skipped); n > 0 && st.Skipped[n-1].Occurrence == st.Occurrence && (len(st.Done) == 0 || st.Done[len(st.Done)-1].At.Before(st.Skipped[n-1].At)) {
		d := st.Skipped[n-1]
		add(playbooks.Somebody(d.By, d.ByID), playbooks.Span{Text: " skipped: “" + d.Title + "”"})
	}
	if p := st.Plan; p != nil && inspect.IsOpen(st) {
		// A new card that named them as Slack does would notify them.
		add(playbooks.Span{Text: playbooks.Clean(p.By, MaxName) + " has planned this until "}, Dated(p.Until))
		if p.Words != "" {
			line = append(line, playbooks.Span{Text: ": “" + playbooks.Clean(p.Words, MaxListedNote) + "”"})
		}
	}
	return line
}

// NewExpectedButton opens the form for planned work, a job, a retired group or a false alarm.
func NewExpectedButton(id string) playbooks.Button {
	return playbooks.Button{Action: playbooks.ActionExpected, Label: "Expected…", Value: id, Describe: "Say that it is planned work, a job, retired, or a false alarm"}
}

// The words of the button that opens the form for a silence, on the card and under More.
const (
	SilenceLabel = "Silence…"
	SilenceHint  = "Choose for how long these alerts stay quiet"
)

// newSilenceButton opens the form for a silence.
func newSilenceButton(st incident.State) playbooks.Button {
	return playbooks.Button{Action: playbooks.ActionSilence, Label: SilenceLabel, Value: st.ID, Describe: SilenceHint}
}
