package health

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnOutageDoesNotMakeAServiceAJob(t *testing.T) {
	start := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	for first, want := range map[time.Duration]time.Duration{6 * time.Minute: 0, 4 * time.Minute: 0, time.Minute: 5 * time.Minute} {
		var g diagnose.Group
		at := start
		for i, lasts := range []time.Duration{first, 5 * time.Minute, 2 * time.Minute, time.Minute} {
			s := diagnose.GroupSnapshot{At: at}
			if i%2 == 0 {
				s.Members = []diagnose.Member{{ID: "m"}}
			}
			g.Snapshots, at = append(g.Snapshots, s), at.Add(lasts)
		}
		if got := jobPause(readTimeline(&g, at).runs); got != want {
			t.Errorf("after a first run of %s its usual pause is %s, want %s", first, got, want)
		}
	}
}
