package chat

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// PageSize is how many incidents a page of the list holds, and also how many mutes. With long names, a Slack message
// has no room for more.
const PageSize = 8

func (b *batch) showList(_ context.Context, cmd typed) string {
	b.reply(cmd.Command, b.listMessage(cmd.ChannelID))
	return "ok"
}

// showPage handles a button that leads to another page of the list.
func (b *batch) showPage(ctx context.Context, click pressed) string {
	verb, number, _ := splitCommandValue(click.Value)
	page, _ := strconv.Atoi(number) // an unreadable number leads to the first page

	message := b.listPage(ctx, click.ChannelID, page, verbTurn)
	b.enqueueAnswer(click.ID, outbox.Outgoing{
		URL:     click.ResponseURL,
		Message: message,
		Options: slack.ResponseOptions{ReplaceOriginal: verb == verbTurn},
	})
	return "ok"
}

// listMessage is the handover: the incidents that may be asked about in a channel, and what is muted there.
func (b *batch) listMessage(channel string) richtext.Message {
	return b.listPage(b.chat.Loops.Context(), channel, 0, verbPage)
}

// listPage returns one page of the list, counted from 0. turn is the verb of the buttons that lead to other pages.
func (b *batch) listPage(ctx context.Context, channel string, page int, turn commandVerb) richtext.Message {
	open := b.listByUrgency(channel)
	mutes, err := b.listMutes(ctx, channel)
	unpaged := b.listUnpaged(channel)
	followUps := b.listFollowUps(channel)

	title := fmt.Sprintf("Open incidents: %d", len(open))
	if len(open) == 0 {
		title = "No open incident."
	}
	if len(mutes) > 0 {
		title = fmt.Sprintf("%s. Muted: %d", strings.TrimSuffix(title, "."), len(mutes))
	}

	message := richtext.Message{Text: title, Title: boldText(title)}
	if err != nil {
		message.Summary = richtext.T("I couldn't read the jobs and ignored groups from my database, so they are missing here.")
	} else if len(open)+len(mutes)+len(unpaged)+len(followUps) == 0 {
		return card.Sentence(title)
	}

	lastPage := max(0, len(open)-1, len(mutes)-1, len(unpaged)-1, len(followUps)-1) / PageSize
	page = min(max(page, 0), lastPage)

	incidents := richtext.Detail{Title: "Most urgent first"}
	if b.chat.Config().IsTeamChannel(channel) {
		incidents.Title = "This channel's first, then by urgency"
	}
	muted := richtext.Detail{Title: "Muted"}
	heldBack := richtext.Detail{Title: "Outages without a page"}
	ended := richtext.Detail{Title: "Over, with a step left"}

	for i := page * PageSize; i < (page+1)*PageSize; i++ {
		if i < len(open) {
			incidents.Lines = append(incidents.Lines, b.describeOpenIncident(ctx, open[i]))
		}
		if i < len(unpaged) {
			heldBack.Lines = append(heldBack.Lines, unpaged[i])
		}
		if i < len(followUps) {
			line := slices.Concat(b.chat.Cards.DescribeIncident(followUps[i]), b.linkThread(ctx, followUps[i].ID), describeLastNote(followUps[i]))
			ended.Lines = append(ended.Lines, line)
		}
		if i >= len(mutes) {
			continue
		}

		entry := mutes[i]
		number := strconv.Itoa(i + 1)
		heading := boldText(number + ". " + say.Upper(entry.name) + ":")
		muted.Lines = append(muted.Lines, slices.Concat(heading, entry.how, b.linkThread(ctx, entry.incident)))

		if entry.canUndo() {
			message.Buttons = append(message.Buttons, b.newUndoButton(entry, number))
		}
	}

	isEmpty := func(detail richtext.Detail) bool { return len(detail.Lines) == 0 }
	message.Details = slices.DeleteFunc([]richtext.Detail{incidents, heldBack, muted, ended}, isEmpty)

	if lastPage > 0 {
		footer := fmt.Sprintf("Page %d of %d. Jobs and ignored groups are sorted by name.", page+1, lastPage+1)
		message.Footer = []richtext.Rich{richtext.T(footer)}
		message.Buttons = append(message.Buttons, listPageButtons(page, lastPage, turn)...)
	}

	return message
}

// newUndoButton returns the button that ends a mute. Its label has the cluster before the name, which may be cut.
func (b *batch) newUndoButton(entry mute, number string) richtext.Button {
	name := strings.TrimSuffix(entry.name, " in "+entry.cluster)
	if len(entry.groups) > 1 {
		var names []string
		for _, ref := range entry.groups {
			names = append(names, ref.Group)
		}
		name = strings.Join(names, ", ")
	}

	label := "Undo " + number + ": " + b.chat.Cards.TagCluster(entry.cluster) + richtext.Clean(name, maxLabelName)
	return newCommandButton(label, verbUndo, entry.id())
}

// listPageButtons returns the buttons to other pages. Their jumps reach any of a hundred pages in a few presses.
func listPageButtons(page, lastPage int, turn commandVerb) (buttons []richtext.Button) {
	jumps := []int{0, page - 20, page - 5, page - 1, page + 1, page + 5, page + 20, lastPage}
	slices.Sort(jumps)

	for _, to := range slices.Compact(jumps) {
		if to != page && to >= 0 && to <= lastPage {
			buttons = append(buttons, newCommandButton("Page "+strconv.Itoa(to+1), turn, strconv.Itoa(to)))
		}
	}
	return buttons
}

// listByUrgency lists the open incidents, the most urgent first, and of those the oldest. Planned work comes last.
// In a team's channel its own come before all others.
func (b *batch) listByUrgency(channel string) []incident.State {
	open := slices.DeleteFunc(b.ListOpen(), func(state incident.State) bool {
		return !state.IsOpen() || state.Hidden || !b.chat.Config().IsSpokenOf(state, channel)
	})

	urgency := map[string]diagnose.Urgency{}
	for _, state := range open {
		urgency[state.ID] = b.chat.Cards.ReadUrgency(state)
		if state.FindMute(incident.MutePlanned) != nil {
			urgency[state.ID] = diagnose.NothingToDo
		}
	}
	slices.SortStableFunc(open, func(x, y incident.State) int { return diagnose.ByUrgency(urgency[x.ID], urgency[y.ID]) })

	cfg := b.chat.Config()
	if !cfg.IsTeamChannel(channel) {
		return open
	}

	isForeign := func(state incident.State) bool { return cfg.IsForeign(state, channel) }
	own := slices.DeleteFunc(slices.Clone(open), isForeign)
	foreign := slices.DeleteFunc(open, func(state incident.State) bool { return !isForeign(state) })
	return append(own, foreign...)
}

// listFollowUps lists the incidents that are over, and whose cards leave a step for working hours, the newest first.
func (b *batch) listFollowUps(channel string) []incident.State {
	ended := slices.DeleteFunc(b.ListOpen(), func(state incident.State) bool {
		isShown := state.HasEnded() && !state.Hidden && !state.IsList() && b.chat.Config().IsSpokenOf(state, channel)
		return !isShown || !wording.WantsFollowUp(b.chat.Cards.View(state))
	})

	slices.SortStableFunc(ended, func(x, y incident.State) int { return y.Ended.Compare(x.Ended) })
	return ended
}

func (b *batch) describeOpenIncident(ctx context.Context, state incident.State) richtext.Rich {
	owner := richtext.Span{Text: "nobody"}
	if ack := state.FindMute(incident.MuteAck); ack != nil {
		owner = richtext.Somebody(ack.By, ack.ByID)
	}

	began := b.chat.Cards.ReadBeginning(state)
	since := card.Dated(began)
	if b.Now.Sub(began).Hours() < 12 {
		since.Text = began.UTC().Format("15:04 UTC")
	}

	return slices.Concat(
		b.chat.Cards.DescribeIncident(state),
		richtext.Rich{{Text: " · "}, owner, {Text: " is on it · since "}, since},
		b.linkThread(ctx, state.ID),
		describeLastNote(state),
	)
}

// linkThread returns a link to an incident's thread, or nil if it has none.
func (b *batch) linkThread(ctx context.Context, id string) richtext.Rich {
	if link := b.LinkTo(ctx, id); link != "" {
		return richtext.Rich{{Text: " "}, {Text: "thread", URL: link}}
	}
	return nil
}
