package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A consumer that dies with two stuck partitions may have died of either's record.
func TestNoRecordIsSkippedWhileAnotherIsSuspect(t *testing.T) {
	s := &groupHistory{group: &diagnose.Group{}}
	a, b, c, d := &loss{}, &loss{}, &loss{}, &loss{}
	p := diagnose.PartitionProgress{Committed: 5, End: 9}
	if s.isOnlySuspectRecord([]crashSite{{PartitionProgress: p, lost: []*loss{a, b}}, {PartitionProgress: p, lost: []*loss{a, b}}}) {
		t.Error("the same consumers held another stuck partition")
	}
	if !s.isOnlySuspectRecord([]crashSite{{PartitionProgress: p, lost: []*loss{a, b}}, {PartitionProgress: p, lost: []*loss{c, d}}}) {
		t.Error("other consumers crash on the other partition")
	}
}
