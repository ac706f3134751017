package playbooks

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Limits of length, in characters before values are put in. A card has to
// fit one phone screen, so a step is short.
const (
	maxTitle   = 110
	maxText    = 700
	maxTells   = 14 // words
	maxAvoid   = 420
	maxVerify  = 360
	maxCommand = 500
	maxMeaning = 240
	maxImpact  = 300
	maxSteps   = 20
)

var stepID = regexp.MustCompile(`^[a-z][a-z0-9-]{1,39}$`)

// Lint reports what is wrong with a set beside the rules it serves: a judged
// class without a playbook, unknown facts, settings that do not exist, steps
// without verify, numbers without arithmetic, and texts that are too long. An
// empty answer means that every step can be shown for every finding.
func Lint(s *Set, rules []diagnose.Rule) []strictyaml.Problem {
	ps, warnings := Review(s, rules)
	ps = append(ps, warnings...)
	strictyaml.Sort(ps)
	return ps
}

// Review divides what [Lint] reports into problems that keep a playbook from working,
// and warnings about the style of an overlay's files.
func Review(s *Set, rules []diagnose.Rule) (ps, warnings []strictyaml.Problem) {
	provided := map[diagnose.Class][]diagnose.FactSpec{}
	for _, r := range rules {
		provided[r.Class] = r.Provides
		if _, ok := s.byClass[r.Class]; !ok {
			ps = append(ps, strictyaml.Problem{File: string(r.Class) + ".yaml", Message: fmt.Sprintf("the class %s has no playbook", r.Class)})
		}
	}

	common := map[diagnose.Class]*linter{}
	for _, pb := range s.listAllPlaybooks() {
		l := &linter{playbook: pb, facts: map[string]diagnose.FactSpec{}, common: common[pb.Class]}
		if l.common == nil { // each class's list begins with the common playbook
			common[pb.Class] = l
		}

		for _, f := range append(CommonFacts(), provided[pb.Class]...) {
			l.facts[f.Name] = f
		}

		l.lintPlaybook()
		ps = append(ps, l.problems...)
		warnings = append(warnings, l.warnings...)
	}

	warnings = slices.DeleteFunc(warnings, isAboutInherited)
	warnings = append(warnings, s.listUnknownTeams()...)

	return sortDistinct(ps), sortDistinct(warnings)
}

// linter looks at one playbook.
type linter struct {
	playbook *playbook
	facts    map[string]diagnose.FactSpec
	problems []strictyaml.Problem
	warnings []strictyaml.Problem
	// step is the one being looked at.
	step step
	// common has checked the class's playbook for everybody. It is set only for a team's playbook, and only while what
	// it has found also holds there.
	common *linter
}

func (l *linter) add(field, format string, args ...any) {
	l.problems = append(l.problems, l.playbook.doc.At("$"+field, fmt.Sprintf(format, args...)))
}

// warn reports what works all the same. Built-in playbooks are held to it; users' files
// are not, or each new rule would stop somebody's bot at an upgrade.
func (l *linter) warn(field, format string, args ...any) {
	if !l.playbook.overlay {
		l.add(field, format, args...)
		return
	}
	l.warnings = append(l.warnings, l.playbook.doc.At("$"+field, fmt.Sprintf(format, args...)))
}

func (l *linter) lintPlaybook() {
	l.length(".meaning", l.playbook.Meaning, maxMeaning)
	l.length(".impact", l.playbook.Impact, maxImpact)

	switch steps := len(l.playbook.steps); {
	case steps == 0:
		l.add(".steps", "a playbook needs at least one step")
	case steps > maxSteps && len(l.playbook.Branches) == 0:
		l.warn(".steps", "has %d steps; with more than %d, Slack may leave out the end of the runbook", steps, maxSteps)
	}

	l.addTypedFacts()
	l.lintQuestions()

	if !l.keepsNamesOfCommon() {
		l.common = nil
	}

	l.lintBranches()
	l.lintExample()
	l.lintConditions()
	l.lintRunbook()
	seen := map[string]bool{}

	for _, st := range l.playbook.steps {
		at := st.def.place
		if !stepID.MatchString(st.def.ID) {
			l.add(at+".id", "an id is 2 to 40 small letters, digits and dashes")
		}

		if seen[st.def.ID] {
			l.add(at+".id", "the id %q appears twice", st.def.ID)
		}

		seen[st.def.ID] = true
		l.step = st
		l.lintFormerIDs(st.def)

		if !l.isStepOfCommon(st) {
			l.lintStep(at, st)
		}
	}
}

func (l *linter) lintStep(at string, st step) {
	d := st.def
	l.safety(at, d.Safety)
	l.length(at+".title", d.Title, maxTitle)
	l.length(at+".text", d.Words(), maxText)
	l.lintTells(at, d.Tells)

	if len(d.Command) > maxCommand {
		l.add(at+".command", "is longer than %d characters", maxCommand)
	}

	l.lintVerify(at, st)
	if d.Avoid != nil {
		l.length(at+".avoid", d.Avoid.Text+d.Avoid.Why, maxAvoid)
		if d.Avoid.Why == "" || d.Avoid.Text == "" {
			l.add(at+".avoid", "says what not to do (text) and the reason (why)")
		}
	}

	l.lintFacts(at, st)
	l.lintOwnCommand(at+".command", st)
	l.lintBranch(at, d)
	l.lintDiff(at+".diff", d.Diff)
	l.lintAdvice(at, textsOf(d))

	for i, v := range d.Libraries {
		l.lintVariant(fmt.Sprintf("%s.libraries[%d]", at, i), v)
	}

	if d.KIP848 != nil {
		l.safety(at+".kip848", cmp.Or(d.KIP848.Safety, d.Safety))
		l.lintVariant(at+".kip848", *d.KIP848)
	}
}

func (l *linter) lintTells(at, tells string) {
	if len(strings.Fields(tells)) > maxTells {
		l.warn(at+".tells", "has more than %d words; the rest of the card needs the room", maxTells)
	}
}

func (l *linter) safety(at string, s richtext.Safety) {
	if !slices.Contains([]richtext.Safety{richtext.Look, richtext.ChangeClient, richtext.ChangeBroker, richtext.Restart}, s) {
		l.add(at+".safety", "%q is not a safety level: look, change-client, change-broker or restart", s)
	}
}

func (l *linter) lintVariant(at string, v Variant) {
	if len([]rune(v.Title)) > maxTitle || len([]rune(v.Text)) > maxText {
		l.warn(at, "its title or text is longer than the %d or %d characters that fit the card", maxTitle, maxText)
	}
	if len(v.Command) > maxCommand {
		l.add(at+".command", "is longer than %d characters", maxCommand)
	}

	l.lintTells(at, v.Tells)
	l.lintDiff(at+".diff", v.Diff)

	if v.Title+v.Tells+v.Text+v.Diff == "" && v.Avoid == nil {
		l.warn(at, "says nothing of its own")
	}

	if v.Avoid != nil {
		l.length(at+".avoid", v.Avoid.Text+v.Avoid.Why, maxAvoid)
	}

	l.lintAdvice(at, adviceTexts{v.Title, v.Text, v.Command, v.Avoid, cmp.Or(v.Safety, l.step.def.Safety)})
}

func (l *linter) lintVerify(at string, st step) {
	v := st.def.Verify
	if v == nil {
		l.add(at, "the step %q has no verify: how does one see that it worked?", st.def.ID)
		return
	}

	for _, x := range [][2]string{{".read", v.Read}, {".shows", v.Shows}} {
		if strings.TrimSpace(x[1]) == "" {
			l.add(at+".verify"+x[0], "is missing")
		}
	}

	if v.Wait <= 0 {
		l.add(at+".verify.wait", "is missing: how long after the step can it be seen, for example 5m")
	}

	l.length(at+".verify", v.Read+v.Shows, maxVerify)
}

func (l *linter) length(field, s string, most int) {
	switch n := len([]rune(stripLinks(s))); {
	case strings.TrimSpace(s) == "":
		l.add(field, "is missing")
	case n > most:
		l.warn(field, "has %d characters; at most %d fit the card", n, most)
	}
}

var wayBack = regexp.MustCompile(`(?i)go back|\bundo`)

// lintChange checks a command that changes something.
func (l *linter) lintChange(at string, t adviceTexts) {
	command := t.command
	if richtext.ChangingCommand.MatchString(command) {
		if t.safety == richtext.Look {
			l.warn(at, "changes something, so its safety can't be look")
		}
		if findHazard(l.playbook.Class, command).command == nil && !wayBack.MatchString(t.text) {
			l.warn(at, `changes something: say in the text how to "go back", or that it "can't be undone"`)
		}
	}

	if findHazard(l.playbook.Class, command).dropsRecords {
		l.warn(at, "can drop unread records, so no card prints it: describe the procedure in the text, or link to it")
	}
	if aclGrant.MatchString(command) {
		l.warn(at, "no fact tells the principal or its present ACLs: print --list, and describe the grant in the text")
	}
	if strings.Contains(command, "--reset-offsets") && strings.Contains(command, "--execute") {
		l.warn(at, "a reset is a dry run first: write --dry-run, and the step says how to apply it")
	}

	if m := addedConfig.FindStringSubmatch(command); m != nil && findHazard(l.playbook.Class, command).undo == restoreSetting {
		if _, known := l.facts[presentValues[m[1]].fact]; !known {
			l.warn(at, "no fact tells the present value of %s, so the step can't show the way back", m[1])
		}
	}
}

// lintAdvice checks names and numbers of settings.
func (l *linter) lintAdvice(at string, t adviceTexts) {
	l.lintChange(at+".command", t)
	for _, x := range []struct {
		field, text string
		warns       bool
	}{
		{".title", t.title, false}, {".text", t.text, false}, {".command", t.command, false},
		{".avoid", avoidText(t.avoid), true},
	} {
		for _, name := range settingNames(stripPlaceholders(stripLinks(x.text))) {
			switch {
			case name == inventedSetting && !x.warns:
				l.add(at+x.field, "%s does not exist: it is a constant of 120 s inside the broker. It may only be named under avoid", name)
			case name == inventedSetting || richtext.IsKnownSetting(name):
			default:
				l.warn(at+x.field, "%s is not a Kafka setting that is known here", name)
			}
		}

		if m := settingNumber.FindStringSubmatch(stripPlaceholders(stripLinks(x.text))); m != nil && !x.warns {
			l.warn(at+x.field, "a number for %s must be computed (compute, with show) or come from a fact", m[1])
		}
	}
}

// adviceTexts are the texts that name settings.
type adviceTexts struct {
	title, text, command string
	avoid                *Avoid
	safety               richtext.Safety
}

func textsOf(d *StepDef) adviceTexts {
	return adviceTexts{d.Title, d.Text, d.Command, d.Avoid, d.Safety}
}

func avoidText(a *Avoid) string {
	if a == nil {
		return ""
	}
	return a.Text + " " + a.Why
}

var anyPlaceholder = regexp.MustCompile(`\{[a-z_0-9.]*\}`)

func stripPlaceholders(s string) string {
	return anyPlaceholder.ReplaceAllString(s, "…")
}
