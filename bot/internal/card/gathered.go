package card

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// SelfAlerts explain the shipped rules that are about the bot: no diagnosis of Kafka could.
var SelfAlerts = map[string]string{
	"KafkaOncallDown":               "Prometheus can't scrape any of my replicas, so the rules of rules-bot.yaml can't fire: check the target's error in Prometheus.",
	"KafkaOncallThreadsUndelivered": "Slack doesn't take some of my threads. I keep them and retry; my /-/ready names the channel and the reason.",
	"KafkaOncallChannelClosed":      "I can't post to a configured channel. My /-/ready names it and the fix.",
	"KafkaOncallReplicaDown":        "Prometheus can't scrape one of my replicas, so it may not be able to take over. Read its log.",
	"KafkaOncallNoLeader":           "None of my replicas held the lease, so no incident was opened or updated. Check PostgreSQL.",
	"KafkaOncallCannotStore":        "I couldn't write to my database, so I posted and paged no new incident. My log says why.",
	"KafkaOncallOutageUnpaged":      "I measure an outage that has neither a page nor a reason to hold one back. Run kafka-oncall diagnose, and call its owner yourself.",
	"KafkaOncallSeesNothing":        "Kafka answers, but I can read none of its groups in full. My /-/ready says why.",
	"KafkaOncallReloadFailed":       "I have refused a changed configuration, and run with the last good one. My log names the mistake.",
	"KafkaOncallPagesUndelivered":   "No Alertmanager takes my incidents, so they page nobody. My log has the error.",
	"KafkaOncallAlertmanagerErrors": "Some of my posts to Alertmanager fail, and others get through. My log has the error.",
	UnseenAlert:                     "I can't see groups that I was watching, and won't notice if they stop. My /-/ready says why, and kafka-oncall check what helps.",
}

// gatheredShown is how many alerts the card of a gathering incident shows.
const gatheredShown = 10

// gathered is the card of an incident that only gathers alerts, worst first.
func (w *Writer) gathered(st incident.State) playbooks.Message {
	if st.Kind == incident.KindTest {
		return tested(st)
	}
	if st.Kind == incident.KindEarlier {
		return describeEarlier(st)
	}

	v := w.View(st)
	v.Alerts = nil // one alert's runbook is not that of all
	m := playbooks.Root(v)
	alerts, clusters := current(st)
	from := playbooks.Count(clusters, "cluster")

	if clusters == 1 {
		from = "a cluster"
	}

	title := fmt.Sprintf("%s from %s", playbooks.Count(len(alerts)+st.Truncated, "more alert"), from)
	summary := fmt.Sprintf("I open %d threads in ten minutes at most, and these came on top. I name those that are urgent; about the others ask me with /kafka-diagnose.", w.config().MaxNewThreads)
	if st.Kind == incident.KindUnknownCluster {
		title = fmt.Sprintf("%s from %s I don't know", playbooks.Count(len(alerts)+st.Truncated, "alert"), from)
		summary = "I can't look into them. Add the cluster to my configuration, or map its name there (labels.clusters)."
		if len(alerts) > 0 && alerts[0].ClusterAdvice != "" {
			summary = "I can't look into them. " + alerts[0].ClusterAdvice
		}

		summary += w.known(st.Subjects[0].Name)
	}

	if st.Kind == incident.KindSelf && len(alerts) > 0 {
		title = playbooks.Count(len(alerts), "alert") + " about me, not about Kafka"
		summary = SelfAlerts[alerts[0].Name]
	}

	switch {
	case len(alerts) == 0:
		title = "Nothing left here"
		summary = "These alerts have threads of their own now."
	case phase(st) == playbooks.PhaseResolved:
		summary = "All of them have ended."
	}

	m.Title, m.Subject, m.Summary = playbooks.Rich{{Text: title, Style: playbooks.Bold}}, nil, playbooks.T(summary)
	var lines []playbooks.Rich
	for _, a := range alerts[:min(len(alerts), gatheredShown)] {
		lines = append(lines, playbooks.T(alertWords(a)+" · "+place(a.Cluster, a.Subject)))
	}

	if more := len(alerts) - gatheredShown; more > 0 {
		lines = append(lines, playbooks.T(fmt.Sprintf("+%d more", more)))
	}

	m.Details = nil
	if len(lines) > 0 {
		m.Details = []playbooks.Detail{{Title: "Worst first", Lines: lines}}
	}

	m.Text = title + "."
	w.nameUrgent(&m, st)
	if len(alerts) > 0 && !st.IsAiling() {
		m.Text += " Worst: " + alertWords(alerts[0]) + ", " + place(alerts[0].Cluster, alerts[0].Subject) + "."
	}

	WordUnseen(&m, st)
	if st.Phase == incident.Closed {
		m.Buttons = nil
	}

	for i := range m.Buttons {
		m.Buttons[i].Value = st.ID
	}

	return m
}

// troubleShown is how many subjects in trouble a gathering incident names.
const troubleShown = 30

// nameUrgent puts first what was diagnosed as unwell among alerts without a thread.
func (w *Writer) nameUrgent(m *playbooks.Message, st incident.State) {
	unwell := slices.DeleteFunc(slices.Clone(st.Standings), func(x incident.Standing) bool { return !x.Course.Ailed || x.HasRecovered() })
	if len(unwell) == 0 || !st.IsAiling() {
		return
	}

	slices.SortStableFunc(unwell, func(a, b incident.Standing) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	var lines []playbooks.Rich
	for _, x := range unwell {
		lines = append(lines, playbooks.Marked(x.Urgency, w.TagCluster(x.Cluster)+x.Headline))
	}

	title := playbooks.Count(len(unwell), "more problem") + " without a thread"
	m.Title, m.Text = playbooks.Marked(unwell[0].Urgency, title), title+". Worst: "+playbooks.Clean(unwell[0].Headline, MaxText)+"."
	m.Details = []playbooks.Detail{{Title: "Worst first", Lines: boundLines(lines)}}

	if worst := unwell[0]; worst.Urgency == diagnose.ActNow {
		question := "/kafka-diagnose " + playbooks.Clean(worst.Subject.String(), MaxName)
		if len(w.config().Clusters) > 1 && worst.Cluster != "" {
			question += " in " + playbooks.Clean(worst.Cluster, MaxName)
		}
		m.Next = playbooks.Rich{{Text: "ask "}, {Text: question, Style: playbooks.Code}, {Text: " for the step against the worst."}}
	}
}

func boundLines(lines []playbooks.Rich) []playbooks.Rich {
	if more := len(lines) - troubleShown; more > 0 {
		return append(lines[:troubleShown], playbooks.T(fmt.Sprintf("+%d more", more)))
	}
	return lines
}

// describeEarlier is the one message about what was unwell before the watcher began.
func describeEarlier(st incident.State) playbooks.Message {
	var lines []playbooks.Rich
	for _, a := range st.Alerts {
		if a.Firing {
			lines = append(lines, playbooks.Parted(cmp.Or(a.Summary, a.Subject.String())+" ("+a.Cluster+")"))
		}
	}

	title := "Unhealthy before I started: " + playbooks.Count(len(lines), "problem")
	if slices.ContainsFunc(st.Alerts, func(a incident.Alert) bool { return a.Firing && a.Subject.Kind == SubjectUnseen }) {
		title = "Unhealthy or not visible since before I started"
	}

	m := playbooks.Message{
		Summary: playbooks.T("None of this is new, so I open no threads for it. Ask about one with /kafka-diagnose, or set ignore under clusters[].groups."),
		Details: []playbooks.Detail{{Title: "Worst first", Lines: boundLines(lines)}},
	}

	if len(lines) == 0 {
		title = "What was unhealthy before I started has recovered, has a thread now, or is no longer in use"
		m = playbooks.Message{}
	}

	m.Title = playbooks.Rich{{Text: title, Style: playbooks.Bold}}
	m.Text = title + "."

	return m
}

// known names some clusters that may be spoken of in a channel: a name may only be
// misspelt.
func (w *Writer) known(channel string) string {
	var names []string
	for _, c := range w.config().Clusters {
		if w.config().SpokenOf(c.Name, channel) && len(names) < 5 {
			names = append(names, c.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return " I know " + strings.Join(names, ", ") + "."
}

// gatheredLine words what a gathering incident says in its thread.
func (w *Writer) gatheredLine(st incident.State, f incident.Say) playbooks.Message {
	if st.Kind == incident.KindTest {
		return short(tested(st))
	}

	card := w.gathered(st)
	title := map[incident.Line]string{
		incident.LineSeverity: "Got worse", incident.LineResolved: "Over", incident.LineRefired: "Firing again",
		incident.LineUnknown: "No news", incident.LineNewsAgain: "Still firing", incident.LineCall: "Act now",
	}[f.Line]

	m := playbooks.Message{Text: title + ": " + card.Text, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}}
	if len(card.Details) > 0 {
		m.Summary = card.Details[0].Lines[0]
	}

	if f.Line == incident.LineCall {
		m.Calls = w.config().ListCalled(st)
		m.Summary = nil
		m.Details = card.Details[:min(1, len(card.Details))]
	}

	return m
}

// current lists the alerts that fire, or all of the occurrence once it is over,
// worst first and then newest first; and counts their clusters.
func current(st incident.State) (alerts []incident.Alert, clusters int) {
	firing, _ := st.Counts()
	names := map[string]bool{}
	for _, a := range inspect.WorstFirst(st.Alerts) {
		if a.Firing || (firing == 0 && a.Occurrence == st.Occurrence) {
			alerts = append(alerts, a)
			names[a.Cluster] = true
		}
	}

	return alerts, len(names)
}

// alertWords names an alert with its severity.
func alertWords(a incident.Alert) string {
	name := a.Name
	if name == "" {
		name = "An alert without a name"
	}

	if a.Severity == "" {
		return name
	}

	return name + " (" + a.Severity + ")"
}

// place names a cluster and what is meant in it.
func place(cluster string, sub incident.Subject) string {
	switch {
	case cluster == "":
		return playbooks.Clean(sub.String(), MaxName)
	case sub.Kind == incident.SubjectCluster:
		return cluster
	}
	return cluster + ", " + playbooks.Clean(sub.String(), MaxName)
}

// IsSelfAlert reports whether an alert is a shipped one about the bot itself, and so about no cluster.
func IsSelfAlert(name string) bool { return SelfAlerts[name] != "" }

// tested is the card of a test.
func tested(st incident.State) playbooks.Message {
	title := "🧪 Test alert: it's over"
	summary := "Its end has arrived, too. There is nothing to do."
	if st.Phase == incident.Firing {
		title = "🧪 Test alert: it has arrived"
		summary = "This is only a test. Nothing is wrong, and nobody is called. It ends by itself."
		if took := st.Opened.Sub(st.Alerts[0].StartsAt); took >= 0 && took < time.Hour {
			summary += fmt.Sprintf(" It took %s to get here.", say.Seconds(took))
		}
	}

	return playbooks.Message{Text: title + ". " + summary, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}, Summary: playbooks.T(summary)}
}
