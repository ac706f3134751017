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

// buttonsInRow is how many buttons Slack shows side by side. More has all that find no room.
const buttonsInRow = 5

// listCardButtons returns one row: the owner's button, the step's, as many others as fit, and More.
func (w *Writer) listCardButtons(st incident.State, v playbooks.View, own []playbooks.Button) []playbooks.Button {
	var row, spare, more []playbooks.Button
	for _, b := range own {
		// A step's buttons carry its number and id: a card may be a minute behind its diagnosis.
		b.Value = st.ID + "." + strconv.Itoa(len(st.DoneSteps()))
		isStep := b.Action == playbooks.ActionDone || b.Action == playbooks.ActionYes || b.Action == playbooks.ActionNo
		if isStep {
			b.Value += "." + v.Step.ID
		}

		switch {
		case b.Action == playbooks.ActionMore:
			more = append(more, b)
		case b.Action == playbooks.ActionLookAgain:
			spare = append(spare, b)
		case b.Action == playbooks.ActionDone && v.Step.Question == nil:
			skip := playbooks.Button{Action: playbooks.ActionSkip, Label: "Skip", Value: b.Value, Describe: "Pass over this step, and show the next one"}
			row = append(row, b, skip)
		default:
			row = append(row, b)
		}
	}

	spare = append(w.listSpareButtons(st), spare...)
	room := max(0, buttonsInRow-len(row)-len(more))

	return slices.Concat(row, spare[:min(room, len(spare))], more)
}

// listSpareButtons returns those that stand on the card if it has room, the most useful first.
func (w *Writer) listSpareButtons(st incident.State) (spare []playbooks.Button) {
	if st.Diagnosis == nil || st.Dismissal != nil || !inspect.IsOpen(st) {
		return nil
	}

	if _, hasAnswer := st.LastAnswer(); hasAnswer && st.Done[len(st.Done)-1].Question != "" {
		spare = append(spare, NewWithdrawButton(st))
	}
	if !w.HasForms {
		return spare
	}

	canMute := !st.Ailed() || st.IsAiling()
	isEmpty := st.Cause().Class == diagnose.GroupWithoutMembers // that is more often planned than a log is needed

	if wantsLog(st) && !isEmpty {
		spare = append(spare, playbooks.Button{Action: playbooks.ActionPasteLog, Label: PasteLogLabel, Value: st.ID, Describe: PasteLogHint})
	}
	if canMute {
		spare = append(spare, NewExpectedButton(st.ID))
	}
	if canMute && w.CanSilence(st) {
		spare = append(spare, playbooks.Button{Action: playbooks.ActionSilence, Label: SilenceLabel, Value: st.ID, Describe: SilenceHint})
	}

	return spare
}

// wantsLog reports whether a consumer's or a coordinator's log could decide what a group's card leaves open.
func wantsLog(st incident.State) bool {
	f := st.Cause()
	isOpenCause := (f.Class.Is(diagnose.TellsLosses) && f.Confidence != diagnose.Confirmed) || f.Class == diagnose.GroupWithoutMembers || !f.Class.Decides()
	target, _ := st.Target()
	group, isOfGroup := subjects.GroupName(f.Subject)
	return isOfGroup && group == target.Group && isOpenCause
}

// describeWhatPeopleTold returns the card's small print on a log and planned work.
func describeWhatPeopleTold(st incident.State, v playbooks.View) (line playbooks.Rich) {
	add := func(r ...playbooks.Span) {
		if len(line) > 0 {
			line = append(line, playbooks.Span{Text: " · "})
		}
		line = append(line, r...)
	}

	if l, found := st.FindDecidingLog(); found {
		add(playbooks.Span{Text: "the cause rests on the log that "}, playbooks.Somebody(l.By, l.ByID), playbooks.Span{Text: " gave"})
	}

	if p := st.Plan; !v.PlannedUntil.IsZero() && inspect.IsOpen(st) {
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
	return playbooks.Button{Action: playbooks.ActionExpected, Label: ExpectedLabel, Value: id, Describe: ExpectedHint}
}

// NewWithdrawButton takes back an incident's last answer, and no later one.
func NewWithdrawButton(st incident.State) playbooks.Button {
	last, _ := st.LastAnswer()
	return playbooks.Button{Action: playbooks.ActionWithdraw, Label: WithdrawLabel, Value: st.ID + "." + last.Step, Describe: WithdrawHint}
}

// The words of the buttons that stand on the card or under More.
const (
	SilenceLabel  = "Silence…"
	SilenceHint   = "Choose for how long these alerts stay quiet"
	ExpectedLabel = "Expected…"
	ExpectedHint  = "Say that it is planned work, a job, retired, or a false alarm"
	WithdrawLabel = "Undo answer"
	WithdrawHint  = "Take back the last answer, and ask its question again"
	PasteLogLabel = "Paste log…"
	PasteLogHint  = "Give log lines as evidence"
)
