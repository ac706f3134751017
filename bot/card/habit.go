package card

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// SubjectHabit is the kind of subject that stands for a group's recurring wait. The group's outages have their own cases.
const SubjectHabit incident.SubjectKind = "wait of group"

// WaitLabels are those of the buttons that answer whether a wait is expected.
var WaitLabels = map[ledger.WaitAnswer]string{
	ledger.ExpectedAtThisHour: "Expected at this time of day",
	ledger.ExpectedAtAnyHour:  "Expected at any hour",
	ledger.NotExpected:        "It is an outage",
}

// renderHabitCard returns the card that asks about the learned waits of a group that otherwise keeps up.
func (w *Writer) renderHabitCard(state incident.State) richtext.Message {
	lead := state.Lead()
	group := "Group " + richtext.Clean(lead.Subject.Name, MaxName)

	if !lead.IsOpen() {
		title := group + " has no wait left to confirm"
		return w.AddCluster(richtext.Message{Text: title + ".", Title: boldTitle(title)}, state.Cluster)
	}

	waits := richtext.Detail{Title: "Its waits"}
	for line := range strings.SplitSeq(lead.Origin().Summary, "\n") {
		waits.Lines = append(waits.Lines, richtext.Parted(line))
	}

	title := group + " keeps waiting in the same way: is that expected?"
	return w.AddCluster(richtext.Message{
		Text:  title,
		Title: wording.Marked(diagnose.Today, title),
		Summary: richtext.T("Such a wait has ended by itself before, so I mention nobody unless it lasts clearly longer. " +
			"It may also be an outage that keeps coming back."),
		Details: []richtext.Detail{waits},
		Buttons: listWaitButtons(state.ID, time.Time{}, ledger.ExpectedAtThisHour, ledger.ExpectedAtAnyHour, ledger.NotExpected),
	}, state.Cluster)
}

// askAboutWait adds a question to the reply about the end of a wait that somebody has acknowledged. The bot can't see
// whether they fixed it, so it learns nothing from that wait unasked.
func askAboutWait(reply richtext.Message, state incident.State) richtext.Message {
	lead := state.Lead()
	isFix := func(step incident.Done) bool { return step.Occurrence == state.Occurrence && step.Question == "" }
	if !lead.HasOnlyWaited() || lead.FindAttention() == nil || slices.ContainsFunc(state.Done, isFix) {
		return reply
	}

	reply.Footer = append(reply.Footer, richtext.T("Was this wait expected? If so, I mention nobody for the next one, unless it lasts clearly longer."))
	reply.Buttons = listWaitButtons(state.ID, lead.Episode.Stop.Seen, ledger.ExpectedAtThisHour, ledger.ExpectedAtAnyHour)
	return reply
}

// listWaitButtons puts a moment of the wait into each button, because its thread may go on to another.
func listWaitButtons(id string, during time.Time, answers ...ledger.WaitAnswer) (buttons []richtext.Button) {
	for _, answer := range answers {
		value := id + "." + string(answer)
		if !during.IsZero() {
			value += "." + strconv.FormatInt(during.Unix(), 10)
		}
		buttons = append(buttons, richtext.Button{Action: richtext.ActionWait, Label: WaitLabels[answer], Value: value})
	}
	return buttons
}
