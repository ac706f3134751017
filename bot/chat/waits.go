package chat

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// People say whether a group's wait is expected: on its red card, under the reply about its end, or on the card that asks
// about a habit.

func (ch *Chat) canAnswerWait(state incident.State) bool {
	return !state.IsList() && state.Closure() == nil && len(state.ListCases((*incident.Case).MayWaitOnPurpose)) > 0
}

// answerWait handles a button whose value is an incident, and then an answer and a moment of the wait in Unix seconds.
// A button with an answer stands under a text that gives its effect, so it needs no proposal.
func (b *batch) answerWait(state incident.State, click slack.Click) string {
	to := privately(click.ID, click.ResponseURL)
	parts := append(strings.Split(click.Value, "."), "", "")

	wanted := b.proposeWaitAnswer(state, ledger.WaitAnswer(parts[1]))
	if seconds, err := strconv.ParseInt(parts[2], 10, 64); err == nil {
		wanted.Waits = []time.Time{time.Unix(seconds, 0).UTC()}
	}

	switch {
	case len(wanted.Waits) == 0 || wanted.Group.Group == "":
		b.send(to, card.Sentence("There is no such wait to answer any more, so I did nothing."))
		return "closed"
	case wanted.Answer == "":
		return b.propose(to, wanted)
	case card.WaitLabels[wanted.Answer] == "":
		return "unknown"
	}

	message, result := b.carryOut(wanted, confirmation{by: person{click.UserName, click.UserID}, channel: click.ChannelID})
	if result == "ok" {
		b.Step(state, incident.Tick{})
		b.SayInThread(state.ID, message)
	} else {
		b.send(to, message)
	}
	return result
}

// proposeWaitAnswer returns an answer about the waits that a card shows.
func (b *batch) proposeWaitAnswer(state incident.State, answer ledger.WaitAnswer) proposal {
	wanted := proposal{Command: intent.Command{Kind: intent.AnswerWait}, Answer: answer}
	cfg := b.chat.Config()

	if state.List == incident.KindHabit {
		wanted.Group = cfg.RefIn(state, state.Lead().Subject.Name)
		for _, habit := range b.chat.Watcher.FindGuess(wanted.Group).Habits {
			wanted.Waits = append(wanted.Waits, habit.From.Add(time.Minute))
		}
		return wanted
	}

	for i, c := range state.ListCases((*incident.Case).MayWaitOnPurpose) {
		if ref := cfg.RefIn(state, c.Subject.Name); i == 0 {
			wanted.Group = ref
		} else {
			wanted.More = append(wanted.More, ref)
		}
		wanted.Waits = append(wanted.Waits, c.Episode.Stop.Seen)
	}
	return wanted
}

// listWaitAnswers returns what can be said of an open card's wait.
func listWaitAnswers(groups ...string) []ledger.WaitAnswer {
	answers := []ledger.WaitAnswer{ledger.ExpectedAtThisHour, ledger.ExpectedAtAnyHour}
	if !slices.ContainsFunc(groups, func(id string) bool { return ledger.StemOf(id) == id }) {
		answers = append(answers, ledger.ExpectedEnd)
	}
	return answers
}

func listWaitChoices(wanted proposal) (choices []proposal) {
	var groups []string
	for _, ref := range wanted.listRefs() {
		groups = append(groups, ref.Group)
	}

	for _, wanted.Answer = range listWaitAnswers(groups...) {
		choices = append(choices, wanted)
	}
	return choices
}

func (b *batch) wordWaitAnswer(p proposal, name, label string) proposalWords {
	const overdue = " A wait that is under way may last a day. Later ones may last half as long again as this one, but at most an hour longer."

	like := "groups whose ids are like " + cleanName(p.Group.Group)
	mayEnd := " may stop for good, as long as another group reads their topics."
	expects := "This ends the mentions for such waits of " + name + ", and closes its card." + overdue + b.warnOfResolvedPages(p)

	switch p.Answer {
	case ledger.ExpectedAtThisHour:
		return proposalWords{expects, card.WaitLabels[p.Answer] + ": " + label, "expects " + name + " to wait at this time of day." + overdue + listCanUndo}
	case ledger.ExpectedAtAnyHour:
		return proposalWords{expects, card.WaitLabels[p.Answer] + ": " + label, "expects such waits of " + name + " at any hour." + overdue + listCanUndo}
	case ledger.ExpectedEnd:
		return proposalWords{"From now on " + like + mayEnd, "Ids like this come and go: " + label, "said that " + like + mayEnd + listCanUndo}
	case ledger.NotExpected:
		return proposalWords{done: "said that this wait of " + name + " is an outage. I mention on-call when it returns." + listCanUndo}
	}

	if len(listWaitChoices(p)) > 2 {
		expects += " Or say that " + like + mayEnd
	}
	return proposalWords{effect: expects}
}

// describeAnswer words a stored answer for the list of mutes.
func describeAnswer(answer ledger.Override) richtext.Rich {
	if answer.Answer == ledger.ExpectedEnd || len(answer.Waits) == 0 {
		return richtext.T(" Groups with ids like it may stop, while another group reads their topics")
	}

	verdict := map[ledger.WaitAnswer]string{
		ledger.ExpectedAtThisHour: " is expected at that time of day",
		ledger.ExpectedAtAnyHour:  " is expected at any hour",
		ledger.NotExpected:        " is an outage, however often it comes",
	}
	return richtext.Rich{{Text: " A wait like the one under way at "}, card.Dated(answer.Waits[0]), {Text: verdict[answer.Answer]}}
}
