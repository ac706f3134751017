package playbooks

import (
	"maps"
	"slices"

	"github.com/expr-lang/expr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Next returns the first step of the primary finding's playbook that applies
// and whose id is not in done. ok is false when there is none: no playbook, or
// everything is done.
func (s *Set) Next(d diagnose.Diagnosis, done []string) (*richtext.Step, bool) {
	progress := s.findProgress(d, wording.Situation{}, done)
	return findFirstOpen(s.listSteps(d, progress.situation), progress.done)
}

func findFirstOpen(steps []richtext.Step, done []string) (*richtext.Step, bool) {
	for _, step := range steps {
		if !step.IsDone(done) {
			return &step, true
		}
	}
	return nil, false
}

// Steps returns the steps that apply to the primary finding, in order, with
// their values filled in. A diagnosis from logs alone has few values. Where that leaves no
// step, the steps are those that would decide the cause.
func (s *Set) Steps(d diagnose.Diagnosis) []richtext.Step {
	return s.listSteps(d, s.findProgress(d, wording.Situation{}, nil).situation)
}

// Fill returns v with the step to show next, all steps and the impact set from
// its diagnosis. done are the ids of the steps already done. Without a
// diagnosis v comes back with none.
func (s *Set) Fill(v wording.View, done []string) wording.View {
	v.Step = nil
	v.Steps = nil
	v.Impact = ""
	wording.SetPrevention(&v, nil)
	wording.SetSpringAdvice(&v, nil)
	wording.SetCandidates(&v, richtext.Detail{})

	if v.Diagnosis == nil {
		return v
	}

	s = s.forOwnerOf(*v.Diagnosis)
	progress := s.findProgress(*v.Diagnosis, v.Situation, done)
	v.Situation, done = progress.situation, progress.done

	v.Steps = s.listSteps(*v.Diagnosis, v.Situation)
	v.Step, _ = findFirstOpen(v.Steps, done)

	switch {
	case v.Step == nil:
	case v.Step.Question != nil:
		richtext.TraitsOf(v.Step).Outcomes = s.listOutcomes(*v.Step, v, done)
	case v.Diagnosis.Primary().Basis == diagnose.BasisLogs:
		richtext.TraitsOf(v.Step).Outcomes.Lines = s.listFurtherSteps(v, done)
	}

	wording.SetCandidates(&v, s.summariseCandidates(v))

	if book := s.byClass.get(v.Diagnosis.Primary().Class); book != nil {
		v.Impact = book.Impact
		wording.SetPrevention(&v, readParagraphs(book.Runbook.Prevent))
		if facts := factsOf(*v.Diagnosis); facts.isSpring() && facts.mayBeSpring() {
			wording.SetSpringAdvice(&v, readParagraphs(book.Runbook.Spring))
		}
	}

	return v
}

// listSteps numbers the playbook's steps that apply, together with those that no playbook holds: the first step for a
// kind of reader, the question about a consumer's log, the step about a change, and the one after a last question.
func (s *Set) listSteps(diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	s = s.forOwnerOf(diagnosis)
	wording.ExtraFactsOf(&situation).Team = s.team

	finding := diagnosis.Primary()
	if step, ok := adviceStep(finding); ok {
		return []richtext.Step{step}
	}
	if step, ok := findLogStep(finding); ok {
		noteMissingOffsets(&step, diagnosis)
		return []richtext.Step{step}
	}

	book := s.byClass.get(finding.Class)
	_, isFixed := finding.Fact(eviction.FactFixed)
	if book == nil || isFixed {
		return nil
	}

	steps := book.fillSteps(diagnosis, situation)
	steps = s.replaceProcessCheck(steps, diagnosis, situation)
	steps = s.continueWithCrashLoop(steps, diagnosis, situation)

	readerStep, hasReaderStep := book.findReaderStep(diagnosis)
	if hasReaderStep {
		steps = slices.Insert(steps, 0, readerStep)
	}

	if len(steps) == 0 && finding.Basis == diagnose.BasisLogs {
		if undecided := s.byClass.get(diagnose.Undecided); undecided != nil {
			steps = undecided.fillSteps(diagnosis, situation)
		}
	}

	steps, hadPollTimeout := s.addLogQuestion(steps, book, diagnosis, situation)
	steps = addChangeStep(steps, diagnosis, hadPollTimeout)
	steps = book.addStepAfterLastQuestion(steps, diagnosis)

	for i := range steps {
		s.addSiteCommand(&steps[i], diagnosis, situation)
		noteMissingOffsets(&steps[i], diagnosis)
		steps[i].View.Number = i + 1
		steps[i].View.Of = len(steps)
	}

	return steps
}

// fillSteps returns the playbook's steps that apply, with their values filled in. A step that needs an unknown value,
// other than the consumer's name, doesn't apply.
func (b *playbook) fillSteps(diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	facts, settled := b.prepareFacts(diagnosis, situation)

	var steps []richtext.Step
	for _, candidate := range b.followPath(facts, settled) {
		if settled.makeNeedless(candidate.def) {
			continue
		}

		if filled, applies := b.fillStep(candidate, facts, diagnosis); applies {
			steps = append(steps, filled)
		}
	}

	return steps
}

// prepareFacts returns all that the playbook's steps can go by.
func (b *playbook) prepareFacts(diagnosis diagnose.Diagnosis, situation wording.Situation) (values, settledAnswers) {
	facts := collectFacts(situation, diagnosis)
	facts.takeLogAnswer(diagnosis, situation)
	facts.takeHangAnswer(situation.Answers)

	// Typed facts go by people's answers, and may answer further questions themselves.
	b.addAnswers(facts, b.settleQuestions(facts, situation.Answers))
	facts.deriveTyped(b.Class, diagnosis)
	maps.Copy(facts, wording.ExtraFactsOf(&situation).Examples)

	settled := b.settleQuestions(facts, situation.Answers)
	b.addAnswers(facts, settled)

	return b.withConditions(facts), settled
}

// fillStep words a step for the client's library, protocol and kind of reader, and reports whether it applies.
func (b *playbook) fillStep(candidate step, facts values, diagnosis diagnose.Diagnosis) (richtext.Step, bool) {
	finding := diagnosis.Primary()

	worded := candidate.in(libraryOf(facts), facts.protocol())
	worded, stepFacts := worded.doubleUnknownLimit(facts, diagnosis).completeLongerTimeout(facts)
	if caveat := candidate.describeProtocolCaveat(facts); caveat != "" {
		worded.tells = putFirst(caveat, worded.tells) // a long line is cut at its end
	}

	worded, fitsReader := b.fitToReader(worded, findReader(finding))
	if !fitsReader {
		return richtext.Step{}, false
	}

	filled, applies := worded.fitToSpring(stepFacts).withRestartRemedy(stepFacts).fill(stepFacts, b, diagnosis.Connection)
	if !applies {
		return richtext.Step{}, false
	}

	worded.noteOthersInScope(&filled, finding.Scope, stepFacts)
	noteSpringProperty(&filled, stepFacts)
	b.addHangChoices(&filled, stepFacts)

	return filled, true
}

// withConditions returns a copy of the facts with the playbook's named conditions added. A condition that needs a
// missing fact is missing as well: neither it nor its opposite holds.
func (b *playbook) withConditions(facts values) values {
	facts = maps.Clone(facts)
	env := facts.env()

	for name, condition := range b.conditions {
		delete(facts, name) // a condition hides a fact of the same name, even if it can't be evaluated

		result, err := expr.Run(condition, env)
		if err == nil {
			facts[name] = truth(result == true)
		}
	}

	return facts
}
