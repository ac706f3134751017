package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// action is one thing that people can do in Slack: press a button, fill in its form, or type a command.
// A row sets only the fields that it needs. A handler's string is the result that the metrics count.
type action struct {
	// button is the button's action_id. It also names its form, and labels both in the metrics.
	button richtext.Action
	// commandVerb tells the buttons of [richtext.ActionCommand] apart.
	commandVerb commandVerb
	// verb is what is typed to ask for something, and command what is typed to change something.
	verb    intent.Verb
	command intent.CommandKind

	// right says who may do it. The zero value lets everybody.
	right routing.Right

	// underMore is the button's label under More, which lists buttons in the order of the rows. hint describes the
	// button for screen readers. shownIf, if set, picks the incidents that get the button.
	underMore string
	hint      string
	shownIf   func(*Chat, incident.State) bool
	// proposes is the command that a button with verbOffer carries.
	proposes intent.CommandKind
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
	answer           func(*batch, context.Context, typed) string
	takeGivenCommand func(*batch, context.Context, slack.Command, givenCommand, addressee) string
	// announce handles a command that may open a form, as it arrives.
	announce func(*Chat, context.Context, slack.Command, intent.Announcement) error
}

// listActions is the table of all buttons, forms and commands. It is a function because its handlers read it.
func listActions() []action {
	return []action{
		// On a card.
		{button: richtext.ActionDone, right: routing.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: richtext.ActionSkip, right: routing.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: richtext.ActionYes, right: routing.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: richtext.ActionNo, right: routing.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: richtext.ActionChoice, right: routing.ToMarkSteps, press: onCard((*batch).markStep)},
		{button: richtext.ActionAcknowledge, right: routing.ToAcknowledge, press: onCard((*batch).acknowledge)},
		{button: richtext.ActionRelease, right: routing.ToAcknowledge, press: onCard((*batch).release)},
		{button: richtext.ActionMore, press: (*batch).showMore},

		// Under More, and some on the card too where it has room.
		{
			button: richtext.ActionWithdraw, right: routing.ToMarkSteps, press: onCard((*batch).withdrawAnswer),
			underMore: card.WithdrawLabel, hint: card.WithdrawHint, shownIf: (*Chat).canWithdraw,
		},
		{
			button: richtext.ActionCheckAgain, right: routing.ToCheck, press: onCard((*batch).checkAgain),
			underMore: "Check again", hint: "Read the evidence again now", shownIf: (*Chat).canCheck,
		},
		{
			button: richtext.ActionPasteLog, right: routing.ToCheck,
			openForm: formOnCard((*Chat).buildLogForm), keepForm: (*Chat).keepLogForm, submit: (*batch).takeLogForm,
			underMore: card.PasteLogLabel, hint: card.PasteLogHint, shownIf: (*Chat).canTakeLog,
		},
		{
			button: richtext.ActionFiles, pressAtOnce: (*Chat).upload,
			underMore: "Full lists", hint: "Put all lists and the evidence into the thread, as files",
			shownIf: (*Chat).canUpload,
		},
		{
			button: richtext.ActionPostmortem, pressAtOnce: (*Chat).upload,
			underMore: "Postmortem", hint: "Put the draft of a postmortem into the thread, as a file",
			shownIf: (*Chat).canUpload,
		},
		{
			button: richtext.ActionWrongVerdict, right: routing.ToCorrect,
			openForm: formOnCard((*Chat).buildCorrectionForm), submit: (*batch).takeCorrectionForm,
			underMore: "Wrong diagnosis…", hint: "Say what it really was", shownIf: (*Chat).canCorrect,
		},
		{
			button: richtext.ActionSilence, right: routing.ToMute,
			openForm: formOnCard((*Chat).buildSilenceForm), submit: (*batch).takeSilenceForm,
			underMore: card.SilenceLabel, hint: card.SilenceHint, shownIf: (*Chat).canSilence,
		},
		{
			button: richtext.ActionExpected, right: routing.ToMute,
			openForm: (*Chat).openExpectedForm, keepForm: (*Chat).keepExpectedForm, checkForm: (*Chat).checkExpectedForm,
			underMore: card.ExpectedLabel, hint: card.ExpectedHint, shownIf: (*Chat).canExpect,
		},
		{
			button: richtext.ActionJob, right: routing.ToMute, press: onCard((*batch).proposeJob),
			underMore: "It's a job…", shownIf: (*Chat).canOverrideGroup,
		},
		{
			button: richtext.ActionWait, right: routing.ToMute, press: onCard((*batch).answerWait),
			underMore: "This wait is expected…", hint: "Stop the mentions for such waits, for good", shownIf: (*Chat).canAnswerWait,
		},
		closingButton("Ignore this group…", intent.Ignore, (*Chat).canOverrideGroup),
		closingButton("Ignore this topic…", intent.Ignore, (*Chat).canOverrideTopic),
		closingButton("Resolve…", intent.Resolve, (*Chat).canClose),
		closingButton("Nothing is wrong…", intent.NothingWrong, (*Chat).canClose),

		// Under an answer, a proposal or the list.
		{button: richtext.ActionShare, namesNoIncident: true, press: (*batch).share},
		{button: richtext.ActionChoose, namesNoIncident: true, press: (*batch).choose},
		{button: richtext.ActionCommand, commandVerb: verbPick, right: routing.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: richtext.ActionCommand, commandVerb: verbConfirm, right: routing.ToMute, namesNoIncident: true, press: (*batch).pressProposal},
		{button: richtext.ActionCommand, commandVerb: verbTake, right: routing.ToAcknowledge, namesNoIncident: true, press: (*batch).pressProposal},
		{button: richtext.ActionCommand, commandVerb: verbUndo, right: routing.ToMute, namesNoIncident: true, press: (*batch).undo},
		{button: richtext.ActionCommand, commandVerb: verbPage, namesNoIncident: true, press: (*batch).showPage},
		{button: richtext.ActionCommand, commandVerb: verbTurn, namesNoIncident: true, press: (*batch).showPage},
		{button: richtext.ActionCommand, right: routing.ToMute, namesNoIncident: true, press: (*batch).ignoreUnknownButton},

		// Typed questions.
		{verb: intent.Diagnose, answer: onSubject(orPeriod((*batch).startDiagnosis))},
		{verb: intent.History, answer: onSubject(orPeriod((*batch).listHistory))},
		{verb: intent.Changes, answer: onSubject((*batch).showChanges)},
		{verb: intent.Postmortem, answer: (*batch).choosePostmortem},
		{verb: intent.Playbook, answer: (*batch).showPlaybook},
		{verb: intent.List, answer: (*batch).showList},
		{verb: intent.Status, answer: (*batch).showStatus},
		{verb: intent.Help, answer: (*batch).showHelp},
		{verb: intent.Lookup, answer: onSubject((*batch).startLookup)},
		{verb: intent.Owner, answer: onSubject((*batch).showOwner)},
		{verb: intent.Explanation, answer: (*batch).explainTerm},
		{verb: intent.FollowUp, answer: (*batch).answerFollowUp},
		{verb: intent.Thanks, answer: (*batch).answerThanks},

		// Typed commands.
		{command: intent.Acknowledge, right: routing.ToAcknowledge, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: intent.Release, right: routing.ToAcknowledge, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: intent.Silence, right: routing.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: intent.Resolve, right: routing.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: intent.NothingWrong, right: routing.ToMute, takeGivenCommand: (*batch).takeIncidentCommand},
		{command: intent.Job, right: routing.ToMute, takeGivenCommand: (*batch).takeGroupCommand},
		{command: intent.Ignore, right: routing.ToMute, takeGivenCommand: (*batch).takeGroupCommand},
		{command: intent.Undo, right: routing.ToAcknowledge, takeGivenCommand: (*batch).takeUndoCommand},
		{command: intent.Maintenance, right: routing.ToMute, announce: (*Chat).takeMaintenance},
	}
}

// closingButton is the row of a button under More that proposes to close the card.
func closingButton(text string, kind intent.CommandKind, shownIf func(*Chat, incident.State) bool) action {
	return action{
		button: richtext.ActionCommand, commandVerb: verbOffer, proposes: kind,
		right: routing.ToMute, press: (*batch).proposeClosing,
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
func findButton(button richtext.Action, value string) action {
	verb, _, _ := splitCommandValue(value)
	row, _ := findAction(func(row action) bool {
		hasVerb := row.commandVerb == "" || row.commandVerb == verb
		return button != "" && row.button == button && hasVerb
	})
	return row
}

// findVerb returns the row of a typed question. A verb without a row is taken as a request for a diagnosis.
func findVerb(verb intent.Verb) action {
	row, found := findAction(func(row action) bool { return verb != "" && row.verb == verb })
	if !found {
		return findVerb(intent.Diagnose)
	}
	return row
}

// findCommandAction returns the row of a typed command. A stored command of an unknown kind gets a row with the strictest right.
func findCommandAction(kind intent.CommandKind) action {
	row, found := findAction(func(row action) bool { return kind != "" && row.command == kind })
	if !found {
		return findCommandAction(intent.Silence)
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
func (a action) newButton(state incident.State) richtext.Button {
	if a.proposes != "" {
		return newCommandButton(a.underMore, a.commandVerb, state.ID, string(a.proposes))
	}
	if a.button == richtext.ActionWithdraw {
		return card.NewWithdrawButton(state)
	}
	return richtext.Button{Action: a.button, Label: a.underMore, Value: state.ID, Describe: a.hint}
}
