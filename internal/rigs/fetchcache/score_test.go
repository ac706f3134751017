//go:build long

package fetchcache

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const adviceLine = "Next: set max.incremental.fetch.session.cache.slots=1000 (now 96) with the next planned restart."

// newRightCacheRun has waves from 1,020 s on, broker 3 away from 1,400 to 1,500 s, and room from 2,100 s on.
func newRightCacheRun() Run {
	run := Run{
		until: 2500,
		phases: []phaseStart{
			{rollPhase, 60}, {silentPhase, 300}, {thrashPhase, 900}, {restartPhase, 1400}, {advisedPhase, 2000},
		},
		restarts: []stage.Seconds{1400},
		returns:  []stage.Seconds{1500},
	}

	for at := stage.Seconds(15); at < run.until; at += 15 {
		hot := brokerTruth{slots: firstSlots, demand: 32}
		if at > 300 {
			hot.demand = 152
			hot.sessions = firstSlots
		}
		if at >= 1020 {
			hot.logged = 64
		}
		if at >= 2100 {
			hot.slots = 1000
		}
		run.samples = append(run.samples, cacheSample{at, map[int]brokerTruth{hotBroker: hot}})
	}

	run.post(100, "roll", "🟢 Rolling restart", "Don't enlarge the fetch session cache.")
	run.post(1100, "cache", "🟡 Broker 3 evicts fetch sessions", adviceLine)
	run.post(1420, "cache", "🟡 Broker 3 is offline")
	run.post(1550, "cache", "🟡 Broker 3 evicts fetch sessions", adviceLine)
	run.post(2400, "cache", "🟢 Fixed: broker 3 evicts no fetch sessions")
	run.answer(800, "🟡 Broker 3's cache is full")
	return run
}

func (r *Run) post(at stage.Seconds, thread string, lines ...string) {
	r.channel = append(r.channel, stage.Version{At: at, TS: thread, Lines: lines})
	slices.SortStableFunc(r.channel, func(a, b stage.Version) int { return int(a.At - b.At) })
}

func (r *Run) answer(at stage.Seconds, lines ...string) {
	r.answers = append(r.answers, cacheAnswer{stage.Version{At: at, Lines: lines}, askBroker})
}

func TestCacheScoreFindsEachMiss(t *testing.T) {
	cases := map[string]struct {
		spoil  func(*Run)
		missed []string
	}{
		"a right channel": {func(*Run) {}, nil},
		"a roll is told to enlarge": {
			func(r *Run) { r.answer(200, "🟡 Broker 3", adviceLine) },
			[]string{"first roll"},
		},
		"a green full cache": {
			func(r *Run) { r.answer(700, "🟢 No problem found") },
			[]string{"full without errors"},
		},
		"green before the third wave": {func(r *Run) { r.answer(1200, "🟢 No problem found") }, nil},
		"a green answer": {
			func(r *Run) { r.answer(1700, "🟢 No problem found") },
			[]string{"never green", "keeps its step"},
		},
		"a green card during the restart": {
			func(r *Run) { r.post(1530, "cache", "🟢 Broker 3 restarted") },
			[]string{"never green"},
		},
		"a lost step": {
			func(r *Run) { r.post(1700, "cache", "🟡 Several brokers share one address") },
			[]string{"keeps its step"},
		},
		"Fixed too early": {
			func(r *Run) { r.post(2050, "cache", "🟢 Fixed: broker 3") },
			[]string{"nothing is Fixed"},
		},
		"open at the end": {
			func(r *Run) { r.post(2450, "cache", "🟡 Broker 3 evicts fetch sessions") },
			[]string{"ends as Fixed"},
		},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			run := newRightCacheRun()
			c.spoil(&run)

			for _, bar := range run.Score() {
				shouldMiss := slices.ContainsFunc(c.missed, func(words string) bool {
					return strings.Contains(bar.Demand, words)
				})
				if bar.Cases == 0 || bar.Met() == shouldMiss {
					t.Errorf("%s: %d cases, with the misses %q", bar.Demand, bar.Cases, bar.Misses)
				}
			}
		})
	}
}

func TestAdvisedSlotsComeFromAnOpenCard(t *testing.T) {
	run := newRightCacheRun()

	for at, want := range map[stage.Seconds]int{200: 0, 1450: 0, 2000: 1000, 2450: 0} {
		if got, found := run.findAdvisedSlots(at); got != want || found != (want > 0) {
			t.Errorf("at %d s: %d slots, found: %t; want %d", at, got, found, want)
		}
	}
}

func TestCacheCountersAreReadWithAndWithoutExporterRules(t *testing.T) {
	for _, metrics := range []string{
		`# HELP kafka_server_FetchSessionCache_Value name=NumIncrementalFetchSessions 7
kafka_server_FetchSessionCache_Value{name="NumIncrementalFetchSessions"} 96.0
kafka_server_FetchSessionCache_Count{name="IncrementalFetchSessionEvictionsPerSec"} 64.0
kafka_server_FetchSessionCache_OneMinuteRate{name="IncrementalFetchSessionEvictionsPerSec"} 1.5
kafka_network_RequestMetrics_Count{error="FETCH_SESSION_ID_NOT_FOUND",name="ErrorsPerSec",request="Fetch"} 60.0`,

		`kafka_server_fetchsessioncache_numincrementalfetchsessions 96.0
kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total 64.0
kafka_network_requestmetrics_errors_total{error="FETCH_SESSION_ID_NOT_FOUND",request="Fetch"} 60.0`,
	} {
		got, err := parseCacheCounters(strings.NewReader(metrics))
		if want := (cacheCounters{sessions: 96, evictions: 64, errors: 60}); err != nil || got != want {
			t.Errorf("got %+v, %v from\n%s", got, err, metrics)
		}
	}
}

func TestAnErrorsExplanationIsNoStep(t *testing.T) {
	for line, want := range map[string]bool{
		"• Fix: Raise " + stage.SlotsSetting + " on all brokers.": false,
		"Next: raise " + stage.SlotsSetting + " on all brokers.":  true,
		"    + " + stage.SlotsSetting + "=1000":                   true,
	} {
		if got := saysToEnlarge(stage.Version{Lines: []string{line}}); got != want {
			t.Errorf("%q says to enlarge the cache: %t", line, got)
		}
	}
}
