package sessions

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// minNextCheckSeconds is the shortest wait that a provisional outcome asks for before the next check.
const minNextCheckSeconds = 15

// wholeSeconds rounds a duration down to seconds.
func wholeSeconds(d time.Duration) int { return int(d / time.Second) }

// minWindow is the shortest time in which a cache can be judged: three waves.
func minWindow(limits diagnose.Limits) time.Duration {
	return time.Duration(limits.MinWindowSeconds) * time.Second
}
