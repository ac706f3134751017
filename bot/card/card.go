package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Card returns an incident's card, which is the first message of its thread.
func (w *Writer) Card(state incident.State) richtext.Message {
	if state.IsList() {
		return w.renderGatheringCard(state)
	}

	view := w.View(state)
	if state.Into != "" {
		text := "Its alerts moved to incident " + state.Into + " in this channel."
		return wording.Note(view, "Same cause as another thread", text)
	}

	message := w.AddCluster(wording.Card(view), state.Cluster)
	message = w.config().Layout.Lay(message, view)

	if line := w.config().DescribeTeam(state); line != nil {
		message.Footer = slices.Insert(message.Footer, 0, line)
	}

	message.Buttons = w.listCardButtons(state, view, message.Buttons)
	if state.Phase == incident.Closed {
		message.Buttons = nil
	}

	if line := describeLogAndPlan(state, view); len(line) > 0 {
		message.Footer = append(message.Footer, line)
	}

	return message
}

// Details returns the evidence that stands first in the card's thread.
func (w *Writer) Details(state incident.State) richtext.Message {
	message := wording.Thread(w.View(state))

	if common := listSharing(state); len(common) > 0 {
		var lines []richtext.Rich
		for _, health := range common[:min(len(common), groupsShown)] {
			text := richtext.Clean(describeHealth(health), MaxText)
			lines = append(lines, richtext.Parted(text))
		}
		message.Details = append(message.Details, richtext.Detail{Title: "Group by group", Lines: lines})
	}

	if message.Text == "" && len(message.Details) > 0 {
		first := message.Details[0]
		lastLine := first.Lines[len(first.Lines)-1]
		message.Text = first.Title + ": " + lastLine.String()
	}

	return message
}

// groupsShown bounds the list of a shared card's groups in the thread.
const groupsShown = 10
