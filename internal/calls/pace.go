package calls

import (
	"sync"
	"time"
)

// Pace says whether another diagnosis may start. It is safe for concurrent use.
//
// A slow diagnosis halves the number that may run at once, and a quick one adds one, between one and the most. Once they
// run alone, a slow one is followed by a rest of half its duration. So work never stops, and is at its full pace again
// after as many quick diagnoses as may run at once.
type Pace struct {
	most int
	slow time.Duration

	mu        sync.Mutex
	limit     int
	wasSlow   bool
	restUntil time.Time
}

// NewPace returns a Pace at which most diagnoses run at once, until one takes as long as slow.
func NewPace(most int, slow time.Duration) *Pace { return &Pace{most: most, slow: slow, limit: most} }

// Allows reports whether a diagnosis may start beside those that are running.
func (p *Pace) Allows(running int, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return running < p.limit && !now.Before(p.restUntil)
}

// Limit is how many may run at once.
func (p *Pace) Limit() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.limit
}

// IsSlow reports whether the last diagnosis was.
func (p *Pace) IsSlow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.wasSlow
}

// Observe takes in a diagnosis that has ended.
func (p *Pace) Observe(start, end time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	took := end.Sub(start)
	switch p.wasSlow = took >= p.slow; {
	case !p.wasSlow:
		p.limit = min(p.limit+1, p.most)
		p.restUntil = time.Time{}
	case p.limit > 1:
		p.limit /= 2
	default:
		p.restUntil = end.Add(min(took, longest) / 2)
	}
}

// longest is the most that a diagnosis counts for: a process that was frozen for an hour must not rest for half of one.
const longest = 30 * time.Second
