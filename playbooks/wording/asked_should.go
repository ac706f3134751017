package wording

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answer to "should I …?", which names a remedy such as a restart or a higher setting.

// remedyMatch is what the playbook's steps say of a remedy.
type remedyMatch struct {
	// step is the first remaining step that advises the remedy, if isAdvised. Otherwise it is the first that advises
	// something like it, or zero.
	step      richtext.Step
	isAdvised bool
	// isNext and isLater say where step stands among the remaining ones. Both are false without a step.
	isNext, isLater bool
	// warning is the first step whose Don't is about the remedy, if isWarnedOf.
	warning    richtext.Step
	isWarnedOf bool
}

func (a answerer) matchRemedy() remedyMatch {
	asked := a.Remedy
	remaining := a.listRemaining()

	var match remedyMatch
	match.step, match.isAdvised = findAdvisingStep(remaining, asked.Includes)
	match.warning, match.isWarnedOf = findWarningStep(remaining, asked.Includes)

	if !match.isAdvised && !match.isWarnedOf && asked.Setting != "" { // a setting stays wrong when its step is done
		match.warning, match.isWarnedOf = findWarningStep(a.view.Steps, asked.Includes)
	}
	if !match.isAdvised {
		match.step, _ = findAdvisingStep(remaining, asked.Resembles)
	}

	if match.step.ID != "" {
		match.isNext = match.step.ID == remaining[0].ID
		match.isLater = !match.isNext
	}

	return match
}

// HasAdviceOn reports whether one of a card's remaining steps advises a remedy, or warns of it.
func HasAdviceOn(v View, remedy diagnose.Remedy) bool {
	match := answerer{Question: question.Question{Remedy: remedy}, view: v}.matchRemedy()
	return match.isAdvised || match.isWarnedOf
}

// findAdvisingStep returns the first step that has people do a remedy which fits.
func findAdvisingStep(steps []richtext.Step, fits func(diagnose.Remedy) bool) (richtext.Step, bool) {
	for _, step := range steps {
		if slices.ContainsFunc(richtext.TraitsOf(&step).Does, fits) {
			return step, true
		}
	}
	return richtext.Step{}, false
}

// findWarningStep returns the first step whose Don't is about a remedy which fits.
func findWarningStep(steps []richtext.Step, fits func(diagnose.Remedy) bool) (richtext.Step, bool) {
	for _, step := range steps {
		if slices.ContainsFunc(richtext.TraitsOf(&step).WarnsOf, fits) {
			return step, true
		}
	}
	return richtext.Step{}, false
}

// answerShould gives the step that does what is asked, or the Don't that warns of it. It says
// yes only to the card's own step.
func (a answerer) answerShould() reply {
	asked := a.Remedy
	if asked.Action == "" {
		answer := a.answerNext()
		answer.lead = richtext.JoinSentences(richtext.T("I don't know: I can't match that to a step or a Don't."), answer.lead)
		return answer
	}

	match := a.matchRemedy()
	asksForRestart := asked.Action == diagnose.RemedyRestartConsumer || asked.Action == diagnose.RemedyRestartGroup

	switch {
	case asksForRestart && a.mayMissMember():
		return replyWith("Only the lost consumer, if it still hangs or is down: I didn't see it rejoin. " +
			"The group itself keeps up.")
	case a.step() == nil && (a.isOver() || a.awaitsConfirmation()):
		return a.answerNotNeeded(match)
	case asked.Action == diagnose.RemedyWait && !a.isCardsStep(match):
		return a.asOpenQuestion().answerSleep()
	}

	answer := a.judgeRemedy(match)
	if match.isLater && a.step() != nil {
		answer.details.addLaterStep(match)
	}

	// A Don't about something similar is worth a mention, unless it would stand under a step that isn't its own.
	remaining := a.listRemaining()
	if similar, ok := findWarningStep(remaining, asked.Resembles); ok && !match.isWarnedOf {
		isOfShownStep := answer.withNext && similar.ID == remaining[0].ID
		if isOfShownStep || !match.isAdvised {
			answer.avoid = DescribeDont(similar)
		}
	}

	return answer
}

// isCardsStep reports whether the card's step advises the remedy. It doesn't if its own Don't warns of the remedy too:
// that says what must come first.
func (a answerer) isCardsStep(match remedyMatch) bool {
	isSelfWarned := match.isWarnedOf && match.warning.ID == match.step.ID
	isAdvisedNext := match.isAdvised && match.isNext

	return isAdvisedNext && !isSelfWarned && a.step() != nil
}

// judgeRemedy returns the direct answer while the trouble goes on.
func (a answerer) judgeRemedy(match remedyMatch) reply {
	asked := a.Remedy
	showsStep := a.step() != nil
	isOpposite := asked.Setting != "" && slices.ContainsFunc(richtext.TraitsOf(&match.step).Does, asked.Opposes)

	switch {
	case a.isCardsStep(match):
		return a.addCalculatedStep(replyWith(a.chooseWording("Yes, in this way:", "That is the next step:")))
	case match.isWarnedOf:
		lead := DescribeDont(match.warning)
		if a.Form == question.Direct {
			lead = richtext.JoinSentences(richtext.T(describeRefusal(match)), lead)
		}
		return reply{lead: lead, withNext: true}
	case match.isAdvised && showsStep:
		opening := fmt.Sprintf("Try the step below first. What you ask is step %d: “", match.step.View.Number)
		return reply{lead: slices.Concat(richtext.T(opening), richtext.CloneTitle(match.step.View), richtext.T("”.")), withNext: true}
	case match.isNext && showsStep && !isOpposite: // the card's step does something like it
		return replyWith("Only in this way:").andNext()
	}

	return a.answerUnadvised()
}

// describeRefusal returns the short no to a remedy that a step warns of.
func describeRefusal(match remedyMatch) string {
	reason := match.warning.View.Why

	switch {
	case match.isAdvised:
		return "Not yet."
	case len(reason) > 0 && reason[0].Text == IfThisCause:
		return "Probably not."
	}

	return "No."
}

// addLaterStep tells of the later step that matches a remedy. Its text explains its command, so both are shown only
// for a remedy that is advised without a warning.
func (ds *details) addLaterStep(match remedyMatch) {
	step := match.step.View
	label := fmt.Sprintf("Later, at step %d:", step.Number)

	if !match.isAdvised || match.isWarnedOf {
		ds.addLine(label, richtext.WithPeriod(richtext.CloneTitle(step)))
		return
	}

	ds.addLine(label, step.Text)
	if step.Diff != "" {
		ds.addList("The change", richtext.ListSnippets(step.Diff, step.Command))
	} else if step.Command != "" {
		ds.addList("Its command", []richtext.Rich{{{Text: step.Command, Style: richtext.Code}}})
	}
}

// answerNotNeeded is for a remedy after the trouble is over, or looks so.
func (a answerer) answerNotNeeded(match remedyMatch) reply {
	answer := a.answerNext()
	answer.lead = richtext.JoinSentences(richtext.T(say.Upper(a.Remedy.Words())+" isn't needed now."), answer.lead)

	if match.isAdvised {
		answer.details.addLine("If it comes back:", richtext.WithPeriod(richtext.CloneTitle(match.step.View)))
	}

	return answer
}

// answerUnadvised is for a remedy that no remaining step names.
func (a answerer) answerUnadvised() reply {
	asked := a.Remedy
	passed := a.view.Steps[:len(a.view.Steps)-len(a.listRemaining())]
	_, isDone := findAdvisingStep(passed, asked.Includes)

	switch {
	case isDone:
		return replyWith("That step is marked as done, or as skipped.").andNext()
	case a.isHarmless() && a.finding.Class != diagnose.Quiet:
		return replyWith(a.confirm(false, asked.Words()+" isn't needed: there is nothing to do."), a.headline())
	case asked.Action == diagnose.RemedyDumpThreads:
		return replyWith("You can: a thread dump only reads, though it isn't among the steps for this cause.").andNext()
	case asked.Action == diagnose.RemedyRollBack && !a.findDeploy().IsZero():
		deployed := say.Clock(a.findDeploy())
		return replyWith("It may help:", a.subject(), "was deployed at about", deployed+", just before this began.").andNext()
	case !a.finding.Class.Decides():
		return replyWith("I don't know whether", asked.Words(), "helps: I haven't found the cause.", asked.Cost()).andNext()
	case asked.Action == diagnose.RemedyRollBack:
		return replyWith("I can't judge that. " +
			"I saw no deploy just before this began, but Kafka doesn't show every release.").andNext()
	}

	return replyWith("I can't judge", asked.Words()+": none of my steps for this case advises it, or warns of it.",
		a.chooseWording("", "So I have no command for it."), asked.Cost()).andNext()
}

// findDeploy returns when the group was deployed, if that was just before its trouble. Otherwise it is zero.
func (a answerer) findDeploy() time.Time {
	if diagnosis := a.view.Diagnosis; diagnosis != nil {
		for _, change := range JustBefore(*diagnosis, a.view.Since) {
			if release, found := changelog.FindRelease(change, *diagnosis.Changes); found {
				return release.To
			}
		}
	}

	return eviction.ReadTime(a.finding, "deployed_at")
}
