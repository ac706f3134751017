package demo

import (
	"sync"
	"time"
)

// Clock begins in the past and runs fast until it shows the time of day. So what a
// recording needs minutes for is over within seconds, and no time on a card lies ahead.
type Clock struct {
	mu sync.Mutex
	// start is the time that it showed when it began to run, at began.
	start, began time.Time
	// speed is how many of its seconds pass in one until it has caught up.
	speed float64
	// reserve is how far it stays behind until that is spent.
	reserve time.Duration
	// shortestSpend is the least time that spending the reserve takes.
	shortestSpend time.Duration
}

// NewClock returns one that has made up for ago after took. It stays behind by reserve, for
// [Clock.Spend].
func NewClock(ago, took, reserve time.Duration) *Clock {
	now := time.Now()
	return &Clock{start: now.Add(-ago - reserve), began: now, speed: 1 + ago.Seconds()/took.Seconds(), reserve: reserve}
}

// SlowDown makes a later [Clock.Spend] take at least d.
func (c *Clock) SlowDown(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shortestSpend = d
}

// Spend has it catch up with the time of day within took.
func (c *Clock) Spend(took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	c.start = c.read(now)
	c.began = now
	c.reserve = 0
	c.speed = 1 + now.Sub(c.start).Seconds()/max(took, c.shortestSpend).Seconds()
}

// Skip leaves out d of its reserve at once.
func (c *Clock) Skip(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d = min(d, c.reserve)
	c.start = c.start.Add(d)
	c.reserve -= d
}

// Now returns its time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.read(time.Now()).UTC()
}

func (c *Clock) read(now time.Time) time.Time {
	latest := now.Add(-c.reserve)
	if t := c.start.Add(time.Duration(float64(now.Sub(c.began)) * c.speed)); t.Before(latest) {
		return t
	}
	return latest
}

// Real returns how long d on this clock takes.
func (c *Clock) Real(d time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	behind := now.Sub(c.read(now)) - c.reserve
	return max(time.Duration(float64(d)/c.speed), d-behind)
}
