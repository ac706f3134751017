package wording

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// tellHistory writes the cards that aren't about one finding: those that were closed, and those of several groups or
// brokers. It leaves any other card alone.
func tellHistory(card *richtext.Message, view View, finding diagnose.Finding) {
	history := view.History
	urgency := chooseMark(view, finding)

	switch {
	case history.isClosed():
		tellClosure(card, view, nameWho(view, finding))
	case history.Fix.Confirmed:
		listGroups(card, history)
	case history.isRetired():
		headline, summary := describeRetired(history.Retirement, nameWho(view, finding))
		card.Title = makeTitle(urgency, headline)
		card.Summary = richtext.T(summary)
	case history.isCommonOutage():
		tellCommonOutage(card, view, urgency)
	case history.Brokers.Rolling > 0 && Urgency(finding) != diagnose.ActNow:
		tellRollingRestart(card, view)
	case history.Brokers.OutageElsewhere && !view.hasEnded():
		tellBrokerElsewhere(card, view, urgency)
	}
}

// tellBrokerElsewhere keeps a team's card about its group, and leaves the offline broker's steps to its owner.
func tellBrokerElsewhere(card *richtext.Message, view View, urgency mark) {
	finding := view.Diagnosis.Primary()

	effect := " is affected by an outage of the brokers"
	if !view.History.Present.Partial || finding.Urgency != diagnose.ActNow {
		effect = " runs on a cluster with broker trouble"
	}

	card.Title = makeTitle(urgency, "Group "+view.History.Group+effect)
	card.Summary = richtext.JoinSentences(richtext.T(richtext.AsSentence(richtext.Clean(finding.Headline, richtext.MaxLine))), card.Summary)

	if !view.isPlanned() {
		card.Next = richtext.T("check that the team that runs this cluster is on it. Their card has the steps for the brokers.")
		card.Step = nil
	}
}

// describeRetired returns the headline and summary for a subject that needs nobody, although nothing was fixed.
func describeRetired(retirement Retirement, who string) (headline, summary string) {
	switch retirement {
	case RetiredNewLevel:
		return who + " still gets fewer writes",
			"That has lasted for 2 hours, so I take it as its new level. Nothing was fixed."
	case RetiredBetweenRuns:
		return who + " is between runs",
			"Nobody reads it now, and that is allowed for this group. Nothing was fixed."
	default:
		return who + " is no longer in use",
			"It was deleted or replaced, or nobody has read it for days. Nothing was fixed."
	}
}

// WantsFollowUp reports whether a card is over, and leaves a step for working hours.
func WantsFollowUp(view View) bool {
	return view.hasEnded() && !view.History.isClosed() && needsFollowUp(view)
}

// needsFollowUp reports whether a card that has ended leaves a step, for any of its groups.
func needsFollowUp(view View) bool {
	if shownStep(view) != nil {
		return true
	}

	history := view.History
	isDealtWith := history.isClosed() || history.isRetired() || history.Fix.wasMade()
	if !history.Stage.hasRecovered() || isDealtWith {
		return false
	}

	return history.Losses.HungAtEnd > 0 || slices.ContainsFunc(history.Groups, view.isOtherToFollowUp)
}
