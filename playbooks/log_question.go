package playbooks

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// A poll timeout, a late SyncGroup, a crash, a network failure and a pause look alike to Kafka, and each has another fix.
// The consumer's log tells them apart, so one question about it comes first, whichever class leads.

const (
	logQuestionID = eviction.StepLogQuestion
	// withoutLogID follows Can't tell.
	withoutLogID = "look-without-the-log"

	// In a poll timeout's own playbook, the question takes the place of these steps.
	confirmPollID   = eviction.StepConfirmPoll
	anotherReasonID = "look-for-another-reason"
	// formerPollCheckID asked only about a poll timeout. Incidents may have stored its answer.
	formerPollCheckID = eviction.StepFormerPollCheck
)

// isLogQuestionStep reports whether an id is one that comes with the question, or did in an earlier release.
func isLogQuestionStep(id string) bool {
	return slices.Contains([]string{logQuestionID, withoutLogID, formerPollCheckID, "dump-the-late-consumer", "shorten-the-polls"}, id)
}

// addLogQuestion puts the question among a class's steps while it is needed, and the steps for its answer after it.
func (s *Set) addLogQuestion(steps []richtext.Step, book *playbook, diagnosis diagnose.Diagnosis, situation wording.Situation) (_ []richtext.Step, hadPollTimeout bool) {
	finding := diagnosis.Primary()
	facts := factsOf(diagnosis)

	isHarmless := wording.Urgency(finding) == diagnose.NothingToDo && !eviction.HasRecovered(finding)
	if isHarmless || !book.takesSharedStep(logQuestionID) || !book.takesSharedStep(formerPollCheckID) {
		return steps, false
	}

	answer := readLogAnswer(facts, finding, situation.Answers)
	if answer.sign == signUnknown && !answer.isNeeded {
		return steps, false
	}

	isOwnPollTimeout := finding.Class.Trigger() == diagnose.PollInterval

	var before []richtext.Step
	if isOwnPollTimeout {
		place := slices.IndexFunc(steps, book.givesWayToLogQuestion)
		if place < 0 && !answer.isChosen {
			return steps, false
		}

		before = slices.Clone(steps[:max(0, place)])
		steps = slices.DeleteFunc(steps[len(before):], book.givesWayToLogQuestion)
	}

	hadPollTimeout = answer.sign == signPollTimeout && !isOwnPollTimeout
	switch {
	case hadPollTimeout:
		steps = s.listPollTimeoutSteps(diagnosis, situation)
	case answer.sign == signSyncRejected && finding.Class.Trigger() != diagnose.JoinSyncRace:
		steps = slices.Concat(s.borrowSteps(diagnose.JoinSyncRace, diagnosis, situation), book.keepUsersSteps(steps))
	case answer.sign.contradicts(finding.Class):
		steps = slices.Concat(s.borrowSteps(diagnose.SessionTimeout, diagnosis, situation), book.keepUsersSteps(steps))
	}

	if !answer.isChosen && !answer.isNeeded {
		return slices.Concat(before, steps), hadPollTimeout
	}

	return slices.Concat(before, book.askAboutLog(answer, facts, diagnosis, steps)), hadPollTimeout
}

// givesWayToLogQuestion reports whether a step asks what the question does. One that a user has reworded stays.
func (b *playbook) givesWayToLogQuestion(filled richtext.Step) bool {
	written, _ := b.findStep(filled.ID)

	return (filled.ID == confirmPollID || filled.ID == anotherReasonID) && !written.isOwn
}

// keepUsersSteps returns the steps that a user has added or reworded.
func (b *playbook) keepUsersSteps(steps []richtext.Step) []richtext.Step {
	return richtext.Without(steps, func(filled richtext.Step) bool {
		written, _ := b.findStep(filled.ID)

		return !written.isOwn
	})
}

// askAboutLog puts the question before the steps. Without an answer, the next step is one that only looks.
func (b *playbook) askAboutLog(answer logAnswer, facts values, diagnosis diagnose.Diagnosis, steps []richtext.Step) []richtext.Step {
	question, applies := b.fillLogQuestion(answer, facts, diagnosis.Connection)
	if !applies {
		return steps
	}

	// An undecided finding's own steps would ask for the log again.
	goesOnSafely := len(steps) > 0 && !steps[0].MayFix() && (b.Class != diagnose.Undecided || steps[0].Question != nil)
	if answer.isChosen || goesOnSafely {
		return slices.Insert(steps, 0, question)
	}

	look, _ := loadInsertedSteps().withoutLog.withTimeOfLoss(facts).fill(facts, b, diagnosis.Connection) // it needs no further fact

	return slices.Insert(steps, 0, question, look)
}

func (b *playbook) fillLogQuestion(answer logAnswer, facts values, conn diagnose.Connection) (richtext.Step, bool) {
	question := loadInsertedSteps().logQuestion.in(libraryOf(facts), facts.protocol()).withTimeOfLoss(facts)
	question.tells = joinLogHints(answer.possible)
	question.command = completeLogCommand(question.command, facts)
	question.outlivesCommand = true // the pod is often unknown

	var pollLineLimits richtext.Rich
	if slices.Contains(answer.possible, signPollTimeout) {
		pollLineLimits = facts.describePollLineLimits()
	}

	question.text = question.text.insert(map[string]richtext.Rich{"line_limits": pollLineLimits})

	filled, applies := question.fill(facts, b, conn)

	// Can't tell to a former step was said of the same log. After a No, the rest of the question is still open.
	traits := richtext.TraitsOf(&filled)
	if !answer.deniesPollTimeout {
		traits.Was = []string{formerPollCheckID, confirmPollID}
	}

	for _, sign := range answer.possible {
		filled.Choices = append(filled.Choices, sign.toChoice())
		traits.Was = append(traits.Was, sign.toChoice().ID)
	}

	return filled, applies
}

// joinLogHints says how to recognise those of the signs whose labels don't say enough.
func joinLogHints(signs []logSign) (joined template) {
	for _, sign := range signs {
		hint := loadInsertedSteps().logHints[sign]
		if len(joined) > 0 && len(hint) > 0 {
			joined = append(joined, segment{text: " "})
		}

		joined = append(joined, hint...)
	}

	return joined
}

// logLeadIn is how much of a log is shown from before the consumer fell silent, so that a gap stands out.
const logLeadIn = 2 * time.Minute

// completeLogCommand makes the kubectl command begin shortly before the loss, in the container that ran then. It returns
// nil without the time, and for a pod that may be gone.
func completeLogCommand(command template, facts values) template {
	droppedAt, err := time.Parse(time.RFC3339Nano, facts["dropped_at"].Original)
	wasRestarted := facts.has("end_reason")
	mayBeGone := facts.has("pod_gone") || (facts.has("ended") && !wasRestarted)
	if err != nil || mayBeGone {
		return nil
	}

	session := time.Duration(cmp.Or(facts["session_timeout_seconds"].Number, defaultSession)) * time.Second
	from := droppedAt.Add(-session - logLeadIn).Truncate(time.Minute)

	options := "--since-time=" + from.UTC().Format(time.RFC3339)
	if wasRestarted {
		options += " --previous --ignore-errors" // a sidecar that never restarted has no previous log
	}

	return command.insert(map[string]richtext.Rich{"log_options": richtext.T(options)})
}

// withTimeOfLoss returns a step that does without the time where it is unknown, as it may be in a log.
func (st step) withTimeOfLoss(facts values) step {
	if !facts.has("dropped_at") {
		st.title = st.title.insert(map[string]richtext.Rich{"dropped_at": richtext.T("its eviction")})
	}

	return st
}

// describePollLineLimits says when a poll timeout's line, or its absence, proves nothing.
func (v values) describePollLineLimits() richtext.Rich {
	text := richtext.T("A frozen process logs that line as it wakes, which counts as a gap. A failed commit's stock text proves nothing. ")

	for _, other := range v.listPossibleProfiles(clients.Profile.MayHavePollTimer) {
		if line := other.Log.PollTimeout; !line.OwnTimer {
			text = append(text,
				richtext.Span{Text: other.Name + " logs only "},
				richtext.Span{Text: line.Words, Style: richtext.Code},
				richtext.Span{Text: ", as it does at a shutdown, and nothing for a static member. "})
		}
	}

	return text
}

func (s *Set) listPollTimeoutSteps(diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	finding := diagnosis.Primary()
	isStatic := func(other diagnose.Alternative) bool { return other.Class == diagnose.PollIntervalStatic }

	class := diagnose.PollInterval
	if slices.ContainsFunc(finding.Alternatives, isStatic) {
		class = diagnose.PollIntervalStatic
	}

	// The answer has settled the cause, so no warning depends on it any more.
	finding.Alternatives = nil
	diagnosis.Findings = append([]diagnose.Finding{finding}, diagnosis.Findings[1:]...)

	return s.borrowSteps(class, diagnosis, situation)
}

// borrowSteps fills a class's playbook from another class's finding. The steps count as the finding's, since they have
// worked when it is gone.
func (s *Set) borrowSteps(class diagnose.Class, diagnosis diagnose.Diagnosis, situation wording.Situation) []richtext.Step {
	book := s.byClass.get(class)
	if book == nil {
		return nil
	}

	steps := book.fillSteps(diagnosis, situation)
	for i := range steps {
		steps[i].Playbook = diagnosis.Primary().Class
	}

	return steps
}

// findStepAfterAnswer returns a step that another class may have offered after an answer.
func (s *Set) findStepAfterAnswer(id string) (step, bool) {
	lenders := []diagnose.Class{
		diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.SessionTimeout, diagnose.CrashLoop, diagnose.JoinSyncRace,
	}

	for _, class := range lenders {
		if book := s.byClass.get(class); book != nil {
			if found, exists := book.findStep(id); exists {
				return found, true
			}
		}
	}

	return step{}, false
}
