package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Bounds of lists.
const (
	maxAlerts = 15
	maxNames  = 20

	// How many of each the first reply shows.
	MaxReasons = 3
	maxWhyNot  = 2
	maxUnseen  = 2
	maxFiring  = 3
	maxOthers  = 2

	// longTimeline is the number of words above which a timeline leaves no room for another reason.
	longTimeline = 33
	// maxRuledOut is how many causes More rules out.
	maxRuledOut = 3
)

// Titles of what the first reply says.
const (
	TitleWhy       = "Why I think so"
	titleAlsoFound = "Also found:"
	titleRelated   = "May matter"
	TitleWhyNot    = "Ruled out"
	titleUnseen    = "Couldn't see"
)

// Thread builds the first reply under a card: why the verdict is what it is, why it
// isn't what looks most like it, and what couldn't be seen. [Full] has the rest.
// Where that would only repeat the card, it returns the zero Message, which is not to be sent.
func Thread(v View) richtext.Message {
	finding := primary(v)
	explanation := explainVerdict(v)

	hasOnlyReasons := len(explanation) == 1 && explanation[0].Title == TitleWhy
	if hasOnlyReasons && cardTellsReasons(finding) {
		explanation = nil
	}
	if len(candidateDetail(v)) > 0 {
		explanation = append(explanation, richtext.Detail{Title: "Fixes:", Text: richtext.T("Press More for each cause's fix.")})
	}
	if len(explanation) == 0 && cardTellsAlerts(v) {
		return richtext.Message{}
	}

	message := richtext.Message{
		Text:    buildThreadNotification(finding),
		Subject: nameExample(v, finding),
		Details: append(explanation, firingAlertDetail(v)...),
	}

	var footer dottedLine
	if finding.Class.Decides() && finding.Confidence != "" {
		footer.addText("diagnosis " + describeConfidence(finding))
	}
	if v.Diagnosis != nil { // the reply is dated because it is edited only when the conclusion changes
		footer.addTime("as of ", v.Diagnosis.At)
	}
	if len(footer.spans) > 0 {
		message.Footer = []richtext.Rich{footer.spans}
	}

	return richtext.WithTimes(message, v.now())
}

// buildThreadNotification is the first reply in one line: the headline and its strongest citation.
func buildThreadNotification(finding diagnose.Finding) string {
	text := TitleWhy
	if finding.Headline != "" {
		text += ", " + headlineInSentence(finding)
	}
	if len(finding.Citations) > 0 {
		text += ": " + finding.Citations[0].Value
	}

	return richtext.Clean(richtext.AsSentence(text), richtext.MaxOneLine)
}

// nameExample says whose evidence the reply shows, under a card of several groups.
func nameExample(view View, finding diagnose.Finding) richtext.Rich {
	subject := findSubject(view, finding)
	groups := len(view.History.Groups)
	if groups < 2 || subject == "" {
		return nil
	}

	return richtext.T(richtext.Clean(subject, richtext.MaxName) + ", one of " + richtext.Count(groups, "group"))
}

// cardTellsReasons reports whether the finding's evidence adds nothing to the card, not even a link.
func cardTellsReasons(finding diagnose.Finding) bool {
	addsToCard := func(c diagnose.Citation) bool { return c.Link != "" || !c.Restated }
	return len(finding.Timeline) == 0 && !slices.ContainsFunc(finding.Citations, addsToCard)
}

// cardTellsAlerts reports whether the card's line under the headline says all there is about the firing alerts.
func cardTellsAlerts(view View) bool {
	for i, alert := range view.Alerts {
		isOnCard := i == 0
		hasDetails := alert.Summary+alert.Quiet+alert.SourceURL+alert.RunbookURL != ""

		if alert.Firing && (!isOnCard || hasDetails) {
			return false
		}
	}

	return true
}

// explainVerdict lists the evidence for the verdict, and says in a line each what it could be taken for and what
// couldn't be seen.
func explainVerdict(view View) []richtext.Detail {
	if !view.hasFindings() {
		return nil
	}

	diagnosis := *view.Diagnosis
	finding := diagnosis.Primary()

	// After a later check, the figures of the chart and the tables would pass for the present.
	var sections details
	var partitions []richtext.Detail
	if view.Latest == nil {
		partitions = partitionDetail(diagnosis)
		sections = slices.Concat(chartDetail(diagnosis), memberDetail(finding, maxMembers), partitions)
	}

	exclusions := richtext.First(maxWhyNot, ruleOutSuspects(diagnosis, finding))
	reasons := listReasons(finding, exclusions)
	if len(finding.Members) > 2 && len(partitions) > 0 { // two tables leave room for one reason
		reasons = richtext.First(1, reasons)
	}

	sections.addList(TitleWhy, reasons)
	sections.addList(titleRelated, citationLines(diagnosis.RelatedEvidence))

	for _, excluded := range exclusions {
		sections.addLine("Not", richtext.T(excluded.name+": "+excluded.because))
	}
	if finding.Rivals != "" {
		sections.addLine(alternativesLabel(finding)+":", nameAlternatives(finding))
	}

	sections.addLine(describeUnseen(diagnosis, finding))

	if view.IncidentID != "" {
		return append(sections, describeOthers(view)...)
	}

	sections.addLine(titleAlsoFound, nameRemaining(diagnosis, 1)) // the line under the summary names the first
	return sections
}

// describeOthers tells the trouble of other subjects, for which an incident's card has no room.
func describeOthers(view View) []richtext.Detail {
	notOnCard := dropOtherFindings(*view.latest(), view.isOnCard)

	var sections details
	sections.addLine(titleAlsoFound, nameRemaining(notOnCard, 0))
	sections.addLine("Other groups:", view.History.ConcurrentEvents.describeGroups())
	return sections
}

// listReasons leads with the finding's timeline, which replaces the citations that it retells, and adds the strongest
// of the others.
func listReasons(finding diagnose.Finding, exclusions []exclusion) []richtext.Rich {
	if len(finding.Timeline) == 0 {
		return citationLines(pickReasons(finding.Citations, exclusions))
	}

	var events []string
	citations := slices.Clone(finding.Citations)
	for _, event := range finding.Timeline {
		events = append(events, richtext.Clean(event.Text, richtext.MaxLine))

		replaced := slices.IndexFunc(citations, func(c diagnose.Citation) bool { return c.Path == event.Replaces })
		if replaced >= 0 {
			citations = slices.Delete(citations, replaced, replaced+1)
		}
	}

	story := strings.Join(events, " → ")
	reasons := []richtext.Rich{richtext.T(story)}
	if len(strings.Fields(story)) > longTimeline {
		return reasons
	}

	strongest := richtext.First(1, pickReasons(citations, exclusions))
	return append(reasons, citationLines(strongest)...)
}

// pickReasons returns the strongest citations, without those that the summary or a reason against another cause says
// already. One always remains.
func pickReasons(citations []diagnose.Citation, exclusions []exclusion) []diagnose.Citation {
	isInExclusion := func(c diagnose.Citation) bool {
		return slices.ContainsFunc(exclusions, func(e exclusion) bool { return c.Excludes == e.class })
	}
	isInSummary := func(c diagnose.Citation) bool { return c.Restated }

	strongest := richtext.First(MaxReasons, richtext.Without(citations, isInExclusion))
	reasons := slices.DeleteFunc(strongest, isInSummary)

	if len(reasons) == 0 {
		return richtext.First(1, citations)
	}
	return reasons
}

// nameAlternatives lists the other causes that the finding could have.
func nameAlternatives(finding diagnose.Finding) richtext.Rich {
	var names []string
	for _, alternative := range finding.Alternatives {
		if alternative.Class.Decides() {
			names = append(names, say.Lower(NameClass(alternative.Class)))
		}
	}

	return richtext.T(strings.Join(richtext.First(MaxReasons, names), ", "))
}

// describeUnseen says what would have made the finding certain: the evidence that it lacks, or else the sources that
// told nothing. Why they didn't is under More.
func describeUnseen(diagnosis diagnose.Diagnosis, finding diagnose.Finding) (title string, _ richtext.Rich) {
	var missing []string
	for _, text := range richtext.First(maxUnseen, finding.Missing) {
		what, _, _ := strings.Cut(text, ": ")
		missing = append(missing, what)
	}

	var line dottedLine
	for _, what := range slices.Compact(missing) {
		line.addText(richtext.Clean(strings.TrimSuffix(what, "."), richtext.MaxLine))
	}

	if len(line.spans) > 0 || finding.Confidence == diagnose.Confirmed {
		return titleUnseen, line.spans
	}

	relevant := richtext.Without(diagnosis.BlindSpots, func(b diagnose.BlindSpot) bool { return !bearsOn(b, finding) })
	relevant = richtext.First(maxUnseen, relevant)

	wasTried := func(spot diagnose.BlindSpot) bool { return spot.Status != diagnose.StatusSkipped }
	if !slices.ContainsFunc(relevant, wasTried) {
		for _, spot := range relevant {
			line.addText(ReadingWords(spot))
		}

		return "I didn't read", line.spans
	}

	for _, spot := range relevant {
		line.addText(ReadingWords(spot) + " (" + BlindWords(spot) + ")")
	}

	return titleUnseen, line.spans
}

// bearsOn reports whether a blind spot matters to a finding. It doesn't if its source didn't fail, and it leaves open
// only other causes than those that the finding names.
func bearsOn(spot diagnose.BlindSpot, finding diagnose.Finding) bool {
	hasFailed := spot.Status != diagnose.StatusOK && spot.Status != diagnose.StatusSkipped
	namesNoCause := !finding.Class.Decides() || finding.Class == diagnose.Quiet
	if hasFailed || namesNoCause {
		return true
	}

	isLeftOpen := func(a diagnose.Alternative) bool { return slices.Contains(spot.LeavesOpen, a.Class) }
	return slices.Contains(spot.LeavesOpen, finding.Class) || slices.ContainsFunc(finding.Alternatives, isLeftOpen)
}
