package outbox

import (
	"context"
	"time"
)

const (
	// pingEvery is how often a replica asks whether it reaches Slack.
	pingEvery = 3 * time.Second
	// unreachableAfter is how long a replica may get no answer before it gives way to one that does.
	unreachableAfter = 9 * time.Second
)

// Hear keeps asking Slack whether it can be reached from this replica. It returns at once if there can be no other.
func (m *Workspace) Hear(ctx context.Context) {
	for m.Slack != nil && m.IsShared() && !m.Loops.Stopping(ctx) {
		m.ping(ctx)
		m.Loops.Sleep(ctx, pingEvery, nil)
	}
}

func (m *Workspace) ping(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, unreachableAfter)
	defer cancel()

	if _, err := m.Slack.Check(ctx); err == nil {
		now := time.Now()
		m.lastAnswered.Store(&now)
	}
}

// IsHeard reports whether Slack has answered lately, so that this replica could post.
func (m *Workspace) IsHeard() bool {
	if m.Slack == nil {
		return true
	}

	answeredAt := m.lastAnswered.Load()
	return answeredAt != nil && time.Since(*answeredAt) < unreachableAfter
}
