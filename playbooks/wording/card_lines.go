package wording

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Below its headline a card answers three questions, each in one place: what is behind it ([describeWhy]), how its subject
// is doing ([describeNow]), and how often it has happened, to whom and at what cost ([describeSoFar]).

// lines are those three answers.
type lines struct{ why, now, soFar richtext.Rich }

func buildLines(view View, finding diagnose.Finding, top headline) lines {
	return lines{describeWhy(view, finding, top), describeNow(view, finding, top), describeSoFar(view, finding)}
}

// label makes the summary of a card about groups.
func (l lines) label() richtext.Rich {
	return richtext.JoinLines(
		richtext.Labelled(richtext.LabelWhy, l.why),
		richtext.Labelled(richtext.LabelNow, l.now),
		richtext.Labelled(richtext.LabelSoFar, l.soFar))
}

// join makes the summary of any other card, which is a paragraph.
func (l lines) join() richtext.Rich {
	return richtext.JoinSentences(richtext.JoinSentences(l.why, l.now), l.soFar)
}

// hasLabelledLines reports whether a card is about a group whose reason and present can be told apart. That is not so
// while it shows the summary of a finding that has no such parts, like one that an earlier release stored.
func (v View) hasLabelledLines(finding diagnose.Finding) bool {
	return isGroupSubject(finding.Subject) && (!v.isCurrent(finding) || !isProse(finding))
}

func isProse(finding diagnose.Finding) bool {
	return finding.Summary != "" && finding.Why+finding.Now+finding.SoFar == ""
}

// isCurrent reports whether all that the card's finding says still holds.
func (v View) isCurrent(finding diagnose.Finding) bool {
	history := v.History
	hasEnded := history.Stage.hasRecovered() || history.Fix.Confirmed || v.seemsOver() || usesPastTense(v, finding)

	switch {
	case hasEnded, history.Stage.isHidden():
		return false
	case history.Stage == StageBetweenFlaps:
		return finding.Class == diagnose.Anomaly // an anomaly says when the stalls come
	}

	return !history.Past.Kept
}

// describeWhy says what is behind the headline, and who says so.
func describeWhy(view View, finding diagnose.Finding, top headline) richtext.Rich {
	history := view.History

	var reason string
	switch {
	case !top.isFindings:
		reason = say.Join(describeCause(finding), describeLookAlike(view, finding))
	case view.isCurrent(finding) && isProse(finding):
		reason = finding.Summary
	case view.isCurrent(finding), eviction.IsLoss(finding): // what ended a member stays true, and a hang may have ended
		reason = finding.Why
	}

	if history.Past.Relapsed && history.Present.isStopped() && !eviction.IsLoss(finding) {
		reason = say.Join(reason, "It was reading in between, so the cause may be another one now.")
	}

	if !view.showsAnswerUnderWhy(finding) {
		return markSentences(reason)
	}

	// An answer takes the place of the reasons that it has decided between.
	answered := findHangReason(view.Situation)
	if finding.Class.Timeout() == diagnose.SessionTimeout {
		answered = findAnsweredReason(view.Situation)
	}

	if answered != "" && top.isFindings {
		return richtext.JoinSentences(startSentence(view.LastAnswer), markSentences("That points to "+answered+"."))
	}

	return richtext.JoinSentences(markSentences(reason), startSentence(view.LastAnswer))
}

// showsAnswerUnderWhy reports whether somebody has picked one of several causes. A Yes or No only rules a step in or out,
// and stands in the footer.
func (v View) showsAnswerUnderWhy(finding diagnose.Finding) bool {
	isChoice := func(id string) bool {
		_, exists := LookupChoice(id)
		return exists
	}
	hasChoice := slices.ContainsFunc(slices.Collect(maps.Keys(v.Situation.Answers)), isChoice)

	// A gap in the log fits a missing SyncGroup, but is no reason to name that cause.
	isOutranked := finding.Class == diagnose.JoinSyncRace && findAnsweredReason(v.Situation) != ""

	return hasChoice && !isOutranked && isGroupSubject(finding.Subject) && len(v.LastAnswer) > 0 && shownStep(v) != nil
}

// describeCause names the cause in a sentence about the past, for a card whose headline tells the present.
func describeCause(finding diagnose.Finding) string {
	if !isGroupSubject(finding.Subject) || !finding.Class.Decides() {
		return describePast(finding)
	}

	// The headline has named the group: "Group orders lost a consumer", "Group orders: consumers crashed".
	past := namePast(finding)
	if rest, isNamed := strings.CutPrefix(past, finding.Subject+": "); isNamed {
		return richtext.AsSentence(say.Upper(rest))
	}
	if rest, isNamed := strings.CutPrefix(past, finding.Subject+" "); isNamed {
		return richtext.AsSentence("The group " + rest)
	}

	return richtext.AsSentence(say.Upper(past))
}

// describeLookAlike says what a kept cause can't be told from, while the trouble goes on.
func describeLookAlike(view View, finding diagnose.Finding) string {
	other, exists := finding.Fact("look_alike")

	switch {
	case view.hasEnded() || view.History.Stage.isWell():
		return ""
	case exists:
		return "It could also have been " + other.Text + "."
	case finding.Class == diagnose.SlowBatch:
		return "That comes from work that is slow or hung."
	}

	return ""
}

// describePast names the cause in a sentence that can stand in any paragraph.
func describePast(finding diagnose.Finding) string {
	if !finding.Class.Decides() {
		return "I didn't find the cause."
	}
	return "Earlier, " + richtext.AsSentence(namePast(finding))
}

// namePast is the headline in the past tense, for the middle of a sentence.
func namePast(finding diagnose.Finding) string {
	if finding.Past != "" {
		finding.Headline = finding.Past
	}
	return headlineInSentence(finding)
}

// describeSoFar says how often the trouble has come, to whom and at what cost, and for how long the card watches for
// more.
func describeSoFar(view View, finding diagnose.Finding) richtext.Rich {
	history := view.History
	hasEnded := history.Stage.hasRecovered() || usesPastTense(view, finding)

	var cost string
	switch {
	case hasEnded:
		cost = history.harmOf(finding).worst().String()
	case view.isCurrent(finding), eviction.IsLoss(finding) && view.findEvictions().Count < 2:
		cost = finding.SoFar
	}

	var rebalances string
	if history.ConcurrentEvents.Rebalances > 0 && !hasEnded && !history.Stage.isWell() {
		rebalances = say.Count(history.ConcurrentEvents.Rebalances) + " rebalances lately."
	}

	return markSentences(say.Join(countEvictions(view), rebalances, cost, describeWatch(view, finding)))
}

// describeWatch says why a card stays open although its group reads.
func describeWatch(view View, finding diagnose.Finding) string {
	history := view.History

	switch {
	case history.Stage.isHidden():
		return ""
	case awaitsEviction(view, finding) && findLoopEnd(finding.Dropout()).After(view.LastCheck):
		return describeLoopEnd(finding.Dropout())
	case history.Past.Flapping:
		return "It is flapping, so this stays open until it has been healthy for an hour."
	}

	return ""
}

func describeLoopEnd(last diagnose.Dropout) string {
	return "I watch for another eviction until " + say.Clock(findLoopEnd(last)) + "."
}

// markSentences cleans a text, and sets Kafka's terms in it as code. An empty text stays empty.
func markSentences(text string) richtext.Rich {
	if text == "" {
		return nil
	}
	return richtext.MarkTerms(richtext.Clean(text, maxSummary))
}

// startSentence makes a sentence of words that may begin with somebody's name, which keeps its case.
func startSentence(words richtext.Rich) richtext.Rich {
	words = slices.Clone(words)
	if words[0].Person == "" && len(words) == 1 {
		words[0].Text = say.Upper(words[0].Text)
	}

	return richtext.WithPeriod(words)
}
