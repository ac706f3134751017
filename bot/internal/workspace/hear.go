package workspace

import (
	"context"
	"time"
)

const (
	// hearEvery is how often a replica asks whether it reaches Slack, and leaseCheckTimeout how long
	// it may get no answer before it gives way to one that does.
	hearEvery         = 3 * time.Second
	leaseCheckTimeout = 9 * time.Second
)

// Hear asks Slack again and again whether it can be reached from here.
func (m *Monitor) Hear(ctx context.Context) {
	for m.Slack != nil && m.IsShared() && !m.Loops.Stopping(ctx) {
		call, cancel := context.WithTimeout(ctx, leaseCheckTimeout)
		if _, err := m.Slack.Check(call); err == nil {
			now := time.Now()
			m.heard.Store(&now)
		}

		cancel()
		m.Loops.Sleep(ctx, hearEvery, nil)
	}
}

// IsHeard reports whether this replica could post.
func (m *Monitor) IsHeard() bool {
	at := m.heard.Load()
	return m.Slack == nil || (at != nil && time.Since(*at) < leaseCheckTimeout)
}
