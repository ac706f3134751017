package history

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var seven = time.Date(2026, 12, 1, 7, 5, 0, 0, time.UTC)

func check(class diagnose.Class, summary string, lag int64, groups ...string) Check {
	return Check{At: seven, Diagnosis: diagnose.Diagnosis{
		Findings: []diagnose.Finding{{Class: class, Summary: summary}},
		Blast:    diagnose.Blast{Groups: groups, LagRecords: lag},
	}}
}

// Only what a check has seen or a rule has said is told of records.
func TestCostIsNeverInvented(t *testing.T) {
	gone := check(diagnose.RecordsExpiring, "Unread records are deleted.", 70, "mail")
	gone.Diagnosis.Findings[0].Facts = []diagnose.Fact{{Name: "gone", Unit: diagnose.UnitCount, Number: 1200}}
	gone.Diagnosis.Partitions = []diagnose.PartitionLine{{BehindSeconds: 540}}
	for name, x := range map[string]struct {
		class  diagnose.Class
		checks []Check
		want   Cost
	}{
		"nothing was kept":       {"", nil, Cost{NotKnown, NotKnown, NotKnown}},
		"lag could not be read":  {diagnose.Quiet, []Check{check(diagnose.Quiet, "No record is lost or late.", -1, "mail")}, Cost{NotKnown, NotKnown, NotKnown}},
		"no group was looked at": {diagnose.BrokerDown, []Check{check(diagnose.BrokerDown, "", 0)}, Cost{NotKnown, NotKnown, NotKnown}},
		"read twice": {diagnose.PollInterval, []Check{check(diagnose.PollInterval, "It is back. Uncommitted records may be processed twice.", 0, "mail")},
			Cost{"No lag at any check.", "Uncommitted records may have been processed twice.", NotKnown}},
		"deleted unread": {diagnose.RecordsExpiring, []Check{gone, check(diagnose.Quiet, "", 0, "mail")},
			Cost{"Lag peaked at 70 records, at 2026-12-01T07:05:00Z. The longest delay was 9 minutes.", NotKnown, "1,200 records were deleted unread."}},
		"a verdict that was withdrawn says nothing": {diagnose.Quiet, []Check{check(diagnose.PollInterval, "Records may be processed twice.", -1, "mail")},
			Cost{NotKnown, NotKnown, NotKnown}},
	} {
		r := Record{Summary: Summary{Class: x.class}, Checks: x.checks}
		if got := r.Cost(); got != x.want {
			t.Errorf("%s: got %+v, want %+v", name, got, x.want)
		}
	}
}

func TestAFullTimelineMarksItsGap(t *testing.T) {
	const kept = store.FirstHappenedKept + store.NewestHappenedKept

	for entries, wantAt := range map[int]int{kept - 1: -1, kept: store.FirstHappenedKept} {
		lines := Record{Story: slices.Repeat([]incident.Entry{{At: seven, What: incident.AlertBegan}}, entries)}.Lines()

		if at := slices.IndexFunc(lines, func(l Line) bool { return strings.Contains(l.Words, "may be missing") }); at != wantAt {
			t.Errorf("of %d entries, line %d marks a gap, want %d", entries, at, wantAt)
		}
	}
}
