package wording

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// tellCourse rewrites the headline and summary of a card where its course says more than its diagnosis.
func tellCourse(card *Message, view View, finding diagnose.Finding) {
	course := view.Course
	if course.isClosed() {
		tellClosure(card, view, nameWho(view, finding))
		return
	}

	tellStage(card, view, finding)
	tellQueue(card, view, finding)
	qualifySummary(card, view, finding)

	if soFar := describeSoFar(view); soFar != "" && !course.Fix.Confirmed && !course.Retired {
		card.Summary = richtext.JoinSentences(card.Summary, T(Clean(soFar, maxSummary)))
	}
	if !course.hasRecovered() && !course.Well && !course.Retired {
		card.Summary = richtext.JoinSentences(card.Summary, course.Company.describeRebalances())
	}
	if course.hasRecovered() || course.Kept {
		card.Also = nil
	}
}

// tellStage writes the headline and summary for how far the incident has come. It leaves the card alone while its
// diagnosis is current.
func tellStage(card *Message, view View, finding diagnose.Finding) {
	course := view.Course
	who := nameWho(view, finding)
	urgency := chooseMark(view, finding)

	switch {
	case course.Fix.Confirmed:
		card.Title = makeTitle(mark{symbol: urgency.symbol}, "Fixed: "+describeFixed(course, finding))
		card.Summary = describeFix(course.Fix)
		listGroups(card, course)
	case course.Retired:
		headline, summary := describeRetired(course, who)
		card.Title = makeTitle(urgency, headline)
		card.Summary = T(summary)
	case course.isCommonOutage():
		tellCommonOutage(card, view, urgency)
	case course.Brokers > 0 && Urgency(finding) != diagnose.ActNow:
		tellRollingRestart(card, view)
	case view.tellsRecoveredLoss(): // the finding says so itself
	case course.hasRecovered():
		tellRecovery(card, view, urgency, who)
	case course.BetweenFlaps:
		tellLull(card, view, urgency)
	case course.Kept:
		tellKeptCause(card, view, urgency, who)
	case course.BrokerElsewhere && !view.hasEnded():
		tellBrokerElsewhere(card, view, urgency)
	}
}

// tellQueue adds to the card of a group that catches up which partitions still wait for their turn.
func tellQueue(card *Message, view View, finding diagnose.Finding) {
	if view.hasEnded() || view.Course.isCommonOutage() || Urgency(finding) == diagnose.ActNow {
		return
	}

	for _, health := range view.latest().Health {
		behind, _ := health.Sign(diagnose.SignBehind)
		if health.Subject == finding.Subject && behind.QueuedCount > 0 {
			card.Summary = richtext.JoinSentences(card.Summary, T(describeQueue(behind)))
		}
	}
}

func describeQueue(behind diagnose.Sign) string {
	partitions := say.Some([]string{Clean(behind.QueuedPartition.Name(), richtext.MaxName)}, behind.QueuedCount)
	wait := say.Fitting(behind.QueuedCount, " waits until its consumer has", " wait until their consumers have")

	return "The group is catching up: " + partitions + wait + " worked off other partitions."
}

// tellLull writes the card of flapping trouble that is over for now. It has no figures, which would go out of date.
func tellLull(card *Message, view View, urgency mark) {
	finding := primary(view)
	card.Title = makeTitle(urgency, cmp.Or(finding.Past, finding.Headline))
	if finding.Class != diagnose.Anomaly { // that has counted the stalls, and says when they come
		card.Summary = T("It is over for now.")
	}

	if len(card.Next) == 0 && !view.isPlanned() {
		card.Next = T("read the logs from " + say.Clock(view.Since) + ", when it last began.")
	}
}

// tellBrokerElsewhere keeps a team's card about its group, and leaves the offline broker's steps to its owner.
func tellBrokerElsewhere(card *Message, view View, urgency mark) {
	finding := view.Diagnosis.Primary()

	effect := " is affected by an outage of the brokers"
	if !view.Course.Partial || finding.Urgency != diagnose.ActNow {
		effect = " runs on a cluster with broker trouble"
	}

	card.Title = makeTitle(urgency, "Group "+view.Course.Lead+effect)
	card.Summary = richtext.JoinSentences(T(richtext.AsSentence(Clean(finding.Headline, richtext.MaxLine))), card.Summary)

	if !view.isPlanned() {
		card.Next = T("check that the team that runs this cluster is on it. Their card has the steps for the brokers.")
	}
}

// qualifySummary replaces the summary where the bot can't see the present, or adds why the card stays as it is.
func qualifySummary(card *Message, view View, finding diagnose.Finding) {
	course := view.Course

	switch {
	case course.Blind:
		card.Summary = describeBlind(view)
	case course.BrokersReturned:
		card.Summary = T("The brokers are back from an outage. I give it a few minutes to reconnect before I check it again.")
	case course.BehindBrokers:
		card.Summary = T("Trouble with the brokers, or with my way to them, hides how it is doing. That has a thread of its own.")
	case course.MayBeJob:
		card.Summary = richtext.JoinSentences(card.Summary, T(mayBeJobNote))
	case awaitsEviction(view, finding) && findLoopEnd(finding.Dropout()).After(view.LastLook):
		card.Summary = richtext.JoinSentences(card.Summary, T(describeLoopEnd(finding.Dropout())))
	case course.Flapping:
		const flapping = "It is flapping, so this stays open until it has been healthy for an hour."
		card.Summary = richtext.JoinSentences(T(flapping), card.Summary)
	}
}

const mayBeJobNote = "It closed normally before I first started, so it may be a job. I mention nobody about it."

// describeBlind says that the latest check measured nothing, and gives the last figures with their time.
func describeBlind(view View) Rich {
	last := view.Course.LastMeasured
	if last.At.IsZero() {
		return T("I can't see how it is doing now, so this is what I saw at " + say.Clock(view.latest().At) + ".")
	}

	figures := Count(last.Members, "consumer") + ", and lag was " + say.Count(last.Lag)
	return T(unseenNow + " At " + say.Clock(last.At) + " it had " + figures + ".")
}

func describeLoopEnd(last diagnose.Dropout) string {
	return "If no consumer is evicted by about " + say.Clock(findLoopEnd(last)) + ", the evictions are over."
}

// describeRetired returns the headline and summary for a subject that needs nobody, although nothing was fixed.
func describeRetired(course Course, who string) (headline, summary string) {
	switch {
	case course.NewLevel:
		return who + " still gets fewer writes",
			"That has lasted for 2 hours, so I take it as its new level. Nothing was fixed."
	case course.Excused:
		return who + " is between runs",
			"Nobody reads it now, and that is allowed for this group. Nothing was fixed."
	default:
		return who + " is no longer in use",
			"It was deleted or replaced, or nobody has read it for days. Nothing was fixed."
	}
}

// tellRecovery writes the card of trouble that was measured to be over.
func tellRecovery(card *Message, view View, urgency mark, who string) {
	finding := primary(view)
	hadStopped := !view.Course.Stopped.IsZero() && !finding.Class.Is(diagnose.Lags)

	switch {
	case hadStopped && (isGroupSubject(finding.Subject) || finding.Subject == ""):
		resumed := cmp.Or(readers.Of(finding.Reader.Kind).Resumed, "is reading again")
		card.Title = makeTitle(urgency, who+" "+resumed)
		card.Summary = describeAftermath(view, describePast(finding))
	case finding.Past == "" || isGroupSubject(finding.Subject):
		card.Title = makeTitle(urgency, who+" has recovered")
		card.Summary = describeAftermath(view, describePast(finding))
	default: // the card keeps the finding's own headline
		card.Summary = describeAftermath(view, "It has recovered.")
	}
}

// describePast names the cause in a sentence about the past.
func describePast(finding diagnose.Finding) string {
	if !finding.Class.Decides() {
		return "I didn't find the cause."
	}
	return "Earlier, " + richtext.AsSentence(namePast(finding))
}

// namePast is the headline in the past tense, for the middle of a sentence.
func namePast(finding diagnose.Finding) string {
	finding.Headline = cmp.Or(finding.Past, finding.Headline)
	return headlineInSentence(finding)
}

// describeAftermath follows what happened with what it cost, and with whether anything is left to do.
func describeAftermath(view View, happened string) Rich {
	course := view.Course
	harm := course.harmOf(primary(view))
	summary := richtext.JoinSentences(richtext.MarkTerms(happened), harm.worst())

	if course.Fix.Setting != "" {
		summary = richtext.JoinSentences(summary, richtext.MarkTerms(describeChange(course.Fix)))
	}
	if course.Backlog > 0 {
		backlog := say.Plural(course.Backlog, "record", "records")
		summary = richtext.JoinSentences(summary, T("At my last check it was still catching up on "+backlog+"."))
	}
	if course.Missing > 0 {
		missing := "It has " + Count(course.Missing, "consumer") + " fewer than before"
		summary = richtext.JoinSentences(summary, T(missing+": in working hours, restart any that still hangs."))
	}
	if away := course.Losses.AwayAtEnd; away > 0 {
		summary = richtext.JoinSentences(summary, T("It recovered with "+Count(away, "consumer")+" fewer than before."))
	}

	if !needsFollowUp(view) && harm.Lost == "" {
		summary = richtext.JoinSentences(summary, T("Nothing to do now."))
	}

	return summary
}

// needsFollowUp reports whether a card that has ended leaves a step, for any of its groups.
func needsFollowUp(view View) bool {
	if shownStep(view) != nil {
		return true
	}

	course := view.Course
	isDealtWith := course.isClosed() || course.Retired || course.Fix.wasMade()
	if !course.hasRecovered() || isDealtWith {
		return false
	}

	return course.Missing > 0 || slices.ContainsFunc(course.Groups, view.isOtherToFollowUp)
}

// describeFixed says what a confirmed fix has ended, to follow "Fixed: ".
func describeFixed(course Course, finding diagnose.Finding) string {
	switch {
	case course.isCommonOutage():
		return richtext.ListNames(course.listGroupNames(), groupsInHeadline) + " no longer lose consumers"
	case isGroupSubject(finding.Subject):
		return Clean(finding.Subject, richtext.MaxLine) + " no longer loses consumers"
	case finding.Class == diagnose.CacheThrash:
		return "the fetch session cache no longer thrashes"
	}

	return "the fetch session cache has room for its clients"
}

// describeChange says which setting was changed, or else since when the evictions have stopped.
func describeChange(fix Fix) string {
	if fix.Setting == "" {
		return "I have seen no eviction since " + say.Clock(fix.Mended) + "."
	}
	return fix.Setting + " is now " + Clean(fix.Now, richtext.MaxName) + " (was " + Clean(fix.Was, richtext.MaxName) + ")."
}

// describeFix reports the change and the result. That the one caused the other is for the reader to conclude.
func describeFix(fix Fix) Rich {
	words := describeChange(fix)
	if fix.Setting != "" && fix.After != "" {
		words += " " + say.Upper(richtext.AsSentence(fix.After))
	}

	return richtext.MarkTerms(Clean(words, maxSummary))
}
