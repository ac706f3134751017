package chat

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/givenlog"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A log that reaches the bot in an incident's thread is weighed in a diagnosis of its own, and then joins each check.

const (
	fieldLog = "log"
	// maxPasted is what a form's field takes.
	maxPasted = 3000
	// That diagnosis looks back to lossMargin before the loss that the card is about, and logReach at most.
	lossMargin, logReach = 5 * time.Minute, time.Hour
)

func (ch *Chat) buildLogForm(_ context.Context, state incident.State, _ string, _ *formState) (slack.Form, string) {
	target, _ := state.Target()
	form := slack.Form{Title: "Paste log", Submit: "Send", Fields: []slack.Field{{
		Name: fieldLog, Label: "Log lines of group " + playbooks.Clean(target.Group, card.MaxName), Most: maxPasted,
		Hint: "I keep the lines that I know, without secrets. For more, post a file in the thread and choose Diagnose these logs in its menu.",
	}}}

	if state.Diagnosis != nil && state.Diagnosis.Primary().Decides != "" {
		form.Text = []playbooks.Rich{playbooks.Parted("What would decide: " + say.Sentence(say.Lower(playbooks.Clean(state.Diagnosis.Primary().Decides, card.MaxLine))))}
	}

	return form, ""
}

func (b *batch) takeLogForm(state incident.State, submission slack.Submission, metadata formState) {
	text := intent.ReadLog(submission.Values[fieldLog], logs.Options{Now: b.Now})
	b.takeLog(state, text, person{submission.UserName, submission.UserID}, privately(submission.ID, metadata.URL))
}

// takesLogs reports whether lines in an incident's thread are taken to be about it. Others get a diagnosis of their own.
func takesLogs(state incident.State, text diagnose.LogText) bool {
	target, _ := state.Target()
	_, fit := givenlog.Select(text, target.Group, time.Time{}, text.To)
	return target.Group != "" && state.Phase != incident.Closed && fit != givenlog.OtherGroup
}

// takeLog has a log weighed, or answers why it can't be about the incident. It returns the result for the metric.
func (b *batch) takeLog(state incident.State, text diagnose.LogText, by person, to addressee) string {
	if b.checkRefusal != "" {
		b.send(to, card.Sentence(b.checkRefusal+" So the card stays as it is."))
		return "not_allowed"
	}

	target, scan := state.Target()
	began, _ := state.Span()
	lines, fit := givenlog.Select(text, target.Group, began, b.Now)
	alone := b.chat.Classify(logs.Evidence(text, b.Now), b.chat.Limits).Primary()

	if fit != givenlog.Fits || state.Phase == incident.Closed {
		b.send(to, answerUnusedLog(explainMisfit(fit, text, target), alone))
		return "logs"
	}

	log := check.OfferedLog{
		GivenLog: incident.GivenLog{By: by.String(), ByID: by.id, At: b.Now, Lines: lines},
		Alone:    alone,
		ReplyID:  to.id,
		Reply:    to.envelope,
	}

	request := diagnose.Request{Target: target, Scan: scan}
	if lost := state.LeadStanding().Evicted; !lost.IsZero() && b.Now.Sub(lost) > lossMargin {
		request.Window = min(b.Now.Sub(lost)+lossMargin, logReach)
	}

	b.AddJob(check.Job{
		ID:       state.ID + "/log/" + digest(to.id),
		Purpose:  check.PurposeLog,
		Incident: state.ID,
		Request:  request,
		Earlier:  b.RecallEarlier(state),
		Turns:    state.Turns,
		Lines:    state.ListGivenLines(),
		Log:      &log,
	})

	return "joined_incident"
}

func explainMisfit(fit givenlog.Fit, text diagnose.LogText, target diagnose.Target) string {
	switch fit {
	case givenlog.Unrecognised:
		return "I know none of these lines."
	case givenlog.OtherGroup:
		i := slices.IndexFunc(text.Findings, func(f diagnose.LogFinding) bool { return f.Group != "" })
		return "These lines are about group " + playbooks.Clean(text.Findings[i].Group, card.MaxName) + ", not " + playbooks.Clean(target.Group, card.MaxName) + "."
	case givenlog.OtherTime:
		return "These lines end at " + text.To.UTC().Format("2006-01-02 15:04") + ", which isn't the time of this trouble."
	case givenlog.Fits:
	}

	return "This incident is closed."
}

// takeWeighedLog gives the incident a log. One that decides gets the incident's own reply.
func (b *batch) takeWeighedLog(verdict check.Verdict) {
	log := verdict.Job.Log
	to := addressee{log.ReplyID, log.Reply}
	state, ok := b.Incident(verdict.Job.Incident)

	switch {
	case !ok || state.Phase == incident.Closed:
		b.send(to, answerUnusedLog("This incident is closed.", log.Alone))
		return
	case verdict.SetAside: // kept, they would break each later check too
		b.send(to, card.Sentence("I couldn't weigh these lines, and don't keep them. "+verdict.Trouble))
		return
	case verdict.LogEffect == givenlog.Calms:
		b.send(to, answerUnusedLog("These lines suggest less trouble than I measure.", log.Alone))
		return
	}

	e, was := incident.LogGiven{Log: log.GivenLog, EvidenceID: verdict.Job.ID}, cmp.Or(state.Diagnosis, &diagnose.Diagnosis{}).Primary()
	if verdict.LogEffect == givenlog.Decides {
		e.Diagnosis = verdict.Diagnosis
	}

	switch now := b.Step(state, e); {
	case now.Logs[len(now.Logs)-1].Decided != "":
	case verdict.Diagnosis == nil:
		b.send(to, card.Sentence("I keep these lines, and weigh them at the next check. "+verdict.Trouble))
	case log.Alone.Class == was.Class && was.Class.Decides():
		b.send(to, card.Sentence("These lines agree with the card. I keep them with the incident."))
	case log.Alone.Class.Is(diagnose.TellsLosses) && was.Class.Is(diagnose.TellsLosses):
		b.send(to, answerUnusedLog("These lines don't fit the loss that Kafka shows: they may be another consumer's, or from another time.", log.Alone))
	default:
		b.send(to, answerUnusedLog("I keep these lines with the incident, but they don't decide its cause.", log.Alone))
	}
}

// answerUnusedLog gives no step: the card's stands.
func answerUnusedLog(why string, alone diagnose.Finding) playbooks.Message {
	message := card.Sentence(why + " The card stays as it is.")
	if alone.Class.Decides() || alone.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		message.Details = []playbooks.Detail{{Title: "The lines alone:", Text: playbooks.Parted(playbooks.Clean(say.Sentence(alone.Headline)+" "+alone.Summary, card.MaxText))}}
	}
	return message
}

func (ch *Chat) canTakeLog(state incident.State) bool {
	target, _ := state.Target()
	return ch.Forms != nil && state.Diagnosis != nil && target.Group != "" && state.Phase != incident.Closed
}
