package timeline

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// sampleEvery10s makes samples of pairs of what was read and the lag.
func sampleEvery10s(pairs ...[2]int64) (samples []diagnose.OffsetSample) {
	for i, pair := range pairs {
		samples = append(samples, diagnose.OffsetSample{At: time.Unix(int64(1000+10*i), 0), Read: pair[0], Lag: pair[1]})
	}

	return samples
}

func TestASampledPause(t *testing.T) {
	type pairs = [][2]int64

	for name, c := range map[string]struct {
		samples       pairs
		waited, usual time.Duration
		wasBehind     diagnose.Answer
	}{
		"it commits until the end": {
			samples: pairs{{0, 0}, {5, 0}, {5, 0}},
		},
		"it stalls while records come": {
			samples: pairs{{0, 0}, {5, 0}, {5, 0}, {0, 5}, {0, 10}, {0, 15}},
			waited:  20 * time.Second, wasBehind: diagnose.No,
		},
		"it stalls on a burst": {
			samples: pairs{{0, 0}, {5, 0}, {5, 0}, {5, 1500}, {0, 1505}, {0, 1510}},
			waited:  20 * time.Second, wasBehind: diagnose.Yes,
		},
		"markers rest on an idle topic": {
			samples: pairs{{0, 0}, {5, 0}, {5, 2}, {0, 2}, {0, 2}, {0, 2}},
		},
		"records come after the markers": {
			samples: pairs{{0, 0}, {5, 2}, {0, 2}, {0, 2}, {0, 6}, {0, 10}},
			waited:  10 * time.Second, wasBehind: diagnose.No,
		},
		"it commits every 40 s": {
			samples: pairs{{0, 0}, {20, 0}, {0, 5}, {0, 10}, {0, 15}, {20, 0}, {0, 5}, {0, 10}, {0, 15}},
			waited:  20 * time.Second, usual: 30 * time.Second, wasBehind: diagnose.No,
		},
	} {
		t.Run(name, func(t *testing.T) {
			const partitions = 2

			pause := MeasureSampledPause(sampleEvery10s(c.samples...), partitions, func(Span) bool { return false })
			if pause.Waiting.Length() != c.waited || pause.Usual != c.usual || pause.WasBehind != c.wasBehind {
				t.Errorf("records waited for %s, usually for %s, behind: %v; want %s, %s and %v",
					pause.Waiting.Length(), pause.Usual, pause.WasBehind, c.waited, c.usual, c.wasBehind)
			}
		})
	}
}

func TestAnExcusedPauseIsNotUsual(t *testing.T) {
	samples := sampleEvery10s([2]int64{0, 0}, [2]int64{5, 0}, [2]int64{0, 5}, [2]int64{0, 10}, [2]int64{15, 0})

	if pause := MeasureSampledPause(samples, 1, func(Span) bool { return true }); pause.Usual != 0 {
		t.Errorf("its usual pause is %s, want none", pause.Usual)
	}
}
