package wording

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// headline is that of a card, and what it leaves for the lines below it to say.
type headline struct {
	text string
	// isFindings says that the finding wrote it. Any other headline tells how its subject is doing, and leaves the cause
	// to the line Why.
	isFindings bool
	// tellsSign says that it has the sign of the latest check, which the line Now then needn't repeat.
	tellsSign bool
}

// withoutPartitions continues a group's name for the causes whose own headline lists partitions. A list that changes
// would rewrite the headline at each check.
var withoutPartitions = map[diagnose.Class]string{
	diagnose.StuckPartition:   "is stuck on several partitions",
	diagnose.OpenTransaction:  "is blocked by an open transaction on several partitions",
	diagnose.UnownedPartition: "has no consumer for several partitions",
}

// chooseHeadline returns the headline for how far an incident has come.
func chooseHeadline(view View, finding diagnose.Finding) headline {
	history := view.History
	who := nameWho(view, finding)
	if history.Past.DetailsVary {
		finding.Headline = leaveOutDetails(view, finding)
	}

	past := headline{text: cmp.Or(finding.Past, finding.Headline), isFindings: true}
	hadStopped := !history.Past.Stopped.IsZero() && !finding.Class.Is(diagnose.Lags)

	switch {
	case history.Fix.Confirmed:
		return headline{text: "Fixed: " + describeFixed(history, finding)}
	case view.tellsRecoveredLoss():
		return headline{text: finding.Headline}
	case history.Stage.hasRecovered() && hadStopped && (isGroupSubject(finding.Subject) || finding.Subject == ""):
		return headline{text: who + " " + cmp.Or(clients.ReaderProfileOf(finding.Reader.Kind).Resumed, "is reading again")}
	case history.Stage.hasRecovered() && (finding.Past == "" || isGroupSubject(finding.Subject)):
		return headline{text: who + " has recovered"}
	case history.Stage == StageBetweenFlaps && !view.continuesLoop(), lagsOnAndOff(history, finding):
		return past
	case history.Past.StallsOnAndOff && finding.Class.Is(diagnose.Hangs) && isStillStalling(history, finding):
		return headline{text: who + " stalls on and off", isFindings: !history.Past.Kept}
	case history.Past.Kept:
		return chooseKeptHeadline(view, finding)
	case usesPastTense(view, finding):
		return past
	}

	return headline{text: finding.Headline + countOtherBrokersToFix(view, finding), isFindings: true}
}

// leaveOutDetails returns a finding's headline without its list of partitions, or the factor by which writes rose.
func leaveOutDetails(view View, finding diagnose.Finding) string {
	who := nameWho(view, finding)
	sign, _ := finding.Fact("sign")
	isUnexplainedStall := sign.Text == string(diagnose.SignStalled) && !view.History.Present.Halted.IsZero()
	stallsOnSeveral := func(health diagnose.Health) bool {
		stall, _ := health.Sign(diagnose.SignStalled)
		return health.Subject == finding.Subject && stall.Count > 1
	}

	rates := finding.EarlierRates()
	writes := "writes"
	if topic, isKnown := finding.Fact("topic"); isKnown {
		writes += " to " + topic.Text
	}

	switch words := withoutPartitions[finding.Class]; {
	case words != "" && len(finding.Scope.Partitions) > 1:
		return who + " " + words
	case isUnexplainedStall && slices.ContainsFunc(view.Diagnosis.Health, stallsOnSeveral):
		return who + " has stopped committing on several partitions"
	case rates != nil && rates.WritesRose && !rates.ReadsFell:
		return who + " is falling behind: " + writes + " rose"
	case finding.Class == diagnose.CrashLoop:
		return who + " keeps losing consumers: they probably crash"
	}
	return finding.Headline
}

// lagsOnAndOff reports whether a flapping group is behind once more. Its card is orange between the flaps too, so the tense
// alone would change.
func lagsOnAndOff(history History, finding diagnose.Finding) bool {
	return history.Past.Flapping && finding.Class.Is(diagnose.Lags) && finding.Urgency != diagnose.ActNow
}

// isStillStalling reports whether the stalls of a finding are all that the card has to tell of its group.
func isStillStalling(history History, finding diagnose.Finding) bool {
	hasOtherTrouble := history.Past.Outlasted || history.Present.Empty || eviction.IsLoss(finding)
	return history.Stage == StageUnhealthy && history.isAboutLead(finding) && !hasOtherTrouble
}

// usesPastTense reports whether the card speaks of something that is over, so that the finding's present tense
// would be false.
func usesPastTense(view View, finding diagnose.Finding) bool {
	return finding.Past != "" && view.isGone()
}

// continuesLoop reports whether the card's evictions go on, so that "keeps losing consumers" holds between two of them.
func (v View) continuesLoop() bool {
	evictions := v.findEvictions()
	present := v.History.Present
	isStillStopped := (present.isStopped() || !present.Halted.IsZero()) && !evictions.Restart.IsCalm

	return eviction.IsTold(primary(v)) && (evictions.LoopUntil.After(v.now()) || isStillStopped)
}

// chooseKeptHeadline is for a cause that an earlier check found, while later checks tell how its subject is doing. A
// group's headline then describes the present, unless the cause is an eviction whose steps still apply.
func chooseKeptHeadline(view View, finding diagnose.Finding) headline {
	history := view.History
	who := nameWho(view, finding)

	// An eviction that nobody has acted on may be the first of a loop, so it keeps the headline.
	mayStartLoop := eviction.IsTold(finding) && len(view.StepsDone) == 0
	looksHealthy := history.Stage.isWell() && !history.Past.Flapping && history.isAboutLead(finding) && !mayStartLoop

	// A check that sees nothing only puts the headline into the past tense. That of topics names the unseen ones.
	isUnseen := history.Stage.isHidden() && finding.Past != "" && finding.Class != diagnose.TopicSilent
	isOtherTrouble := history.Past.Outlasted || (!history.Stage.isWell() && finding.Family != diagnose.FamilyEvictionTrigger)

	switch {
	case looksHealthy && history.Present.Sign.Kind == diagnose.SignBehind:
		return headline{text: who + " is catching up"}
	case looksHealthy:
		return headline{text: who + " looks healthy again"}
	case isOtherTrouble && !isUnseen:
		return chooseLastingHeadline(view, finding)
	case view.continuesLoop() && !isUnseen:
		return headline{text: finding.Headline, isFindings: true}
	}

	return headline{text: cmp.Or(finding.Past, finding.Headline), isFindings: true}
}

// chooseLastingHeadline is for trouble that goes on under a kept cause.
func chooseLastingHeadline(view View, finding diagnose.Finding) headline {
	history := view.History
	who := nameWho(view, finding)
	state := history.describeSign()
	hasNoSign := state == "" || history.isFixHolding()

	switch {
	case hasNoSign && finding.Class.Is(diagnose.FullCache):
		text := cmp.Or(finding.Past, finding.Headline) + countOtherBrokersToFix(view, finding)
		return headline{text: text, isFindings: true}
	case hasNoSign && !history.isAboutLead(finding):
		return headline{text: finding.Headline, isFindings: true}
	case hasNoSign: // a group can't keep the finding's headline, which is out of date
		return headline{text: who + " " + describeUnconfirmed(history)}
	case finding.Class == diagnose.CrashLoop && view.latest().Primary().Class == diagnose.CrashLoop:
		return headline{text: finding.Headline, isFindings: true} // its sign changes with each crash
	case isStillLagging(history, finding), isSameStall(view):
		return headline{text: finding.Headline, isFindings: true, tellsSign: true}
	case history.Present.Sign.Kind == diagnose.SignBehind && finding.Class == diagnose.LagStableGroup:
		state = "is still behind"
	case hasJustGotConsumers(view):
		state = "has consumers again, but no commit yet"
	}

	if history.Group != "" && !history.isAboutLead(finding) {
		who = "Group " + richtext.Clean(history.Group, richtext.MaxName)
	}

	return headline{text: who + " " + state, tellsSign: true}
}

// hasJustGotConsumers reports whether a group that had none has some now, and has committed nothing since it had none.
func hasJustGotConsumers(view View) bool {
	present := view.History.Present
	isSameStop := present.Sign.Kind == diagnose.SignStalled && !present.Sign.Partial && present.Sign.Since.Before(view.Diagnosis.At)
	return primary(view).Class == diagnose.GroupWithoutMembers && isSameStop && !present.Empty
}

// isStillLagging reports whether the headline of a finding about lag still holds. Rates swing with each burst, so a
// lag that stays near its peak counts as well as one that grows.
func isStillLagging(history History, finding diagnose.Finding) bool {
	sign := history.Present.Sign
	isBetweenCommits := sign.Kind == diagnose.SignStalled && history.Past.StallsOnAndOff
	if (sign.Kind != diagnose.SignBehind && !isBetweenCommits) || !finding.Class.Is(diagnose.Lags) || history.Past.Outlasted {
		return false
	}

	isNearPeak := sign.Urgency != diagnose.CanWait && history.Present.Lag >= history.Past.PeakLag*4/5
	return sign.PerMinute > 0 || isNearPeak
}

// isSameStall reports whether the headline of a hang or a stuck partition still holds: its consumer is there, and has committed nothing
// since. A check that falls into a rebalance sees the stall, but not whose it is.
func isSameStall(view View) bool {
	history := view.History
	finding := primary(view)
	isStall := finding.Class.Is(diagnose.Hangs) || finding.Class == diagnose.StuckPartition
	if !isStall || !history.isAboutLead(finding) {
		return false
	}

	past, sign := history.Past, history.Present.Sign
	hasNotMoved := sign.Kind == diagnose.SignBehind && !history.Present.Halted.IsZero() && !history.Present.Moving
	goesOn := hasNotMoved || (sign.Kind == diagnose.SignStalled && sign.Since.Before(view.Diagnosis.At))
	hasChanged := past.Restarted || past.Relapsed || past.Outlasted

	return goesOn && !hasChanged
}

// describeSign is [describeSign] for the card's group, which may have stopped before.
func (c History) describeSign() string {
	commitsAgain := !c.Past.Stopped.IsZero() && (c.Present.Halted.IsZero() || c.Present.Moving)
	if c.Present.Sign.Kind == diagnose.SignBehind && commitsAgain {
		return "commits again, but is still behind"
	}
	return describeSign(c.Present.Sign)
}

// describeSign continues a group's name with how it is doing. It is empty for other signs than those of lag and
// rebalances.
func describeSign(sign diagnose.Sign) string {
	switch {
	case sign.Kind == diagnose.SignUnread && sign.Partial:
		return "has no consumer for " + say.Fitting(sign.Count, "a partition", "several partitions")
	case sign.Kind == diagnose.SignUnread:
		return "has no consumers"
	case sign.Kind == diagnose.SignStalled && sign.Partial:
		return "has stopped committing on " + say.Fitting(sign.Count, "a partition", "several partitions")
	case sign.Kind == diagnose.SignStalled:
		return "has stopped committing"
	case sign.Kind == diagnose.SignBehind:
		return "is still behind"
	case sign.Kind == diagnose.SignChurn:
		return "keeps rebalancing"
	}

	return ""
}

// describeUnconfirmed continues the name of a group that shows no sign of trouble, but isn't measured to be healthy
// either.
func describeUnconfirmed(history History) string {
	if history.Stage == StageUnconfirmed {
		return "looked healthy at my last full check"
	}
	return "isn't confirmed healthy yet"
}

// describeFixed says what a confirmed fix has ended, to follow "Fixed: ".
func describeFixed(history History, finding diagnose.Finding) string {
	switch {
	case history.isCommonOutage():
		return richtext.ListNames(history.listGroupNames(), groupsInHeadline) + " no longer lose consumers"
	case isGroupSubject(finding.Subject):
		return richtext.Clean(finding.Subject, richtext.MaxLine) + " no longer loses consumers"
	case finding.Class == diagnose.CacheThrash:
		return "the fetch session cache no longer thrashes"
	}

	return "the fetch session cache has room for its clients"
}
