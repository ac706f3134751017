package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// findErrorName is the error whose cause a question asks for, if any.
func findErrorName(ask worker.Ask) diagnose.ErrorName {
	if ask.Intent == nil {
		return ""
	}
	return ask.Intent.ErrorName
}

// asksCauseOfError reports whether a command names an error, and doesn't just ask what it means.
func (c typed) asksCauseOfError() bool {
	reading := c.Intent
	if reading.ErrorName == "" {
		return false
	}

	// The thread's own diagnosis answers "is this thrashing?", unless that is asked of a group or a topic.
	namesReader := reading.Named() && reading.Fits[0].Broker == nil
	if reading.ImpliesError && !namesReader {
		return false
	}

	isForDiagnosis := slices.Contains([]intent.Verb{intent.Diagnose, intent.FollowUp, intent.Thanks}, reading.Verb)
	return !reading.AsksMeaning && isForDiagnosis && reading.Refused == ""
}

// findRestBesideError returns what a mention also holds for its thread's incident: a remark for the timeline, or a
// question such as "is data lost?".
func (c typed) findRestBesideError() (_ typed, saysMore bool) {
	answeredByDiagnosis := []question.Kind{
		question.Why, question.Meaning, question.Suspect, question.Where, question.Status, question.Subject,
		question.Else, question.Brokers, question.Next, question.CheckAgain,
	}

	rest := *c.Intent
	rest.Sure = richtext.Without(rest.Sure, func(q question.Question) bool { return slices.Contains(answeredByDiagnosis, q.Kind) })
	rest.Nearest = nil
	rest.TellsMore = c.isRemark()
	rest.Doubted = len(rest.Sure) == 0

	return c.asking(rest), !rest.Pasted && rest.IsOfThread && (rest.TellsMore || len(rest.Sure) > 0)
}

// diagnoseErrorInThread looks for a named error in the subject that the words name, or else in the incident's own.
func (b *batch) diagnoseErrorInThread(ctx context.Context, cmd typed, here incident.State) string {
	reading := *cmd.Intent
	reading.Verb = intent.Diagnose
	reading.Reading = question.Reading{}
	reading.Doubted = false
	reading.Past = nil

	if !reading.Named() || reading.Guessed {
		own := here.Target()
		reading.Fits = []diagnose.Target{own}
		reading.Others = nil
		reading.Typed = ""
		reading.Unknown = ""
	}

	return b.answerTyped(ctx, cmd.asking(reading))
}
