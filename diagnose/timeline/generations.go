package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// StepTo returns the step that a record made from the one before it. The oldest record makes none.
func (m Membership) StepTo(record int) (_ Step, found bool) {
	if record < 1 || record >= len(m.records) {
		return Step{}, false
	}
	return Step{Before: m.records[record-1], After: m.records[record]}, true
}

// ListingOf returns the listing of a record, and zero for an index that has none.
func (m Membership) ListingOf(record int) Listing {
	if record < 0 || record >= len(m.records) {
		return Listing{}
	}
	return m.records[record]
}

// FindLastRecordOf returns a member as the newest record before a given one has it, and that record's index. The
// index is -1 if none lists the member.
func (m Membership) FindLastRecordOf(id string, before int) (diagnose.RecordMember, int) {
	for i := min(before, len(m.records)) - 1; i >= 0; i-- {
		if member, found := m.records[i].Find(id); found {
			return member, i
		}
	}
	return diagnose.RecordMember{}, -1
}

// FindLastRecorded returns a member as the newest record that lists it has it.
func (m Membership) FindLastRecorded(id string) (_ diagnose.RecordMember, found bool) {
	member, record := m.FindLastRecordOf(id, len(m.records))
	return member, record >= 0
}

// FindOpeningRecord returns the oldest record, not counting the one without members and of generation 0 with which
// Kafka 4.0 and later begin a group, if another follows it.
func (m Membership) FindOpeningRecord() (_ Listing, found bool) {
	for i, record := range m.records {
		isPlaceholder := record.Generation == 0 && len(record.IDs) == 0 && !record.Tombstone
		if !isPlaceholder || i == len(m.records)-1 {
			return record, true
		}
	}
	return Listing{}, false
}

// ListRecordedRebalances returns the steps to a record of a higher generation or epoch.
func (m Membership) ListRecordedRebalances() []Step {
	return listSteps(m.records, raisesGeneration)
}

func raisesGeneration(before, after *Listing) bool {
	return after.Generation > before.Generation && !after.Tombstone
}

// ListDescribedRebalances returns the steps between snapshots in which a rebalance began: a classic group left
// Stable, or the epoch of a KIP-848 group rose.
func (m Membership) ListDescribedRebalances() []Step {
	return listSteps(m.snapshots, beginsRebalance)
}

func beginsRebalance(before, after *Listing) bool {
	leftStable := before.State == diagnose.GroupStable && after.State.IsJoiningOrSyncing()
	epochRose := before.Epoch > 0 && after.Epoch > before.Epoch
	return leftStable || epochRose
}

// ListGenerationFalls returns the steps from a record with members to one of a lower generation.
func (m Membership) ListGenerationFalls() []Step {
	return listSteps(m.records, func(before, after *Listing) bool {
		wasDeleted := before.Tombstone || after.Tombstone
		return len(before.IDs) > 0 && after.Generation < before.Generation && !wasDeleted
	})
}

// ListEpochFalls returns the steps from a snapshot of a KIP-848 group with members to one with a lower epoch or none.
func (m Membership) ListEpochFalls() []Step {
	return listSteps(m.snapshots, func(before, after *Listing) bool {
		return before.Epoch > 0 && len(before.IDs) > 0 && after.Epoch < before.Epoch
	})
}

// startBurst is how far apart the records of a group's start are. The broker waits 3 s for more members before the
// first one (group.initial.rebalance.delay.ms), and processes that are started together come within seconds.
const startBurst = 5 * time.Second

// CountRebalancesAfterStart counts the recorded rebalances after the members that started together had joined.
func (m Membership) CountRebalancesAfterStart() (count int) {
	end := m.findEndOfStart()
	for _, rebalance := range m.ListRecordedRebalances() {
		if rebalance.After.Record > end {
			count++
		}
	}
	return count
}

// findEndOfStart returns the index of the record by which the members that started together had joined; 0 without
// such a start.
func (m Membership) findEndOfStart() (end int) {
	for i := 1; i < len(m.records); i++ {
		before := m.records[i-1]
		record := m.records[i]

		joinsStart := len(before.IDs) == 0 || record.At().Sub(before.At()) <= startBurst
		isStillStarting := end == i-1

		// A group that is empty starts again.
		if len(record.IDs) == 0 || (isStillStarting && joinsStart) {
			end = i
		}
	}

	return end
}

// Tenure is the time for which one member held a partition.
type Tenure struct {
	// Owner is a member id, where that is known.
	Owner       string
	From, Until time.Time
}

// ListTenures returns the tenures of a listed partition that the records show up to a moment, oldest first.
func (t *Timeline) ListTenures(partition diagnose.TopicPartition, until time.Time) (tenures []Tenure) {
	holdings := t.index.holdings[partition]
	previous := ""

	for i, record := range t.Membership.records {
		for len(holdings) > 0 && holdings[0].record < i {
			holdings = holdings[1:]
		}

		owner := ""
		if len(holdings) > 0 && holdings[0].record == i {
			owner = holdings[0].member.ID
		}

		if owner == previous || !record.At().Before(until) {
			continue
		}

		if previous != "" {
			tenures[len(tenures)-1].Until = record.At()
		}
		if owner != "" {
			tenures = append(tenures, Tenure{Owner: owner, From: record.At(), Until: until})
		}

		previous = owner
	}

	return tenures
}
