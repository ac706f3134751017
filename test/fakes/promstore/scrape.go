package promstore

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql/parser"
)

// Target stores the scrapes of one target. A series that a scrape lacks ends there, as in Prometheus.
type Target struct {
	store *Store
	keeps func(metric string) bool
	last  map[string]labels.Labels
}

// NewTarget returns a target that drops the metrics which keeps doesn't accept.
func (s *Store) NewTarget(keeps func(metric string) bool) *Target {
	return &Target{store: s, keeps: keeps}
}

// AddScrape stores an answer in the text format, without timestamps.
func (t *Target) AddScrape(text string, at time.Time) error {
	seen := make(map[string]labels.Labels, len(t.last))
	for line := range strings.Lines(text) {
		cut := strings.LastIndexByte(line, ' ')
		if cut < 0 || line[0] == '#' || !t.keeps(line[:strings.IndexAny(line, "{ ")]) {
			continue
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(line[cut:]), 64)
		series, known := t.last[line[:cut]]
		if err == nil && !known {
			series, err = parser.NewParser(parser.Options{}).ParseMetric(line[:cut])
		}
		if err != nil {
			return fmt.Errorf("reading the scraped line %q: %w", line, err)
		}
		seen[line[:cut]] = series
		t.store.Append(series, at, v)
	}
	for name, series := range t.last {
		if _, ok := seen[name]; !ok {
			t.store.Append(series, at, math.Float64frombits(value.StaleNaN))
		}
	}
	t.last = seen
	return nil
}
