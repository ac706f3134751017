package readkafka

import (
	"math/rand/v2"
	"testing"
	"time"
)

// The promise: the estimate follows most brokers to within a read's interval, also after a clock
// is set, and clocks that agree are never corrected. A minority that is wrong, late replication
// and pauses between commits don't move it.
func TestClockEstimate(t *testing.T) {
	const interval = 10 * time.Second
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
		brokers, at := 1+random.Int32N(7), time.Unix(1e9, 0)
		wrong := time.Hour - upTo(2*time.Hour)
		var c Client
		for _, ahead := range []time.Duration{0, time.Hour - upTo(2*time.Hour), time.Minute + upTo(time.Minute), 0} {
			for round := range 20 {
				if round > 2*clockRounds && random.IntN(5) == 0 {
					at = at.Add(upTo(time.Minute))
				}
				for id := range brokers {
					first := upTo(interval)
					last, by := first+upTo(interval-first), ahead
					if id < (brokers-1)/2 {
						by += wrong
					}
					if round%4 == 3 && random.IntN(2) == 0 {
						by -= upTo(30 * time.Second)
					}
					c.CompareClocks(FreshCommits{Broker: id, First: at.Add(first + by), Last: at.Add(last + by), After: at, By: at.Add(interval)})
				}
				at = at.Add(interval)
				if got := c.Ahead(); round >= 2*clockRounds && ((got-ahead).Abs() > interval+clockTolerance || ahead == 0 && got != 0) {
					t.Fatalf("seed %d, round %d: the estimate is %s, want %s", seed, round, got, ahead)
				}
			}
		}
	}
}
