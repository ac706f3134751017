package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func quietRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.Quiet,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
		Conditions: []string{
			"every rule for the groups and brokers in question answered, and none holds",
			"what was needed was read, and it is fresh",
			"it was watched for long enough: fetch sessions for three waves of eviction (6 min) of the same broker process, else it is provisional",
			"no error, eviction or loss is left unexplained",
		},
		Corroboration: []string{
			"what was asked about is known from before: a group that began in the window and that nobody had looked at is new, or its state was lost",
		},
		Source: "docs/adr/0002: unknown is a status; a gap is never health",
		Provides: []diagnose.FactSpec{
			{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the span that was checked"},
		},
	}
}

// judgeQuiet answers Yes if the question's subject was read and is normal, and no rule is left undecided. It answers
// Unknown if a source that this needs was not read.
func judgeQuiet(f *groups.Membership, t tally) diagnose.Outcome {
	o := diagnose.Outcome{Answer: diagnose.Yes, Subject: f.TargetSubject(), Headline: "No problem found" + describeTarget(f), Facts: []diagnose.Fact{diagnose.FactSeconds("window_seconds", f.Window())}}
	caveats, settled := collectDoubts(f, t, &o)
	if !settled {
		return diagnose.Outcome{Answer: diagnose.Unknown}
	}

	if gap, blind := findBlindSource(f); blind {
		return gap
	}

	notes := []string{describeGroup(f), describeBasics(f)}
	watched := time.Duration(-1)
	for _, b := range f.BrokersAsked() {
		o.Missing = append(o.Missing, sessions.QuietMissing(b)...)
		if _, stop := b.Unreadable(); !stop {
			if !isTopicQuestion(f.Facts) {
				o.Citations = append(o.Citations, sessions.Normal(b)...)
			}
			if span := b.Watched(b.Counter(diagnose.SignalErrors70)); watched < 0 || span < watched {
				watched = span
			}
		}
	}

	switch {
	case watched >= 0 && (isTopicQuestion(f.Facts) || f.Evidence.ErrorName != ""):
		markUnderObservation(&o, f, watched)
	case watched >= 0:
		notes = append(notes, "fetch sessions were normal for "+say.Ago(max(time.Minute, min(watched, f.Window()).Round(time.Minute))))
		markUnderObservation(&o, f, watched)
	case restsOnKafkaAlone(f):
		notes = append(notes, "without broker metrics, fetch sessions and request errors weren't checked")
		o.Missing = append(o.Missing, "broker metrics")
	case len(listJudgedGroups(f)) == 0 || f.Evidence.Survey.Groups > 0:
		return diagnose.Outcome{Answer: diagnose.Unknown}
	}

	if examinedOnlyBrokers(f) {
		o.Urgency = diagnose.UrgencyUnknown
		notes = append(notes, "ask about a group by name")
	}

	if isUnreadTopic(f) {
		o.Headline = "I see no group that reads topic " + f.Evidence.Target.Topic
		o.Urgency, notes = diagnose.UrgencyUnknown, slices.Insert(notes, 0, "a reader without a group, such as Spark, can't be seen")
	}

	o.Summary, o.Citations = joinSentences(notes), append(o.Citations, citeGroups(f)...)
	if h := f.HealthOf(o.Subject); h.Healthy() && len(h.Signs) > 0 {
		w := health.Describe(h.Subject, h.Signs[0], f.At())
		o.Headline = w.Headline
		o.Summary = w.Detail
	} else if g := f.SubjectGroup(o.Subject); g != nil {
		o.Summary += health.DescribeUsualWait(g)
	}

	if g := f.SubjectGroup(o.Subject); g != nil && timeline.Of(f, g).HasLongQueue() {
		o.Missing = append(o.Missing, "whether the partitions that wait get their turn")
	}

	if len(caveats) > 0 {
		c := caveats[0]
		o.Summary = o.Summary + " " + c.Summary
		o.Decides = c.Decides
		o.Alternatives = []diagnose.Alternative{{Class: c.rule.Class, Because: c.Because}}

		if !f.MeasuredHealthy(c.Subject) {
			o.Headline = c.Headline
			o.Urgency = diagnose.UrgencyUnknown
		}
	}

	o.Missing = facts.Unique(append(o.Missing, listUnread(f)...))
	return o
}

// collectDoubts adds to o.Missing what undecided rules could not see. settled says that a quiet answer may stand:
// each of them has a caveat, lacks only an optional source, or is about a subject that was measured healthy.
func collectDoubts(f *groups.Membership, t tally, o *diagnose.Outcome) (caveats []ruleAnswer, settled bool) {
	for _, answer := range t {
		ofGroup := f.SubjectGroup(answer.Subject) != nil
		if answer.Answer != diagnose.Unknown || (ofGroup && f.Evidence.Survey.Groups > 0) { // the list of groups says how it is
			continue
		}

		caveat := diagnose.Outcome{}
		applies := false
		if answer.rule.Caveat != nil {
			caveat, applies = answer.rule.Caveat(answer.Subject)
		}

		switch e, _ := diagnose.Lookup(answer.rule.Class); {
		case applies:
			caveat.Subject = answer.Subject
			caveats = append(caveats, ruleAnswer{answer.rule, caveat})
		case f.OutOfScope(answer.Subject):
			answer.Because = answer.Subject + ": it was not checked"
		case ofGroup && len(answer.Citations) > 0: // it saw something that health doesn't measure
			return nil, false
		case !ofGroup && restsOnKafkaAlone(f) && slices.Contains(answer.Blind, diagnose.NeedBrokerMetrics):
			continue
		case !f.MeasuredHealthy(answer.Subject) && (e.Family != diagnose.FamilyBasics || ofGroup):
			return nil, false
		case ofGroup && slices.Contains(answer.rule.Signs, diagnose.SignMembersLost):
			answer.Because = "whether a member was evicted or removed: " + answer.Because
		}

		o.Missing = append(o.Missing, answer.Because)
	}

	return caveats, len(t) > 0
}

// restsOnKafkaAlone reports whether the cluster was read and runs without broker metrics on purpose. It is false if
// Prometheus failed.
func restsOnKafkaAlone(f *groups.Membership) bool {
	return f.Evidence.RunsWithoutBrokerMetrics() && len(listCheckedBasics(f)) > 0
}

// findBlindSource returns an Unknown outcome, and true, if a source that a quiet answer needs was not read.
func findBlindSource(f *groups.Membership) (diagnose.Outcome, bool) {
	for _, g := range listJudgedGroups(f) {
		subject := facts.OfGroup(g.ID)
		switch s := f.Stability(g); {
		case g.Protocol == "share", f.MeasuredHealthy(subject):
		case !s.Known && !s.Changed:
			return diagnose.Outcome{Answer: diagnose.Unknown, Subject: subject, Blind: []diagnose.Need{diagnose.NeedWatcher, diagnose.NeedOffsets}, Because: s.How}, true
		case !f.NotApacheKafka() && !sessions.CallsVisible(f.Broker(g.Coordinator)):
			o := groups.StrayUnseen("its coordinator")
			o.Subject = subject
			return o, true
		}
	}

	o := diagnose.Blind(diagnose.NeedAdmin, "brokers and partitions could not be read")
	o.Subject = basics.SubjectCluster(f.Facts)

	return o, f.Evidence.Basics.Partitions.Known() != diagnose.StatusSkipped && len(listCheckedBasics(f)) == 0
}

// listUnread lists what no rule asked for and a quiet answer still lacks.
func listUnread(f *groups.Membership) (missing []string) {
	missing = basics.ListUnmeasured(f.Facts)
	if r := f.Evidence.TargetReading; r.Status == diagnose.StatusPartial {
		missing = append(missing, r.Error)
	}

	if r := f.Evidence.Basics.Activity.FlowsReading; comparesWrites(f.Facts) && !r.OK() {
		missing = append(missing, "whether writes fell: "+r.Error)
	}
	if r := f.Evidence.Basics.UnreadReading; r.Known() != diagnose.StatusSkipped && !r.Usable() {
		missing = append(missing, "whether every group has consumers")
	}
	if slices.ContainsFunc(f.GroupsAsked(), func(g *diagnose.Group) bool { return g.DiversionsReading != nil && !g.DiversionsReading.OK() }) {
		missing = append(missing, "how much goes to its retry and dead-letter topics")
	}

	if len(listCheckedBasics(f)) == 0 {
		missing = append(missing, "brokers, partitions and disks: they were not checked")
	}

	return missing
}

func listJudgedGroups(f *groups.Membership) []*diagnose.Group {
	return slices.DeleteFunc(slices.Clone(f.GroupsAsked()), func(g *diagnose.Group) bool { return f.OutOfScope(facts.OfGroup(g.ID)) })
}

// describeGroup gives the members of the group that was asked about.
func describeGroup(f *groups.Membership) string {
	g := f.Group(f.Evidence.Target.Group)
	if g == nil {
		return ""
	}

	st, _ := diagnose.LatestState(g)
	words := "it has " + say.Plural(len(st.Members), "consumer", "consumers")
	if len(st.Members) == 0 {
		words = "it has no members"
		if slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return f.At().Sub(p.CommitAt) < time.Minute }) && !diagnose.HasRebalanced(g) && g.ProtocolType == "" {
			words = "it has consumers that commit without joining"
		}
	}

	if r := clients.RecognizeReader(g); len(st.Members) == 0 && clients.ReaderProfileOf(r.Kind).NeverJoins {
		words = describeKind(r)
	}

	if f.MeasuredHealthy(facts.OfGroup(g.ID)) && len(st.Members) > 0 && timeline.Of(f, g).CommitsAsUsual() {
		words += ", and keeps up"
	}

	// A group runs on two protocols for years without anybody noticing.
	var classic []string
	for _, m := range st.Members {
		if m.OldProtocol {
			classic = append(classic, m.ClientID)
		}
	}

	if n := len(classic); n > 0 && n < len(st.Members) {
		words += ". Its migration to KIP-848 isn't finished: " + say.Some(facts.Unique(classic), n) + " still " + say.Fitting(n, "uses", "use") + " the classic protocol"
	}

	return words
}

func describeBasics(f *groups.Membership) string {
	normal := listCheckedBasics(f)
	if lacksBrokerMetrics(f) {
		normal = slices.DeleteFunc(normal, func(name string) bool { return name == "brokers" })
	}

	if len(normal) == 0 {
		return ""
	}

	return say.List(normal) + " look normal"
}

// lacksBrokerMetrics reports whether a broker should have metrics, and they are stale or weren't read.
func lacksBrokerMetrics(f *groups.Membership) bool {
	if f.Evidence.RunsWithoutBrokerMetrics() {
		return false
	}

	isUnseen := func(broker *facts.Broker) bool { return !broker.Fresh() }
	return !f.Evidence.Metrics.Usable() || slices.ContainsFunc(f.Brokers, isUnseen)
}

// citeGroups cites the state, membership and lag of the groups that were asked about.
func citeGroups(f *groups.Membership) (out []diagnose.Citation) {
	for _, g := range listJudgedGroups(f) {
		cites := citeGroup(f.Facts, g)
		if s := f.Stability(g); s.Known && !s.Changed && len(cites) > 0 {
			cites = slices.Insert(cites, 1, s.By)
		}
		out = append(out, cites...)
	}

	return out
}

// longestObservation is how long a cache is watched before it is called quiet, however far back somebody asks.
const longestObservation = 10 * time.Minute

// markUnderObservation makes a quiet answer provisional until the time that is left of the window has been watched too.
func markUnderObservation(o *diagnose.Outcome, f *groups.Membership, watched time.Duration) {
	left := min(f.CacheWindow(), longestObservation) - watched
	if left < time.Minute { // the samples' edges
		return
	}
	o.Provisional = true
	o.NextCheckSeconds = max(o.NextCheckSeconds, int(left/time.Second))
	o.Decides = "whether it stays so until " + say.Clock(f.At().Add(time.Duration(o.NextCheckSeconds)*time.Second))
}

// listCheckedBasics names the basics that were read for this answer.
func listCheckedBasics(f *groups.Membership) []string {
	var out []string

	// Topics that the bot may not see are left out without a word.
	if p := f.Evidence.Basics.Partitions; p.Known() != diagnose.StatusSkipped && p.Usable() && p.Total > 0 {
		out = append(out, "brokers", "partitions")
	}

	// Brokers before 3.3 don't tell their free space.
	if b := f.Evidence.Basics; b.DisksReading.Usable() && slices.ContainsFunc(b.Disks, func(d diagnose.Disk) bool { return d.Total > 0 }) {
		out = append(out, "disks")
	}

	return out
}

// describeTarget ends a headline with what was asked about.
func describeTarget(f *groups.Membership) string {
	switch t := f.Evidence.Target; {
	case t.Group != "":
		return " in group " + t.Group
	case t.Broker != nil:
		return fmt.Sprintf(" on broker %d", *t.Broker)
	case t.Topic != "":
		return " in topic " + t.Topic
	case examinedOnlyBrokers(f):
		return " in the brokers"
	default:
		return ""
	}
}

// isUnreadTopic reports whether somebody asks about a topic that no group reads. An alert says by itself what is wrong.
func isUnreadTopic(f *groups.Membership) bool {
	e := f.Evidence
	return e.Target.Topic != "" && e.Target.Group == "" && e.Trigger == nil && len(f.GroupsAsked()) == 0 && e.Survey.Groups == 0
}

// examinedOnlyBrokers reports whether the question is about the whole cluster and no group was examined, so that a stopped
// one may have gone unnoticed.
func examinedOnlyBrokers(f *groups.Membership) bool {
	if f.Evidence.ErrorName.IsAboutFetchSessions() {
		return false // that question is about brokers alone
	}

	t := f.Evidence.Target
	return t.Group == "" && t.Topic == "" && t.Broker == nil && len(f.GroupsAsked()) == 0 && f.Evidence.Survey.Groups == 0
}
