package chat

import (
	"context"
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/postmortem"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// findNamedIncident returns the id of a kept incident that stands among a command's first words, else "".
func (b *batch) findNamedIncident(ctx context.Context, c slack.Command) string {
	const most = 10
	words := strings.Fields(strings.ToLower(c.Plain()))
	for _, w := range words[:min(len(words), most)] {
		if st, ok := b.chat.ReadIncident(ctx, strings.Trim(w, "`\"“”.,?!")); ok && b.chat.Config().IsSpokenOf(st, c.ChannelID) {
			return st.ID
		}
	}

	return ""
}

// choosePostmortem gives that of the incident that is named, of the thread's, or of a subject's
// newest. Of a whole cluster the person chooses.
func (b *batch) choosePostmortem(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	in := asked.Intent
	if in == nil {
		in = &intent.Intent{}
	}

	if id := b.findNamedIncident(ctx, c); id != "" {
		return b.givePostmortem(ctx, c, id)
	}

	t := diagnose.Target{Group: q.Group, Topic: q.Topic, Broker: broker32(q.Broker)}
	if here, ok := b.threadOf(ctx, c, slack.Query{}); ok && t.IsCluster() && in.Past == nil && in.Refused == "" {
		return b.givePostmortem(ctx, c, here.ID)
	}

	if len(in.Fits) > 1 && in.Refused == "" {
		only, ok := b.findOnlyIncident(ctx, *in, c.ChannelID)
		if !ok {
			return b.answerAtOnce(asked)
		}
		return b.givePostmortem(ctx, c, only)
	}

	t, ok := b.resolveTarget(c, targetOf(q))
	if !ok {
		return "cluster"
	}

	found, err := b.listIncidents(ctx, t, in.Past, c.ChannelID)
	switch {
	case err != nil:
		return b.failHistory(c, err)
	case len(found) == 0:
		what := "about " + aloud(t)
		if in.Unknown != "" {
			what = "“" + in.Unknown + "”, and of none about a group of that name"
		}

		m := card.Sentence(fmt.Sprintf("I know of no incident %s. I keep them for %s.", playbooks.Clean(what, card.MaxName), say.Ago(b.chat.Config().Retention)))
		m.Subject = asked.understood()
		b.reply(c, m)

		return "unknown"
	case !t.IsCluster():
		return b.givePostmortem(ctx, c, found[0].ID)
	}

	var offers []offer
	for _, x := range found[:min(len(found), maxChoices)] {
		offers = append(offers, offer{Label: x.Began.UTC().Format("2 Jan 15:04 UTC") + " " + x.Subject, Postmortem: x.ID})
	}

	b.reply(c, b.addOffers(card.Sentence("Of which incident? These are the newest."), c, offers...))
	return "choice"
}

// findOnlyIncident returns the newest incident of what a name may mean, if that leaves no choice: a group and its topic
// often have one name.
func (b *batch) findOnlyIncident(ctx context.Context, in intent.Intent, channel string) (id string, ok bool) {
	for _, t := range in.Fits {
		found, err := b.listIncidents(ctx, t, in.Past, channel)
		switch {
		case err != nil, t.IsCluster(), len(found) > 0 && id != "" && found[0].ID != id:
			return "", false
		case len(found) > 0:
			id = found[0].ID
		}
	}

	return id, id != ""
}

// givePostmortem has it uploaded beside the worker, which must not wait for Slack. A mention gets it
// in its own thread. A file can't be private, so the command gets a link to the incident's thread.
func (b *batch) givePostmortem(ctx context.Context, c slack.Command, id string) string {
	s, link := b.chat, b.LinkTo(ctx, id)
	asked := fileRequest{action: playbooks.ActionPostmortem, incident: id, user: c.UserID, channel: c.ChannelID}
	if c.ResponseURL == "" {
		asked.thread = c.ThreadTS
	}

	b.AfterCommit(func() {
		s.Loops.Go(func(ctx context.Context) {
			problem := s.refuseCommand(ctx, c, findButton(asked.action, "").right)
			if problem == "" {
				problem, _ = s.sendFiles(ctx, asked)
			}

			m := card.Sentence(problem)
			switch {
			case problem != "":
			case asked.thread != "":
				return
			default:
				m = card.Sentence("The postmortem of incident " + id + " is in its thread.")
				m.Summary = playbooks.Rich{{Text: "The postmortem of incident " + id + " is in "}, {Text: "its thread", URL: link}, {Text: "."}}
			}

			s.Outbox.AnswerNow(ctx, c.ID, outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, m))
		})
	})

	return "ok"
}

// draftPostmortem writes the export's postmortem.md by somebody's clock.
func (ch *Chat) draftPostmortem(ctx context.Context, id, user string) ([]slack.Upload, error) {
	r, ok, err := past.Read(ctx, ch.Store, id, ch.Now())
	if err != nil {
		return nil, err
	}

	if !ok {
		return nil, fmt.Errorf("reading incident %s: it isn't kept", id)
	}

	return []slack.Upload{{Name: "postmortem-" + id + ".md", Body: postmortem.Draft(r, ch.Config().Playbooks, ch.findZone(ctx, user))}}, nil
}
