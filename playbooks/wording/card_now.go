package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// describeNow says how the card's subject is doing by the latest check.
func describeNow(view View, finding diagnose.Finding, top headline) richtext.Rich {
	history := view.History

	var state string
	switch {
	case history.Stage == StageUnseen:
		return markSentences(describeBlind(view))
	case history.Stage == StageReconnecting:
		return richtext.T("The brokers are back from an outage. I give it a few minutes to reconnect before I check it again.")
	case history.Stage == StageHeldUp:
		return richtext.T("Trouble with the brokers, or with my way to them, hides how it is doing. That has a thread of its own.")
	case history.Fix.Confirmed:
		return describeFix(history.Fix)
	case view.tellsRecoveredLoss():
		state = finding.Now
	case history.Stage.hasRecovered():
		state = describeAftermath(view, top)
	case view.isCurrent(finding):
		state = finding.Now
	case history.Stage == StageBetweenFlaps: // this has no figures, which would go out of date
		state = "It is over for now."
	case history.Past.Kept:
		state = describeKeptPresent(view, finding, top)
	case view.seemsOver():
		state = "I don't see the problem any more. The alert still fires, and usually clears within minutes."
	}

	return markSentences(say.Join(state, describeQueue(findQueue(view, finding))))
}

// describeBlind says that the latest check measured nothing, and gives the last figures with their time.
func describeBlind(view View) string {
	last := view.History.Present
	if !last.isMeasured() {
		return "I can't see how it is doing now, so this is what I saw at " + say.Clock(view.latest().At) + "."
	}

	figures := richtext.Count(last.Members, "consumer")
	if !last.LagUnknown {
		figures += ", and lag was " + say.Count(last.Lag)
	}

	return unseenNow + " At " + say.Clock(last.MeasuredAt) + " it had " + figures + "."
}

// describeAftermath says what has ended the trouble, what is left of it, and whether anything is left to do.
func describeAftermath(view View, top headline) string {
	history := view.History

	var sentences []string
	add := func(holds bool, sentence string) {
		if holds {
			sentences = append(sentences, sentence)
		}
	}

	backlog := say.Plural(history.Present.Backlog, "record", "records")
	needsNothing := !needsFollowUp(view) && history.harmOf(primary(view)).Lost == ""

	add(top.isFindings, "It has recovered.")
	add(history.Fix.Setting != "", describeChange(history.Fix))
	add(hasUnexplainedEnd(view), describeUnexplainedEnd(history.Fix))
	add(history.Present.Backlog > 0, "At my last check it was still catching up on "+backlog+".")
	add(history.Losses.HungAtEnd > 0,
		"It has "+richtext.Count(history.Losses.HungAtEnd, "consumer")+" fewer than before: in working hours, restart any that still hangs.")
	add(history.Losses.AwayAtEnd > 0, "It recovered with "+richtext.Count(history.Losses.AwayAtEnd, "consumer")+" fewer than before.")
	add(needsNothing, "Nothing to do now.")

	return say.Join(sentences...)
}

// hasUnexplainedEnd reports whether a group's trouble ended without a changed setting or a restart for the card to name.
func hasUnexplainedEnd(view View) bool {
	wasRestarted := !view.findEvictions().Restart.At.IsZero()
	isGroupTrouble := view.History.Stage.isMeasured() && isGroupSubject(primary(view).Subject)

	return isGroupTrouble && !wasRestarted && !view.History.Fix.wasMade()
}

// describeUnexplainedEnd says only what came first, because Kafka doesn't show what a step such as "end the pause" did.
func describeUnexplainedEnd(fix Fix) string {
	if fix.Step == "" {
		return "I don't know what ended it."
	}
	return "It ended after the step “" + fix.Step + "”."
}

// describeKeptPresent tells the present under a cause that an earlier check found.
func describeKeptPresent(view View, finding diagnose.Finding, top headline) string {
	history := view.History
	present := history.Present
	state := history.describeSign()
	figures := present.findStatus().String()
	isFixMade := history.Fix.wasMade() && !present.isStopped()
	evictions := view.findEvictions()
	isToldSoFar := evictions.Restart.IsCalm || evictions.Last.After(history.Fix.Mended)

	switch {
	case top.tellsSign:
		return figures
	case present.restsSinceHalt() && state == "":
		return say.Join("I haven't seen it resume reading since it stopped at "+say.Clock(present.Halted)+".", present.describeMeasured())
	case history.Stage == StageStillHangs && history.missesSeveral():
		return "The others read on, but the lost consumers aren't back, so they may still hang. " +
			"This card stays open until they are back or replaced."
	case history.Stage == StageStillHangs:
		return "The others read on, but the evicted consumer isn't back, so it may still hang. " +
			"This card stays open until it is back or replaced."
	case isFixMade && history.Fix.Setting == "" && isToldSoFar: // the line So far has the restart, or an eviction after it
		return say.Join(figures, "I'm checking whether the problem stays away.")
	case isFixMade:
		return say.Join(figures, describeChange(history.Fix), "I'm checking whether the problem stays away.")
	case history.Stage.isWell():
		return describeWell(history, finding)
	case present.Sign.Kind == diagnose.SignStalled:
		return figures
	case state != "":
		return say.Join("The group "+state+".", figures)
	case finding.Class.Is(diagnose.FullCache) && len(history.Brokers.Offline) > 0:
		return say.Upper(history.Brokers.describeOffline()) + ". I can't judge the cache until all brokers lead their partitions again."
	case finding.Class.Is(diagnose.FullCache) && len(history.Brokers.ToFix) > 0:
		return "I can't judge the cache until all brokers lead their partitions again."
	case !top.isFindings: // the headline says that it isn't confirmed healthy
		return present.describeMeasured()
	}

	return say.Join(present.describeMeasured(), "I can't confirm yet that it has recovered.")
}

// describeWell says what has improved at the latest check, and what the card is waiting for.
func describeWell(history History, finding diagnose.Finding) string {
	isBehind := history.Present.Sign.Kind == diagnose.SignBehind
	if !isBehind && wentOnWithoutMember(finding) {
		lost := "consumer"
		if history.missesSeveral() {
			lost = "consumers"
		}

		return "The group keeps up, but the lost " + lost + " may still be down or hung. " +
			"I'm checking that the group stays healthy."
	}

	hasOldRecords := isBehind && history.Present.Wait >= timeline.OutageWait
	condition := "if it stays healthy."
	switch {
	case hasOldRecords && history.Losses.Looped:
		condition = "if it goes on catching up."
	case hasOldRecords:
		condition = "once no unread record is 5 minutes old."
	}

	return describeImprovement(history) + " This card turns green " + condition
}

func describeImprovement(history History) string {
	// The peak includes a sign's records, which may be of a topic that the group's lag leaves out.
	now := history.Present.findStatus()

	switch {
	case history.Present.Lag > 0 && now.Lag.Records < history.Past.PeakLag && !history.Present.Partial:
		return "Lag is down from " + say.Count(history.Past.PeakLag) + " to " + say.Count(now.Lag.Records) + "."
	case history.Present.Sign.Kind == diagnose.SignBehind:
		return now.String()
	}

	return "I see no trouble now."
}

// findStatus returns the group's commits and lag.
func (r Reading) findStatus() health.GroupStatus {
	records := max(r.Lag, r.Sign.Lag())
	lag := health.LagStatus{IsKnown: (r.isMeasured() && !r.LagUnknown) || records > 0, Records: records, AtLeast: r.Partial, Behind: r.Wait}

	return health.GroupStatus{Stall: health.StallOf(r.Sign), Lag: lag}
}

// describeMeasured gives the figures of a group that shows no sign of trouble.
func (r Reading) describeMeasured() string {
	status := r.findStatus()
	if !r.isMeasured() {
		status.Lag.AtLeast = true
		return status.String()
	}

	return say.Join("It has "+richtext.Count(r.Members, "consumer")+" now.", status.String())
}

// findQueue returns the sign of a group that catches up while some of its partitions wait for their turn; else zero.
func findQueue(view View, finding diagnose.Finding) diagnose.Sign {
	if view.hasEnded() || Urgency(finding) == diagnose.ActNow {
		return diagnose.Sign{}
	}

	behind, _ := view.latest().HealthOf(finding.Subject).Sign(diagnose.SignBehind)
	return behind
}

func describeQueue(behind diagnose.Sign) string {
	if behind.QueuedCount == 0 {
		return ""
	}

	partitions := say.Some([]string{richtext.Clean(behind.QueuedPartition.Name(), richtext.MaxName)}, behind.QueuedCount)
	wait := say.Fitting(behind.QueuedCount, " isn't read yet, because its consumer is", " aren't read yet, because their consumers are")

	return "The group is catching up: " + partitions + wait + " busy with other partitions."
}

// describeChange says which setting was changed, or else since when the evictions have stopped.
func describeChange(fix Fix) string {
	if fix.Setting == "" {
		return "I have seen no eviction since " + say.Clock(fix.Mended) + "."
	}
	return fix.Setting + " is now " + richtext.Clean(fix.Now, richtext.MaxName) + " (was " + richtext.Clean(fix.Was, richtext.MaxName) + ")."
}

// describeFix reports the change and the result. That the one caused the other is for the reader to conclude.
func describeFix(fix Fix) richtext.Rich {
	words := describeChange(fix)
	if fix.Setting != "" && fix.After != "" {
		words += " " + say.Upper(richtext.AsSentence(fix.After))
	}

	return markSentences(words)
}
