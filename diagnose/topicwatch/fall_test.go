package topicwatch

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var fallsEnd = time.Date(2026, 3, 3, 12, 0, 0, 0, time.UTC)

// sampleRate sums a rate, given by the minutes before the end, into a sample a minute.
func sampleRate(minutes int, rate func(ago float64) float64) (ends []diagnose.Sample) {
	sum := 0.0
	for s := 60 * minutes; s >= 0; s-- {
		if sum += rate(float64(s) / 60); s%60 == 0 {
			ends = append(ends, diagnose.Sample{T: fallsEnd.Add(-time.Duration(s) * time.Second), V: math.Floor(sum)})
		}
	}
	return ends
}

func step(at, before, after float64) func(float64) float64 {
	return func(ago float64) float64 {
		if ago >= at {
			return before
		}
		return after
	}
}

func TestFindFall(t *testing.T) {
	for name, c := range map[string]struct {
		rate func(ago float64) float64
		want bool
	}{
		"to a tenth":         {step(7.4, 50, 5), true},
		"to nothing":         {step(7.4, 50, 0), true},
		"a rolling deploy":   {func(ago float64) float64 { return 5 + 45*min(1, max(0, (ago-8)/4)) }, true},
		"to half":            {step(7.4, 50, 25), false},
		"two minutes ago":    {step(2, 50, 5), false},
		"the new level":      {step(125, 50, 5), false},
		"a rare topic":       {step(7.4, 0.1, 0), false},
		"a slow decline":     {func(ago float64) float64 { return 5 + 45*min(1, ago/60) }, false},
		"a spike":            {func(ago float64) float64 { return step(8, 0, 1)(ago)*step(6, 500, 0)(ago) + 5 }, false},
		"a job's long pause": {func(ago float64) float64 { return step(15, 50, 0)(math.Mod(ago+5, 30)) }, false},
	} {
		if f, got := FindFall(sampleRate(180, c.rate)); got != c.want {
			t.Errorf("%s: %t, %+v", name, got, f)
		}
	}
}

func TestFallIsDatedAndMeasuredBetweenSamples(t *testing.T) {
	for seconds := 300; seconds < 360; seconds += 7 {
		f, _ := FindFall(sampleRate(30, step(float64(seconds)/60, 50, 5)))
		if off := fallsEnd.Sub(f.At) - time.Duration(seconds)*time.Second; off.Abs() > 3*time.Second || math.Abs(f.Before-50) > 0.1 || math.Abs(f.After-5) > 0.1 {
			t.Errorf("%d s ago: %+v", seconds, f)
		}
	}
}

func TestChanceMakesNoFall(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 300 {
		mean := 0.05 + float64(i)/300
		ends := sampleRate(60, func(float64) (n float64) {
			for wait := r.ExpFloat64() / mean; wait < 1; wait += r.ExpFloat64() / mean {
				n++
			}
			return n
		})
		if f, fell := FindFall(ends); fell {
			t.Errorf("at %.2f a second: %+v", mean, f)
		}
	}
}
