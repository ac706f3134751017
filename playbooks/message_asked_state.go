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

func (a asking) findStage() stage {
	switch c := a.v.Course; {
	case c.Retired:
		return stageRetired
	case c.Fix.Confirmed && !c.Recovered.IsZero():
		return stageFixed
	case !c.Recovered.IsZero():
		return stageRecovered
	case c.Blind, a.v.Phase == PhaseUnknown:
		return stageUnseen
	case c.Flapping:
		return stageFlapping
	case c.Well && a.card.Urgency != diagnose.ActNow:
		return stageBetter
	case a.v.Phase == PhaseResolved, a.v.Gone:
		return stageEnded
	}

	return stageOngoing
}

func (a asking) isOver() bool { return a.stage >= stageEnded }

func (a asking) isHarmless() bool { return !a.isOver() && a.card.Urgency == diagnose.NothingToDo }

// needsNoFix reports whether a cause was named that is harmless. Finding nothing is no such cause.
func (a asking) needsNoFix() bool {
	return a.f.Class.Decides() && a.f.Class != diagnose.Quiet && Urgency(a.f) == diagnose.NothingToDo && !a.v.Course.Ailed
}

const (
	unseenNow   = "I can't see how it is doing now."
	looksBetter = "it looks healthy now, and I'm checking that it stays so."
)

// describeUnread says why the group needs nobody although it doesn't read.
func (a asking) describeUnread() string {
	headline, _ := describeUnread(a.v.Course, "the group")
	return headline + ". Nothing was fixed."
}

// mayMissMember says that the group is well, though its lost member was not seen to return.
func (a asking) mayMissMember() bool {
	return wentOnWithoutMember(a.f) && (a.isOver() || a.stage == stageBetter) && !a.v.Course.Fix.wasMade()
}

func (a asking) answerSleep() reply {
	urgent := a.findUrgentOther()
	switch {
	case a.v.Course.Closure.As != "":
		return saying(Clean(a.v.Course.Closure.By, maxName), a.v.Course.Closure.Words()+".", describeGuard(a.v))
	case !a.v.PlannedUntil.IsZero() && !a.isOver():
		return saying("This is planned work until", say.Clock(a.v.PlannedUntil)+", so it wakes nobody.", a.headline(), "If it isn't healthy by then, it counts as an outage.")
	case a.card.Urgency == diagnose.ActNow && readsBetweenEvictions(a.v.Course, a.f):
		return saying(a.confirm(false, "this needs somebody now, unless its cause is fixed."), a.headline(), describeLoopEnd(a.f.Dropout())).andNext()
	case a.card.Urgency == diagnose.ActNow:
		return saying(a.confirm(false, "this needs somebody now."), a.headline()).andNext()
	case a.f.Class == "":
		r := a.answerWithoutDiagnosis()
		r.lead = joinSentences(r.lead, T(a.describeSeverity()))
		return r
	case a.stage == stageUnseen:
		return saying("I don't know:", unseenNow, a.describeSeverity())
	case a.stage == stageRetired:
		return saying("It can wait if that was meant:", a.describeUnread())
	case a.stage == stageEnded && !a.f.Class.Decides():
		return saying("I don't know: the alert has ended, but I never found its cause.")
	case a.isOver() && a.hasStep:
		return saying(a.confirm(true, "it is over for now."), "Its cause remains: fix that in working hours.", a.describeWatch()).andNext()
	case a.isOver():
		return saying(a.confirm(true, "it is over."), a.describeWatch())
	case urgent != "":
		return saying(a.confirm(false, "something else that I found needs somebody now:"), sentence(urgent))
	case len(a.v.Course.UnexplainedAlerts) > 0:
		return saying("I don't know:", sayUnexplained(a.v.Course.UnexplainedAlerts), a.headline())
	case a.stage == stageBetter && a.v.Course.Kept:
		return saying("Too early to tell:", looksBetter, a.describeWatch())
	case a.card.Urgency == diagnose.UrgencyUnknown || (!Urgency(a.f).Exceeds(diagnose.UrgencyUnknown) && !a.isHarmless()):
		return saying("I don't know: I can't tell yet how much harm it does.", a.describeSeverity()).andNext()
	case a.f.Class == diagnose.Quiet:
		return saying("I found nothing wrong in Kafka, but the alert still fires.", a.describeSeverity())
	case a.isHarmless():
		return saying(a.confirm(true, "there is nothing to do."), a.headline(), a.describeDoubt(), a.describeWatch())
	case a.f.Class == diagnose.OffsetRewound:
		return saying("It can wait only if processing records twice does no harm.").andNext()
	case !a.v.Course.CatchUpBy.IsZero():
		return saying("Too early to tell: it reads again, and I'll know by", say.Clock(a.v.Course.CatchUpBy), "whether it catches up.")
	case describeDeadline(a.v) != "":
		return saying("It can wait about", say.Ago(a.v.findTimeLeft()), "at most: then it becomes urgent.").andNext()
	}

	return saying(a.confirm(true, "it can wait until working hours."), a.headline(), a.describeDoubt(), a.describeWatch())
}

func (a asking) findUrgentOther() string {
	if a.f.Class == "" || a.v.Course.Kept {
		return ""
	}
	if others := listOthers(*a.v.Diagnosis); len(others) > 0 && others[0].Urgency == diagnose.ActNow {
		return nameFinding(others[0])
	}
	return ""
}

func (a asking) describeSeverity() string {
	if s := severity(a.v); s != "" && a.v.Phase != PhaseResolved {
		return "Go by the alert's severity: " + s + "."
	}
	return ""
}

func (a asking) describeDoubt() string {
	if a.f.Confidence == diagnose.Provisional || a.f.Confidence == diagnose.Open {
		return "That isn't confirmed yet."
	}
	return ""
}

// describeWatch says whether anybody would hear of a turn for the worse.
func (a asking) describeWatch() string {
	switch {
	case a.Mentions && a.v.Course.AckedUntil.After(a.v.now()):
		return "If it recurs before " + say.Clock(a.v.Course.AckedUntil) + " I mention nobody, because " + Clean(a.v.AckedBy, maxName) + " acknowledged it. To be mentioned, press Unacknowledge on the card."
	case !a.v.Watched:
		return ""
	case a.Mentions && a.v.AckedBy != "":
		return Clean(a.v.AckedBy, maxName) + " is on it, so the same trouble within an hour mentions nobody. Press Unacknowledge to change that."
	case a.Mentions && !a.v.Inhibited && a.v.Course.Closure.As != ClosedIgnored:
		return "If it becomes urgent, I'll mention who is on call."
	}

	return "I keep checking and update the card, but I won't page anybody."
}

func (a asking) answerNotify() reply {
	if a.Mentions && a.card.Urgency == diagnose.ActNow {
		return saying("It is urgent already, so don't wait for that. I keep the card up to date, and reply here when it is over.")
	}
	return saying(cmp.Or(a.describeWatch(), "I'm not checking this incident any more. I'll check again when an alert fires, or when you mention me."))
}

func (a asking) answerFixed() reply {
	c := a.v.Course
	switch {
	case a.stage == stageFixed:
		return reply{lead: joinSentences(T(a.confirm(true, "it is fixed.")), describeFix(c.Fix))}
	case a.stage == stageRetired:
		return saying("It has ended because", a.describeUnread())
	case a.stage == stageRecovered && a.mayMissMember():
		return saying("Partly: the group has kept up since " + say.Clock(c.Recovered) + ", but I didn't see the lost consumer rejoin.").andNext()
	case a.stage == stageRecovered:
		outlook := "I saw no fix, so it may come back."
		if c.Fix.wasMade() {
			outlook = describeChange(c.Fix) + " I'm checking whether the problem stays away."
		} else if len(a.v.StepsDone) > 0 {
			outlook = "I can't see whether its cause is gone, so it may come back."
		}

		return saying(a.confirm(true, "it is over: it has been healthy since "+say.Clock(c.Recovered)+"."), outlook).andNext()
	case a.stage == stageEnded && a.v.Phase == PhaseResolved && a.needsNoFix():
		return saying("The alert has ended, and nothing needed fixing.", a.headline(), a.describeDoubt())
	case a.stage == stageEnded && a.v.Phase == PhaseResolved:
		return saying("The alert has ended. I didn't see a fix, and can't tell whether it stays away.").andNext()
	case a.stage == stageEnded:
		return saying("It seems over: I don't see the problem any more, though the alert still fires.")
	case a.stage == stageUnseen:
		return saying("I don't know:", unseenNow)
	case a.stage == stageFlapping:
		return saying(a.confirm(false, fmt.Sprintf("it keeps coming back: %d times so far.", a.v.Occurrence))).andNext()
	case a.stage == stageBetter && c.Kept:
		return saying("Too early to tell:", looksBetter)
	case a.stage == stageBetter && a.v.Occurrence > 1:
		return saying(a.confirm(false, "it came back at "+say.Clock(a.v.Since)+", though I measure no harm now."), a.headline())
	case a.stage == stageBetter:
		return saying("Too early to tell: I measure no harm now, and I saw no fix.", a.headline())
	case a.f.Class == "":
		return a.answerWithoutDiagnosis()
	case a.isHarmless():
		return saying("I see nothing to fix, though the alert still fires.", a.headline())
	case c.Fix.wasMade():
		return saying("Too early to tell:", describeChange(c.Fix), "I'm checking whether the problem stays away.")
	case awaitsEviction(a.v, a.f):
		return saying("Too early to tell: the last eviction was at", say.Clock(a.f.Dropout().At)+".", describeLoopEnd(a.f.Dropout()))
	case !a.f.Class.Decides() && !c.Ailed:
		return saying("I don't know: the alert still fires, and I haven't found its cause.")
	}

	state := "it isn't over"
	if a.Form == question.Inverse {
		state = "it is still going on"
	}

	return saying(a.confirm(false, state+a.describeLastCheck()+"."), cmp.Or(a.describeLag(), a.headline()))
}

func (a asking) describeLastCheck() string {
	if a.v.LastLook.IsZero() {
		return ""
	}
	return " as of " + say.Clock(a.v.LastLook)
}

func (a asking) findHealth(subject string) (diagnose.Health, bool) {
	if d := a.v.latest(); d != nil {
		if i := slices.IndexFunc(d.Health, func(h diagnose.Health) bool { return h.Subject == subject }); i >= 0 {
			return d.Health[i], true
		}
	}
	return diagnose.Health{}, false
}

// findLagSign is the newest measurement of the subject's lag that stands out.
func (a asking) findLagSign() (diagnose.Sign, bool) {
	signs := []diagnose.Sign{a.Latest}
	if h, _ := a.findHealth(a.f.Subject); !a.v.Course.Kept && !a.isOver() {
		signs = append(signs, h.Signs...)
	}

	i := slices.IndexFunc(signs, func(s diagnose.Sign) bool {
		return s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignUnread || s.Kind == diagnose.SignBehind
	})

	return signs[max(i, 0)], i >= 0
}

func (a asking) describeLag() string {
	s, ok := a.findLagSign()
	if !ok {
		return ""
	}

	if d := a.v.Diagnosis; d != nil && !a.v.Course.Kept && len(d.Blast.Groups) == 1 && d.Blast.LagRecords > 0 {
		s.Records = d.Blast.LagRecords // the whole group's, as on the card
	}

	words := "Lag is " + say.Count(s.Records)
	if len(a.v.Course.Groups) > 0 {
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

func (a asking) answerLag() reply {
	switch d, lag := a.v.latest(), a.describeLag(); {
	case a.stage == stageUnseen:
		return saying("I don't know:", unseenNow)
	case lag != "" && a.stage != stageRetired:
		return saying(lag)
	case d.Blast.LagRecords >= 0 && len(d.Blast.Groups) > 0 && a.stage != stageRetired:
		r := saying("Lag of", listNames(d.Blast.Groups, groupsInHeadline), "was", say.Plural(d.Blast.LagRecords, "record", "records"), "at", say.Clock(d.At)+".")
		if a.stage == stageOngoing {
			return reply{lead: joinSentences(r.lead, T("I have no trend for it."))}
		}
		return reply{lead: joinSentences(r.lead, a.opened().answerFixed().lead)}
	case a.stage != stageOngoing || a.v.Course.Kept:
		return a.opened().answerFixed()
	}

	return saying("I don't know: I have measured no lag and no trend for this incident.", a.headline())
}

func (a asking) answerUntil() reply {
	s, _ := a.findLagSign()
	switch {
	case s.Kind == diagnose.SignBehind && s.PerMinute < 0 && !s.Due.IsZero() && a.stage != stageUnseen:
		return saying("At this pace it catches up by itself at about", say.Clock(s.Due)+".", a.describeLag())
	case a.stage != stageOngoing:
		return a.opened().answerFixed()
	case a.isHarmless():
		return saying("It needs nobody, and should end by itself; I can't say when.", a.headline())
	}

	return saying("I don't know when it ends: I see no sign that it recovers by itself.", a.describeLag()).andNext()
}

func (a asking) answerRecurs() reply {
	switch {
	case a.stage == stageFlapping:
		return saying(a.confirm(true, fmt.Sprintf("it keeps coming back: %d times so far.", a.v.Occurrence))).andNext()
	case a.stage == stageFixed:
		return reply{lead: joinSentences(T("It has stayed away since the fix."), describeFix(a.v.Course.Fix))}
	case !a.f.Class.Decides():
		return saying("I don't know: I haven't found its cause.")
	case Urgency(a.f) == diagnose.NothingToDo:
		return saying("It may, with the same cause, and that does no harm.", sentence(a.f.Headline))
	}

	return saying("It may: I haven't seen its cause fixed.").andNext()
}

func (a asking) answerSince() reply {
	began := a.v.Since
	if began.IsZero() {
		return saying("I don't know when it began.")
	}

	words := "Since " + say.Clock(began) + " at the latest: " + say.Ago(a.v.now().Sub(began)) + a.describeLastCheck() + "."
	if end := a.v.findEnd(); a.isOver() && end.After(began) {
		words = "It began at " + say.Clock(began) + " at the latest, and ended at " + say.Clock(end) + ", after " + say.Ago(end.Sub(began)) + "."
	}

	return saying(words)
}

// readTime is zero where the finding has no such time.
func (a asking) readTime(fact string) time.Time {
	x, _ := a.f.Fact(fact)
	t, _ := time.Parse(time.RFC3339, x.Text)
	return t
}

func (a asking) answerStatus() reply {
	card := root(a.v)
	r := reply{lead: joinSentences(joinSentences(closed(card.Title), card.Summary), card.Also), withNext: true}
	if a.v.AckedBy != "" && !a.isOver() {
		r.lead = joinSentences(r.lead, a.answerOwner().lead)
	}
	return r
}

func (a asking) answerHappened() reply {
	r := saying(a.headline())
	if more := len(a.Timeline) - maxHappened; more > 0 {
		return r.and(fmt.Sprintf("The last %d things that happened", maxHappened), a.Timeline[more:])
	}
	return r.and("Since it began", a.Timeline)
}

func (a asking) answerOwner() reply {
	if a.v.AckedBy != "" {
		return reply{lead: Rich{Somebody(a.v.AckedBy, a.v.AckedID), {Text: " has acknowledged it."}}}
	}
	return saying("Nobody has acknowledged it, and I don't know names or teams.", a.describeOwner())
}

func (a asking) answerSilence() reply {
	how := "Press More on the card, then Silence."
	if !a.CanSilence {
		how = "I can't do that here: silence it where the alert comes from."
	}

	switch {
	case a.v.Phase == PhaseResolved:
		return saying("It has ended, and needs no silence.")
	case !a.v.SilencedUntil.IsZero():
		return saying("It is silenced already, until", say.Clock(a.v.SilencedUntil)+".")
	case a.card.Urgency == diagnose.ActNow:
		return saying("Only if somebody is on it: this needs somebody now, and a silence fixes nothing.", how)
	case a.card.Urgency == diagnose.UrgencyUnknown || a.stage == stageUnseen || !a.f.Class.Decides():
		return saying("I don't know whether that is safe: I can't tell how urgent it is.", how)
	case a.stage == stageOngoing && describeDeadline(a.v) != "":
		return saying("Only briefly: it may not wait until morning.", how)
	}

	return saying(a.confirm(true, "you can silence it: it isn't urgent now."), how)
}
