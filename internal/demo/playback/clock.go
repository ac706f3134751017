package playback

import "time"

// Clock begins in the past and runs fast until it shows the time of day. So what a
// recording needs minutes for is over within seconds, and no time on a card lies ahead.
type Clock struct {
	// Start is the time that it showed when it began to run, at Began.
	Start, Began time.Time
	// Speed is how many of its seconds pass in one until it has caught up.
	Speed float64
}

// NewClock returns one that begins that long ago and has caught up after took.
func NewClock(ago, took time.Duration) Clock {
	now := time.Now()
	return Clock{Start: now.Add(-ago), Began: now, Speed: 1 + ago.Seconds()/took.Seconds()}
}

// Now returns its time.
func (c Clock) Now() time.Time {
	now := time.Now()
	if t := c.Start.Add(time.Duration(float64(now.Sub(c.Began)) * c.Speed)); t.Before(now) {
		return t.UTC()
	}
	return now.UTC()
}

// Real returns how long d on this clock takes.
func (c Clock) Real(d time.Duration) time.Duration {
	behind := time.Since(c.Now())
	return max(time.Duration(float64(d)/c.Speed), d-behind)
}
