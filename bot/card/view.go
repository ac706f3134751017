package card

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// View is what a card shows of an incident.
func (w *Writer) View(state incident.State) wording.View {
	return View(state, w.config().Playbooks, w.Now())
}

// View is what a card shows of an incident at a moment.
func View(state incident.State, words *playbooks.Set, now time.Time) wording.View {
	view := viewWithoutSteps(state, now)
	if state.IsList() { // it tells of no single case
		view.Latest, view.History = nil, wording.History{Closure: view.History.Closure}
		return view
	}

	view = FillSteps(view, state, words)
	view.LastAnswer = describeLastAnswer(state, view.Situation)

	return view
}

// ReadTitle returns the title of an incident's card, which must not be a list. It leaves out the steps, which take most
// of a card's time.
func ReadTitle(state incident.State, now time.Time) wording.Title {
	return wording.ReadTitle(viewWithoutSteps(state, now))
}

func viewWithoutSteps(state incident.State, now time.Time) wording.View {
	lead := state.Lead()
	firing, resolved := state.Counts()
	began, ended := state.Span()

	view := wording.View{
		IncidentID: state.ID,
		Target:     state.Target(),
		Phase:      findPhase(state),
		Occurrence: state.Occurrence,
		Since:      began,
		EndedAt:    ended,

		Diagnosis: state.Diagnosis(),
		Latest:    lead.Latest,
		Trouble:   state.Check.Failure,
		Urgency:   lead.Cause().Urgency,
		History:   describeHistory(state),

		LastCheck: state.Check.Last,
		Watched:   state.Check.IsRunning || !state.Check.Next.IsZero(),
		CheckBy:   state.CheckBy(),

		Alerts:     listAlertLines(state),
		FirstAlert: nameFirstAlert(state),
		Firing:     firing,
		Resolved:   resolved,
		Truncated:  state.CountTruncated(),

		Inhibited:   state.IsInhibited(),
		NextMention: describeMention(state),
	}

	for _, alert := range state.ListAlerts() {
		if alert.Firing && alert.Interval != "" {
			view.MuteInterval = alert.Interval
		}
	}

	if ack := lead.FindMute(incident.MuteAck); ack != nil {
		view.AckedBy, view.AckedID = ack.By, ack.ByID
	}
	if silence := lead.FindMute(incident.MuteSilence); silence != nil && !silence.Outgrown {
		view.SilencedUntil = silence.Until
	}
	if plan := lead.FindMute(incident.MutePlanned); plan != nil && plan.Until.After(now) {
		view.PlannedUntil = plan.Until
	}

	view.AwaitedStep, view.Checking = findAwaitedStep(state)
	view.FailedFixes = countFailedFixes(state)

	for _, done := range state.Done {
		if done.Occurrence == state.Occurrence && done.WithdrawnBy == "" {
			view.StepsDone = append(view.StepsDone, describeDoneStep(done))
		}
	}
	for _, skipped := range state.Skipped {
		if skipped.Occurrence == state.Occurrence && skipped.WithdrawnBy == "" {
			view.StepsDone = append(view.StepsDone, describeSkippedStep(skipped))
		}
	}

	return view
}

// describeLastAnswer words the answer that has picked the step. One about an earlier loss may not have counted.
func describeLastAnswer(state incident.State, situation wording.Situation) richtext.Rich {
	answer, found := state.LastAnswer()
	if !found || situation.Answers[answer.Step] == diagnose.Unknown {
		return nil
	}

	line := describeAnswer(answer)
	if state.IsAboutEarlierLoss(answer) {
		line = append(line, richtext.Span{Text: " (about the loss at "}, richtext.Span{Time: answer.Loss.Last}, richtext.Span{Text: ")"})
	}

	return line
}

func nameFirstAlert(state incident.State) string {
	for _, alert := range state.ListAlerts() {
		if alert.Occurrence == state.Occurrence {
			return alert.Name
		}
	}
	return ""
}

// findAwaitedStep returns the last step that was done and may still take effect. Once other trouble has outlasted the
// cause, only steps against that trouble count.
func findAwaitedStep(state incident.State) (id string, found bool) {
	lead := state.Lead()
	for _, done := range slices.Backward(state.Done) {
		if done.Pending() && (lead.Advised() == lead.Episode.Cause || done.Class == lead.Advised().Primary().Class) {
			return done.Step, true
		}
	}

	return "", false
}

// countFailedFixes counts this occurrence's changes that didn't end the trouble. Checks and skipped steps are never judged.
func countFailedFixes(state incident.State) int {
	count := 0
	for _, done := range state.Done {
		if done.HasFailed() && done.Occurrence == state.Occurrence {
			count++
		}
	}

	return count
}

// describeSkippedStep says who skipped a step, or couldn't answer its check.
func describeSkippedStep(skipped incident.Done) richtext.Rich {
	if skipped.Question != "" {
		return describeAnswer(skipped)
	}
	return richtext.Rich{richtext.Somebody(skipped.By, skipped.ByID), {Text: " skipped: “" + skipped.Title + "”"}}
}

// describeDoneStep says who did a step, and what is still open about it.
func describeDoneStep(done incident.Done) richtext.Rich {
	if done.Question != "" {
		return describeAnswer(done)
	}

	line := richtext.Rich{richtext.Somebody(done.By, done.ByID), {Text: " did: “" + done.Title + "”"}}
	switch {
	case done.Worked, done.Uncredited:
		return line
	case done.Passed:
		return append(line, richtext.Span{Text: " (not fixed yet)"})
	case !done.Judged.IsZero():
		return append(line, richtext.Span{Text: " (no change seen)"})
	}

	return line
}

// describeAnswer gives the answer to a step's question as the word of the person who gave it.
func describeAnswer(done incident.Done) richtext.Rich {
	return richtext.Rich{richtext.Somebody(done.By, done.ByID), {Text: " " + say.Lower(history.DescribeAnswer(done))}}
}

// findPhase returns the phase that an incident's card shows.
func findPhase(state incident.State) wording.Phase {
	switch {
	case state.Phase == incident.Resolved, state.Phase == incident.Closed && !state.Ended.IsZero():
		return wording.PhaseResolved
	case state.Phase == incident.Unknown, state.Phase == incident.Closed:
		return wording.PhaseUnknown
	case state.Diagnosis() == nil:
		return wording.PhaseLooking
	case state.Phase == incident.Partly:
		return wording.PhasePartly
	}

	return wording.PhaseFiring
}

// alertsShown bounds the alerts that a card is given; it counts the others.
const alertsShown = 50

// listAlertLines lists this occurrence's firing alerts, then those that have ended. Each part has the worst first,
// because the card names the first one.
func listAlertLines(state incident.State) []wording.AlertLine {
	var lines []wording.AlertLine
	alerts := incident.WorstFirst(state.ListAlerts())

	for _, firing := range []bool{true, false} {
		for _, alert := range alerts {
			isShown := alert.Occurrence == state.Occurrence
			if !isShown || alert.Firing != firing || len(lines) >= alertsShown {
				continue
			}

			lines = append(lines, wording.AlertLine{
				Name:       alert.Name,
				Firing:     alert.Firing,
				Severity:   alert.Severity,
				Summary:    summarizeAlert(alert),
				Labels:     formatLabels(alert.Labels),
				RunbookURL: alert.RunbookURL,
				SourceURL:  alert.SourceURL,
				Quiet:      explainQuiet(alert),
			})
		}
	}

	return lines
}

// explainQuiet says why Alertmanager keeps a firing alert quiet, or "" if it doesn't.
func explainQuiet(alert incident.Alert) string {
	switch {
	case alert.Firing && alert.AtSender == incident.SenderSilences:
		return "silenced"
	case alert.Firing && alert.Interval != "":
		return "muted by the time interval " + richtext.Clean(alert.Interval, MaxName)
	case alert.Firing && alert.AtSender == incident.SenderInhibits:
		return "inhibited by another alert"
	}

	return ""
}

// summarizeAlert returns what an alert says now, with what it said when it fired if that was different.
func summarizeAlert(alert incident.Alert) string {
	if alert.IsOwn() { // it repeats an earlier check of the bot's, and the card has the latest
		return ""
	}
	if alert.First == "" || alert.First == alert.Summary {
		return alert.Summary
	}
	return alert.Summary + " (at first: " + alert.First + ")"
}

// hiddenLabels stand elsewhere on a card, or say nothing about the trouble.
var hiddenLabels = []string{"alertname", "severity", alertrule.ShippedLabel}

// formatLabels returns the labels as sorted name=value pairs, without those that the card shows anyway.
func formatLabels(labels map[string]string) string {
	var pairs []string
	for name, value := range labels {
		if !slices.Contains(hiddenLabels, name) {
			pairs = append(pairs, name+"="+value)
		}
	}

	sort.Strings(pairs)
	return strings.Join(pairs, " ")
}
