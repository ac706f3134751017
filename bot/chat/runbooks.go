package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// showPlaybook answers with the runbook that the words lead to, or with a choice of several. In an
// incident's thread it is that incident's, unless the words ask for another.
func (b *batch) showPlaybook(ctx context.Context, asked typed) string {
	cmd := asked.Command
	words := cmp.Or(string(asked.Intent.Class), asked.Intent.Term, asked.Intent.Typed)

	state, inThread := b.findThreadIncident(ctx, cmd)

	cfg := b.chat.Config()
	set := cfg.Playbooks.ForTeam(cfg.FindOnlyTeamIn(cmd.ChannelID).Name)
	if inThread {
		set = card.ChoosePlaybooks(state, cfg.Playbooks)
	}

	found := intent.FindPlaybooks(words, set)
	if asked.Intent.OfLine != nil {
		found = *asked.Intent.OfLine
	}

	wantsAll := asked.Intent.AllSteps

	if inThread && !wantsAll {
		own, ok := set.IncidentRunbook(b.chat.Cards.View(state), state.DoneSteps())
		if ok && (words == "" || slices.Contains(found.Classes, own.Class)) {
			b.reply(cmd, own.Message(b.Now))
			return "ok"
		}
	}

	switch {
	case len(found.Classes) == 1:
		runbook, _ := set.RunbookWith(found.Classes[0], playbooks.RunbookOptions{Short: !wantsAll})
		message := runbook.Message(b.Now)
		if meaning := found.Introduce(set); len(meaning) > 0 {
			message.Before = message.Summary
			message.Summary = slices.Concat(richtext.T(cleanName(found.Term)+": "), meaning)
		}

		if runbook.Shortened {
			all := &intent.Intent{Verb: intent.Playbook, Class: runbook.Class, AllSteps: true}
			message = b.addOffers(message, cmd, offer{Label: "More", Intent: all})
		}

		for _, part := range splitRunbook(message) {
			b.reply(cmd, part)
		}
	case found.Term != "":
		b.reply(cmd, b.offerPlaybooks(found.Explain(set, ""), cmd, found.Classes))
	default:
		b.askWhichPlaybook(cmd, words, inThread)
		return "unknown_class"
	}

	return "ok"
}

// runbookRoom is how much text the sections in one message may have. The rest of Slack's limit is for the summary, the
// footer and the markup.
const runbookRoom = slack.MaxTotal * 4 / 5

// splitRunbook continues a long runbook in further messages, because Slack would cut its last sections off.
func splitRunbook(whole richtext.Message) []richtext.Message {
	part := whole
	part.Details = nil

	var parts []richtext.Message
	used := 0
	for _, section := range whole.Details {
		size := len(section.Title)
		for _, line := range section.Lines {
			size += len(line.String())
		}

		if used > 0 && used+size > runbookRoom {
			parts = append(parts, part)

			title := whole.Title.String() + ", continued"
			part = richtext.Message{Text: title, Title: boldText(title)}
			used = 0
		}

		part.Details = append(part.Details, section)
		used += size
	}

	return append(parts, part)
}

// askWhichPlaybook says how playbooks are found, and offers those of the main causes.
func (b *batch) askWhichPlaybook(cmd slack.Command, words string, inThread bool) {
	title := "Which playbook?"
	problem := ""
	if words != "" {
		title = "There is no playbook for “" + cleanName(words) + "”"
	} else if inThread {
		problem = "This incident has no steps yet. "
	}

	var names []string
	var classes []diagnose.Class
	for _, cause := range intent.ListMainCauses(b.chat.Config().Playbooks) {
		names = append(names, cause.Term)
		classes = append(classes, cause.Classes...)
	}

	message := card.Sentence(problem + "Say what you see: an error code, an alert's name or a setting. " +
		"The main causes are " + say.List(names) + ".")
	message.Text = say.Sentence(title) + " " + message.Text
	message.Title = boldText(title)

	var codes []string
	for _, playbook := range b.chat.Config().Playbooks.List() {
		codes = append(codes, string(playbook.Class))
	}

	all := richtext.Detail{Title: "All playbooks"}
	for some := range slices.Chunk(codes, codesInLine) {
		all.Lines = append(all.Lines, richtext.T(strings.Join(some, ", ")))
	}

	message.Details = []richtext.Detail{all}
	b.reply(cmd, b.offerPlaybooks(message, cmd, classes))
}

// codesInLine keeps a line within what Slack's renderer takes.
const codesInLine = 22

func (b *batch) offerPlaybooks(message richtext.Message, cmd slack.Command, classes []diagnose.Class) richtext.Message {
	var offers []offer
	for _, class := range classes {
		offers = append(offers, offer{Label: string(class), Intent: &intent.Intent{Verb: intent.Playbook, Class: class}})
	}
	return b.addOffers(message, cmd, offers...)
}
