package timeline

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestLagIsDatedByItsFirstRecordThatIsNoOldMarker(t *testing.T) {
	for _, tc := range []struct {
		name string
		// waiting is the lag at a sample 120 s ago. oldest and want are seconds ago.
		waiting      float64
		oldest, want int
	}{
		{"nothing waited at the sample", 0, 118, 118},
		{"its first record had just come", 1, 121, 120},
		{"a marker had waited for long", 1, 170, 60},
		{"several waited", 5, 125, 125},
	} {
		p := Partition{PartitionProgress: diagnose.PartitionProgress{
			Committed: 100, End: 400, Still: ago(175), Oldest: ago(tc.oldest), EndsObserved: true,
			Ends: []diagnose.Sample{{T: ago(180), V: 100}, {T: ago(120), V: 100 + tc.waiting}, {T: ago(60), V: 250}},
		}}
		if p.dateLag(ago(3600), ago(0)); !p.RestingSince.Equal(ago(tc.want)) {
			t.Errorf("%s: it has rested for %v, want %d s", tc.name, ago(0).Sub(p.RestingSince), tc.want)
		}
	}
}

func TestWritesThatHaveCeasedAreNoGrowth(t *testing.T) {
	for _, tc := range []struct {
		name string
		// perMinute were written until the sample 70 s ago. pause is that of its commits, in seconds.
		perMinute, pause int
		grows            bool
	}{
		{"a steady flow has ended", 120, 10, false},
		{"so few may have such a gap", 4, 10, true},
		{"they come in batches", 120, 60, true},
		{"its pace is unknown", 120, 0, true},
	} {
		p := Partition{Pause: ago(0).Sub(ago(tc.pause)), PartitionProgress: diagnose.PartitionProgress{End: int64(2 * tc.perMinute), EndsObserved: true}}
		for i, age := range []int{190, 130, 70, 10} {
			p.Ends = append(p.Ends, diagnose.Sample{T: ago(age), V: float64(min(i, 2) * tc.perMinute)})
		}
		if got := p.RecentArrival(askedAt); !got.Known() || got.PerMinute > 0 != tc.grows {
			t.Errorf("%s: %+v", tc.name, got)
		}
	}
}
