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
	"github.com/kafka-oncall/kafka-oncall/internal/ask/command"
	"github.com/kafka-oncall/kafka-oncall/internal/ask/intent"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// action is one thing that people can do in Slack: press a button, fill in its form, or type a command.
// A row sets only the fields that it needs. A handler's string is the result that the metrics count.
type action struct {
	// button is the button's action_id. It also names its form, and labels both in the metrics.
	button playbooks.Action
	// commandVerb tells the buttons of [playbooks.ActionCommand] apart.
	commandVerb commandVerb
	// verb is what is typed to ask for something, and command what is typed to change something.
	verb    intent.Verb
	command command.Kind

	// right says who may do it. The zero value lets everybody.
	right gate.Right

	// underMore is the button's label under More, which lists buttons in the order of the rows. hint describes the
	// button for screen readers. shownIf, if set, picks the incidents that get the button.
	underMore string
	hint      string
	shownIf   func(*Chat, incident.State) bool
	// proposes is the command that a button with verbOffer carries.
	proposes command.Kind
	// namesNoIncident says that the button's value holds no incident's id.
	namesNoIncident bool

	// press handles the button in the worker, where it may change incidents and must not wait for the network.
	press func(*batch, context.Context, pressed) string
	// pressAtOnce handles it as it arrives instead. It may call Slack, and changes no incident.
	pressAtOnce func(*Chat, context.Context, slack.Click) string

	// openForm answers the button with a form, and submit handles that form in the worker.
	openForm func(*Chat, context.Context, slack.Click) string
	submit   func(*batch, incident.State, slack.Submission, formState)
	// keepForm reads a form before it is stored. It may store an event of another kind, in place of submit.
	keepForm func(*Chat, context.Context, slack.Submission, formState) error
	// checkForm finds mistakes in its fields while the form is still open.
	checkForm func(*Chat, context.Context, slack.Submission, formState) slack.FieldErrors

	// answer handles the verb, and takeGivenCommand the command, both in the worker.
	answer           func(*batch, context.Context, typed, slack.Query) string
	takeGivenCommand func(*batch, context.Context, slack.Command, givenCommand, addressee) string
	// announce handles a command that may open a form, as it arrives.
	announce func(*Chat, context.Context, slack.Command, command.Announcement) error
}

// listActions is the table of all buttons, forms and commands. It is a function because its handlers read it.
func listActions() []action {
	return []action{
		// On a card.
		{button: playbooks.ActionDone, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionSkip, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionYes, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionNo, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: playbooks.ActionChoice, right: gate.ToMarkSteps, press: onCard((*batch).markStep)},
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
			openForm: formOnCard((*Chat).buildLogForm), keepForm: (*Chat).keepLogForm, submit: (*batch).takeLogForm,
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
		closingButton("Ignore this group…", command.Ignore, (*Chat).canOverrideGroup),
		closingButton("Ignore this topic…", command.Ignore, (*Chat).canOverrideTopic),
		closingButton("Resolve…", command.Resolve, (*Chat).canClose),
		closingButton("Nothing is wrong…", command.NothingWrong, (*Chat).canClose),

		// Under an answer, a proposal or the list.
		{button: playbooks.ActionShare, namesNoIncident: true, press: (*batch).share},
		{button: playbooks.ActionChoose, namesNoIncident: true, press: (*batch).choose},
		{button: playbooks.ActionCommand, commandVerb: verbPick, right: gate.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionCommand, commandVerb: verbConfirm, right: gate.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionCommand, commandVerb: verbTake, right: gate.ToAcknowledge, namesNoIncident: true, press: (*batch).pressProposal},
		{button: playbooks.ActionCommand, commandVerb: verbUndo, right: gate.ToMute, namesNoIncident: true, press: (*batch).undo},
		{button: playbooks.ActionCommand, commandVerb: verbPage, namesNoIncident: true, press: (*batch).showPage},
		{button: playbooks.ActionCommand, commandVerb: verbTurn, namesNoIncident: true, press: (*batch).showPage},
		{button: playbooks.ActionCommand, right: gate.ToMute, namesNoIncident: true, press: (*batch).ignoreUnknownButton},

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

		// Typed commands.
		{command: command.Acknowledge, right: gate.ToAcknowledge, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: command.Release, right: gate.ToAcknowledge, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: command.Silence, right: gate.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: command.Resolve, right: gate.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: command.NothingWrong, right: gate.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: command.Job, right: gate.ToMute, takeGivenCommand: (*batch).takeGroupCommand},
		{command: command.Ignore, right: gate.ToMute, takeGivenCommand: (*batch).takeGroupCommand},
		{command: command.Undo, right: gate.ToAcknowledge, takeGivenCommand: (*batch).takeUndoCommand},
		{command: command.Maintenance, right: gate.ToMute, announce: (*Chat).takeMaintenance},
	}
}

// closingButton is the row of a button under More that proposes to close the card.
func closingButton(text string, kind command.Kind, shownIf func(*Chat, incident.State) bool) action {
	return action{
		button: playbooks.ActionCommand, commandVerb: verbOffer, proposes: kind,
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
	verb, _, _ := splitCommandValue(value)
	row, _ := findAction(func(row action) bool {
		hasVerb := row.commandVerb == "" || row.commandVerb == verb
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

// findCommandAction returns the row of a typed command. A stored command of an unknown kind gets a row with the strictest right.
func findCommandAction(kind command.Kind) action {
	row, found := findAction(func(row action) bool { return kind != "" && row.command == kind })
	if !found {
		return findCommandAction(command.Silence)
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
	if a.commandVerb == verbOffer {
		_, id, _ = splitCommandValue(click.Value)
	}

	if a.namesNoIncident || len(id) > longestID {
		return ""
	}

	return id
}

// newButton returns the row's button under an incident's More.
func (a action) newButton(state incident.State) playbooks.Button {
	if a.proposes != "" {
		return newCommandButton(a.underMore, a.commandVerb, state.ID, string(a.proposes))
	}
	if a.button == playbooks.ActionWithdraw {
		return card.NewWithdrawButton(state)
	}
	return playbooks.Button{Action: a.button, Label: a.underMore, Value: state.ID, Describe: a.hint}
}
