package card

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// ReadTitle returns the title that an incident's card has now. The incident must not be a list.
func (w *Writer) ReadTitle(state incident.State) wording.Title { return ReadTitle(state, w.Now()) }

// ReadUrgency returns the urgency that an incident's card shows.
func (w *Writer) ReadUrgency(state incident.State) diagnose.Urgency {
	if state.IsList() {
		return wording.ReadUrgency(w.renderGatheringCard(state))
	}
	return w.ReadTitle(state).Urgency
}

// DescribeIncident is the card's title, and what it is about.
func (w *Writer) DescribeIncident(state incident.State) richtext.Rich {
	var card richtext.Message
	if state.IsList() {
		card = w.renderGatheringCard(state)
	} else {
		card = wording.Card(w.View(state))
	}

	about := " · " + w.NameSubjects(state)
	if state.IsList() && len(state.ListOutages()) > 0 {
		about = " · " + w.nameGatheredOutages(state)
	}
	if team := state.Owner.Team; team != "" && !state.IsList() {
		about += " · team " + team
	}

	title := w.AddCluster(card, state.Cluster).Title.String()
	return richtext.Rich{{Text: title, Style: richtext.Bold}, {Text: about}}
}

// nameGatheredOutages names the first few subjects in an outage on the card that a storm shares.
func (w *Writer) nameGatheredOutages(state incident.State) string {
	const most = 5
	outages := state.ListOutages()

	var names []string
	for _, outage := range outages[:min(most, len(outages))] {
		names = append(names, w.NameInCluster(outage.Subject.String(), w.config().NameCluster(outage.Cluster)))
	}
	if more := len(outages) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}

	return say.List(names)
}

// NameSubjects is "group orders and 2 more".
func (w *Writer) NameSubjects(state incident.State) string {
	subjects := state.ListSubjects()
	if state.List == incident.KindHabit {
		return w.NameInCluster("group "+state.Lead().Subject.Name, w.config().NameCluster(state.Cluster))
	}
	if state.IsList() || len(subjects) == 0 {
		return "alerts without threads of their own"
	}

	name := w.NameInCluster(subjects[0].String(), w.config().NameCluster(state.Cluster))
	if len(subjects) > 1 {
		name += fmt.Sprintf(" and %d more", len(subjects)-1)
	}

	return name
}

// NameInCluster adds the cluster to a subject where there are several.
func (w *Writer) NameInCluster(subject, cluster string) string {
	name := richtext.Clean(subject, MaxName)
	if len(w.config().Clusters) > 1 {
		name += " in " + richtext.Clean(cluster, MaxName)
	}
	return name
}

// NameIncident is "the incident of group orders".
func (w *Writer) NameIncident(state incident.State) string {
	return "the incident of " + w.NameSubjects(state)
}

// NameInList is an incident as one line of a list.
func (w *Writer) NameInList(state incident.State) string {
	if state.IsList() {
		return w.renderGatheringCard(state).Title.String()
	}
	worst := incident.WorstFirst(append([]incident.Alert{state.Lead().Origin()}, state.ListAlerts()...))[0]
	worst.Subject = cmp.Or(worst.Subject, state.Lead().Subject)
	return nameLocation(state.Cluster, worst.Subject) + " · " + nameAlert(worst)
}

// NameGroup names a group or a topic, with its cluster where there are several.
func (w *Writer) NameGroup(ref routing.Ref) string {
	return w.NameInCluster(ref.Subject().String(), ref.Cluster)
}

// NameGroups lists groups or topics for a sentence, each as NameGroup names it.
func (w *Writer) NameGroups(refs []routing.Ref) string {
	var names []string
	for _, ref := range refs {
		names = append(names, w.NameGroup(ref))
	}
	return say.List(names)
}

// ReadBeginning returns the time that an incident's card gives after "since".
func (w *Writer) ReadBeginning(state incident.State) time.Time {
	began, _ := state.Span()
	return cmp.Or(describeHistory(state).Past.OwnSince, began)
}

// nameAlert names an alert with its severity.
func nameAlert(alert incident.Alert) string {
	name := cmp.Or(alert.Name, "An alert without a name")
	if alert.Severity == "" {
		return name
	}
	return name + " (" + alert.Severity + ")"
}

// nameLocation names a cluster and a subject in it: "prod, group orders".
func nameLocation(cluster string, subject incident.Subject) string {
	switch {
	case cluster == "":
		return richtext.Clean(subject.String(), MaxName)
	case subject.Kind == incident.SubjectCluster:
		return cluster
	}
	return cluster + ", " + richtext.Clean(subject.String(), MaxName)
}
