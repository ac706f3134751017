package groups

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

func lagStableGroupRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.LagStableGroup,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedAdmin},
		Conditions: []string{
			"the group has members and none came or went in the window, or none was lost and none came since the lag was first seen",
			"lag grew by 1,000 records or more over the window, and by more than what comes in between two commits, and is not falling at its end; where it was seen for less than 2 min, by as much over its newest samples, three at least, each higher than the one before",
		},
		Corroboration: []string{
			"membership is known for the whole window (watcher, or the offsets topic with a record from before the window)",
			"lag was seen over at least 5 min, for all partitions",
			"by Kafka itself: where it cannot be asked, a group exporter's count of members and lag makes it likely, never more",
		},
		Source: "lag = end − committed; the growth of both sums gives produce and consume rates",
		Provides: []diagnose.FactSpec{
			{Name: "lag_records", Unit: diagnose.UnitCount, Meaning: "lag now"},
			{Name: "lag_growth", Unit: diagnose.UnitCount, Meaning: "growth over the window"},
			{Name: "span_seconds", Unit: diagnose.UnitSeconds, Meaning: "the span over which lag was seen"},
			{Name: "produce_per_second", Unit: diagnose.UnitCount, Meaning: "records produced per second", Optional: true},
			{Name: "consume_per_second", Unit: diagnose.UnitCount, Meaning: "records committed per second", Optional: true},
			{Name: "writes_rose", Unit: diagnose.UnitText, Meaning: "yes when half as much again is written as before the lag grew; known only where a rate has changed", Optional: true},
			{Name: "reads_fell", Unit: diagnose.UnitText, Meaning: "yes when as many consumers read a third less than before the lag grew; known only where a rate has changed", Optional: true},
			{Name: "produce_before_per_second", Unit: diagnose.UnitCount, Meaning: "records produced per second before the lag grew, where a rate has changed", Optional: true},
			{Name: "consume_before_per_second", Unit: diagnose.UnitCount, Meaning: "records committed per second before the lag grew, where a rate has changed", Optional: true},
			{Name: "rates_changed_at", Unit: diagnose.UnitTime, Meaning: "about when the lag began to grow, where a rate has changed", Optional: true},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "the group's only topic, where a rate has changed", Optional: true},
			{Name: "members", Unit: diagnose.UnitCount, Meaning: "members of the group"},
			{Name: "partitions", Unit: diagnose.UnitCount, Meaning: "partitions assigned in the group", Optional: true},
			{Name: "may_lack_members", Unit: diagnose.UnitText, Meaning: "yes when consumers left and aren't back, or its coordinator rejects joins", Optional: true},
			{Name: "by_partition", Unit: diagnose.UnitText, Meaning: "yes when it is known how each partition does, else no"},
			{Name: "committing", Unit: diagnose.UnitText, Meaning: "no when nothing was committed in the span, else yes; unknown where only an exporter shows the lag"},
		},
	}
}

// lagFalling is the share of the peak under which lag counts as falling.
const lagFalling = 0.9

// judgeLagStableGroup judges each group's lag by Kafka, or else by a group exporter.
func judgeLagStableGroup(f *Membership) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		o := judgeLag(f, g)
		if o.Answer == diagnose.Unknown {
			o = judgeExportedLag(f, g.ID, o)
		}

		o.Subject = facts.OfGroup(g.ID)
		out = append(out, o)
	}

	if len(out) == 0 && f.Evidence.Target.Group != "" {
		o := judgeExportedLag(f, f.Evidence.Target.Group, diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedAdmin}, Because: "the group could not be described"})
		o.Subject = facts.OfGroup(f.Evidence.Target.Group)
		out = append(out, o)
	}

	return out
}

// lagTrend is the lag over the window.
type lagTrend struct {
	timeline.Trend
	// total is the lag now as every card gives it, figure the same with its age.
	total  int64
	figure string
}

func newLagTrend(trend timeline.Trend) lagTrend {
	return lagTrend{trend, trend.Last.Total, say.Count(trend.Last.Total)}
}

// measureLagTrend sums up the lag samples of the window, and reports whether the last one is recent.
func (f *Membership) measureLagTrend(g *diagnose.Group) (lagTrend, bool) {
	trend, isRecent := timeline.MeasureTrend(g, f.From(), f.At())
	t := newLagTrend(trend)
	if g.Progress.Usable() && len(g.Progress.Partitions) > 0 {
		t.total, _ = timeline.Of(f, g).CountLag()
		t.figure, _ = health.FormatLag(timeline.Of(f, g))
	}
	return t, isRecent
}

// judgeLag answers whether a group with stable membership falls behind. The first case that applies decides.
func judgeLag(f *Membership, g *diagnose.Group) diagnose.Outcome {
	t, seen := f.measureLagTrend(g)
	st, described := facts.State(g)
	limit := max(f.Limits.LagGrowthRecords, t.recordsBetweenCommits(g))
	h := f.HealthOf(facts.OfGroup(g.ID))
	behind, _ := h.Sign(diagnose.SignBehind)
	stalled, _ := h.Sign(diagnose.SignStalled)
	lately := f.checkStabilitySince(g, f.At().Add(-timeline.ShortestTrend))
	fallsBehind := behind.State == diagnose.Unwell && behind.PerMinute > 0 && g.Progress.Usable()

	switch {
	case !g.Usable() || !described:
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedAdmin}, Because: "the group could not be described"}
	case !g.LagReading.Usable() || !seen:
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLag}, Because: "the lag is not known"}
	case stalled.State == diagnose.Unwell && 2*stalled.Records > t.Last.Total && t.Last.CommittedTotal > t.First.CommittedTotal:
		return diagnose.Excluded("most of its lag is on partitions that have stopped rather than slowed")
	case fallsBehind && len(st.Members) > 0 && groupstate.Of(st).IsConsuming() && !lately.Changed:
		shift := f.findShift(g, t)
		o := buildLagOutcome(f, g, t, lately, shift)
		o.Headline, o.Past, o.Urgency = say.Upper(h.Subject)+" is falling behind: its consumers are too slow", say.Upper(h.Subject)+" fell behind", behind.Urgency
		o.Summary = "Lag is " + t.figure + " and growing."
		describeShift(shift, &o, g, t)
		o.Summary += health.DescribeGrowth(g, h)

		if health.MayLackMembers(f.Facts, g) {
			o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.ClientMisconfigured, Because: "more consumers may run, and fail to join"})
			o.Facts = append(o.Facts, diagnose.FactYes("may_lack_members", true))
			o.Decides = "whether all of its consumers have joined"
		}

		return o
	case stalled.State == diagnose.Unwell && t.Last.Total < limit:
		return diagnose.Excluded("its offsets have stopped rather than slowed")
	case f.isLagHarmless(g):
		return diagnose.Excluded("lag is %s, which the group works off", say.Plural(t.total, "record", "records"))
	case t.Last.Total < limit && t.Growth < limit && t.Hidden == 0:
		return diagnose.Excluded("lag is %s", say.Plural(t.total, "record", "records"))
	case t.Span < timeline.ShortestTrend && t.Growth < limit:
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLag}, Because: fmt.Sprintf("lag is %s, seen for %s only: whether it grows is not known", say.Plural(t.total, "record", "records"), say.Span(t.Span))}
	case t.Growth < limit:
		return diagnose.Excluded("lag is %s and grew by %s in %s", say.Plural(t.total, "record", "records"), say.Count(max(0, t.Growth)), say.Span(t.Span))
	case float64(t.Last.Total) < lagFalling*float64(t.Peak):
		return diagnose.Excluded("lag peaked at %s and is falling: %s", say.Plural(t.Peak, "record", "records"), say.Count(t.total))
	case len(st.Members) == 0:
		return diagnose.Excluded("the group has no members: nobody consumes")
	}

	s := f.Stability(g)
	if s.Changed && f.onlyGainedMembers(g) {
		// Members that came before the lag was seen to grow do not explain it.
		s = f.checkStabilitySince(g, t.First.At)
	}

	if s.Changed {
		return diagnose.Excluded("membership is not stable: %s", s.How)
	}
	if t.Span < timeline.ShortestTrend && t.Climb < limit {
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLag}, Because: fmt.Sprintf("lag was seen for %s only: whether it keeps growing is not known", say.Span(t.Span))}
	}
	if !groupstate.Of(st).IsConsuming() {
		return diagnose.Excluded("the group is %s: membership, not throughput", st.State)
	}

	// An average over the window makes a stop look like slowness, and without its commits nothing else would tell.
	mayHaveStopped := (g.Progress.Since.IsZero() && 2*stalled.Records > t.Last.Total) || (g.Protocol == "share" && (stalled.Kind != "" || !t.Moves))
	if mayHaveStopped && t.Last.CommittedTotal > t.First.CommittedTotal {
		return diagnose.Outcome{Answer: diagnose.Unknown, Blind: []diagnose.Need{diagnose.NeedLag}, Because: "its newest samples show no commit: whether it is slow or has stopped is not known"}
	}

	shift := f.findShift(g, t)
	o := buildLagOutcome(f, g, t, s, shift)
	describeShift(shift, &o, g, t)

	return o
}

// findShift returns which rate has changed. Once the change has left the window, it goes by the incident's earlier rates.
func (f *Membership) findShift(g *diagnose.Group, t lagTrend) timeline.Shift {
	shift := timeline.FindShift(g)
	earlier := f.Evidence.Earlier
	if shift.HasChanged() || earlier == nil || earlier.Rates == nil || g.ID != f.Evidence.Target.Group {
		return shift
	}

	now, isMeasured := f.measureRates(g, t)
	if recalled := timeline.CompareWithEarlier(*earlier.Rates, now); isMeasured && recalled.HasChanged() {
		return recalled
	}

	return shift
}

// measureRates returns the group's rates since its last rebalance, or else over the window.
func (f *Membership) measureRates(g *diagnose.Group, t lagTrend) (_ timeline.Rates, isMeasured bool) {
	written, read, isMeasured := timeline.Of(f, g).RatesSinceRebalance()
	if !isMeasured {
		written, read, isMeasured = t.MeasureRates()
	}
	return timeline.Rates{Written: written, Read: read}, isMeasured
}

// isLagHarmless reports whether the partitions' offsets show that the group keeps up, however large its total
// lag is.
func (f *Membership) isLagHarmless(g *diagnose.Group) bool {
	h := f.HealthOf(facts.OfGroup(g.ID))
	parts := timeline.Of(f, g).Partitions

	// A few samples of bursts can look like a steady rise, but the lag is then too young for its size.
	if h.Healthy() && slices.ContainsFunc(parts, func(p timeline.Partition) bool {
		return !p.Oldest.IsZero() && p.In.Known() && float64(p.Lag) > p.In.PerMinute*max(1, 2*f.At().Sub(p.Arrived).Minutes())
	}) {
		return true
	}

	// The total then holds the lag of a topic that the group no longer reads.
	inflated := slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Owner == "" })
	if len(h.Signs) == 1 && h.Signs[0].Kind == diagnose.SignUnread && h.State == diagnose.HealthUnknown && slices.ContainsFunc(parts, func(p timeline.Partition) bool { return p.Dropped }) {
		return true // whether anybody misses that topic is open, but the consumers keep up
	}

	return h.Healthy() && g.Progress.Usable() && (inflated || len(h.Signs) > 0 || g.MaxLagSeconds > 0 || !timeline.RisesSteadily(g))
}

// recordsBetweenCommits is how many records come in until the group commits again: sinks commit with
// each file or checkpoint, and until then their lag only seems to grow.
func (t lagTrend) recordsBetweenCommits(g *diagnose.Group) int64 {
	pause := 0
	for _, p := range g.Progress.Partitions {
		pause = max(pause, p.PauseSeconds)
	}
	produced, _, _ := t.MeasureRates()
	return int64(produced * float64(pause))
}

// onlyGainedMembers reports whether the group is known to have lost no member in the window.
func (f *Membership) onlyGainedMembers(g *diagnose.Group) bool {
	s := f.History(g)
	return s != nil && s.baselineKnown() && len(s.losses)+len(s.replaced) == 0
}

// LagSymptoms are groups in which lag grows and to which the class does not apply, because
// members came or went, or nobody is there.
func LagSymptoms(f *Membership) []facts.Symptom {
	var out []facts.Symptom
	for _, g := range f.GroupsAsked() {
		t, seen := f.measureLagTrend(g)
		falling := float64(t.Last.Total) < lagFalling*float64(t.Peak)
		if !seen || !g.LagReading.Usable() || t.Growth < max(f.Limits.LagGrowthRecords, t.recordsBetweenCommits(g)) || falling || f.isLagHarmless(g) {
			continue
		}

		wait := fmt.Sprintf("lag is %s, %s more than %s ago", t.figure, say.Count(t.Growth), say.Ago(t.Span))
		s := facts.Symptom{
			Subject:    facts.OfGroup(g.ID),
			ByAny:      true,
			Under:      facts.OfBroker(g.Coordinator),
			Odd:        "Group " + g.ID + " is falling behind; I can't tell yet whether it lasts",
			Urgency:    diagnose.Today,
			Text:       wait + ". Consumers came and went meanwhile",
			Citations:  []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, "lag"), t.describeGrowth(), g.LagReading)},
			Candidates: []diagnose.Alternative{{Class: diagnose.RebalanceStorm, Because: "rebalances stop the consumption again and again"}},
			Decides:    "whether lag still grows when nobody has come or gone for " + say.Span(f.Window()),
		}

		st, ok := facts.State(g)
		switch o := judgeLag(f, g); {
		case o.Answer == diagnose.Unknown && o.Because != "":
			s.Text = wait
			s.Candidates = []diagnose.Alternative{{Class: diagnose.LagStableGroup, Because: o.Because}}
			s.Decides = "whether lag still grows in " + say.Span(timeline.ShortestTrend)
		case ok && len(st.Members) == 0:
			s.Odd = "Group " + g.ID + " has no consumers"
			s.Urgency = diagnose.ActNow
			s.Text = wait
			s.Candidates = nil
			s.Decides = "whether the application runs, and why its members left"
		}

		out = append(out, s)
	}

	return out
}

// buildLagOutcome builds the finding about a stable group that falls behind.
func buildLagOutcome(f *Membership, g *diagnose.Group, t lagTrend, s stability, shift timeline.Shift) diagnose.Outcome {
	st, _ := facts.State(g)
	rates, rated := f.measureRates(g, t)
	if shift.HasChanged() { // the window's mean has the time before in it
		rates = shift.Now
		rated = true
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Citations: []diagnose.Citation{
			facts.Cite(diagnose.PathOfGroup(g.ID, "lag"), t.describeGrowth(), g.LagReading),
			facts.Cite(history.StatePath(g), fmt.Sprintf("%s, %s", st.State, say.Plural(len(st.Members), "member", "members")), g.Reading),
		},
		Facts: []diagnose.Fact{
			diagnose.FactCount("lag_records", float64(t.total)), diagnose.FactCount("lag_growth", float64(t.Growth)),
			diagnose.FactSeconds("span_seconds", t.Span), diagnose.FactCount("members", float64(len(st.Members))),
			diagnose.FactYes("committing", t.Span == 0 || t.Last.CommittedTotal != t.First.CommittedTotal), diagnose.FactYes("by_partition", g.Progress.OK()),
		},
	}

	t.describe(&o, g.ID)
	if s.Known {
		o.Citations = append(o.Citations, s.By)
	} else {
		o.Missing = append(o.Missing, s.How)
		o.Blind = append(o.Blind, diagnose.NeedWatcher)
	}

	if t.Span < timeline.ShortestTrend {
		o.Provisional = true
		o.Decides = "Whether lag still grows in " + say.Span(timeline.ShortestTrend) + "."
	}

	if t.Span < timeline.LastingTrend {
		o.Missing = append(o.Missing, "whether the lag keeps growing: lag was seen for less than "+say.Span(timeline.LastingTrend))
	}
	if f.MeasuredHealthy(facts.OfGroup(g.ID)) {
		o.Missing = append(o.Missing, "whether the lag keeps growing: the group is less than 2 minutes behind")
	}
	if len(g.Progress.Quotas) > 0 {
		o.Missing = append(o.Missing, "whether its quota throttles it")
	}

	if t.Hidden > 0 {
		o.Missing = append(o.Missing, say.Plural(t.Hidden, "partition", "partitions")+": they could not be read")
	}
	if rated {
		o.Facts = append(o.Facts, factRate("produce_per_second", rates.Written), factRate("consume_per_second", rates.Read))
	}
	if n := countAssignedPartitions(st); n > 0 {
		o.Facts = append(o.Facts, diagnose.FactCount("partitions", float64(n)))
	}

	return o
}

// factRate is a fact of records a second, rounded to one decimal.
func factRate(name string, perSecond float64) diagnose.Fact {
	return diagnose.Fact{Name: name, Unit: diagnose.UnitCount, Number: float64(int64(perSecond*10+0.5)) / 10}
}

func countAssignedPartitions(s diagnose.GroupSnapshot) int {
	n := 0
	for _, m := range s.Members {
		n += len(m.Partitions)
	}
	return n
}

func (t lagTrend) describeGrowth() string {
	if t.Growth <= 0 {
		return "lag is " + t.figure
	}
	return fmt.Sprintf("lag grew by %s in %s, to %s", say.Count(t.Growth), say.Span(t.Span), t.figure)
}

// describe sets headline and summary for a stable group whose lag grows.
func (t lagTrend) describe(o *diagnose.Outcome, group string) {
	group = "Group " + group
	lag := "Lag is " + t.figure + "."
	pace := " by " + say.Plural(float64(t.Growth)/t.Span.Minutes(), "record", "records") + " a minute"
	o.Headline = group + " falls behind" + pace
	o.Past = group + " fell behind" + pace
	o.Summary = "The group is stable, but its consumers are too slow. " + lag

	if _, consumed, known := t.MeasureRates(); known && consumed == 0 {
		o.Headline, o.Past = group+" commits nothing, and its lag grows", group+" committed nothing for "+say.Ago(t.Span)
		o.Summary = "The group is stable, but no consumer commits. " + lag
	}
}
