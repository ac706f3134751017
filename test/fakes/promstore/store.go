// Package promstore is a Prometheus query server that lives in the process: a
// small in-memory store under the real PromQL engine, served over the HTTP API
// that real clients use.
//
// Tests use it to let the real collectors read series. It scrapes nothing and persists nothing.
//
//	st := promstore.New()
//	st.Load(file)                            // lines: series value unix_ms
//	srv := httptest.NewServer(promstore.NewServer(st, time.Now))
//
// All of prometheus/prometheus' Go API that moves with each release (the
// engine's options, the storage interfaces) is confined to this package.
package promstore

import (
	"cmp"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/util/annotations"
)

// Store holds series in memory. The zero value is not usable; call [New]. It is
// safe for concurrent use.
type Store struct {
	mu     sync.RWMutex
	series map[string]*series
}

type series struct {
	lset    labels.Labels
	samples []sample
}

// New returns an empty store.
func New() *Store { return &Store{series: map[string]*series{}} }

// Append adds one sample. Samples may come in any order; a second one at the
// same millisecond replaces the first.
func (s *Store) Append(lset labels.Labels, t time.Time, v float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sr := s.get(lset)
	p := sample{t: t.UnixMilli(), v: v}
	i, found := slices.BinarySearchFunc(sr.samples, p.t, func(a sample, t int64) int { return cmp.Compare(a.t, t) })
	if found {
		sr.samples[i] = p
		return
	}
	sr.samples = slices.Insert(sr.samples, i, p)
}

func (s *Store) get(lset labels.Labels) *series {
	key := lset.String()
	sr, ok := s.series[key]
	if !ok {
		sr = &series{lset: lset}
		s.series[key] = sr
	}
	return sr
}

// Querier implements [storage.Queryable].
func (s *Store) Querier(mint, maxt int64) (storage.Querier, error) {
	return &storage.MockQuerier{SelectMockFunction: func(_ bool, _ *storage.SelectHints, ms ...*labels.Matcher) storage.SeriesSet {
		return s.selectSeries(mint, maxt, ms)
	}}, nil
}

func (s *Store) selectSeries(mint, maxt int64, ms []*labels.Matcher) storage.SeriesSet {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var out []storage.Series
	for _, sr := range s.matching(ms) {
		var samples []chunks.Sample
		for _, p := range sr.samples {
			if p.t >= mint && p.t <= maxt {
				samples = append(samples, p)
			}
		}
		if len(samples) > 0 {
			out = append(out, storage.NewListSeries(sr.lset, samples))
		}
	}
	return &seriesSet{series: out, at: -1}
}

func (s *Store) matching(ms []*labels.Matcher) []*series {
	var out []*series
	for _, sr := range s.series {
		if matches(sr.lset, ms) {
			out = append(out, sr)
		}
	}
	sort.Slice(out, func(i, j int) bool { return labels.Compare(out[i].lset, out[j].lset) < 0 })
	return out
}

func matches(lset labels.Labels, ms []*labels.Matcher) bool {
	for _, m := range ms {
		if !m.Matches(lset.Get(m.Name)) {
			return false
		}
	}
	return true
}

type seriesSet struct {
	series []storage.Series
	at     int
}

func (s *seriesSet) Next() bool                        { s.at++; return s.at < len(s.series) }
func (s *seriesSet) At() storage.Series                { return s.series[s.at] }
func (s *seriesSet) Err() error                        { return nil }
func (s *seriesSet) Warnings() annotations.Annotations { return nil }

// sample implements [chunks.Sample] for a plain float.
type sample struct {
	t int64
	v float64
}

func (s sample) T() int64                      { return s.t }
func (s sample) ST() int64                     { return 0 }
func (s sample) F() float64                    { return s.v }
func (s sample) H() *histogram.Histogram       { return nil }
func (s sample) FH() *histogram.FloatHistogram { return nil }
func (s sample) Type() chunkenc.ValueType      { return chunkenc.ValFloat }
func (s sample) Copy() chunks.Sample           { return s }
