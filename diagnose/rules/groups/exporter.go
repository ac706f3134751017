package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// exportedFacts is what a Kafka exporter, such as a lag exporter, has reported to Prometheus about one group.
type exportedFacts struct {
	facts *Membership
	group *diagnose.ExportedGroup
	// path is the group's place in the evidence, for citations.
	path string
}

// findExported returns the Prometheus series that a lag exporter publishes for the group with the given id, or nil if
// there are none. They stand in when Kafka itself can't be asked about the group.
func (f *Membership) findExported(id string) *exportedFacts {
	if !f.Evidence.Exported.Usable() {
		return nil
	}

	groups := f.Evidence.Exported.Groups
	i := slices.IndexFunc(groups, func(g diagnose.ExportedGroup) bool { return g.ID == id })
	if i < 0 {
		return nil
	}

	return &exportedFacts{facts: f, group: &groups[i], path: fmt.Sprintf("exported_groups.groups[%d]", i)}
}

func (x *exportedFacts) cite(field, value string) diagnose.Citation {
	return facts.Cite(x.path+"."+field, value, x.facts.Evidence.Exported.Reading)
}

func (x *exportedFacts) samplesInWindow(samples []diagnose.Sample) []diagnose.Sample {
	var kept []diagnose.Sample
	for _, sample := range samples {
		if !sample.T.Before(x.facts.From()) && !sample.T.After(x.facts.At()) {
			kept = append(kept, sample)
		}
	}
	return kept
}

func (x *exportedFacts) measureLagTrend() (lagTrend, bool) {
	trend, isRecent := timeline.MeasureSeriesTrend(x.group.Lag, x.facts.From(), x.facts.At())
	return newLagTrend(trend), isRecent
}

// memberCount is an exporter's count of a group's members over the window.
type memberCount struct {
	known               bool
	first, last, lowest float64
	// fellAfter and fellBy are the two scrapes between which the count first fell; zero if it never did.
	fellAfter, fellBy time.Time
	// changed says that the count moved at all.
	changed bool
	// coversWindow says that there are scrapes from the start of the window to its end.
	coversWindow bool
}

func (x *exportedFacts) countMembers() memberCount {
	samples := x.samplesInWindow(x.group.Members)
	if len(samples) < 2 {
		return memberCount{}
	}

	first := samples[0]
	last := samples[len(samples)-1]
	count := memberCount{known: true, first: first.V, last: last.V, lowest: first.V}

	for i := 1; i < len(samples); i++ {
		previous := samples[i-1]
		sample := samples[i]

		count.changed = count.changed || sample.V != previous.V
		count.lowest = min(count.lowest, sample.V)

		if sample.V < previous.V && count.fellBy.IsZero() {
			count.fellAfter = previous.T
			count.fellBy = sample.T
		}
	}

	slack := 3 * facts.MedianGap(lost.ListTimes(samples))
	coversStart := first.T.Sub(x.facts.From()) <= slack
	queried := cmp.Or(x.facts.Evidence.Exported.AsOf, x.facts.At())
	coversEnd := queried.Sub(last.T) <= max(slack, timeline.FreshLag)
	count.coversWindow = coversStart && coversEnd

	return count
}

// findUnstableState returns a state in which the group doesn't consume, such as Empty, if the exporter reported one
// during the window. Otherwise it returns "".
func (x *exportedFacts) findUnstableState() string {
	for _, span := range x.group.States {
		isInWindow := !span.Until.Before(x.facts.From()) && !span.From.After(x.facts.At())
		if isInWindow && !diagnose.GroupState(span.State).IsConsuming() {
			return span.State
		}
	}

	return ""
}

// judgeExportedLag answers from a lag exporter's series in Prometheus whether a group with unchanged members falls
// behind. It is for a group about which Kafka can't be asked, and returns the fallback if the series don't suffice. A
// Yes is never certain, since an exporter only counts members and misses one that is replaced between two scrapes.
func judgeExportedLag(f *Membership, id string, fallback diagnose.Outcome) diagnose.Outcome {
	exported := f.findExported(id)
	if exported == nil {
		return fallback
	}

	trend, isRecent := exported.measureLagTrend()
	count := exported.countMembers()
	exporter := exported.group.Exporter

	switch {
	case !isRecent || trend.Span < timeline.ShortestTrend:
		return fallback
	case !count.known || !count.coversWindow:
		return fallback
	case trend.Growth < f.Limits.LagGrowthRecords:
		return diagnose.Excluded("lag is %s and grew by %s in %s (%s)",
			say.Plural(trend.Last.Total, "record", "records"), say.Count(max(0, trend.Growth)), say.Span(trend.Span), exporter)
	case float64(trend.Last.Total) < fallingLagShare*float64(trend.Peak):
		return diagnose.Excluded("lag peaked at %s and is falling: %s (%s)",
			say.Plural(trend.Peak, "record", "records"), say.Count(trend.Last.Total), exporter)
	case count.changed || count.last == 0:
		return diagnose.Excluded("membership, not throughput: %s counts %s to %s members",
			exporter, say.Count(count.lowest), say.Count(max(count.first, count.last)))
	}

	if state := exported.findUnstableState(); state != "" {
		return diagnose.Excluded("the group was %s: membership, not throughput (%s)", state, exporter)
	}

	members := int(count.last)
	sameMembers := fmt.Sprintf("%s all through the window (%s)", say.Plural(members, "member", "members"), exporter)

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			exported.cite("lag", trend.describeGrowth()+" ("+exporter+")"),
			exported.cite("members", sameMembers),
		},
		Facts: []diagnose.Fact{
			diagnose.FactCount("lag_records", float64(trend.Last.Total)),
			diagnose.FactCount("lag_growth", float64(trend.Growth)),
			diagnose.FactSeconds("span_seconds", trend.Span),
			diagnose.FactCount("members", float64(members)),
			diagnose.FactText("committing", "unknown"),
			diagnose.FactText("by_partition", "no"),
		},
		Missing: []string{"Kafka's own word: " + exporter + " counts members and does not tell whether one was replaced, nor whether the group commits"},
		Blind:   fallback.Blind,
	}

	openClasses := []diagnose.Class{
		diagnose.StuckPartition, diagnose.SlowBatch, diagnose.HotPartition, diagnose.ThrottledClient, diagnose.RecordsExpiring,
	}
	for _, class := range openClasses {
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{
			Class:   class,
			Because: "a total lag shows neither partitions nor commits",
		})
	}

	trend.describe(&outcome, id)
	outcome.Summary = "Either its consumers are too slow, or they are stuck."
	outcome.Now = "Lag is " + trend.figure + ". " + outcome.Now
	outcome.NamesOpen = true
	outcome.Decides = "the lag and the commits of each partition"

	return outcome
}

// ExportedSymptoms returns a symptom for each group that lost members according to a lag exporter's series in
// Prometheus, if Kafka can't be asked about the group. An exporter only counts members, so the symptom can't say who
// was lost, or why.
func ExportedSymptoms(f *Membership) []facts.Symptom {
	var symptoms []facts.Symptom
	target := f.Evidence.Target.Group

	for _, group := range f.Evidence.Exported.Groups {
		id := group.ID
		exported := f.findExported(id)
		isAsked := target == id || (target == "" && f.Group(id) != nil)
		if !isAsked || exported == nil || f.membershipKnown(id) {
			continue
		}

		count := exported.countMembers()
		if count.fellBy.IsZero() {
			continue
		}

		first := say.Count(count.first)
		lowest := say.Count(count.lowest)
		words := fmt.Sprintf("%s counts %s → %s members between %s and %s",
			exported.group.Exporter, first, lowest, say.Clock(count.fellAfter), say.Clock(count.fellBy))
		if count.last > count.lowest {
			words += ", " + say.Count(count.last) + " now"
		}

		symptoms = append(symptoms, facts.Symptom{
			Subject:   facts.OfGroup(id),
			Odd:       "Group " + id + " lost consumers; I can't ask Kafka why",
			Urgency:   diagnose.Today,
			Text:      fmt.Sprintf("An exporter counted %s, then %s at %s", first, lowest, say.Clock(count.fellBy)),
			Citations: []diagnose.Citation{exported.cite("members", words)},
			ByAny:     true,
			Candidates: []diagnose.Alternative{
				{Class: diagnose.SessionTimeout, Because: "a member may have been silent for its session timeout"},
				{Class: diagnose.ProcessGone, Because: "a process may have died"},
				{Class: diagnose.PollInterval, Because: "a member may have left because its processing took too long"},
				{Class: diagnose.RollingDeploy, Because: "it may be a deploy: members that close and come back"},
			},
			Decides: "why I can't read " + f.describeUnreadMembership(id),
		})
	}

	return symptoms
}

// membershipKnown reports whether Kafka or the watcher shows who came and went in the group, so that an exporter's
// count of its members adds nothing.
func (f *Membership) membershipKnown(id string) bool {
	group := f.Group(id)
	if group == nil {
		return false
	}

	past := f.History(group)

	switch {
	case past == nil:
		return false
	case len(past.Losses) > 0, len(past.Listings) > 0 && past.KnowsEarlierMembers():
		return true
	case f.group(group).isBetweenRuns(): // a member that an exporter saw go was just the end of a job's run
		return true
	default:
		return group.Usable() && f.Stability(group).Changed
	}
}

// describeUnreadMembership words what to look into when a lag exporter shows that a group lost members, but the bot
// can't ask Kafka about the group. The words complete the phrase "why I can't read …". They name the admin API and
// __consumer_offsets, the error that the bot got, and any hint on how to fix it.
func (f *Membership) describeUnreadMembership(id string) string {
	readings := []diagnose.Reading{f.Evidence.Cluster.Reading, f.Evidence.GroupsReading}
	if group := f.Group(id); group != nil {
		readings = append(readings, group.Reading, group.History.Reading)
	}

	failed := facts.FirstUnusable(readings...)
	words := "the admin API and __consumer_offsets (" + failed.Known().Words() + ")"
	if failed.Hint != "" {
		words += "; " + failed.Hint
	}

	return words
}
