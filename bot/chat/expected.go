package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// takeExpectation handles an expectation, once. A typed command is only proposed, with a button to confirm it, and so
// is a form that would do more than it showed.
func (b *batch) takeExpectation(ctx context.Context, expected expectation) {
	if !b.Once(ctx, "expected "+expected.ID) {
		return
	}

	to := addressee{expected.ID, expected.Reply}
	switch {
	case expected.Problem != "":
		b.send(to, b.chat.explainUnreadExpectation(expected))
	case expected.For > 0:
		wanted := resolvedCommand{
			Command: intent.Command{Kind: intent.Maintenance, For: expected.For},
			Plan:    &expected.Plan,
			From:    expected.Channel,
		}
		b.countCommand(expected.ID, string(intent.Maintenance), b.propose(to, wanted))
	case expected.Kind == asPlanned:
		b.takePlanForm(to, expected)
	case expected.Kind == asFalseAlarm:
		b.takeFalseAlarmForm(to, expected)
	default:
		b.takeOverrideForm(to, expected)
	}
}

// explainUnreadExpectation says why nothing was done, above a button that opens the form again.
func (ch *Chat) explainUnreadExpectation(expected expectation) richtext.Message {
	message := card.Sentence("I did nothing yet. " + expected.Problem)
	if ch.Forms != nil {
		message.Buttons = []richtext.Button{card.NewExpectedButton(cmp.Or(expected.Incident, noIncident))}
	}
	return message
}

func (b *batch) takePlanForm(to addressee, expected expectation) {
	until, err := silenceEnd(expected.Until, b.Now)
	if err != nil {
		b.send(to, card.Sentence("That time is over, so I did nothing. Please open the form again."))
		return
	}

	length := max(until.Sub(b.Now).Round(time.Minute), time.Minute)
	wanted := resolvedCommand{Command: intent.Command{Kind: intent.Maintenance, For: length}, Plan: &expected.Plan, From: expected.Channel}
	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	message, _ := b.beginPlan(expected.Plan, person{expected.UserName, expected.UserID}, until)
	b.send(to, message)
}

func (b *batch) takeFalseAlarmForm(to addressee, expected expectation) {
	state, onCard := b.Incident(expected.Incident)
	if !onCard || !state.IsOpen() || state.Diagnosis() == nil {
		b.send(to, card.Sentence("That incident is over or closed by now, so I did nothing."))
		return
	}

	by := person{expected.UserName, expected.UserID}
	correction := incident.Correction{
		By:     by.String(),
		Shown:  state.Diagnosis().Primary().Class,
		Really: diagnose.Quiet,
		Words:  expected.Plan.Words,
	}
	state = b.Step(state, incident.Corrected{Correction: correction})

	wanted := resolvedCommand{Command: intent.Command{Kind: intent.NothingWrong}, Incident: state.ID, From: expected.Channel}
	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	dismissal := incident.Mute{Kind: incident.MuteNothingWrong, By: by.String(), ByID: by.id}
	b.Step(state, incident.Muted{Mute: dismissal})
	b.send(to, card.Sentence("I closed the card. For a report, kafka-oncall incident export "+state.ID+
		" DIR writes its evidence with names replaced."))
}

// takeOverrideForm handles a form that marks groups as jobs, or as retired.
func (b *batch) takeOverrideForm(to addressee, expected expectation) {
	wanted, problem := expected.asOverride()
	if problem != "" {
		b.send(to, card.Sentence(problem))
		return
	}

	wanted.From = expected.Channel

	by := person{expected.UserName, expected.UserID}
	state, onCard := b.Incident(expected.Incident)
	if onCard && expected.Plan.Words != "" {
		// The note names its groups, because the card may have others.
		text := "About " + b.chat.Cards.NameGroups(wanted.listRefs()) + ": " + expected.Plan.Words
		b.Step(state, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: text}})
	}

	if b.reachesBeyondForm(expected, wanted) {
		b.propose(to, wanted)
		return
	}

	message, _ := b.carryOutOverride(wanted, by)
	b.send(to, message)
}

// asOverride returns the command that marks the form's groups as jobs or as retired, or else why there is none.
func (e expectation) asOverride() (wanted resolvedCommand, problem string) {
	plan := e.Plan
	hasOnlyGroups := len(plan.Groups) > 0 && len(plan.Topics)+len(plan.Brokers) == 0
	hasPattern := slices.ContainsFunc(plan.Groups, func(group string) bool { return strings.Contains(group, "*") })
	if !hasOnlyGroups || hasPattern {
		return wanted, "Only groups can be jobs or be retired, each by its whole name, so I did nothing."
	}

	var refs []routing.Ref
	for _, group := range plan.Groups {
		refs = append(refs, routing.Ref{Cluster: plan.Cluster, Group: group})
	}
	wanted.Group = refs[0]
	wanted.More = refs[1:]

	switch {
	case e.Kind == asRetired:
		wanted.Command = intent.Command{Kind: intent.Ignore, For: maxIgnore}
		wanted.Retired = true
	case e.Kind == asJob && e.Period >= time.Minute:
		wanted.Command = intent.Command{Kind: intent.Job, Period: e.Period}
	default:
		return wanted, "I couldn't read that form, so I did nothing. Please open it again."
	}

	return wanted, ""
}
