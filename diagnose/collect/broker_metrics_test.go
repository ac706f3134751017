package collect

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// scrapedBroker is a runner whose Prometheus scrapes one broker every 15 s, on a clock that the test moves.
type scrapedBroker struct {
	runner *Runner
	now    time.Time
	// failsCensus makes one of a reading's queries fail.
	failsCensus atomic.Bool
}

func newScrapedBroker(t *testing.T) *scrapedBroker {
	s := &scrapedBroker{now: time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)}
	clock := func() time.Time { return s.now }

	store := promstore.New()
	for offset := -5 * time.Minute; offset < 5*time.Minute; offset += 15 * time.Second {
		for _, name := range []string{"kafka_server_replicamanager_leadercount", "kafka_network_requestmetrics_errors_total"} {
			store.Append(labels.FromStrings("__name__", name, "broker_id", "1", "instance", "b1"), s.now.Add(offset), 4)
		}
	}

	api := promstore.NewServer(store, clock)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.failsCensus.Load() && strings.Contains(r.FormValue("query"), "_over_time") {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}

		api.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	prometheus, err := prom.New(prom.Config{URL: server.URL}, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}

	s.runner = NewRunner(RunnerConfig{Prometheus: prometheus, Now: clock, Budget: time.Hour}, kafkatest.Quiet())
	prometheus.Brokers(t.Context(), s.now, time.Minute, nil) // finds the dialect

	return s
}

// readLeaders returns a series as the evidence has it.
func (s *scrapedBroker) readLeaders(t *testing.T, request diagnose.Request) diagnose.Series {
	c := s.runner.newCollection(request)
	c.prom = c.beginPrometheus(t.Context()).wait(t.Context())

	return c.brokers()[0].Signals[diagnose.SignalLeaders].Series[0]
}

// countQueries makes requests at the same time.
func (s *scrapedBroker) countQueries(t *testing.T, times int, request diagnose.Request) uint64 {
	before := s.runner.cfg.Prometheus.Stats().Requests

	var all sync.WaitGroup
	for range times {
		all.Go(func() { s.readLeaders(t, request) })
	}
	all.Wait()

	return s.runner.cfg.Prometheus.Stats().Requests - before
}

func TestRoutineChecksQueryOnceForEachScrape(t *testing.T) {
	s := newScrapedBroker(t)
	oneReading := s.countQueries(t, 1, diagnose.Request{})

	var queries uint64
	for range 12 {
		s.now = s.now.Add(5 * time.Second)
		queries += s.countQueries(t, 40, diagnose.Request{Routine: true})
	}

	if oneReading == 0 || oneReading > 9 || queries != 4*oneReading {
		t.Errorf("480 checks in a minute made %d queries, and one reading takes %d", queries, oneReading)
	}
}

func TestQuestionGetsTheNewestScrape(t *testing.T) {
	s := newScrapedBroker(t)
	s.now = s.now.Add(14 * time.Second)
	s.readLeaders(t, diagnose.Request{Routine: true})

	s.now = s.now.Add(time.Second)
	samples := s.readLeaders(t, diagnose.Request{}).Samples

	if newest := samples[len(samples)-1].T; !newest.Equal(s.now) {
		t.Errorf("the newest sample is of %s, want %s", newest, s.now)
	}
}

func TestMetricsOfAnotherSpanAreNotShared(t *testing.T) {
	s := newScrapedBroker(t)
	s.readLeaders(t, diagnose.Request{})

	for name, request := range map[string]diagnose.Request{
		"a longer window": {Routine: true, Window: 20 * time.Minute},
		"a past moment":   {Routine: true, At: s.now.Add(-time.Minute)},
	} {
		if s.countQueries(t, 1, request) == 0 {
			t.Errorf("%s got the shared reading", name)
		}
	}
}

func TestReadingWithAFailedQueryIsNotShared(t *testing.T) {
	s := newScrapedBroker(t)
	s.failsCensus.Store(true)
	s.readLeaders(t, diagnose.Request{Routine: true})

	if s.countQueries(t, 1, diagnose.Request{Routine: true}) == 0 {
		t.Error("the next check inherited the failure")
	}
}

func TestChangingEvidenceLeavesSharedMetricsAlone(t *testing.T) {
	s := newScrapedBroker(t)
	first := s.readLeaders(t, diagnose.Request{})
	first.Samples[0].V = -1
	first.Labels["instance"] = "renamed"

	second := s.readLeaders(t, diagnose.Request{Routine: true})
	if second.Samples[0].V != 4 || second.Labels["instance"] != "b1" {
		t.Errorf("the next check got %v of %v", second.Samples[0], second.Labels)
	}
}

// slowMetrics takes 300 ms for each reading but the first.
type slowMetrics struct {
	metricsReader
	firstTakes time.Duration
	readings   atomic.Int32
}

func (m *slowMetrics) Brokers(ctx context.Context, at time.Time, _ time.Duration, _ []prom.BrokerInfo) (result prom.Result) {
	takes := 300 * time.Millisecond
	if m.readings.Add(1) == 1 {
		takes = m.firstTakes
	}

	select {
	case <-time.After(takes):
		result.Source = diagnose.MetricsSource{Reading: readkafka.ReadingOK("prometheus", at), ScrapeSeconds: 15}
	case <-ctx.Done():
		result.Source.Status = diagnose.StatusTimeout
	}

	return result
}

func TestRequestsBehindAReadingUnderWay(t *testing.T) {
	for name, tc := range map[string]struct {
		firstTakes, firstGivesUp time.Duration
		request                  metricsRequest
		wantReadings             int32
	}{
		"routine checks take it":    {time.Second, time.Minute, metricsRequest{isRoutine: true}, 1},
		"alerts share the next":     {time.Second / 2, time.Minute, metricsRequest{}, 2},
		"its caller gives up":       {time.Hour, time.Second, metricsRequest{isRoutine: true}, 2},
		"it hangs":                  {time.Hour, time.Minute, metricsRequest{isRoutine: true}, 4},
		"a broker has joined since": {time.Second, time.Minute, metricsRequest{isRoutine: true, brokers: []prom.BrokerInfo{{ID: 2}}}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source := &slowMetrics{firstTakes: tc.firstTakes}
				shared := newSharedMetrics(time.Now, defaultBudget)

				read := func(request metricsRequest, timeout time.Duration) prom.Result {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()

					request.at = time.Now()
					return shared.read(ctx, source, request)
				}

				var all sync.WaitGroup
				all.Go(func() { read(metricsRequest{}, tc.firstGivesUp) })
				synctest.Wait()

				for range 3 {
					all.Go(func() {
						if got := read(tc.request, defaultBudget).Source; !got.OK() {
							t.Errorf("status %s", got.Status)
						}
					})
				}
				all.Wait()

				if got := source.readings.Load(); got != tc.wantReadings {
					t.Errorf("%d readings, want %d", got, tc.wantReadings)
				}
			})
		})
	}
}
