package chat

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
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
	if reading == nil || reading.ErrorName == "" {
		return false
	}

	// The thread's own diagnosis answers "is this thrashing?", unless that is asked of a group or a topic.
	namesReader := reading.Named() && reading.Fits[0].Broker == nil
	if reading.ImpliesError && !namesReader {
		return false
	}

	return !reading.AsksMeaning && reading.Verb == intent.Diagnose && reading.Refused == ""
}

// asksMeaningOfTerm reports whether a command only asks what an error or a setting means. Those have pages of their own.
func (c typed) asksMeaningOfTerm() bool {
	namesOnlyTerm := c.Intent != nil && c.Intent.OnlyExplains()
	if !namesOnlyTerm {
		return false
	}

	asked := question.Read(c.Text, question.Thread{}).Sure
	asksOnlyMeaning := len(asked) == 1 && asked[0].Kind == question.Meaning
	asksAboutError := c.Intent.AsksMeaning || c.Intent.AsksForPage

	return asksAboutError || asksOnlyMeaning
}

// saysMoreThanTheError reports whether a mention also holds something for its thread's incident: a remark for the
// timeline, or a question such as "is data lost?".
func (c typed) saysMoreThanTheError() bool {
	switch {
	case c.Intent.Pasted:
		return false
	case c.isRemark():
		return true
	}

	answeredByDiagnosis := []question.Kind{
		question.Why, question.Meaning, question.Suspect, question.Where, question.Status, question.Subject,
		question.Else, question.Brokers, question.Next, question.CheckAgain, question.Unknown,
	}

	return asksOtherThan(c.Text, answeredByDiagnosis)
}

// diagnoseErrorInThread looks for a named error in the subject that the words name, or else in the incident's own.
func (b *batch) diagnoseErrorInThread(ctx context.Context, cmd typed, here incident.State) string {
	reading := *cmd.Intent
	reading.Doubted = false
	reading.Past = nil

	if !reading.Named() || reading.Guessed {
		own := here.Target()
		reading.Fits = []diagnose.Target{own}
		reading.Others = nil
		reading.Typed = ""
		reading.Unknown = ""
	}

	cmd.Intent = &reading
	query, _ := cmd.query() // it can't fail for a command with an intent

	return b.answerQuery(ctx, cmd, query)
}
