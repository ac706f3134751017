package groups

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func TestConsumersThatWentTogetherWereEvictedOnce(t *testing.T) {
	now := time.Date(2026, 12, 18, 11, 40, 0, 0, time.UTC)
	evidence := diagnose.Evidence{At: now, WindowSeconds: 600}
	past := &groupHistory{facts: &Membership{Facts: facts.New(&evidence, diagnose.DefaultLimits())}, group: &diagnose.Group{}}

	for want, secondsAgo := range map[string][]int{
		"A consumer was evicted at":                 {60},
		"2 consumers were evicted at":               {60, 58},
		"Consumers have been evicted twice":         {360, 358, 60, 58},
		"Consumers have been evicted several times": {360, 200, 60},
	} {
		var evictions loop
		for _, seconds := range secondsAgo {
			evictions.losses = append(evictions.losses, &loss{history: past, droppedBy: now.Add(-time.Duration(seconds) * time.Second)})
		}

		if got := evictions.describeCount(); !strings.HasPrefix(got, want) {
			t.Errorf("%v s ago: got %q, want %q", secondsAgo, got, want)
		}
	}
}
