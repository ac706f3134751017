package readkafka

import (
	"sync"
	"time"
)

// Evidence is dated by the wall clock, which NTP or an operator may step. A step shows as a difference between the
// wall clock and the monotonic one. So does a machine's sleep, in which the monotonic clock stands still. A process
// that was only suspended, as by SIGSTOP, finds that both clocks have gone on.

const (
	// smallestStep is more than the two clocks drift apart between two readings.
	smallestStep = 2 * time.Second
	// longestOverrun is by how much a busy process may miss a deadline. One that is later was suspended.
	longestOverrun = 20 * time.Second
)

// stepCounter adds up the steps of the wall clock. The zero value is ready.
type stepCounter struct {
	mu    sync.Mutex
	last  time.Time
	total time.Duration
}

func (s *stepCounter) sum() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := time.Now()
	if !s.last.IsZero() {
		byWallClock := now.Round(0).Sub(s.last.Round(0)) // Round(0) strips the monotonic reading
		step := byWallClock - now.Sub(s.last)

		if step.Abs() >= smallestStep {
			s.total += step.Round(time.Millisecond)
		}
	}

	s.last = now

	return s.total
}

// SumClockSteps returns how far the wall clock has been stepped in all, negative for back. Whoever keeps moments moves
// them by as much as this sum has changed, so that they keep their age.
func (c *Client) SumClockSteps() time.Duration { return c.clock.sumSteps() }

// BeginReading is called before requests that end within a timeout. The function that it returns reports whether the
// clock was stepped or the process suspended since. Their answers then don't describe one moment: a commit that was
// read before the gap would look as old as the gap is long.
func (c *Client) BeginReading(timeout time.Duration) (wasInterrupted func() bool) {
	began := time.Now()
	steps := c.SumClockSteps()

	return func() bool {
		return c.SumClockSteps() != steps || time.Since(began) > timeout+longestOverrun
	}
}
