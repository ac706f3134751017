package watch

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An hour of peace must not hide that a disk has been filling for ten minutes.
func TestPaceOfADisk(t *testing.T) {
	now := time.Unix(100_000, 0).UTC()
	at := func(minutes int, usable int64) diagnose.DiskPoint {
		return diagnose.DiskPoint{At: now.Add(-time.Duration(minutes) * time.Minute), Usable: usable}
	}
	disk := diagnose.Disk{Reading: diagnose.Reading{AsOf: now}, Usable: 500}
	for _, tc := range []struct {
		name   string
		points []diagnose.DiskPoint
		want   int // minutes ago, 0 for none
	}{
		{"no memory", nil, 0},
		{"only this look", []diagnose.DiskPoint{at(0, 500)}, 0},
		{"young watch", []diagnose.DiskPoint{at(4, 600), at(2, 590)}, 4},
		{"steady", []diagnose.DiskPoint{at(60, 1100), at(30, 800), at(12, 620), at(2, 520)}, 60},
		{"began lately", []diagnose.DiskPoint{at(60, 1000), at(30, 1000), at(12, 1000), at(2, 600)}, 12},
		{"segments were deleted", []diagnose.DiskPoint{at(60, 300), at(30, 400), at(12, 300)}, 60},
	} {
		got := pickEarlierSample(tc.points, disk, now)
		if got == nil && tc.want != 0 || got != nil && now.Sub(got.At) != time.Duration(tc.want)*time.Minute {
			t.Errorf("%s: %+v, want the look %d min ago", tc.name, got, tc.want)
		}
	}
}
