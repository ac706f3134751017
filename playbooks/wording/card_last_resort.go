package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// needsLastResort reports whether an incident's card is red, and its playbook has no step left that fits.
func needsLastResort(view View, card richtext.Message) bool {
	_, urgency := splitTitle(card.Title)
	isIncident := view.IncidentID != "" || view.History.Stage.isMeasured()

	return isIncident && urgency.urgency() == diagnose.ActNow && len(card.Next) == 0
}

// describeLastResort is the step of a red card that has no other: to wait while a fix may be working, and else to bring
// in the owner, with the facts to pass on.
func describeLastResort(view View, finding diagnose.Finding) (_ richtext.Rich, awaitsChange bool) {
	owner := nameOwner(view, finding)
	if catchUpBy := view.History.Present.CatchUpBy; catchUpBy.After(view.now()) {
		return richtext.T("let it catch up. If lag isn't falling at " + say.Clock(catchUpBy) + ", bring in " + owner + "."), false
	}

	switch history := view.History; {
	case history.Stage == StageUnseen: // waiting would show nothing
	case view.isCheckingFix():
		return describeWait(view), true
	case history.Past.Kept && history.isFixHolding(), endsWithWaitForFix(view, finding):
		// No deadline ends this wait, so a group that hasn't read since it stopped keeps its "Act now".
		return richtext.T("wait. If the trouble comes back, bring in " + owner + "."), !history.Present.restsSinceHalt()
	case view.commitsAfterHang():
		return richtext.T("let it catch up. If it stops again, bring in " + owner + "."), false
	}

	cause := "the cause is unknown"
	if finding.Class.Decides() {
		cause = "the diagnosis is “" + say.Cause(finding.Class) + "” (" + describeConfidence(finding) + ")"
	}

	facts := []string{cause}
	if view.FailedFixes > 0 {
		facts = append(facts, say.Plural(view.FailedFixes, "fix hasn't", "fixes haven't")+" ended it")
	}

	return richtext.T("bring in " + owner + ". Send them this thread, and say that " + say.List(facts) + "."), false
}

// endsWithWaitForFix reports whether the playbook has seen a fix against poll timeouts, and only advises to wait. Whoever
// made the fix presses Done on that step, but only another eviction ends the wait.
func endsWithWaitForFix(view View, finding diagnose.Finding) bool {
	if len(view.Steps) == 0 || finding.Class.Trigger() != diagnose.PollInterval {
		return false
	}

	last := view.Steps[len(view.Steps)-1]
	isWait := func(advised diagnose.Remedy) bool { return advised.Action == diagnose.RemedyWait }

	return last.Playbook == finding.Class && slices.ContainsFunc(richtext.TraitsOf(&last).Does, isWait)
}

func nameOwner(view View, finding diagnose.Finding) string {
	subject := diagnose.ParseSubject(findSubject(view, finding))

	switch subject.Kind {
	case diagnose.SubjectGroup, diagnose.SubjectTopic:
		return "the team that owns " + string(subject.Kind) + " " + richtext.Clean(subject.Name, richtext.MaxName)
	default:
		return "the team that runs this cluster"
	}
}
