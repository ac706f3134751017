package wording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Card builds the card of an incident for somebody who was just woken up: what is
// true, whether to get up, what it means, and the one thing to do. The reasons are in the
// thread. Without a diagnosis it says that the bot is looking, or why it can't.
func Card(v View) richtext.Message { return richtext.WithTimes(BuildCard(v), v.now()) }

// BuildCard is [Card] with its times still inside the sentences, for the messages that are made from a card.
func BuildCard(view View) richtext.Message {
	if !view.hasFindings() {
		return buildLookingCard(view)
	}

	finding := primary(view)
	top := chooseHeadline(view, finding)
	card := richtext.Message{
		Title:   buildTitle(view, finding, top),
		Subject: buildContextLine(view, finding),
		Summary: buildSummary(view, finding, top),
		Before:  buildBeforeLine(view),
		Footer:  buildFooter(view, finding),
		Buttons: listButtons(view),
	}

	// The other findings of an earlier check may be over.
	if !view.seemsOver() && !view.History.Stage.hasRecovered() && !view.History.Past.Kept {
		card.Also = buildAlsoLine(view, *view.Diagnosis)
	}

	if step := shownStep(view); step != nil && !view.withholdsStep() {
		card.Next, card.Command = DescribeStep(*step)
		card.Step, card.Diff = view.Step, step.Diff
		card.Next = richtext.JoinSentences(card.Next, describeTurnover(view, finding))

		if !view.defersQuestion() {
			card.Next = richtext.JoinSentences(card.Next, DescribeQuestion(*view.Step, view.Situation))
			card.Outcomes = view.shownOutcomes().Lines
		}
	}
	if len(card.Next) == 0 && view.History.Stage == StageBetweenFlaps && !view.isPlanned() {
		card.Next = richtext.T("read the logs from " + say.Clock(view.Since) + ", when it last began.")
	}

	card.Avoid = buildAvoidLine(view, finding)

	tellHistory(&card, view, finding)
	tellOtherBrokers(&card, view, finding)
	card.Also = richtext.JoinSentences(describeSecondTrouble(view, finding), card.Also)
	card.Unexplained = describeUnexplainedAlerts(view.History.UnexplainedAlerts)

	if timing := describeTiming(view); timing != "" && len(card.Next) > 0 {
		card.Next = prefixStep(timing, card.Next)
	}

	// The step about a consumer's log tells which button to press, and the card has none of those.
	defersLogQuestion := view.defersQuestion() && view.Step.ID == eviction.StepLogQuestion
	if defersLogQuestion && len(card.Next) > 0 {
		card.Next = richtext.JoinSentences(card.Next, richtext.T("The buttons are under More."))
	}

	lacksStep := len(card.Next) == 0 || defersLogQuestion
	awaitsEndOfEvictions := view.isCheckingFix() && !view.History.Stage.isWell() && eviction.IsTold(finding)
	hasOnlyToWait := lacksStep && awaitsEndOfEvictions
	awaitsChange := view.withholdsStep() || hasOnlyToWait
	if awaitsChange {
		card.Next, card.Step = describeWait(view), nil
	}
	if needsLastResort(view, card) {
		card.Next, awaitsChange = describeLastResort(view, finding)
		card.Step = nil
	}
	if awaitsChange || view.showsStepAwaitingChange() {
		card.Title = view.markWaiting(card.Title)
	}

	card.Text = buildNotification(view, card)
	return card
}

// buildTitleAlone returns the symbol and the headline that [Card] has, in a fraction of its time.
func buildTitleAlone(view View) richtext.Rich {
	if !view.hasFindings() {
		return Card(view).Title
	}

	finding := primary(view)
	card := richtext.Message{Title: buildTitle(view, finding, chooseHeadline(view, finding))}
	tellHistory(&card, view, finding)

	return richtext.WithTimes(card, view.now()).Title
}

func buildLookingCard(view View) richtext.Message {
	what := "this question"
	if len(view.Alerts) > 0 {
		what = richtext.Clean(view.Alerts[0].Name, maxHeadline/2)
	}

	var headline, summary string
	switch {
	case view.Phase == PhaseResolved:
		headline = what
		summary = "I hadn't found out yet why it fired."
	case view.Trouble != "":
		headline = "I couldn't look into " + what
		summary = richtext.Clean(view.Trouble, maxSummary)
	default:
		headline = "I'm looking into " + what
		summary = "I'm reading brokers, groups and metrics. The answer will appear here."
	}

	var noFinding diagnose.Finding
	card := richtext.Message{
		Title:   makeTitle(chooseMark(view, noFinding), headline),
		Subject: buildContextLine(view, noFinding),
		Summary: richtext.T(summary),
		Footer:  buildFooter(view, noFinding),
		Buttons: listButtons(view),
	}

	if view.History.isClosed() {
		tellClosure(&card, view, what)
	}

	card.Text = buildNotification(view, card)
	return card
}

// buildTitle joins a headline with the card's urgency. "Fixed" needs none.
func buildTitle(view View, finding diagnose.Finding, top headline) richtext.Rich {
	urgency := chooseMark(view, finding)
	if view.History.Fix.Confirmed {
		urgency.words = ""
	}

	return makeTitle(urgency, top.text)
}

// buildSummary writes what stands between a card's headline and its step.
func buildSummary(view View, finding diagnose.Finding, top headline) richtext.Rich {
	all := buildLines(view, finding, top)
	if view.hasLabelledLines(finding) {
		return all.label()
	}

	return all.join()
}

// buildContextLine writes the line under the headline: the cluster, the subject, the alert with its severity, and
// since when. It leaves out what the headline says already.
func buildContextLine(view View, finding diagnose.Finding) richtext.Rich {
	var line dottedLine
	if cluster := richtext.Clean(view.Target.Cluster, richtext.MaxName); cluster != "" {
		line.addRich(richtext.Rich{{Text: "cluster "}, {Text: cluster, Style: richtext.Code}})
	}

	subject := findSubject(view, finding)
	if !isInHeadline(finding, subject) && subject != "cluster "+view.Target.Cluster {
		line.addText(richtext.Clean(subject, richtext.MaxName))
	}

	if !headlineNamesAlert(view, finding) {
		line.addText(describeAlert(view))
	} else if severity := findSeverity(view); severity != "" {
		line.addText("severity " + severity)
	}

	if !view.Since.IsZero() {
		if ended := view.findEnd(); ended.IsZero() {
			line.addTime("since ", cmp.Or(view.History.Past.OwnSince, view.Since))
		} else {
			line.addTime("", view.Since)
			line.spans = append(line.spans, richtext.Span{Text: " to "}, richtext.Span{Time: ended})
		}
	}

	if times := view.countTimes(); times > 1 && view.findEvictions().Count < 2 && finding.Repeats == "" { // one count is enough
		line.addText(fmt.Sprintf("happened %d times", times))
	}

	return line.spans
}

// countTimes counts the episodes of the incident's trouble.
func (v View) countTimes() int { return cmp.Or(v.History.Past.Times, v.Occurrence) }

// isInHeadline reports whether the finding's headline names the subject. A headline that a rule wrote for the finding
// does; the general one of its class does only if it contains the name.
func isInHeadline(finding diagnose.Finding, subject string) bool {
	if finding.Headline == "" {
		return false
	}
	if finding.Headline != NameClass(finding.Class) {
		return true
	}

	name := diagnose.ParseSubject(subject).Name
	return name != "" && strings.Contains(finding.Headline, name)
}

// headlineNamesAlert reports whether the headline holds the alert's name already.
func headlineNamesAlert(view View, finding diagnose.Finding) bool {
	if len(view.Alerts) == 0 {
		return false
	}
	return Urgency(finding) == diagnose.UrgencyUnknown && strings.Contains(finding.Headline, view.Alerts[0].Name)
}

// describeAlert names one alert. The others are under More: they come and go without changing what to do.
func describeAlert(view View) string {
	if len(view.Alerts) == 0 {
		return ""
	}

	alert := view.findNamedAlert()
	if view.History.Stage.isMeasured() { // a severity would seem to contradict the measured urgency
		return richtext.Clean(cmp.Or(view.FirstAlert, alert.Name), richtext.MaxName)
	}

	words := richtext.Clean(alert.Name, richtext.MaxName)
	if severity := findSeverity(view); severity != "" {
		words += " (" + severity + ")"
	}
	if view.Phase == PhaseResolved && !alert.Firing {
		words += " resolved"
	}

	return words
}

// buildFooter says in small print what the verdict is called, and who is on it.
func buildFooter(view View, finding diagnose.Finding) []richtext.Rich {
	var line dottedLine
	if finding.Class.Decides() && finding.Class != "" {
		line.addText("playbook: " + say.Cause(finding.Class))
	}

	if view.Phase == PhaseUnknown {
		line.addText("no news from the alert")
	}
	if view.Phase != PhaseResolved {
		line.addTime("silenced until ", view.SilencedUntil)
	}
	if len(view.LastAnswer) > 0 && shownStep(view) != nil && !view.showsAnswerUnderWhy(finding) {
		line.addRich(view.LastAnswer)
	}

	switch {
	case view.AckedBy != "" && !view.hasEnded():
		line.addRich(richtext.Rich{richtext.Somebody(view.AckedBy, view.AckedID), {Text: " is on it"}})
	case !view.History.AckedUntil.IsZero():
		line.addRich(richtext.Rich{
			richtext.Somebody(view.AckedBy, view.AckedID),
			{Text: " acknowledged it, so I mention nobody if it recurs before "},
			{Time: view.History.AckedUntil.UTC()},
		})
	}

	if len(line.spans) == 0 {
		return nil
	}
	return []richtext.Rich{line.spans}
}

func describeConfidence(finding diagnose.Finding) string {
	if finding.Confidence == diagnose.Open {
		return "not excluded"
	}
	return string(finding.Confidence)
}
