// Package responder plays the drawn responders' acts in the Slack double. They know only what Slack shows,
// and what their consumers have logged. An observer beside them records the pages, and the reasons for their lack.
package responder

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// glanceEvery is how often a responder who waits for a card looks at the channel.
	glanceEvery = 10 * time.Second
	// answerPatience is how long a responder waits for an answer.
	answerPatience = 30 * time.Second
	// mostMutes is how many a group can have: a plan, a silence, a closed card and a command to ignore it.
	mostMutes = 4
)

// buttons are the action ids of the acts that are one press on the card.
var buttons = map[draw.ActKind]string{
	draw.Acknowledge: "acknowledge", draw.Unacknowledge: "release", draw.PressDone: "step_done", draw.PressSkip: "step_skipped", draw.PressMore: "more",
}

// ListUsers returns the observer, those on call, who never answer, and a responder for each group, so that a private
// answer has one asker.
func ListUsers() []slackdouble.User {
	users := []slackdouble.User{{ID: slackdouble.DefaultUser, Name: "anna"}, {ID: ObserverID, Name: "observer"}}
	for _, team := range draw.ListTeams() {
		users = append(users, slackdouble.User{ID: team.OnCall, Name: team.Name})
	}
	for number := range draw.MostGroups {
		users = append(users, newUser(number))
	}
	return users
}

func newUser(group int) slackdouble.User {
	return slackdouble.User{ID: fmt.Sprintf("U0RESP00%02d", group), Name: fmt.Sprintf("responder%02d", group)}
}

// Play does the acts of a run that began at start, until they are done or ctx ends.
func Play(ctx context.Context, slack *slackdouble.Double, run truth.Run, start time.Time) []truth.Action {
	ch := newChannel(slack, run, start)
	actions := make([][]truth.Action, len(run.Groups))
	var playing sync.WaitGroup
	for i, g := range run.Groups {
		r := responder{channel: ch, user: newUser(g.Number), group: g.Name, truth: g}
		playing.Go(func() { actions[i] = r.play(ctx, g.Acts) })
	}
	playing.Wait()
	return slices.Concat(actions...)
}

// responder answers for one group.
type responder struct {
	*channel
	user  slackdouble.User
	group string
	truth truth.Group
}

// play lets an act wait for its card without holding up the later ones.
func (r responder) play(ctx context.Context, acts []draw.Act) (done []truth.Action) {
	acts = slices.DeleteFunc(slices.Clone(acts), func(a draw.Act) bool { return a.Kind == draw.MakeChange })
	for len(acts) > 0 && sleep(ctx, acts[0].At-r.now()) {
		act := acts[0]
		acts = acts[1:]
		if action, ok := r.attempt(ctx, act); ok {
			done = append(done, action)
		} else if act.Patience >= glanceEvery {
			act.At, act.Patience = act.At+glanceEvery, act.Patience-glanceEvery
			acts = insertAct(acts, act)
		}
	}
	return done
}

func insertAct(acts []draw.Act, act draw.Act) []draw.Act {
	i := slices.IndexFunc(acts, func(a draw.Act) bool { return a.At > act.At })
	if i < 0 {
		i = len(acts)
	}
	return slices.Insert(acts, i, act)
}

func (r responder) attempt(ctx context.Context, act draw.Act) (_ truth.Action, ok bool) {
	card, found := r.findCard(r.group)
	action := truth.Action{Act: act, Group: r.group, By: r.user.Name, Thread: card.Thread, Step: card.Step}
	action.At = r.now()
	switch {
	case act.Kind == draw.Announce:
		action.Thread, ok = "", r.confirmCommand(ctx, fmt.Sprintf("maintenance %s for %dm", r.group, int(act.Lasts.Minutes())), "Plan ")
	case act.Kind == draw.AskForList:
		action.Answer, ok = r.command(ctx, "list")
	case !found:
	case act.Kind == draw.Undo:
		for n := 0; n < mostMutes && r.confirmCommand(ctx, "undo", "Undo "); n++ { // the judge takes all of the group's for undone
			ok = sleep(ctx, 3*time.Second) // its confirmation is no answer to the next command
		}
	case act.Kind == draw.AskForPostmortem:
		if card.IsOver {
			action.Answer, ok = r.mention(ctx, card, "postmortem")
		}
	case card.IsOver:
	case act.Kind == draw.PasteLog, act.Kind == draw.PasteStaleLog, act.Kind == draw.PasteOthersLog:
		var line string
		if line, action.Loss, ok = r.writeLog(act.Kind); ok {
			action.Answer, ok = r.paste(ctx, card, line)
		}
	default:
		action.Answer, ok = r.answerOpenCard(ctx, act, card)
	}

	if ok && (act.Kind == draw.PressDone || act.Kind == draw.PressSkip) {
		sleep(ctx, time.Second) // a refusal of the press is no answer to the next command
	}

	return action, ok
}

func (r responder) answerOpenCard(ctx context.Context, act draw.Act, card judge.Glance) (answer string, ok bool) {
	switch minutes := int(act.Lasts.Minutes()); act.Kind {
	case draw.AskByCommand:
		return r.command(ctx, r.group)
	case draw.AskInThread:
		return r.mention(ctx, card, "what is the status?")
	case draw.Silence:
		return "", r.confirmCommand(ctx, fmt.Sprintf("silence %s %dm", r.group, minutes), "Silence ")
	case draw.Ignore:
		return "", r.confirmCommand(ctx, fmt.Sprintf("ignore %s for %d minutes", r.group, minutes), "Ignore ")
	case draw.Resolve:
		return "", r.confirmCommand(ctx, "resolve "+r.group, "Resolve ")
	case draw.Expect:
		length := map[int]string{10: "10 minutes", 30: "30 minutes", 60: "1 hour"}[minutes]
		return "", r.clickAnywhere(ctx, card, "expected") && r.fillForm(ctx, map[string]string{"What does it cover?": r.group, "If planned work: for how long?": length})
	case draw.HandOver:
		offer, ok := r.mention(ctx, card, judge.HandoverNote)
		if !ok || r.click(offer, "Keep as a note") != nil {
			return "", false
		}
		sleep(ctx, 2*time.Second)

		return r.command(ctx, "list")
	case draw.PressDone:
		return "", r.answerStep(card, act)
	case draw.PressMore:
		return r.ask(ctx, r.isForMe, func() error { return r.click(card.Thread, buttons[act.Kind]) })
	default:
		return "", r.click(card.Thread, buttons[act.Kind]) == nil
	}
}

// answerStep presses Done. Where the step asks a question it gives any answer, as the model has no dependencies to check.
func (r responder) answerStep(card judge.Glance, act draw.Act) bool {
	done := buttons[draw.PressDone]
	answers := []string{"step_yes", "step_no", done}
	choices := []string{"Poll timeout", "It restarted", "Failed requests", "Gap in the log"}
	second := int(act.At.Seconds())

	for _, button := range []string{answers[second%len(answers)], choices[second%len(choices)], done} {
		if r.click(card.Thread, button) == nil {
			return true
		}
	}

	return false
}

// clickAnywhere presses a button on the card, or else under More.
func (r responder) clickAnywhere(ctx context.Context, card judge.Glance, button string) bool {
	if r.click(card.Thread, button) == nil {
		return true
	}

	more, _ := r.ask(ctx, r.isForMe, func() error { return r.click(card.Thread, buttons[draw.PressMore]) })
	return more != "" && r.click(more, button) == nil
}

// paste uses the card's form where it has one, and else a mention. A log that decides gets no answer but the card's own reply.
func (r responder) paste(ctx context.Context, card judge.Glance, line string) (answer string, ok bool) {
	isAnswer := func(m judge.Message) bool { return r.isForMe(m) || m.OnlyFor == "" && m.Thread == card.Thread }
	return r.ask(ctx, isAnswer, func() error {
		if r.click(card.Thread, "paste_log") == nil && r.fillForm(ctx, map[string]string{"Log lines of group " + r.group: line}) {
			return nil
		}
		_, err := r.slack.Mention(r.user.ID, slackdouble.DefaultChannel, card.Thread, line)
		return err
	})
}

// fillForm submits the form that a button has just opened.
func (r responder) fillForm(ctx context.Context, values map[string]string) bool {
	if !sleep(ctx, 2*time.Second) {
		return false
	}
	defer r.slack.Dismiss(r.user.ID)
	_, err := r.slack.Submit(r.user.ID, values)
	return err == nil
}

// confirmCommand types a command, and presses the button that the bot offers for this group.
func (r responder) confirmCommand(ctx context.Context, text, verb string) bool {
	answer, _ := r.command(ctx, text)
	for _, m := range r.slack.PrivateTo(r.user.ID, slackdouble.DefaultChannel) {
		for _, b := range m.Buttons() {
			if m.TS == answer && strings.HasPrefix(b.Label, verb) && strings.Contains(b.Label, r.group) {
				return r.click(m.TS, b.Label) == nil
			}
		}
	}
	return false
}

func (r responder) click(ts, button string) error {
	_, err := r.slack.Click(r.user.ID, slackdouble.DefaultChannel, ts, button)
	return err
}

func (r responder) command(ctx context.Context, text string) (answer string, ok bool) {
	return r.ask(ctx, r.isForMe, func() error {
		_, err := r.slack.Command(r.user.ID, slackdouble.DefaultChannel, "/kafka-diagnose "+text)
		return err
	})
}

func (r responder) mention(ctx context.Context, card judge.Glance, text string) (answer string, ok bool) {
	isInThread := func(m judge.Message) bool { return m.OnlyFor == "" && m.Thread == card.Thread }
	return r.ask(ctx, isInThread, func() error {
		_, err := r.slack.Mention(r.user.ID, slackdouble.DefaultChannel, card.Thread, text)
		return err
	})
}

func (r responder) isForMe(m judge.Message) bool { return m.OnlyFor == r.user.ID }

// ask returns the id of the first new answer that fits, or none if the bot doesn't answer.
func (r responder) ask(ctx context.Context, fits func(judge.Message) bool, send func() error) (answer string, isAsked bool) {
	known := len(r.readTranscript())
	if send() != nil {
		return "", false
	}
	for giveUp := r.now() + answerPatience; r.now() < giveUp && sleep(ctx, time.Second); {
		for _, m := range r.readTranscript()[known:] {
			if m.IsAnswer && !m.IsEdit && !m.PromisesAnswer() && fits(m) {
				return m.ID, true
			}
		}
	}
	return "", true
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
