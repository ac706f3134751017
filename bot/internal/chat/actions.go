package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/ask/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/ask/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// action is one thing that people can do in Slack: press a button, fill in its form, or type a command.
// A row sets only the fields that it needs. A handler's string is the result that the metrics count.
type action struct {
	// button is the button's action_id. It also names its form, and labels both in the metrics.
	button playbooks.Action
	// orderVerb tells the buttons of [playbooks.ActionOrder] apart.
	orderVerb orderVerb
	// verb is a typed command that asks for something, and order one that changes something.
	verb  intent.Verb
	order order.Kind

	// right says who may do it. The zero value lets everybody.
	right gate.Right

	// underMore is the button's label under More, which lists buttons in the order of the rows. hint describes the
	// button for screen readers. shownIf, if set, picks the incidents that get the button.
	underMore string
	hint      string
	shownIf   func(*Chat, incident.State) bool
	// proposes is the order that a button with verbOffer carries.
	proposes order.Kind
	// namesNoIncident says that the button's value holds no incident's id.
	namesNoIncident bool

	// press handles the button in the worker, where it may change incidents and must not wait for the network.
	press func(*batch, context.Context, pressed) string
	// pressAtOnce handles it as it arrives instead. It may call Slack, and changes no incident.
	pressAtOnce func(*Chat, context.Context, slack.Click) string

	// openForm answers the button with a form, and submit handles that form in the worker.
	openForm func(*Chat, context.Context, slack.Click) string
	submit   func(*batch, incident.State, slack.Submission, formState)
	// keepForm stores a form as an event of its own, in place of submit.
	keepForm func(*Chat, context.Context, slack.Submission, formState) error
	// checkForm finds mistakes in its fields while the form is still open.
	checkForm func(*Chat, context.Context, slack.Submission, formState) slack.FieldErrors

	// answer handles the verb, and takeOrder the order, both in the worker.
	answer    func(*batch, context.Context, typed, slack.Query) string
	takeOrder func(*batch, context.Context, slack.Command, typedOrder, addressee) string
	// announce handles an order that may open a form, as it arrives.
	announce func(*Chat, context.Context, slack.Command, order.Announcement) error
}

// listActions is the table of all buttons, forms and commands. It is a function because its handlers read it.
func listActions() []action {
	return []action{
		// On a card.
		{button: playbooks.ActionDone, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionSkip, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionYes, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionNo, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionAcknowledge, right: gate.ToAcknowledge, press: onCard((*batch).acknowledge)},
		{button: playbooks.ActionRelease, right: gate.ToAcknowledge, press: onCard((*batch).release)},
		{button: playbooks.ActionMore, press: (*batch).showMore},

		// Under More, and some on the card too where it has room.
		{
			button: playbooks.ActionWithdraw, right: gate.ToMarkSteps, press: onCard((*batch).withdrawAnswer),
			underMore: card.WithdrawLabel, hint: card.WithdrawHint, shownIf: (*Chat).canWithdraw,
		},
		{
			button: playbooks.ActionLookAgain, right: gate.ToCheck, press: onCard((*batch).checkAgain),
			underMore: "Check again", hint: "Read the evidence again now", shownIf: (*Chat).canCheck,
		},
		{
			button: playbooks.ActionPasteLog, right: gate.ToCheck,
			openForm: formOnCard((*Chat).buildLogForm), submit: (*batch).takeLogForm,
			underMore: card.PasteLogLabel, hint: card.PasteLogHint, shownIf: (*Chat).canTakeLog,
		},
		{
			button: playbooks.ActionFiles, pressAtOnce: (*Chat).upload,
			underMore: "Full lists", hint: "Put all lists and the evidence into the thread, as files",
			shownIf: (*Chat).canUpload,
		},
		{
			button: playbooks.ActionPostmortem, pressAtOnce: (*Chat).upload,
			underMore: "Postmortem", hint: "Put the draft of a postmortem into the thread, as a file",
			shownIf: (*Chat).canUpload,
		},
		{
			button: playbooks.ActionWrongVerdict, right: gate.ToCorrect,
			openForm: formOnCard((*Chat).buildCorrectionForm), submit: (*batch).takeCorrectionForm,
			underMore: "Wrong diagnosis…", hint: "Say what it really was", shownIf: (*Chat).canCorrect,
		},
		{
			button: playbooks.ActionSilence, right: gate.ToMute,
			openForm: formOnCard((*Chat).buildSilenceForm), submit: (*batch).takeSilenceForm,
			underMore: card.SilenceLabel, hint: card.SilenceHint, shownIf: (*Chat).canSilence,
		},
		{
			button: playbooks.ActionExpected, right: gate.ToMute,
			openForm: (*Chat).openExpectedForm, keepForm: (*Chat).keepExpectedForm, checkForm: (*Chat).checkExpectedForm,
			underMore: card.ExpectedLabel, hint: card.ExpectedHint, shownIf: (*Chat).canExpect,
		},
		{
			button: playbooks.ActionJob, right: gate.ToMute, press: onCard((*batch).proposeJob),
			underMore: "It's a job…", shownIf: (*Chat).canOverrideGroup,
		},
		closingButton("Ignore this group…", order.Ignore, (*Chat).canOverrideGroup),
		closingButton("Ignore this topic…", order.Ignore, (*Chat).canOverrideTopic),
		closingButton("Resolve…", order.Resolve, (*Chat).canClose),
		closingButton("Nothing is wrong…", order.NothingWrong, (*Chat).canClose),

		// Under an answer, a proposal or the list.
		{button: playbooks.ActionShare, namesNoIncident: true, press: (*batch).share},
		{button: playbooks.ActionChoose, namesNoIncident: true, press: (*batch).choose},
		{button: playbooks.ActionOrder, orderVerb: verbPick, right: gate.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionOrder, orderVerb: verbConfirm, right: gate.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionOrder, orderVerb: verbTake, right: gate.ToAcknowledge, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionOrder, orderVerb: verbUndo, right: gate.ToMute, namesNoIncident: true, press: (*batch).undo},
		{button: playbooks.ActionOrder, orderVerb: verbPage, namesNoIncident: true, press: (*batch).showPage},
		{button: playbooks.ActionOrder, orderVerb: verbTurn, namesNoIncident: true, press: (*batch).showPage},
		{button: playbooks.ActionOrder, right: gate.ToMute, namesNoIncident: true, press: (*batch).ignoreUnknownButton},

		// Typed questions.
		{verb: intent.Diagnose, answer: onSubject(orPeriod((*batch).startDiagnosis))},
		{verb: intent.History, answer: onSubject(orPeriod((*batch).listHistory))},
		{verb: intent.Changes, answer: onSubject((*batch).showChanges)},
		{verb: intent.Postmortem, answer: (*batch).choosePostmortem},
		{verb: intent.Playbook, answer: (*batch).showPlaybook},
		{verb: intent.List, answer: (*batch).showList},
		{verb: intent.Status, answer: (*batch).showStatus},
		{verb: intent.Help, answer: (*batch).showHelp},
		{verb: intent.Thanks, answer: (*batch).answerNothing},

		// Typed orders.
		{order: order.Acknowledge, right: gate.ToAcknowledge, takeOrder: (*batch).takeIncidentOrder},
		{order: order.Release, right: gate.ToAcknowledge, takeOrder: (*batch).takeIncidentOrder},
		{order: order.Silence, right: gate.ToMute, takeOrder: (*batch).takeIncidentOrder},
		{order: order.Resolve, right: gate.ToMute, takeOrder: (*batch).takeIncidentOrder},
		{order: order.NothingWrong, right: gate.ToMute, takeOrder: (*batch).takeIncidentOrder},
		{order: order.Job, right: gate.ToMute, takeOrder: (*batch).takeGroupOrder},
		{order: order.Ignore, right: gate.ToMute, takeOrder: (*batch).takeGroupOrder},
		{order: order.Undo, right: gate.ToAcknowledge, takeOrder: (*batch).takeUndoOrder},
		{order: order.Maintenance, right: gate.ToMute, announce: (*Chat).takeMaintenance},
	}
}

// closingButton is the row of a button under More that proposes to close the card.
func closingButton(text string, kind order.Kind, shownIf func(*Chat, incident.State) bool) action {
	return action{
		button: playbooks.ActionOrder, orderVerb: verbOffer, proposes: kind,
		right: gate.ToMute, press: (*batch).proposeClosing,
		underMore: text, shownIf: shownIf,
	}
}

// findAction returns the first row that fits.
func findAction(fits func(action) bool) (action, bool) {
	all := listActions()
	if i := slices.IndexFunc(all, fits); i >= 0 {
		return all[i], true
	}
	return action{}, false
}

// findButton returns the row of a button with this value. A form is found by its button's name.
// An unknown button gets the zero row.
func findButton(button playbooks.Action, value string) action {
	verb, _, _ := splitOrderValue(value)
	row, _ := findAction(func(row action) bool {
		hasVerb := row.orderVerb == "" || row.orderVerb == verb
		return button != "" && row.button == button && hasVerb
	})
	return row
}

// findVerb returns the row of a typed question. A verb without a row is taken as a request for a diagnosis.
func findVerb(verb slack.Verb) action {
	row, found := findAction(func(row action) bool { return verb != "" && row.verb == intent.Verb(verb) })
	if !found {
		return findVerb(slack.VerbDiagnose)
	}
	return row
}

// findOrder returns the row of a typed order. A stored order of an unknown kind gets a row with the strictest right.
func findOrder(kind order.Kind) action {
	row, found := findAction(func(row action) bool { return kind != "" && row.order == kind })
	if !found {
		return findOrder(order.Silence)
	}
	return row
}

// metricLabel names a button in the metrics. It comes from the table, because a label must hold no outside input.
func (a action) metricLabel() string {
	return cmp.Or(string(a.button), "unknown")
}

// incidentOf returns the id of the incident that a click is about, if it names one.
func (a action) incidentOf(click slack.Click) string {
	const longestID = 64

	id, _, _ := strings.Cut(click.Value, ".")
	if a.orderVerb == verbOffer {
		_, id, _ = splitOrderValue(click.Value)
	}

	if a.namesNoIncident || len(id) > longestID {
		return ""
	}

	return id
}

// newButton returns the row's button under an incident's More.
func (a action) newButton(state incident.State) playbooks.Button {
	if a.proposes != "" {
		return newOrderButton(a.underMore, a.orderVerb, state.ID, string(a.proposes))
	}
	if a.button == playbooks.ActionWithdraw {
		return card.NewWithdrawButton(state)
	}
	return playbooks.Button{Action: a.button, Label: a.underMore, Value: state.ID, Describe: a.hint}
}
