package playbooks

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/remedy"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The answers on what to do, and what not to.

// listRemaining has the steps from the next one on.
func (a answerer) listRemaining() []Step {
	i := slices.IndexFunc(a.view.Steps, func(s Step) bool { return a.view.Step != nil && s.ID == a.view.Step.ID })
	if i < 0 {
		return nil
	}
	return a.view.Steps[i:]
}

func (a answerer) answerNext() reply {
	switch s := a.step(); {
	case s != nil:
		r := reply{withNext: true, avoid: buildAvoidLine(a.view, a.finding)}
		r.details.addLine("To check it:", s.Verify)
		return r
	case a.isOver() && a.hasStep:
		return replyWith("It is over. Follow up in working hours.").andNext()
	case a.isOver():
		return replyWith("Nothing to do now: it is over.")
	case a.stage == stageBetter || a.view.Course.Fix.wasMade():
		return replyWith("Wait: I'm checking whether the problem stays away.")
	case a.isHarmless():
		return replyWith("Nothing to do.", a.headline())
	}

	return replyWith("I don't know what else to try: I have no step left, and it isn't over.", a.describeOwner())
}

func (a answerer) answerSteps() reply {
	var lines []Rich
	for _, s := range a.listRemaining() {
		lines = append(lines, slices.Concat(T(fmt.Sprintf("%d. ", s.View.Number)), s.View.cloneTitle(), T(" ("+s.Safety.Words()+")")))
	}

	if len(lines) == 0 || (a.step() == nil && !a.isOver()) {
		return a.answerNext()
	}

	r := replyWith("These are the steps, in order. More on the card has their commands.")
	if a.isOver() {
		r = replyWith("It is over. These are the steps for its cause.")
	}

	for _, alert := range first(1, a.view.Alerts) {
		r.lead = append(r.lead, linkTo(alert.RunbookURL, " The alert's runbook ▸")...)
	}

	return r.andList("Steps", lines).andList(headingPrevent, readParagraphs(a.view.prevent))
}

// describeDont is a step's Don't with its whole reason.
func describeDont(s Step) Rich {
	return joinSentences(withPeriod(slices.Clone(s.View.Avoid)), s.View.Why)
}

func (a answerer) answerAvoid() reply {
	var lines []Rich
	for i, s := range a.listRemaining() {
		// A later step's Don't without a remedy makes sense only beside that step.
		if len(s.View.Avoid) > 0 && (i == 0 || len(s.warnsOf) > 0) && !slices.ContainsFunc(lines, func(r Rich) bool { return r.String() == describeDont(s).String() }) {
			lines = append(lines, describeDont(s))
		}
	}

	if len(lines) == 0 {
		return replyWith("I know of no particular mistake for this cause. Don't reset offsets or delete anything on a guess.")
	}

	return reply{lead: lines[0]}.andList("Also", first(maxReasons, lines[1:]))
}

func (a answerer) answerVerify() reply {
	if s := a.step(); s != nil && len(s.Verify) > 0 {
		return reply{lead: joinSentences(s.Verify, T("Press Done → next on the card, and I'll check it too."))}
	}
	return a.asOpenQuestion().answerFixed()
}

func (a answerer) answerRights() reply {
	s := a.step()
	if s == nil {
		return a.answerNext()
	}

	needs := map[Safety]string{
		Look: "The next step only reads.", ChangeClient: "The next step changes the application, and needs no admin permissions in Kafka.",
		ChangeBroker: "The next step needs admin permissions in Kafka.", Restart: "The next step needs access to the process that it restarts.",
	}

	return replyWith(needs[s.Safety], "If you can't do it, pass this thread on.", a.describeOwner()).andNext()
}

func (a answerer) answerRisk() reply {
	s := a.step()
	if s == nil {
		return a.answerNext()
	}

	risks := map[Safety]string{
		Look: "The next step only reads.", ChangeClient: "The next step changes the application: deploying it restarts consumers, and rebalances the group.",
		ChangeBroker: "The next step changes the cluster, so it isn't without risk.", Restart: "The next step starts or restarts a process, so it isn't without risk.",
	}

	return reply{lead: T(risks[s.Safety]), withNext: true, avoid: buildAvoidLine(a.view, a.finding)}
}

// answerDid follows a new check, so it begins with what that has found.
func (a answerer) answerDid() reply {
	r := a.answerStatus()
	if a.step() == nil {
		return r
	}

	hint := "If you did the card's step, press Done → next."
	if a.view.Step.Question != nil {
		hint = "If you made the card's check, answer it there."
	}

	return reply{lead: joinSentences(r.lead, T(hint))}
}

// findStep returns the first of the steps whose list has a remedy that fits.
func findStep(steps []Step, list func(Step) []remedy.Remedy, fits func(remedy.Remedy) bool) (Step, bool) {
	for _, s := range steps {
		if slices.ContainsFunc(list(s), fits) {
			return s, true
		}
	}
	return Step{}, false
}

func (s Step) listAdvised() []remedy.Remedy { return s.does }
func (s Step) listWarned() []remedy.Remedy  { return s.warnsOf }

// answerShould gives the step that does what is asked, or the Don't that warns of it. It says
// yes only to the card's own step.
func (a answerer) answerShould() reply {
	steps := a.listRemaining()
	asked := a.Remedy
	if asked.Action == "" {
		r := a.answerNext()
		r.lead = joinSentences(T("I don't know: I can't match that to a step or a Don't."), r.lead)
		return r
	}

	step, advised := findStep(steps, Step.listAdvised, asked.Includes)
	warning, warned := findStep(steps, Step.listWarned, asked.Includes)
	if !advised && !warned && asked.Setting != "" { // a setting stays wrong when its step is done
		warning, warned = findStep(a.view.Steps, Step.listWarned, asked.Includes)
	}

	if !advised {
		step, _ = findStep(steps, Step.listAdvised, asked.Resembles)
	}

	var r reply
	switch isNext := step.ID != "" && step.ID == steps[0].ID; {
	case a.mayMissMember() && (asked.Action == remedy.RestartConsumer || asked.Action == remedy.RestartGroup):
		return replyWith("Only the lost consumer, if it still hangs or is down: I didn't see it rejoin. The group itself keeps up.")
	case a.step() == nil && (a.isOver() || a.stage == stageBetter || a.view.Course.Fix.wasMade()):
		r = a.answerNext()
		r.lead = joinSentences(T(say.Upper(asked.Words())+" isn't needed now."), r.lead)
		if advised {
			r.details.addLine("If it comes back:", withPeriod(step.View.cloneTitle()))
		}

		return r
	case advised && isNext && a.step() != nil && !(warned && warning.ID == step.ID): // its own Don't says what comes first
		r = replyWith(a.chooseWording("Yes, in this way:", "That is the next step:")).andNext()
	case asked.Action == remedy.Wait:
		return a.asOpenQuestion().answerSleep()
	case warned:
		r = reply{lead: describeDont(warning), withNext: true}
		if a.Form == question.Direct {
			r.lead = joinSentences(T(describeRefusal(warning, advised)), r.lead)
		}
	case advised && a.step() != nil:
		r = reply{lead: slices.Concat(T(fmt.Sprintf("Try the step below first. What you ask is step %d: “", step.View.Number)), step.View.cloneTitle(), T("”.")), withNext: true}
	case isNext && a.step() != nil && (asked.Setting == "" || !slices.ContainsFunc(step.does, asked.Opposes)):
		r = replyWith("Only in this way:").andNext()
	default:
		r = a.answerUnadvised()
	}

	if step.ID != "" && step.ID != steps[0].ID && a.step() != nil {
		text := step.View.Text
		if warned || !advised { // its text explains a command that isn't shown
			text = withPeriod(step.View.cloneTitle())
		}

		r.details.addLine(fmt.Sprintf("Later, at step %d:", step.View.Number), text)
		if step.View.Command != "" && advised && !warned {
			r.details.addList("Its command", []Rich{{{Text: step.View.Command, Style: Code}}})
		}
	}

	if near, ok := findStep(steps, Step.listWarned, asked.Resembles); ok && !warned && ((r.withNext && near.ID == steps[0].ID) || !advised) {
		r.avoid = describeDont(near)
	}

	return r
}

func describeRefusal(warning Step, laterStep bool) string {
	switch {
	case laterStep:
		return "Not yet."
	case len(warning.View.Why) > 0 && warning.View.Why[0].Text == ifThisCause:
		return "Probably not."
	}
	return "No."
}

// answerUnadvised is for a remedy that no remaining step names.
func (a answerer) answerUnadvised() reply {
	asked := a.Remedy
	_, done := findStep(a.view.Steps[:len(a.view.Steps)-len(a.listRemaining())], Step.listAdvised, asked.Includes)
	switch {
	case done:
		return replyWith("That step is marked as done, or as skipped.").andNext()
	case a.isHarmless() && a.finding.Class != diagnose.Quiet:
		return replyWith(a.confirm(false, asked.Words()+" isn't needed: there is nothing to do."), a.headline())
	case asked.Action == remedy.DumpThreads:
		return replyWith("You can: a thread dump only reads, though it isn't among the steps for this cause.").andNext()
	case asked.Action == remedy.RollBack && !a.findDeploy().IsZero():
		return replyWith("It may help:", a.subject(), "was deployed at about", say.Clock(a.findDeploy())+", just before this began.").andNext()
	case !a.finding.Class.Decides():
		return replyWith("I don't know whether", asked.Words(), "helps: I haven't found the cause.", asked.Cost()).andNext()
	case asked.Action == remedy.RollBack:
		return replyWith("I can't judge that. I saw no deploy just before this began, but Kafka doesn't show every release.").andNext()
	}

	return replyWith("I can't judge", asked.Words()+": nothing that I found speaks for it, and no step warns of it.", asked.Cost()).andNext()
}

// findDeploy returns when the group was deployed, if that was just before its trouble.
func (a answerer) findDeploy() time.Time {
	if a.view.Diagnosis != nil {
		for _, change := range JustBefore(*a.view.Diagnosis, a.view.Since) {
			if release, found := journal.FindRelease(change, *a.view.Diagnosis.Changes); found {
				return release.To
			}
		}
	}

	return a.readTime("deployed_at")
}
