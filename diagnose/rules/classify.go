package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Classify names the causes. Same evidence and limits, same diagnosis.
//
// Health is measured first and sets the least urgency. Then all rules run,
// since an incident may have two causes. What holds becomes a
// finding; symptoms that a finding explains are absorbed; the rest is ranked
// as docs/ranking.md says. What was
// excluded is listed with the observation, what could not be read with the
// classes it leaves open. With no finding left the answer is quiet, if what was
// needed was read and normal, else undecided; while an alert fires, only what can
// explain it leads.
func Classify(e diagnose.Evidence, l diagnose.Limits) diagnose.Diagnosis {
	e = e.Sorted()
	if text.LogsOnly(&e) {
		return classifyLogs(e)
	}
	f := groups.NewMembership(facts.New(&e, l))
	return classifyWith(f, allRules(f))
}

// classifyWith lets the rules explain the health that f has measured.
func classifyWith(f *groups.Membership, rules []facts.Rule) diagnose.Diagnosis {
	e := f.Evidence
	if o, absent := noSubject(f); absent {
		return diagnose.Diagnosis{
			Schema: diagnose.SchemaVersion, At: e.At, Target: e.Target, Findings: besideNoSubject(f, diagnose.NewFinding(diagnose.Undecided, o, nil)),
			RuledOut: []diagnose.RuledOut{}, BlindSpots: []diagnose.BlindSpot{}, NotJudged: []diagnose.Class{}, NextLookSeconds: diagnose.DefaultNextLook,
			Connection: e.Cluster.Connection(),
		}
	}
	t := judgeAll(f, rules)
	findings := rank(absorb(f, rules, t.findings()))
	odd := unexplained(symptoms(f), findings)
	findings = raiseCauses(explainSigns(f.Facts, rules, append(findings, undecidedFindings(f, odd, t)...)))
	wait, nothing := 0, len(findings) == 0
	if nothing && !e.Trigger.Fires() {
		findings, wait = closing(f, t)
	}
	if len(findings) > 0 {
		findings = doubtRivals(f.Facts, rules, leadByHealth(f.Facts, settle(f, t, findings)))
	}
	if nothing || findings[0].Urgency == diagnose.NothingToDo {
		findings = addLoggedTrouble(f, findings, nothing)
	}
	findings = answerAlert(f, t, findings)
	return diagnose.Diagnosis{
		Schema: diagnose.SchemaVersion, At: e.At, Target: e.Target,
		HistoryFrom: f.HistoryFrom(), Health: f.Health, Survey: e.Survey, Findings: addImpact(f.Facts, findings), RuledOut: t.ruledOut(findings), BlindSpots: t.blindSpots(f, findings),
		NotJudged: []diagnose.Class{}, Blast: blast(f, findings[0]), Partitions: progress.Lines(f.Facts, findings[0]),
		NextLookSeconds: cmp.Or(wait, nextLook(findings, t)), Connection: e.Cluster.Connection(),
	}
}

// verdict is one rule's answer for one subject.
type verdict struct {
	rule *facts.Rule
	diagnose.Outcome
}

// tally is every answer, in the order of the rules and their subjects.
type tally []verdict

func judgeAll(f *groups.Membership, rules []facts.Rule) tally {
	t := make(tally, 0, len(rules))
	for i, r := range rules {
		if r.Judge == nil {
			continue
		}
		for _, o := range r.Judge(f.Facts) {
			t = append(t, verdict{&rules[i], o})
		}
	}
	return t
}

// findings are the answers that hold.
func (t tally) findings() []diagnose.Finding {
	var out []diagnose.Finding
	for _, v := range t {
		if v.Answer == diagnose.Yes {
			out = append(out, diagnose.NewFinding(v.rule.Class, v.Outcome, v.rule.Explains))
		}
	}
	return out
}

// absorb drops the findings that another one explains.
func absorb(f *groups.Membership, rules []facts.Rule, all []diagnose.Finding) []diagnose.Finding {
	var out []diagnose.Finding
	for i, s := range all {
		explained := slices.ContainsFunc(all, func(c diagnose.Finding) bool {
			return explains(f, rules, c, s)
		})
		if !explained {
			out = append(out, all[i])
		}
	}
	return out
}

func explains(f *groups.Membership, rules []facts.Rule, cause, symptom diagnose.Finding) bool {
	if cause.Class == symptom.Class || !slices.Contains(cause.Explains, symptom.Class) {
		return false
	}
	i := slices.IndexFunc(rules, func(r facts.Rule) bool { return r.Class == cause.Class })
	if covers := rules[i].Covers; covers != nil {
		return covers(f.Facts, cause, symptom)
	}
	return cause.Subject == symptom.Subject
}

// rank orders findings so that ties are stable. On one subject losses that agree come before
// an odd one, then a confirmed finding, then a cause before the loss that it led to.
func rank(all []diagnose.Finding) []diagnose.Finding {
	slices.SortStableFunc(all, func(a, b diagnose.Finding) int {
		return cmp.Or(
			cmp.Compare(standing(a), standing(b)),
			cmp.Compare(severity(b), severity(a)),
			cmp.Compare(independent(b), independent(a)),
			cmp.Compare(a.Class, b.Class),
			cmp.Compare(a.Subject, b.Subject),
		)
	})
	for i := range all {
		for k := i + 1; k < len(all); k++ {
			if all[k].Subject == all[i].Subject && precedes(all[k], all[i]) {
				all[i], all[k] = all[k], all[i]
			}
		}
	}
	return all
}

// precedes compares two findings on one subject.
func precedes(a, b diagnose.Finding) bool {
	if standing(a) != standing(b) {
		return false
	}
	if a, b := countLost(a), countLost(b); min(a, b) == 1 && a != b {
		return a > b
	}
	if a, b := a.Confidence == diagnose.Confirmed, b.Confidence == diagnose.Confirmed; a != b {
		return a
	}
	first := findRule(a.Class).Precedes
	return first != "" && b.Family == first && b.Class != a.Class
}

// countLost is the number of members that an eviction trigger took out, 0 for other findings.
func countLost(f diagnose.Finding) float64 {
	if n, ok := f.Fact("lost_members"); ok && f.Family == diagnose.FamilyEvictionTrigger {
		return n.Number
	}
	return 0
}

// independent counts the places in the evidence that a finding rests on.
func independent(f diagnose.Finding) int {
	seen := map[string]bool{}
	for _, c := range f.Citations {
		seen[c.Path] = true
	}
	return len(seen)
}

// closing is the answer when nothing holds and nothing is odd, and when to look
// again.
func closing(f *groups.Membership, t tally) ([]diagnose.Finding, int) {
	o := quiet(f, t)
	for _, h := range f.Health {
		if len(h.Signs) == 0 || h.Signs[0].State != diagnose.HealthUnknown {
			continue
		}
		readsTopic := f.Evidence.Target.Topic != "" && h.Signs[0].Partition.Topic == f.Evidence.Target.Topic && !h.Signs[0].Due.IsZero()
		if h.Subject == f.TargetSubject() || readsTopic {
			o = describeSign(f.Facts, h.Subject, h.Signs[0])
			return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, o, nil)}, o.NextLookSeconds
		}
	}
	if o.Answer == diagnose.Yes {
		return []diagnose.Finding{diagnose.NewFinding(diagnose.Quiet, o, nil)}, o.NextLookSeconds
	}
	return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, blindUndecided(f, t, o), nil)}, 0
}

// nextLook is the soonest moment at which one of the findings can have changed.
func nextLook(findings []diagnose.Finding, t tally) int {
	if findings[0].Class == diagnose.Quiet {
		return 0
	}
	next := diagnose.DefaultNextLook
	for _, v := range t {
		if v.Answer == diagnose.Yes && v.NextLookSeconds > 0 && v.rule.Class == findings[0].Class && v.Subject == findings[0].Subject {
			next = v.NextLookSeconds
		}
	}
	return next
}

// standing orders findings: causes that touch the question, those that do not, and
// last the answers that name no cause.
func standing(f diagnose.Finding) int {
	certain, _ := f.Fact("certain")
	switch {
	case f.Class == diagnose.Undecided && certain.Text == "yes" && !f.Aside:
		return 0 // no cause, but what is true of the subject
	case !f.Class.Decides():
		return 2
	case f.Aside:
		return 1
	default:
		return 0
	}
}

// severity is that of the class. The basics stand before all others, in the order of
// their urgency; what can wait does not push itself before somebody's lost consumer. A
// broker that may just be restarting stands behind a missing controller, and before a
// group that nobody reads.
func severity(f diagnose.Finding) int {
	entry, _ := diagnose.Lookup(f.Class)
	const waits, step, unsure = 45, 1000, 12
	switch {
	case entry.Family != diagnose.FamilyBasics && f.Urgency == diagnose.ActNow:
		return entry.Severity + step // it hurts now; others may be over
	case entry.Family != diagnose.FamilyBasics:
		return entry.Severity
	}
	weight := entry.Severity
	if f.Confidence == diagnose.Provisional {
		weight -= unsure
	}
	switch f.Urgency {
	case diagnose.ActNow:
		return weight + 2*step
	case diagnose.Today:
		if !slices.Contains(findRule(f.Class).Signs, diagnose.SignUnreachable) { // which may be why a group is stuck
			return weight + step/2
		}
		return weight + step
	default:
		return waits
	}
}

// settle lets each cause that was found adjust the others, and ranks them anew.
func settle(f *groups.Membership, t tally, all []diagnose.Finding) []diagnose.Finding {
	for _, r := range declared() {
		if r.Settle != nil && slices.ContainsFunc(all, func(c diagnose.Finding) bool { return c.Class == r.Class }) {
			all = r.Settle(all)
		}
	}
	all = rank(all)
	odd := slices.ContainsFunc(all, func(f diagnose.Finding) bool { return !f.Class.Decides() })
	if all[0].Aside && !odd && !f.Evidence.Trigger.Fires() && quiet(f, t).Answer == diagnose.Yes {
		all[0].Summary += " I found no problem" + inWhat(f) + " itself."
	}
	return all
}

// maxReasons bounds the subjects named for one excluded class.
const maxReasons = 3

// ruledOut lists the classes that every subject's observation excludes, one
// entry a class. What a finding may be as well is not among them: it speaks of
// something that was not looked at.
func (t tally) ruledOut(found []diagnose.Finding) []diagnose.RuledOut {
	out := []diagnose.RuledOut{}
	for _, c := range t.classes() {
		if slices.ContainsFunc(found, func(f diagnose.Finding) bool { return mayBe(f, c) }) {
			continue
		}
		if because, ok := t.excluded(c, found[0].Subject); ok {
			out = append(out, diagnose.RuledOut{Class: c, Because: because})
		}
	}
	return out
}

func mayBe(f diagnose.Finding, c diagnose.Class) bool {
	return slices.ContainsFunc(f.Alternatives, func(a diagnose.Alternative) bool { return a.Class == c })
}

// classes lists the classes that answered, in the order of the rules.
func (t tally) classes() []diagnose.Class {
	var out []diagnose.Class
	for _, v := range t {
		if !slices.Contains(out, v.rule.Class) {
			out = append(out, v.rule.Class)
		}
	}
	return out
}

// excluded says why a class is ruled out, if it is for every subject. The reason for the leading subject comes first.
func (t tally) excluded(c diagnose.Class, leading string) (string, bool) {
	var subjects, reasons []string
	for _, v := range t {
		if v.rule.Class != c {
			continue
		}
		if v.Answer != diagnose.No {
			return "", false
		}
		at := len(subjects)
		if v.Subject == leading {
			at = 0
		}
		subjects, reasons = slices.Insert(subjects, at, v.Subject), slices.Insert(reasons, at, v.Because)
	}
	if len(reasons) == 1 {
		return reasons[0], true
	}
	more := len(reasons) - maxReasons
	var parts []string
	for i := range min(len(reasons), maxReasons) {
		parts = append(parts, subjects[i]+": "+reasons[i])
	}
	if more > 0 {
		parts = append(parts, say.Plural(more, "more alike", "more alike"))
	}
	return strings.Join(parts, "; "), true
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
	rules := slices.Concat(basics.Rules(), sessions.Rules(), progress.Rules(), groups.Rules(nil), []facts.Rule{{Rule: quietRule()}, {Rule: unexplainedAlertRule()}, {Rule: undecidedRule()}})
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

// blast says what else the primary finding touches.
func blast(f *groups.Membership, primary diagnose.Finding) diagnose.Blast {
	b := diagnose.Blast{LagRecords: -1}
	for _, id := range blastGroups(f, primary) {
		b.Groups = append(b.Groups, id)
		g := f.Group(id)
		if g == nil {
			continue
		}
		b.Topics = append(b.Topics, groupTopics(g)...)
		if n := len(g.Lag); n > 0 && g.LagReading.Usable() {
			b.LagRecords = max(0, b.LagRecords) + g.Lag[n-1].Total
		}
	}
	slices.Sort(b.Topics)
	b.Topics = slices.Compact(b.Topics)
	b.OtherGroups = otherGroups(f, primary)
	return b
}

// blastGroups are the groups of the subject: itself, or the biggest users of
// the broker's session cache.
func blastGroups(f *groups.Membership, primary diagnose.Finding) []string {
	if primary.Class == diagnose.Quiet {
		return nil
	}
	if g := f.SubjectGroup(primary.Subject); g != nil {
		return []string{g.ID}
	}
	var out []string
	if slices.Contains(findRule(primary.Class).Signs, diagnose.SignMembersLost) {
		for _, t := range primary.Touched {
			if id, ok := subjects.GroupName(t.Subject); ok {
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

// groupTopics are the topics assigned in the group's latest state.
func groupTopics(g *diagnose.Group) []string {
	var out []string
	if n := len(g.Snapshots); n > 0 {
		for _, m := range g.Snapshots[n-1].Members {
			for _, p := range m.Partitions {
				out = append(out, p.Topic)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// otherGroups tells how the other groups of the coordinator fare.
func otherGroups(f *groups.Membership, primary diagnose.Finding) string {
	g := f.SubjectGroup(primary.Subject)
	if g == nil || !f.Evidence.Watcher.Usable() {
		return ""
	}
	for _, c := range f.Evidence.Watcher.StableGroups {
		if c.Broker == g.Coordinator {
			return fmt.Sprintf("%s on broker %d kept their members, %s lost some",
				say.Plural(c.Stable, "group", "groups"), c.Broker, say.Count(c.Hurt))
		}
	}
	return ""
}

// blindSpots lists what could not be read, one entry for each need and status,
// with the classes that it leaves open. Detail carries the reading's error and
// hint. What is found somewhere is not left open there, nor does a symptom that a
// finding explains leave anything open.
func (t tally) blindSpots(f *groups.Membership, found []diagnose.Finding) []diagnose.BlindSpot {
	out := []diagnose.BlindSpot{}
	for _, v := range t {
		if v.Answer == diagnose.Yes && !isFound(found, v.rule.Class, v.Subject) {
			continue
		}
		open := slices.DeleteFunc(v.opens(), func(c diagnose.Class) bool { return isFound(found, c, v.Subject) })
		if len(open) == 0 {
			continue
		}
		for _, n := range v.Blind {
			out = addBlind(out, n, blindReading(f, n, v.Outcome), open)
		}
	}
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

// opens lists the classes that stay open because of this answer's blind needs.
func (v verdict) opens() []diagnose.Class {
	switch v.Answer {
	case diagnose.Unknown:
		return []diagnose.Class{v.rule.Class}
	case diagnose.Yes:
		var out []diagnose.Class
		for _, a := range v.Alternatives {
			out = append(out, a.Class)
		}
		return out
	default:
		return nil
	}
}

func addBlind(out []diagnose.BlindSpot, n diagnose.Need, r diagnose.Reading, open []diagnose.Class) []diagnose.BlindSpot {
	i := slices.IndexFunc(out, func(b diagnose.BlindSpot) bool { return b.Reading == string(n) && b.Status == r.Known() })
	if i < 0 {
		i = len(out)
		out = append(out, diagnose.BlindSpot{
			Reading: string(n), Status: r.Known(), LeavesOpen: []diagnose.Class{}, Detail: detail(r),
		})
	}
	for _, c := range open {
		if !slices.Contains(out[i].LeavesOpen, c) {
			out[i].LeavesOpen = append(out[i].LeavesOpen, c)
		}
	}
	return out
}

// detail joins what went wrong and what would help.
func detail(r diagnose.Reading) string {
	parts := slices.DeleteFunc([]string{r.Error, r.Hint}, func(s string) bool { return s == "" })
	return strings.Join(parts, "; ")
}

// blindReading is the reading behind a need that an answer lacked. Where the
// source was read and did not hold what was needed, it says what that was.
func blindReading(f *groups.Membership, n diagnose.Need, o diagnose.Outcome) diagnose.Reading {
	r := f.NeedReading(n, o.Subject)
	if r.Usable() && r.Error == "" {
		r.Error = o.Because
		if o.Answer == diagnose.Yes && len(o.Missing) > 0 {
			r.Error = o.Missing[0]
		}
	}
	return r
}
