package collect

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
)

// Every diagnosis needs all brokers' metrics, which change only with a scrape. So the bot's routine checks share one
// reading for a scrape interval. Any other request takes only a reading that began after it was made.

// maxMetricsAge bounds for how long a reading is shared where scrapes are rare.
const maxMetricsAge = 30 * time.Second

// metricsRequest is what one collection needs of the brokers' metrics.
type metricsRequest struct {
	at        time.Time
	reach     time.Duration
	brokers   []prom.BrokerInfo
	isRoutine bool
}

// metricsReading is one reading of all brokers. Its result is read-only: evidence gets copies.
type metricsReading struct {
	at      time.Time
	brokers []prom.BrokerInfo
	result  prom.Result
}

func (r metricsReading) serves(request metricsRequest) bool {
	var maxAge time.Duration
	if request.isRoutine {
		scrapeInterval := time.Duration(r.result.Source.ScrapeSeconds * float64(time.Second))
		maxAge = min(scrapeInterval, maxMetricsAge)
	}

	// Series are matched to brokers by their addresses and their numbers of partitions.
	return request.at.Sub(r.at) < maxAge && reflect.DeepEqual(r.brokers, request.brokers)
}

// sharedMetrics keeps the newest readings. It is safe for concurrent use.
type sharedMetrics struct {
	now    func() time.Time
	budget time.Duration
	// turn is held by the collection that asks Prometheus.
	turn chan struct{}

	mu      sync.Mutex
	byReach map[time.Duration]metricsReading
}

func newSharedMetrics(now func() time.Time, budget time.Duration) *sharedMetrics {
	return &sharedMetrics{now: now, budget: budget, turn: make(chan struct{}, 1), byReach: map[time.Duration]metricsReading{}}
}

// read returns a kept reading that serves the request, or else makes one. A failure isn't kept.
func (s *sharedMetrics) read(ctx context.Context, source metricsReader, request metricsRequest) prom.Result {
	if kept, found := s.find(request); found {
		return kept
	}

	endTurn := s.awaitTurn(ctx, request)
	defer endTurn()

	if kept, found := s.find(request); found {
		return kept
	}

	// The reading is of the present, so that it serves all who have waited meanwhile.
	at := s.now().UTC().Truncate(time.Millisecond)
	result := source.Brokers(ctx, at, request.reach, request.brokers)
	if !result.HasFailure() {
		s.keep(request.reach, metricsReading{at: at, brokers: request.brokers, result: result})
		return result
	}

	// A slow reading that wasn't waited for may have ended by now.
	if kept, found := s.find(request); found {
		return kept
	}

	return result
}

// awaitTurn waits for the reading that is under way. That may hang, so it leaves time for a reading of one's own.
func (s *sharedMetrics) awaitTurn(ctx context.Context, request metricsRequest) (endTurn func()) {
	patience := s.budget / 10
	if request.isRoutine {
		patience = s.budget / 2
	}

	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	select {
	case s.turn <- struct{}{}:
		return func() { <-s.turn }
	case <-ctx.Done():
		return func() {}
	}
}

func (s *sharedMetrics) find(request metricsRequest) (_ prom.Result, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.now()
	maps.DeleteFunc(s.byReach, func(_ time.Duration, kept metricsReading) bool {
		age := now.Sub(kept.at)
		return age > maxMetricsAge || age < 0 // the clock may have been set back
	})

	kept, found := s.byReach[request.reach]
	return kept.result, found && kept.serves(request)
}

func (s *sharedMetrics) keep(reach time.Duration, reading metricsReading) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !reading.at.Before(s.byReach[reach].at) {
		s.byReach[reach] = reading
	}
}

// cloneBrokerMetrics copies what a broker has from a shared reading, because callers may change their evidence.
func cloneBrokerMetrics(broker diagnose.Broker) diagnose.Broker {
	broker.Software = slices.Clone(broker.Software)
	broker.SoftwareGone = slices.Clone(broker.SoftwareGone)

	broker.Signals = maps.Clone(broker.Signals)
	for signal, metric := range broker.Signals {
		broker.Signals[signal] = cloneMetric(metric)
	}

	return broker
}

func cloneMetric(metric diagnose.Metric) diagnose.Metric {
	metric.Series = slices.Clone(metric.Series)
	for i, series := range metric.Series {
		metric.Series[i].Labels = maps.Clone(series.Labels)
		metric.Series[i].Samples = slices.Clone(series.Samples)
	}

	return metric
}
