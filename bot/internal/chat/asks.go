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

func (b *batch) newAsk(c typed) *worker.Ask {
	return &worker.Ask{
		ID: b.chat.NewID(), Key: c.ID, User: c.UserID, Channel: c.ChannelID, Thread: c.ThreadTS, URL: c.ResponseURL, Created: b.Now, Intent: c.Intent, Logged: c.Logged,
	}
}

// logLeads reports whether pasted lines have the headline: they do unless harm was measured,
// since brokers don't see every client's trouble. They do count the errors that a question can name.
func logLeads(a worker.Ask) bool {
	if a.Logged == nil || a.Diagnosis == nil {
		return a.Logged != nil
	}

	logged := a.Logged.Primary()
	measured := a.Diagnosis.Primary()

	switch name := a.Diagnosis.ErrorName; {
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
func (b *batch) answerAsks(ctx context.Context, v check.Verdict) {
	for _, a := range b.ListWaitingFor(v.Job) {
		id := a.ID
		a.Done = true
		a.Diagnosis = v.Diagnosis
		a.Trouble = v.Trouble
		a.Near = v.Near
		a.Started = v.Started
		b.KeepAsk(&a)

		if a.Order != nil {
			b.resumeOrder(ctx, a)
			continue
		}

		b.cancelProgressNote(a)
		if st, ok := b.Incident(a.Incident); ok && len(a.Questions) > 0 {
			b.answer(id, outbox.ReplyTo(a.URL, a.Channel, a.Thread, b.answerQuestions(ctx, st, a.Questions)))
			continue
		}

		out := outbox.ReplyTo(a.URL, a.Channel, a.Thread, b.answerMessage(a))
		if a.Logs {
			out = outbox.ReplyTo("", a.Channel, a.Thread, out.Message)
			out.Instead = a.URL
			if st, ok := b.threadOf(ctx, slack.Command{ID: id, ChannelID: a.Channel, ThreadTS: a.Thread}, slack.Query{}); ok && v.Diagnosis != nil && takesLogs(st, v.LogText) {
				b.checkRefusal = a.CheckRefusal
				b.takeLog(st, v.LogText, person{a.UserName, a.User}, addressee{id, out})
				continue
			}
		}

		b.answer(id, out)
	}
}

// answerView is what an answer shows.
func (b *batch) answerView(a worker.Ask) playbooks.View {
	target := a.Target
	if a.Diagnosis != nil && a.Diagnosis.Target.Cluster != "" {
		target = a.Diagnosis.Target
	}

	v := playbooks.View{Target: target, Diagnosis: a.Diagnosis, Trouble: a.Trouble, LastLook: b.Now, AnswerID: a.ID}
	if logLeads(a) {
		v.Diagnosis = a.Logged
		v.Trouble = ""
	}

	if d := a.Diagnosis; d != nil && a.Since == 0 && !logLeads(a) {
		cardsAnswerIt := d.ErrorName == "" // a card's findings aren't ordered by the error
		if st, ok := b.findCardToAnswerWith(a); ok && cardsAnswerIt && b.chat.Config().IsSpokenOf(st, a.Channel) {
			return b.viewThroughCard(st, a)
		}

		if d.Survey.Groups > 0 && cardsAnswerIt {
			b.yieldToCards(&v)
		}

		v.EndedIncidents = slices.DeleteFunc(append(v.EndedIncidents, b.listJustEnded(a.Target)...), func(x playbooks.OpenIncident) bool {
			st, _ := b.Incident(x.ID)
			return !b.chat.Config().IsSpokenOf(st, a.Channel)
		})
	}

	if !a.Logs && a.Look != "" {
		v.OpenIncidents = b.chat.listOpenIncidents(context.Background(), b.listShownIn(a.Channel), target, a.Diagnosis)
	}

	if d, hidden := b.chat.Config().HidePrivateLead(v.Diagnosis, a.Channel); hidden && !a.Logs && !logLeads(a) {
		v.Diagnosis = &d
		return v
	}

	return b.chat.Config().Playbooks.Fill(v, nil)
}

// answerMessage is the private answer, with its buttons.
func (b *batch) answerMessage(a worker.Ask) playbooks.Message {
	v := b.answerView(a)
	m := playbooks.Answer(v)
	if !logLeads(a) {
		m = b.chat.Cards.AddCluster(m, v.Target.Cluster)
	}

	if hasSecondOpinion(a) {
		m.Details = slices.Insert(m.Details, 0, describeSecondOpinion(a))
	}

	if a.Intent != nil {
		m = a.Intent.Frame(m, b.chat.Config().Playbooks)
		if a.Intent.Restart && a.Diagnosis != nil {
			m.Summary = slices.Concat(playbooks.T(a.Intent.DescribeRestart(a.Started, a.Created)+" "), m.Summary)
		}
	}

	m = addChoices(a, m)
	lessons, _ := b.ReadLessons(b.chat.Loops.Context()) // the answer is right without them
	if l, ok := lessons[routing.Ref{Cluster: v.Target.Cluster, Group: v.Target.Group}]; ok {
		m.Footer = append(m.Footer, append(playbooks.T("This group:"), b.chat.describeTaught(l)...))
	}

	b.noteExpected(&m, v, lessons, a.Channel)
	linked := (a.Diagnosis != nil && len(v.OpenIncidents) > 0) || v.IsSettled
	if line := b.openIncident(a); line != nil && !linked {
		m.Footer = append(m.Footer, line)
	}

	return m
}

// hasSecondOpinion reports whether both pasted lines and the cluster were judged. Lines that leave their error's
// cause open add nothing once the brokers were asked about it.
func hasSecondOpinion(a worker.Ask) bool {
	if a.Logged == nil || a.Look == "" {
		return false
	}

	lookedForError := a.Diagnosis != nil && a.Diagnosis.ErrorName != ""
	return !lookedForError || logLeads(a) || a.Logged.Primary().Class.Decides()
}

// describeSecondOpinion tells the one of log and cluster that doesn't have the headline.
func describeSecondOpinion(a worker.Ask) playbooks.Detail {
	title := "The lines alone:"
	v := playbooks.View{Diagnosis: a.Logged}
	if logLeads(a) {
		title = say.Upper(inspect.NameTarget(a.Target)) + " now:"
		v = playbooks.View{Target: a.Target, Diagnosis: a.Diagnosis, Trouble: a.Trouble}
	}

	m := playbooks.Answer(v)
	text := append(playbooks.T(say.Sentence(m.Headline().String())+" "), m.Summary...)
	if v.Diagnosis != nil && v.Diagnosis.ErrorNote != "" {
		text = slices.Concat(text, playbooks.T(" "), m.Also)
	}

	return playbooks.Detail{Title: title, Text: text}
}

// openIncident is the line that leads to the incident's thread, for those who did
// not ask there.
func (b *batch) openIncident(a worker.Ask) playbooks.Rich {
	if a.Incident == "" {
		return nil
	}

	line := playbooks.Rich{{Text: "This belongs to an incident"}}
	th, ok, err := b.chat.Store.Thread(context.Background(), a.Incident)
	if err == nil && ok {
		if a.Thread != "" && a.Thread == th.RootTS {
			return nil
		}
		if link := b.chat.Workspace.Permalink(th.Channel, th.RootTS); link != "" {
			return append(line, playbooks.Span{Text: ": "}, playbooks.Span{Text: "its thread", URL: link})
		}
	}

	return append(line, playbooks.Span{Text: " (" + a.Incident + ")."})
}

// share shows an answer to everybody in the channel, once.
func (b *batch) share(ctx context.Context, c pressed) string {
	a, ok := b.findAskIn(ctx, c.Value, c.ChannelID)
	switch {
	case !ok:
		b.tell(c.ID, c.ResponseURL, "That answer is not kept any more. Please ask again.")
		return "unknown"
	case a.Shared:
		return "repeated"
	case !a.Done:
		return "ignored"
	}

	out := *a
	out.Shared = true
	b.KeepAsk(&out)
	m := b.answerMessage(out)
	m.Buttons = outbox.WithoutShare(m.Buttons)
	m.Footer = append(m.Footer, playbooks.Rich{{Text: "asked and shared by "}, playbooks.Somebody(who(c.UserName, c.UserID), c.UserID)})
	b.answer("share "+a.ID, outbox.Outgoing{URL: c.ResponseURL, Message: m, Options: slack.ResponseOptions{InChannel: true}, Channel: c.ChannelID})

	return "ok"
}

// about is the open incident on a group, a broker or a topic. An answer about the cluster
// lists all of its incidents instead.
func (b *batch) about(t diagnose.Target) (incident.State, bool) {
	st, ok := b.FindAbout(t.Cluster, inspect.SubjectOf(t))
	return st, ok && st.Phase != incident.Resolved && !t.IsCluster()
}
