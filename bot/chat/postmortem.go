package chat

import (
	"context"
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// findNamedIncident returns the id of a kept incident that stands among a command's first words, else "".
func (b *batch) findNamedIncident(ctx context.Context, cmd slack.Command) string {
	const wordsTried = 10

	words := strings.Fields(strings.ToLower(cmd.Plain()))
	for _, word := range words[:min(len(words), wordsTried)] {
		id := strings.Trim(word, "`\"“”.,?!")
		if state, ok := b.chat.ReadIncident(ctx, id); ok && b.chat.Config().IsSpokenOf(state, cmd.ChannelID) {
			return state.ID
		}
	}

	return ""
}

// choosePostmortem gives the postmortem of the incident that is named, of the thread's incident, or of a subject's
// newest. For a whole cluster, the person gets a choice of incidents.
func (b *batch) choosePostmortem(ctx context.Context, asked typed) string {
	cmd := asked.Command
	reading := asked.Intent

	if id := b.findNamedIncident(ctx, cmd); id != "" {
		return b.givePostmortem(ctx, cmd, id)
	}

	target := asked.target()
	namesNothing := target.IsCluster() && reading.Past == nil && reading.Refused == ""
	if here, inThread := b.findThreadIncident(ctx, cmd); inThread && namesNothing {
		return b.givePostmortem(ctx, cmd, here.ID)
	}

	if len(reading.Fits) > 1 && reading.Refused == "" {
		only, ok := b.findOnlyIncident(ctx, *reading, cmd.ChannelID)
		if !ok {
			return b.answerAtOnce(asked)
		}
		return b.givePostmortem(ctx, cmd, only)
	}

	target, ok := b.resolveTarget(cmd, target)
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

		retention := say.Ago(b.chat.Config().Retention)
		message := card.Sentence(fmt.Sprintf("I know of no incident %s. I keep them for %s.", cleanName(what), retention))
		message.Subject = asked.describeReading()
		b.reply(cmd, message)

		return "unknown"
	case !target.IsCluster():
		return b.givePostmortem(ctx, cmd, found[0].ID)
	}

	var offers []offer
	for _, summary := range found[:min(len(found), maxChoices)] {
		label := summary.Began.UTC().Format("2 Jan 15:04 UTC") + " " + summary.Subject
		offers = append(offers, offer{Label: label, Postmortem: summary.ID})
	}

	b.reply(cmd, b.addOffers(card.Sentence("Of which incident? These are the newest."), cmd, offers...))
	return "choice"
}

// findOnlyIncident returns the newest incident of what a name may mean, if that leaves no choice: a group and its topic
// often have one name.
func (b *batch) findOnlyIncident(ctx context.Context, reading intent.Intent, channel string) (id string, ok bool) {
	for _, target := range reading.Fits {
		found, err := b.listIncidents(ctx, target, reading.Past, channel)
		if err != nil || target.IsCluster() {
			return "", false
		}
		if len(found) == 0 {
			continue
		}

		newest := found[0].ID
		if id != "" && newest != id {
			return "", false
		}
		id = newest
	}

	return id, id != ""
}

// givePostmortem has a postmortem uploaded outside the worker, which must not wait for Slack. A mention gets the file
// in its own thread. A file can't be private, so for a slash command it goes into the incident's thread, and the
// answer links to that.
func (b *batch) givePostmortem(ctx context.Context, cmd slack.Command, id string) string {
	ch := b.chat
	link := b.LinkTo(ctx, id)

	request := fileRequest{action: richtext.ActionPostmortem, incident: id, user: cmd.UserID, channel: cmd.ChannelID}
	if cmd.ResponseURL == "" {
		request.thread = cmd.ThreadTS
	}

	b.AfterCommit(func() {
		ch.Loops.Go(func(ctx context.Context) { ch.uploadPostmortem(ctx, cmd, request, link) })
	})

	return "ok"
}

// uploadPostmortem uploads the file, and tells the person where it is or why that failed.
func (ch *Chat) uploadPostmortem(ctx context.Context, cmd slack.Command, request fileRequest, threadLink string) {
	problem := ch.refuseCommand(ctx, cmd, findButton(request.action, "").right)
	if problem == "" {
		problem, _ = ch.sendFiles(ctx, request)
	}

	var message richtext.Message
	switch {
	case problem != "":
		message = card.Sentence(problem)
	case request.thread != "":
		return // the file itself is the answer
	default:
		opening := "The postmortem of incident " + request.incident + " is in "
		message = card.Sentence(opening + "its thread.")
		message.Summary = richtext.Rich{{Text: opening}, {Text: "its thread", URL: threadLink}, {Text: "."}}
	}

	ch.Outbox.AnswerNow(ctx, cmd.ID, outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, message))
}

// draftPostmortem returns the same draft as the export's postmortem.md, with times in the user's time zone.
func (ch *Chat) draftPostmortem(ctx context.Context, id, user string) ([]slack.Upload, error) {
	record, ok, err := history.ReadWithoutEvidence(ctx, ch.Store, id, ch.Now())
	if err != nil {
		return nil, err
	}

	if !ok {
		return nil, fmt.Errorf("reading incident %s: it isn't kept", id)
	}

	draft := postmortem.Draft(record, ch.Config().Playbooks, ch.findZone(ctx, user))
	return []slack.Upload{{Name: "postmortem-" + id + ".md", Body: draft}}, nil
}
