//go:build long

package service

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/model"
	"github.com/kafka-oncall/kafka-oncall/test/sim/responder"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// newJavaGroups returns groups of two Java consumers with default timeouts, each of which has these events. Their
// times count from troubleAt.
func newJavaGroups(count int, events ...draw.Event) draw.Scenario {
	scenario := newPlainGroups(count)

	for i := range scenario.Groups {
		group := &scenario.Groups[i]
		group.Client, group.Commits = draw.Java, draw.AfterEachBatch
		group.Shares, group.Traffic.Rate = []float64{0.5, 0.5}, 2

		for _, event := range events {
			event.At += troubleAt
			group.Events = append(group.Events, event)
			group.Overtime = max(group.Overtime, event.At)
		}
	}

	return scenario
}

// attendant is somebody who reads the first group's card, answers it, and asks the bot.
type attendant struct {
	t     *testing.T
	bot   *simulatedBot
	slack *slackdouble.Server
	group string
}

// followAsOnCall lets a whole server watch a scenario in fake time. A test that fails prints the channel.
func followAsOnCall(t *testing.T, scenario draw.Scenario, follow func(*attendant)) {
	t.Helper()
	sample.NeedsAll(t)

	cluster, _ := model.Play(scenario)
	synctest.Test(t, func(t *testing.T) {
		bot, slack := serveTrace(t, cluster, byWatcher)
		person := &attendant{t: t, bot: bot, slack: slack, group: scenario.Groups[0].Name}

		defer func() {
			for _, message := range person.readChannel() {
				if t.Failed() || *transcript {
					message.At -= troubleAt
					t.Log(message)
				}
			}
		}()

		follow(person)
	})
}

func (p *attendant) waitUntil(at time.Duration) {
	time.Sleep(time.Until(p.bot.start.Add(troubleAt + at)))
}

// stopBotUntil saves the time of quiet hours, and leaves the server nothing but its database.
func (p *attendant) stopBotUntil(at time.Duration) {
	server := <-p.bot.running
	p.bot.stop()
	server.clusters.Close()

	p.waitUntil(at)
	p.bot.startServer()
}

func (p *attendant) readChannel() []judge.Message {
	return responder.ReadTranscript(p.slack.Double, p.bot.start)
}

// readCard returns the group's card that was written last.
func (p *attendant) readCard() shownText {
	p.t.Helper()

	for _, message := range slices.Backward(p.readChannel()) {
		if message.IsCard && strings.Contains(message.Lines[0], p.group) {
			return shownText{p.t, message}
		}
	}

	p.t.Fatalf("group %s has no card", p.group)
	return shownText{}
}

func (p *attendant) press(button string) {
	p.t.Helper()

	_, err := p.slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, p.readCard().ID, button)
	check(p.t, err)
	time.Sleep(5 * time.Second)
}

func (p *attendant) ask(words string) shownText {
	p.t.Helper()
	return p.askIn(slackdouble.DefaultChannel, words)
}

func (p *attendant) askIn(channel, words string) shownText {
	p.t.Helper()
	known := len(p.readChannel())

	_, err := p.slack.Command(slackdouble.DefaultUser, channel, "/kafka-diagnose "+words)
	check(p.t, err)
	time.Sleep(15 * time.Second)

	for _, message := range slices.Backward(p.readChannel()[known:]) {
		if message.IsAnswer {
			return shownText{p.t, message}
		}
	}

	p.t.Fatalf("%q got no answer", words)
	return shownText{}
}

// askInThread returns the bot's reply to a question under the group's card.
func (p *attendant) askInThread(words string) shownText {
	p.t.Helper()

	_, err := p.slack.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, p.readCard().Thread, words)
	check(p.t, err)
	time.Sleep(15 * time.Second)

	for _, message := range slices.Backward(p.readChannel()) {
		if !message.IsCard {
			return shownText{p.t, message}
		}
	}

	p.t.Fatalf("%q got no reply", words)
	return shownText{}
}

func (p *attendant) countReplies() int {
	ids := map[string]bool{}
	for _, message := range p.readChannel() {
		if !message.IsCard && !message.IsAnswer {
			ids[message.ID] = true
		}
	}

	return len(ids)
}

func (p *attendant) countMentions() (mentions int) {
	for _, message := range p.readChannel() {
		if message.Mentions && !message.IsEdit {
			mentions++
		}
	}
	return mentions
}

// wantAgreement asks about the group. Card and answer must have the same colour, cause and step, and all these words.
func (p *attendant) wantAgreement(words ...string) {
	p.t.Helper()

	answer := p.ask("group " + p.group)
	card := p.readCard()

	if card.sumUp() != answer.sumUp() {
		p.t.Errorf("the card has %q, and the answer %q:\n%s\n%s", card.sumUp(), answer.sumUp(), card, answer)
	}

	if strings.HasPrefix(card.Lines[0], "🟢") { // its question stands under More
		card.Lines = slices.Concat(card.Lines, p.readMore().Lines)
	}

	card.want(words...)
	answer.want(words...)
}

// shownText is a card or an answer.
type shownText struct {
	t *testing.T
	judge.Message
}

// sumUp returns the colour, the playbook and the first sentence of the step.
func (s shownText) sumUp() [3]string {
	colour, _, _ := strings.Cut(s.Lines[0], " ")

	var playbook, step string
	for _, line := range s.Lines {
		if _, rest, found := strings.Cut(line, "playbook: "); found && playbook == "" {
			playbook, _, _ = strings.Cut(rest, " ·")
		}
		if rest, found := strings.CutPrefix(line, "Next: "); found && step == "" {
			step, _, _ = strings.Cut(rest+" ", ". ")
		}
	}

	return [3]string{colour, playbook, step}
}

func (s shownText) want(words ...string) {
	s.t.Helper()

	for _, word := range words {
		if !strings.Contains(s.String(), word) {
			s.t.Errorf("%q is missing in %s", word, s)
		}
	}
}

func (s shownText) wantNone(words ...string) {
	s.t.Helper()

	for _, word := range words {
		if strings.Contains(s.String(), word) {
			s.t.Errorf("%q stands in %s", word, s)
		}
	}
}

func (p *attendant) pressUnderMore(button string) {
	p.t.Helper()

	_, err := p.slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, p.readMore().ID, button)
	check(p.t, err)
	time.Sleep(5 * time.Second)
}

func (p *attendant) readMore() shownText {
	p.t.Helper()
	p.press("More")

	answers := slices.DeleteFunc(p.readChannel(), func(message judge.Message) bool { return !message.IsAnswer })
	return shownText{p.t, answers[len(answers)-1]}
}
