package wording

import (
	"cmp"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answers on how an incident stands: urgency, recovery, and who is on it.

// status is what an answer says of the incident as a whole. It sums up the card's [Stage], its alerts and its urgency.
// From statusEnded on, the incident is over.
type status int

const (
	statusOngoing status = iota
	// statusUnseen: the latest check measured nothing, or the alert's sender has gone quiet.
	statusUnseen
	statusFlapping
	// statusBetter: the latest check found it healthy, but the recovery isn't confirmed.
	statusBetter
	// statusEnded: the alert or its cause is gone, and no health was measured that could recover.
	statusEnded
	statusRecovered
	// statusFixed: it has recovered, and stayed well after a fix.
	statusFixed
	// statusRetired: nothing was fixed, but the subject needs nobody; see [describeRetired].
	statusRetired
)

func (a answerer) findStatus() status {
	history := a.view.History

	switch {
	case history.isRetired():
		return statusRetired
	case history.Fix.Confirmed && history.Stage.hasRecovered():
		return statusFixed
	case history.Stage.hasRecovered():
		return statusRecovered
	case history.Stage == StageUnseen, a.view.Phase == PhaseUnknown:
		return statusUnseen
	case history.Past.Flapping:
		return statusFlapping
	case history.Stage.isWell() && !a.isUrgent():
		return statusBetter
	case a.view.isGone():
		return statusEnded
	}

	return statusOngoing
}

func (a answerer) isOver() bool { return a.status >= statusEnded }

// isUrgent reports whether the card says Act now, or would without planned work.
func (a answerer) isUrgent() bool { return a.card.Urgency == diagnose.ActNow }

// isHarmless reports whether the card is green although the incident goes on.
func (a answerer) isHarmless() bool { return !a.isOver() && a.card.Urgency == diagnose.NothingToDo }

// needsNoFix reports whether a cause was named that is harmless. Finding nothing is no such cause.
func (a answerer) needsNoFix() bool {
	namesCause := a.finding.Class.Decides() && a.finding.Class != diagnose.Quiet
	return namesCause && Urgency(a.finding) == diagnose.NothingToDo && !a.view.History.Stage.isMeasured()
}

// mayMissMember reports whether the group is well, though its lost member was not seen to return.
func (a answerer) mayMissMember() bool {
	isWell := a.isOver() || a.status == statusBetter
	return isWell && wentOnWithoutMember(a.finding) && !a.view.History.Fix.wasMade()
}

const (
	unseenNow   = "I can't see how it is doing now."
	looksBetter = "it looks healthy now, and I'm checking that it stays so."
)

// describeRetirement says why the group needs nobody although it doesn't read.
func (a answerer) describeRetirement() string {
	headline, _ := describeRetired(a.view.History.Retirement, "the group")
	return headline + ". Nothing was fixed."
}

// answerSleep answers "can it wait?". The first case that holds decides.
func (a answerer) answerSleep() reply {
	view := a.view
	closure := view.History.Closure

	switch {
	case view.History.isClosed():
		return replyWith(richtext.Clean(closure.By, richtext.MaxName), closure.Words()+".", describeReopening(view))
	case !view.PlannedUntil.IsZero() && !a.isOver():
		return replyWith("This is planned work until", say.Clock(view.PlannedUntil)+", so it wakes nobody.",
			a.headline(), "If it isn't healthy by then, it counts as an outage.")
	case a.isUrgent() && readsBetweenEvictions(view.History, a.finding):
		return replyWith(a.confirm(false, "this needs somebody now, unless its cause is fixed."),
			a.headline(), describeLoopEnd(a.finding.Dropout())).andNext()
	case a.isUrgent():
		return replyWith(a.confirm(false, "this needs somebody now."), a.headline()).andNext()
	case !a.hasDiagnosis():
		return reply{lead: richtext.JoinSentences(a.answerWithoutDiagnosis().lead, richtext.T(a.describeSeverity()))}
	case a.status == statusUnseen:
		return replyWith("I don't know:", unseenNow, a.describeSeverity())
	case a.isOver():
		return a.answerSleepWhenOver()
	}

	return a.answerSleepWhileOpen()
}

func (a answerer) answerSleepWhenOver() reply {
	switch {
	case a.status == statusRetired:
		return replyWith("It can wait if that was meant:", a.describeRetirement())
	case a.status == statusEnded && !a.finding.Class.Decides():
		return replyWith("I don't know: the alert has ended, but I never found its cause.")
	case a.hasStep:
		return replyWith(a.confirm(true, "it is over for now."),
			"Its cause remains: fix that in working hours.", a.describeWatch()).andNext()
	}

	return replyWith(a.confirm(true, "it is over."), a.describeWatch())
}

// answerSleepWhileOpen is for a diagnosed incident that goes on, and whose card isn't red.
func (a answerer) answerSleepWhileOpen() reply {
	history := a.view.History
	urgentOther := a.findUrgentOther()

	// The card may be orange only because trouble that isn't known to be over is never green.
	isCauseCalm := !Urgency(a.finding).Exceeds(diagnose.UrgencyUnknown)
	isHarmUnknown := a.card.Urgency == diagnose.UrgencyUnknown || (isCauseCalm && !a.isHarmless())

	switch {
	case urgentOther != "":
		return replyWith(a.confirm(false, "something else that I found needs somebody now:"), richtext.AsSentence(urgentOther))
	case len(history.UnexplainedAlerts) > 0:
		return replyWith("I don't know:", sayUnexplained(history.UnexplainedAlerts), a.headline())
	case a.status == statusBetter && history.Past.Kept:
		return replyWith("Too early to tell:", looksBetter, a.describeWatch())
	case isHarmUnknown:
		return replyWith("I don't know: I can't tell yet how much harm it does.", a.describeSeverity()).andNext()
	case a.finding.Class == diagnose.Quiet:
		return replyWith("I found nothing wrong in Kafka, but the alert still fires.", a.describeSeverity())
	case a.isHarmless():
		return replyWith(a.confirm(true, "there is nothing to do."), a.headline(), a.describeDoubt(), a.describeWatch())
	case a.finding.Class == diagnose.OffsetRewound:
		return replyWith("It can wait only if processing records twice does no harm.").andNext()
	case history.Present.Empty && describeDeadline(a.view) == "":
		return replyWith("It can wait only if nobody needs this group now: it has no consumers.").andNext()
	case !history.Present.CatchUpBy.IsZero():
		return replyWith("Too early to tell: it reads again, and I'll know by", say.Clock(history.Present.CatchUpBy),
			"whether it catches up.")
	case describeDeadline(a.view) != "":
		return replyWith("It can wait about", say.Ago(a.view.findTimeLeft()), "at most: then it becomes urgent.").andNext()
	}

	return replyWith(a.confirm(true, "it can wait until working hours."), a.headline(), a.describeDoubt(), a.describeWatch())
}

// findUrgentOther names another finding of a current diagnosis that is Act now. It is empty without one.
func (a answerer) findUrgentOther() string {
	if !a.hasDiagnosis() || a.view.History.Past.Kept {
		return ""
	}

	others := listOthers(*a.view.Diagnosis)
	if len(others) > 0 && others[0].Urgency == diagnose.ActNow {
		return nameFinding(others[0])
	}

	return ""
}

// describeSeverity refers to the firing alert's severity, for an answer that can't judge the urgency itself.
func (a answerer) describeSeverity() string {
	severity := findSeverity(a.view)
	if severity == "" || a.view.Phase == PhaseResolved {
		return ""
	}

	return "Go by the alert's severity: " + severity + "."
}

func (a answerer) describeDoubt() string {
	if a.finding.Confidence == diagnose.Provisional || a.finding.Confidence == diagnose.Open {
		return "That isn't confirmed yet."
	}
	return ""
}

// describeWatch says whether anybody would hear of a turn for the worse. It is empty if the bot has stopped checking.
func (a answerer) describeWatch() string {
	view := a.view
	ackedBy := richtext.Clean(view.AckedBy, richtext.MaxName)

	switch {
	case a.Mentions && view.History.AckedUntil.After(view.now()):
		return "If it recurs before " + say.Clock(view.History.AckedUntil) + " I mention nobody, because " +
			ackedBy + " acknowledged it. To be mentioned, press Unacknowledge on the card."
	case !view.Watched:
		return ""
	case a.Mentions && view.AckedBy != "":
		return ackedBy + " is on it, so I mention nobody again unless it gets worse. Press Unacknowledge to change that."
	case a.Mentions && !view.Inhibited && view.History.Closure.As != ClosedIgnored:
		return "If it becomes urgent, I'll mention who is on call."
	}

	return "I keep checking and update the card, but I won't page anybody."
}

// answerNotify answers "will you tell me if it gets worse?".
func (a answerer) answerNotify() reply {
	if a.Mentions && a.isUrgent() {
		return replyWith("It is urgent already, so don't wait for that. " +
			"I keep the card up to date, and reply here when it is over.")
	}
	if watch := a.describeWatch(); watch != "" {
		return replyWith(watch)
	}

	return replyWith("I'm not checking this incident any more. I'll check again when an alert fires, or when you mention me.")
}

// answerFixed answers "is it over?".
func (a answerer) answerFixed() reply {
	switch a.status {
	case statusFixed:
		return reply{lead: richtext.JoinSentences(richtext.T(a.confirm(true, "it is fixed.")), describeFix(a.view.History.Fix))}
	case statusRetired:
		return replyWith("It has ended because", a.describeRetirement())
	case statusRecovered:
		return a.answerFixedWhenRecovered()
	case statusEnded:
		return a.answerFixedWhenEnded()
	case statusUnseen:
		return replyWith("I don't know:", unseenNow)
	case statusFlapping:
		return replyWith(a.confirm(false, a.describeFlapping())).andNext()
	case statusBetter:
		return a.answerFixedWhenBetter()
	default:
		return a.answerFixedWhileOngoing()
	}
}

func (a answerer) answerFixedWhenRecovered() reply {
	history := a.view.History
	since := say.Clock(history.Past.Recovered)

	if a.mayMissMember() {
		keptUp := "Partly: the group has kept up since " + since
		return replyWith(keptUp + ", but I didn't see the lost consumer rejoin.").andNext()
	}

	outlook := "I saw no fix, so it may come back."
	switch {
	case history.Fix.wasMade():
		outlook = describeChange(history.Fix) + " I'm checking whether the problem stays away."
	case len(a.view.StepsDone) > 0:
		outlook = "I can't see whether its cause is gone, so it may come back."
	}

	return replyWith(a.confirm(true, "it is over: it has been healthy since "+since+"."), outlook).andNext()
}

func (a answerer) answerFixedWhenEnded() reply {
	switch {
	case a.view.Phase != PhaseResolved:
		return replyWith("It seems over: I don't see the problem any more, though the alert still fires.")
	case a.needsNoFix():
		return replyWith("The alert has ended, and nothing needed fixing.", a.headline(), a.describeDoubt())
	}

	return replyWith("The alert has ended. I didn't see a fix, and can't tell whether it stays away.").andNext()
}

func (a answerer) answerFixedWhenBetter() reply {
	switch {
	case a.view.History.Past.Kept:
		return replyWith("Too early to tell:", looksBetter)
	case a.view.Occurrence > 1:
		cameBack := "it came back at " + say.Clock(a.view.Since) + ", though I measure no harm now."
		return replyWith(a.confirm(false, cameBack), a.headline())
	}

	return replyWith("Too early to tell: I measure no harm now, and I saw no fix.", a.headline())
}

func (a answerer) answerFixedWhileOngoing() reply {
	history := a.view.History

	switch {
	case !a.hasDiagnosis():
		return a.answerWithoutDiagnosis()
	case a.isHarmless():
		return replyWith("I see nothing to fix, though the alert still fires.", a.headline())
	case history.Fix.wasMade():
		return replyWith("Too early to tell:", describeChange(history.Fix), "I'm checking whether the problem stays away.")
	case awaitsEviction(a.view, a.finding):
		last := a.finding.Dropout()
		return replyWith("Too early to tell: the last eviction was at", say.Clock(last.At)+".", describeLoopEnd(last))
	case !a.finding.Class.Decides() && !history.Stage.isMeasured():
		return replyWith("I don't know: the alert still fires, and I haven't found its cause.")
	}

	state := "it isn't over"
	if a.Form == question.Inverse {
		state = "it is still going on"
	}

	present := cmp.Or(a.describeLag(), a.headline())
	return replyWith(a.confirm(false, state+a.describeLastCheck()+"."), present)
}

func (a answerer) describeFlapping() string {
	if soFar := countEvictions(a.view); soFar != "" {
		return "it keeps coming back. " + richtext.Clean(soFar, maxSummary)
	}
	return fmt.Sprintf("it keeps coming back: %d times so far.", a.view.countTimes())
}

func (a answerer) describeLastCheck() string {
	if a.view.LastCheck.IsZero() {
		return ""
	}
	return " as of " + say.Clock(a.view.LastCheck)
}

// answerRecurs answers "will it happen again?".
func (a answerer) answerRecurs() reply {
	switch {
	case a.status == statusFlapping:
		return replyWith(a.confirm(true, a.describeFlapping())).andNext()
	case a.status == statusFixed:
		return reply{lead: richtext.JoinSentences(richtext.T("It has stayed away since the fix."), describeFix(a.view.History.Fix))}
	case !a.finding.Class.Decides():
		return replyWith("I don't know: I haven't found its cause.")
	case Urgency(a.finding) == diagnose.NothingToDo:
		return replyWith("It may, with the same cause, and that does no harm.", richtext.AsSentence(a.finding.Headline))
	}

	return replyWith("It may: I haven't seen its cause fixed.").andNext()
}

// answerStatus repeats the card, and says who is on it.
func (a answerer) answerStatus() reply {
	card := BuildCard(a.view)
	status := richtext.AddParagraph(richtext.WithPeriod(card.Title), card.Summary)
	status = richtext.AddParagraph(status, card.Also)

	if a.view.AckedBy != "" && !a.isOver() {
		status = richtext.AddParagraph(status, a.answerOwner().lead)
	}

	return reply{lead: status, withNext: true}
}

func (a answerer) answerOwner() reply {
	owner := a.describeOwner()
	if a.Team != "" {
		owner = "It belongs to team " + richtext.Clean(a.Team, richtext.MaxName) + "."
	}

	switch {
	case a.view.AckedBy != "" && a.Team != "":
		return reply{lead: richtext.Rich{richtext.Somebody(a.view.AckedBy, a.view.AckedID), {Text: " has acknowledged it. " + owner}}}
	case a.view.AckedBy != "":
		return reply{lead: richtext.Rich{richtext.Somebody(a.view.AckedBy, a.view.AckedID), {Text: " has acknowledged it."}}}
	case a.Team != "":
		return replyWith(owner, "Nobody has acknowledged it.")
	}

	return replyWith("Nobody has acknowledged it, and no team is configured for it.", owner)
}

// answerSilence answers "can I silence it?".
func (a answerer) answerSilence() reply {
	how := "Press More on the card, then Silence."
	if !a.CanSilence {
		how = "I can't do that here: silence it where the alert comes from."
	}

	switch {
	case a.view.Phase == PhaseResolved:
		return replyWith("It has ended, and needs no silence.")
	case !a.view.SilencedUntil.IsZero():
		return replyWith("It is silenced already, until", say.Clock(a.view.SilencedUntil)+".")
	case a.isUrgent():
		return replyWith("Only if somebody is on it: this needs somebody now, and a silence fixes nothing.", how)
	case a.card.Urgency == diagnose.UrgencyUnknown || a.status == statusUnseen || !a.finding.Class.Decides():
		return replyWith("I don't know whether that is safe: I can't tell how urgent it is.", how)
	case a.status == statusOngoing && describeDeadline(a.view) != "":
		return replyWith("Only briefly: it may not wait until morning.", how)
	}

	return replyWith(a.confirm(true, "you can silence it: it isn't urgent now."), how)
}
