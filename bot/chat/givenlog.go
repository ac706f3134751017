package chat

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A log that reaches the bot in an incident's thread is weighed in a diagnosis of its own, and then joins each check. One
// that comes with a command is weighed in that command's diagnosis alone.

const (
	fieldLog = "log"
	// maxPasted is what a form's field takes.
	maxPasted = 3000
	// The diagnosis that weighs a log looks back to lossMargin before the card's loss of members, and logReach at most.
	lossMargin = 5 * time.Minute
	logReach   = time.Hour
)

func (ch *Chat) buildLogForm(_ context.Context, state incident.State, _ string, _ *formState) (slack.Form, string) {
	target := state.Target()
	field := slack.Field{
		Name:  fieldLog,
		Label: "Log lines of group " + cleanName(target.Group),
		Most:  maxPasted,
		Hint: "I keep what I recognise in them, and none of their text. " +
			"For more, post a file in the thread and choose Diagnose these logs in its menu.",
	}
	form := slack.Form{Title: "Paste log", Submit: "Send", Fields: []slack.Field{field}}

	if state.Diagnosis() != nil && state.Diagnosis().Primary().Decides != "" {
		decides := richtext.Clean(state.Diagnosis().Primary().Decides, card.MaxLine)
		form.Text = []richtext.Rich{richtext.Parted("What would decide: " + say.Sentence(say.Lower(decides)))}
	}

	return form, ""
}

// keepLogForm stores what the pasted lines say, and not the lines.
func (ch *Chat) keepLogForm(ctx context.Context, submission slack.Submission, metadata formState) error {
	metadata.Pasted = intent.ReadLog(submission.Values[fieldLog], logs.Options{Now: ch.Now()})

	state, err := json.Marshal(metadata)
	if err != nil {
		return fmt.Errorf("encoding a pasted log: %w", err)
	}

	submission.State = string(state)
	submission.Values = nil

	return ch.Inbox.Append(ctx, env.EventForm, submission)
}

func (b *batch) takeLogForm(state incident.State, submission slack.Submission, metadata formState) {
	text := metadata.Pasted
	if stored := submission.Values[fieldLog]; stored != "" { // by an earlier release
		text = intent.ReadLog(stored, logs.Options{Now: b.Now})
	}

	b.takeLog(state, text, person{submission.UserName, submission.UserID}, privately(submission.ID, metadata.URL))
}

// mayBearOnCause reports whether a log has anything that the rules weigh. An error in the application's own words counts
// if it names a record.
func mayBearOnCause(text diagnose.LogText) bool {
	namesRecord := func(line diagnose.LogFinding) bool { return len(line.Records) > 0 }

	return text.Recognised > 0 || len(text.Outline) > 0 || slices.ContainsFunc(text.Findings, namesRecord)
}

// takesLogs reports whether lines in an incident's thread are taken to be about it. Others get a diagnosis of their own.
func takesLogs(state incident.State, text diagnose.LogText) bool {
	target := state.Target()
	_, fit := logs.SelectGiven(text, target.Group, time.Time{}, text.To)
	return target.Group != "" && state.Phase != incident.Closed && fit != logs.OtherGroup
}

// takeLog has a log weighed, or answers why it can't be about the incident. It returns the result for the metric.
func (b *batch) takeLog(state incident.State, text diagnose.LogText, by person, to addressee) string {
	if b.checkRefusal != "" {
		b.send(to, card.Sentence(b.checkRefusal+" So the card stays as it is."))
		return "not_allowed"
	}

	target := state.Target()
	began, _ := state.Span()
	lines, fit := logs.SelectGiven(text, target.Group, began, b.Now)
	alone := b.chat.Classify(logs.Evidence(text, b.Now), b.chat.Limits).Primary()

	if fit != logs.Fits || state.Phase == incident.Closed {
		b.send(to, answerUnusedLog(explainMisfit(fit, text, target), alone))
		return "logs"
	}

	log := check.OfferedLog{
		GivenLog: incident.GivenLog{By: by.String(), ByID: by.id, At: b.Now, Lines: lines},
		Alone:    alone,
		ReplyID:  to.id,
		Reply:    to.envelope,
	}

	request := diagnose.Request{Target: target, Scan: target.Group == "" && state.Lead().Origin().Kind == incident.KindMembership}
	if lost := state.Lead().Episode.Losses.Last; !lost.IsZero() && b.Now.Sub(lost) > lossMargin {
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

// offerLog returns the lines of a command that its diagnosis is to weigh. It is nil unless they can be about the group
// and the time that were asked about. They join no incident, and change no card.
func (b *batch) offerLog(ask worker.Ask, request diagnose.Request) *check.OfferedLog {
	if ask.Logged == nil || ask.Target.Group == "" {
		return nil
	}

	began := b.Now.Add(-request.Window)
	lines, fit := logs.SelectGiven(ask.LogText, ask.Target.Group, began, b.Now)
	if fit != logs.Fits {
		return nil
	}

	return &check.OfferedLog{GivenLog: incident.GivenLog{At: b.Now, Lines: lines}}
}

func explainMisfit(fit logs.Fit, text diagnose.LogText, target diagnose.Target) string {
	switch fit {
	case logs.Unrecognised:
		return "I know none of these lines."
	case logs.OtherGroup:
		i := slices.IndexFunc(text.Findings, func(f diagnose.LogFinding) bool { return f.Group != "" })
		return "These lines are about group " + cleanName(text.Findings[i].Group) + ", not " + cleanName(target.Group) + "."
	case logs.OtherTime:
		return "These lines end at " + text.To.UTC().Format("2006-01-02 15:04") + ", which isn't the time of this trouble."
	case logs.Fits:
	}

	return "This incident is closed."
}

// takeWeighedLog adds a log to its incident once a diagnosis has weighed it, and tells the sender what came of it.
func (b *batch) takeWeighedLog(verdict check.Verdict) {
	log := verdict.Job.Log
	to := addressee{log.ReplyID, log.Reply}
	state, ok := b.Incident(verdict.Job.Incident)

	switch {
	case !ok || state.Phase == incident.Closed:
		b.send(to, answerUnusedLog("This incident is closed.", log.Alone))
		return
	case verdict.SetAside: // if the lines were kept, they would break each later check too
		b.send(to, card.Sentence("I couldn't weigh these lines, and don't keep them. "+verdict.Trouble))
		return
	case verdict.LogEffect == logs.Calms:
		b.send(to, answerUnusedLog("These lines suggest less trouble than I measure.", log.Alone))
		return
	}

	previous := cmp.Or(state.Diagnosis(), &diagnose.Diagnosis{}).Primary()

	event := incident.LogGiven{Log: log.GivenLog, EvidenceID: verdict.Job.ID}
	if verdict.LogEffect == logs.Decides {
		event.Diagnosis = verdict.Diagnosis
	}

	state = b.Step(state, event)
	if state.Logs[len(state.Logs)-1].Decided != "" {
		return // the incident itself replies to a log that decides its cause
	}

	switch {
	case verdict.Diagnosis == nil:
		b.send(to, card.Sentence("I keep these lines, and weigh them at the next check. "+verdict.Trouble))
	case supportsCause(log.Alone, previous):
		b.send(to, card.Sentence("These lines agree with the card. I keep them with the incident."))
	case log.Alone.Class == previous.Class && previous.Class.Decides():
		b.send(to, answerUnusedLog("These lines show the same trouble, but don't confirm its cause. I keep them with the incident.", log.Alone))
	case log.Alone.Class.Is(diagnose.TellsLosses) && previous.Class.Is(diagnose.TellsLosses):
		why := "These lines don't fit the loss that Kafka shows: they may be another consumer's, or from another time."
		b.send(to, answerUnusedLog(why, log.Alone))
	default:
		b.send(to, answerUnusedLog("These lines don't show the cause. I keep them with the incident.", log.Alone))
	}
}

// supportsCause reports whether a log by itself points to a card's cause. A session timeout's line doesn't, since a
// pause and a network failure both leave it. Nor does a log that shows another reason for the same timeout.
func supportsCause(alone, onCard diagnose.Finding) bool {
	if alone.Class != onCard.Class || !onCard.Class.Decides() || len(alone.Alternatives) > 0 {
		return false
	}

	logged, isLogged := alone.Fact("reason")
	measured, isMeasured := onCard.Fact("reason")

	return !isLogged || !isMeasured || logged.Text == measured.Text
}

// answerUnusedLog says why a log leaves the card as it is. It advises no step, because the card's step still applies.
func answerUnusedLog(why string, alone diagnose.Finding) richtext.Message {
	message := card.Sentence(why + " The card stays as it is.")
	if alone.Class.Decides() || alone.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		text := richtext.Clean(say.Sentence(alone.Headline)+" "+alone.Summary, card.MaxText)
		message.Details = []richtext.Detail{{Title: "The lines alone:", Text: richtext.Parted(text)}}
	}
	return message
}

func (ch *Chat) canTakeLog(state incident.State) bool {
	if ch.Forms == nil || state.Diagnosis() == nil {
		return false
	}

	target := state.Target()
	return target.Group != "" && state.Phase != incident.Closed
}
