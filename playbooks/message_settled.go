package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// buildSettledAnswer answers about a group that is well, although its diagnosis still finds a loss of the past. That loss and
// its steps belong to the incident, which the answer lists.
func buildSettledAnswer(v View) Message {
	d, f := v.Diagnosis, primary(v)

	state := " is healthy now"
	for _, h := range d.Health {
		if h.Subject == f.Subject && h.State == diagnose.Recovering {
			state = " is catching up"
		}
	}

	urgency := marks[diagnose.NothingToDo]
	if v.Step != nil {
		urgency.words = "Follow up in working hours"
	}

	m := Message{Title: makeTitle(urgency, nameWho(v, f)+state), Subject: buildContextLine(v, f)}
	if len(d.Blast.Groups) == 1 && d.Blast.LagRecords >= 0 {
		m.Summary = T("Lag is " + say.Count(d.Blast.LagRecords) + ".")
	}

	if v.Step != nil { // no card has this group's step
		m.Summary = joinSentences(m.Summary, markTerms(describePast(f)))
		m.Next, m.Command = describeStep(v.Step.View)
		m.Next = prefixStep("in working hours, ", m.Next)
	}

	m.Text = buildNotification(v, m)
	return m
}
