package wording

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// The card of a cause that an earlier diagnosis found, while later checks tell how its subject is doing.

// tellKeptCause writes such a card. A group's headline describes the present, unless the cause is an eviction whose
// steps still apply.
func tellKeptCause(card *Message, view View, urgency mark, who string) {
	course := view.Course
	finding := primary(view)

	headline := cmp.Or(finding.Past, finding.Headline)
	summary := describePresent(view)

	// A check that sees nothing only puts the headline into the past tense. That of topics names the unseen ones.
	isUnseen := (course.Blind || course.BehindBrokers) && finding.Past != "" && finding.Class != diagnose.TopicSilent

	if !isUnseen && (course.Outlasted || (!course.Well && finding.Family != diagnose.FamilyEvictionTrigger)) {
		headline, summary = describeLastingTrouble(view, who)
		summary = richtext.JoinSentences(summary, describeCauseDoubt(course, finding))
	}

	lookAlike, hasLookAlike := finding.Fact("look_alike")
	if hasLookAlike && !course.Well && !course.Relapsed {
		summary = richtext.JoinSentences(summary, T("I can't tell that cause from "+Clean(lookAlike.Text, richtext.MaxLine)+"."))
	}

	// An eviction that nobody has acted on may be the first of a loop, so it keeps the headline.
	mayStartLoop := eviction.IsTold(finding) && len(view.StepsDone) == 0
	looksHealthy := course.Well && !course.Flapping
	if looksHealthy && course.isAboutLead(finding) && !mayStartLoop {
		headline = who + " looks healthy again"
		if course.Sign.Kind == diagnose.SignBehind {
			headline = who + " is catching up"
		}

		summary = richtext.JoinSentences(summary, richtext.MarkTerms(describePast(finding)))
	}

	hasStep := len(card.Next) > 0 && view.Step != nil
	restart := view.findEvictions().Restart
	mayBeApplied := hasStep && view.Step.Safety != Look && restart.IsCalm && !restart.IsAnnounced

	switch {
	case mayBeApplied && !course.Empty:
		summary = richtext.JoinSentences(summary, T("Skip the step if the last restart brought that change."))
	case course.Restarted && hasStep && len(finding.Scope.Members) > 0:
		summary = richtext.JoinSentences(summary, T(course.describeTurnover()))
	}

	card.Title = makeTitle(urgency, headline)
	card.Summary = summary
}

// describeLastingTrouble returns the headline and summary for trouble that goes on under a kept cause.
func describeLastingTrouble(view View, who string) (headline string, summary Rich) {
	course := view.Course
	finding := primary(view)
	state := describeSign(course.Sign)

	// Where no sign tells the present, a group still can't keep the finding's headline, which is out of date.
	if state == "" || course.isFixHolding() {
		if finding.Class.Is(diagnose.FullCache) {
			headline = cmp.Or(finding.Past, finding.Headline) + countOtherBrokersToFix(view, finding)
			return headline, describePresent(view)
		}
		if !course.isAboutLead(finding) {
			return finding.Headline, describePresent(view)
		}

		summary = richtext.JoinSentences(describePresent(view), richtext.MarkTerms(describePast(finding)))
		return who + " " + describeUnconfirmed(course), summary
	}

	lag := "Lag is " + course.describeLag() + "."
	if isStillLagging(course, finding) || isSameStall(view) {
		return finding.Headline, T(lag)
	}

	if course.Lead != "" && !course.isAboutLead(finding) {
		who = "Group " + Clean(course.Lead, richtext.MaxName)
	}
	if course.Sign.Kind == diagnose.SignBehind && finding.Class == diagnose.LagStableGroup {
		state = "is still behind"
	}

	return who + " " + state, richtext.MarkTerms(lag + " " + describePast(finding))
}

// isStillLagging reports whether the headline of a finding about lag still holds. Rates swing with each burst, so a
// lag that stays near its peak counts as well as one that grows.
func isStillLagging(course Course, finding diagnose.Finding) bool {
	sign := course.Sign
	if sign.Kind != diagnose.SignBehind || !finding.Class.Is(diagnose.Lags) || course.Outlasted {
		return false
	}

	isNearPeak := sign.Urgency != diagnose.CanWait && course.Lag >= course.PeakLag*4/5
	return sign.PerMinute > 0 || isNearPeak
}

// headlineHoldsFor is how long a headline may keep the duration that its diagnosis gave it.
const headlineHoldsFor = 90 * time.Second

// isSameStall reports whether the headline of a hang still holds: its consumer is there, and has committed nothing
// since. A check that falls into a rebalance sees the stall, but not whose it is.
func isSameStall(view View) bool {
	course := view.Course
	finding := primary(view)
	if !finding.Class.Is(diagnose.Hangs) || !course.isAboutLead(finding) {
		return false
	}

	goesOn := course.Sign.Kind == diagnose.SignStalled && course.Sign.Since.Before(view.Diagnosis.At)
	hasChanged := course.Restarted || course.Relapsed || course.Outlasted

	return goesOn && !hasChanged && view.LastLook.Sub(view.Diagnosis.At) <= headlineHoldsFor
}

// describeCauseDoubt says why the kept cause may not be that of the trouble which goes on; nil without a reason.
func describeCauseDoubt(course Course, finding diagnose.Finding) Rich {
	switch {
	case course.Relapsed && describeSign(course.Sign) != "":
		return T("It was reading in between, so I can't tell whether that is the cause again.")
	case finding.Class == diagnose.SlowBatch:
		return T("I can't tell a slow batch from a hang.")
	}

	return nil
}

// describePresent says how the subject is doing now.
func describePresent(view View) Rich {
	course := view.Course
	finding := primary(view)
	state := describeSign(course.Sign)

	switch {
	case course.restsSinceHalt() && state == "":
		notResumed := "I haven't seen it resume reading since it stopped at " + say.Clock(course.Halted) + "."
		return richtext.JoinSentences(T(notResumed), course.describeMeasured())
	case course.StillHangs && course.Losses.Away.isOneOfSeveral():
		return T("The others read on, but the lost consumers aren't back, so they may still hang. " +
			"This card stays open until they are back or replaced.")
	case course.StillHangs:
		return T("The others read on, but the evicted consumer isn't back, so it may still hang. " +
			"This card stays open until it is back or replaced.")
	case course.Fix.wasMade() && !course.isStopped() && course.Fix.Setting == "" && view.findEvictions().Restart.IsCalm:
		return T("I'm checking whether the problem stays away.")
	case course.Fix.wasMade() && !course.isStopped():
		return richtext.MarkTerms(describeChange(course.Fix) + " I'm checking whether the problem stays away.")
	case course.Well:
		return T(describeWell(course, finding))
	case state != "":
		return T("The group " + state + "; lag is " + course.describeLag() + ".")
	case finding.Class.Is(diagnose.FullCache) && len(course.BrokersOffline) > 0:
		offline := say.Upper(course.describeOffline())
		return T(offline + ". I can't judge the cache until all brokers lead their partitions again.")
	case finding.Class.Is(diagnose.FullCache) && len(course.BrokersToFix) > 0:
		return T("I can't judge the cache until all brokers lead their partitions again.")
	}

	return richtext.JoinSentences(course.describeMeasured(), T("I can't confirm yet that it has recovered."))
}

// describeWell says what has improved at the latest check, and what the card is waiting for.
func describeWell(course Course, finding diagnose.Finding) string {
	isBehind := course.Sign.Kind == diagnose.SignBehind
	if !isBehind && wentOnWithoutMember(finding) {
		lost := "consumer"
		if course.Losses.Away.isOneOfSeveral() {
			lost = "consumers"
		}

		return "The group keeps up, but the lost " + lost + " may still be down or hung. " +
			"I'm checking that the group stays healthy."
	}

	hasOldRecords := isBehind && course.Wait >= timeline.OutageWait
	condition := "if it stays healthy."
	switch {
	case hasOldRecords && course.Looped:
		condition = "if it goes on catching up."
	case hasOldRecords:
		condition = "once no unread record is 5 minutes old."
	}

	return describeImprovement(course) + " This card turns green " + condition
}

func describeImprovement(course Course) string {
	// The peak includes a sign's records, which may be of a topic that the group's lag leaves out.
	lag := max(course.Lag, course.Sign.Lag())

	switch {
	case course.Lag > 0 && lag < course.PeakLag && !course.Partial:
		return "Lag is down from " + say.Count(course.PeakLag) + " to " + say.Count(lag) + "."
	case course.Sign.Kind == diagnose.SignBehind:
		return "Lag is " + course.describeLag() + "."
	}

	return "I see no trouble now."
}

// describeSign continues a group's name with how it is doing. It is empty for other signs than those of lag and
// rebalances.
func describeSign(sign diagnose.Sign) string {
	switch sign.Kind {
	case diagnose.SignUnread:
		if sign.Partial {
			return "has no consumer for " + say.Plural(sign.Count, "partition", "partitions")
		}
		return "has no consumers"
	case diagnose.SignStalled:
		if sign.Partial {
			partitions := say.Plural(sign.Count, "partition", "partitions")
			return "has committed nothing on " + partitions + " since " + say.Clock(sign.Since)
		}
		return "has committed nothing since " + say.Clock(sign.Since)
	case diagnose.SignBehind:
		return "commits again, but is still behind"
	case diagnose.SignChurn:
		return "keeps rebalancing"
	default:
		return ""
	}
}

// describeUnconfirmed continues the name of a group that shows no sign of trouble, but isn't measured to be healthy
// either.
func describeUnconfirmed(course Course) string {
	if course.Unconfirmed {
		return "looked healthy at my last full check"
	}
	return "isn't confirmed healthy yet"
}

// describeTurnover says what has become of the consumers that the kept step is about.
func (c Course) describeTurnover() string {
	if c.Empty {
		return "The consumer has left the group since."
	}
	return "Its members have changed since, so apply the step to the current consumer."
}

// describeLag gives the latest lag, with the age of the oldest unread record.
func (c Course) describeLag() string {
	lag := say.Count(max(c.Lag, c.Sign.Lag()))
	if c.Partial {
		lag = "at least " + lag
	}
	if c.Wait > 0 {
		lag += " (oldest record: " + say.Span(c.Wait) + ")"
	}

	return lag
}

// describeMeasured gives the latest figures of a group that shows no sign of trouble; nil without any.
func (c Course) describeMeasured() Rich {
	switch {
	case c.Measured:
		return T("It has " + Count(c.Members, "consumer") + " now, and lag is " + c.describeLag() + ".")
	case c.Lag > 0:
		return T("Lag is at least " + say.Count(c.Lag) + ".")
	}

	return nil
}
