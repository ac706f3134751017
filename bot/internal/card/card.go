package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Root is the card.
func (w *Writer) Root(st incident.State) playbooks.Message {
	if st.Gathers() {
		return w.gathered(st)
	}

	v := w.View(st)
	if st.Into != "" && st.Diagnosis != nil {
		return playbooks.Note(v, "Same cause as another thread", "Its alerts moved to incident "+st.Into+" in this channel: "+st.Diagnosis.Primary().Headline+".")
	}

	m := w.config().Layout.Lay(w.AddCluster(playbooks.Root(v), st.Cluster), v)
	if line := w.config().DescribeTeam(st); line != nil {
		m.Footer = slices.Insert(m.Footer, 0, line)
	}

	if m.Buttons = w.listCardButtons(st, v, m.Buttons); st.Phase == incident.Closed {
		m.Buttons = nil
	}
	if line := describeWhatPeopleTold(st, v); len(line) > 0 {
		m.Footer = append(m.Footer, line)
	}

	return m
}

// Details is the evidence that stands first in the card's thread.
func (w *Writer) Details(st incident.State) playbooks.Message {
	m := playbooks.Thread(w.View(st))
	if common := st.Common(); len(common) > 0 {
		var lines []playbooks.Rich
		for _, x := range common[:min(len(common), groupsShown)] {
			lines = append(lines, playbooks.Parted(playbooks.Clean(describeStanding(x), MaxText)))
		}
		m.Details = append(m.Details, playbooks.Detail{Title: "Group by group", Lines: lines})
	}

	if m.Text == "" && len(m.Details) > 0 {
		m.Text = m.Details[0].Title + ": " + m.Details[0].Lines[len(m.Details[0].Lines)-1].String()
	}

	return m
}

// groupsShown bounds the list of a shared card's groups in the thread.
const groupsShown = 10
