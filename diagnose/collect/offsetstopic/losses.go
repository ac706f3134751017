package offsetstopic

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// listLosses returns the members that a group lost in one step. A static member that was replaced isn't lost.
func listLosses(group string, coordinator int32, step timeline.Step) []diagnose.Loss {
	var losses []diagnose.Loss
	for _, member := range step.ListLost() {
		losses = append(losses, diagnose.Loss{
			Group:       group,
			Coordinator: coordinator,
			MemberID:    member.ID,
			ClientID:    member.ClientID,
			Host:        member.Host,
			After:       findEarliestDrop(member, step),
			By:          step.After.At(),
		})
	}

	return losses
}

// findEarliestDrop returns the earliest moment at which a member can have been dropped in a step.
func findEarliestDrop(member diagnose.RecordMember, step timeline.Step) time.Time {
	switch {
	case step.After.Record < 0:
		return step.Before.Until
	case step.After.KIP848:
		return step.After.At()
	default: // a classic group writes its record when the rebalance ends
		longestRebalance := time.Duration(member.RebalanceTimeoutMS) * time.Millisecond
		return timeline.Later(step.Before.Until, step.After.At().Add(-longestRebalance))
	}
}

// CompareSnapshots lists the members that a group has lost between two samples.
func CompareSnapshots(prev, now diagnose.GroupSnapshot, group string, coordinator int32) []diagnose.Loss {
	step := timeline.Step{Before: timeline.ListSnapshot(prev), After: timeline.ListSnapshot(now)}
	return listLosses(group, coordinator, step)
}

// findLosses lists the members that the records after a moment have lost.
func findLosses(group string, coordinator int32, records []diagnose.GroupRecord, from time.Time) []diagnose.Loss {
	var losses []diagnose.Loss
	for step := range timeline.WalkRecords(records) {
		if step.After.At().After(from) {
			losses = append(losses, listLosses(group, coordinator, step)...)
		}
	}
	return losses
}

// findLastDrop is the time of the last record that lacks a member id, zero without one. A static
// member's new id counts: two processes that fence each other show in nothing else.
func findLastDrop(records []diagnose.GroupRecord) (at time.Time) {
	for step := range timeline.WalkRecords(records) {
		if len(step.ListGone()) > 0 {
			at = step.After.At()
		}
	}
	return at
}

// findLastDisruption returns when a group last dropped a member after a moment. Failing that, it returns the last of
// the rebalances that keep repeating among the same members.
func findLastDisruption(decoder *offsets.Decoder, group string, since time.Time) time.Time {
	if dropped := findLastDrop(decoder.Membership(group, since)); !dropped.IsZero() {
		return dropped
	}

	records := decoder.Membership(group, since.Add(-timeline.RepeatsWithin))
	if repetition, repeats := timeline.FindRecordedRepetition(records, since); repeats {
		return repetition.To
	}

	return time.Time{}
}
