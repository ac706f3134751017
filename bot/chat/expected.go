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
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// takeExpectation handles an expectation, once. A typed command is only proposed, with a button to confirm it, and so
// is a form that would do more than it showed.
func (b *batch) takeExpectation(ctx context.Context, expected expectation) {
	if !b.Once(ctx, "expected "+expected.ID) {
		return
	}

	to := addressee{expected.ID, expected.Reply}
	if expected.Problem != "" {
		b.send(to, b.chat.explainUnreadExpectation(expected))
		return
	}

	wanted, problem := b.readExpectation(expected)
	if problem != "" {
		b.send(to, card.Sentence(problem))
		return
	}

	wanted.From = expected.Channel
	if expected.For > 0 {
		b.countCommand(expected.ID, string(intent.Maintenance), b.propose(to, wanted))
		return
	}

	by := person{expected.UserName, expected.UserID}
	b.addWordsToCard(expected, wanted, by)

	if b.reachesBeyondForm(expected, wanted) {
		wanted.For = wanted.For.Round(time.Minute) // a plan until the morning ends in no whole minutes
		b.propose(to, wanted)
		return
	}

	message, result := b.carryOut(b.prepare(wanted), confirmation{by: by, channel: expected.Channel})
	if result == "ok" && expected.Kind == asFalseAlarm {
		message = card.Sentence("I closed the card. For a report, kafka-oncall incident export " + wanted.Incident +
			" DIR writes its evidence with names replaced.")
	}

	b.send(to, message)
}

// explainUnreadExpectation says why nothing was done, above a button that opens the form again.
func (ch *Chat) explainUnreadExpectation(expected expectation) richtext.Message {
	message := card.Sentence("I did nothing yet. " + expected.Problem)
	if ch.Forms != nil {
		message.Buttons = []richtext.Button{card.NewExpectedButton(cmp.Or(expected.Incident, noIncident))}
	}
	return message
}

// readExpectation returns the proposal that an expectation stands for, or else why there is none.
func (b *batch) readExpectation(expected expectation) (wanted proposal, problem string) {
	planned := proposal{Command: intent.Command{Kind: intent.Maintenance, For: expected.For}, Plan: &expected.Plan}

	switch {
	case expected.For > 0:
		return planned, ""

	case expected.Kind == asPlanned:
		until, err := silenceEnd(expected.Until, b.Now)
		if err != nil {
			return wanted, "That time is over, so I did nothing. Please open the form again."
		}
		planned.For = until.Sub(b.Now)
		return planned, ""

	case expected.Kind == asFalseAlarm:
		state, onCard := b.Incident(expected.Incident)
		if !onCard || !state.IsOpen() || state.Diagnosis() == nil {
			return wanted, overOrClosed
		}
		return proposal{Command: intent.Command{Kind: intent.NothingWrong}, Incident: state.ID}, ""

	case expected.Kind == asDailyWait, expected.Kind == asUsualWait, expected.Kind == asUsualEnd:
		state, onCard := b.Incident(expected.Incident)
		if !onCard || !b.chat.canAnswerWait(state) {
			return wanted, changedSince
		}
		return b.proposeWaitAnswer(state, ledger.WaitAnswer(expected.Kind)), ""
	}

	return expected.asOverride()
}

// addWordsToCard keeps what a form says on its card, whether or not the mute follows: a false alarm as a correction,
// and words about a job or a retired group as a note. A plan holds its own words.
func (b *batch) addWordsToCard(expected expectation, wanted proposal, by person) {
	state, onCard := b.Incident(expected.Incident)
	words := expected.Plan.Words

	switch {
	case expected.Kind == asFalseAlarm:
		shown := state.Diagnosis().Primary().Class
		correction := incident.Correction{By: by.String(), Shown: shown, Really: diagnose.Quiet, Words: words}
		b.Step(state, incident.Corrected{Correction: correction})

	case onCard && wanted.Kind.IsOverride() && words != "":
		// The note names its groups, because the card may have others.
		text := "About " + b.chat.Cards.NameGroups(wanted.listRefs()) + ": " + words
		b.Step(state, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: text}})
	}
}

// asOverride returns the proposal that marks the form's groups as jobs or as retired, or else why there is none.
func (e expectation) asOverride() (wanted proposal, problem string) {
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
