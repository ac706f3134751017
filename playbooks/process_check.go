package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// A session timeout becomes a dead process once its consumer stays away, and both playbooks check whether it runs.
// Somebody who has answered that isn't sent to look again.

const (
	processQuestionID = "find-the-process"
	restartQuestionID = "ask-about-a-restart"
	processCheckID    = "find-why-it-died"
)

// stepAfterProcessAnswer has the session timeout's step for each answer to "Is it running?".
var stepAfterProcessAnswer = map[diagnose.Answer]string{diagnose.Yes: "dump-the-process", diagnose.No: "start-the-process"}

// replaceProcessCheck puts the step that follows from an answer in the place of a dead process's check.
func (s *Set) replaceProcessCheck(steps []richtext.Step, diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	check := slices.IndexFunc(steps, func(st richtext.Step) bool { return st.ID == processCheckID })
	if check < 0 {
		return steps
	}

	wanted := []string{stepAfterProcessAnswer[situation.Answers[processQuestionID]]}
	if hasChosenRestart(diagnosis, situation) {
		wanted = []string{"start-the-process", "end-the-crashes"}
	}

	for _, next := range s.borrowSteps(diagnose.SessionTimeout, diagnosis, situation) {
		if slices.Contains(wanted, next.ID) {
			repeatsIt := func(later richtext.Step) bool { return later.Title == next.Title }

			return slices.Concat(steps[:check], []richtext.Step{next}, slices.DeleteFunc(steps[check+1:], repeatsIt))
		}
	}

	return steps
}

func hasChosenRestart(diagnosis diagnose.Diagnosis, situation wording.Situation) bool {
	return readLogAnswer(factsOf(diagnosis), diagnosis.Primary(), situation.Answers).sign == signRestart
}

// continueWithCrashLoop has a crash loop's steps follow the answer that a process has ended, where sessions keep running
// out at one offset. They count as the session timeout's, since they have worked when that is gone.
func (s *Set) continueWithCrashLoop(steps []richtext.Step, diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	finding := diagnosis.Primary()
	_, isAtOneOffset := finding.Fact("offset")
	if finding.Class != diagnose.SessionTimeout || !isAtOneOffset {
		return steps
	}

	isSaidToHaveEnded := situation.Answers[restartQuestionID] == diagnose.Yes || situation.Answers[processQuestionID] == diagnose.No
	hasEnded := isSaidToHaveEnded || hasChosenRestart(diagnosis, situation)
	if !hasEnded || findProcessFate(factsOf(diagnosis)) == fateLived { // a log or a counter outranks the answer
		return steps
	}

	steps = slices.DeleteFunc(steps, func(st richtext.Step) bool { return st.ID != restartQuestionID && st.ID != processQuestionID })

	return append(steps, s.borrowSteps(diagnose.CrashLoop, diagnosis, situation)...)
}
