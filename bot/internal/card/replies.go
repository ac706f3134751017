package card

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Reply words what an incident says in its thread. It has no text where the card says enough.
func (w *Writer) Reply(st incident.State, f incident.Say) playbooks.Message {
	if st.Gathers() && !slices.Contains([]incident.Line{incident.LineDismissed, incident.LineUnmuted, incident.LineSilenced, incident.LineLoud, incident.LineOutgrown, incident.LinePlanned}, f.Line) {
		return w.gatheredLine(st, f)
	}

	switch f.Line {
	case incident.LineVerdict:
		return short(playbooks.Root(w.View(st)))
	case incident.LineChanged, incident.LineWorse, incident.LineConfirmed:
		return playbooks.ChangeReply(w.View(st), *f.Was, *f.Now)
	case incident.LineResolved, incident.LineUnknown:
		return playbooks.EndReply(w.View(st))
	case incident.LineGone, incident.LineStill, incident.LineSkipped:
		return playbooks.Message{} // the card shows it
	case incident.LineFixed:
		return playbooks.FixedReply(w.View(st))
	case incident.LineRetired:
		return playbooks.Remark(w.View(st), playbooks.Clean(st.RetiredBy, MaxName)+" silenced this until the group has members again.")
	case incident.LineRefired:
		if f.Now != nil {
			return playbooks.BackReply(w.View(st))
		}
		return playbooks.Note(w.View(st), "Firing again", fmt.Sprintf("Occurrence %d of this incident. I'm diagnosing it again.", f.Occurrence))
	case incident.LineSeverity:
		alerts, _ := current(st)
		return playbooks.Note(w.View(st), "Got worse", alertWords(alerts[0])+" fires now.")
	case incident.LineNewsAgain:
		return playbooks.Note(w.View(st), "Still firing", "Alertmanager reports it again.")
	case incident.LineStep:
		d := f.Step
		return playbooks.StepReply(w.View(st), playbooks.StepResult{
			Title: d.Title, Worked: d.Worked, Uncredited: d.Uncredited, Passed: d.Passed, Saw: d.Saw, Before: d.Before, After: d.After, Later: d.Later,
			StillStopped: d.LastStopped.Sub(d.At),
		})
	case incident.LineCall:
		m := playbooks.CallReply(w.View(st))
		if f.Plan != nil {
			m = playbooks.OverrunReply(w.View(st))
			m.Footer = []playbooks.Rich{describeOverrun(*f.Plan)}
		}

		if m.Calls = w.config().ListCalled(st); f.By != "" {
			m.Footer = slices.Insert(m.Footer, 0, playbooks.T("This is more than "+playbooks.Clean(f.By, MaxName)+" had acknowledged"+describeOutage(st, f.Outage)+"."))
		}

		return m
	case incident.LineLogDecided:
		return playbooks.LogReply(w.View(st), f.By, *f.Was)
	case incident.LineReassigned:
		return playbooks.Remark(w.View(st), describeHandover(st))
	case incident.LinePlanned:
		return announcePlan(*f.Plan)
	case incident.LineDismissed:
		return playbooks.ClosedReply(w.View(st), past.DescribeClosure(*f.Dismissal))
	case incident.LineReinstated:
		return playbooks.Remark(w.View(st), reinstatedWords(*f.Dismissal, st.LastLook))
	case incident.LineUnmuted:
		return playbooks.Remark(w.View(st), playbooks.Clean(f.By, MaxName)+" undid what muted this. I treat it as any other incident again.")
	case incident.LineSilenced, incident.LineLoud, incident.LineBlind:
		if f.Line == incident.LineLoud && st.IsAiling() {
			return playbooks.Remark(w.View(st), strings.TrimSpace(f.Silence.By)+"'s silence is over, and the trouble isn't.")
		}
		return playbooks.Remark(w.View(st), silenceWords(f.Line, *f.Silence))
	case incident.LineOutgrown:
		return playbooks.Remark(w.View(st), "I ended "+strings.TrimSpace(f.Silence.By)+"'s silence in Alertmanager, because the outage has got worse. It pages again.")
	case incident.LineClusterRemoved:
		return Sentence("The configuration no longer has cluster " + playbooks.Clean(st.Cluster, MaxName) + ", so I can't check this any more, and have closed it. I don't know whether it is over.")
	case incident.LineCorrected:
		return playbooks.Remark(w.View(st), correctionWords(*f.Correction))
	case incident.LineTrouble:
		return playbooks.Note(w.View(st), "No diagnosis", f.Trouble+" I'll retry at the next check.")
	}

	return playbooks.Note(w.View(st), string(f.Line), "")
}

func reinstatedWords(d incident.Dismissal, now time.Time) string {
	why := "it has got worse"
	if !now.Before(d.Until) {
		why = "it is still Act now"
	}
	return "I opened this again: " + playbooks.Clean(d.By, MaxName) + " closed it at " + say.Clock(d.At) + ", and " + why + "."
}

// short is a message without evidence and buttons.
func short(m playbooks.Message) playbooks.Message {
	return playbooks.Message{Text: m.Text, Title: m.Title, Subject: m.Subject, Summary: m.Summary, Before: m.Before, Also: m.Also, Next: m.Next, Command: m.Command, Avoid: m.Avoid}
}

// announcePlan is the reply in the thread of a card that a plan has come to cover.
func announcePlan(p ledger.Plan) playbooks.Message {
	line := playbooks.Rich{{Text: playbooks.Clean(p.By, MaxName) + " says that this is " + past.NamePlan(p) + ", until "}, Dated(p.Until), {Text: ". " + DescribePlanEffect(p)}}
	return playbooks.Message{Text: line.String(), Summary: line}
}

func describeOverrun(p ledger.Plan) playbooks.Rich {
	return playbooks.Rich{{Text: playbooks.Clean(p.By, MaxName) + "'s " + past.NamePlan(p) + " was to end at "}, Dated(p.Until), {Text: ", and this isn't healthy yet."}}
}

// describeHandover is what an incident's new owner reads.
func describeHandover(st incident.State) string {
	text := "The configuration has changed, and this incident now belongs to this channel."
	if team := st.Owner().Team; team != "" {
		text = "The configuration has changed, and this incident now belongs to team " + team + "."
	}

	if pages := st.ListFiringPages(); len(pages) > 0 && pages[0].Team != st.Owner().Team {
		text += " Its alert in Alertmanager stays with the former owner until this trouble is over."
	}

	return text
}

// silenceWords are the lines about a silence.
func silenceWords(line incident.Line, s incident.Silence) string {
	by := strings.TrimSpace(s.By)
	switch line { //nolint:exhaustive // only these are about silences
	case incident.LineLoud:
		return by + "'s silence is over, and the alert still fires."
	case incident.LineBlind:
		return by + "'s silence is over. I couldn't ask Alertmanager whether the alert still fires."
	}

	return by + " silenced this until " + s.Until.UTC().Format(time.RFC3339) + "."
}

// correctionWords is the line about it in the thread.
func correctionWords(c incident.Correction) string {
	var b strings.Builder
	b.WriteString(c.By + " disagrees with this diagnosis")
	if e, ok := diagnose.Lookup(c.Really); c.Really == diagnose.Quiet {
		b.WriteString(": nothing was wrong")
	} else if ok {
		b.WriteString(": it was “" + e.Headline + "”")
	}

	b.WriteString(".")
	if c.Words != "" {
		b.WriteString(" “" + c.Words + "”")
	}

	return b.String()
}
