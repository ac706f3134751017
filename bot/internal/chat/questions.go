package chat

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// inThread answers the questions about the incident in whose thread they stand, and returns
// the kind of the first. named are subjects that the text is known to name.
func (b *batch) inThread(ctx context.Context, c slack.Command, st incident.State, named ...incident.Subject) question.Kind {
	known := b.readBackground(ctx, st)
	read := question.Read(c.Text, describeThread(b.chat.Cards.View(st), known, named))
	kind := question.Kind("none")

	switch {
	case len(read.Sure) > 0:
		kind = read.Sure[0].Kind
		b.answerInThread(ctx, c, st, read.Sure)
	case len(read.Nearest) > 0:
		kind = question.Unknown
	default:
		b.offerToAcknowledge(c, st)
	}

	if now, open := b.Incident(st.ID); read.TellsMore && open { // an answer may have changed it
		b.answerRemark(c, now, read)
	} else if read.TellsMore {
		b.answerRemark(c, st, read)
	} else if len(read.Nearest) > 0 {
		b.offerQuestions(c, read.Nearest)
	}

	return kind
}

// currentFor is how long a check answers questions.
const currentFor = time.Minute

// answerInThread answers from the incident's card, after a new check unless the last one is current.
func (b *batch) answerInThread(ctx context.Context, c slack.Command, st incident.State, asked []question.Question) {
	has := func(kind question.Kind) bool {
		return slices.ContainsFunc(asked, func(q question.Question) bool { return q.Kind == kind })
	}

	if has(question.LookAgain) && b.checkRefusal != "" {
		b.reply(c, card.Sentence(b.checkRefusal))
		return
	}

	canCheck := st.Phase != incident.Closed && !st.Gathers() && st.Diagnosis != nil
	wantsCheck := has(question.LookAgain) || has(question.Did)
	isOutdated := b.Now.Sub(st.LastLook) >= currentFor && slices.ContainsFunc(asked, isAboutThePresent)

	if canCheck && (wantsCheck || isOutdated) {
		b.answerAfterCheck(c, st, asked)
	} else if m := b.answerQuestions(ctx, st, asked); m.Text != "" {
		b.reply(c, m)
	}

	if has(question.Before) {
		b.listHistory(ctx, typed{Command: c}, slack.Query{})
	}
	if wantsCheck && !canCheck {
		b.startDiagnosis(ctx, typed{Command: c}, slack.Query{})
	}
}

// isAboutThePresent is false for the questions whose answers no check can change.
func isAboutThePresent(q question.Question) bool {
	timeless := []question.Kind{
		question.Help, question.Unknown, question.Before, question.Happened, question.Owner, question.Meaning, question.DoIt,
	}
	return !slices.Contains(timeless, q.Kind)
}

// answerAfterCheck lets questions wait for the incident's next check, which it asks for.
func (b *batch) answerAfterCheck(c slack.Command, st incident.State, asked []question.Question) {
	a := b.newAsk(typed{Command: c})
	a.Target, _ = st.Target()
	a.Incident = st.ID

	for _, q := range asked {
		if q.Kind == question.LookAgain {
			q.Kind = question.Status
		}
		a.Questions = append(a.Questions, q)
	}

	b.KeepAsk(a)
	b.Step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})
}

func (b *batch) answerQuestions(ctx context.Context, st incident.State, asked []question.Question) playbooks.Message {
	known := b.readBackground(ctx, st)
	if slices.ContainsFunc(asked, func(q question.Question) bool { return q.Kind == question.Changed }) {
		known.Changes = b.chat.Journals.RecallChanges(st, b.Now)
	}

	return playbooks.Replies(b.chat.Cards.View(st), known, asked)
}

// readBackground gathers what an incident holds beyond its card.
func (b *batch) readBackground(ctx context.Context, st incident.State) playbooks.Background {
	known := playbooks.Background{
		Timeline: b.happened(ctx, st), Latest: st.LeadStanding().Sign, Others: map[string]playbooks.OpenIncident{},
		Mentions: len(b.chat.Config().ListCalled(st)) > 0, CanSilence: b.chat.Cards.CanSilence(st),
	}

	for _, x := range slices.Concat(st.Subjects, st.Joined) {
		known.Explained = append(known.Explained, x.String())
	}

	for _, verdict := range st.History {
		known.Earlier = append(known.Earlier, verdict.Class)
	}

	for _, open := range b.chat.listOpenIncidents(ctx, b.listShownIn(b.chat.Config().ChannelOf(st)), diagnose.Target{Cluster: st.Cluster}, nil) {
		if other, ok := b.Incident(open.ID); ok && open.ID != st.ID {
			for _, x := range slices.Concat(other.Subjects, other.Joined) {
				known.Others[x.String()] = open
			}
		}
	}

	return known
}

// describeThread lists the names that a question may hold, the incident's own first.
func describeThread(v playbooks.View, known playbooks.Background, named []incident.Subject) question.Thread {
	all := slices.Clone(known.Explained)
	if d := v.Diagnosis; d != nil {
		f := d.Primary()
		all = slices.Insert(all, 0, f.Subject)
		for _, h := range d.Health {
			all = append(all, h.Subject)
		}

		for _, t := range f.Touched {
			all = append(all, t.Subject)
		}

		for _, group := range d.Blast.Groups {
			all = append(all, "group "+group)
		}

		for _, topic := range d.Blast.Topics {
			all = append(all, "topic "+topic)
		}

		for _, name := range []string{"who", "client", "pod"} {
			if consumer, ok := f.Fact(name); ok {
				all = append(all, "instance "+consumer.Text)
			}
		}
	}

	for subject := range known.Others {
		all = append(all, subject)
	}

	for _, x := range named {
		all = append(all, x.String())
	}

	var t question.Thread
	for _, subject := range all {
		if s := subjects.Parse(subject); s.Kind != subjects.Cluster && s.Name != "" {
			t.Names = append(t.Names, s)
		}
	}

	if len(all) > 0 {
		t.About = subjects.Parse(all[0])
	}

	return t
}

// happened is the incident's timeline in lines, each with its time.
func (b *batch) happened(ctx context.Context, st incident.State) []playbooks.Rich {
	timeline, err := past.Timeline(ctx, b.chat.Store, st.ID)
	if err != nil {
		b.chat.Log.Error("what has happened could not be read", "incident_id", st.ID, "error", err)
	}

	var out []playbooks.Rich
	for _, l := range (past.Record{Story: timeline}).Lines() {
		words := playbooks.Clean(l.Words, card.MaxLine)
		if l.Who != "" {
			words = playbooks.Clean(l.Who, card.MaxName) + ": " + words
		}
		out = append(out, playbooks.Rich{{Time: l.At}, {Text: " " + words}})
	}

	return out
}
