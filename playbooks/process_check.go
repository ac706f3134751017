package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A session timeout becomes a dead process once its consumer stays away, and both playbooks check whether it runs.
// Somebody who has answered that isn't sent to look again.

const (
	processQuestionID = "find-the-process"
	processCheckID    = "find-why-it-died"
)

// stepAfterProcessAnswer has the session timeout's step for each answer to "Is it running?".
var stepAfterProcessAnswer = map[diagnose.Answer]string{diagnose.Yes: "dump-the-process", diagnose.No: "start-the-process"}

// replaceProcessCheck puts the step that follows from the answer in the place of a dead process's check.
func (s *Set) replaceProcessCheck(steps []Step, diagnosis diagnose.Diagnosis, situation Situation) {
	nextID, isAnswered := stepAfterProcessAnswer[situation.Answers[processQuestionID]]
	check := slices.IndexFunc(steps, func(st Step) bool { return st.ID == processCheckID })
	if !isAnswered || check < 0 {
		return
	}

	book := s.byClass.get(diagnose.SessionTimeout)
	if book == nil {
		return
	}

	for _, next := range book.fillSteps(diagnosis, situation) {
		if next.ID == nextID {
			next.Playbook = steps[check].Playbook
			steps[check] = next
		}
	}
}
