//go:build e2e

package e2e

import (
	"flag"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/fetchcache"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var fetchCacheVersion = flag.String("fetch-cache-version", "4.4.0", "the brokers' version in TestFetchCache")

// TestFetchCache plays restarts, a full cache, thrashing and its fixes, and holds what Slack shows against the truth.
func TestFetchCache(t *testing.T) {
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}

	run, err := fetchcache.Play(t.Context(), fetchcache.Options{
		Lab: lab.Options{
			Version:  *fetchCacheVersion,
			Name:     "prod",
			Dir:      t.TempDir(),
			Cache:    labCache(),
			Progress: func(line string) { t.Log(line) },
		},
		Release: stage.Release{Oncall: binary, Deploy: "../deploy"},
		Record:  t.ArtifactDir(),
		Silent:  true,
		Scale:   1,
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Log("\n" + run.Report())
	for _, bar := range run.Score() {
		if bar.Cases == 0 || !bar.Met() {
			t.Errorf("%s: of %d cases these miss: %q", bar.Demand, bar.Cases, bar.Misses)
		}
	}
}
