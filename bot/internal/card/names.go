package card

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// ReadUrgency returns the urgency that an incident's card shows.
func (w *Writer) ReadUrgency(st incident.State) diagnose.Urgency {
	if !st.Gathers() {
		return playbooks.NewOpenIncident(w.View(st)).Urgency
	}

	worst := diagnose.UrgencyUnknown
	for _, x := range st.Standings {
		if x.State == diagnose.Unwell && x.Urgency.Exceeds(worst) {
			worst = x.Urgency
		}
	}

	return worst
}

// DescribeIncident is the card's title, and what it is about.
func (w *Writer) DescribeIncident(st incident.State) playbooks.Rich {
	var card playbooks.Message
	if st.Gathers() {
		card = w.gathered(st)
	} else {
		card = playbooks.Root(w.View(st))
	}

	about := " · " + w.NameSubjects(st)
	if team := st.Owner().Team; team != "" && !st.Gathers() {
		about += " · team " + team
	}

	return playbooks.Rich{{Text: w.AddCluster(card, st.Cluster).Title.String(), Style: playbooks.Bold}, {Text: about}}
}

// NameSubjects is "group orders and 2 more".
func (w *Writer) NameSubjects(st incident.State) string {
	subjects := inspect.ListSubjects(st)
	if st.Gathers() || len(subjects) == 0 {
		return "alerts without threads of their own"
	}

	name := w.NameInCluster(subjects[0].String(), w.config().RefIn(st, "").Cluster)
	if len(subjects) > 1 {
		name += fmt.Sprintf(" and %d more", len(subjects)-1)
	}

	return name
}

// NameInCluster adds the cluster to a subject where there are several.
func (w *Writer) NameInCluster(subject, cluster string) string {
	name := playbooks.Clean(subject, MaxName)
	if len(w.config().Clusters) > 1 {
		name += " in " + playbooks.Clean(cluster, MaxName)
	}
	return name
}

// NameIncident is "the incident of group orders".
func (w *Writer) NameIncident(st incident.State) string {
	return "the incident of " + w.NameSubjects(st)
}

// NameInList is an incident as one line of a list.
func (w *Writer) NameInList(st incident.State) string {
	if st.Gathers() {
		return w.gathered(st).Title.String()
	}
	worst := inspect.WorstFirst(st.Alerts)[0]
	return place(st.Cluster, worst.Subject) + " · " + alertWords(worst)
}

// NameGroup names a group or a topic, with its cluster where there are several.
func (w *Writer) NameGroup(g routing.Ref) string {
	return w.NameInCluster(g.Subject().String(), g.Cluster)
}

// NameGroups lists them so in a sentence.
func (w *Writer) NameGroups(all []routing.Ref) string {
	var names []string
	for _, g := range all {
		names = append(names, w.NameGroup(g))
	}
	return say.List(names)
}

// ReadBeginning returns the time that an incident's card gives after "since".
func (w *Writer) ReadBeginning(st incident.State) time.Time {
	began, _ := st.Span()
	return cmp.Or(describeCourse(st).OwnSince, began)
}
