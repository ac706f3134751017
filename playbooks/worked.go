package playbooks

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Worked says whether a step has worked, by a diagnosis made after it was done: its
// class is ruled out, or its verify condition holds already.
func (s *Set) Worked(c diagnose.Class, id string, fresh diagnose.Diagnosis) (bool, error) {
	book := s.byClass.get(c)
	if book == nil {
		return false, fmt.Errorf("no playbook for %s", c)
	}

	found, isInPlaybook := book.findStep(id)

	// The steps that listSteps inserts have no verify condition. A user's playbook may hold one of them itself.
	_, followsAnswer := s.findStepAfterAnswer(id)
	isShared := isLogQuestionStep(id) || wording.IsReaderStep(id) || id == afterLastQuestionID
	isInserted := !isInPlaybook && (followsAnswer || isShared)
	if wording.IsAboutChange(id) || isInserted {
		return isRuledOut(fresh, c), nil
	}

	if !isInPlaybook {
		return false, fmt.Errorf("the playbook of %s has no step %q", c, id)
	}
	if isRuledOut(fresh, c) {
		return true, nil
	}

	return book.isVerified(found, c, fresh), nil
}

// isVerified reports whether a step has a verify condition that holds in a fresh diagnosis. The condition sees the
// facts of the class's own finding, which may no longer be the first.
func (b *playbook) isVerified(st step, class diagnose.Class, fresh diagnose.Diagnosis) bool {
	if st.verify == nil {
		return false
	}

	ofClass := fresh
	ofClass.Findings = richtext.Without(fresh.Findings, func(f diagnose.Finding) bool { return f.Class != class })

	facts := factsOf(ofClass)
	if len(ofClass.Findings) > 0 {
		facts.deriveTyped(class, ofClass)
	}

	b.addAnswers(facts, b.settleQuestions(facts, nil))

	env := b.withConditions(facts).env()
	env["holds"] = func(name string) bool {
		return slices.ContainsFunc(fresh.Findings, func(f diagnose.Finding) bool { return string(f.Class) == name })
	}
	env["ruled_out"] = func(name string) bool { return isRuledOut(fresh, diagnose.Class(name)) }
	env["can_tell"] = func(name string) bool { return canTell(fresh, diagnose.Class(name)) }

	return holds(st.verify, env)
}

// isRuledOut reports whether a class was looked for with all the evidence that it takes, and isn't there.
func isRuledOut(diagnosis diagnose.Diagnosis, class diagnose.Class) bool {
	isClass := func(r diagnose.RuledOut) bool { return r.Class == class }
	return canTell(diagnosis, class) && slices.ContainsFunc(diagnosis.RuledOut, isClass)
}

// canTell reports whether no blind spot leaves a class open.
func canTell(diagnosis diagnose.Diagnosis, class diagnose.Class) bool {
	leavesOpen := func(b diagnose.BlindSpot) bool { return slices.Contains(b.LeavesOpen, class) }
	return !slices.ContainsFunc(diagnosis.BlindSpots, leavesOpen)
}
