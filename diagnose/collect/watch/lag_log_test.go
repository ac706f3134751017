package watch

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestLagLogGivesBackWhatItTook(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0).UTC() }
	in := []diagnose.LagPoint{
		{At: at(0), Total: 5, EndTotal: 10, CommittedTotal: 5},
		{At: at(60), Total: 0, EndTotal: 10, CommittedTotal: 30}, // a commit beyond the end counts as no lag
		{At: at(121), Total: math.MaxInt64, EndTotal: math.MaxInt64, Hidden: 3},
		{At: at(180)},
	}
	var l lagLog
	for _, p := range in {
		l.add(packLag(p))
	}
	for n, cut := range []int{0, 60, 61, 180, 181} {
		l.forget(at(cut))
		var out []diagnose.LagPoint
		for p := range l.all() {
			out = append(out, p.point())
		}
		want := slices.DeleteFunc(slices.Clone(in), func(p diagnose.LagPoint) bool { return p.At.Before(at(cut)) })
		if len(want) == 0 {
			want = nil
		}
		if !reflect.DeepEqual(out, want) || l.n != len(want) {
			t.Errorf("cut %d: %d points %+v, want %+v", n, l.n, out, want)
		}
	}
	l.add(packLag(in[0]))
	if l.n != 1 || l.last.point() != in[0] {
		t.Errorf("after all was forgotten: %+v", l)
	}
}
