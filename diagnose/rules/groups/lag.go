package groups

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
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

// fallingLagShare says when lag counts as falling: once it is below 90% of its peak in the window.
const fallingLagShare = 0.9

// judgeLagStableGroup answers, for each group that was asked about, whether its lag grows although its members stay the
// same. If Kafka's own offsets can't tell, it goes by a lag exporter's series in Prometheus.
func judgeLagStableGroup(f *Membership) []diagnose.Outcome {
	var outcomes []diagnose.Outcome
	for _, group := range f.GroupsAsked() {
		outcome := judgeLag(f, group)
		if outcome.Answer == diagnose.Unknown {
			outcome = judgeExportedLag(f, group.ID, outcome)
		}

		outcome.Subject = facts.OfGroup(group.ID)
		outcomes = append(outcomes, outcome)
	}

	// Kafka told nothing of the group that was asked about, but an exporter may.
	if target := f.Evidence.Target.Group; len(outcomes) == 0 && target != "" {
		outcome := judgeExportedLag(f, target, diagnose.Blind(diagnose.NeedAdmin, "the group could not be described"))
		outcome.Subject = facts.OfGroup(target)
		outcomes = append(outcomes, outcome)
	}

	return outcomes
}

// lagTrend is how a group's total lag developed over the window that the check judges.
type lagTrend struct {
	timeline.Trend
	// total is the present lag in records, counted as on every card. figure is that lag in words, which may add how old
	// the records are.
	total  int64
	figure string
}

func newLagTrend(trend timeline.Trend) lagTrend {
	return lagTrend{Trend: trend, total: trend.Last.Total, figure: say.Count(trend.Last.Total)}
}

// isFallingFromPeak reports whether the group's latest total lag is below 90% of its peak in the period that the
// diagnosis examines. The group is then catching up, and isn't reported for growing lag.
func (t lagTrend) isFallingFromPeak() bool {
	return float64(t.Last.Total) < fallingLagShare*float64(t.Peak)
}

// measureLagTrend returns how the group's total lag developed over the window. The second result is false if the last
// sample of the lag is too old to describe the present.
func (f *Membership) measureLagTrend(group *diagnose.Group) (lagTrend, bool) {
	measured, isRecent := timeline.MeasureTrend(group, f.From(), f.At())
	trend := newLagTrend(measured)

	if group.Progress.Usable() && len(group.Progress.Partitions) > 0 {
		groupTimeline := timeline.Of(f, group)
		trend.total, _ = groupTimeline.CountLag()
		trend.figure = health.MeasureLag(groupTimeline).String()
	}

	return trend, isRecent
}

// judgeLag answers whether a group falls behind because its consumers are too slow: its lag grows, while its members
// stay the same and keep consuming. The answer is No if the offsets have stopped altogether or members came and went,
// since other rules explain that.
func judgeLag(f *Membership, group *diagnose.Group) diagnose.Outcome {
	state, isDescribed := diagnose.LatestState(group)
	if !group.Usable() || !isDescribed {
		return diagnose.Blind(diagnose.NeedAdmin, "the group could not be described")
	}

	trend, isRecent := f.measureLagTrend(group)
	if !group.LagReading.Usable() || !isRecent {
		return diagnose.Blind(diagnose.NeedLag, "the lag is not known")
	}

	// First go by the group's health, which has looked at each partition.
	groupHealth := f.HealthOf(facts.OfGroup(group.ID))
	behind, _ := groupHealth.Sign(diagnose.SignBehind)
	stalled, _ := groupHealth.Sign(diagnose.SignStalled)

	mostLagIsStalled := 2*stalled.Records > trend.Last.Total
	hasCommitted := trend.Last.CommittedTotal > trend.First.CommittedTotal
	if stalled.State == diagnose.Unhealthy && mostLagIsStalled && hasCommitted {
		return diagnose.Excluded("most of its lag is on partitions that have stopped rather than slowed")
	}

	lately := f.group(group).checkStability(f.At().Add(-timeline.ShortestTrend))
	fallsBehind := behind.State == diagnose.Unhealthy && behind.PerMinute > 0 && group.Progress.Usable()
	isConsuming := diagnose.GroupStateOf(state).IsConsuming()
	isStableLately := len(state.Members) > 0 && isConsuming && !lately.Changed

	if fallsBehind && isStableLately {
		return buildFallingBehindOutcome(f, group, trend, lately)
	}

	// Then see whether the total lag grows.
	minGrowth := max(f.Limits.LagGrowthRecords, trend.recordsBetweenCommits(group))
	lag := say.Plural(trend.total, "record", "records")
	span := say.Span(trend.Span)
	isSeenBriefly := trend.Span < timeline.ShortestTrend

	switch {
	case stalled.State == diagnose.Unhealthy && trend.Last.Total < minGrowth:
		return diagnose.Excluded("its offsets have stopped rather than slowed")
	case group.LagReading.Status == diagnose.StatusEmpty:
		return diagnose.Excluded("the group has committed nothing, so there is no lag to measure")
	case f.isLagHarmless(group):
		return diagnose.Excluded("lag is %s, which the group works off", lag)
	case trend.Last.Total < minGrowth && trend.Growth < minGrowth && trend.Hidden == 0:
		return diagnose.Excluded("lag is %s", lag)
	case isSeenBriefly && trend.Growth < minGrowth:
		return diagnose.Blind(diagnose.NeedLag, fmt.Sprintf("lag is %s, seen for %s only: whether it grows is not known", lag, span))
	case trend.Growth < minGrowth:
		return diagnose.Excluded("lag is %s and grew by %s in %s", lag, say.Count(max(0, trend.Growth)), span)
	case trend.isFallingFromPeak():
		return diagnose.Excluded("lag peaked at %s and is falling: %s", say.Plural(trend.Peak, "record", "records"), say.Count(trend.total))
	case len(state.Members) == 0:
		return diagnose.Excluded("the group has no members: nobody consumes")
	}

	// The lag grows. The class applies if the members stayed the same meanwhile, and still consume.
	membership := f.Stability(group)
	if membership.Changed && f.onlyGainedMembers(group) {
		// Members that joined before the lag began to grow don't explain the growth.
		membership = f.group(group).checkStability(trend.First.At)
	}

	// Averaged over the window, a group that has stopped looks merely slow. Without the history of its commits, nothing
	// else would tell the two apart.
	shareGroupMayHaveStopped := group.Protocol == "share" && (stalled.Kind != "" || !trend.Moves)
	mayHaveStopped := (group.Progress.Since.IsZero() && mostLagIsStalled) || shareGroupMayHaveStopped

	switch {
	case membership.Changed:
		return diagnose.Excluded("membership is not stable: %s", membership.How)
	case isSeenBriefly && trend.Climb < minGrowth:
		return diagnose.Blind(diagnose.NeedLag, fmt.Sprintf("lag was seen for %s only: whether it keeps growing is not known", span))
	case !isConsuming:
		return diagnose.Excluded("the group is %s: membership, not throughput", state.State)
	case mayHaveStopped && hasCommitted:
		return diagnose.Blind(diagnose.NeedLag, "its newest samples show no commit: whether it is slow or has stopped is not known")
	}

	shift := timeline.Of(f, group).FollowShift(f.Evidence)
	outcome := buildLagOutcome(f, group, trend, membership, shift)
	describeShift(shift, &outcome, group)

	return outcome
}

// isLagHarmless reports whether the partitions' offsets show that the group keeps up, however large its total
// lag is.
func (f *Membership) isLagHarmless(group *diagnose.Group) bool {
	groupHealth := f.HealthOf(facts.OfGroup(group.ID))
	partitions := timeline.Of(f, group).Partitions

	// A few samples of bursty writes can look like a steady rise. But after a burst, more records wait than the usual
	// rate would have written since the oldest of them arrived.
	holdsBurst := func(p timeline.Partition) bool {
		if p.Oldest.IsZero() || !p.In.Known() {
			return false
		}

		ageMinutes := f.At().Sub(p.Arrived).Minutes()

		return float64(p.Lag) > p.In.PerMinute*max(1, 2*ageMinutes)
	}

	if groupHealth.Healthy() && slices.ContainsFunc(partitions, holdsBurst) {
		return true
	}

	// The group has dropped a topic. Whether anybody misses that topic is open, but the consumers keep up.
	onlySignIsUnread := len(groupHealth.Signs) == 1 && groupHealth.Signs[0].Kind == diagnose.SignUnread
	isDropped := func(p timeline.Partition) bool { return p.Dropped }

	if onlySignIsUnread && groupHealth.State == diagnose.HealthUnknown && slices.ContainsFunc(partitions, isDropped) {
		return true
	}

	if !groupHealth.Healthy() || !group.Progress.Usable() {
		return false
	}

	// If a partition has no owner, the total includes the lag of a topic that the group no longer reads.
	hasNoOwner := func(p diagnose.PartitionProgress) bool { return p.Owner == "" }
	if slices.ContainsFunc(group.Progress.Partitions, hasNoOwner) {
		return true
	}

	return len(groupHealth.Signs) > 0 || group.MaxLagSeconds > 0 || !timeline.RisesSteadily(group)
}

// recordsBetweenCommits is how many records are produced between two commits of the group. A sink that commits only
// with each file or checkpoint builds up that much lag without being behind.
func (t lagTrend) recordsBetweenCommits(group *diagnose.Group) int64 {
	pauseSeconds := 0
	for _, partition := range group.Progress.Partitions {
		pauseSeconds = max(pauseSeconds, partition.PauseSeconds)
	}

	writtenPerSecond, _, _ := t.MeasureRates()

	return int64(writtenPerSecond * float64(pauseSeconds))
}

// onlyGainedMembers reports whether the group is known to have lost no member in the window, so that any change in its
// members was a join.
func (f *Membership) onlyGainedMembers(group *diagnose.Group) bool {
	past := f.History(group)

	return past != nil && past.KnowsEarlierMembers() && len(past.Losses)+len(past.Takeovers) == 0
}
