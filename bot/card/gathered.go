package card

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// gatheredShown is how many alerts the card of a gathering incident shows.
const gatheredShown = 10

// renderGatheringCard returns the card of an incident that only gathers alerts, worst first.
func (w *Writer) renderGatheringCard(state incident.State) richtext.Message {
	if state.List == incident.KindTest {
		return renderTestCard(state)
	}
	if state.List == incident.KindEarlier {
		return renderEarlierCard(state)
	}
	if state.List == incident.KindHabit {
		return w.renderHabitCard(state)
	}

	view := w.View(state)
	view.Alerts = nil // one alert's runbook is not that of all
	alerts, clusters := listCurrentAlerts(state)
	title, summary := w.describeGathering(state, alerts, clusters)

	message := wording.Card(view)
	message.Text = title + "."
	message.Title = boldTitle(title)
	message.Subject = nil
	message.Summary = richtext.T(summary)
	message.Details = listGatheredAlerts(alerts)

	w.leadWithUnhealthy(&message, state)
	if len(alerts) > 0 && !state.IsInTrouble() {
		worst := alerts[0]
		message.Text += " Worst: " + nameAlert(worst) + ", " + nameLocation(worst.Cluster, worst.Subject) + "."
	}

	WordUnseen(&message, state)

	if state.Phase == incident.Closed {
		message.Buttons = nil
	}
	for i := range message.Buttons {
		message.Buttons[i].Value = state.ID
	}

	return message
}

// describeGathering says what a gathering incident holds, and why its alerts have no threads of their own.
func (w *Writer) describeGathering(state incident.State, alerts []incident.Alert, clusters int) (title, summary string) {
	total := len(alerts) + state.CountTruncated()
	origin := richtext.Count(clusters, "cluster")
	if clusters == 1 {
		origin = "a cluster"
	}

	switch {
	case state.List == incident.KindUnknownCluster:
		title = fmt.Sprintf("%s from %s I don't know", richtext.Count(total, "alert"), origin)
		summary = "I can't look into them. Add the cluster to my configuration, or map its name there (labels.clusters)."
		if len(alerts) > 0 && alerts[0].ClusterAdvice != "" {
			summary = "I can't look into them. " + alerts[0].ClusterAdvice
		}
		summary += w.nameKnownClusters(state.Owner.Channel)
	case state.List == incident.KindSelf && len(alerts) > 0:
		title = richtext.Count(len(alerts), "alert") + " about me, not about Kafka"
		summary = SelfAlerts[alerts[0].Name]
	default:
		title = fmt.Sprintf("%s from %s", richtext.Count(total, "more alert"), origin)
		summary = fmt.Sprintf("I open %s in ten minutes at most, and these came on top. "+
			"I name those that are urgent; about the others ask me with /kafka-diagnose.", richtext.Count(w.config().MaxNewThreads, "thread"))
	}

	switch {
	case len(alerts) == 0:
		return "Nothing left here", "These alerts have threads of their own now."
	case findPhase(state) == wording.PhaseResolved:
		return title, "All of them have ended."
	}

	return title, summary
}

// listGatheredAlerts returns a gathering card's list of its worst alerts, or nil without any. Alerts of one name on one
// subject share a line.
func listGatheredAlerts(alerts []incident.Alert) []richtext.Detail {
	if len(alerts) == 0 {
		return nil
	}

	var shown []string
	counts := map[string]int{}
	more := 0

	for _, alert := range alerts {
		line := nameAlert(alert) + " · " + nameLocation(alert.Cluster, alert.Subject)
		switch {
		case counts[line] > 0:
			counts[line]++
		case len(shown) < gatheredShown:
			shown, counts[line] = append(shown, line), 1
		default:
			more++
		}
	}

	var lines []richtext.Rich
	for _, line := range shown {
		if count := counts[line]; count > 1 {
			line += " · " + richtext.Count(count, "alert")
		}
		lines = append(lines, richtext.T(line))
	}

	if more > 0 {
		lines = append(lines, richtext.T(fmt.Sprintf("+%d more", more)))
	}
	return []richtext.Detail{{Title: "Worst first", Lines: lines}}
}

// troubleShown is how many subjects in trouble a gathering incident names.
const troubleShown = 30

// leadWithUnhealthy makes a gathering card tell of the subjects that were diagnosed as unhealthy, instead of its alerts.
func (w *Writer) leadWithUnhealthy(message *richtext.Message, state incident.State) {
	unhealthy := state.ListCases(func(c *incident.Case) bool { return c.IsInTrouble() && c.Closure() == nil })

	if len(unhealthy) == 0 {
		return
	}

	slices.SortStableFunc(unhealthy, func(a, b *incident.Case) int { return cmp.Compare(b.Episode.Level, a.Episode.Level) })
	worst := unhealthy[0]

	var lines []richtext.Rich
	for _, c := range unhealthy {
		lines = append(lines, wording.Marked(markUrgency(c), w.TagCluster(c.Cluster)+c.Cause().Headline))
	}

	title := richtext.Count(len(unhealthy), "more problem") + " without a thread"
	message.Title = wording.Marked(worst.Cause().Urgency, title)
	message.Text = title + ". Worst: " + richtext.Clean(worst.Cause().Headline, MaxText) + "."
	message.Details = []richtext.Detail{{Title: "Worst first", Lines: boundLines(lines)}}

	if worst.Cause().Urgency != diagnose.ActNow {
		return
	}

	command := "/kafka-diagnose " + richtext.Clean(worst.Subject.String(), MaxName)
	if len(w.config().Clusters) > 1 && worst.Cluster != "" {
		command += " in " + richtext.Clean(worst.Cluster, MaxName)
	}

	message.Next = richtext.Rich{
		{Text: "ask "},
		{Text: command, Style: richtext.Code},
		{Text: " for the step against the worst."},
	}
}

// markUrgency returns the urgency of a listed case's symbol, which is yellow once it looks better, as on its own card.
func markUrgency(c *incident.Case) diagnose.Urgency {
	if c.Episode.Level == incident.Calm {
		return diagnose.CanWait
	}
	return c.Cause().Urgency
}

// boundLines keeps the first troubleShown lines, and counts the rest.
func boundLines(lines []richtext.Rich) []richtext.Rich {
	if more := len(lines) - troubleShown; more > 0 {
		return append(lines[:troubleShown], richtext.T(fmt.Sprintf("+%d more", more)))
	}
	return lines
}

// renderEarlierCard returns the one message about what was unhealthy before the watcher began, and about the groups that
// it hasn't seen work yet.
func renderEarlierCard(state incident.State) richtext.Message {
	var lines []richtext.Rich
	var unproven []incident.Alert
	hasUnseen := false

	for _, c := range state.Cases {
		switch alert := c.Origin(); {
		case alert.Unproven:
			unproven = append(unproven, alert)
		default:
			text := cmp.Or(alert.Summary, alert.Subject.String()) + " (" + alert.Cluster + ")"
			lines = append(lines, richtext.Parted(text))
			hasUnseen = hasUnseen || alert.Subject.Kind == SubjectUnseen
		}
	}

	var title string
	switch {
	case hasUnseen:
		title = "Unhealthy or not visible since before I started"
	case len(lines) > 0:
		title = "Unhealthy before I started: " + richtext.Count(len(lines), "problem")
	case len(unproven) > 0:
		title = "Has lag, and wasn't seen at work yet"
	default:
		title = "What was listed here has recovered, runs regularly, has a thread now, or is no longer in use"
		return richtext.Message{Text: title + ".", Title: boldTitle(title)}
	}

	var summary string
	var details []richtext.Detail

	if len(lines) > 0 {
		summary += "I open no threads for trouble from before my start. "
		details = append(details, richtext.Detail{Title: "Worst first", Lines: boundLines(lines)})
	}
	if len(unproven) > 0 {
		summary += "A group that I haven't seen work regularly may be a job or a sink, so I wake nobody for its wait yet. " +
			"If it should be reading now, it needs you. "
		details = append(details, richtext.Detail{Title: "I can't tell for these groups", Lines: listUnproven(unproven)})
	}

	return richtext.Message{
		Text:    title + ".",
		Title:   boldTitle(title),
		Summary: richtext.T(summary + "Ask about one with /kafka-diagnose, or set ignore under clusters[].groups."),
		Details: details,
	}
}

// listUnproven gives each group's lag and wait as they were when it was listed, so that the message needs no edit for
// each check. Too many groups for that are only named.
func listUnproven(alerts []incident.Alert) (lines []richtext.Rich) {
	if len(alerts) > troubleShown {
		return nameUnproven(alerts)
	}

	for _, alert := range alerts {
		text := "⚪ " + cmp.Or(alert.Summary, alert.Subject.String()) + " (" + alert.Cluster + ")"
		lines = append(lines, richtext.Parted(text))
	}

	return lines
}

// nameUnproven puts several groups on a line, because a cluster may have far more jobs than a card has lines.
func nameUnproven(alerts []incident.Alert) (lines []richtext.Rich) {
	const perLine = 5

	shown := alerts[:min(len(alerts), perLine*troubleShown)]
	for some := range slices.Chunk(shown, perLine) {
		var names []string
		for _, alert := range some {
			names = append(names, richtext.Clean(alert.Subject.Name, MaxName)+" ("+alert.Cluster+")")
		}

		lines = append(lines, richtext.Parted(strings.Join(names, ", ")))
	}

	if more := len(alerts) - len(shown); more > 0 {
		lines = append(lines, richtext.T(fmt.Sprintf("+%d more", more)))
	}

	return lines
}

// nameKnownClusters returns a sentence with a few clusters that a channel may hear of, in case an alert's cluster is
// only misspelt.
func (w *Writer) nameKnownClusters(channel string) string {
	var names []string
	for _, cluster := range w.config().Clusters {
		if w.config().SpokenOf(cluster.Name, channel) && len(names) < 5 {
			names = append(names, cluster.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return " I know " + strings.Join(names, ", ") + "."
}

// renderGatheringReply words what a gathering incident says in its thread.
func (w *Writer) renderGatheringReply(state incident.State, reply incident.Say) richtext.Message {
	if state.List == incident.KindTest {
		return dropEvidenceAndButtons(renderTestCard(state))
	}

	card := w.renderGatheringCard(state)
	title := gatheringReplyTitles[reply.Line]

	message := richtext.Message{Text: title + ": " + card.Text, Title: boldTitle(title)}
	if len(card.Details) > 0 {
		message.Summary = card.Details[0].Lines[0]
	}

	if reply.Line == incident.LineCall {
		message.Calls = w.config().ListCalled(state)
		message.Summary = nil
		message.Details = card.Details[:min(1, len(card.Details))]
	}

	return message
}

var gatheringReplyTitles = map[incident.Line]string{
	incident.LineSeverity:  "Got worse",
	incident.LineResolved:  "Over",
	incident.LineRefired:   "Firing again",
	incident.LineUnknown:   "No news",
	incident.LineNewsAgain: "Still firing",
	incident.LineCall:      "Act now",
}

// listCurrentAlerts lists the alerts that fire, or all of the occurrence once it is over, worst first and then newest
// first. It also counts their clusters.
func listCurrentAlerts(state incident.State) (alerts []incident.Alert, clusters int) {
	all := state.ListAlerts()
	for _, c := range state.ListCases(func(c *incident.Case) bool { return c.Report != nil && len(c.Alerts) == 0 }) {
		report := *c.Report
		report.Firing, report.Occurrence = c.IsWaiting() || c.IsOpen(), state.Occurrence
		all = append(all, report)
	}

	isOver := !slices.ContainsFunc(all, func(alert incident.Alert) bool { return alert.Firing })

	clusterNames := map[string]bool{}
	for _, alert := range incident.WorstFirst(all) {
		if alert.Firing || (isOver && alert.Occurrence == state.Occurrence) {
			alerts = append(alerts, alert)
			clusterNames[alert.Cluster] = true
		}
	}

	return alerts, len(clusterNames)
}

// renderTestCard returns the card of a test alert.
func renderTestCard(state incident.State) richtext.Message {
	title := "🧪 Test alert: it's over"
	summary := "Its end has arrived, too. There is nothing to do."

	if state.Phase == incident.Firing {
		title = "🧪 Test alert: it has arrived"
		summary = "This is only a test. Nothing is wrong, and nobody is called. It ends by itself."

		took := state.Opened.Sub(state.ListAlerts()[0].StartsAt)
		if took >= 0 && took < time.Hour {
			summary += fmt.Sprintf(" It took %s to get here.", say.Seconds(took))
		}
	}

	return richtext.Message{Text: title + ". " + summary, Title: boldTitle(title), Summary: richtext.T(summary)}
}
