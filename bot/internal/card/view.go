package card

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/advice"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/shippedrule"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// View is what a card shows of an incident.
func (w *Writer) View(st incident.State) playbooks.View {
	return View(st, w.config().Playbooks, w.Now())
}

// View is what a card shows of an incident at a moment.
func View(st incident.State, words *playbooks.Set, now time.Time) playbooks.View {
	target, _ := st.Target()
	firing, resolved := st.Counts()
	began, ended := st.Span()
	v := playbooks.View{
		IncidentID: st.ID, Target: target, Phase: phase(st), Diagnosis: st.Diagnosis, Trouble: st.Trouble,
		Since: began, LastLook: st.LastLook, Watched: st.Looking || !st.NextLook.IsZero(), EndedAt: ended, Occurrence: st.Occurrence,
		Firing: firing, Resolved: resolved, Truncated: st.Truncated, Alerts: alertLines(st), AckedBy: st.AckedBy, AckedID: st.AckedID,
	}

	v.Latest, v.Urgency, v.FirstAlert = st.Latest, st.Urgency, nameFirstAlert(st)
	v.Checking, v.CheckBy = awaitsAdvisedStep(st), st.CheckBy()
	v.Inhibited, v.NextMention = st.Inhibited(), describeMention(st)

	for _, a := range st.Alerts {
		if a.Firing && a.Interval != "" {
			v.MuteInterval = a.Interval
		}
	}

	v.Gone, v.Course = !st.Gone.IsZero(), describeCourse(st)
	if st.Silence != nil {
		v.SilencedUntil = st.Silence.Until
	}

	if st.Plan != nil && st.Plan.Until.After(now) {
		v.PlannedUntil = st.Plan.Until
	}

	for _, d := range st.Done {
		if d.Occurrence == st.Occurrence && d.WithdrawnBy == "" {
			v.StepsDone = append(v.StepsDone, stepWords(d))
		}
	}

	if answer, found := st.LastAnswer(); found && answer.Answer != diagnose.Unknown {
		v.LastAnswer = answerWords(answer)
	}

	return advice.Fill(v, st, words)
}

func nameFirstAlert(st incident.State) string {
	for _, a := range st.Alerts {
		if !a.Watcher && a.Occurrence == st.Occurrence {
			return a.Name
		}
	}
	return ""
}

// awaitsAdvisedStep reports whether a step that was done may still work. One against the cause doesn't hold up those
// against trouble that has outlasted it.
func awaitsAdvisedStep(st incident.State) bool {
	return slices.ContainsFunc(st.Done, func(d incident.Done) bool {
		return d.Pending() && (st.Present == nil || d.Class == st.Present.Primary().Class)
	})
}

// stepWords says who did a step, and what is still open about it.
func stepWords(d incident.Done) playbooks.Rich {
	if d.Question != "" {
		return answerWords(d)
	}

	r := playbooks.Rich{playbooks.Somebody(d.By, d.ByID), {Text: " did: “" + d.Title + "”"}}
	switch {
	case d.Worked, d.Uncredited:
		return r
	case d.Passed:
		return append(r, playbooks.Span{Text: " (not fixed yet)"})
	case !d.Judged.IsZero():
		return append(r, playbooks.Span{Text: " (no change seen)"})
	}

	return r
}

// answerWords gives what a check found as that person's word.
func answerWords(d incident.Done) playbooks.Rich {
	return playbooks.Rich{playbooks.Somebody(d.By, d.ByID), {Text: " " + say.Lower(past.DescribeAnswer(d))}}
}

func phase(st incident.State) playbooks.Phase {
	switch {
	case st.Phase == incident.Resolved, st.Phase == incident.Closed && !st.Ended.IsZero():
		return playbooks.PhaseResolved
	case st.Phase == incident.Unknown, st.Phase == incident.Closed:
		return playbooks.PhaseUnknown
	case st.Diagnosis == nil:
		return playbooks.PhaseLooking
	case st.Phase == incident.Partly:
		return playbooks.PhasePartly
	}

	return playbooks.PhaseFiring
}

// alertsShown bounds the alerts that a card is given; it counts the others.
const alertsShown = 50

// alertLines lists firing alerts first, then those that ended in this occurrence,
// each with the worst first: the card names the first one.
func alertLines(st incident.State) []playbooks.AlertLine {
	var out []playbooks.AlertLine
	alerts := inspect.WorstFirst(st.Alerts)
	for _, firing := range []bool{true, false} {
		for _, a := range alerts {
			if a.Watcher || a.Firing != firing || a.Occurrence != st.Occurrence || len(out) >= alertsShown {
				continue
			}

			out = append(out, playbooks.AlertLine{
				Name: a.Name, Firing: a.Firing, Severity: a.Severity, Summary: values(a), Labels: labelText(a.Labels),
				RunbookURL: a.RunbookURL, SourceURL: a.SourceURL, Quiet: quiet(a),
			})
		}
	}

	return out
}

func quiet(a incident.Alert) string {
	switch {
	case a.Firing && a.AtSender == incident.SenderSilences:
		return "silenced"
	case a.Firing && a.Interval != "":
		return "muted by the time interval " + playbooks.Clean(a.Interval, MaxName)
	case a.Firing && a.AtSender == incident.SenderInhibits:
		return "inhibited by another alert"
	}

	return ""
}

// values keeps what the alert fired with beside what it says now.
func values(a incident.Alert) string {
	if a.IsOwn() { // it repeats an earlier check of the bot's, and the card has the latest
		return ""
	}
	if a.First == "" || a.First == a.Summary {
		return a.Summary
	}
	return a.Summary + " (at first: " + a.First + ")"
}

// hiddenLabels stand elsewhere on a card, or say nothing about the trouble.
var hiddenLabels = []string{"alertname", "severity", shippedrule.Label}

// labelText is sorted k=v text without what the card shows anyway.
func labelText(labels map[string]string) string {
	var out []string
	for k, v := range labels {
		if !slices.Contains(hiddenLabels, k) {
			out = append(out, k+"="+v)
		}
	}

	sort.Strings(out)
	return strings.Join(out, " ")
}
