package wording

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// HeadingSpring stands above the advice for Spring Boot, in an answer and in a runbook.
const HeadingSpring = "With Spring Boot"

// Answer is the private answer to /kafka-diagnose and a mention, and what the
// terminal prints: the card's content and the thread's in one message.
func Answer(v View) richtext.Message { return richtext.WithTimes(buildAnswer(v), v.now()) }

func buildAnswer(view View) richtext.Message {
	view.Watched = false // a question gets no further checks
	view.lacksButtons = true
	view = view.withPast()
	answer := BuildCard(view)
	answer.Buttons = nil

	if !view.hasFindings() {
		return answer
	}

	if view.AnswerID != "" {
		answer.Buttons = []richtext.Button{
			{Action: richtext.ActionShare, Label: "Share", Value: view.AnswerID, Describe: "Post this answer into the channel"},
			{Action: richtext.ActionMore, Label: "More", Value: view.AnswerID, Describe: describeMore},
		}
	}

	addSurvey(&answer, view)
	if !view.History.Stage.isMeasured() { // an answer about an incident keeps its card's line
		answer.Before = ChangeLine(*view.Diagnosis)
	}

	answer.Details = listAnswerDetails(view)
	answer.Footer = buildAnswerFooter(view, answer.Footer)
	return answer
}

// listAnswerDetails returns what stands below an answer's step.
func listAnswerDetails(view View) []richtext.Detail {
	overview := slices.Concat(
		candidateDetail(view),
		topicDetail(*view.Diagnosis),
		surveyDetail(view, maxListedGroups),
		describeEnded(view.EndedIncidents),
		springDetail(view),
	)

	switch {
	case view.History.Stage == StageUnseen:
		return overview
	case view.isCauseEarlier(): // the evidence for the cause is in the incident's thread
		latest := *view.latest()
		return slices.Concat(overview, chartDetail(latest), partitionDetail(latest))
	}

	return append(overview, explainVerdict(view)...)
}

// buildAnswerFooter adds to the card's small print as of when the answer holds, and when asking again would tell more.
// The latter is left out for an incident, whose card is kept up to date.
func buildAnswerFooter(view View, cardFooter []richtext.Rich) []richtext.Rich {
	line := dottedLine{spans: slices.Concat(cardFooter...)}
	diagnosis := view.latest()
	at := diagnosis.At

	if !at.IsZero() {
		line.addRich(richtext.Rich{{Text: "as of "}, richtext.DatedSpan(at)})
	}
	if !diagnosis.HistoryFrom.IsZero() {
		covered := at.Sub(diagnosis.HistoryFrom).Round(time.Second)
		line.addText("covers the last " + say.WholeSpan(covered))
	}

	finding := diagnosis.Primary()
	mayChange := finding.Confidence == diagnose.Provisional || !finding.Class.Decides()
	lacks, _ := finding.Fact("lacks")
	waitingHelps := mayChange && lacks.Text != "watcher"

	if waitingHelps && diagnosis.NextCheckSeconds > 0 && !view.History.Stage.isMeasured() {
		wait := time.Duration(diagnosis.NextCheckSeconds) * time.Second
		line.addTime("ask again at ", at.Add(wait))
	}

	return []richtext.Rich{line.spans}
}

// candidateDetail lists the likeliest causes with their fixes, unless there is nothing to fix.
func candidateDetail(v View) (out details) {
	if shownStep(v) != nil {
		out.addList(v.candidates.Title, v.candidates.Lines)
	}
	return out
}

// springDetail is what an answer tells a client that is known to be Spring, unless its step has the property.
func springDetail(v View) (out details) {
	if v.Step != nil && v.Step.View.Diff == "" && !richtext.Assignment.MatchString(v.Step.View.Command) {
		out.addList(HeadingSpring, v.spring)
	}
	return out
}
