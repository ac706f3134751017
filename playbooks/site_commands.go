package playbooks

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// configurableRemedies are those that only the user's platform can carry out. A remedy that can lose records keeps its
// built-in command, by which its guard knows it.
var configurableRemedies = []string{
	string(diagnose.RemedyRestartConsumer), string(diagnose.RemedyRestartGroup), string(diagnose.RemedyRestartTask), string(diagnose.RemedyRollBack),
}

// A configured command serves many causes, so it may name only the facts that they share.
var (
	sureCommandFacts   = []string{"cluster", "group", "team"}
	unsureCommandFacts = []string{"client_id", "host", "pod", "topic", "connector_path", "connector_task"}
	// consumerFacts single out one consumer of a group.
	consumerFacts = []string{"client_id", "host", "pod"}
)

// ReviewCommand checks one of [Site.Commands]. No step shows a command that has an error.
func ReviewCommand(remedyName, command string) (warning string, err error) {
	parsed, err := parseSiteCommand(remedyName, command)

	for _, name := range parsed.listDoublyBraced() {
		if slices.Contains(sureCommandFacts, name) || slices.Contains(unsureCommandFacts, name) {
			return describeDoubledBraces(name), nil
		}
	}

	for _, name := range parsed.names() {
		if slices.Contains(unsureCommandFacts, name) {
			return describeUnsureFact(name), nil
		}
	}

	return "", err
}

func describeUnsureFact(name string) string {
	return fmt.Sprintf("the bot doesn't always know {%s}, and then shows the step without this command", name)
}

func parseSiteCommand(remedyName, command string) (template, error) {
	switch {
	case !slices.Contains(configurableRemedies, remedyName):
		return nil, fmt.Errorf("takes no command; these remedies do: %s", strings.Join(configurableRemedies, ", "))
	case len(command) > maxCommand:
		return nil, fmt.Errorf("is longer than %d characters: call a script instead", maxCommand)
	case richtext.ChangingCommand.MatchString(command):
		return nil, errors.New("changes Kafka itself, which needs evidence: make it a step of a playbook")
	}

	parsed, err := parseTemplate(strings.TrimSpace(command))
	if err != nil {
		return nil, err
	}

	known := slices.Concat(sureCommandFacts, unsureCommandFacts)
	for _, name := range parsed.names() {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("can't use {%s}%s (there are %s)", name, say.DidYouMean(name, known), strings.Join(known, ", "))
		}
	}

	return parsed, nil
}

// findSiteCommand returns the command for the first of a step's remedies that has one which its Don't allows.
func (s *Set) findSiteCommand(does, warnsOf []diagnose.Remedy) (template, diagnose.RemedyAction) {
	if s.site == nil {
		return nil, ""
	}

	for _, done := range does {
		parsed, _ := parseSiteCommand(string(done.Action), s.lookUpCommand(done.Action))
		if len(parsed) > 0 && !isForbiddenRestart(parsed, done, warnsOf) {
			return parsed, done.Action
		}
	}

	return nil, ""
}

// isForbiddenRestart reports whether a command for one consumer restarts all of them, as `kubectl rollout restart
// deployment {group}` does, in a step that warns of just that. A Don't that also names the step's own remedy only says
// what must come first.
func isForbiddenRestart(command template, done diagnose.Remedy, warnsOf []diagnose.Remedy) bool {
	namesOneConsumer := slices.ContainsFunc(command.names(), func(name string) bool { return slices.Contains(consumerFacts, name) })
	sparesOthers := slices.Contains(warnsOf, diagnose.Remedy{Action: diagnose.RemedyRestartGroup}) && !slices.Contains(warnsOf, done)

	return done.Action == diagnose.RemedyRestartConsumer && sparesOthers && !namesOneConsumer
}

// addSiteCommand gives a step the configured command of its remedy. A missing fact costs the command, and not the step.
func (s *Set) addSiteCommand(filled *richtext.Step, diagnosis diagnose.Diagnosis, situation wording.Situation) {
	configured, action := s.findSiteCommand(richtext.TraitsOf(filled).Does, richtext.TraitsOf(filled).WarnsOf)
	if configured == nil || richtext.TraitsOf(filled).HasOwnCommand {
		return
	}

	facts := collectFacts(situation, diagnosis)
	if client, isKnown := facts["client"]; isKnown && facts["client_id"].Text == "" {
		facts["client_id"] = client // the rules about stalls call it so
	}

	command, withheld, err := configured.fillCommand(facts, diagnosis.Connection)

	// A check leads to its remedy only after a certain result, and a setting must be changed before the restart.
	comesLater := filled.Safety == richtext.Look || (filled.View.Command != "" && action != diagnose.RemedyRestartTask)

	switch {
	case err != nil:
	case withheld != "":
		appendNote(filled, richtext.T(withheld))
	case !comesLater:
		filled.View.Command = command
	case !strings.ContainsAny(command, "'\n"): // a sentence is wrapped, which would change what is quoted
		verb := "restart"
		if action == diagnose.RemedyRollBack {
			verb = "roll back"
		}

		appendNote(filled, richtext.Rich{{Text: "To " + verb + ", run "}, {Text: command, Style: richtext.Code}, {Text: "."}})
	}
}

func appendNote(s *richtext.Step, note richtext.Rich) {
	s.View.Note = richtext.JoinSentences(s.View.Note, note)
	s.View.Text = richtext.JoinSentences(s.View.Text, note)
	s.Text = richtext.WithAddresses(s.View.Text)
}

// findForRunbook returns a playbook in which the steps that restart have the configured commands.
func (s *Set) findForRunbook(class diagnose.Class) (*playbook, bool) {
	book := s.byClass.get(class)
	if book == nil {
		return nil, false
	}

	fitted := *book
	fitted.Steps = slices.Clone(book.Steps)
	fitted.steps = slices.Clone(book.steps)

	for i, st := range book.steps {
		configured, action := s.findSiteCommand(st.does, st.warnsOf)
		isReplaceable := len(st.command) == 0 || (action == diagnose.RemedyRestartTask && !st.hasOwnCommand)
		if configured == nil || !isReplaceable || st.safety == richtext.Look {
			continue
		}

		fitted.steps[i] = st.withRunbookCommand(s.lookUpCommand(action))
		fitted.Steps[i] = *fitted.steps[i].def
	}

	return &fitted, true
}

// withRunbookCommand returns a copy whose definition has a command. A library's variant doesn't inherit one, so each
// gets it too.
func (st step) withRunbookCommand(command string) step {
	st.def = new(*st.def)
	st.def.Command = command
	st.def.Libraries = slices.Clone(st.def.Libraries)
	st.variants = slices.Clone(st.variants)

	for i := range st.variants {
		own := &st.def.Libraries[i]
		own.Command = cmp.Or(own.Command, command)
		st.variants[i].def = own
	}

	return st
}

// lookUpCommand returns a command as it is configured. A team can refuse the common one with an empty text.
func (s *Set) lookUpCommand(action diagnose.RemedyAction) string {
	if command, isTeams := s.site.Teams[s.team][string(action)]; isTeams {
		return command
	}

	return s.site.Commands[string(action)]
}
