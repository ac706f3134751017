package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Replies answers the questions of one message about an incident, with the facts that the playbooks see.
func Replies(v wording.View, b wording.Background, questions []question.Question) richtext.Message {
	readFacts := func(d diagnose.Diagnosis) map[string]richtext.Value { return factsOf(d) }

	return wording.Replies(v, b, questions, readFacts)
}

var (
	// answeredByCard are the questions that a diagnosis answers as it stands.
	answeredByCard = []question.Kind{
		question.Status, question.Why, question.Next, question.Fixed, question.Subject, question.CheckAgain, question.Did,
		question.Happened, question.Meaning,
	}
	// needIncident are those that only an incident has more to say on.
	needIncident = []question.Kind{question.Else, question.Silence, question.Notify, question.Verify}
	// needNoTrouble are those that have an answer of their own where all is well.
	needNoTrouble = []question.Kind{question.Lost, question.Twice, question.Should, question.DoIt, question.Unseen, question.Brokers, question.Writes}
)

// NeedsReplies reports whether questions ask more than a diagnosis tells by itself.
func NeedsReplies(questions []question.Question) bool {
	return slices.ContainsFunc(questions, func(q question.Question) bool { return !slices.Contains(answeredByCard, q.Kind) })
}

// Answer answers questions about a diagnosis that has no incident. It begins with what was asked, and where that is a
// kind of trouble, it tells of no other. The view must be filled.
func (s *Set) Answer(v wording.View, questions []question.Question) richtext.Message {
	if v.Diagnosis == nil || len(questions) == 0 {
		return wording.Answer(v)
	}

	first := questions[0]
	isWell := v.Diagnosis.Primary().Class == diagnose.Quiet
	asksForTrouble := first.Kind == question.Suspect || (first.Kind == question.Where && len(first.Classes) > 0)

	// A group has one trouble. Among those of many subjects, the question picks.
	if v.Target.Group == "" || isWell || !v.Diagnosis.Primary().Class.Decides() {
		picked, isFound := pickFinding(*v.Diagnosis, first)

		switch {
		case isFound && picked.Primary().Subject != v.Diagnosis.Primary().Subject:
			v.Diagnosis = &picked
			v.OpenIncidents = nil
			v = s.Fill(v, nil)
		case !isFound && asksForTrouble:
			return wording.AnswerNotFound(v, questions)
		}

		if isFound && first.Kind != question.Where && (asksForTrouble || first.Kind == question.Brokers) {
			return wording.Answer(v)
		}
	}

	// Only the cluster's card weighs all its groups and its open incidents.
	asksUrgency := first.Kind == question.Sleep && (v.Target.Group == "" || isWell)

	// "Why are records processed twice?" doesn't ask for the cause of whatever else is wrong.
	hasOwnCause := slices.ContainsFunc(questions, func(q question.Question) bool {
		return slices.Contains([]question.Kind{question.Lost, question.Twice, question.Writes}, q.Kind)
	})

	asked := richtext.Without(questions, func(q question.Question) bool {
		return (q.Kind == question.Why && hasOwnCause) || slices.Contains(needIncident, q.Kind) || (isWell && !slices.Contains(needNoTrouble, q.Kind))
	})

	switch {
	case asksUrgency, !NeedsReplies(questions):
		return wording.Answer(v)
	case NeedsReplies(asked):
	case isWell && !slices.Contains(needIncident, first.Kind):
		return wording.AnswerWithLead(v, "I can't answer that, because I found no trouble here")
	default:
		return wording.AnswerWithLead(v, "That takes an open incident, and there is none here")
	}

	return wording.AddHeadline(Replies(v, wording.Background{}, asked), v, asked[0])
}

// pickFinding returns the diagnosis with only the findings that a question asks about. A fault of the brokers stays,
// since it may be their cause.
func pickFinding(d diagnose.Diagnosis, q question.Question) (_ diagnose.Diagnosis, isFound bool) {
	isOfBrokers := func(f diagnose.Finding) bool {
		_, isOfGroup := diagnose.ParseGroupSubject(f.Subject)
		return !isOfGroup && f.Class != diagnose.Quiet
	}
	isAsked := func(f diagnose.Finding) bool {
		return slices.Contains(q.Classes, f.Class) || (q.Kind == question.Brokers && isOfBrokers(f))
	}

	isFound = slices.ContainsFunc(d.Findings, isAsked)
	d.Findings = richtext.Without(d.Findings, func(f diagnose.Finding) bool { return !isAsked(f) && !isOfBrokers(f) })

	return d, isFound
}
