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
func (b *batch) findNamedIncident(ctx context.Context, cmd slack.Command) string {
	const most = 10
	words := strings.Fields(strings.ToLower(cmd.Plain()))
	for _, w := range words[:min(len(words), most)] {
		if state, ok := b.chat.ReadIncident(ctx, strings.Trim(w, "`\"“”.,?!")); ok && b.chat.Config().IsSpokenOf(state, cmd.ChannelID) {
			return state.ID
		}
	}

	return ""
}

// choosePostmortem gives that of the incident that is named, of the thread's, or of a subject's
// newest. Of a whole cluster the person chooses.
func (b *batch) choosePostmortem(ctx context.Context, asked typed, query slack.Query) string {
	cmd := asked.Command
	reading := asked.Intent
	if reading == nil {
		reading = &intent.Intent{}
	}

	if id := b.findNamedIncident(ctx, cmd); id != "" {
		return b.givePostmortem(ctx, cmd, id)
	}

	target := diagnose.Target{Group: query.Group, Topic: query.Topic, Broker: toBrokerID(query.Broker)}
	if here, ok := b.findThreadIncident(ctx, cmd, slack.Query{}); ok && target.IsCluster() && reading.Past == nil && reading.Refused == "" {
		return b.givePostmortem(ctx, cmd, here.ID)
	}

	if len(reading.Fits) > 1 && reading.Refused == "" {
		only, ok := b.findOnlyIncident(ctx, *reading, cmd.ChannelID)
		if !ok {
			return b.answerAtOnce(asked)
		}
		return b.givePostmortem(ctx, cmd, only)
	}

	target, ok := b.resolveTarget(cmd, targetOf(query))
	if !ok {
		return "cluster"
	}

	found, err := b.listIncidents(ctx, target, reading.Past, cmd.ChannelID)
	switch {
	case err != nil:
		return b.failHistory(cmd, err)
	case len(found) == 0:
		what := "about " + describeTarget(target)
		if reading.Unknown != "" {
			what = "“" + reading.Unknown + "”, and of none about a group of that name"
		}

		message := card.Sentence(fmt.Sprintf("I know of no incident %s. I keep them for %s.", playbooks.Clean(what, card.MaxName), say.Ago(b.chat.Config().Retention)))
		message.Subject = asked.describeReading()
		b.reply(cmd, message)

		return "unknown"
	case !target.IsCluster():
		return b.givePostmortem(ctx, cmd, found[0].ID)
	}

	var offers []offer
	for _, summary := range found[:min(len(found), maxChoices)] {
		offers = append(offers, offer{Label: summary.Began.UTC().Format("2 Jan 15:04 UTC") + " " + summary.Subject, Postmortem: summary.ID})
	}

	b.reply(cmd, b.addOffers(card.Sentence("Of which incident? These are the newest."), cmd, offers...))
	return "choice"
}

// findOnlyIncident returns the newest incident of what a name may mean, if that leaves no choice: a group and its topic
// often have one name.
func (b *batch) findOnlyIncident(ctx context.Context, reading intent.Intent, channel string) (id string, ok bool) {
	for _, target := range reading.Fits {
		found, err := b.listIncidents(ctx, target, reading.Past, channel)
		switch {
		case err != nil, target.IsCluster(), len(found) > 0 && id != "" && found[0].ID != id:
			return "", false
		case len(found) > 0:
			id = found[0].ID
		}
	}

	return id, id != ""
}

// givePostmortem has it uploaded beside the worker, which must not wait for Slack. A mention gets it
// in its own thread. A file can't be private, so the command gets a link to the incident's thread.
func (b *batch) givePostmortem(ctx context.Context, cmd slack.Command, id string) string {
	s, link := b.chat, b.LinkTo(ctx, id)
	asked := fileRequest{action: playbooks.ActionPostmortem, incident: id, user: cmd.UserID, channel: cmd.ChannelID}
	if cmd.ResponseURL == "" {
		asked.thread = cmd.ThreadTS
	}

	b.AfterCommit(func() {
		s.Loops.Go(func(ctx context.Context) {
			problem := s.refuseCommand(ctx, cmd, findButton(asked.action, "").right)
			if problem == "" {
				problem, _ = s.sendFiles(ctx, asked)
			}

			message := card.Sentence(problem)
			switch {
			case problem != "":
			case asked.thread != "":
				return
			default:
				message = card.Sentence("The postmortem of incident " + id + " is in its thread.")
				message.Summary = playbooks.Rich{{Text: "The postmortem of incident " + id + " is in "}, {Text: "its thread", URL: link}, {Text: "."}}
			}

			s.Outbox.AnswerNow(ctx, cmd.ID, outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, message))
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
