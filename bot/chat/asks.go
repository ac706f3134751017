package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// newAsk returns the record of a command's question, which is kept for its answer and the answer's buttons.
func (b *batch) newAsk(cmd typed) *worker.Ask {
	return &worker.Ask{
		ID:      b.chat.NewID(),
		Key:     cmd.ID,
		User:    cmd.UserID,
		Channel: cmd.ChannelID,
		Thread:  cmd.ThreadTS,
		URL:     cmd.ResponseURL,
		Created: b.Now,
		Intent:  cmd.Intent,
		Logged:  cmd.Logged,
		LogText: cmd.LogText,
	}
}

// includesLog reports whether the cluster's diagnosis says all that the pasted lines do. They were weighed in it, and
// have decided its cause or agree with it.
func includesLog(ask worker.Ask) bool {
	if ask.LogEffect != logs.NoEffect || ask.Diagnosis == nil {
		return ask.LogEffect == logs.Decides
	}

	logged := ask.Logged.Primary().Class
	return logged.Decides() && logged.IsSameCause(ask.Diagnosis.Primary().Class)
}

// logHasHeadline reports whether an answer leads with the pasted lines rather than with the cluster's diagnosis.
// The lines lead unless harm was measured, since brokers don't see every client's trouble. But brokers do count the
// errors that a question can name, so for those the lines must say more.
func logHasHeadline(ask worker.Ask) bool {
	if ask.Logged == nil || includesLog(ask) {
		return false
	}
	if ask.Diagnosis == nil {
		return true
	}

	logged := ask.Logged.Primary()
	measured := ask.Diagnosis.Primary()
	errorName := ask.Diagnosis.ErrorName

	switch {
	case wording.Urgency(measured).Exceeds(diagnose.UrgencyUnknown):
		return false
	case wording.Urgency(logged) == diagnose.NothingToDo:
		return false
	case errorName == "":
		return true
	case errorName.CanComeFrom(measured.Class), !logged.Class.Decides():
		return false
	}

	return wording.Urgency(logged).Exceeds(diagnose.UrgencyUnknown) || measured.Class == diagnose.Undecided
}

// answerAsks answers those who waited for a diagnosis.
func (b *batch) answerAsks(ctx context.Context, verdict check.Verdict) {
	for _, ask := range b.ListWaitingFor(verdict.Job) {
		ask.Done = true
		ask.Diagnosis = verdict.Diagnosis
		ask.Trouble = verdict.Trouble
		ask.Near = verdict.Near
		ask.Answer = verdict.Answer
		ask.LogEffect = verdict.LogEffect
		b.KeepAsk(&ask)

		b.cancelProgressNote(ask)
		b.answerAsk(ctx, ask, verdict)
	}
}

// answerAsk answers one ask whose diagnosis has arrived.
func (b *batch) answerAsk(ctx context.Context, ask worker.Ask, verdict check.Verdict) {
	if state, ok := b.Incident(ask.Incident); ok && len(ask.Questions) > 0 {
		message := b.answerQuestions(ctx, state, ask.Questions)
		if ask.Intent != nil && !ask.Intent.IsOfThread { // no card stands above the answer
			message = ask.Intent.Frame(message, b.chat.Config().Playbooks)
			message.Details = append(message.Details, richtext.Detail{Title: "Open incident:", Text: b.describeOpenIncident(ctx, state)})
		}

		b.enqueueAnswer(ask.ID, outbox.ReplyTo(ask.URL, ask.Channel, ask.Thread, message))
		return
	}

	out := outbox.ReplyTo(ask.URL, ask.Channel, ask.Thread, b.answerMessage(ask))
	if !ask.Logs {
		b.enqueueAnswer(ask.ID, out)
		return
	}

	// The answer about a message's logs goes into that message's thread.
	out = outbox.ReplyTo("", ask.Channel, ask.Thread, out.Message)
	out.Instead = ask.URL

	origin := slack.Command{ID: ask.ID, ChannelID: ask.Channel, ThreadTS: ask.Thread}
	state, inThread := b.findThreadIncident(ctx, origin)
	if inThread && verdict.Diagnosis != nil && takesLogs(state, verdict.LogText) {
		b.checkRefusal = ask.CheckRefusal
		b.takeLog(state, verdict.LogText, person{ask.UserName, ask.User}, addressee{ask.ID, out})
		return
	}

	b.enqueueAnswer(ask.ID, out)
}

// answerView is what an answer shows.
func (b *batch) answerView(ask worker.Ask) wording.View {
	target := ask.Target
	if ask.Diagnosis != nil && ask.Diagnosis.Target.Cluster != "" {
		target = ask.Diagnosis.Target
	}

	// A log names no cluster, so its group is taken to be of the channel's.
	if ask.Logs && ask.Diagnosis != nil {
		if group, isGroup := diagnose.ParseGroupSubject(ask.Diagnosis.Primary().Subject); isGroup {
			target.Group = group
			target.Cluster, _ = b.chat.clusterFor("", ask.Channel)
		}
	}

	view := wording.View{Target: target, Diagnosis: ask.Diagnosis, Trouble: ask.Trouble, LastCheck: b.Now, AnswerID: ask.ID}
	logLeads := logHasHeadline(ask)
	if logLeads {
		view.Diagnosis = ask.Logged
		view.Trouble = ""
	}

	if ask.Diagnosis != nil && ask.Since == 0 && !logLeads {
		view.EndedIncidents = b.listJustEnded(ask)
	}

	if (!ask.Logs || target.Group != "") && (ask.Job != "" || ask.Incident != "") {
		shown := b.listShownIn(ask.Channel)
		view.OpenIncidents = b.chat.ListOpenIncidents(context.Background(), shown, target, ask.Diagnosis)
	}

	redacted, isPrivate := b.chat.Config().HidePrivateLead(view.Diagnosis, ask.Channel)
	if isPrivate && !ask.Logs && !logLeads {
		view.Diagnosis = &redacted
		return view
	}

	return b.chat.Config().Playbooks.Fill(view, nil)
}

// answerMessage is the private answer, with its buttons.
func (b *batch) answerMessage(ask worker.Ask) richtext.Message {
	var questions []question.Question

	switch reading := ask.Intent; {
	case reading != nil && (reading.Verb == intent.Lookup || reading.Verb == intent.Owner):
		return b.lookupMessage(ask)
	case reading != nil && reading.ErrorName == "":
		questions = reading.Sure
	}

	view := b.answerView(ask)
	message := b.chat.Config().Playbooks.Answer(view, questions)
	if !logHasHeadline(ask) {
		message = b.chat.Cards.AddCluster(message, view.Target.Cluster)
	}

	if hasSecondOpinion(ask) {
		message.Details = slices.Insert(message.Details, 0, b.describeSecondOpinion(ask))
	}

	if ask.Intent != nil {
		message = ask.Intent.Frame(message, b.chat.Config().Playbooks)
	}

	message = addChoices(ask, message)

	overrides, _ := b.ReadOverrides(b.chat.Loops.Context()) // the answer is right without them
	if override, ok := overrides[memory.Key{Ref: routing.Ref{Cluster: view.Target.Cluster, Group: view.Target.Group}}]; ok {
		line := append(richtext.T("This group:"), b.chat.describeStoredOverride(override)...)
		message.Footer = append(message.Footer, line)
	}
	b.noteExpected(&message, view, overrides, ask.Channel)

	listsOpenIncidents := ask.Diagnosis != nil && len(view.OpenIncidents) > 0
	isLinked := listsOpenIncidents || len(view.EndedIncidents) > 0
	if line := b.describeIncidentLink(ask); line != nil && !isLinked {
		message.Footer = append(message.Footer, line)
	}

	return message
}

// hasSecondOpinion reports whether pasted lines and the cluster say different things. Lines that leave the cause open
// add nothing once they were weighed, or the brokers were asked about their error.
func hasSecondOpinion(ask worker.Ask) bool {
	if ask.Logged == nil || ask.Job == "" || includesLog(ask) {
		return false
	}

	lookedForError := ask.Diagnosis != nil && ask.Diagnosis.ErrorName != ""
	wereConsidered := lookedForError || ask.LogEffect == logs.NoEffect

	return !wereConsidered || logHasHeadline(ask) || ask.Logged.Primary().Class.Decides()
}

// describeSecondOpinion words the verdict that doesn't have the headline: that of the pasted lines, or the cluster's.
func (b *batch) describeSecondOpinion(ask worker.Ask) richtext.Detail {
	title := "The lines alone:"
	view := wording.View{Diagnosis: ask.Logged}
	if logHasHeadline(ask) {
		title = say.Upper(incident.SubjectOf(ask.Target).String()) + " now:"
		view = wording.View{Target: ask.Target, Diagnosis: ask.Diagnosis, Trouble: ask.Trouble}
	}

	message := wording.Answer(view)
	text := richtext.AddParagraph(richtext.T(say.Sentence(message.Headline().String())), message.Summary)
	if view.Diagnosis != nil && view.Diagnosis.ErrorNote != "" {
		text = richtext.AddParagraph(text, message.Also)
	}

	// Without Kafka the lines are all that is known of the group, so their cause gets its step too.
	if !logHasHeadline(ask) && ask.Diagnosis != nil && ask.Diagnosis.Primary().Class == diagnose.KafkaUnreachable {
		if next := wording.Answer(b.chat.Config().Playbooks.Fill(view, nil)).Next; len(next) > 0 {
			text = richtext.AddParagraph(text, append(richtext.T("For that, "), next...))
		}
	}

	return richtext.Detail{Title: title, Text: text}
}

// describeIncidentLink returns the line that leads to the thread of an ask's incident. It is nil if there is no
// incident, or if the question was asked in that thread.
func (b *batch) describeIncidentLink(ask worker.Ask) richtext.Rich {
	if ask.Incident == "" {
		return nil
	}

	line := richtext.Rich{{Text: "This belongs to an incident"}}
	thread, ok, err := b.chat.Store.Thread(context.Background(), ask.Incident)
	if err == nil && ok {
		if ask.Thread != "" && ask.Thread == thread.CardTS {
			return nil
		}
		if link := b.chat.Workspace.Permalink(thread.Channel, thread.CardTS); link != "" {
			return append(line, richtext.Span{Text: ": "}, richtext.Span{Text: "its thread", URL: link})
		}
	}

	return append(line, richtext.Span{Text: " (" + ask.Incident + ")."})
}

// share shows an answer to everybody in the channel, once.
func (b *batch) share(ctx context.Context, click pressed) string {
	ask, ok := b.findAskIn(ctx, click.Value, click.ChannelID)
	switch {
	case !ok:
		b.tell(click.ID, click.ResponseURL, "That answer is not kept any more. Please ask again.")
		return "unknown"
	case ask.Shared:
		return "repeated"
	case !ask.Done:
		return "ignored"
	}

	sharedAsk := *ask
	sharedAsk.Shared = true
	b.KeepAsk(&sharedAsk)

	message := b.answerMessage(sharedAsk)
	message.Buttons = outbox.WithoutShare(message.Buttons)
	sharer := richtext.Somebody(nameOrID(click.UserName, click.UserID), click.UserID)
	message.Footer = append(message.Footer, richtext.Rich{{Text: "asked and shared by "}, sharer})

	// Slack doesn't promise that a private message's response URL can post in public, so that is the second choice.
	b.enqueueAnswer("share "+ask.ID, outbox.Outgoing{
		Message:  message,
		Channel:  click.ChannelID,
		ThreadTS: click.ThreadTS(),
		Instead:  click.ResponseURL,
		Options:  slack.ResponseOptions{InChannel: true},
	})
	return "ok"
}

// findOpenIncident returns the open incident on a group, a broker or a topic. It finds none for the cluster, whose
// answer lists all incidents instead.
func (b *batch) findOpenIncident(target diagnose.Target) (incident.State, bool) {
	state, ok := b.FindAbout(target.Cluster, incident.SubjectOf(target))
	return state, ok && state.Phase != incident.Resolved && !target.IsCluster()
}
