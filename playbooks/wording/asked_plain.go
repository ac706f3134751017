package wording

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers to questions outside a thread, where no card stands above them.

// AddHeadline follows the replies to a question with the headline that they speak of.
func AddHeadline(replies richtext.Message, v View, q question.Question) richtext.Message {
	if q.Kind != question.Unseen && q.Kind != question.Brokers && q.Kind != question.Writes {
		replies.Details = append(replies.Details, richtext.Detail{Title: "Diagnosis:", Text: BuildCard(v).Title})
	}

	return replies
}

// AnswerNotFound answers "is there a hanging transaction?" and the like, where no finding is of that kind.
func AnswerNotFound(v View, questions []question.Question) richtext.Message {
	diagnosis := *v.Diagnosis

	var classes []diagnose.Class
	for _, q := range questions {
		classes = append(classes, q.Classes...)
	}

	var excluded, unseen []richtext.Rich
	for _, class := range classes {
		if because, isExcluded := FindExclusion(diagnosis, class); isExcluded {
			excluded = append(excluded, causeLine(class, because))
		}
	}

	for _, spot := range diagnosis.BlindSpots {
		if slices.ContainsFunc(spot.LeavesOpen, func(class diagnose.Class) bool { return slices.Contains(classes, class) }) {
			unseen = append(unseen, describeBlindSpot(spot))
		}
	}

	title := "I found no trouble of that kind"
	if !diagnosis.HistoryFrom.IsZero() {
		title += " in the last " + say.Span(diagnosis.At.Sub(diagnosis.HistoryFrom).Round(time.Minute))
	}
	if len(unseen) > 0 || len(excluded) == 0 {
		title += ", but can't rule it out"
	}

	var sections details
	sections.addList(TitleWhyNot, richtext.First(maxRuledOut, excluded))
	sections.addList(titleUnseen, unseen)

	// A fault of the brokers concerns everybody, and a reader's concerns its topic. Either may be what was meant.
	finding := diagnosis.Primary()
	if finding.Class != diagnose.Quiet && (!isGroupSubject(finding.Subject) || v.Target.Group+v.Target.Topic != "") {
		sections.addLine("Diagnosis:", BuildCard(v).Title)
	}

	return richtext.WithTimes(richtext.Message{Text: say.Sentence(title), Title: richtext.InBold(title), Details: sections}, v.now())
}

// AnswerWithLead puts a sentence above a diagnosis that doesn't answer the question by itself.
func AnswerWithLead(v View, lead string) richtext.Message {
	answer := Answer(v)
	answer.Summary = richtext.JoinLines(richtext.WithPeriod(answer.Title), answer.Summary)
	answer.Title = richtext.InBold(lead)
	answer.Text = richtext.Clean(say.Sentence(lead)+" "+answer.Text, richtext.MaxOneLine)

	return answer
}

// answerWrites gives a topic's rate of writes.
func (a answerer) answerWrites() reply {
	topic := a.view.latest().Topic
	if topic == nil {
		return replyWith("I measure writes by topic: name one, and ask again.")
	}

	if writes := describeWrites(*topic); writes != "" {
		return replyWith("Its rate of writes is", richtext.AsSentence(writes), "I don't see the producers' own errors or timeouts.")
	}
	return replyWith("I can't tell: I couldn't measure its writes.")
}

// answerUnseen says which sources couldn't be read, and what would help.
func (a answerer) answerUnseen() reply {
	var lines []richtext.Rich
	for _, spot := range a.view.Diagnosis.BlindSpots {
		lines = append(lines, describeBlindSpot(spot))
	}

	const everyRight = "kafka-oncall check tries each right, and prints the ACLs that are missing."
	if len(lines) == 0 {
		return replyWith("I could read all that this diagnosis needs.", everyRight)
	}

	return replyWith("This diagnosis lacks", say.Plural(len(lines), "source", "sources")+".", everyRight).andList(titleUnseen, lines)
}

func describeBlindSpot(spot diagnose.BlindSpot) richtext.Rich {
	return richtext.T(say.Join(ReadingWords(spot)+" ("+BlindWords(spot)+").", richtext.Clean(say.Upper(spot.Detail), maxSummary)))
}
