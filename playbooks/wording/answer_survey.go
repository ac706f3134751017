package wording

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxListedGroups bounds the groups that an answer lists. More has all.
const maxListedGroups = 10

// survey sorts the groups of a cluster, or all that read a topic, by their health.
type survey struct {
	// troubled has the worst finding of each group that needs attention, worst first.
	troubled []diagnose.Finding
	// recovered has the findings of the groups whose lost consumers are back.
	recovered []diagnose.Finding
	// recovering, unknown and well are names of groups.
	recovering, unknown, well []string
}

func newSurvey(view View) survey {
	diagnosis := *view.Diagnosis

	findings := slices.Clone(diagnosis.Findings)
	slices.SortStableFunc(findings, func(a, b diagnose.Finding) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })

	var groups survey
	isListed := map[string]bool{}

	for _, finding := range findings {
		isOver := eviction.HasRecovered(finding)
		if !isAboutNamedGroup(finding) || isListed[finding.Subject] || (!needsAttention(finding.Urgency) && !isOver) {
			continue
		}

		isListed[finding.Subject] = true
		_, isOpen := findOpenTrouble(view, finding.Subject)

		if isOver || (!isOpen && hasRegainedMembers(diagnosis, finding.Subject)) {
			groups.recovered = append(groups.recovered, finding)
		} else {
			groups.troubled = append(groups.troubled, finding)
		}
	}

	for _, health := range diagnosis.Health {
		name, isGroup := diagnose.ParseGroupSubject(health.Subject)
		if !isGroup || isListed[health.Subject] {
			continue
		}

		// A card remembers how a trouble began after that has left a diagnosis's window.
		if open, isOpen := findOpenTrouble(view, health.Subject); isOpen && health.State == diagnose.HealthUnknown {
			groups.troubled = append(groups.troubled, diagnose.Finding{Urgency: open.Urgency, Headline: open.Headline})
			continue
		}

		switch health.State {
		case diagnose.Unhealthy: // the group has no finding of its own, because the cause is a broker's
			headline := say.Upper(health.Subject) + " " + describeGroupSign(health.Signs[0])
			groups.troubled = append(groups.troubled, diagnose.Finding{Urgency: health.Urgency, Headline: headline})
		case diagnose.Recovering:
			groups.recovering = append(groups.recovering, richtext.Clean(name, richtext.MaxName))
		case diagnose.HealthUnknown:
			groups.unknown = append(groups.unknown, richtext.Clean(name, richtext.MaxName))
		default:
			groups.well = append(groups.well, richtext.Clean(name, richtext.MaxName))
		}
	}

	return groups
}

// describeGroupSign continues a group's name with its worst sign.
func describeGroupSign(sign diagnose.Sign) string {
	switch sign.Kind {
	case diagnose.SignMembersLost:
		return "lost a consumer"
	case diagnose.SignBehind:
		return "is behind"
	default:
		return cmp.Or(describeSign(sign), "is unhealthy")
	}
}

func needsAttention(urgency diagnose.Urgency) bool { return urgency.Exceeds(diagnose.UrgencyUnknown) }

// findOpenTrouble returns the open incident that a subject leads, if its card asks for attention.
func findOpenTrouble(view View, subject string) (_ OpenIncident, found bool) {
	for _, open := range view.OpenIncidents {
		if open.card != nil && open.card.subject == subject && needsAttention(open.findMark().urgency()) {
			return open, true
		}
	}

	return OpenIncident{}, false
}

// hasRegainedMembers reports whether a group is measured to be well, and its only trouble was the loss of members
// that are back. It stands in for a recovery where no incident has measured one, as in the terminal.
func hasRegainedMembers(diagnosis diagnose.Diagnosis, group string) bool {
	isWell := slices.ContainsFunc(diagnosis.Health, func(h diagnose.Health) bool {
		return h.Subject == group && h.State == diagnose.Healthy && len(h.Signs) == 0
	})

	hasLastingTrouble := slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return f.Subject == group && needsAttention(f.Urgency) && !eviction.IsOver(f)
	})

	return isWell && !hasLastingTrouble
}

func isAboutNamedGroup(finding diagnose.Finding) bool {
	_, isGroup := diagnose.ParseGroupSubject(finding.Subject)
	return isGroup
}

// describeCount says how many groups need attention, or else how many have recovered or are healthy.
func (s survey) describeCount(totals diagnose.Survey, noun string) string {
	count := totals.Groups - totals.Unjudged - len(s.unknown)
	singular := " is healthy"
	plural := " are healthy"

	switch {
	case len(s.troubled) > 0:
		count = len(s.troubled)
		singular = " needs attention"
		plural = " need attention"
	case len(s.recovered) > 0:
		count = len(s.recovered)
		singular = " has recovered from an eviction"
		plural = " have recovered from evictions"
	}

	all := say.Plural(totals.Groups, noun, noun+"s")

	switch {
	case count == 1 && totals.Groups == 1:
		return "the only " + noun + singular
	case totals.Groups == 1:
		return "I can't tell whether the only " + noun + singular
	case count == 0:
		return "I can't tell whether its " + all + plural
	}

	return say.Count(count) + " of " + all + say.Fitting(count, singular, plural)
}

// addSurvey adds what an answer knows of its target beyond its finding: the state of the broker or the groups that
// were asked about, and their open incidents.
func addSurvey(answer *richtext.Message, view View) {
	diagnosis := view.Diagnosis

	switch {
	case diagnosis.ErrorName != "": // the question is the error, so its answer keeps the headline
	case diagnosis.Target.Broker != nil:
		leadWithBroker(answer, view)
	case diagnosis.Target.Topic != "":
		leadWithReaders(answer, view)
	default:
		addGroupCount(answer, view)
	}

	addOpenIncidents(answer, view)
}

var leadingBroker = regexp.MustCompile(`^Broker \d+`)

// leadWithBroker begins an answer with the broker that was asked about, if that is well and the finding is about
// something else.
func leadWithBroker(answer *richtext.Message, view View) {
	finding := view.Diagnosis.Primary()
	asked := nameTarget(view.Diagnosis.Target)

	brokerInHeadline := strings.ToLower(leadingBroker.FindString(finding.Headline))
	leading := cmp.Or(brokerInHeadline, finding.Subject)
	isWell := slices.ContainsFunc(view.Diagnosis.Health, func(h diagnose.Health) bool {
		return h.Subject == asked && h.Healthy()
	})

	if isWell && leading != asked {
		replaceHeadline(answer, view, say.Upper(asked)+" is up")
	}
}

// leadWithReaders begins an answer about a topic with a count of its readers. Trouble of the topic itself keeps the
// headline.
func leadWithReaders(answer *richtext.Message, view View) {
	diagnosis := *view.Diagnosis
	finding := diagnosis.Primary()
	topic := "Topic " + richtext.Clean(diagnosis.Target.Topic, richtext.MaxLine)

	kind := diagnose.ParseSubject(finding.Subject).Kind
	isAboutBrokers := kind == diagnose.SubjectBroker || kind == diagnose.SubjectCluster
	isBrokerTrouble := isAboutBrokers && finding.Class != diagnose.Quiet && finding.Class != diagnose.Anomaly
	hasReader := slices.ContainsFunc(diagnosis.Health, func(h diagnose.Health) bool { return isGroupSubject(h.Subject) })

	switch {
	case diagnosis.Survey.Groups > 0 && isBrokerTrouble:
		count := newSurvey(view).describeCount(diagnosis.Survey, "reader")
		replaceHeadline(answer, view, topic+": "+count)
	case diagnosis.Survey.Groups > 0:
		addGroupCount(answer, view)
	case !hasReader && Urgency(finding) == diagnose.NothingToDo && finding.Basis != diagnose.BasisLogs:
		replaceHeadline(answer, view, topic+": I see no group that reads it")
	}
}

// replaceHeadline gives the headline to the state of what was asked about. A finding that needs
// somebody stays in it, so that the urgency is understood.
func replaceHeadline(answer *richtext.Message, view View, state string) {
	finding := view.Diagnosis.Primary()

	switch {
	case Urgency(finding) != diagnose.NothingToDo:
		state += "; " + headlineInSentence(finding)
	case finding.Class != diagnose.Quiet:
		moveHeadlineToSummary(answer, finding)
	}

	clusterOnly := View{Target: diagnose.Target{Cluster: view.Target.Cluster}}
	answer.Title = makeTitle(chooseMark(view, finding), state)
	answer.Subject = buildContextLine(clusterOnly, diagnose.Finding{})
	answer.Text = buildNotification(view, *answer)
}

// moveHeadlineToSummary begins the summary with the finding's headline, for an answer that gets another title.
func moveHeadlineToSummary(answer *richtext.Message, finding diagnose.Finding) {
	sentence := richtext.AsSentence(richtext.Clean(finding.Headline, maxHeadline))
	answer.Summary = richtext.AddParagraph(richtext.T(sentence), answer.Summary)
}

// addGroupCount counts the surveyed groups in the headline. Trouble of brokers keeps the headline, and the count ends
// the summary.
func addGroupCount(answer *richtext.Message, view View) {
	diagnosis := *view.Diagnosis
	if diagnosis.Survey.Groups == 0 {
		return
	}

	target := "Cluster " + diagnosis.Target.Cluster
	noun := "group"
	if diagnosis.Target.Topic != "" {
		target = "Topic " + diagnosis.Target.Topic
		noun = "reader"
	}

	count := newSurvey(view).describeCount(diagnosis.Survey, noun)
	finding := diagnosis.Primary()
	if !isAboutNamedGroup(finding) && finding.Class != diagnose.Quiet {
		answer.Summary = richtext.AddParagraph(answer.Summary, richtext.T(say.Upper(count)+"."))
		return
	}

	// The whole can wait no longer than any of its groups.
	urgency := chooseMark(view, finding)
	soonest, isTimed := findSoonestUrgent(diagnosis)

	isOtherSooner := isTimed && urgency.urgency() == diagnose.Today && soonest.Subject != finding.Subject
	if isOtherSooner {
		urgency.words = markFinding(soonest).words + " for " + richtext.Clean(soonest.Subject, richtext.MaxName)
	}

	answer.Title = makeTitle(urgency, richtext.Clean(target, richtext.MaxLine)+": "+count)
	answer.Subject = nil
	if isAboutNamedGroup(finding) {
		moveHeadlineToSummary(answer, finding)
	}

	// The other groups have a list of their own.
	answer.Also = buildAlsoLine(view, dropOtherFindings(diagnosis, isAboutNamedGroup))
	if isOtherSooner {
		advice := richtext.T("The step below isn't for " + richtext.Clean(soonest.Subject, richtext.MaxName) + ", so ")
		advice = append(advice, referToCommand([]string{diagnose.ParseSubject(soonest.Subject).Name})...)
		answer.Also = richtext.AddParagraph(answer.Also, advice)
	}

	answer.Text = buildNotification(view, *answer)
}

// surveyDetail lists up to limit groups that need attention, a line each, and sums up the others.
func surveyDetail(view View, limit int) []richtext.Detail {
	diagnosis := *view.Diagnosis
	if diagnosis.Survey.Groups == 0 {
		return nil
	}

	groups := newSurvey(view)

	var lines []richtext.Rich
	for _, finding := range richtext.First(limit, groups.troubled) {
		urgency := markFinding(finding)
		line := urgency.symbol + " " + richtext.Clean(finding.Headline, maxHeadline) + " — " + urgency.words
		if keepsUpAfterLoss(diagnosis, finding) {
			line += "; it keeps up now"
		}

		lines = append(lines, richtext.T(line))
	}

	if n := len(groups.troubled) - limit; n > 0 {
		lines = append(lines, richtext.T(say.Plural(n, "other group needs", "other groups need")+" attention too"))
	}

	for _, finding := range richtext.First(limit, groups.recovered) {
		lines = append(lines, richtext.T("Recovered: "+namePast(finding)))
	}

	if n := len(groups.recovered) - limit; n > 0 {
		lines = append(lines, richtext.T(say.Plural(n, "other group has", "other groups have")+" recovered too"))
	}
	if n := len(groups.recovering); n > 0 {
		lines = append(lines, richtext.T("Catching up: "+say.Some(groups.recovering, n)))
	}
	if n := len(groups.unknown); n > 0 {
		lines = append(lines, richtext.T("Can't tell yet: "+say.Some(groups.unknown, n)))
	}
	if len(diagnosis.FurthestBehind) > 0 {
		lines = append(lines, describeFurthestBehind(diagnosis.FurthestBehind))
	}
	if n := diagnosis.Survey.Unjudged; n > 0 {
		lines = append(lines, richtext.T("Not checked: "+say.Plural(n, "group", "groups")+". Ask about one by name."))
	}

	title := "Groups"
	if diagnosis.Target.Topic != "" {
		title = "Readers"
		if len(groups.well) > 0 {
			lines = append(lines, richtext.T("Healthy: "+joinNames(groups.well, 3*limit)))
		}
	}

	var sections details
	sections.addList(title, lines)
	return sections
}

// hasDeadline reports whether a finding is orange, and can't wait for working hours.
func hasDeadline(finding diagnose.Finding) bool {
	if finding.Urgency != diagnose.Today || finding.Impact == nil {
		return false
	}

	left := time.Duration(finding.Impact.UrgentInSeconds) * time.Second
	return left > 0 && left < diagnose.Night
}

func markFinding(finding diagnose.Finding) mark {
	urgency := marks[finding.Urgency]
	if hasDeadline(finding) {
		urgency.words = "Act within " + say.Ago(time.Duration(finding.Impact.UrgentInSeconds)*time.Second)
	}

	return urgency
}

func findSoonestUrgent(diagnosis diagnose.Diagnosis) (_ diagnose.Finding, found bool) {
	timed := richtext.Without(diagnosis.Findings, func(f diagnose.Finding) bool { return !hasDeadline(f) })
	if len(timed) == 0 {
		return diagnose.Finding{}, false
	}

	return slices.MinFunc(timed, func(a, b diagnose.Finding) int { return a.Impact.UrgentInSeconds - b.Impact.UrgentInSeconds }), true
}

func describeFurthestBehind(groups []diagnose.GroupLag) richtext.Rich {
	var named []string
	for _, group := range groups {
		named = append(named, richtext.Clean(group.Group, richtext.MaxName)+" (lag "+say.Count(group.Lag)+")")
	}

	return richtext.T("Furthest behind: " + say.List(named))
}

// keepsUpAfterLoss reports whether lost members are all that is wrong with a finding's group.
func keepsUpAfterLoss(diagnosis diagnose.Diagnosis, finding diagnose.Finding) bool {
	members, isCounted := finding.Fact("members")
	isEmpty := isCounted && members.Number == 0

	if isEmpty || finding.Urgency == diagnose.ActNow {
		return false
	}

	return slices.ContainsFunc(diagnosis.Health, func(h diagnose.Health) bool {
		return h.Subject == finding.Subject && len(h.Signs) == 1 && h.Signs[0].Kind == diagnose.SignMembersLost
	})
}
