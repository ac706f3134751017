package draw

import (
	"fmt"
	"math"
	"time"
)

// Shape is how writes are spread over time.
type Shape string

// The shapes.
const (
	Steady Shape = "steady"
	Wave   Shape = "a wave"
	Bursts Shape = "bursts"
	Dumps  Shape = "dumps"
	Sparse Shape = "sparse"
)

const (
	// mostRate is the most records a second of a healthy topic.
	mostRate = 200
	// waveHeight is how far a wave strays from its mean.
	waveHeight = 0.7
	// burstShare is the part of its period that a burst takes. Nothing is written between bursts.
	burstShare = 0.2
)

// Traffic is what the producers write while nothing happens to them.
type Traffic struct {
	Shape Shape
	// Rate is the mean of records a second.
	Rate float64
	// Period is that of a wave, of bursts or of dumps, and Phase how much of it has passed at the start.
	Period, Phase time.Duration
}

// drawTraffic keeps the busiest member at most half busy, and a dump within 150 s of its work.
func drawTraffic(d dice, g Group) Traffic {
	t, load := Traffic{Shape: pick(d, Steady, Steady, Wave, Bursts, Dumps, Sparse)}, d.logBetween(0.03, 0.5)
	switch t.Shape {
	case Steady:
	case Wave:
		t.Period = d.duration(10*time.Minute, 30*time.Minute)
	case Bursts:
		t.Period = d.duration(2*time.Minute, 5*time.Minute)
	case Dumps:
		t.Period, load = 10*time.Minute, load/2
	case Sparse:
		t.Rate = 1 / d.between(90, 360)
		return t
	}
	if g.IsJob {
		load = min(load, jobLoad/2) // a run may meet two dumps
	}
	t.Rate, t.Phase = min(mostRate, load*g.findCapacity()), d.duration(0, t.Period)
	return t
}

// findRate returns the records that are expected in the second that ends at a moment.
func (t Traffic) findRate(at time.Duration) float64 {
	if t.Period == 0 {
		return t.Rate
	}
	into := (at + t.Phase) % t.Period
	switch part := float64(into) / float64(t.Period); {
	case t.Shape == Wave:
		return t.Rate * (1 + waveHeight*math.Sin(2*math.Pi*part))
	case t.Shape == Bursts && part < burstShare:
		return t.Rate / burstShare
	case t.Shape == Dumps && into == 0:
		return t.Rate * t.Period.Seconds()
	}
	return 0
}

func (t Traffic) String() string {
	text := fmt.Sprintf("%s, %.3g records/s", t.Shape, t.Rate)
	if t.Period > 0 {
		text += fmt.Sprintf(", period %s", t.Period)
	}
	return text
}

// ListEnds returns each partition's end offset at each second of the run. Producers write once a second, and
// every partition has one record from the start, so that every client has an offset to commit.
func (g Group) ListEnds() [][]int64 {
	if g.FirstReader != nil {
		return g.FirstReader.ListEnds()
	}

	end := End + g.Overtime
	rates := make([]float64, end/time.Second+1)
	for s := 1; s < len(rates); s++ {
		rates[s] = g.Traffic.findRate(time.Duration(s) * time.Second)
	}
	for _, e := range g.Events {
		if e.Kind == Backlog || e.Kind == WritesRise {
			for s := e.At / time.Second; s < min(e.End(), end)/time.Second; s++ {
				rates[s] += e.Rate
			}
		}
	}
	ends := make([][]int64, len(g.Shares))
	for p, share := range g.Shares {
		ends[p] = sumArrivals(newDice(g.Seed, uint64(p)), rates, share)
	}
	return ends
}

// sumArrivals is a Poisson process, and its normal approximation for a second with many records.
func sumArrivals(d dice, rates []float64, share float64) []int64 {
	const many = 20
	ends, end, gap := make([]int64, len(rates)), int64(1), d.ExpFloat64()
	for s, rate := range rates {
		if expected := rate * share; expected > many {
			end += max(0, int64(math.Round(expected+math.Sqrt(expected)*d.NormFloat64())))
		} else {
			for gap -= expected; gap < 0; gap += d.ExpFloat64() {
				end++
			}
		}
		ends[s] = end
	}
	return ends
}
