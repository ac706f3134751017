package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// exportedFacts is what follows from one group's exported series.
type exportedFacts struct {
	facts *Membership
	group *diagnose.ExportedGroup
	// path leads to it.
	path string
}

// findExported returns a group's exported series, nil where there are none.
func (f *Membership) findExported(id string) *exportedFacts {
	if !f.Evidence.Exported.Usable() {
		return nil
	}

	i := slices.IndexFunc(f.Evidence.Exported.Groups, func(g diagnose.ExportedGroup) bool { return g.ID == id })
	if i < 0 {
		return nil
	}

	return &exportedFacts{facts: f, group: &f.Evidence.Exported.Groups[i], path: fmt.Sprintf("exported_groups.groups[%d]", i)}
}

func (x *exportedFacts) cite(field, value string) diagnose.Citation {
	return facts.Cite(x.path+"."+field, value, x.facts.Evidence.Exported.Reading)
}

// samplesInWindow are the samples of the window.
func (x *exportedFacts) samplesInWindow(in []diagnose.Sample) []diagnose.Sample {
	var out []diagnose.Sample
	for _, s := range in {
		if !s.T.Before(x.facts.From()) && !s.T.After(x.facts.At()) {
			out = append(out, s)
		}
	}
	return out
}

// measureLagTrend is the trend of the exporter's lag series.
func (x *exportedFacts) measureLagTrend() (lagTrend, bool) {
	trend, isRecent := timeline.MeasureSeriesTrend(x.group.Lag, x.facts.From(), x.facts.At())
	return newLagTrend(trend), isRecent
}

// memberCount is an exporter's count of a group's members over the window.
type memberCount struct {
	known           bool
	first, last, lo float64
	// at is when the count fell first, and the scrape before.
	before, at time.Time
	// changed says that it moved at all.
	changed bool
	// whole says that the window is covered by scrapes.
	whole bool
}

// countMembers sums up the exporter's member count over the window.
func (x *exportedFacts) countMembers() memberCount {
	in := x.samplesInWindow(x.group.Members)
	if len(in) < 2 {
		return memberCount{}
	}

	c := memberCount{known: true, first: in[0].V, last: in[len(in)-1].V, lo: in[0].V}
	for i, s := range in[1:] {
		was := in[i]
		c.changed = c.changed || s.V != was.V
		if s.V < was.V && c.at.IsZero() {
			c.before = was.T
			c.at = s.T
		}

		c.lo = min(c.lo, s.V)
	}

	slack := 3 * facts.MedianGap(sampleTimes(in))
	c.whole = in[0].T.Sub(x.facts.From()) <= slack && x.facts.At().Sub(in[len(in)-1].T) <= max(slack, timeline.FreshLag)

	return c
}

// findUnstableState returns a state of the window in which the group didn't consume, empty if there was none.
func (x *exportedFacts) findUnstableState() string {
	for _, s := range x.group.States {
		if !s.Until.Before(x.facts.From()) && !s.From.After(x.facts.At()) && !groupstate.State(s.State).IsConsuming() {
			return s.State
		}
	}
	return ""
}

// judgeExportedLag judges lag by an exporter's word where Kafka cannot be
// asked. It is never certain: an exporter counts members, and one that is
// replaced between two scrapes does not show.
func judgeExportedLag(f *Membership, id string, otherwise diagnose.Outcome) diagnose.Outcome {
	x := f.findExported(id)
	if x == nil {
		return otherwise
	}

	t, seen := x.measureLagTrend()
	m := x.countMembers()
	limit := f.Limits.LagGrowthRecords
	by := x.group.Exporter

	switch {
	case !seen || t.Span < timeline.ShortestTrend || !m.known || !m.whole:
		return otherwise
	case t.Growth < limit:
		return diagnose.Excluded("lag is %s and grew by %s in %s (%s)", say.Plural(t.Last.Total, "record", "records"), say.Count(max(0, t.Growth)), say.Span(t.Span), by)
	case float64(t.Last.Total) < lagFalling*float64(t.Peak):
		return diagnose.Excluded("lag peaked at %s and is falling: %s (%s)", say.Plural(t.Peak, "record", "records"), say.Count(t.Last.Total), by)
	case m.changed || m.last == 0:
		return diagnose.Excluded("membership, not throughput: %s counts %s to %s members", by, say.Count(m.lo), say.Count(max(m.first, m.last)))
	case x.findUnstableState() != "":
		return diagnose.Excluded("the group was %s: membership, not throughput (%s)", x.findUnstableState(), by)
	}

	members := int(m.last)
	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			x.cite("lag", t.describeGrowth()+" ("+by+")"),
			x.cite("members", fmt.Sprintf("%s all through the window (%s)", say.Plural(members, "member", "members"), by)),
		},
		Facts: []diagnose.Fact{
			diagnose.FactCount("lag_records", float64(t.Last.Total)), diagnose.FactCount("lag_growth", float64(t.Growth)), diagnose.FactSeconds("span_seconds", t.Span),
			diagnose.FactCount("members", float64(members)), diagnose.FactText("committing", "unknown"), diagnose.FactText("by_partition", "no"),
		},
		Missing: []string{"Kafka's own word: " + by + " counts members and does not tell whether one was replaced, nor whether the group commits"},
		Blind:   otherwise.Blind,
	}

	for _, c := range []diagnose.Class{diagnose.StuckPartition, diagnose.SlowBatch, diagnose.HotPartition, diagnose.ThrottledClient, diagnose.RecordsExpiring} {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: c, Because: "a total lag shows neither partitions nor commits"})
	}

	t.describe(&o, id)
	o.Summary = "Either its consumers are too slow, or they are stuck. Lag is " + t.figure + "."
	o.NamesOpen = true
	o.Decides = "the lag and the commits of each partition"

	return o
}

// ExportedSymptoms are groups that an exporter saw lose members that Kafka cannot be
// asked about. Who it was, and why, no exporter shows.
func ExportedSymptoms(f *Membership) []facts.Symptom {
	var out []facts.Symptom
	for _, g := range f.Evidence.Exported.Groups {
		id, target, x := g.ID, f.Evidence.Target.Group, f.findExported(g.ID)
		asked := target == id || (target == "" && f.Group(id) != nil)
		if !asked || x == nil || f.membershipKnown(id) {
			continue
		}

		m := x.countMembers()
		if m.at.IsZero() {
			continue
		}

		words := fmt.Sprintf("%s counts %s → %s members between %s and %s", x.group.Exporter, say.Count(m.first), say.Count(m.lo), say.Clock(m.before), say.Clock(m.at))
		if m.last > m.lo {
			words += ", " + say.Count(m.last) + " now"
		}

		out = append(out, facts.Symptom{
			Subject: facts.OfGroup(id), Odd: "Group " + id + " lost consumers; I can't ask Kafka why", Urgency: diagnose.Today, Text: fmt.Sprintf("An exporter counted %s, then %s at %s", say.Count(m.first), say.Count(m.lo), say.Clock(m.at)),
			Citations: []diagnose.Citation{x.cite("members", words)}, ByAny: true,
			Candidates: []diagnose.Alternative{
				{Class: diagnose.SessionTimeout, Because: "a member may have been silent for its session timeout"},
				{Class: diagnose.ProcessGone, Because: "a process may have died"},
				{Class: diagnose.PollInterval, Because: "a member may have left because its processing took too long"},
				{Class: diagnose.RollingDeploy, Because: "it may be a deploy: members that close and come back"},
			},
			Decides: "why I can't read " + f.describeUnreadMembership(id),
		})
	}

	return out
}

// membershipKnown says that Kafka or the watcher showed who came and went.
func (f *Membership) membershipKnown(id string) bool {
	g := f.Group(id)
	if g == nil {
		return false
	}
	s := f.History(g)
	return s != nil && (len(s.losses) > 0 || (s.hasSeenMembers() && s.baselineKnown()) || (g.Usable() && f.Stability(g).Changed))
}

// describeUnreadMembership names the sources of membership, and why they couldn't be read.
func (f *Membership) describeUnreadMembership(id string) string {
	readings := []diagnose.Reading{f.Evidence.Cluster.Reading, f.Evidence.GroupsReading}
	if g := f.Group(id); g != nil {
		readings = append(readings, g.Reading, g.History.Reading)
	}

	r := facts.FirstUnusable(readings...)
	words := "the admin API and __consumer_offsets (" + r.Known().Words() + ")"
	if r.Hint != "" {
		words += "; " + r.Hint
	}

	return words
}

// stability says whether the members of a group came or went in the window.
type stability struct {
	// Changed is true when somebody came or went; how says what was seen.
	Changed bool
	How     string
	// Known is true when the whole window was watched. Not changed and not
	// known means: not seen, which is not the same as nobody left.
	Known bool
	// By cites the source that knows.
	By diagnose.Citation
}

// Stability looks at who came or went in the window.
func (f *Membership) Stability(g *diagnose.Group) stability {
	return f.checkStabilitySince(g, f.From())
}

// checkStabilitySince tells whether members came or went since a moment.
func (f *Membership) checkStabilitySince(g *diagnose.Group, from time.Time) stability {
	s := f.History(g)
	w := f.Evidence.Watcher
	changed := func(by diagnose.Citation) stability {
		return stability{Changed: true, Known: true, How: by.Value, By: by}
	}

	if facts.Unlisted(g) {
		return changed(facts.Cite(diagnose.PathOfGroup(g.ID, "status"), "no broker lists the group at "+say.Clock(g.AsOf), g.Reading))
	}

	for _, l := range slices.Concat(s.losses, s.replaced) {
		if l.droppedBy.After(from) {
			return changed(l.citeDrop())
		}
	}

	for i, x := range s.listings {
		if x.From.After(from) && len(s.newMembers[i]) > 0 && (i > 0 || x.Record >= 0) {
			return changed(facts.Cite(x.Path, say.Plural(len(s.newMembers[i]), "member", "members")+" more at "+say.Clock(x.From), x.Reading))
		}
	}

	switch {
	case f.watchedSince(from):
		return stability{Known: true, By: facts.Cite("watcher.since", "no consumer has left since "+say.Clock(from), w.Reading)}
	case g.History.Usable() && g.History.Baseline:
		return stability{Known: true, By: facts.Cite(diagnose.PathOfGroup(g.ID, "history"), "no member joined or left in the last "+say.Ago(f.At().Sub(from)), g.History.Reading)}
	case len(s.listings) > 0 && !s.listings[0].From.After(from):
		return stability{Known: true, By: facts.Cite(s.listings[0].Path, "the same members since "+say.Clock(from), s.listings[0].Reading)}
	default:
		return stability{How: "whether members came or went is not visible"}
	}
}

// GroupSymptoms are the observations about groups that some class has to
// account for.
func GroupSymptoms(f *Membership) []facts.Symptom {
	var out []facts.Symptom
	for _, g := range f.GroupsAsked() {
		s := f.History(g)
		if s == nil || s.isBetweenRuns() {
			continue
		}
		out = slices.Concat(out, s.findUndecidedLosses(), s.findMissingMembers(), s.findUnexplainedTakeovers(), s.findEpochJump())
	}

	return append(out, f.findErrorsWithoutLoss()...)
}

// findUndecidedLosses returns one symptom for the members whose possible causes are of different families.
func (s *groupHistory) findUndecidedLosses() []facts.Symptom {
	undecided := slices.DeleteFunc(slices.Clone(s.losses), func(x *loss) bool { return x.decision.lossCause != nil })
	if len(undecided) == 0 {
		return nil
	}

	slices.Reverse(undecided)
	lost := lossScope(undecided)

	// One that may just have been closed would hide the candidates of one that was evicted.
	wasEvicted := func(x *loss) bool { return !x.mayBeCausedBy(diagnose.RollingDeploy) }
	described := slices.IndexFunc(lost, wasEvicted)
	if described < 0 {
		described = max(0, slices.IndexFunc(lost, (*loss).isBackOnItsHost))
	}

	l := lost[described]

	o := diagnose.Outcome{Urgency: diagnose.Today}
	text := s.describeState(&o, lost, l.name())
	if lost.areHarmless() {
		o.Urgency = diagnose.CanWait
	}

	if c := l.decision.contradiction; c.isSet() {
		text = say.Upper(l.fillPlaceholders(c.stated)) + ", but " + l.fillPlaceholders(c.measured) + ". " + text
	}

	if len(lost) > 1 {
		which := "The last one"
		if described > 0 {
			which = "One of them"
		}
		text = fmt.Sprintf("%s, %s, dropped out at %s. %s", which, l.name(), say.Clock(l.droppedBy), text)
	}

	// Without a cause, a scale-down can't be told from a loss, so the headline counts none.
	whom := say.Fitting(len(lost.keepLatest()), "a consumer", "consumers")
	return []facts.Symptom{{
		Subject: facts.OfGroup(s.group.ID), Odd: s.title() + " lost " + whom + "; I can't tell why", Urgency: o.Urgency,
		Text: text, Scope: lost.toScope(), Citations: lost.listCitations(nil), Candidates: l.listCandidates(), Decides: l.decision.describeCheck(l),
		Facts: append(l.listPollCheckFacts(), diagnose.FactTime("first_at", lost[len(lost)-1].droppedBy)),
	}}
}

// listCandidates is listAlternatives for an undecided loss. A card names only the first two, so the rebalance timeout
// comes second if a rebalance was seen to wait for the member.
func (l *loss) listCandidates() []diagnose.Alternative {
	all := l.listAlternatives()

	i := slices.IndexFunc(all, func(a diagnose.Alternative) bool { return a.Class == diagnose.RebalanceTimeout })
	if i <= 1 || l.lastListing < 0 || l.measureTimeInRebalance() == 0 {
		return all
	}

	return slices.Concat(all[:1], all[i:i+1], all[1:i], all[i+1:])
}

// findMissingMembers returns a symptom if members left normally and weren't replaced in time: a failed deploy,
// or a scale-in.
func (s *groupHistory) findMissingMembers() []facts.Symptom {
	decided := s.lossesDecidedFor(diagnose.RollingDeploy)
	if len(decided) == 0 {
		return nil
	}

	l, lost := decided[len(decided)-1], newLossScope(decided)
	if o := rollingDeploy.buildOutcome(lost); o.Answer == diagnose.Yes {
		return nil
	}

	return []facts.Symptom{{
		Subject:   facts.OfGroup(s.group.ID),
		Odd:       fmt.Sprintf("%s has only %s of its %s consumers", s.title(), say.Count(s.countMembers()), say.Count(s.countMembersBefore())),
		Urgency:   diagnose.Today,
		Text:      fmt.Sprintf("%s closed normally, the last at %s, and not all came back", say.Fitting(len(decided), "One", say.Count(len(decided))), say.Clock(l.droppedBy)),
		Scope:     lost.toScope(),
		Citations: lost.listCitations(&rollingDeploy),
		Candidates: []diagnose.Alternative{
			{Class: diagnose.RollingDeploy, Because: "a deploy or restart that did not come back, or the group was scaled in on purpose"},
			{Class: diagnose.RemovedByAdmin, Because: "the members may have been removed through the admin API"},
		},
		Decides: "The state of the application's deployment: how many replicas it wants, and whether they start.",
	}}
}

// findUnexplainedTakeovers returns a symptom if a static member's id changed, unless it is known that nobody was
// fenced. A restart and a duplicate instance id look the same otherwise.
func (s *groupHistory) findUnexplainedTakeovers() []facts.Symptom {
	if len(s.replaced) == 0 {
		return nil
	}

	l := s.replaced[len(s.replaced)-1]
	x := s.measureFencing()
	fenced := x.own

	if x.known && fenced == 0 {
		return nil
	}

	c := []diagnose.Alternative{
		{Class: diagnose.RollingDeploy, Because: "a static member that restarts within its session timeout takes over its own instance id"},
		{Class: diagnose.DuplicateStaticID, Because: "a second process with the same group.instance.id looks the same; whether anybody was fenced is not visible"},
	}

	if fenced > 0 {
		c = []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: fmt.Sprintf("%s with FENCED_INSTANCE_ID: the old holder is still running", say.Plural(fenced, "commit was rejected", "commits were rejected"))}, c[0]}
	}

	return []facts.Symptom{{
		Subject:    facts.OfGroup(s.group.ID),
		Odd:        s.title() + ": a new process took over a group.instance.id",
		Urgency:    diagnose.Today,
		Text:       fmt.Sprintf("It has used group.instance.id=%s since %s", l.member.InstanceID, say.Clock(l.droppedBy)),
		Scope:      l.toInstanceScope(),
		Citations:  []diagnose.Citation{l.citeTakeover()},
		Candidates: c,
		By:         []diagnose.Class{diagnose.RollingDeploy, diagnose.DuplicateStaticID},
		Decides:    "whether a client logs FENCED_INSTANCE_ID: then two processes share the id",
	}}
}

// findErrorsWithoutLoss returns a symptom for each broker in scope that answers UNKNOWN_MEMBER_ID although no
// loss was seen there.
func (f *Membership) findErrorsWithoutLoss() (out []facts.Symptom) {
	for _, b := range f.Brokers {
		subject, ok := f.findErrorSubject(b)
		n, where := countUnknownMemberErrors(b, f)

		// A group that lost nobody while members left there has neighbours to whom the errors may belong.
		shared := f.SubjectGroup(subject) != nil && b.Counter(diagnose.SignalLeaveRequests).Increase(f.From(), f.At()) > 0
		areNeighbours := f.MeasuredWhole(subject) || f.topicReadersAreKnown(b.ID) || (shared && f.findGroupWithUnknownPast(b.ID) == nil)
		if !ok || n == 0 || f.coordinatorLostMemberBy(b.ID, f.At()) || areNeighbours {
			continue
		}

		if g := f.SubjectGroup(subject); g != nil && g.LagReading.Status == diagnose.StatusEmpty && f.findGroupWithUnknownPast(b.ID) == nil {
			continue // it lost nobody, and has never committed
		}

		count := say.Plural(n, "request", "requests") + " with UNKNOWN_MEMBER_ID"
		looked := "No group there seems to have lost a consumer since " + say.Clock(f.From())
		if asked := f.Evidence.Target.Group; asked != "" {
			looked = "Group " + asked + " seems to have lost no consumer since " + say.Clock(f.From()) + ", and I didn't check the other groups there"
		}

		x := facts.Symptom{
			Subject: subject, Odd: fmt.Sprintf("Broker %d rejected %s", b.ID, count), Urgency: diagnose.Today,
			Text:      "I can't see whose. " + looked,
			Citations: []diagnose.Citation{b.Cite(where, count+" since "+say.Clock(f.From()))},
			Candidates: []diagnose.Alternative{
				{Class: diagnose.StrayCommits, Because: "somebody outside a group may commit to it (assign(), an admin reset, a tool)"},
				{Class: diagnose.SessionTimeout, Because: "a member may have been evicted whose history was not read"},
			},
			Decides: "which client logs UNKNOWN_MEMBER_ID",
			By:      []diagnose.Class{diagnose.StrayCommits, diagnose.GroupMetadataLost, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin},
		}

		if s := f.findGroupWithUnknownPast(b.ID); s != nil {
			x.Odd, x.Text, x.Under = s.title()+" may have lost a consumer", x.Odd+", and I can't see the group's earlier members", b.Subject()
		}
		if shared {
			x.Urgency = diagnose.UrgencyUnknown
		}

		out = append(out, x)
	}

	return out
}

// topicReadersAreKnown reports whether the question is about a topic, and none of its groups at this coordinator
// can have lost a member unseen. The broker's errors are then another group's.
func (f *Membership) topicReadersAreKnown(broker int32) bool {
	t := f.Evidence.Target
	return t.Topic != "" && t.Group == "" && t.Broker == nil && f.Evidence.GroupsReading.Usable() &&
		!slices.ContainsFunc(f.histories, func(s *groupHistory) bool {
			return s.group.Coordinator == broker && !s.baselineKnown() && !s.hasFirstRecord()
		})
}

// findGroupWithUnknownPast returns the group that was asked about, if this broker coordinates it and its earlier
// members are unknown.
func (f *Membership) findGroupWithUnknownPast(broker int32) *groupHistory {
	for _, s := range f.histories {
		if s.group.ID == f.Evidence.Target.Group && s.group.Coordinator == broker && !s.baselineKnown() {
			return s
		}
	}
	return nil
}

// findErrorSubject returns the subject to which a broker's group errors are reported, and whether the question
// includes that broker.
func (f *Membership) findErrorSubject(b *facts.Broker) (string, bool) {
	t := f.Evidence.Target
	switch {
	case t.Group != "":
		g := f.Group(t.Group)
		// Members of share groups make calls of their own.
		return facts.OfGroup(t.Group), g != nil && g.Coordinator == b.ID && g.Protocol != "share"
	case t.Broker != nil:
		return b.Subject(), *t.Broker == b.ID
	default:
		return b.Subject(), true
	}
}

// coordinatorLostMemberBy says that a group of the coordinator lost or replaced a member by a moment.
func (f *Membership) coordinatorLostMemberBy(broker int32, by time.Time) bool {
	return slices.ContainsFunc(f.losses[broker], func(v diagnose.Loss) bool { return v.After.Before(by) }) ||
		slices.ContainsFunc(f.histories, func(s *groupHistory) bool { return s.group.Coordinator == broker && len(s.replaced) > 0 })
}

// countUnknownMemberErrors counts UNKNOWN_MEMBER_ID on heartbeats and commits in the window, and
// says which signal has most of them.
func countUnknownMemberErrors(b *facts.Broker, f *Membership) (float64, diagnose.Signal) {
	sum := 0.0
	most := 0.0
	where := diagnose.SignalOffsetCommit25

	for _, s := range unknownMemberSignals {
		n := b.Counter(s).Increase(f.From(), f.At())
		sum += n
		if n > most {
			most = n
			where = s
		}
	}

	return sum, where
}
