package playbooks

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Next returns the first step of the primary finding's playbook that applies
// and whose id is not in done. ok is false when there is none: no playbook, or
// everything is done.
func (s *Set) Next(d diagnose.Diagnosis, done []string) (*Step, bool) {
	return findFirstOpen(s.Steps(d), done)
}

func findFirstOpen(steps []Step, done []string) (*Step, bool) {
	for _, st := range steps {
		if !slices.Contains(done, st.ID) {
			return &st, true
		}
	}
	return nil, false
}

// Steps returns the steps that apply to the primary finding, in order, with
// their values filled in. A log alone holds few values: where that leaves no step, the
// next one is what would decide.
func (s *Set) Steps(d diagnose.Diagnosis) []Step { return s.listSteps(d, Situation{}) }

func (s *Set) listSteps(d diagnose.Diagnosis, situation Situation) []Step {
	if st, ok := adviceStep(d.Primary()); ok {
		return []Step{st}
	}
	if st, ok := findLogStep(d.Primary()); ok {
		return []Step{st}
	}

	b, ok := s.byClass[d.Primary().Class]
	if !ok {
		return nil
	}

	out := b.fillSteps(d, situation)
	look, hasLook := b.findReaderStep(d)
	if hasLook {
		out = slices.Insert(out, 0, look)
	}

	if undecided, ok := s.byClass[diagnose.Undecided]; ok && len(out) == 0 && d.Primary().Basis == diagnose.BasisLogs {
		out = undecided.fillSteps(d, situation)
	}

	check, hasCheck := b.findPollCheck(d)
	if hasCheck && situation.Answers[pollCheckID] == diagnose.Yes {
		out = b.listPollTimeoutSteps(d, situation)
	}

	out = addChangeStep(out, d, hasLook)
	if hasCheck {
		out = slices.Insert(out, 0, check)
	}

	for i := range out {
		out[i].View.Number, out[i].View.Of = i+1, len(out)
	}

	return out
}

// fillSteps are the steps of a playbook that apply, with the values in them. One that needs a
// value which is not known doesn't apply.
func (b *playbook) fillSteps(d diagnose.Diagnosis, situation Situation) []Step {
	facts := factsOf(d)
	facts.takePresent(situation.Now)
	facts.takePollCheckAnswer(situation.Answers[pollCheckID])

	settled := b.settleQuestions(facts, situation.Answers)
	b.addAnswers(facts, settled)

	v := b.withConditions(facts)
	lib := libraryOf(v)
	var out []Step

	for _, st := range b.steps {
		if settled.makeNeedless(st.def) {
			continue
		}

		st = b.markLost(st.in(lib, v.kip848()))
		st, v := st.completeLongerTimeout(v)
		st, fits := b.fitToReader(st, d.Primary().Reader)

		if !fits {
			continue
		}

		if x, ok := st.fill(v, b, d.Connection); ok {
			st.noteOthersInScope(&x, d.Primary().Scope, v)
			x.noteSpringProperty(v)
			out = append(out, x)
		}
	}

	return out
}

// withConditions adds the conditions of the playbook to the facts. One that needs a missing fact is
// missing as well: neither it nor its opposite holds.
func (b *playbook) withConditions(facts values) values {
	v := maps.Clone(facts)
	b.deriveRetired(v)
	env := v.env()

	for name, c := range b.conditions {
		delete(v, name) // it hides a fact of its name
		if out, err := expr.Run(c, env); err == nil {
			v[name] = truth(out == true)
		}
	}

	return v
}

// Fill returns v with the step to show next, all steps and the impact set from
// its diagnosis. done are the ids of the steps already done. Without a
// diagnosis v comes back with none.
func (s *Set) Fill(v View, done []string) View {
	v.Step = nil
	v.Steps = nil
	v.Impact = ""
	v.prevent = nil
	v.spring = nil

	if v.Diagnosis == nil {
		return v
	}

	v.Steps = s.listSteps(*v.Diagnosis, v.Situation)
	v.Step, _ = findFirstOpen(v.Steps, done)
	if v.Step != nil {
		v.Step.branches = s.describeQuestion(*v.Step, v, done)
	}

	if b, ok := s.byClass[v.Diagnosis.Primary().Class]; ok {
		v.Impact = b.Impact
		v.prevent = b.Runbook.Prevent
		if len(b.Runbook.Spring) > 0 && factsOf(*v.Diagnosis).isSpring() {
			v.spring = b.Runbook.Spring
		}
	}

	return v
}

// fill works the computed values out and puts all values in. ok is false where the step
// doesn't apply.
func (st step) fill(facts values, b *playbook, conn diagnose.Connection) (x Step, ok bool) {
	v := maps.Clone(facts)
	var arithmetic Rich
	for _, c := range st.compute {
		show, err := c.evaluate(v)
		if err != nil {
			return Step{}, false
		}

		arithmetic = append(arithmetic, arithmeticSeparator(arithmetic, show)...)
		arithmetic = append(arithmetic, show...)
	}

	if isMet(st.unless, v) {
		return Step{}, false
	}

	h := findHazard(b.Class, st.command.skeleton())
	if !holds(st.when, v.env()) || (h.justified != nil && !h.justified(v)) {
		return Step{}, false
	}

	x = Step{Playbook: b.Class, ID: st.def.ID, Safety: st.safety, does: st.does, warnsOf: st.warnsOf, branch: st.def.Branch()}
	if st.def.Verify != nil {
		x.Wait = st.def.Verify.Wait
	}

	x.View.Safety = st.safety
	x.View.Arithmetic = arithmetic

	return x, st.fillCommand(&x.View, v, conn, h, b.overlay) == nil && st.fillTexts(&x, v) == nil
}

// fillCommand sets the command and the note that goes with it.
func (st step) fillCommand(view *StepView, v values, conn diagnose.Connection, h hazard, overlay bool) error {
	command, withheld, err := st.command.fillCommand(v, conn)
	if err != nil {
		return err
	}

	if h.undo == restoreSetting && withheld == "" {
		var reason string
		if h.undo, reason = st.checkSetting(command, v, overlay); reason != "" {
			command = ""
			h.undo = reason
		}
	}

	view.Command = command
	view.Note, err = h.fillNote(v)
	if withheld != "" {
		view.Note = joinSentences(T(withheld), view.Note)
	}

	return err
}

func joinSentences(first, second Rich) Rich {
	if len(first) == 0 || len(second) == 0 {
		return slices.Concat(first, second)
	}
	return slices.Concat(first, T(" "), second)
}

// evaluate puts the value into v and words its arithmetic; without its condition
// there is no value, and the words say what is missing.
func (c computed) evaluate(v values) (Rich, error) {
	env := v.env()
	if !holds(c.when, env) {
		delete(v, c.def.Name) // it hides a fact of its name
		return c.otherwise.fill(v)
	}

	n, err := numeric(c.program, env)
	if err != nil {
		return nil, err
	}

	v[c.def.Name] = value{unit: unit(c.def.Unit), number: c.round.apply(n), exact: n}
	return c.show.fill(v)
}

// arithmeticSeparator joins two pieces of arithmetic: a piece that starts with an arrow
// goes on with the one before.
func arithmeticSeparator(before, next Rich) Rich {
	switch {
	case len(before) == 0 || len(next) == 0:
		return nil
	case strings.HasPrefix(next[0].Text, "→"):
		return Rich{{Text: " "}}
	default:
		return Rich{{Text: "; "}}
	}
}

func (st step) fillTexts(x *Step, v values) error {
	title, err := st.title.fill(v)
	if err != nil {
		return err
	}

	x.Title, x.View.Title, x.View.Do = title.withAddresses(), title.String(), title
	if x.View.Tells, err = st.tells.fill(v); err != nil {
		return err
	}

	if x.View.Text, err = st.text.fill(v); err != nil {
		return err
	}

	x.View.Text = joinSentences(joinSentences(x.View.Tells, x.View.Text), x.View.Note)
	x.Text = x.View.Text.withAddresses()
	if x.View.Avoid, x.View.Why, err = st.fillAvoid(v); err != nil {
		return err
	}

	if x.Question, err = st.fillQuestion(v); err != nil {
		return err
	}

	x.View.Verify, err = st.fillVerify(v)
	return err
}

// fillVerify words a check as "what to read: what it shows. Give it 5 min.".
func (st step) fillVerify(v values) (Rich, error) {
	if st.def.Verify == nil {
		return nil, nil
	}

	read, err := st.read.fill(v)
	if err != nil {
		return nil, err
	}

	shows, err := st.shows.fill(v)
	if err != nil {
		return nil, err
	}

	if n := len(read); n > 0 {
		read[n-1].Text = strings.TrimSuffix(strings.TrimSpace(read[n-1].Text), ".")
	}
	if len(shows) > 0 {
		shows[0].Text = say.Lower(shows[0].Text)
	}

	r := append(append(read, Span{Text: ": "}), shows...)
	if wait := st.def.Verify.Wait; wait > 0 {
		r = append(r, Span{Text: " Give it " + seconds(wait.Seconds()) + "."})
	}

	return r, nil
}

// fillAvoid words what not to do and the reason. One that rests on what happened
// holds as long as the cause does: while others are open, it says so.
func (st step) fillAvoid(v values) (what, why Rich, err error) {
	if what, err = st.avoid.fill(v); err != nil || len(what) == 0 {
		return nil, nil, err
	}
	if why, err = st.why.fill(v); err != nil || len(why) == 0 {
		return what, nil, err
	}

	_, open := v["alternatives"]
	if open && v["confidence"].text != string(diagnose.Open) && st.happened {
		why[0].Text = say.Lower(why[0].Text)
		why = append(Rich{{Text: ifThisCause}}, why...)
	}

	return what, why, nil
}

const ifThisCause = "If it is this cause: "

// Worked says whether a step has worked, by a diagnosis made after it was done: its
// class is ruled out, or its verify condition holds already.
func (s *Set) Worked(c diagnose.Class, id string, fresh diagnose.Diagnosis) (bool, error) {
	b, ok := s.byClass[c]
	if !ok {
		return false, fmt.Errorf("no playbook for %s", c)
	}

	i := slices.IndexFunc(b.steps, func(st step) bool { return st.def.ID == id })
	isInserted := i < 0 && (isPollCheckStep(id) || readers.IsFirstStep(id)) // a user's playbook may hold that step itself
	if isAboutChange(id) || isInserted {
		return isRuledOut(fresh, c), nil
	}

	if i < 0 {
		return false, fmt.Errorf("the playbook of %s has no step %q", c, id)
	}
	if isRuledOut(fresh, c) {
		return true, nil
	}

	verify := b.steps[i].verify
	same := fresh
	same.Findings = slices.DeleteFunc(slices.Clone(fresh.Findings), func(f diagnose.Finding) bool { return f.Class != c })
	facts := factsOf(same)
	b.addAnswers(facts, b.settleQuestions(facts, nil))
	env := b.withConditions(facts).env()
	env["holds"] = func(class string) bool {
		return slices.ContainsFunc(fresh.Findings, func(f diagnose.Finding) bool { return string(f.Class) == class })
	}
	env["ruled_out"] = func(class string) bool { return isRuledOut(fresh, diagnose.Class(class)) }
	env["can_tell"] = func(class string) bool { return canTell(fresh, diagnose.Class(class)) }

	return verify != nil && holds(verify, env), nil
}

// isRuledOut says that a class was looked for with all that it takes, and isn't there.
func isRuledOut(d diagnose.Diagnosis, c diagnose.Class) bool {
	return canTell(d, c) && slices.ContainsFunc(d.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == c })
}

func canTell(d diagnose.Diagnosis, c diagnose.Class) bool {
	return !slices.ContainsFunc(d.BlindSpots, func(b diagnose.BlindSpot) bool { return slices.Contains(b.LeavesOpen, c) })
}
