package incident

import (
	"reflect"
	"testing"
	"time"
)

func TestDefaultTimesAreTheDocumentedOnes(t *testing.T) {
	want := Policy{Looks: []time.Duration{m, 3 * m, 5 * m, 15 * m}, Every: 15 * m, MinGap: 10 * s, Confirm: 20 * m, Reopen: 12 * h, News: 270 * m, Join: 15 * m}
	if got := DefaultPolicy(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestScheduleNeverSpins(t *testing.T) {
	for want, p := range map[time.Duration]Policy{m: {Every: m, MinGap: 10 * s}, 10 * s: {Every: s, MinGap: 10 * s}, s: {}} {
		if got := p.nextLook(start, start).Sub(start); got != want {
			t.Errorf("every %s, gap %s: in %s, want %s", p.Every, p.MinGap, got, want)
		}
	}
}
