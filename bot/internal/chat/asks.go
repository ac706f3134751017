package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (b *batch) newAsk(cmd typed) *worker.Ask {
	return &worker.Ask{
		ID: b.chat.NewID(), Key: cmd.ID, User: cmd.UserID, Channel: cmd.ChannelID, Thread: cmd.ThreadTS, URL: cmd.ResponseURL, Created: b.Now, Intent: cmd.Intent, Logged: cmd.Logged,
	}
}

// logHasHeadline reports whether pasted lines have the headline: they do unless harm was measured,
// since brokers don't see every client's trouble. They do count the errors that a question can name.
func logHasHeadline(ask worker.Ask) bool {
	if ask.Logged == nil || ask.Diagnosis == nil {
		return ask.Logged != nil
	}

	logged := ask.Logged.Primary()
	measured := ask.Diagnosis.Primary()

	switch name := ask.Diagnosis.ErrorName; {
	case playbooks.Urgency(measured).Exceeds(diagnose.UrgencyUnknown), playbooks.Urgency(logged) == diagnose.NothingToDo:
		return false
	case name == "":
		return true
	case name.CanComeFrom(measured.Class), !logged.Class.Decides():
		return false
	}

	return playbooks.Urgency(logged).Exceeds(diagnose.UrgencyUnknown) || measured.Class == diagnose.Undecided
}

// answerAsks answers those who waited for a diagnosis.
func (b *batch) answerAsks(ctx context.Context, verdict check.Verdict) {
	for _, ask := range b.ListWaitingFor(verdict.Job) {
		id := ask.ID
		ask.Done = true
		ask.Diagnosis = verdict.Diagnosis
		ask.Trouble = verdict.Trouble
		ask.Near = verdict.Near
		ask.Started = verdict.Started
		b.KeepAsk(&ask)

		if ask.Order != nil {
			b.resumeOrder(ctx, ask)
			continue
		}

		b.cancelProgressNote(ask)
		if state, ok := b.Incident(ask.Incident); ok && len(ask.Questions) > 0 {
			b.enqueueAnswer(id, outbox.ReplyTo(ask.URL, ask.Channel, ask.Thread, b.answerQuestions(ctx, state, ask.Questions)))
			continue
		}

		out := outbox.ReplyTo(ask.URL, ask.Channel, ask.Thread, b.answerMessage(ask))
		if ask.Logs {
			out = outbox.ReplyTo("", ask.Channel, ask.Thread, out.Message)
			out.Instead = ask.URL
			if state, ok := b.findThreadIncident(ctx, slack.Command{ID: id, ChannelID: ask.Channel, ThreadTS: ask.Thread}, slack.Query{}); ok && verdict.Diagnosis != nil && takesLogs(state, verdict.LogText) {
				b.checkRefusal = ask.CheckRefusal
				b.takeLog(state, verdict.LogText, person{ask.UserName, ask.User}, addressee{id, out})
				continue
			}
		}

		b.enqueueAnswer(id, out)
	}
}

// answerView is what an answer shows.
func (b *batch) answerView(ask worker.Ask) playbooks.View {
	target := ask.Target
	if ask.Diagnosis != nil && ask.Diagnosis.Target.Cluster != "" {
		target = ask.Diagnosis.Target
	}

	view := playbooks.View{Target: target, Diagnosis: ask.Diagnosis, Trouble: ask.Trouble, LastLook: b.Now, AnswerID: ask.ID}
	if logHasHeadline(ask) {
		view.Diagnosis = ask.Logged
		view.Trouble = ""
	}

	if diagnosis := ask.Diagnosis; diagnosis != nil && ask.Since == 0 && !logHasHeadline(ask) {
		cardsAnswerIt := diagnosis.ErrorName == "" // a card's findings aren't ordered by the error
		if state, ok := b.findCardToAnswerWith(ask); ok && cardsAnswerIt && b.chat.Config().IsSpokenOf(state, ask.Channel) {
			return b.viewThroughCard(state, ask)
		}

		if diagnosis.Survey.Groups > 0 && cardsAnswerIt {
			b.dropTroubleOfCalmCards(&view)
		}

		view.EndedIncidents = slices.DeleteFunc(append(view.EndedIncidents, b.listJustEnded(ask.Target)...), func(x playbooks.OpenIncident) bool {
			state, _ := b.Incident(x.ID)
			return !b.chat.Config().IsSpokenOf(state, ask.Channel)
		})
	}

	if !ask.Logs && ask.Look != "" {
		view.OpenIncidents = b.chat.listOpenIncidents(context.Background(), b.listShownIn(ask.Channel), target, ask.Diagnosis)
	}

	if diagnosis, hidden := b.chat.Config().HidePrivateLead(view.Diagnosis, ask.Channel); hidden && !ask.Logs && !logHasHeadline(ask) {
		view.Diagnosis = &diagnosis
		return view
	}

	return b.chat.Config().Playbooks.Fill(view, nil)
}

// answerMessage is the private answer, with its buttons.
func (b *batch) answerMessage(ask worker.Ask) playbooks.Message {
	view := b.answerView(ask)
	message := playbooks.Answer(view)
	if !logHasHeadline(ask) {
		message = b.chat.Cards.AddCluster(message, view.Target.Cluster)
	}

	if hasSecondOpinion(ask) {
		message.Details = slices.Insert(message.Details, 0, describeSecondOpinion(ask))
	}

	if ask.Intent != nil {
		message = ask.Intent.Frame(message, b.chat.Config().Playbooks)
		if ask.Intent.Restart && ask.Diagnosis != nil {
			message.Summary = slices.Concat(playbooks.T(ask.Intent.DescribeRestart(ask.Started, ask.Created)+" "), message.Summary)
		}
	}

	message = addChoices(ask, message)
	lessons, _ := b.ReadLessons(b.chat.Loops.Context()) // the answer is right without them
	if override, ok := lessons[routing.Ref{Cluster: view.Target.Cluster, Group: view.Target.Group}]; ok {
		message.Footer = append(message.Footer, append(playbooks.T("This group:"), b.chat.describeStoredOverride(override)...))
	}

	b.noteExpected(&message, view, lessons, ask.Channel)
	linked := (ask.Diagnosis != nil && len(view.OpenIncidents) > 0) || view.IsSettled
	if line := b.describeIncidentLink(ask); line != nil && !linked {
		message.Footer = append(message.Footer, line)
	}

	return message
}

// hasSecondOpinion reports whether both pasted lines and the cluster were judged. Lines that leave their error's
// cause open add nothing once the brokers were asked about it.
func hasSecondOpinion(ask worker.Ask) bool {
	if ask.Logged == nil || ask.Look == "" {
		return false
	}

	lookedForError := ask.Diagnosis != nil && ask.Diagnosis.ErrorName != ""
	return !lookedForError || logHasHeadline(ask) || ask.Logged.Primary().Class.Decides()
}

// describeSecondOpinion tells the one of log and cluster that doesn't have the headline.
func describeSecondOpinion(ask worker.Ask) playbooks.Detail {
	title := "The lines alone:"
	view := playbooks.View{Diagnosis: ask.Logged}
	if logHasHeadline(ask) {
		title = say.Upper(inspect.NameTarget(ask.Target)) + " now:"
		view = playbooks.View{Target: ask.Target, Diagnosis: ask.Diagnosis, Trouble: ask.Trouble}
	}

	message := playbooks.Answer(view)
	text := append(playbooks.T(say.Sentence(message.Headline().String())+" "), message.Summary...)
	if view.Diagnosis != nil && view.Diagnosis.ErrorNote != "" {
		text = slices.Concat(text, playbooks.T(" "), message.Also)
	}

	return playbooks.Detail{Title: title, Text: text}
}

// describeIncidentLink is the line that leads to the incident's thread, for those who did
// not ask there.
func (b *batch) describeIncidentLink(ask worker.Ask) playbooks.Rich {
	if ask.Incident == "" {
		return nil
	}

	line := playbooks.Rich{{Text: "This belongs to an incident"}}
	th, ok, err := b.chat.Store.Thread(context.Background(), ask.Incident)
	if err == nil && ok {
		if ask.Thread != "" && ask.Thread == th.RootTS {
			return nil
		}
		if link := b.chat.Workspace.Permalink(th.Channel, th.RootTS); link != "" {
			return append(line, playbooks.Span{Text: ": "}, playbooks.Span{Text: "its thread", URL: link})
		}
	}

	return append(line, playbooks.Span{Text: " (" + ask.Incident + ")."})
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

	out := *ask
	out.Shared = true
	b.KeepAsk(&out)
	message := b.answerMessage(out)
	message.Buttons = outbox.WithoutShare(message.Buttons)
	message.Footer = append(message.Footer, playbooks.Rich{{Text: "asked and shared by "}, playbooks.Somebody(nameOrID(click.UserName, click.UserID), click.UserID)})
	b.enqueueAnswer("share "+ask.ID, outbox.Outgoing{URL: click.ResponseURL, Message: message, Options: slack.ResponseOptions{InChannel: true}, Channel: click.ChannelID})

	return "ok"
}

// findOpenIncident is the open incident on a group, a broker or a topic. An answer about the cluster
// lists all of its incidents instead.
func (b *batch) findOpenIncident(target diagnose.Target) (incident.State, bool) {
	state, ok := b.FindAbout(target.Cluster, inspect.SubjectOf(target))
	return state, ok && state.Phase != incident.Resolved && !target.IsCluster()
}
