package wording

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on whom else an incident affects.

// listReached returns the groups, brokers and topics beside its own subject that the incident has reached, sorted.
func (a answerer) listReached() []string {
	reached := slices.Clone(a.Explained)
	for _, group := range a.view.History.Groups {
		reached = append(reached, "group "+group.Name)
	}
	for _, touched := range a.finding.Touched {
		reached = append(reached, touched.Subject)
	}

	if a.view.Diagnosis != nil {
		for _, name := range a.view.Diagnosis.Blast.Groups {
			reached = append(reached, "group "+name)
		}
	}

	slices.Sort(reached)
	reached = slices.Compact(reached)

	return slices.DeleteFunc(reached, func(subject string) bool {
		return subject == a.subject() || diagnose.ParseSubject(subject).Kind == diagnose.SubjectCluster
	})
}

// answerElse answers "who else is affected?".
func (a answerer) answerElse() reply {
	answer := a.describeReach()

	if a.view.Diagnosis != nil {
		groups := richtext.Clean(a.view.Diagnosis.Blast.OtherGroups, richtext.MaxLine)
		answer.details.addLine("Its coordinator's groups, this one included:", richtext.MarkTerms(groups))
	}

	// An incident of several subjects is in Others under each.
	var incidents []richtext.Rich
	for _, subject := range slices.Sorted(maps.Keys(a.Others)) {
		line := linkIncident(a.Others[subject])
		if !containsLine(incidents, line) {
			incidents = append(incidents, line)
		}
	}

	return answer.andList("Other open incidents", cutLines(incidents, maxAnswered, len(incidents)))
}

// describeReach names the others that the incident has reached, or says why none is known.
func (a answerer) describeReach() reply {
	reached := a.listReached()
	onlyDiagnosed := "I have only diagnosed " + a.subject() + "; /kafka-diagnose checks all groups."

	switch {
	case len(reached) > 0:
		return replyWith("It has also reached", richtext.ListNames(reached, maxNames)+".")
	case !a.hasDiagnosis():
		return a.answerWithoutDiagnosis()
	case a.finding.Family == diagnose.FamilyBasics && !isGroupSubject(a.subject()):
		return replyWith("I don't know which clients it hits.", a.view.Impact, "/kafka-diagnose checks all groups.")
	case len(a.Others) > 0 || a.view.Diagnosis.Blast.OtherGroups != "":
		return replyWith("I don't know whether it hits others:", onlyDiagnosed)
	}

	return replyWith("I know of nobody else.", onlyDiagnosed)
}

func linkIncident(incident OpenIncident) richtext.Rich {
	return richtext.Rich{{Text: marks[incident.Urgency].symbol + " "}, {Text: incident.Headline, URL: incident.URL}}
}

// answerSubject says how the group, topic or broker that the question names is doing.
func (a answerer) answerSubject() reply {
	name := nameSubject(a.About)
	who := say.Upper(name)

	for _, group := range a.view.History.Groups {
		if "group "+group.Name != name {
			continue
		}

		if group.Well || a.isOver() {
			return replyWith(who, "had stopped with the others, and looks healthy now.")
		}
		return replyWith(who, "is affected: it stopped committing at", say.Clock(group.Since)+".")
	}

	if name == a.subject() || a.About.Name == "" {
		return a.answerStatus()
	}

	return replyWith(who, "is part of this incident.", a.headline())
}

// nameSubject writes a subject such as "topic orders".
func nameSubject(subject diagnose.Subject) string {
	return richtext.Clean(string(subject.Kind)+" "+subject.Name, richtext.MaxName)
}
