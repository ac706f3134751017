package diagnose

import (
	"cmp"
	"time"
)

// SilentTopic is a topic that the watcher has reported.
type SilentTopic struct {
	Topic string `json:"topic"`
	// Since is the last sample of its end offsets that showed a write.
	Since time.Time `json:"since"`
}

// FallenTopic is a topic whose fall of writes the watcher has reported.
type FallenTopic struct {
	Topic string    `json:"topic"`
	Since time.Time `json:"since"`
	// Before and Now are in records a second.
	Before float64 `json:"before"`
	Now    float64 `json:"now"`
}

// Silence is how such topics stand, by their end offsets. Those that no longer exist are left out.
type Silence struct {
	Silent  []SilentTopic `json:"silent,omitempty"`
	Unread  []string      `json:"unread,omitempty"`
	Written []string      `json:"written,omitempty"`
	// Fallen get under half of their old writes. Settled have done so for 2 hours, which makes that their new level.
	Fallen  []FallenTopic `json:"fallen,omitempty"`
	Settled []FallenTopic `json:"settled,omitempty"`
}

func sortedSilence(s *Silence) *Silence {
	if s == nil {
		return nil
	}

	byTopic := func(a, b FallenTopic) int { return cmp.Compare(a.Topic, b.Topic) }
	return &Silence{
		Fallen: Ordered(s.Fallen, byTopic), Settled: Ordered(s.Settled, byTopic),
		Silent: Ordered(s.Silent, func(a, b SilentTopic) int { return cmp.Compare(a.Topic, b.Topic) }),
		Unread: Ordered(s.Unread, cmp.Compare[string]), Written: Ordered(s.Written, cmp.Compare[string]),
	}
}
