package store

import (
	"testing"
	"time"
)

func TestAClusterIsWatchedSinceItWasLastTurnedOn(t *testing.T) {
	s := open(t, place(t))
	record := func(hours time.Duration, clusters ...string) map[string]time.Time {
		t.Helper()
		since, err := s.RecordWatched(t.Context(), clusters, t0.Add(hours*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return since
	}

	record(0, "prod", "test")
	record(1, "prod")
	since := record(2, "prod", "test")

	if !since["prod"].Equal(t0) || !since["test"].Equal(t0.Add(2*time.Hour)) {
		t.Errorf("watched since %v", since)
	}
}
