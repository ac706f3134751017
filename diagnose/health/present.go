package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// justCommitted is how old a group's last commit may be for a card to say that the group is committing.
const justCommitted = 30 * time.Second

// MeasurePresent returns whether a group commits, and how far behind it is.
func MeasurePresent(f *facts.Facts, group *diagnose.Group) GroupStatus {
	groupHealth := f.HealthOf(facts.OfGroup(group.ID))
	groupTimeline := timeline.Of(f, group)

	var now GroupStatus
	if group.Progress.Usable() || group.LagReading.Usable() {
		now.Lag = addTrend(MeasureLag(groupTimeline), groupHealth)
	}

	lastCommit := findLastCommit(group)
	state, _ := diagnose.LatestState(group)
	shouldCommit := len(state.Members) > 0 || groupHealth.State == diagnose.Unhealthy

	if stall, isStalled := groupHealth.Sign(diagnose.SignStalled); isStalled {
		now.Stall = StallOf(stall)
	} else if shouldCommit && group.Progress.Usable() {
		now.Stall = findStallWithoutSign(f, groupTimeline, lastCommit)
	}

	// A sign dates the partition that stopped first, and the whole group has stopped only with the last one.
	if !now.Stall.Since.IsZero() && now.Stall.Partitions == 0 {
		now.Stall.Since = timeline.Later(now.Stall.Since, lastCommit)
	}

	_, lacksReader := groupHealth.Sign(diagnose.SignUnread)
	hasAllReaders := len(state.Members) > 0 && !groupTimeline.Rebalancing && !lacksReader
	now.IsCommitting = hasAllReaders && f.At().Sub(lastCommit) < justCommitted && groupTimeline.CommitsAsUsual()

	return now
}

// FindStallAcross returns the stall of a group that has committed nothing since before a moment, while records wait. A
// loop of evictions with short timers stops a group long before health calls that a stall.
func FindStallAcross(f *facts.Facts, group *diagnose.Group, at time.Time) (_ StallStatus, found bool) {
	lastCommit := findLastCommit(group)
	hasRecordsWaiting := timeline.Of(f, group).CountUnread() > 0

	return StallStatus{Since: lastCommit}, !lastCommit.IsZero() && lastCommit.Before(at) && hasRecordsWaiting
}

// MeasureLag returns a group's lag as records and as time.
func MeasureLag(t *timeline.Timeline) LagStatus {
	records, _ := t.CountLag()
	isKnown := records > 0 || t.ShowsNoLag()
	lacksSomeEnd := slices.ContainsFunc(t.Partitions, func(p timeline.Partition) bool { return p.End < 0 })

	return LagStatus{IsKnown: isKnown, Records: records, AtLeast: records > 0 && lacksSomeEnd, Behind: t.MeasureWait()}
}

// addTrend says which way a lag goes, by the group's worst sign of waiting records. A sign may also count the records of
// a topic that the group has dropped.
func addTrend(lag LagStatus, groupHealth diagnose.Health) LagStatus {
	for _, sign := range groupHealth.Signs {
		if sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignUnread || sign.Kind == diagnose.SignBehind {
			lag.Records = max(lag.Records, sign.Lag())
			lag.Grows = sign.Kind == diagnose.SignBehind && sign.LagGrows()
			lag.Shrinks = sign.Kind == diagnose.SignBehind && sign.PerMinute <= -1

			break
		}
	}

	return lag
}

// findLastCommit returns when any offset of the group last moved; zero if that is unknown.
func findLastCommit(group *diagnose.Group) (at time.Time) {
	for _, partition := range group.Progress.Partitions {
		at = timeline.Later(at, partition.Still)
	}

	// Without __consumer_offsets only the partitions that rest are dated. The others show in the sum of the offsets.
	if !group.Progress.Since.IsZero() || !group.LagReading.Usable() {
		return at
	}

	return timeline.Later(at, timeline.FindSampledCommit(group, at))
}

// findStallWithoutSign finds records that have waited through a rebalance. Health gives each new owner time for its first
// commit, so between two evictions such a partition has no sign.
func findStallWithoutSign(f *facts.Facts, t *timeline.Timeline, lastCommit time.Time) (stall StallStatus) {
	for _, partition := range t.Partitions {
		hasRested := !partition.RestingSince.IsZero() && f.At().Sub(partition.RestingSince) >= timeline.MinStallTimeout
		waitsForItsTurn := partition.Queued || partition.WaitsInCatchUp()
		if !hasRested || waitsForItsTurn || partition.Lag <= timeline.FewMarkers {
			continue
		}

		stall.Partitions += 1 + partition.Alike.Partitions
		if stall.Since.IsZero() || partition.RestingSince.Before(stall.Since) {
			stall.Since = partition.RestingSince
			stall.Worst = partition.TopicPartition
		}
	}

	if stall.Partitions > 0 && f.At().Sub(lastCommit) >= justCommitted {
		return StallStatus{Since: stall.Since}
	}

	return stall
}
