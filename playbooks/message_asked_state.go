package playbooks

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The answers on how an incident stands: urgency, recovery, lag and time.

// stage is how far an incident has come, as its card shows it.
type stage int

const (
	stageOngoing stage = iota
	// stageUnseen: the latest check measured nothing, or the alert's sender has gone quiet.
	stageUnseen
	stageFlapping
	stageBetter
	// stageEnded: the alert or its cause is gone, and no health was measured that could recover.
	stageEnded
	stageRecovered
	stageFixed
	stageRetired
)

func (a answerer) findStage() stage {
	switch c := a.view.Course; {
	case c.Retired:
		return stageRetired
	case c.Fix.Confirmed && !c.Recovered.IsZero():
		return stageFixed
	case !c.Recovered.IsZero():
		return stageRecovered
	case c.Blind, a.view.Phase == PhaseUnknown:
		return stageUnseen
	case c.Flapping:
		return stageFlapping
	case c.Well && a.card.Urgency != diagnose.ActNow:
		return stageBetter
	case a.view.Phase == PhaseResolved, a.view.Gone:
		return stageEnded
	}

	return stageOngoing
}

func (a answerer) isOver() bool { return a.stage >= stageEnded }

func (a answerer) isHarmless() bool { return !a.isOver() && a.card.Urgency == diagnose.NothingToDo }

// needsNoFix reports whether a cause was named that is harmless. Finding nothing is no such cause.
func (a answerer) needsNoFix() bool {
	return a.finding.Class.Decides() && a.finding.Class != diagnose.Quiet && Urgency(a.finding) == diagnose.NothingToDo && !a.view.Course.Ailed
}

const (
	unseenNow   = "I can't see how it is doing now."
	looksBetter = "it looks healthy now, and I'm checking that it stays so."
)

// describeRetirement says why the group needs nobody although it doesn't read.
func (a answerer) describeRetirement() string {
	headline, _ := describeRetired(a.view.Course, "the group")
	return headline + ". Nothing was fixed."
}

// mayMissMember says that the group is well, though its lost member was not seen to return.
func (a answerer) mayMissMember() bool {
	return wentOnWithoutMember(a.finding) && (a.isOver() || a.stage == stageBetter) && !a.view.Course.Fix.wasMade()
}

func (a answerer) answerSleep() reply {
	urgent := a.findUrgentOther()
	switch {
	case a.view.Course.Closure.As != "":
		return replyWith(Clean(a.view.Course.Closure.By, maxName), a.view.Course.Closure.Words()+".", describeReopening(a.view))
	case !a.view.PlannedUntil.IsZero() && !a.isOver():
		return replyWith("This is planned work until", say.Clock(a.view.PlannedUntil)+", so it wakes nobody.", a.headline(), "If it isn't healthy by then, it counts as an outage.")
	case a.card.Urgency == diagnose.ActNow && readsBetweenEvictions(a.view.Course, a.finding):
		return replyWith(a.confirm(false, "this needs somebody now, unless its cause is fixed."), a.headline(), describeLoopEnd(a.finding.Dropout())).andNext()
	case a.card.Urgency == diagnose.ActNow:
		return replyWith(a.confirm(false, "this needs somebody now."), a.headline()).andNext()
	case a.finding.Class == "":
		r := a.answerWithoutDiagnosis()
		r.lead = joinSentences(r.lead, T(a.describeSeverity()))
		return r
	case a.stage == stageUnseen:
		return replyWith("I don't know:", unseenNow, a.describeSeverity())
	case a.stage == stageRetired:
		return replyWith("It can wait if that was meant:", a.describeRetirement())
	case a.stage == stageEnded && !a.finding.Class.Decides():
		return replyWith("I don't know: the alert has ended, but I never found its cause.")
	case a.isOver() && a.hasStep:
		return replyWith(a.confirm(true, "it is over for now."), "Its cause remains: fix that in working hours.", a.describeWatch()).andNext()
	case a.isOver():
		return replyWith(a.confirm(true, "it is over."), a.describeWatch())
	case urgent != "":
		return replyWith(a.confirm(false, "something else that I found needs somebody now:"), asSentence(urgent))
	case len(a.view.Course.UnexplainedAlerts) > 0:
		return replyWith("I don't know:", sayUnexplained(a.view.Course.UnexplainedAlerts), a.headline())
	case a.stage == stageBetter && a.view.Course.Kept:
		return replyWith("Too early to tell:", looksBetter, a.describeWatch())
	case a.card.Urgency == diagnose.UrgencyUnknown || (!Urgency(a.finding).Exceeds(diagnose.UrgencyUnknown) && !a.isHarmless()):
		return replyWith("I don't know: I can't tell yet how much harm it does.", a.describeSeverity()).andNext()
	case a.finding.Class == diagnose.Quiet:
		return replyWith("I found nothing wrong in Kafka, but the alert still fires.", a.describeSeverity())
	case a.isHarmless():
		return replyWith(a.confirm(true, "there is nothing to do."), a.headline(), a.describeDoubt(), a.describeWatch())
	case a.finding.Class == diagnose.OffsetRewound:
		return replyWith("It can wait only if processing records twice does no harm.").andNext()
	case !a.view.Course.CatchUpBy.IsZero():
		return replyWith("Too early to tell: it reads again, and I'll know by", say.Clock(a.view.Course.CatchUpBy), "whether it catches up.")
	case describeDeadline(a.view) != "":
		return replyWith("It can wait about", say.Ago(a.view.findTimeLeft()), "at most: then it becomes urgent.").andNext()
	}

	return replyWith(a.confirm(true, "it can wait until working hours."), a.headline(), a.describeDoubt(), a.describeWatch())
}

func (a answerer) findUrgentOther() string {
	if a.finding.Class == "" || a.view.Course.Kept {
		return ""
	}
	if others := listOthers(*a.view.Diagnosis); len(others) > 0 && others[0].Urgency == diagnose.ActNow {
		return nameFinding(others[0])
	}
	return ""
}

func (a answerer) describeSeverity() string {
	if s := findSeverity(a.view); s != "" && a.view.Phase != PhaseResolved {
		return "Go by the alert's severity: " + s + "."
	}
	return ""
}

func (a answerer) describeDoubt() string {
	if a.finding.Confidence == diagnose.Provisional || a.finding.Confidence == diagnose.Open {
		return "That isn't confirmed yet."
	}
	return ""
}

// describeWatch says whether anybody would hear of a turn for the worse.
func (a answerer) describeWatch() string {
	switch {
	case a.Mentions && a.view.Course.AckedUntil.After(a.view.now()):
		return "If it recurs before " + say.Clock(a.view.Course.AckedUntil) + " I mention nobody, because " + Clean(a.view.AckedBy, maxName) + " acknowledged it. To be mentioned, press Unacknowledge on the card."
	case !a.view.Watched:
		return ""
	case a.Mentions && a.view.AckedBy != "":
		return Clean(a.view.AckedBy, maxName) + " is on it, so the same trouble within an hour mentions nobody. Press Unacknowledge to change that."
	case a.Mentions && !a.view.Inhibited && a.view.Course.Closure.As != ClosedIgnored:
		return "If it becomes urgent, I'll mention who is on call."
	}

	return "I keep checking and update the card, but I won't page anybody."
}

func (a answerer) answerNotify() reply {
	if a.Mentions && a.card.Urgency == diagnose.ActNow {
		return replyWith("It is urgent already, so don't wait for that. I keep the card up to date, and reply here when it is over.")
	}
	return replyWith(cmp.Or(a.describeWatch(), "I'm not checking this incident any more. I'll check again when an alert fires, or when you mention me."))
}

func (a answerer) answerFixed() reply {
	c := a.view.Course
	switch {
	case a.stage == stageFixed:
		return reply{lead: joinSentences(T(a.confirm(true, "it is fixed.")), describeFix(c.Fix))}
	case a.stage == stageRetired:
		return replyWith("It has ended because", a.describeRetirement())
	case a.stage == stageRecovered && a.mayMissMember():
		return replyWith("Partly: the group has kept up since " + say.Clock(c.Recovered) + ", but I didn't see the lost consumer rejoin.").andNext()
	case a.stage == stageRecovered:
		outlook := "I saw no fix, so it may come back."
		if c.Fix.wasMade() {
			outlook = describeChange(c.Fix) + " I'm checking whether the problem stays away."
		} else if len(a.view.StepsDone) > 0 {
			outlook = "I can't see whether its cause is gone, so it may come back."
		}

		return replyWith(a.confirm(true, "it is over: it has been healthy since "+say.Clock(c.Recovered)+"."), outlook).andNext()
	case a.stage == stageEnded && a.view.Phase == PhaseResolved && a.needsNoFix():
		return replyWith("The alert has ended, and nothing needed fixing.", a.headline(), a.describeDoubt())
	case a.stage == stageEnded && a.view.Phase == PhaseResolved:
		return replyWith("The alert has ended. I didn't see a fix, and can't tell whether it stays away.").andNext()
	case a.stage == stageEnded:
		return replyWith("It seems over: I don't see the problem any more, though the alert still fires.")
	case a.stage == stageUnseen:
		return replyWith("I don't know:", unseenNow)
	case a.stage == stageFlapping:
		return replyWith(a.confirm(false, fmt.Sprintf("it keeps coming back: %d times so far.", a.view.Occurrence))).andNext()
	case a.stage == stageBetter && c.Kept:
		return replyWith("Too early to tell:", looksBetter)
	case a.stage == stageBetter && a.view.Occurrence > 1:
		return replyWith(a.confirm(false, "it came back at "+say.Clock(a.view.Since)+", though I measure no harm now."), a.headline())
	case a.stage == stageBetter:
		return replyWith("Too early to tell: I measure no harm now, and I saw no fix.", a.headline())
	case a.finding.Class == "":
		return a.answerWithoutDiagnosis()
	case a.isHarmless():
		return replyWith("I see nothing to fix, though the alert still fires.", a.headline())
	case c.Fix.wasMade():
		return replyWith("Too early to tell:", describeChange(c.Fix), "I'm checking whether the problem stays away.")
	case awaitsEviction(a.view, a.finding):
		return replyWith("Too early to tell: the last eviction was at", say.Clock(a.finding.Dropout().At)+".", describeLoopEnd(a.finding.Dropout()))
	case !a.finding.Class.Decides() && !c.Ailed:
		return replyWith("I don't know: the alert still fires, and I haven't found its cause.")
	}

	state := "it isn't over"
	if a.Form == question.Inverse {
		state = "it is still going on"
	}

	return replyWith(a.confirm(false, state+a.describeLastCheck()+"."), cmp.Or(a.describeLag(), a.headline()))
}

func (a answerer) describeLastCheck() string {
	if a.view.LastLook.IsZero() {
		return ""
	}
	return " as of " + say.Clock(a.view.LastLook)
}

func (a answerer) findHealth(subject string) (diagnose.Health, bool) {
	if d := a.view.latest(); d != nil {
		if i := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == subject }); i >= 0 {
			return d.Health[i], true
		}
	}
	return diagnose.Health{}, false
}

// findLagSign is the newest measurement of the subject's lag that stands out.
func (a answerer) findLagSign() (diagnose.Sign, bool) {
	signs := []diagnose.Sign{a.Latest}
	if h, _ := a.findHealth(a.finding.Subject); !a.view.Course.Kept && !a.isOver() {
		signs = append(signs, h.Signs...)
	}

	i := slices.IndexFunc(signs, func(s diagnose.Sign) bool {
		return s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignUnread || s.Kind == diagnose.SignBehind
	})

	return signs[max(i, 0)], i >= 0
}

func (a answerer) describeLag() string {
	s, ok := a.findLagSign()
	if !ok {
		return ""
	}

	if d := a.view.Diagnosis; d != nil && !a.view.Course.Kept && len(d.Blast.Groups) == 1 && d.Blast.LagRecords > 0 {
		s.Records = d.Blast.LagRecords // the whole group's, as on the card
	}

	words := "Lag is " + say.Count(s.Records)
	if len(a.view.Course.Groups) > 0 {
		words = "Lag of " + a.subject() + " is " + say.Count(s.Records)
	}

	switch {
	case s.PerMinute >= 1:
		words += " and growing"
	case s.PerMinute <= -1 && s.Kind == diagnose.SignBehind:
		words += " and shrinking"
	}

	if s.Kind != diagnose.SignBehind && !s.Since.IsZero() {
		words += "; " + say.Plural(max(1, s.Count), "partition has", "partitions have") + " committed nothing since " + say.Clock(s.Since)
	}

	return words + "."
}

func (a answerer) answerLag() reply {
	switch d, lag := a.view.latest(), a.describeLag(); {
	case a.stage == stageUnseen:
		return replyWith("I don't know:", unseenNow)
	case lag != "" && a.stage != stageRetired:
		return replyWith(lag)
	case d.Blast.LagRecords >= 0 && len(d.Blast.Groups) > 0 && a.stage != stageRetired:
		r := replyWith("Lag of", listNames(d.Blast.Groups, groupsInHeadline), "was", say.Plural(d.Blast.LagRecords, "record", "records"), "at", say.Clock(d.At)+".")
		if a.stage == stageOngoing {
			return reply{lead: joinSentences(r.lead, T("I have no trend for it."))}
		}
		return reply{lead: joinSentences(r.lead, a.asOpenQuestion().answerFixed().lead)}
	case a.stage != stageOngoing || a.view.Course.Kept:
		return a.asOpenQuestion().answerFixed()
	}

	return replyWith("I don't know: I have measured no lag and no trend for this incident.", a.headline())
}

func (a answerer) answerUntil() reply {
	s, _ := a.findLagSign()
	switch {
	case s.Kind == diagnose.SignBehind && s.PerMinute < 0 && !s.Due.IsZero() && a.stage != stageUnseen:
		return replyWith("At this pace it catches up by itself at about", say.Clock(s.Due)+".", a.describeLag())
	case a.stage != stageOngoing:
		return a.asOpenQuestion().answerFixed()
	case a.isHarmless():
		return replyWith("It needs nobody, and should end by itself; I can't say when.", a.headline())
	}

	return replyWith("I don't know when it ends: I see no sign that it recovers by itself.", a.describeLag()).andNext()
}

func (a answerer) answerRecurs() reply {
	switch {
	case a.stage == stageFlapping:
		return replyWith(a.confirm(true, fmt.Sprintf("it keeps coming back: %d times so far.", a.view.Occurrence))).andNext()
	case a.stage == stageFixed:
		return reply{lead: joinSentences(T("It has stayed away since the fix."), describeFix(a.view.Course.Fix))}
	case !a.finding.Class.Decides():
		return replyWith("I don't know: I haven't found its cause.")
	case Urgency(a.finding) == diagnose.NothingToDo:
		return replyWith("It may, with the same cause, and that does no harm.", asSentence(a.finding.Headline))
	}

	return replyWith("It may: I haven't seen its cause fixed.").andNext()
}

func (a answerer) answerSince() reply {
	began := a.view.Since
	if began.IsZero() {
		return replyWith("I don't know when it began.")
	}

	words := "Since " + say.Clock(began) + " at the latest: " + say.Ago(a.view.now().Sub(began)) + a.describeLastCheck() + "."
	if end := a.view.findEnd(); a.isOver() && end.After(began) {
		words = "It began at " + say.Clock(began) + " at the latest, and ended at " + say.Clock(end) + ", after " + say.Ago(end.Sub(began)) + "."
	}

	return replyWith(words)
}

// readTime is zero where the finding has no such time.
func (a answerer) readTime(fact string) time.Time {
	x, _ := a.finding.Fact(fact)
	t, _ := time.Parse(time.RFC3339, x.Text)
	return t
}

func (a answerer) answerStatus() reply {
	card := buildCard(a.view)
	r := reply{lead: joinSentences(joinSentences(withPeriod(card.Title), card.Summary), card.Also), withNext: true}
	if a.view.AckedBy != "" && !a.isOver() {
		r.lead = joinSentences(r.lead, a.answerOwner().lead)
	}
	return r
}

func (a answerer) answerHappened() reply {
	r := replyWith(a.headline())
	if more := len(a.Timeline) - maxHappened; more > 0 {
		return r.andList(fmt.Sprintf("The last %d things that happened", maxHappened), a.Timeline[more:])
	}
	return r.andList("Since it began", a.Timeline)
}

func (a answerer) answerOwner() reply {
	if a.view.AckedBy != "" {
		return reply{lead: Rich{Somebody(a.view.AckedBy, a.view.AckedID), {Text: " has acknowledged it."}}}
	}
	return replyWith("Nobody has acknowledged it, and I don't know names or teams.", a.describeOwner())
}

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
	case a.card.Urgency == diagnose.ActNow:
		return replyWith("Only if somebody is on it: this needs somebody now, and a silence fixes nothing.", how)
	case a.card.Urgency == diagnose.UrgencyUnknown || a.stage == stageUnseen || !a.finding.Class.Decides():
		return replyWith("I don't know whether that is safe: I can't tell how urgent it is.", how)
	case a.stage == stageOngoing && describeDeadline(a.view) != "":
		return replyWith("Only briefly: it may not wait until morning.", how)
	}

	return replyWith(a.confirm(true, "you can silence it: it isn't urgent now."), how)
}
