package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on what to do, and what not to.

// HeadingPrevent stands above how to keep the trouble away, in an answer and in a runbook.
const HeadingPrevent = "To prevent it"

// asksForStep reports whether a question is about what else to do.
func asksForStep(q question.Question) bool {
	switch q.Kind {
	case question.Next, question.Steps, question.Should, question.Rights, question.Risk:
		return true
	default:
		return false
	}
}

// listRemaining returns the steps from the next one on.
func (a answerer) listRemaining() []richtext.Step {
	next := a.view.Step
	if next == nil {
		return nil
	}

	i := slices.IndexFunc(a.view.Steps, func(s richtext.Step) bool { return s.ID == next.ID })
	if i < 0 {
		return nil
	}

	return a.view.Steps[i:]
}

// awaitsConfirmation reports whether the trouble looks over or a fix was made, so that only time can tell more.
func (a answerer) awaitsConfirmation() bool {
	return a.status == statusBetter || a.view.History.Fix.wasMade() || a.view.isCheckingFix()
}

func (a answerer) answerNext() reply {
	if step := a.step(); step != nil {
		answer := reply{withNext: true, avoid: buildAvoidLine(a.view, a.finding)}
		answer.details.addLine("To check it:", step.Verify)
		return answer
	}

	switch {
	case a.isOver() && a.hasStep:
		return replyWith("It is over. Follow up in working hours.").andNext()
	case a.isOver():
		return replyWith("Nothing to do now: it is over.")
	case a.awaitsConfirmation():
		return replyWith("Wait: I'm checking whether the problem stays away.")
	case a.isHarmless():
		return replyWith("Nothing to do.", a.headline())
	}

	return replyWith("I don't know what else to try: I have no step left, and it isn't over.", a.describeOwner())
}

// answerSteps lists the remaining steps by their titles, and how to prevent the trouble.
func (a answerer) answerSteps() reply {
	remaining := a.listRemaining()
	if len(remaining) == 0 || (a.step() == nil && !a.isOver()) {
		return a.answerNext()
	}

	answer := replyWith("These are the steps, in order. More on the card has their commands.")
	if a.isOver() {
		answer = replyWith("It is over. These are the steps for its cause.")
	}
	if len(a.view.Alerts) > 0 {
		answer.lead = append(answer.lead, richtext.LinkTo(a.view.Alerts[0].RunbookURL, " The alert's runbook ▸")...)
	}

	var lines []richtext.Rich
	for _, step := range remaining {
		lines = append(lines, slices.Concat(numberedTitle(step.View), richtext.T(" ("+step.Safety.Words()+")")))
	}

	answer.details.addList("Steps", lines)
	answer.details.addList(HeadingPrevent, a.view.prevent)
	return answer
}

// DescribeDont returns a step's Don't with its whole reason.
func DescribeDont(step richtext.Step) richtext.Rich {
	warning := richtext.WithPeriod(slices.Clone(step.View.Avoid))
	return richtext.JoinSentences(warning, step.View.Why)
}

// answerAvoid lists the Don'ts of the remaining steps.
func (a answerer) answerAvoid() reply {
	var lines []richtext.Rich
	for i, step := range a.listRemaining() {
		// A later step's Don't that names no remedy makes sense only beside that step.
		standsAlone := i == 0 || len(richtext.TraitsOf(&step).WarnsOf) > 0
		if len(step.View.Avoid) == 0 || !standsAlone {
			continue
		}

		if line := DescribeDont(step); !containsLine(lines, line) {
			lines = append(lines, line)
		}
	}

	if len(lines) == 0 {
		return replyWith("I know of no particular mistake for this cause. Don't reset offsets or delete anything on a guess.")
	}
	return reply{lead: lines[0]}.andList("Also", richtext.First(MaxReasons, lines[1:]))
}

// answerVerify says how one sees that the card's step has worked.
func (a answerer) answerVerify() reply {
	step := a.step()
	if step == nil || len(step.Verify) == 0 {
		return a.asOpenQuestion().answerFixed()
	}

	return reply{lead: richtext.JoinSentences(step.Verify, richtext.T("Press Done → next on the card, and I'll check it too."))}
}

var rightsBySafety = map[richtext.Safety]string{
	richtext.Look:         "The next step only reads.",
	richtext.ChangeClient: "The next step changes the application, and needs no admin permissions in Kafka.",
	richtext.ChangeBroker: "The next step needs admin permissions in Kafka.",
	richtext.Restart:      "The next step needs access to the process that it restarts.",
}

// answerRights says which access the card's step needs.
func (a answerer) answerRights() reply {
	step := a.step()
	if step == nil {
		return a.answerNext()
	}

	return replyWith(rightsBySafety[step.Safety], "If you can't do it, pass this thread on.", a.describeOwner()).andNext()
}

var risksBySafety = map[richtext.Safety]string{
	richtext.Look:         "The next step only reads.",
	richtext.ChangeClient: "The next step changes the application: deploying it restarts consumers, and rebalances the group.",
	richtext.ChangeBroker: "The next step changes the cluster, so it isn't without risk.",
	richtext.Restart:      "The next step starts or restarts a process, so it isn't without risk.",
}

// answerRisk says what the card's step can disturb.
func (a answerer) answerRisk() reply {
	step := a.step()
	if step == nil {
		return a.answerNext()
	}

	return reply{lead: richtext.T(risksBySafety[step.Safety]), withNext: true, avoid: buildAvoidLine(a.view, a.finding)}
}

// answerDid is for somebody who says that they have done something. That starts a new check, so the answer begins
// with what it has found.
func (a answerer) answerDid() reply {
	status := a.answerStatus()
	if a.step() == nil {
		return status
	}

	hint := "If you did the card's step, press Done → next."
	if a.view.Step.Question != nil {
		hint = "If you made the card's check, answer it there."
	}

	return reply{lead: richtext.JoinSentences(status.lead, richtext.T(hint))}
}

// answerDoIt is for somebody who asks the bot to do a step itself.
func (answerer) answerDoIt() reply {
	return replyWith("I can't: I only read, and never change or restart anything.").andNext()
}
