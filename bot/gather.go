package bot

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// threadsWithin is the time in which Config.MaxNewThreads may be opened. Slack
// takes one message a second and channel: a real alert must not wait behind
// hundreds.
const threadsWithin = 10 * time.Minute

// knows reports whether a cluster can be diagnosed. Alerts that name none are
// about the only one.
func (c Config) knows(cluster string) bool {
	return len(c.Clusters) == 0 || cluster == "" && len(c.Clusters) == 1 ||
		slices.ContainsFunc(c.Clusters, func(k Cluster) bool { return k.Name == cluster })
}

// welcome hands over again what fires in clusters that were unknown before the
// restart: somebody has configured them since.
func (s *Server) welcome(ctx context.Context) error {
	for _, st := range s.index.All() {
		var d alertmanager.Delivery
		for _, a := range st.Alerts {
			again := alertmanager.Alert{
				Fingerprint: a.Fingerprint, Firing: true, Labels: a.Labels, StartsAt: a.StartsAt,
				Annotations: map[string]string{"summary": a.Summary, "runbook_url": a.RunbookURL}, GeneratorURL: a.SourceURL,
			}
			if st.Kind == incident.KindUnknownCluster && a.Firing && a.Labels != nil && s.cfg().knows(s.mapping.Map(again).Cluster) {
				d.Alerts = append(d.Alerts, again)
			}
		}
		if len(d.Alerts) == 0 {
			continue
		}
		if err := s.append(ctx, itemAlerts, d); err != nil {
			return fmt.Errorf("taking alerts up again: %w", err)
		}
	}
	return nil
}

// room reports whether an alert may open a thread of its own. A quarter of the threads
// is kept for the worst alerts, which may come last. What has been over for longest makes
// room.
func (b *batch) room(groups []*group, in incident.Alert) bool {
	most := b.s.cfg().MaxNewThreads
	if in.Rank() < incident.WorstRank && !in.IsOwn() {
		most -= most / 4
	}
	fresh := 0
	for _, g := range groups {
		if g.fresh && !g.st.Gathers() {
			fresh++
		}
	}
	open, young := b.s.index.Threads(b.now.Add(-threadsWithin))
	if young+fresh >= most {
		return false
	}
	if open+fresh < b.s.cfg().MaxOpenIncidents {
		return true
	}
	old, ok := b.s.index.Ended()
	if ok {
		b.step(old, incident.TimerDue{Timer: incident.TimerClose, Seq: old.Timers.Close})
	}
	return ok
}

// gather puts an alert into the one thread of its channel that counts those
// without a thread of their own.
func (b *batch) gather(groups []*group, kind incident.Kind, cluster string, in incident.Alert) []*group {
	channel, why := b.s.cfg().channelFor(cluster, in), incident.WhyNoThread
	switch kind {
	case incident.KindUnknownCluster:
		why = incident.WhyUnknown
	case incident.KindEarlier:
		why = incident.WhyEarlier
	default:
	}
	// Only a card reads these any more.
	in.Cluster, in.Name, in.Severity, in.Topic = playbooks.Clean(cluster, nameShown), playbooks.Clean(in.Name, nameShown), playbooks.Clean(in.Severity, nameShown), ""
	if kind == incident.KindUnknownCluster {
		in.Subject.Name = playbooks.Clean(in.Subject.Name, nameShown)
	}
	for _, g := range groups {
		if g.st.Kind == kind && g.st.Subjects[0].Name == channel {
			g.placed = append(g.placed, incident.Placed{Alert: in, Why: why})
			return groups
		}
	}
	st, there := b.s.index.Gathering(channel, kind, b.now)
	if !there {
		st = incident.NewGathering(b.s.deps.NewID(), channel, kind)
	}
	return add(groups, st, in, why, !there)
}

// selfAlerts explain the shipped rules that are about the bot: no diagnosis of Kafka could.
var selfAlerts = map[string]string{
	"KafkaOncallDown":               "Prometheus can't scrape any of my replicas, so the rules of rules-bot.yaml can't fire: check the target's error in Prometheus.",
	"KafkaOncallThreadsUndelivered": "Slack doesn't take some of my threads. I keep them and retry; my /-/ready names the channel and the reason.",
	"KafkaOncallChannelClosed":      "I can't post to a configured channel. My /-/ready names it and the fix.",
	"KafkaOncallReplicaDown":        "Prometheus can't scrape one of my replicas, so it may not be able to take over. Read its log.",
	"KafkaOncallNoLeader":           "None of my replicas held the lease, so no incident was opened or updated. Check PostgreSQL.",
	"KafkaOncallCannotStore":        "I couldn't write to my database, so I posted and paged no new incident. My log says why.",
	"KafkaOncallSeesNothing":        "Kafka answers, but I can read none of its groups in full. My /-/ready says why.",
	"KafkaOncallReloadFailed":       "I have refused a changed configuration, and run with the last good one. My log names the mistake.",
	"KafkaOncallPagesUndelivered":   "No Alertmanager takes my incidents, so they page nobody. My log has the error.",
	"KafkaOncallAlertmanagerErrors": "Some of my posts to Alertmanager fail, and others get through. My log has the error.",
	unseenAlert:                     "I can't see groups that I was watching, and won't notice if they stop. My /-/ready says why, and kafka-oncall check what helps.",
}

// What the card of a gathering incident shows: alerts, and characters of a name.
const (
	gatheredShown = 10
	nameShown     = 120
)

// gathered is the card of an incident that only gathers alerts, worst first.
func (s *Server) gathered(st incident.State) playbooks.Message {
	if st.Kind == incident.KindTest {
		return tested(st)
	}
	if st.Kind == incident.KindEarlier {
		return describeEarlier(st)
	}
	v := s.view(st)
	v.Alerts = nil // one alert's runbook is not that of all
	m := playbooks.Root(v)
	alerts, clusters := current(st)
	from := playbooks.Count(clusters, "cluster")
	if clusters == 1 {
		from = "a cluster"
	}
	title := fmt.Sprintf("%s from %s", playbooks.Count(len(alerts)+st.Truncated, "more alert"), from)
	summary := fmt.Sprintf("I open %d threads in ten minutes at most, and these came on top. I name those that are urgent; about the others ask me with /kafka-diagnose.", s.cfg().MaxNewThreads)
	if st.Kind == incident.KindUnknownCluster {
		title = fmt.Sprintf("%s from %s I don't know", playbooks.Count(len(alerts)+st.Truncated, "alert"), from)
		summary = "I can't look into them. Add the cluster to my configuration, or map its name there (labels.clusters)."
		if len(alerts) > 0 && alerts[0].ClusterAdvice != "" {
			summary = "I can't look into them. " + alerts[0].ClusterAdvice
		}
		summary += s.known(st.Subjects[0].Name)
	}
	if st.Kind == incident.KindSelf && len(alerts) > 0 {
		title, summary = playbooks.Count(len(alerts), "alert")+" about me, not about Kafka", selfAlerts[alerts[0].Name]
	}
	switch {
	case len(alerts) == 0:
		title, summary = "Nothing left here", "These alerts have threads of their own now."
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
	s.nameUrgent(&m, st)
	if len(alerts) > 0 && !st.IsAiling() {
		m.Text += " Worst: " + alertWords(alerts[0]) + ", " + place(alerts[0].Cluster, alerts[0].Subject) + "."
	}
	wordUnseen(&m, st)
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
func (s *Server) nameUrgent(m *playbooks.Message, st incident.State) {
	unwell := slices.DeleteFunc(slices.Clone(st.Standings), func(x incident.Standing) bool { return !x.Course.Ailed || x.HasRecovered() })
	if len(unwell) == 0 || !st.IsAiling() {
		return
	}
	slices.SortStableFunc(unwell, func(a, b incident.Standing) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	var lines []playbooks.Rich
	for _, x := range unwell {
		lines = append(lines, playbooks.Marked(x.Urgency, s.tagCluster(x.Cluster)+x.Headline))
	}
	title := playbooks.Count(len(unwell), "more problem") + " without a thread"
	m.Title, m.Text = playbooks.Marked(unwell[0].Urgency, title), title+". Worst: "+playbooks.Clean(unwell[0].Headline, textShown)+"."
	m.Details = []playbooks.Detail{{Title: "Worst first", Lines: boundLines(lines)}}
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
	if slices.ContainsFunc(st.Alerts, func(a incident.Alert) bool { return a.Firing && a.Subject.Kind == subjectUnseen }) {
		title = "Unhealthy or not visible since before I started"
	}
	m := playbooks.Message{
		Summary: playbooks.T("None of this is new, so I open no threads for it. Ask about one with /kafka-diagnose, or set ignore under clusters[].groups."),
		Details: []playbooks.Detail{{Title: "Worst first", Lines: boundLines(lines)}},
	}
	if len(lines) == 0 {
		title, m = "What was unhealthy before I started has recovered, has a thread now, or is no longer in use", playbooks.Message{}
	}
	m.Title, m.Text = playbooks.Rich{{Text: title, Style: playbooks.Bold}}, title+"."
	return m
}

// known names some clusters that may be spoken of in a channel: a name may only be
// misspelt.
func (s *Server) known(channel string) string {
	var names []string
	for _, c := range s.cfg().Clusters {
		if s.cfg().spokenOf(c.Name, channel) && len(names) < 5 {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " I know " + strings.Join(names, ", ") + "."
}

// gatheredLine words what a gathering incident says in its thread.
func (s *Server) gatheredLine(st incident.State, f incident.Say) playbooks.Message {
	if st.Kind == incident.KindTest {
		return short(tested(st))
	}
	card := s.gathered(st)
	title := map[incident.Line]string{
		incident.LineSeverity: "Got worse", incident.LineResolved: "Over", incident.LineRefired: "Firing again",
		incident.LineUnknown: "No news", incident.LineNewsAgain: "Still firing", incident.LineCall: "Act now",
	}[f.Line]
	m := playbooks.Message{Text: title + ": " + card.Text, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}}
	if len(card.Details) > 0 {
		m.Summary = card.Details[0].Lines[0]
	}
	if f.Line == incident.LineCall {
		m.Calls, m.Summary, m.Details = s.cfg().listCalled(st), nil, card.Details[:min(1, len(card.Details))]
	}
	return m
}

// current lists the alerts that fire, or all of the occurrence once it is over,
// worst first and then newest first; and counts their clusters.
func current(st incident.State) (alerts []incident.Alert, clusters int) {
	firing, _ := st.Counts()
	names := map[string]bool{}
	for _, a := range worstFirst(st.Alerts) {
		if a.Firing || firing == 0 && a.Occurrence == st.Occurrence {
			alerts = append(alerts, a)
			names[a.Cluster] = true
		}
	}
	return alerts, len(names)
}

// worstFirst orders alerts by severity, the newest first among equals.
func worstFirst(all []incident.Alert) []incident.Alert {
	alerts := slices.Clone(all)
	slices.Reverse(alerts)
	slices.SortStableFunc(alerts, func(a, b incident.Alert) int { return cmp.Compare(b.Rank(), a.Rank()) })
	return alerts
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
		return playbooks.Clean(sub.String(), nameShown)
	case sub.Kind == incident.SubjectCluster:
		return cluster
	}
	return cluster + ", " + playbooks.Clean(sub.String(), nameShown)
}

func gathers(st incident.State) int {
	if st.Gathers() {
		return 1
	}
	return 0
}
