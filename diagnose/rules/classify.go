package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Classify names the causes. It is pure: the same evidence and limits give the same diagnosis.
//
// Health is measured first and sets the least urgency. Then all rules run, since an incident may have
// two causes, and their findings are ordered as docs/maintainers/specification.md says. Without a finding
// the answer is quiet if everything needed was read and normal, else undecided. The diagnosis also lists
// what was ruled out, and what couldn't be read.
func Classify(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
	e = e.Sorted()
	if text.LogsOnly(&e) {
		diagnosis := classifyLogs(e)
		hedgeHeadlines(diagnosis.Findings)

		return diagnosis
	}

	f := groups.NewMembership(facts.New(&e, l)) // this also measures health
	diagnosis := classifyWith(f, allRules(f))
	noteLogGaps(&diagnosis.Findings[0], e.LogText.Gaps)

	diagnosis.Changes = changelog.Report(&e, diagnosis)
	diagnosis.RelatedEvidence = listRelatedEvidence(f.Facts, diagnosis)

	// Ruling out RollingDeploy only says that the trouble was no mere deploy, or none with a LeaveGroup.
	// Beside a deploy that did happen, it would read as a contradiction.
	followsDeploy := diagnosis.Changes != nil && slices.ContainsFunc(diagnosis.Changes.JustBefore, changelog.IsDeploy)
	if followsDeploy || isSilentRestart(diagnosis.Primary()) {
		diagnosis.RuledOut = slices.DeleteFunc(diagnosis.RuledOut, func(r diagnose.RuledOut) bool {
			return r.Class == diagnose.RollingDeploy
		})
	}

	recallLoss(f.Facts, &diagnosis)
	addEarlier(f, &diagnosis)
	completeLines(f.Facts, diagnosis.Findings)

	if e.Basics.Past && !e.Mistyped() {
		tellAsPast(f.Facts, &diagnosis)
	}

	return diagnosis
}

// classifyWith runs the rules and orders their findings. The numbered steps are those under "Ranking"
// in docs/maintainers/specification.md.
func classifyWith(f *groups.Membership, rules []facts.Rule) diagnose.Diagnosis {
	e := f.Evidence

	// Three kinds of question have an answer of their own.
	if e.Silence != nil {
		return classifySilence(f.Facts)
	}
	if len(e.Connect.Asked) > 0 {
		return classifyConnectors(f.Facts)
	}
	if outcome, absent := describeUnknownSubject(f); absent {
		return classifyUnknownSubject(f, outcome)
	}

	answers := judgeAll(f, rules)

	// Step 1: effects are removed, and what no finding explains becomes an open question.
	findings := dropExplained(f, rules, answers.listFindings())
	findings = calmStandbys(f.Facts, findings)
	findings = rankFindings(findings) // so that a sign goes to the first cause that can produce it

	unexplained := keepUnexplained(listSymptoms(f), findings)
	findings = append(findings, describeUnexplained(unexplained, answers)...)

	stalls := listRepeatedStalls(f.Facts)
	falls := listFalls(f.Facts)
	findings = addRepeatedStalls(f.Facts, findings, stalls)

	// Step 2: health sets the minimum urgency.
	endRecoveredLosses(f.Facts, findings)
	findings = dropPaused(f.Facts, findings)
	findings = holdBackBareWaits(f.Facts, findings)
	findings = explainSigns(f.Facts, rules, findings)
	findings = raiseCauses(findings)
	findings = dropOvertakenWarnings(findings)
	tellMissedExpectations(f.Facts, findings)

	// Without a finding the answer is quiet or undecided. A firing alert gets its answer in step 10.
	foundNothing := len(findings) == 0
	nextCheck := 0
	if foundNothing && !e.Trigger.Fires() {
		findings, nextCheck = judgeWithoutFindings(f, answers)
	}

	// Steps 3 to 7.
	if len(findings) > 0 {
		findings = orderFindings(f, rules, answers, findings)
	}

	// Step 8: a log may show what the cluster doesn't.
	findings = weighLog(f, findings, foundNothing)
	doubtTopicWrites(f, findings)

	// Step 9: anomalies take their place among the findings.
	lastingErrors := listLastingErrors(f.Facts, falls)
	silentPartitions := listSilentPartitions(f.Facts, lastingErrors)
	anomalies := slices.Concat(lastingErrors, silentPartitions, falls)
	findings = addAnomalies(f.Facts, findings, anomalies)

	hedgeHeadlines(findings) // no later step changes a confidence, and some quote a headline

	// Steps 10 and 11: the finding that explains a firing alert or a named error comes first.
	findings = answerAlert(f, answers, findings)
	findings, errorNote := answerError(f, findings)

	// The order is final. What follows only adds detail.
	observations := listObservations(anomalies, stalls)
	observations = append(observations, addLastReadings(f.Facts, findings)...)
	addCoordinators(f.Facts, findings)
	findings = addImpact(f.Facts, findings)
	findings = addConcurrentEvents(f, findings)
	findings = nameReaders(f.Facts, findings)

	partitions := cutPartitionLines(f.Facts, progress.Lines(f.Facts, findings[0]))

	return diagnose.Diagnosis{
		Schema:           diagnose.SchemaVersion,
		At:               e.At,
		Target:           e.Target,
		ErrorName:        e.ErrorName,
		ErrorNote:        errorNote,
		HistoryFrom:      f.HistoryFrom(),
		Health:           f.Health,
		Survey:           e.Survey,
		FurthestBehind:   listFurthestBehind(f.Facts),
		Findings:         findings,
		RuledOut:         answers.listRuledOut(findings),
		BlindSpots:       answers.listBlindSpots(f, findings),
		NotJudged:        []diagnose.Class{},
		Blast:            measureBlast(f, findings[0]),
		Partitions:       partitions.shown,
		MorePartitions:   partitions.more,
		MoreStandingOut:  partitions.moreStandingOut,
		Observations:     observations,
		Topic:            summariseTopic(f.Facts),
		NextCheckSeconds: cmp.Or(nextCheck, secondsToNextCheck(findings, answers)),
		Connection:       e.Cluster.Connection(),
	}
}

// classifyUnknownSubject answers a question about a group, topic or broker that the cluster lacks or hides.
func classifyUnknownSubject(f *groups.Membership, outcome diagnose.Outcome) diagnose.Diagnosis {
	e := f.Evidence
	absent := diagnose.NewFinding(diagnose.Undecided, outcome, nil)

	return diagnose.Diagnosis{
		Schema:           diagnose.SchemaVersion,
		At:               e.At,
		Target:           e.Target,
		Findings:         addBasicsToUnknownSubject(f, absent),
		RuledOut:         []diagnose.RuledOut{},
		BlindSpots:       []diagnose.BlindSpot{},
		NotJudged:        []diagnose.Class{},
		NextCheckSeconds: diagnose.DefaultNextCheck,
		Connection:       e.Cluster.Connection(),
	}
}

// orderFindings takes steps 3 to 7 of the ranking. It needs at least one finding.
func orderFindings(f *groups.Membership, rules []facts.Rule, answers tally, findings []diagnose.Finding) []diagnose.Finding {
	// Steps 3 to 5: some findings yield, and all are sorted.
	findings = applySettleRules(findings)
	findings = raiseLastDeaths(findings)
	findings = rankFindings(findings)
	findings = requireHarm(f.Facts, findings)
	findings = placeRecoveredLosses(findings)
	noteHealthyTarget(f, answers, findings)

	// Step 6: the first finding must be as urgent as the health, and explain it.
	findings = leadByHealth(f.Facts, findings)
	findings = leadByPresentHarm(f.Facts, rules, findings)

	// Step 7: competing causes aren't confirmed.
	findings = doubtRivals(f.Facts, rules, findings)

	return leadByTopic(f, answers, findings)
}

// weighLog lets the errors of a log lead. Lines that somebody gave for an incident may explain a measured
// symptom. Any other log counts only if the cluster shows no harm.
func weighLog(f *groups.Membership, findings []diagnose.Finding, foundNothing bool) []diagnose.Finding {
	wasGiven := !findLastGiven(f.Evidence).IsZero()

	switch {
	case wasGiven && foundNothing:
		return findings
	case wasGiven:
		return leadWithGivenLog(f.Facts, findings)
	case foundNothing || findings[0].Urgency == diagnose.NothingToDo || isWarning(findings[0]):
		return addLoggedTrouble(f, findings, foundNothing)
	default:
		return findings
	}
}

// addCoordinators says of each eviction at which broker it was, whether or not a scrape has shown its errors yet.
func addCoordinators(f *facts.Facts, findings []diagnose.Finding) {
	for i, c := range findings {
		if g := f.SubjectGroup(c.Subject); g != nil && g.Coordinator >= 0 && c.Family == diagnose.FamilyEvictionTrigger {
			findings[i].Coordinator = facts.OfBroker(g.Coordinator)
		}
	}
}

// ruleAnswer is one rule's answer for one subject.
type ruleAnswer struct {
	rule *facts.Rule
	diagnose.Outcome
}

// tally is every answer, in the order of the rules and their subjects.
type tally []ruleAnswer

// judgeAll runs every rule.
func judgeAll(f *groups.Membership, rules []facts.Rule) tally {
	outcomes := make([][]diagnose.Outcome, len(rules))
	n := 0
	for i, r := range rules {
		if r.Judge != nil {
			outcomes[i] = r.Judge(f.Facts)
			n += len(outcomes[i])
		}
	}

	t := make(tally, 0, n)
	for i := range rules {
		for _, o := range outcomes[i] {
			t = append(t, ruleAnswer{&rules[i], o})
		}
	}

	return t
}

// listFindings turns the answers that are Yes into findings.
func (t tally) listFindings() []diagnose.Finding {
	var out []diagnose.Finding
	for _, answer := range t {
		if answer.Answer == diagnose.Yes {
			out = append(out, diagnose.NewFinding(answer.rule.Class, answer.Outcome, answer.rule.Explains))
		}
	}
	return out
}

// dropExplained drops the findings that another one explains.
func dropExplained(f *groups.Membership, rules []facts.Rule, all []diagnose.Finding) []diagnose.Finding {
	return slices.DeleteFunc(slices.Clone(all), func(effect diagnose.Finding) bool {
		return slices.ContainsFunc(all, func(cause diagnose.Finding) bool { return explainsFinding(f, rules, cause, effect) })
	})
}

// explainsFinding reports whether one finding is the cause of another: its class explains that class, on the
// same subject or as its rule's Covers says.
func explainsFinding(f *groups.Membership, rules []facts.Rule, cause, symptom diagnose.Finding) bool {
	if cause.Class == symptom.Class || (isHarmless(cause) && symptom.Urgency.Exceeds(cause.Urgency)) || !slices.Contains(cause.Explains, symptom.Class) {
		return false
	}
	if end, over := findEvictionEnd(cause); over && symptom.Class == diagnose.LagStableGroup && f.At().Sub(end) > evictionInRates {
		return false
	}

	i := slices.IndexFunc(rules, func(r facts.Rule) bool { return r.Class == cause.Class })
	if covers := rules[i].Covers; covers != nil {
		return covers(f.Facts, cause, symptom)
	}

	return cause.Subject == symptom.Subject
}

// judgeWithoutFindings answers quiet or undecided when no rule found anything, and returns the seconds until the
// next check.
func judgeWithoutFindings(f *groups.Membership, t tally) ([]diagnose.Finding, int) {
	o := judgeQuiet(f, t)
	for _, h := range f.Health {
		if len(h.Signs) == 0 || h.Signs[0].State != diagnose.HealthUnknown {
			continue
		}

		readsTopic := f.Evidence.Target.Topic != "" && h.Signs[0].Partition.Topic == f.Evidence.Target.Topic && !h.Signs[0].Due.IsZero()
		if h.Subject == f.TargetSubject() || readsTopic {
			o = describeSign(f.Facts, h.Subject, h.Signs[0])
			return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, o, nil)}, o.NextCheckSeconds
		}
	}

	if o.Answer == diagnose.Yes {
		return []diagnose.Finding{diagnose.NewFinding(diagnose.Quiet, o, nil)}, o.NextCheckSeconds
	}

	return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, describeBlindAnswer(f, t, o), nil)}, 0
}

// secondsToNextCheck is when the leading finding's rule wants to look again, by default in a minute; 0 for quiet.
func secondsToNextCheck(findings []diagnose.Finding, t tally) int {
	if findings[0].Class == diagnose.Quiet {
		return 0
	}

	next := diagnose.DefaultNextCheck
	for _, answer := range t {
		isLeading := answer.rule.Class == findings[0].Class && answer.Subject == findings[0].Subject
		if isLeading && answer.Answer == diagnose.Yes && answer.NextCheckSeconds > 0 {
			next = answer.NextCheckSeconds
		}
	}

	return next
}

// applySettleRules runs the Settle function of each class that was found.
func applySettleRules(all []diagnose.Finding) []diagnose.Finding {
	for _, r := range declared() {
		if r.Settle != nil && slices.ContainsFunc(all, func(c diagnose.Finding) bool { return c.Class == r.Class }) {
			all = r.Settle(all)
		}
	}
	return all
}

// noteHealthyTarget adds to a leading finding about something else that the question's own subject is fine.
func noteHealthyTarget(f *groups.Membership, t tally, all []diagnose.Finding) {
	anyOpen := slices.ContainsFunc(all, func(f diagnose.Finding) bool { return !f.Class.Decides() })
	if all[0].Aside && !anyOpen && !f.Evidence.Trigger.Fires() && !isStrangersError(f, all[0]) && judgeQuiet(f, t).Answer == diagnose.Yes {
		all[0].Summary += " I found no problem" + describeTarget(f) + " itself."
	}
}

// leadByTopic keeps somebody else's error from leading the answer about a topic, also where the topic has no finding.
func leadByTopic(f *groups.Membership, t tally, all []diagnose.Finding) []diagnose.Finding {
	if !isStrangersError(f, all[0]) || f.Evidence.Trigger.Fires() {
		return all
	}
	if i := slices.IndexFunc(all, func(c diagnose.Finding) bool { return !isStrangersError(f, c) }); i > 0 {
		return slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}

	own, _ := judgeWithoutFindings(f, t)
	return append(own, all...)
}

// doubtTopicWrites keeps a topic's answer from being green beside rejected writes that may be its own.
func doubtTopicWrites(f *groups.Membership, all []diagnose.Finding) {
	isBeside := slices.ContainsFunc(all, func(c diagnose.Finding) bool { return isStrangersError(f, c) })
	if isBeside && all[0].Urgency == diagnose.NothingToDo && basics.MayRejectTopic(f.Facts) {
		all[0].Urgency = diagnose.UrgencyUnknown
		all[0].Summary += " Brokers rejected writes, and I can't tell whether any were to this topic."
	}
}

// isStrangersError reports whether a finding is a broker's request error that doesn't touch the topic that was asked about.
func isStrangersError(f *groups.Membership, c diagnose.Finding) bool {
	target := f.Evidence.Target
	sign, _ := c.Fact("sign")
	isError := findRule(c.Class).Errors != nil || sign.Text == string(diagnose.SignRequestErrors)
	return target.Topic != "" && target.Group == "" && c.Aside && f.SubjectBroker(c.Subject) != nil && isError
}

// maxReasons bounds the subjects named for one excluded class.
const maxReasons = 3

// listRuledOut lists the classes that are excluded for every subject, with the reasons. An alternative of a
// finding is never listed.
func (t tally) listRuledOut(found []diagnose.Finding) []diagnose.RuledOut {
	out := []diagnose.RuledOut{}
	for _, c := range t.listClasses() {
		if slices.ContainsFunc(found, func(f diagnose.Finding) bool { return mayBe(f, c) }) {
			continue
		}
		if r, ok := t.explainExclusion(c, found[0].Subject); ok {
			out = append(out, r)
		}
	}

	return out
}

// mayBe reports whether a class is among a finding's alternatives.
func mayBe(f diagnose.Finding, c diagnose.Class) bool {
	return slices.ContainsFunc(f.Alternatives, func(a diagnose.Alternative) bool { return a.Class == c })
}

// listClasses lists the classes that answered, in the order of the rules.
func (t tally) listClasses() []diagnose.Class {
	var out []diagnose.Class
	for _, answer := range t {
		if !slices.Contains(out, answer.rule.Class) {
			out = append(out, answer.rule.Class)
		}
	}
	return out
}

// explainExclusion says why a class is ruled out, if it is for every subject. The reason for the leading subject comes first.
func (t tally) explainExclusion(c diagnose.Class, leading string) (diagnose.RuledOut, bool) {
	var subjects, reasons []string
	for i := range t {
		answer := &t[i] // an answer is large, and each class goes through all
		if answer.rule.Class != c {
			continue
		}

		if answer.Answer != diagnose.No {
			return diagnose.RuledOut{}, false
		}

		at := len(subjects)
		if answer.Subject == leading {
			at = 0
		}

		subjects = slices.Insert(subjects, at, answer.Subject)
		reasons = slices.Insert(reasons, at, answer.Because)
	}

	if len(reasons) == 1 {
		return diagnose.RuledOut{Class: c, Because: reasons[0]}, true
	}

	more := len(reasons) - maxReasons
	var parts []string
	for i := range min(len(reasons), maxReasons) {
		parts = append(parts, subjects[i]+": "+reasons[i])
	}

	if more > 0 {
		parts = append(parts, say.Plural(more, "more alike", "more alike"))
	}

	return diagnose.RuledOut{Class: c, Because: strings.Join(parts, "; "), Foremost: parts[0]}, true
}

// Rules returns every rule in the order of the catalogue.
func Rules() []diagnose.Rule {
	var out []diagnose.Rule
	for _, r := range declareRules() {
		out = append(out, r.Rule)
	}
	return out
}

func declareRules() []facts.Rule {
	rules := slices.Concat(basics.Rules(), sessions.Rules(), progress.Rules(), groups.Rules(nil), []facts.Rule{anomalyRule(), {Rule: quietRule()}, {Rule: unexplainedAlertRule()}, {Rule: undecidedRule()}})
	for i := range rules {
		declareConcurrentEvents(&rules[i].Rule)
	}
	slices.SortStableFunc(rules, func(a, b facts.Rule) int { return diagnose.ByCatalogue(a.Class, b.Class) })
	return rules
}

// JudgedClasses lists the classes that have a rule, in the catalogue's order.
func JudgedClasses() []diagnose.Class {
	var out []diagnose.Class
	for _, r := range Rules() {
		out = append(out, r.Class)
	}
	return out
}

// measureBlast lists the groups, topics and lag that the leading finding affects.
func measureBlast(f *groups.Membership, primary diagnose.Finding) diagnose.Blast {
	b := diagnose.Blast{LagRecords: -1}
	for _, id := range listAffectedGroups(f, primary) {
		b.Groups = append(b.Groups, id)
		g := f.Group(id)
		if g == nil {
			continue
		}

		b.Topics = append(b.Topics, listAssignedTopics(g)...)
		if last, read := diagnose.LastLag(g); read && (last.Total > 0 || isSumComplete(g, last)) {
			b.LagRecords = max(0, b.LagRecords) + last.Total
		}
	}

	slices.Sort(b.Topics)
	b.Topics = slices.Compact(b.Topics)
	b.OtherGroups = describeOtherGroups(f, primary)

	return b
}

// isSumComplete reports whether a sample of a group's lag covers its partitions. The sum has only those with a committed
// offset and a known end.
func isSumComplete(g *diagnose.Group, sample diagnose.LagPoint) bool {
	return sample.Hidden == 0 && g.LagReading.Status != diagnose.StatusEmpty
}

// listAffectedGroups returns the finding's own group, the groups that brokers hold up or whose members one evicted, or the
// biggest users of its fetch session cache.
func listAffectedGroups(f *groups.Membership, primary diagnose.Finding) []string {
	if primary.Class == diagnose.Quiet {
		return nil
	}
	if g := f.SubjectGroup(primary.Subject); g != nil {
		return []string{g.ID}
	}

	if primary.Class.Is(diagnose.CutsOffClients) && primary.Urgency == diagnose.ActNow {
		names, _ := listHeldUpGroups(f.Facts)
		return names
	}

	var out []string
	if slices.Contains(findRule(primary.Class).Signs, diagnose.SignMembersLost) {
		for _, t := range primary.Touched {
			if id, ok := diagnose.ParseGroupSubject(t.Subject); ok {
				out = append(out, id)
			}
		}

		return out
	}

	if b := f.SubjectBroker(primary.Subject); b != nil {
		for _, d := range b.Demand.ByGroup {
			out = append(out, d.Group)
		}
	}

	return out
}

// listAssignedTopics are the topics assigned in the group's latest state.
func listAssignedTopics(g *diagnose.Group) []string {
	var out []string
	last, _ := diagnose.LastSnapshot(g)
	for _, m := range last.Members {
		for _, p := range m.Partitions {
			out = append(out, p.Topic)
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// describeOtherGroups says how many groups of the same coordinator kept and lost members.
func describeOtherGroups(f *groups.Membership, primary diagnose.Finding) string {
	g := f.SubjectGroup(primary.Subject)
	if g == nil || !f.Evidence.Watcher.Usable() {
		return ""
	}

	for _, c := range f.Evidence.Watcher.StableGroups {
		if c.Broker == g.Coordinator {
			on := fmt.Sprintf(" on broker %d kept ", c.Broker)
			return say.Plural(c.Stable, "group"+on+"its", "groups"+on+"their") + " members, " + say.Count(c.Hurt) + " lost some"
		}
	}

	return ""
}

// listBlindSpots lists each source that couldn't be read, with the classes that it leaves open. Classes that
// were found anyway, and findings that were dropped as effects, leave nothing open.
func (t tally) listBlindSpots(f *groups.Membership, found []diagnose.Finding) []diagnose.BlindSpot {
	out := []diagnose.BlindSpot{}
	for _, answer := range t {
		if answer.Answer == diagnose.Yes && !isFound(found, answer.rule.Class, answer.Subject) {
			continue
		}

		open := slices.DeleteFunc(answer.listOpenClasses(), func(c diagnose.Class) bool { return isFound(found, c, answer.Subject) })
		if len(open) == 0 {
			continue
		}

		for _, n := range answer.Blind {
			if !asksForAbsentMembers(f.Facts, answer.Subject, n) {
				out = addBlindSpot(out, n, findBlindReading(f, n, answer.Outcome), open)
			}
		}
	}

	// Whatever was found, the members that left before a cut are missing from it.
	for _, group := range f.GroupsAsked() {
		if group.History.RecordsCut {
			out = addBlindSpot(out, diagnose.NeedOffsets, group.History.Reading, nil)
		}
	}

	// No rule waits for Loki, so none would tell of a query that its owner can mend.
	if logs := f.Evidence.Logs; logs.Error != "" && logs.Hint != "" {
		out = addBlindSpot(out, diagnose.NeedLogs, logs, nil)
	}

	out = addCutPartitions(out, f.Facts, found)

	for i := range out {
		slices.SortFunc(out[i].LeavesOpen, diagnose.ByCatalogue)
	}

	slices.SortStableFunc(out, func(a, b diagnose.BlindSpot) int { return strings.Compare(a.Reading, b.Reading) })
	return out
}

// isFound says that a class is found at a subject.
func isFound(found []diagnose.Finding, c diagnose.Class, subject string) bool {
	return slices.ContainsFunc(found, func(f diagnose.Finding) bool { return f.Class == c && f.Subject == subject })
}

// listOpenClasses returns the classes that this answer can't decide for want of a source.
func (answer ruleAnswer) listOpenClasses() []diagnose.Class {
	switch answer.Answer {
	case diagnose.Unknown:
		return []diagnose.Class{answer.rule.Class}
	case diagnose.Yes:
		var out []diagnose.Class
		for _, a := range answer.Alternatives {
			out = append(out, a.Class)
		}
		return out
	default:
		return nil
	}
}

// addBlindSpot adds classes to the blind spot of a source and status, which it creates if need be.
func addBlindSpot(out []diagnose.BlindSpot, n diagnose.Need, r diagnose.Reading, open []diagnose.Class) []diagnose.BlindSpot {
	i := slices.IndexFunc(out, func(b diagnose.BlindSpot) bool { return b.Reading == string(n) && b.Status == r.Known() })
	if i < 0 {
		i = len(out)
		out = append(out, diagnose.BlindSpot{
			Reading: string(n), Status: r.Known(), LeavesOpen: []diagnose.Class{}, Detail: joinErrorAndHint(r),
		})
	}

	for _, c := range open {
		if !slices.Contains(out[i].LeavesOpen, c) {
			out[i].LeavesOpen = append(out[i].LeavesOpen, c)
		}
	}

	return out
}

// joinErrorAndHint is a reading's error and its hint in one line.
func joinErrorAndHint(r diagnose.Reading) string {
	parts := slices.DeleteFunc([]string{r.Error, r.Hint}, func(s string) bool { return s == "" })
	return strings.Join(parts, "; ")
}

// findBlindReading returns the reading of a source that an answer lacked. If the source was read but didn't hold
// what was needed, the error says what that was.
func findBlindReading(f *groups.Membership, n diagnose.Need, o diagnose.Outcome) diagnose.Reading {
	r := f.NeedReading(n, o.Subject)
	if r.Usable() && r.Error == "" {
		r.Error = o.Because
		if o.Answer == diagnose.Yes && len(o.Missing) > 0 {
			r.Error = o.Missing[0]
		}
	}

	return r
}
