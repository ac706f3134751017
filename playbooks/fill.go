package playbooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// How one step of a playbook gets its values.

// fill computes the step's values, and puts them and the facts into its texts. It reports whether the step applies.
func (st step) fill(facts values, book *playbook, conn diagnose.Connection) (richtext.Step, bool) {
	facts = maps.Clone(facts) // computed values belong to this step alone
	st = st.withoutMissingNames(facts)

	arithmetic := facts.describeCalculations(st.command)
	for _, calculation := range st.compute {
		shown, err := calculation.evaluate(facts)
		if err != nil {
			return richtext.Step{}, false
		}

		arithmetic = append(arithmetic, arithmeticSeparator(arithmetic, shown)...)
		arithmetic = append(arithmetic, shown...)
	}

	if isMet(st.unless, facts) || !holds(st.when, facts.env()) {
		return richtext.Step{}, false
	}

	risk := findHazard(book.Class, st.command.skeleton())
	if risk.justified == nil && !risk.dropsRecords && st.replacedRisk.justified != nil {
		risk = st.replacedRisk.forOtherCommand()
	}

	if risk.justified != nil && !risk.justified(facts) {
		return richtext.Step{}, false
	}

	filled := richtext.Step{
		Playbook: book.Class,
		ID:       st.def.ID,
		Safety:   st.safety,
		View:     richtext.StepView{Safety: st.safety, Arithmetic: arithmetic},
	}
	*richtext.TraitsOf(&filled) = richtext.Traits{
		Was:     book.listFormerIDs(st.def),
		Does:    st.does,
		WarnsOf: st.warnsOf,
		Branch:  book.describeCondition(*st.def),

		HasOwnCommand: st.hasOwnCommand,
	}
	if st.def.Verify != nil {
		filled.Wait = st.def.Verify.Wait
	}

	err := st.fillCommand(&filled.View, facts, conn, risk, st.isOwn)
	if err == nil {
		err = st.fillTexts(&filled, facts)
	}
	if err == nil {
		err = st.fillDiff(&filled, facts)
	}

	return filled, err == nil
}

// evaluate adds the computed value to the facts, and returns its arithmetic in words. Where its condition doesn't
// hold there is no value, and the words say what is missing.
func (c computed) evaluate(facts values) (richtext.Rich, error) {
	env := facts.env()
	if !holds(c.when, env) {
		delete(facts, c.def.Name) // a fact of the same name must not stand in for the value
		return c.otherwise.fill(facts)
	}

	exact, err := numeric(c.program, env)
	if err != nil {
		return nil, err
	}

	facts[c.def.Name] = value{Unit: unit(c.def.Unit), Number: c.round.apply(exact), Exact: exact}
	return c.show.fill(facts)
}

// arithmeticSeparator returns what stands between two pieces of arithmetic. A piece that starts with an arrow
// continues the one before.
func arithmeticSeparator(before, next richtext.Rich) richtext.Rich {
	switch {
	case len(before) == 0 || len(next) == 0:
		return nil
	case strings.HasPrefix(next[0].Text, "→"):
		return richtext.T(" ")
	default:
		return richtext.T("; ")
	}
}

// fillCommand sets the command, and the note that says how to undo it or why it is withheld.
func (st step) fillCommand(view *richtext.StepView, facts values, conn diagnose.Connection, risk hazard, overlay bool) error {
	command, withheld, err := st.command.fillCommand(facts, conn)
	if err != nil && !st.outlivesCommand {
		return err
	}

	if risk.dropsRecords {
		command, withheld = "", withheldDrop
	}

	if risk.undo == restoreSetting && withheld == "" {
		undo, refusal := st.checkSetting(command, facts, overlay)
		risk.undo = undo
		if refusal != "" {
			command = ""
			risk.undo = refusal
		}
	}

	view.Command = command
	view.Note, err = risk.fillNote(facts)
	if withheld != "" {
		view.Note = richtext.JoinSentences(richtext.T(withheld), view.Note)
	}

	return err
}

// fillTexts sets all texts but the command and its note, which must be set already.
func (st step) fillTexts(filled *richtext.Step, facts values) error {
	view := &filled.View

	title, err := st.title.fill(facts)
	if err != nil {
		return err
	}

	filled.Title = richtext.WithAddresses(title)
	view.Title = title.String()
	view.Do = title

	view.Tells, err = st.tells.fill(facts)
	if err != nil {
		return err
	}

	view.Text, err = st.text.fill(facts)
	if err != nil {
		return err
	}

	view.Text = richtext.JoinSentences(view.Tells, view.Text)
	view.Text = richtext.JoinSentences(view.Text, view.Note)
	filled.Text = richtext.WithAddresses(view.Text)

	view.Avoid, view.Why, err = st.fillAvoid(facts)
	if err != nil {
		return err
	}

	filled.Question, err = st.fillQuestion(facts)
	if err != nil {
		return err
	}

	richtext.TraitsOf(filled).Expected, err = st.shows.fill(facts)
	if err != nil {
		return err
	}

	view.Verify, err = st.fillVerify(facts)
	return err
}

// fillVerify words how one sees that the step worked, as "what to read: what it shows. Give it 5 min.".
func (st step) fillVerify(facts values) (richtext.Rich, error) {
	if st.def.Verify == nil {
		return nil, nil
	}

	read, err := st.read.fill(facts)
	if err != nil {
		return nil, err
	}

	shows, err := st.shows.fill(facts)
	if err != nil {
		return nil, err
	}

	if len(read) > 0 {
		last := &read[len(read)-1]
		last.Text = strings.TrimSuffix(strings.TrimSpace(last.Text), ".")
	}
	if len(shows) > 0 {
		shows[0].Text = say.Lower(shows[0].Text)
	}

	line := slices.Concat(read, richtext.T(": "), shows)
	if wait := st.def.Verify.Wait; wait > 0 {
		line = append(line, richtext.Span{Text: " Give it " + richtext.Seconds(wait.Seconds()) + "."})
	}

	return line, nil
}

// fillAvoid words what not to do, and the reason. A reason that tells what happened depends on the cause, so it begins
// with [wording.IfThisCause] while other causes are possible.
func (st step) fillAvoid(facts values) (warning, reason richtext.Rich, err error) {
	warning, err = st.avoid.fill(facts)
	if err != nil || len(warning) == 0 {
		return nil, nil, err
	}

	reason, err = st.why.fill(facts)
	if err != nil || len(reason) == 0 {
		return warning, nil, err
	}

	_, hasAlternatives := facts["alternatives"]
	if st.happened && hasAlternatives && facts["confidence"].Text != string(diagnose.Open) {
		reason[0].Text = say.Lower(reason[0].Text)
		reason = append(richtext.T(wording.IfThisCause), reason...)
	}

	return warning, reason, nil
}
